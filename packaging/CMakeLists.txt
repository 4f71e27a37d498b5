include(GNUInstallDirs)

install(CODE "set(CMAKE_INSTALL_DO_STRIP TRUE)")
install(TARGETS tidings)
install(FILES tidings.service DESTINATION lib/systemd/system)
install(FILES completion/tidings.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME tidings)
install(FILES completion/tidings.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
install(FILES completion/_tidings DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions)
install(FILES tidings.toml ${CMAKE_SOURCE_DIR}/LICENSE ${CMAKE_SOURCE_DIR}/README.md ${CMAKE_SOURCE_DIR}/CHANGELOG.md
  DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs ${CMAKE_SOURCE_DIR}/examples DESTINATION ${CMAKE_INSTALL_DOCDIR}
  PATTERN __pycache__ EXCLUDE PATTERN node_modules EXCLUDE)
# The npm package, which the examples use.
file(GLOB scripts ${CMAKE_SOURCE_DIR}/web/*.js)
install(FILES ${CMAKE_SOURCE_DIR}/package.json DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES ${scripts} DESTINATION ${CMAKE_INSTALL_DOCDIR}/web)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/web/types DESTINATION ${CMAKE_INSTALL_DOCDIR}/web)
install(FILES grafana/tidings.json DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/grafana)
install(FILES prometheus/tidings.rules.yml DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/prometheus)

# The pages say what the program does, so they are made when it is there.
find_program(HELP2MAN help2man)
if(HELP2MAN)
  install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY
    COMMAND \"${CMAKE_CURRENT_SOURCE_DIR}/manual\" \"$<TARGET_FILE:tidings>\" \"${CMAKE_CURRENT_BINARY_DIR}/manual\")")
  install(DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/manual/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
else()
  install(CODE "message(WARNING \"no manual pages: help2man is not installed\")")
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "Tidings maintainers <maintainers@tidings.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "event broker: publish over HTTP, subscribe over Server-Sent Events")
set(CPACK_PACKAGE_DESCRIPTION "An app publishes an event with one HTTP request, and every browser and
service that subscribed gets it within milliseconds. Events are kept on disk,
so a client that was away gets exactly what it missed.")
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/debian/arrange.cmake)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS adduser)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
foreach(file conffiles postinst prerm postrm)
  list(APPEND CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/debian/${file})
endforeach()
include(CPack)
