cmake_minimum_required(VERSION 3.22)
project(tidings VERSION 0.1.0 LANGUAGES CXX)

option(TIDINGS_TESTS "Build the tests" ON)
option(TIDINGS_BENCH "Build the benchmarks" ON)
option(TIDINGS_FUZZ "Build the fuzzers, with clang, and what they try so that they see where they get" OFF)
option(TIDINGS_PRECOMPILE "Read the large headers of others once; without it, a source that includes too little is noticed" OFF)
option(TIDINGS_THREE_UNITS "Compile all layers as three units: the least work for few cores, see cmake/layers.cmake" OFF)
set(TIDINGS_SANITIZE "" CACHE STRING "Comma list for -fsanitize=, for instance address,undefined")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON) # or RocksDB would call our copies of std::string, which may be slower
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(how CCACHE_SLOPPINESS=pch_defines,time_macros) # or it leaves precompiled headers alone
  if(NOT TIDINGS_PRECOMPILE) # what one clone has compiled is good for another one
    list(APPEND how CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1)
  endif()
  set(CMAKE_CXX_COMPILER_LAUNCHER "${CMAKE_COMMAND}" -E env ${how} "${CCACHE}")
endif()
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wno-missing-field-initializers)
# Comparisons and conversions that nobody uses, and that nlohmann_json tries with every type.
add_compile_definitions(JSON_HAS_THREE_WAY_COMPARISON=0 JSON_HAS_RANGES=0 JSON_HAS_FILESYSTEM=0)
if(TIDINGS_SANITIZE)
  # CAF binds a reference to a null tuple where it spawns functions, hence no `null` check; `vptr` takes descriptors for its own
  # use, which some tests leave none of. What is found ends the process: nobody reads the logs of tests that pass.
  add_compile_options(-fsanitize=${TIDINGS_SANITIZE} -fno-sanitize=null,vptr -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${TIDINGS_SANITIZE})
endif()

find_package(Threads REQUIRED)
find_package(CAF 0.17.6 REQUIRED COMPONENTS core io)
find_package(Boost 1.74 CONFIG REQUIRED)
find_package(CURL 7.85 REQUIRED)
find_package(RocksDB REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(spdlog REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(CLI11 REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(prometheus-cpp REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(valijson REQUIRED)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
find_library(RE2 re2 REQUIRED) # with the Abseil of Debian 13, pkg-config takes minutes for it
pkg_check_modules(TCMALLOC REQUIRED IMPORTED_TARGET libtcmalloc_minimal)

# Every file of web/ is served at its name, the pages in folders at that of the folder.
file(GLOB WEB_NAMES LIST_DIRECTORIES false RELATIVE ${CMAKE_SOURCE_DIR}/web CONFIGURE_DEPENDS
  web/* web/console/* web/welcome/*)
set(WEB_FILES ${WEB_NAMES})
list(TRANSFORM WEB_FILES PREPEND ${CMAKE_SOURCE_DIR}/web/)
list(JOIN WEB_NAMES "," WEB_NAMES)
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/web_files.cpp
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_SOURCE_DIR}/web -DNAMES=${WEB_NAMES} -DOUT=${CMAKE_BINARY_DIR}/web_files.cpp
    -P ${CMAKE_SOURCE_DIR}/cmake/web_files.cmake
  DEPENDS ${WEB_FILES} cmake/web_files.cmake VERBATIM)
# On its own, because scripts/tidy looks at sources of which none is built.
set_source_files_properties(${CMAKE_BINARY_DIR}/web_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# The arrows of docs/architecture.md: a layer links exactly what it may know.
include(layers)
tidings_layer(core PUBLIC Threads::Threads
  PRIVATE nlohmann_json::nlohmann_json tomlplusplus::tomlplusplus valijson ${RE2})
tidings_layer(logging PUBLIC tidings-core spdlog::spdlog)
tidings_layer(identity PUBLIC tidings-core
  PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
tidings_layer(storage PUBLIC tidings-core
  PRIVATE tidings-logging RocksDB::rocksdb-shared OpenSSL::Crypto PkgConfig::XXHASH)
tidings_layer(cluster PUBLIC tidings-core
  PRIVATE OpenSSL::SSL OpenSSL::Crypto PkgConfig::XXHASH)
tidings_layer(actors PUBLIC tidings-core tidings-cluster CAF::core CAF::io
  PRIVATE tidings-logging nlohmann_json::nlohmann_json PkgConfig::XXHASH)
tidings_layer(http PUBLIC tidings-actors tidings-identity Boost::headers OpenSSL::SSL PkgConfig::NGHTTP2
  PRIVATE tidings-logging nlohmann_json::nlohmann_json PkgConfig::XXHASH prometheus-cpp::core
  GENERATED ${CMAKE_BINARY_DIR}/web_files.cpp)
tidings_layer(client PUBLIC tidings-core CURL::libcurl CLI11::CLI11 nlohmann_json::nlohmann_json
  PRIVATE tomlplusplus::tomlplusplus)
tidings_layer(server PRIVATE tidings-client tidings-http tidings-identity tidings-storage tidings-logging
  DEFINITIONS TIDINGS_VERSION="${PROJECT_VERSION}")

add_executable(tidings server/main.cpp)
if(TIDINGS_THREE_UNITS) # in their order: of a template that several have, the linker keeps the first, which is the fast one
  target_link_libraries(tidings PRIVATE $<TARGET_OBJECTS:tidings-units>)
endif()
target_link_libraries(tidings PRIVATE tidings-server)
# A publish is made on one thread and ends on another, which glibc's allocator is slow at. Sanitizers bring their own.
if(NOT TIDINGS_SANITIZE)
  target_link_libraries(tidings PRIVATE PkgConfig::TCMALLOC)
  target_compile_definitions(tidings PRIVATE TIDINGS_TCMALLOC)
endif()

add_subdirectory(packaging)

if(TIDINGS_PRECOMPILE)
  set(standard <algorithm> <chrono> <functional> <map> <memory> <optional> <string> <string_view> <unordered_map> <vector>)
  target_precompile_headers(tidings-core PRIVATE ${standard} <nlohmann/json.hpp>)
  target_precompile_headers(tidings-identity PRIVATE ${standard} <nlohmann/json.hpp>)
  target_precompile_headers(tidings-storage PRIVATE ${standard} <rocksdb/db.h> <fmt/format.h>)
  target_precompile_headers(tidings-cluster PRIVATE ${standard})
  target_precompile_headers(tidings-actors PRIVATE ${standard} <caf/all.hpp> <nlohmann/json.hpp> <fmt/format.h>)
  target_precompile_headers(tidings-http PRIVATE ${standard}
    <boost/asio.hpp> <boost/beast/http.hpp> <caf/all.hpp> <nlohmann/json.hpp> <fmt/format.h>)
  target_precompile_headers(tidings-client PRIVATE ${standard} <CLI/CLI.hpp> <nlohmann/json.hpp>)
  target_precompile_headers(tidings-server PRIVATE ${standard} <caf/all.hpp> <CLI/CLI.hpp> <nlohmann/json.hpp> <fmt/format.h>)
endif()

if(TIDINGS_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(TIDINGS_FUZZ)
  foreach(library core identity storage cluster http)
    target_compile_options(tidings-${library} PRIVATE -fsanitize=fuzzer-no-link)
  endforeach()
  # Compares each wrong key with each right one, which leads no fuzzer anywhere and took most of its time.
  set_source_files_properties(core/near_miss.cpp PROPERTIES
    COMPILE_OPTIONS -fno-sanitize=fuzzer-no-link SKIP_PRECOMPILE_HEADERS ON)
  add_subdirectory(tests/fuzz)
endif()
if(TIDINGS_BENCH AND EXISTS ${CMAKE_SOURCE_DIR}/bench/CMakeLists.txt)
  add_subdirectory(bench)
endif()
