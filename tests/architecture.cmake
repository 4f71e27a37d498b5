# Which folder may include what: see the arrows in docs/architecture.md.
function(forbid folder pattern why)
  file(GLOB_RECURSE files ${ROOT}/${folder}/*.hpp ${ROOT}/${folder}/*.cpp)
  foreach(file IN LISTS files)
    file(STRINGS ${file} hits REGEX "^#include [<\"](${pattern})")
    foreach(hit IN LISTS hits)
      message(SEND_ERROR "${file}: ${hit}: ${why}")
    endforeach()
  endforeach()
endfunction()

# An actor that fails in silence leaves the others waiting.
file(GLOB_RECURSE files ${ROOT}/actors/*.cpp)
foreach(file IN LISTS files)
  file(READ ${file} text)
  if(text MATCHES "(sys|middleman\\(\\))\\.spawn" AND NOT text MATCHES "be_indispensable|set_exception_handler")
    message(SEND_ERROR "${file}: starts an actor that is neither indispensable nor says what its failure means")
  endif()
endforeach()

foreach(folder include core)
  forbid(${folder} "caf/|boost/|rocksdb/|spdlog/|openssl/|actors/|client/|cluster/|http/|identity/|storage/|server/"
    "the vocabulary knows no other layer")
endforeach()
forbid(logging "caf/|boost/|rocksdb/|openssl/|actors/|client/|cluster/|http/|identity/|storage/|server/"
  "the log knows spdlog and the vocabulary")
foreach(folder storage actors http server)
  forbid(${folder} "spdlog/" "lines of the log go through logging/logger.hpp, which knows their fields")
endforeach()
forbid(identity "caf/|boost/|rocksdb/|spdlog/|actors/|client/|cluster/|http/|storage/|server/"
  "identity knows OpenSSL and the vocabulary")
forbid(storage "caf/|boost/|actors/|client/|cluster/|http/|identity/|server/" "storage knows RocksDB and the vocabulary")
forbid(cluster "caf/|boost/|rocksdb/|spdlog/|actors/|client/|http/|identity/|storage/|server/"
  "what nodes say to each other is plain logic over OpenSSL and the vocabulary")
forbid(actors "boost/|rocksdb/|client/|storage/|http/|identity/|server/" "actors know CAF, ports and the vocabulary")
forbid(http "rocksdb/|client/|storage/|server/" "HTTP knows Beast and the actors")
forbid(client "caf/|boost/|rocksdb/|spdlog/|openssl/|actors/|cluster/|http/|identity/|storage/|server/"
  "commands of the terminal know libcurl and the vocabulary")
