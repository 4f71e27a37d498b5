#include "storage/backup/backup_folder.hpp"

#include "storage/backup/summed_file.hpp"
#include "storage/files.hpp"
#include "storage/start/store_opening.hpp"
#include "tidings/clock.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace tidings::storage {

namespace fs = std::filesystem;

namespace {

constexpr auto list_name = "/tidings.backup";

bool is_free(const std::string& folder) {
  std::error_code error;
  return !fs::exists(folder, error) || fs::is_empty(folder, error);
}

/// Names come from a broker, and must not lead anywhere else.
bool is_file_name(const std::string& x) {
  constexpr auto known = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.";
  return !x.empty() && x.front() != '.' && x.find_first_not_of(known) == x.npos;
}

status rename(const std::string& from, const std::string& to) {
  return std::rename(from.c_str(), to.c_str()) == 0 ? status{}
                                                    : file_failure("cannot rename", from, errno);
}

} // namespace

bool is_backup(const std::string& folder) {
  std::error_code error;
  return fs::exists(folder + list_name, error) && !fs::exists(folder + "/tidings.lock", error);
}

backup_folder::backup_folder(std::string path)
  : path_(std::move(path)), incoming_(path_ + ".incoming"), outgoing_(path_ + ".outgoing") {
  // nop
}

result<backup_folder> backup_folder::open(const std::string& path) {
  std::error_code error;
  auto place = fs::weakly_canonical(fs::absolute(path, error), error);
  if (!place.has_filename())
    place = place.parent_path();
  backup_folder x{place.string()};
  // An exchange in two steps may have ended between them.
  if (!fs::exists(x.path_, error) && is_backup(x.outgoing_))
    if (auto failed = rename(x.outgoing_, x.path_))
      return *failed;
  for (auto* folder : {&x.path_, &x.incoming_, &x.outgoing_})
    if (!is_free(*folder) && !is_backup(*folder))
      return failure{errc::invalid_configuration,
                     in_quotes(*folder)
                       + " holds something else than a backup; nothing has been "
                         "changed"};
  return x;
}

backup_folder::file_list backup_folder::read_list(const std::string& folder) {
  file_list found;
  std::ifstream in{folder + list_name};
  backup_file x;
  while (in >> std::hex >> x.crc32c >> std::dec >> x.bytes >> x.name)
    found[x.name] = x;
  return found;
}

status backup_folder::write_list() const {
  std::string text;
  char numbers[64];
  for (auto& [name, x] : all_) {
    std::snprintf(numbers, sizeof numbers, "%08x %llu ", x.crc32c,
                  static_cast<unsigned long long>(x.bytes));
    text += numbers + name + '\n';
  }
  return replace_file(incoming_ + list_name, text);
}

result<std::vector<backup_file>> backup_folder::begin(const std::vector<backup_file>& all) {
  std::error_code error;
  fs::create_directories(incoming_, error);
  if (error)
    return file_failure("cannot create", incoming_, error.value());
  fs::permissions(incoming_, fs::perms::owner_all, error); // events are nobody else's business
  auto before = read_list(path_);
  auto here = read_list(incoming_);
  auto has = [&](const file_list& list, const std::string& folder, const backup_file& x) {
    auto known = list.find(x.name);
    return known != list.end() && known->second == x
           && fs::file_size(folder + '/' + x.name, error) == x.bytes && !error;
  };
  all_.clear();
  from_before_.clear();
  std::vector<backup_file> missing;
  for (auto& x : all) {
    if (!is_file_name(x.name))
      return failure{errc::invalid_request, "the broker names a file " + in_quotes(x.name)};
    all_[x.name] = x;
    if (has(here, incoming_, x))
      continue;
    if (has(before, path_, x))
      from_before_.push_back(x.name);
    else
      missing.push_back(x);
    fs::remove(incoming_ + '/' + x.name, error);
  }
  std::vector<fs::path> others;
  for (fs::directory_iterator i{incoming_, error}, end; !error && i != end; i.increment(error))
    if (!all_.contains(i->path().filename().string()) && i->path() != incoming_ + list_name)
      others.push_back(i->path());
  for (auto& x : others)
    fs::remove_all(x, error);
  if (auto failed = write_list())
    return *failed;
  return missing;
}

status backup_folder::take(const backup_file& x, const piece_reader& next) {
  // It has its name only when it is whole.
  auto path = incoming_ + '/' + x.name;
  auto part = path + ".part";
  summed_file file{part};
  while (file.bytes() < x.bytes) {
    auto piece = next(file.bytes());
    if (!piece)
      return piece.error();
    if (piece->empty())
      break;
    if (auto failed = file.write(*piece))
      return failed;
  }
  if (file.bytes() != x.bytes || file.crc32c() != x.crc32c)
    return failure{errc::storage_corrupt, in_quotes(x.name)
                                            + " is not what the broker has written: its disk has "
                                              "changed it, or something on the way"};
  if (auto failed = file.sync())
    return failed;
  return rename(part, path);
}

status backup_folder::finish() {
  if (auto failed = add_from_before())
    return failed;
  if (auto failed = sync_directory(incoming_))
    return failed;
  storage_config settings;
  settings.directory = incoming_;
  if (auto failed = check_store(settings, system_clock_source()))
    return failed;
  return take_over();
}

status backup_folder::add_from_before() {
  for (auto& name : from_before_) {
    auto from = path_ + '/' + name;
    if (::link(from.c_str(), (incoming_ + '/' + name).c_str()) == 0)
      continue;
    auto read = [&](uint64_t offset) { return read_piece(from, offset, mebibyte); };
    if (auto failed = take(all_[name], read)) // for file systems without hard links
      return failed;
  }
  return std::nullopt;
}

status backup_folder::take_over() {
  std::error_code error;
  auto parent = fs::path{path_}.parent_path().string();
  auto old = incoming_;
  if (!fs::exists(path_, error)) {
    if (auto failed = rename(incoming_, path_))
      return failed;
  } else if (::renameat2(AT_FDCWD, incoming_.c_str(), AT_FDCWD, path_.c_str(), RENAME_EXCHANGE)
             != 0) { // not every file system can do that
    old = outgoing_;
    fs::remove_all(outgoing_, error);
    if (auto failed = rename(path_, outgoing_))
      return failed;
    if (auto failed = rename(incoming_, path_))
      return failed;
  }
  if (auto failed = sync_directory(parent))
    return failed;
  fs::remove_all(old, error);
  return std::nullopt;
}

} // namespace tidings::storage
