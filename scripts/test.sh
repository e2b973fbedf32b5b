# shellcheck shell=bash
# ./dev test: installs and builds what the selected suites need, and runs them.

test_usage() {
  cat <<'TXT'
./dev test [SUITE…] [FILTER…]

quick    The default. Tests that need only the .NET SDK, and a short run of a real server.
lint     The C# analyzers, the linters of the other languages, and the links of the manual.
engines  Tests that need outside programs, such as RabbitMQ, PostgreSQL, Swift, encoders or native kernels.
e2e      End-to-end tests of the precompiled service with browsers, proxies, clients and the data of earlier releases.
all      These four suites.
long     Tests with the trait Length=long, which the other suites exclude. ./dev checks runs this suite.

Every suite except quick installs its missing packages as root, and otherwise prints the installation command.
FILTER is an xunit filter: --filter-class '*ThingTests' or --filter-method '*.Thing_*'.
A test program that runs longer than TEST_SECONDS (default 3000) is stopped and counts as failed.
The output has the time of each program and of the slowest classes, and ends with "N passed, N failed". The logs in
artifacts/tests list the slowest tests.
TXT
}

test_suites() {
  local suites=() suite omitted=()
  while [[ ${1:--} != -* ]]; do
    case $1 in
      all) suites+=(quick lint engines e2e) ;;
      quick | lint | engines | e2e | long) suites+=("$1") ;;
      *) die "unknown suite '$1'; use quick, lint, engines, e2e, all or long" ;;
    esac
    shift
  done
  [ ${#suites[@]} != 0 ] || suites=(quick)
  need_dotnet
  prepare_suites
  for suite in quick lint engines e2e; do is_selected "$suite" || omitted+=("$suite"); done
  run_suites "artifacts/tests/$(IFS=-; echo "${suites[*]}")" "$@"
  print_class_times
  [ ${#omitted[@]} = 0 ] || say "suites that did not run: ${omitted[*]} (./dev test all includes them)"
  print_totals
}

# is_selected SUITE…: succeeds if the command line selects any of these suites.
is_selected() {
  local suite
  for suite; do [[ " ${suites[*]} " != *" $suite "* ]] || return 0; done
  return 1
}

# Prints "SUITE PROJECT FILTER…" for each test program of the selected suites.
list_jobs() {
  local project first second
  while read -r project first second; do
    ! is_selected "$first" || echo "$first $project --filter-not-trait Length=long${second:+ Suite=$second}"
    [ -z "$second" ] || ! is_selected "$second" ||
      echo "$second $project --filter-trait Suite=$second --filter-not-trait Length=long"
    # Releases ship native kernels, which use other instructions, so the quick image tests are repeated with them.
    [ "$project" != Millrace.Kernel.Tests ] || ! is_selected engines ||
      echo "native $project --filter-not-trait Length=long Suite=engines"
    ! is_selected long || echo "long $project --filter-trait Length=long"
  done < <(grep -v '^#' tests/suites)
}

needs_engines() { is_selected engines e2e long; }

prepare_suites() {
  local packages=''
  if needs_engines; then
    want_node; face_model; check_node
    # Packages download during the build. The trap keeps a failed build from interrupting their installation.
    timed packages install_test_dependencies & packages=$!
    trap wait EXIT
    # Without root, missing packages are an error, which should not wait for the build.
    [ "$(id -u)" = 0 ] || { wait "$packages"; packages=''; }
  elif is_selected lint; then
    want_linters; install_missing; typescript_tools
  fi
  if is_selected lint; then
    say "building the solution with analyzers"
    # Without this mark, the next drill would compile its projects again, without the analyzers.
    mark_started Millrace.Drills
    timed build build_solution
    mark_built Millrace.Drills
  else
    say "building the service and the test projects (the first build takes a few minutes)"
    timed build build_test_projects
  fi
  [ -z "$packages" ] || wait "$packages"
}

# Restores and builds only the projects of the selected suites. Uses the options of build_one, and so reuses its output.
build_test_projects() {
  local filter=artifacts/suites.slnf projects
  projects=$(list_jobs | awk '!seen[$2]++ { printf ", \"tests/%s/%s.csproj\"", $2, $2 }')
  mkdir -p artifacts
  printf '{ "solution": { "path": "../Millrace.slnx", "projects": ["src/app/Millrace/Millrace.csproj"%s] } }\n' \
    "$projects" >"$filter"
  dotnet build "$filter" -v quiet -nologo -clp:ErrorsOnly -p:UseSharedCompilation=true -p:RunAnalyzers=false
}
