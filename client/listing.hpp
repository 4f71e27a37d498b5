#pragma once

#include "client/http_client.hpp"

#include <nlohmann/json.hpp>

#include <iosfwd>
#include <string>
#include <vector>

namespace tidings::client {

/// A list that the broker gives page by page.
struct listing {
  struct column {
    std::string title;
    std::string member; ///< of an entry
  };

  std::string target;  ///< path and query
  std::string entries; ///< name of the array in a page
  std::vector<column> columns;
  std::string next; ///< parameter that asks for the page behind a place; empty: there is one page
};

/// A value as a table shows it.
std::string to_cell(const nlohmann::ordered_json& x);

/// Prints all of it: a table for people, or each entry as a line of JSON.
status print(const listing& x, http_client& http, bool as_json, std::ostream& out);

/// A good answer, which is a JSON object; else why there is none.
result<nlohmann::ordered_json> ask_for_object(http_client& http, http_request x);

} // namespace tidings::client
