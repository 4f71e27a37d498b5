#pragma once

#include "storage/upkeep/retention_window.hpp"
#include "tidings/backup_source.hpp"
#include "tidings/clock.hpp"
#include "tidings/config.hpp"
#include "tidings/erasure.hpp"
#include "tidings/event_store.hpp"
#include "tidings/retirement.hpp"

#include <memory>

namespace tidings::storage {

struct schema;

/// The log in a directory of its own. docs/storage-format.md says what is in there.
class rocksdb_event_store : public event_store, public retirement_keeper, public erasure_keeper {
public:
  /// Takes the directory for this process and checks what it finds before it accepts anything.
  /// @param mailboxes of it only `keep_read` matters here
  /// @param clock must outlive the store
  static result<std::unique_ptr<rocksdb_event_store>>
  open(const storage_config& settings, const mailbox_config& mailboxes, const clock_source& clock);

  /// For tests of upgrades.
  static result<std::unique_ptr<rocksdb_event_store>> open(const storage_config& settings,
                                                           const mailbox_config& mailboxes,
                                                           const clock_source& clock,
                                                           const schema& known);

  ~rocksdb_event_store() override;

  /// The clock that decides about expiry; an operator may confirm it.
  guarded_clock& clock() noexcept;

  /// For copies of the running store. Lives as long as this.
  backup_source& backups() noexcept;

  /// One round of what else happens in the background: lets go what is long gone, compacts what has
  /// mostly expired.
  /// @param everything whether to compact all there is
  status maintain(bool everything = false);

  /// On the writer's thread: brings what is stored under these bounds, for a few milliseconds.
  /// @param mark see retention_sweep::go_on
  /// @returns whether there is more to do
  result<bool> trim(const retention_rule& bound_of, uint64_t mark);

  /// On the writer's thread: fails if nothing can be written any more since a flush or a compaction
  /// has failed.
  status check_background();

  /// On the writer's thread: takes what has been erased out of the log, for a few milliseconds.
  /// @returns whether there is more to do
  result<bool> sweep_erased();

  const node_id& node() const override;
  uint64_t incarnation() const override;
  bool is_member() const override;
  result<std::vector<log_entry>> admit(uint64_t node, std::span<const std::string> bodies) override;
  void dismiss_admitted() override;
  result<std::vector<record>> reoriginate(uint64_t node, origin_position after,
                                          origin_position up_to) override;
  result<std::vector<record>> append_set_aside() override;
  status append_forgotten(const log_head& x) override;
  status append(std::span<log_entry> entries, bool sync) override;
  status sync() override;
  status check_space(bool for_upkeep) override;
  lsn last() const override;
  result<read_outcome> read(const read_request& what, record_visitor& to) const override;
  result<resolved_cursor> resolve(const cursor& x, const subscription& who) const override;
  cursor cursor_at(lsn x) const override;
  std::optional<event_id> id_at(lsn x) const override;
  std::optional<lsn> find(const event_id& x) const override;
  result<std::optional<key_entry>> find_key(std::string_view key, int64_t now_ms) const override;
  bool is_free(std::string_view first, std::string_view last) const override;
  std::vector<log_head> heads() const override;
  result<origin_chunk> read_origin(uint64_t node, origin_position after, origin_position up_to,
                                   size_t bytes_max) const override;
  result<lsn> before_time(int64_t unix_ms) const override;
  result<std::vector<topic_summary>> topics(std::string_view after, std::string_view prefix,
                                            size_t limit, int64_t now_ms) const override;
  result<std::vector<mailbox_entry>> mailbox(std::string_view user, size_t limit,
                                             int64_t now_ms) const override;
  result<mailbox_marks> marks(std::string_view user, lsn item, size_t limit) const override;
  status read_records(std::span<const lsn> positions, int64_t now_ms,
                      record_visitor& to) const override;
  store_statistics statistics() const override;
  std::shared_ptr<const retirements> retired() const override;
  status retire(const retirements& x) override;
  result<erasure> make_erasure(erasure_kind what, const std::vector<std::string>& topics,
                               lsn event) const override;
  std::vector<erasure_progress> erasures() const override;
  std::vector<event_id> erased() const override;
  uint32_t erased_topics(const event& x, std::string_view key, int64_t time_ms) const override;

private:
  struct impl;

  explicit rocksdb_event_store(std::unique_ptr<impl> x);

  std::unique_ptr<impl> impl_;
};

} // namespace tidings::storage
