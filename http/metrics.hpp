#pragma once

#include "actors/cluster/cluster_board.hpp"
#include "http/request_counts.hpp"
#include "tidings/event_store.hpp"
#include "tidings/statistics.hpp"

#include <string>

namespace tidings::http {

/// The Prometheus text exposition of everything that is counted.
/// @param cluster nullptr: the node is alone
/// @param not_ready why the node is not ready; empty: it is
/// @param actors how many run
std::string render_metrics(const statistics& stats, const request_counts& requests,
                           const store_statistics& store, uint64_t reserve_bytes,
                           const cluster_board* cluster, const std::string& not_ready,
                           size_t actors, const std::string& version);

} // namespace tidings::http
