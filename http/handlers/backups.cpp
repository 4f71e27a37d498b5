#include "http/handlers/backups.hpp"

#include "http/handlers/asking.hpp"
#include "http/problem.hpp"
#include "tidings/bytes.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace tidings::http {

namespace {

/// What `/backups/{id}` and `/backups/{id}/{file}` name. No backup has the number 0.
backup_piece parse_path(const request& x) {
  auto rest = x.raw_path.substr(std::string_view{"/backups/"}.size());
  auto id = rest.substr(0, rest.find('/'));
  backup_piece piece;
  if (auto bytes = from_hex(id); bytes && bytes->size() == sizeof piece.id)
    piece.id = load_big_endian<uint64_t>(bytes->data());
  piece.name = rest.substr(std::min(id.size() + 1, rest.size()));
  return piece;
}

std::string render_backup(const backup_listing& x) {
  std::string out = "{\"id\":\"" + to_hex(x.id) + "\",\"files\":[";
  for (auto& file : x.files) {
    if (out.back() != '[')
      out += ',';
    out += "{\"name\":";
    append_json_string(out, file.name);
    out += ",\"bytes\":" + std::to_string(file.bytes) + ",\"crc32c\":" + std::to_string(file.crc32c)
           + '}';
  }
  return out + "]}\n";
}

class backup_holding : public asking {
public:
  void begin(request_context& c, request&) override {
    c.local_shard().others().hold_backup(
      later(c, [](request_context& to, const result<backup_listing>& x) {
        to.respond(x ? json_response(render_backup(*x), 201) : problem(x.error()));
      }));
  }
};

class backup_reading : public asking {
public:
  void begin(request_context& c, request& x) override {
    if (auto why = x.query.check_names({"offset"}))
      return c.respond(problem(*why));
    auto piece = parse_path(x);
    auto offset = parse_unsigned(x.query.first("offset").value_or("0"));
    if (!offset)
      return c.respond(problem(bad_parameter("offset must be a number of bytes")));
    piece.offset = *offset;
    c.local_shard().others().read_backup(
      std::move(piece), later(c, [](request_context& to, result<std::string> bytes) {
        if (!bytes)
          return to.respond(problem(bytes.error()));
        response answer;
        answer.content_type = "application/octet-stream";
        answer.body = std::move(*bytes);
        to.respond(answer);
      }));
  }
};

class backup_ending : public asking {
public:
  void begin(request_context& c, request& x) override {
    c.local_shard().others().end_backup(
      parse_path(x).id, later(c, [](request_context& to, const result<bool>& was_held) {
        if (!was_held)
          return to.respond(problem(was_held.error()));
        response done;
        done.status = 204;
        to.respond(*was_held ? done : problem({errc::not_found, "there is no such backup"}));
      }));
  }
};

} // namespace

std::shared_ptr<exchange> make_hold_backup() {
  return std::make_shared<backup_holding>();
}

std::shared_ptr<exchange> make_read_backup() {
  return std::make_shared<backup_reading>();
}

std::shared_ptr<exchange> make_end_backup() {
  return std::make_shared<backup_ending>();
}

} // namespace tidings::http
