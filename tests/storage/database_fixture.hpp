#pragma once

#include "storage/database.hpp"
#include "storage/store_fixture.hpp"

#include <memory>

namespace tidings::storage::testing {

/// A new database without a store around it.
struct database_fixture {
  temporary_directory folder;
  storage_config settings{.directory = folder.path().string()};
  manual_clock clock;
  guarded_clock judge{clock, 0};
  std::unique_ptr<database> db =
    *database::open(settings, true, std::make_shared<expiry_context>(judge, day_ms, day_ms));
};

} // namespace tidings::storage::testing
