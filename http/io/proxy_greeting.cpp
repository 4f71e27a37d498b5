#include "http/io/proxy_greeting.hpp"

#include "http/io/peer.hpp"
#include "logging/logger.hpp"
#include "tidings/address_block.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <netinet/in.h>

namespace tidings::http {

namespace {

using namespace std::string_view_literals;

constexpr auto text_begin = "PROXY "sv;
constexpr size_t text_bytes_max = 107;
constexpr auto binary_begin = "\r\n\r\n\0\r\nQUIT\n"sv;
constexpr size_t binary_head_bytes = 16;
constexpr size_t binary_bytes_max = 4096; // with what load balancers add behind the addresses

using reading = result<std::optional<proxy_greeting>>;

failure bad_greeting(const char* why) {
  return {errc::invalid_request, why};
}

uint16_t number(std::string_view x) {
  return static_cast<uint16_t>(static_cast<uint8_t>(x[0]) << 8 | static_cast<uint8_t>(x[1]));
}

/// `TCP4 192.0.2.1 192.0.2.2 5000 443`
reading parse_text(std::string_view received) {
  auto end = received.substr(0, text_bytes_max).find("\r\n");
  if (end == received.npos) {
    if (received.size() >= text_bytes_max)
      return bad_greeting("the line is too long");
    return std::optional<proxy_greeting>{};
  }
  proxy_greeting x;
  x.bytes = end + 2;
  auto line = received.substr(text_begin.size(), end - text_begin.size());
  if (line == "UNKNOWN" || line.starts_with("UNKNOWN "))
    return std::optional{x};
  std::array<std::string_view, 5> words;
  for (size_t i = 0; i < words.size(); ++i) {
    auto blank = line.find(' ');
    if ((blank == line.npos) != (i + 1 == words.size()))
      return bad_greeting("the line does not have five words");
    words[i] = line.substr(0, blank);
    line.remove_prefix(blank == line.npos ? line.size() : blank + 1);
  }
  auto v4 = words[0] == "TCP4";
  if (!v4 && words[0] != "TCP6")
    return bad_greeting("the line is about neither TCP4 nor TCP6");
  for (auto address : {words[1], words[2]})
    if (!ip_address::parse(address) || (address.find(':') == address.npos) != v4)
      return bad_greeting("the line holds something else than two addresses of its kind");
  for (auto text : {words[3], words[4]})
    if (auto port = parse_unsigned(text); !port || *port > 65'535 || text.size() > 5)
      return bad_greeting("the line holds something else than two ports");
  x.client = std::string{words[1]} + ':' + std::string{words[3]};
  return std::optional{std::move(x)};
}

reading parse_binary(std::string_view received) {
  if (received.size() < binary_head_bytes)
    return std::optional<proxy_greeting>{};
  auto version_and_command = static_cast<uint8_t>(received[12]);
  auto family = static_cast<uint8_t>(received[13]);
  proxy_greeting x;
  x.bytes = binary_head_bytes + number(received.substr(14));
  if (version_and_command != 0x20 && version_and_command != 0x21)
    return bad_greeting("its version or command is unknown");
  if (x.bytes > binary_bytes_max)
    return bad_greeting("it is too long");
  if (received.size() < x.bytes)
    return std::optional<proxy_greeting>{};
  constexpr uint8_t tcp4 = 0x11;
  constexpr uint8_t tcp6 = 0x21;
  if (version_and_command == 0x20 || (family != tcp4 && family != tcp6))
    return std::optional{x}; // a health check, or what has no IP address
  size_t address_bytes = family == tcp4 ? 4 : 16;
  auto block = received.substr(binary_head_bytes, x.bytes - binary_head_bytes);
  if (block.size() < 2 * address_bytes + 4)
    return bad_greeting("it is too short for its addresses");
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(family == tcp4 ? AF_INET : AF_INET6, block.data(), text.data(), text.size());
  x.client =
    std::string{text.data()} + ':' + std::to_string(number(block.substr(2 * address_bytes)));
  return std::optional{std::move(x)};
}

/// So that a proxy that is set up wrongly is found out, and does not fill a disk.
void warn_of_peer(const std::string& peer, const std::string& why) {
  static std::atomic<int64_t> next_s{0};
  auto now_s = std::chrono::duration_cast<std::chrono::seconds>(
                 std::chrono::steady_clock::now().time_since_epoch())
                 .count();
  auto due_s = next_s.load();
  if (now_s >= due_s && next_s.compare_exchange_strong(due_s, now_s + 30))
    logger::warn("connection closed: it has to begin with the PROXY protocol "
                 "(server.proxy-protocol) address={} reason=\"{}\"",
                 peer, why);
}

/// Takes a greeting off a socket as it arrives. Looks before it takes, so that what follows stays.
struct greeting_reader : std::enable_shared_from_this<greeting_reader> {
  greeting_reader(tcp::socket& from, std::function<void(error_code, std::string)> to)
    : socket(from), done(std::move(to)) {
    // nop
  }

  void run() {
    socket.async_wait(tcp::socket::wait_read, [me = shared_from_this()](error_code ec) {
      if (ec || !me->take(ec))
        me->done(ec, std::move(me->client));
    });
  }

  /// @returns whether more has to come
  bool take(error_code& ec) {
    std::array<char, binary_bytes_max> bytes;
    auto n = socket.receive(boost::asio::buffer(bytes.data(), bytes.size() - received.size()),
                            tcp::socket::message_peek, ec);
    if (ec == boost::asio::error::would_block) {
      ec = {};
      run();
      return true;
    }
    if (ec)
      return false;
    auto before = received.size();
    received.append(bytes.data(), n);
    auto x = parse_proxy_greeting(received);
    if (!x) {
      warn_of_peer(name_of_peer(socket), x.error().detail);
      ec = boost::asio::error::invalid_argument;
      return false;
    }
    socket.receive(boost::asio::buffer(bytes.data(), *x ? (*x)->bytes - before : n), 0, ec);
    if (ec)
      return false;
    if (*x) {
      client = std::move((*x)->client);
      return false;
    }
    run();
    return true;
  }

  tcp::socket& socket;
  std::function<void(error_code, std::string)> done;
  std::string received;
  std::string client;
};

} // namespace

result<std::optional<proxy_greeting>> parse_proxy_greeting(std::string_view received) {
  auto begins = [received](std::string_view with) {
    auto n = std::min(received.size(), with.size());
    return received.substr(0, n) == with.substr(0, n);
  };
  if (begins(text_begin))
    return parse_text(received);
  if (begins(binary_begin))
    return parse_binary(received);
  return bad_greeting("it begins with something else");
}

void read_proxy_greeting(tcp::socket& socket, std::function<void(error_code, std::string)> done) {
  error_code ignored;
  socket.non_blocking(true, ignored);
  std::make_shared<greeting_reader>(socket, std::move(done))->run();
}

} // namespace tidings::http
