#pragma once

#include <string_view>

namespace tidings::storage::meta {

// Keys of the family `meta`; values are numbers of eight bytes unless another form is named.

inline constexpr std::string_view schema = "schema";
inline constexpr std::string_view incarnation = "incarnation";
inline constexpr std::string_view forget_floor = "forget-floor";

/// Stands for the bounds on what is kept that all topics have been brought under.
inline constexpr std::string_view retention = "retention";

/// With the number of the slot behind it: the node whose records it stands for.
inline constexpr std::string_view slot = "slot-";

/// The nodes that have been retired: retirements::to_bytes.
inline constexpr std::string_view retired = "retired";

/// With the name of an item and a user behind it: what the user did with it, told before it came.
inline constexpr std::string_view early = "early-";

/// With the origin position behind it: the body of a record of this node that has to wait until
/// others have given back what goes before it.
inline constexpr std::string_view set_aside = "set-aside-";

/// With the name of an erasure behind it: no file here holds any more what that is about. Empty.
inline constexpr std::string_view clean = "clean-";

} // namespace tidings::storage::meta
