#include "server/command_line.hpp"

#ifdef TIDINGS_TCMALLOC
#include "tidings/processors.hpp"
#include "tidings/units.hpp"

#include <gperftools/malloc_extension.h>
#endif

int main(int argc, char** argv) {
#ifdef TIDINGS_TCMALLOC
  // What threads keep of the memory that they free. With its own 32 MiB nothing is faster.
  MallocExtension::instance()->SetNumericProperty("tcmalloc.max_total_thread_cache_bytes",
                                                  (tidings::usable_processors() + 2)
                                                    * tidings::mebibyte);
#endif
  return tidings::run_command_line(argc, argv);
}
