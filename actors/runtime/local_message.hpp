#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/tuple_vals.hpp>
#include <caf/sec.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>

/// Lets a type of ours be part of messages that never leave the process.
#define TIDINGS_LOCAL_TYPE(name)                                                                   \
  template <>                                                                                      \
  inline constexpr bool tidings::is_local_type<name> = true;                                       \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(name)

namespace tidings {

/// Not CAF's own mark: its libraries hold messages with that one, compiled without this header.
template <class T>
inline constexpr bool is_local_type = false;

template <class... Ts>
concept local_values = (is_local_type<Ts> || ...);

template <class T>
caf::type_erased_value_ptr copy_value(const void* x) {
  return caf::make_type_erased_value<T>(*static_cast<const T*>(x));
}

} // namespace tidings

namespace caf::detail {

/// Holds the values of such a message. CAF's own class makes some fifty functions for each kind of
/// message, most of them to print and serialise it, and these are slow to compile.
template <class Base, class... Ts>
requires tidings::local_values<Ts...>
class tuple_vals_impl<Base, Ts...> : public Base {
public:
  using Base::copy;

  template <class... Us>
  explicit tuple_vals_impl(Us&&... xs) : values_(std::forward<Us>(xs)...) {
    // nop
  }

  std::tuple<Ts...>& data() {
    return values_;
  }

  const std::tuple<Ts...>& data() const {
    return values_;
  }

  size_t size() const noexcept override {
    return sizeof...(Ts);
  }

  uint32_t type_token() const noexcept override {
    return make_type_token<Ts...>();
  }

  rtti_pair type(size_t at) const noexcept override {
    return std::array{make_rtti_pair<Ts>()...}[at];
  }

  const void* get(size_t at) const noexcept override {
    return address(at, std::index_sequence_for<Ts...>{});
  }

  void* get_mutable(size_t at) override {
    return const_cast<void*>(get(at));
  }

  type_erased_value_ptr copy(size_t at) const override {
    return std::array{&tidings::copy_value<Ts>...}[at](get(at));
  }

  std::string stringify(size_t at) const override {
    return type(at).first == caf::type_nr<atom_value>::value
             ? to_string(*static_cast<const atom_value*>(get(at)))
             : "<local>";
  }

  error load(size_t, deserializer&) override {
    return sec::unknown_type;
  }

  error save(size_t, serializer&) const override {
    return sec::unknown_type;
  }

private:
  template <size_t... Is>
  const void* address(size_t at, std::index_sequence<Is...>) const noexcept {
    return std::array<const void*, sizeof...(Is)>{&std::get<Is>(values_)...}[at];
  }

  std::tuple<Ts...> values_;
};

} // namespace caf::detail
