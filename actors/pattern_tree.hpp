#pragma once

#include "tidings/topic.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace tidings {

/// Patterns by their segments: what a topic costs follows its depth and the patterns that match it,
/// not the patterns that there are.
template <class Value>
class pattern_tree {
public:
  void add(const topic_pattern& to, Value x) {
    auto at = &root_;
    for (auto rest = std::string_view{to.text()}; !rest.empty();) {
      auto& next = at->next[std::string{take_segment(rest)}];
      if (!next)
        next = std::make_unique<node>();
      at = next.get();
    }
    at->values.push_back(x);
  }

  /// The pair must have been added.
  void remove(const topic_pattern& from, Value x) {
    remove(root_, from.text(), x);
  }

  bool empty() const noexcept {
    return root_.next.empty();
  }

  /// Calls `f(value)` for each pattern that matches a topic, in no order.
  template <class F>
  void for_each_match(std::string_view topic, F f) const {
    if (!is_reserved_topic(topic))
      visit(root_, topic, f);
  }

private:
  struct hash {
    using is_transparent = void;

    size_t operator()(std::string_view x) const noexcept {
      return std::hash<std::string_view>{}(x);
    }
  };

  struct node {
    /// By the next segment with the separator behind it: `order:`, `*:`, `paid`, `**`.
    std::unordered_map<std::string, std::unique_ptr<node>, hash, std::equal_to<>> next;
    std::vector<Value> values; ///< of the patterns that end here
  };

  /// With the separator behind it, if there is one.
  static std::string_view take_segment(std::string_view& rest) noexcept {
    auto end = rest.find_first_of(topic_separators);
    auto x = rest.substr(0, end == rest.npos ? end : end + 1);
    rest.remove_prefix(x.size());
    return x;
  }

  /// What a pattern has in place of any segment that ends like this one; empty: a wildcard does not
  /// stand for an empty one.
  static std::string_view wildcard_for(std::string_view segment) noexcept {
    switch (segment.back()) {
      case ':':
        return segment.size() > 1 ? "*:" : "";
      case '/':
        return segment.size() > 1 ? "*/" : "";
      case '.':
        return segment.size() > 1 ? "*." : "";
      default:
        return "*";
    }
  }

  template <class F>
  static void visit(const node& at, std::string_view rest, F& f) {
    if (rest.empty()) {
      for (auto& x : at.values)
        f(x);
      return;
    }
    if (at.next.empty())
      return;
    auto go_on = [&](std::string_view segment, std::string_view behind) {
      if (auto i = at.next.find(segment); i != at.next.end())
        visit(*i->second, behind, f);
    };
    go_on("**", {});
    auto segment = take_segment(rest);
    go_on(segment, rest);
    if (auto wildcard = wildcard_for(segment); !wildcard.empty())
      go_on(wildcard, rest);
  }

  /// Nodes that hold nothing any more go.
  static void remove(node& at, std::string_view rest, const Value& x) {
    if (rest.empty()) {
      auto i = std::find(at.values.begin(), at.values.end(), x);
      *i = at.values.back();
      at.values.pop_back();
      return;
    }
    auto i = at.next.find(take_segment(rest));
    remove(*i->second, rest, x);
    if (i->second->values.empty() && i->second->next.empty())
      at.next.erase(i);
  }

  node root_;
};

} // namespace tidings
