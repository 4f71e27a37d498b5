#define CAF_SUITE web_files

#include "http/web_files.hpp"

#include "http/route_pattern.hpp"
#include "support/source_path.hpp"

#include <caf/test/dsl.hpp>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <vector>

namespace {

using namespace tidings;
using namespace tidings::http;

/// What lies in `web/` and the folders of its pages.
std::vector<std::string> names() {
  std::vector<std::string> found;
  for (std::string folder : {"", "console/", "welcome/"})
    for (auto& x : std::filesystem::directory_iterator{source_path("web/" + folder)})
      if (!x.is_directory())
        found.push_back(folder + x.path().filename().string());
  return found;
}

/// A page is at the name of its folder.
std::string path_of(std::string name) {
  constexpr auto page = std::string_view{"/index.html"};
  if (name.ends_with(page))
    name.resize(name.size() - page.size());
  return "/" + name;
}

CAF_TEST(every file of the folder is served at its name and takes no route) {
  std::set<std::string> tags;
  for (auto& name : names()) {
    CAF_MESSAGE(name);
    auto path = path_of(name);
    auto file = find_web_file(path);
    CAF_REQUIRE(file.has_value());
    CAF_CHECK(!file->content.empty());
    CAF_CHECK(tags.emplace(file->etag).second);
    // Another pattern would be that of a route, which the file would hide.
    CAF_CHECK_EQUAL(route_patterns()[find_route_pattern(path, {})].text, "/{file}");
  }
  CAF_CHECK(tags.size() >= 2);
}

CAF_TEST(what is no script is served byte for byte) {
  for (auto& name : names()) {
    if (name.ends_with(".js"))
      continue;
    std::ifstream in{source_path("web/" + name), std::ios::binary};
    std::string bytes{std::istreambuf_iterator<char>{in}, {}};
    auto file = find_web_file(path_of(name));
    CAF_REQUIRE(file.has_value());
    CAF_CHECK(file->content == bytes);
  }
}

CAF_TEST(a script comes without comments) {
  auto file = find_web_file("/tidings.js");
  CAF_REQUIRE(file.has_value());
  CAF_CHECK_EQUAL(file->content_type, "text/javascript; charset=utf-8");
  CAF_CHECK(file->content.find("/**") == std::string_view::npos);
  CAF_CHECK(file->content.find("export class Tidings") != std::string_view::npos);
}

CAF_TEST(nothing else is served) {
  for (auto path : {"", "/", "tidings.js", "/tidings", "/tidings.js/", "//tidings.js", "/tests",
                    "/tests/package.json", "/console/", "/console/index.html", "/../CMakeLists.txt",
                    "/Tidings.js"})
    CAF_CHECK(!find_web_file(path));
}

} // namespace
