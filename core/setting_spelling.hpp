#pragma once

#include "setting_table.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// How the values of settings are spelled, and the way from a setting to its field.
namespace tidings::spelling {

using namespace std::literals;

inline constexpr std::span<const std::string_view> anything;

struct text {
  static constexpr auto kind = value_kind::text;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, std::string& to) {
    if (!is_utf8(x) || !is_single_line(x))
      return false;
    to = x;
    return true;
  }

  static std::string write(const std::string& x) {
    return x;
  }
};

struct number {
  static constexpr auto kind = value_kind::number;
  static constexpr auto choices = anything;

  template <class T>
  static bool read(std::string_view x, T& to) {
    auto value = parse_unsigned(x);
    if (!value || *value > std::numeric_limits<T>::max())
      return false;
    to = static_cast<T>(*value);
    return true;
  }

  static std::string write(uint64_t x) {
    return std::to_string(x);
  }
};

struct duration {
  static constexpr auto kind = value_kind::duration;
  static constexpr auto choices = anything;
  static constexpr auto longest = std::chrono::hours{24 * 36'500}; // times stay far from overflow

  static bool read(std::string_view x, milliseconds& to) {
    auto value = parse_duration(x);
    if (!value || *value > longest)
      return false;
    to = *value;
    return true;
  }

  static std::string write(milliseconds x) {
    return format_duration(x);
  }
};

struct size {
  static constexpr auto kind = value_kind::size;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, uint64_t& to) {
    auto value = parse_bytes(x);
    if (!value)
      return false;
    to = *value;
    return true;
  }

  static std::string write(uint64_t x) {
    return format_bytes(x);
  }
};

struct size_or_auto {
  static constexpr auto kind = value_kind::size;
  static constexpr std::array names{"auto"sv};
  static constexpr std::span<const std::string_view> choices{names};

  static bool read(std::string_view x, std::optional<uint64_t>& to) {
    if (x == names[0]) {
      to.reset();
      return true;
    }
    auto value = parse_bytes(x);
    if (value)
      to = *value;
    return value.has_value();
  }

  static std::string write(const std::optional<uint64_t>& x) {
    return x ? format_bytes(*x) : std::string{names[0]};
  }
};

struct boolean {
  static constexpr auto kind = value_kind::boolean;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, bool& to) {
    constexpr std::array yes{"true"sv, "yes"sv, "on"sv, "1"sv};
    constexpr std::array no{"false"sv, "no"sv, "off"sv, "0"sv};
    auto lower = to_lower(x);
    auto is_yes = std::find(yes.begin(), yes.end(), lower) != yes.end();
    if (!is_yes && std::find(no.begin(), no.end(), lower) == no.end())
      return false;
    to = is_yes;
    return true;
  }

  static std::string write(bool x) {
    return x ? "true" : "false";
  }
};

struct list {
  static constexpr auto kind = value_kind::list;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, std::vector<std::string>& to) {
    auto items = split_list(x);
    auto good = [](const std::string& item) { return is_utf8(item) && is_single_line(item); };
    if (!std::all_of(items.begin(), items.end(), good))
      return false;
    to = std::move(items);
    return true;
  }

  static std::string write(const std::vector<std::string>& x) {
    std::string result;
    for (auto& item : x)
      result += (result.empty() ? "" : ", ") + item;
    return result;
  }
};

struct pattern {
  static constexpr auto kind = value_kind::pattern;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, topic_pattern& to) {
    auto value = topic_pattern::parse(x);
    if (!value)
      return false;
    to = *std::move(value);
    return true;
  }

  static std::string write(const topic_pattern& x) {
    return x.text();
  }
};

/// A text that is taken in and never given out.
struct secret {
  static constexpr auto kind = value_kind::secret;
  static constexpr auto choices = anything;

  static bool read(std::string_view x, std::string& to) {
    return text::read(x, to);
  }

  static std::string write(const std::string& x) {
    return x.empty() ? "" : "(not shown)";
  }
};

struct log_level {
  static constexpr auto kind = value_kind::text;
  static constexpr std::array names{"trace"sv, "debug"sv, "info"sv, "warn"sv, "error"sv, "off"sv};
  static constexpr std::span<const std::string_view> choices{names};

  static bool read(std::string_view x, std::string& to) {
    if (std::find(names.begin(), names.end(), x) == names.end())
      return false;
    to = x;
    return true;
  }

  static std::string write(const std::string& x) {
    return x;
  }
};

/// The names of an enum, in its order.
template <class T>
constexpr std::array names_of{""sv};

template <>
inline constexpr std::array names_of<heartbeat_shape>{"comment"sv, "event"sv};

template <>
inline constexpr std::array names_of<heartbeat_timing>{"idle"sv, "fixed"sv};

template <>
inline constexpr std::array names_of<overflow_policy>{"catch-up"sv, "drop-oldest"sv,
                                                      "drop-newest"sv, "disconnect"sv};

template <>
inline constexpr std::array names_of<profile_kind>{"notifications"sv, "topics"sv, "broadcast"sv,
                                                   "dashboard"sv};

template <>
inline constexpr std::array names_of<durability>{"none"sv, "written"sv, "fsync"sv, "quorum"sv};

template <>
inline constexpr std::array names_of<publish_order>{"available"sv, "strict"sv};

template <>
inline constexpr std::array names_of<recovery_mode>{"strict"sv, "salvage"sv};

template <>
inline constexpr std::array names_of<log_format>{"text"sv, "json"sv};

template <>
inline constexpr std::array names_of<token_algorithm>{"HS256"sv, "RS256"sv, "ES256"sv, "EdDSA"sv};

template <class T>
struct choice {
  static constexpr auto kind = value_kind::text;
  static constexpr std::span<const std::string_view> choices{names_of<T>};

  static bool read(std::string_view x, T& to) {
    auto i = std::find(choices.begin(), choices.end(), x);
    if (i == choices.end())
      return false;
    to = static_cast<T>(i - choices.begin());
    return true;
  }

  static std::string write(T x) {
    return std::string{choices[static_cast<size_t>(x)]};
  }
};

struct algorithm : choice<token_algorithm> {
  static bool read(std::string_view x, token_algorithm& to) {
    auto known = parse_token_algorithm(x);
    to = known.value_or(to);
    return known.has_value();
  }
};

/// The highest that the node, or its cluster, has if unset.
struct level_or_auto {
  static constexpr auto kind = value_kind::text;
  static constexpr std::array names{"auto"sv, "none"sv, "written"sv, "fsync"sv, "quorum"sv};
  static constexpr std::span<const std::string_view> choices{names};

  static bool read(std::string_view x, std::optional<durability>& to) {
    if (x == names[0]) {
      to.reset();
      return true;
    }
    durability level{};
    if (!choice<durability>::read(x, level))
      return false;
    to = level;
    return true;
  }

  static std::string write(const std::optional<durability>& x) {
    return x ? choice<durability>::write(*x) : std::string{names[0]};
  }
};

/// Spelled like `Codec`; nothing if unset.
template <class Codec>
struct maybe {
  static constexpr auto kind = Codec::kind;
  static constexpr auto choices = Codec::choices;

  template <class T>
  static bool read(std::string_view x, std::optional<T>& to) {
    T value{};
    if (!Codec::read(x, value))
      return false;
    to = value;
    return true;
  }

  template <class T>
  static std::string write(const std::optional<T>& x) {
    return x ? Codec::write(*x) : std::string{};
  }
};

// -- the way to a field --------------------------------------------------------------------------

template <class Owner, class Field>
Owner owner_of(Field Owner::*);

/// Where a chain of member pointers leads to.
template <auto First, auto... Rest>
constexpr auto& follow(auto& owner) {
  if constexpr (sizeof...(Rest) == 0)
    return owner.*First;
  else
    return follow<Rest...>(owner.*First);
}

template <class Codec, auto First, auto... Rest>
constexpr auto at() {
  using owner = decltype(owner_of(First));
  return setting_field<owner>{
    Codec::kind, Codec::choices,
    [](std::string_view x, owner& to) { return Codec::read(x, follow<First, Rest...>(to)); },
    [](const owner& from) { return Codec::write(follow<First, Rest...>(from)); }};
}

inline constexpr auto apply = on_reload::apply;
inline constexpr auto restart = on_reload::restart;

} // namespace tidings::spelling
