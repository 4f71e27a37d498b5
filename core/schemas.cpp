#include "tidings/schemas.hpp"

#include "exact_number.hpp"
#include "schema_document.hpp"
#include "tidings/text.hpp"
#include "tidings/text_file.hpp"

#include <nlohmann/json.hpp>

#include <cmath>
#include <exception>
#include <limits>
#include <re2/re2.h>
#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/constraint_builder.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validation_results.hpp>
#include <valijson/validator.hpp>

namespace tidings {

namespace {

using nlohmann::json;
using adapter = valijson::adapters::NlohmannJsonAdapter;

constexpr size_t reason_bytes_max = 300;

/// A constraint of our own, in place of one of the library's.
template <class Self>
class own_constraint : public valijson::constraints::PolyConstraint {
public:
  bool validate(const valijson::adapters::Adapter& x, const std::vector<std::string>& path,
                valijson::ValidationResults* results) const override {
    auto& self = static_cast<const Self&>(*this);
    if (self.fits(x))
      return true;
    if (results)
      results->pushError(path, self.reason());
    return false;
  }

private:
  friend Self;

  own_constraint() = default;

  Constraint* cloneInto(void* place) const override {
    return new (place) Self{static_cast<const Self&>(*this)};
  }

  size_t sizeOf() const override {
    return sizeof(Self);
  }
};

/// Makes constraints of the value that a keyword has.
template <class T>
class builder : public valijson::ConstraintBuilder {
public:
  valijson::constraints::Constraint* make(const valijson::adapters::Adapter& x) const override {
    return new T{x};
  }
};

exact_number to_exact(const valijson::adapters::Adapter& x) {
  return x.isInteger() ? exact_number::of(x.asInteger()) : exact_number::of(x.asDouble());
}

class pattern_constraint : public own_constraint<pattern_constraint> {
public:
  explicit pattern_constraint(const valijson::adapters::Adapter& x)
    : pattern_(std::make_shared<const RE2>(x.asString(), RE2::Quiet)) {
    // nop
  }

  bool fits(const valijson::adapters::Adapter& x) const {
    return !x.isString() || RE2::PartialMatch(x.asString(), *pattern_);
  }

  std::string reason() const {
    return "The text does not match the pattern " + pattern_->pattern();
  }

private:
  std::shared_ptr<const RE2> pattern_; // copies of a constraint share it
};

class multiple_constraint : public own_constraint<multiple_constraint> {
public:
  explicit multiple_constraint(const valijson::adapters::Adapter& x)
    : of_(to_exact(x)), text_(json(x.asDouble()).dump()) {
    // nop
  }

  bool fits(const valijson::adapters::Adapter& x) const {
    return !x.isNumber() || is_multiple(to_exact(x), of_);
  }

  std::string reason() const {
    return "The number is not a multiple of " + text_;
  }

private:
  exact_number of_;
  std::string text_;
};

class whole_constraint : public own_constraint<whole_constraint> {
public:
  explicit whole_constraint(const valijson::adapters::Adapter&) {
    // nop
  }

  bool fits(const valijson::adapters::Adapter& x) const {
    return !x.isDouble() || std::trunc(x.asDouble()) == x.asDouble();
  }

  std::string reason() const {
    return "The number is not a whole one";
  }
};

/// The library takes whole numbers from 2^63 on for negative ones: as doubles they are right.
void widen_large_numbers(json& x) {
  if (x.is_structured())
    for (auto& y : x)
      widen_large_numbers(y);
  else if (x.is_number_unsigned() && x.get<uint64_t>() > std::numeric_limits<int64_t>::max())
    x = x.get<double>();
}

/// `/items/0` for `<root>`, `[items]`, `[0]`.
std::string to_pointer(const std::vector<std::string>& path) {
  json::json_pointer at;
  for (size_t i = 1; i < path.size(); ++i)
    at /= path[i].substr(1, path[i].size() - 2);
  return at.to_string();
}

json instance_of(const event& x, std::string_view member) {
  if (x.kind != data_kind::json)
    return x.data;
  auto all = json::parse(x.data, nullptr, false);
  if (member.empty())
    return all;
  auto found = all.find(member);
  return found == all.end() ? json{} : std::move(*found);
}

} // namespace

class schema_set::schema {
public:
  schema(json document, size_t bytes_max) : bytes_max_(bytes_max) {
    valijson::SchemaParser parser{valijson::SchemaParser::kDraft7};
    // Which takes them over.
    parser.addConstraintBuilder(pattern_keyword, new builder<pattern_constraint>);
    parser.addConstraintBuilder(multiple_keyword, new builder<multiple_constraint>);
    parser.addConstraintBuilder(whole_keyword, new builder<whole_constraint>);
    widen_large_numbers(document);
    parser.populateSchema(adapter{document}, rules_);
  }

  status check(const event& x, std::string_view member) const {
    if (x.data.size() > bytes_max_)
      return failure{errc::payload_too_large, "the data of events of this type can have at most "
                                                + std::to_string(bytes_max_) + " bytes"};
    auto data = instance_of(x, member);
    widen_large_numbers(data);
    // Looking for reasons goes on after the first failure, so that the good pass without it.
    if (fits(data, nullptr))
      return std::nullopt;
    valijson::ValidationResults found;
    fits(data, &found);
    std::string detail = "the data does not fit the schema of '" + for_log(x.type) + '\'';
    valijson::ValidationResults::Error first;
    if (found.popError(first))
      detail += " at \"" + to_pointer(first.context)
                + "\": " + first.description.substr(0, reason_bytes_max);
    if (x.kind != data_kind::json)
      detail += " (it is text: JSON needs Content-Type: application/json)";
    return failure{errc::schema_violation, std::move(detail)};
  }

private:
  bool fits(const json& data, valijson::ValidationResults* results) const {
    valijson::Validator validator;
    return validator.validate(rules_, adapter{data}, results);
  }

  valijson::Schema rules_;
  size_t bytes_max_;
};

schema_set::schema_set() = default;

schema_set::~schema_set() = default;

result<std::shared_ptr<const schema_set>> schema_set::load(const std::vector<schema_rule>& rules) {
  auto made = std::make_shared<schema_set>();
  std::string problems;
  for (auto& rule : rules) {
    auto refuse = [&](const std::string& why) {
      problems += (problems.empty() ? "[[schema]] " : "\n[[schema]] ") + for_log(rule.type) + ": "
                  + for_log(rule.file) + ' ' + why;
    };
    auto text = read_text_file(rule.file);
    if (!text) {
      refuse(text.error().detail);
      continue;
    }
    auto document = parse_schema_document(*text);
    if (!document) {
      refuse("is not a schema that can be used: " + document.error().detail);
      continue;
    }
    try {
      made->by_type_[rule.type] = std::make_unique<const schema>(*document, rule.bytes_max);
    } catch (const std::exception& x) { // of the library, for whatever is odd in a schema
      refuse("is not a schema that can be used: " + for_log(x.what()));
    }
  }
  if (!problems.empty())
    return failure{errc::invalid_configuration, std::move(problems)};
  return std::shared_ptr<const schema_set>{std::move(made)};
}

status schema_set::check(const event& x, std::string_view member) const {
  auto found = by_type_.find(x.type);
  return found == by_type_.end() ? std::nullopt : found->second->check(x, member);
}

} // namespace tidings
