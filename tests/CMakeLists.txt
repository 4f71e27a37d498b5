# Everything takes longer with a sanitizer.
set(patience 1)
if(TIDINGS_SANITIZE)
  set(patience 5)
endif()
math(EXPR test_seconds "30 * ${patience}")
math(EXPR unit_seconds "120 * ${patience}")
math(EXPR simulator_seconds "300 * ${patience}")

set(support ${CMAKE_CURRENT_SOURCE_DIR}/support)
set(sanitizer_options "TSAN_OPTIONS=suppressions=${support}/races.txt"
  "LSAN_OPTIONS=suppressions=${support}/leaks.txt:print_suppressions=0")

# CAF's runner. It takes a regular expression for the suite; built with clang, the name itself.
set(begin_of_name "^")
set(end_of_name "$")
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set(begin_of_name "")
  set(end_of_name "")
endif()
add_library(test-main OBJECT support/main.cpp support/source_path.cpp)
# Here only, so that no other object depends on where the tree lies.
set_source_files_properties(support/source_path.cpp PROPERTIES COMPILE_DEFINITIONS TIDINGS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
target_include_directories(test-main PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(test-main PUBLIC CAF::core)

# Where the preset compiles sources together, tests too. Each file gets a namespace of its own, because CAF names a
# test by its line. What the files include has to come before that.
function(tidings_compile_together target)
  if(NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${ARGN})
  set(includes)
  foreach(source IN LISTS ARGN)
    file(STRINGS ${source} found REGEX "^#include")
    get_filename_component(folder ${source} DIRECTORY)
    string(REPLACE "\"../" "\"${folder}/../" found "${found}")
    list(APPEND includes ${found})
  endforeach()
  list(REMOVE_DUPLICATES includes)
  list(JOIN includes "\n" includes)
  set(header ${CMAKE_CURRENT_BINARY_DIR}/${target}.hpp)
  file(CONFIGURE OUTPUT ${header} CONTENT "#pragma once\n${includes}\n#undef CAF_SUITE\n" @ONLY)
  set_target_properties(${target} PROPERTIES
    UNITY_BUILD_UNIQUE_ID test_file
    UNITY_BUILD_CODE_BEFORE_INCLUDE "#include \"${header}\"\nnamespace test_file {"
    UNITY_BUILD_CODE_AFTER_INCLUDE "}\n#undef CAF_SUITE")
endfunction()

# One executable per layer; within it one suite per file, with the file's name. CAF's runner exits with
# success when its filter matches nothing, hence the failure expression.
function(tidings_unit_tests layer)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${layer}/*.cpp)
  if(NOT sources)
    return()
  endif()
  add_executable(test-${layer} ${sources})
  tidings_compile_together(test-${layer} ${sources})
  target_include_directories(test-${layer} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(test-${layer} PRIVATE ${ARGN} test-main nlohmann_json::nlohmann_json)
  # Takes a third of the time; what is tested stays fast.
  target_compile_options(test-${layer} PRIVATE -O0)
  target_precompile_headers(test-${layer} PRIVATE support/precompiled.hpp)
  foreach(source IN LISTS sources)
    get_filename_component(suite ${source} NAME_WE)
    add_test(NAME ${layer}.${suite} COMMAND test-${layer} -r ${test_seconds} -s "${begin_of_name}${suite}${end_of_name}")
    set_tests_properties(${layer}.${suite} PROPERTIES
      LABELS unit FAIL_REGULAR_EXPRESSION "Checks:  *0;checks:  *0" TIMEOUT ${unit_seconds}
      ENVIRONMENT "${sanitizer_options}")
  endforeach()
endfunction()

set_source_files_properties(cluster/frame_codec.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON) # replaces operator new
tidings_unit_tests(core tidings-core)
tidings_unit_tests(logging tidings-logging)
tidings_unit_tests(identity tidings-identity OpenSSL::Crypto)
tidings_unit_tests(storage tidings-storage)
tidings_unit_tests(cluster tidings-cluster OpenSSL::SSL OpenSSL::Crypto)
tidings_unit_tests(actors tidings-actors tidings-storage OpenSSL::Crypto)
tidings_unit_tests(http tidings-http)
tidings_unit_tests(client tidings-client)
if(TIDINGS_BENCH)
  tidings_unit_tests(bench tidings-bench-parts)
endif()

add_test(NAME architecture
  COMMAND ${CMAKE_COMMAND} -DROOT=${CMAKE_SOURCE_DIR} -P ${CMAKE_CURRENT_SOURCE_DIR}/architecture.cmake)
add_test(NAME architecture.local-names COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/local_names.py ${TIDINGS_UNIT_FILES})
set_tests_properties(architecture architecture.local-names PROPERTIES LABELS unit)

# What nodes of a cluster decide, with made-up nodes, disks, networks and time.
file(GLOB simulator_sources CONFIGURE_DEPENDS simulator/*.cpp)
add_executable(tidings-simulator ${simulator_sources})
target_include_directories(tidings-simulator PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(tidings-simulator PRIVATE tidings-cluster)
add_test(NAME simulator.holds COMMAND tidings-simulator --count 1500)
# That it would see a mistake: each of them is switched on, and has to be found.
foreach(bug acknowledge-before-sync heads-before-sync store-drops-record forget-own-tail
    reuse-incarnation count-self-twice truncate-late-tail copies-unsynced forget-unexpired
    resume-by-position grant-twice send-without-credit retire-early retire-unread)
  add_test(NAME simulator.finds-${bug} COMMAND tidings-simulator --seeds 1 10000 --bug ${bug})
endforeach()
get_property(all_tests DIRECTORY PROPERTY TESTS)
list(FILTER all_tests INCLUDE REGEX "^simulator")
set_tests_properties(${all_tests} PROPERTIES LABELS unit TIMEOUT ${simulator_seconds})
