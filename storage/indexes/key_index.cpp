#include "storage/indexes/key_index.hpp"

#include "tidings/publication.hpp"

#include <algorithm>

namespace tidings::storage {

namespace {

uint8_t place_in_page(std::string_view key) {
  return static_cast<uint8_t>(key.back());
}

/// Where a key is, or would be.
auto seek_in(auto& page, std::string_view key) {
  return std::ranges::lower_bound(page, place_in_page(key), {}, &key_page::value_type::first);
}

std::optional<idempotency_entry> entry_in(const key_page& page, std::string_view key) {
  auto i = seek_in(page, key);
  return i == page.end() || i->first != place_in_page(key) ? std::nullopt
                                                           : std::optional{i->second};
}

void put_in(key_page& page, std::string_view key, const idempotency_entry& x) {
  page.reserve(16); // a key ends in a hexadecimal digit
  auto i = seek_in(page, key);
  if (i == page.end() || i->first != place_in_page(key))
    page.emplace(i, place_in_page(key), x);
  else
    i->second = x;
}

} // namespace

result<std::optional<idempotency_entry>> read_key(const database& db, std::string_view key) {
  auto name = page_of_key(key);
  auto value = db.find(family::key, name.value_or(key));
  if (!value)
    return value.error();
  if (!*value)
    return std::optional<idempotency_entry>{};
  if (auto page = parse_key_page(**value); page && name)
    return entry_in(*page, key);
  if (auto x = parse_idempotency(**value); x && !name)
    return x;
  return failure{errc::storage_corrupt, "an entry of the key index cannot be read"};
}

// -- key_walk

key_walk::key_walk(const database& db, std::string_view first, std::string_view last)
  : begin_(page_of_key(first).value_or(first)), end_(std::string{last} + '\xff') {
  rocksdb::ReadOptions options; // or it would walk over all that is deleted around them
  options.iterate_lower_bound = &lower_;
  options.iterate_upper_bound = &upper_;
  stored_.reset(db.raw().NewIterator(options, db.at(family::key)));
}

bool key_walk::to_first_from(std::string_view x) {
  return to_first(x, false);
}

bool key_walk::to_first_behind(std::string_view x) {
  return to_first(x, true);
}

bool key_walk::to_first(std::string_view x, bool is_behind) {
  for (stored_->Seek(slice(page_of_key(x).value_or(x))); unpack(); stored_->Next()) {
    at_ = is_behind ? here_.upper_bound(x) : here_.lower_bound(x);
    if (at_ != here_.end())
      return true;
  }
  return false;
}

bool key_walk::to_last_up_to(std::string_view x) {
  for (stored_->SeekForPrev(slice(x)); unpack(); stored_->Prev()) {
    at_ = here_.upper_bound(x);
    if (at_ != here_.begin()) {
      --at_;
      return true;
    }
  }
  return false;
}

bool key_walk::unpack() {
  has_failed_ = has_failed_ || !stored_->status().ok();
  if (!stored_->Valid())
    return false;
  here_.clear();
  auto name = stored_->key().ToString();
  auto value = view(stored_->value());
  if (auto page = parse_key_page(value))
    for (auto& [last, x] : *page)
      here_.emplace(name + static_cast<char>(last), x);
  else
    here_.emplace(name, parse_idempotency(value).value_or(idempotency_entry{}));
  return true;
}

// -- key_batch

void key_batch::begin() {
  singles_.clear();
  pages_.clear();
}

result<std::optional<idempotency_entry>> key_batch::find(std::string_view key) {
  if (auto name = page_of_key(key)) {
    auto page = open(*name);
    if (!page)
      return page.error();
    return entry_in((*page)->keys, key);
  }
  if (auto i = singles_.find(key); i != singles_.end())
    return i->second;
  auto value = db_.find(family::key, key);
  if (!value)
    return value.error();
  return *value ? parse_idempotency(**value) : std::nullopt;
}

status key_batch::put(std::string_view key, const idempotency_entry& x) {
  auto name = page_of_key(key);
  if (!name) {
    singles_.insert_or_assign(std::string{key}, x);
    return std::nullopt;
  }
  auto page = open(*name);
  if (!page)
    return page.error();
  put_in((*page)->keys, key, x);
  (*page)->is_changed = true;
  return std::nullopt;
}

status key_batch::put_last(std::string_view key, const idempotency_entry& x) {
  if (auto name = page_of_key(key); name && key.ends_with('0')) // none before it in its page
    pages_.try_emplace(pages_.end(), std::string{*name});
  return put(key, x);
}

status key_batch::erase(std::string_view key, lsn of) {
  auto known = find(key);
  if (!known)
    return known.error();
  if (!*known || (*known)->position != of)
    return std::nullopt;
  if (auto name = page_of_key(key)) {
    auto& page = pages_.find(*name)->second;
    page.keys.erase(seek_in(page.keys, key));
    page.is_changed = true;
  } else {
    singles_.insert_or_assign(std::string{key}, std::nullopt);
  }
  return std::nullopt;
}

void key_batch::finish() {
  std::string value;
  for (auto& [key, x] : singles_)
    if (x) {
      encode_idempotency(value, *x);
      to_.put(family::key, key, value);
    } else {
      to_.erase(family::key, key);
    }
  for (auto& [name, page] : pages_) {
    if (!page.is_changed)
      continue;
    if (page.keys.empty()) {
      to_.erase(family::key, name);
    } else {
      encode_key_page(value, page.keys);
      to_.put(family::key, name, value);
    }
  }
  begin();
}

result<key_batch::open_page*> key_batch::open(std::string_view name) {
  if (!pages_.empty() && pages_.rbegin()->first == name) // as a rule keys come in their order
    return &pages_.rbegin()->second;
  if (auto i = pages_.find(name); i != pages_.end())
    return &i->second;
  auto value = db_.find(family::key, name);
  if (!value)
    return value.error();
  auto& page = pages_[std::string{name}];
  if (*value)
    page.keys = parse_key_page(**value).value_or(key_page{});
  return &page;
}

status gather_key_pages(database& db) {
  constexpr uint32_t keys_per_write = 4096;
  write_batch batch{db};
  key_batch keys{db, batch};
  auto write = [&] {
    keys.finish();
    auto failed = batch.empty() ? std::nullopt : db.write(batch, false);
    batch.clear();
    return failed;
  };
  std::unique_ptr<rocksdb::Iterator> at{db.raw().NewIterator({}, db.at(family::key))};
  for (at->Seek(slice(imported_keys)); at->Valid() && at->key().starts_with(slice(imported_keys));
       at->Next()) {
    auto x = parse_idempotency(view(at->value()));
    if (!x || !page_of_key(view(at->key())))
      continue;
    batch.erase(family::key, view(at->key()));
    auto failed = keys.put(view(at->key()), *x);
    if (!failed && batch.size() == keys_per_write)
      failed = write();
    if (failed)
      return failed;
  }
  auto failed = db.walked(at->status());
  return failed ? failed : write();
}

} // namespace tidings::storage
