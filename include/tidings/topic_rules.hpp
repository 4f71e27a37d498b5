#pragma once

#include "tidings/config.hpp"

#include <string>

namespace tidings {

/// The rule for a topic; nullptr: there is none.
const topic_rule* rule_of(const std::string& topic, const config& cfg);

/// What is kept of a topic.
topic_retention retention_of(const std::string& topic, const config& cfg);

} // namespace tidings
