# A folder of sources is a layer, and as a rule a library of its own.
#
# Most of a build goes into the templates of CAF, Beast, nlohmann_json and CLI11, again in each unit that uses them. With
# TIDINGS_THREE_UNITS all layers are compiled as three, in which these are made once or twice:
#   network  an event's way through HTTP and the actors
#   store    its way to the disk and to other nodes
#   aside    commands, settings, the start, operators' routes and all that uses nlohmann_json; optimised for size, which
#            takes a third less time
# In units that large the compiler soon stops inlining: what runs for each event of an import is [[gnu::flatten]].
set(TIDINGS_UNITS network store aside)
string(JOIN "|" aside_sources
  "^(client|identity|server)/"
  "^core/(config_|erasure|membership|near_miss|schema|setting_|table_arrays)"
  "^storage/start/"
  "^actors/(backup/|views/|cluster/(acceptor|dialer|doorman|membership_)|mailbox/mailbox_event|.*_codec)"
  "^http/handlers/(backups|cluster|connections|delivery|erasures|revoke|stats|views)")

set(TIDINGS_UNIT_FILES ${TIDINGS_UNITS})
list(TRANSFORM TIDINGS_UNIT_FILES REPLACE ".+" "${CMAKE_BINARY_DIR}/units/\\0.cpp")

function(tidings_sources_of folder out)
  file(GLOB_RECURSE sources RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS ${folder}/*.cpp)
  list(REMOVE_ITEM sources server/main.cpp) # tests have their own
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# In every build, for tests/local_names.py.
function(tidings_write_units)
  # Last comes identity, which opens a namespace for all that follows.
  foreach(folder core logging storage cluster actors http client server identity)
    tidings_sources_of(${folder} sources)
    foreach(source IN LISTS sources)
      set(unit store)
      if(source MATCHES "${aside_sources}")
        set(unit aside)
      elseif(source MATCHES "^(actors|http)/")
        set(unit network)
      endif()
      string(APPEND lines_of_${unit} "#include \"${source}\"\n")
    endforeach()
  endforeach()
  foreach(unit path IN ZIP_LISTS TIDINGS_UNITS TIDINGS_UNIT_FILES)
    file(CONFIGURE OUTPUT ${path} CONTENT "${lines_of_${unit}}")
  endforeach()
endfunction()
tidings_write_units()

if(TIDINGS_THREE_UNITS)
  add_library(tidings-units STATIC ${TIDINGS_UNIT_FILES})
  set_target_properties(tidings-units PROPERTIES UNITY_BUILD OFF)
  target_include_directories(tidings-units PUBLIC ${CMAKE_SOURCE_DIR} include)
  set(lightly -Os)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU) # collects its garbage less often, and leaves out passes that gain little
    target_compile_options(tidings-units PRIVATE --param=ggc-min-heapsize=1000000 -fno-devirtualize -fno-ipa-icf -fno-schedule-insns2)
    list(APPEND lightly -fno-expensive-optimizations -fno-gcse -fno-thread-jumps -fno-tree-pre -fno-tree-pta -fno-tree-vrp)
  endif()
  set_source_files_properties(${CMAKE_BINARY_DIR}/units/aside.cpp PROPERTIES COMPILE_OPTIONS "${lightly}")
endif()

# Makes the target tidings-FOLDER. PUBLIC and PRIVATE: what it links. GENERATED: more sources.
function(tidings_layer folder)
  cmake_parse_arguments(PARSE_ARGV 1 its "" "" "PUBLIC;PRIVATE;GENERATED;DEFINITIONS")
  set(target tidings-${folder})
  if(TIDINGS_THREE_UNITS)
    add_library(${target} ALIAS tidings-units)
    set(target tidings-units)
    list(FILTER its_PUBLIC EXCLUDE REGEX "^tidings-")
    list(FILTER its_PRIVATE EXCLUDE REGEX "^tidings-")
  else()
    tidings_sources_of(${folder} sources)
    add_library(${target} STATIC ${sources})
    target_include_directories(${target} PUBLIC ${CMAKE_SOURCE_DIR} include)
  endif()
  target_sources(${target} PRIVATE ${its_GENERATED})
  target_compile_definitions(${target} PRIVATE ${its_DEFINITIONS})
  target_link_libraries(${target} PUBLIC ${its_PUBLIC} PRIVATE ${its_PRIVATE})
endfunction()
