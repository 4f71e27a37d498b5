#include "logging/output.hpp"

#include "logging/logger.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <memory>
#include <string>

namespace tidings {

namespace logger {

namespace {

/// What this thread is writing: spdlog passes on the text alone.
thread_local const line* written = nullptr;

spdlog::level::level_enum to_spdlog(level x) noexcept {
  static_assert(static_cast<int>(level::critical) == SPDLOG_LEVEL_CRITICAL);
  return static_cast<spdlog::level::level_enum>(x);
}

/// The message and the fields as members of a JSON object.
class json_members : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& x, const std::tm&,
              spdlog::memory_buf_t& out) override {
    std::string text;
    if (written)
      append_members(text, *written);
    else
      append_members(text, line{{x.payload.data(), x.payload.size()}});
    out.append(text.data(), text.data() + text.size());
  }

  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<json_members>();
  }
};

std::unique_ptr<spdlog::formatter> make_formatter(log_format x) {
  auto formatter = std::make_unique<spdlog::pattern_formatter>(spdlog::pattern_time_type::utc);
  if (x == log_format::json) {
    formatter->add_flag<json_members>('*');
    formatter->set_pattern(R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l","thread":%t,%*})");
  } else {
    formatter->set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %-7l %v");
  }
  return formatter;
}

} // namespace

bool is_on(level x) noexcept {
  return spdlog::should_log(to_spdlog(x));
}

void write(level how, const line& x) {
  written = &x;
  spdlog::default_logger_raw()->log(to_spdlog(how), spdlog::string_view_t{x.text});
  written = nullptr;
}

} // namespace logger

void configure_logging(const log_config& cfg) {
  // One for the life of the process: other threads are logging while it is configured anew.
  static const auto sink = std::make_shared<spdlog::sinks::stderr_sink_mt>();
  static const auto all = [] {
    auto made = std::make_shared<spdlog::logger>("tidings", sink);
    made->flush_on(spdlog::level::info);
    spdlog::set_default_logger(made);
    return made;
  }();
  sink->set_formatter(logger::make_formatter(cfg.format));
  all->set_level(spdlog::level::from_str(cfg.level));
}

} // namespace tidings
