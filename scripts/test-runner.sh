# shellcheck shell=bash
# Runs the built test programs of ./dev test, two at a time, and adds up their results.

# run_suites LOG-DIRECTORY FILTER…: the tests start while the linters and the native compiler are still running.
run_suites() {
  local jobs total steps=()
  jobs=$(list_jobs)
  export TEST_LOGS=$1; shift
  rm -rf "$TEST_LOGS"; mkdir -p "$TEST_LOGS"
  if needs_engines; then
    { run_steps compile native; touch "$TEST_LOGS/compiled"; } & steps+=($!)
  fi
  if is_selected lint; then
    # shellcheck disable=SC2154 # defined in lint.sh
    run_steps lint "${linters[@]}" & steps+=($!)
  fi
  if [ -n "$jobs" ]; then
    total=$(wc -l <<<"$jobs")
    say "running $total test programs"
    # Unlike background jobs, the processes of xargs stop on Ctrl-C.
    # shellcheck disable=SC2016 # expanded by the inner shell
    release_jobs "$total" <<<"$jobs" |
      xargs -P 2 -I '{}' bash -euc '. scripts/test-runner.sh; run_program "$@"' bash '{}' "$@"
  fi
  [ ${#steps[@]} = 0 ] || wait "${steps[@]}"
}

# release_jobs TOTAL: numbers the lines of list_jobs, and prints each when it can run. Programs that need the native
# kernels are printed after the compilation, so that they do not occupy a slot while they wait for it.
release_jobs() {
  local total=$1 number=0 job later=()
  while read -r job; do
    if needs_native "$job"; then later+=("$job"); else echo "$((++number))/$total $job"; fi
  done
  for job in "${later[@]}"; do
    until [ -e "$TEST_LOGS/compiled" ]; do sleep 1; done
    echo "$((++number))/$total $job"
  done
}

# needs_native JOB: succeeds if this line of list_jobs starts native kernels or the precompiled service.
needs_native() {
  local suite name
  read -r suite name _ <<<"$1"
  [ "$suite" != quick ] && grep -qE '/Millrace(\.Kernel(\.Faulty)?)?\.csproj' "tests/$name/$name.csproj"
}

# run_steps GROUP FUNCTION…: runs each function with its own log, even if an earlier one fails.
run_steps() {
  local group=$1 step log start status; shift
  for step; do
    log=$TEST_LOGS/$group-$step.log start=$SECONDS status=0
    # A command before || would ignore its own errors, so the step runs as a background job.
    "$step" >"$log" 2>&1 &
    wait $! || status=$?
    if [ $status = 0 ]; then echo '  succeeded: 1' >>"$log"; else record_failure "$step" "$status" "$log"; fi
    printf '%5s s  %s: %s\n' $((SECONDS - start)) "$step" "$([ $status = 0 ] && echo passed || echo failed)"
  done
}

# run_program JOB FILTER…: runs one line of list_jobs, which is preceded by its number.
run_program() {
  local number suite name selection log start status=0
  read -r number suite name selection <<<"$1"; shift
  log=$TEST_LOGS/$suite-$name.log
  tune_runtime
  ! needs_native "$suite $name" || export TEST_NATIVE=1
  start=$SECONDS
  # --foreground lets Ctrl-C stop the program.
  # shellcheck disable=SC2086 # the selection has several words
  timeout --foreground --kill-after 30 "${TEST_SECONDS:-3000}" "artifacts/bin/$name/debug/$name" \
    --results-directory "$TEST_LOGS" --report-xunit-junit --report-xunit-junit-filename "$suite-$name.xml" \
    --show-slowest-tests 40 $selection "$@" >"$log" 2>&1 || status=$?
  # Remove color codes, which the runner prints in some environments.
  sed -i 's/\x1b\[[0-9;]*m//g' "$log"
  # Status 8 means that no test matches the filter.
  [ "$status" != 8 ] || return 0
  [ "$status" = 0 ] || [ "$(sum_of failed "$log")" != 0 ] || record_failure "$name" "$status" "$log"
  printf '%5s s  %-5s %-7s  %s: %s passed, %s failed\n' \
    $((SECONDS - start)) "$number" "$suite" "$name" "$(sum_of succeeded "$log")" "$(sum_of failed "$log")"
}

tune_runtime() {
  # The test processes are short-lived, so profiling and early recompilation (the threshold is hexadecimal) cost more
  # CPU time than they save. Write protection of JIT code slows every startup.
  export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_EnableWriteXorExecute=0
  # A virtual machine that hides its cache sizes gets a 256 KB generation 0, and then spends half of its time in garbage
  # collection. Use 64 MB.
  export DOTNET_GCgen0size=0x4000000
  # Spinning threads take CPU time from the other test program.
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
}

# record_failure NAME STATUS LOG: counts a program that has failed without totals as one failed test.
record_failure() {
  local last_output
  last_output=$(tail -n 20 "$3" | sed 's/^/  /')
  printf '\nfailed %s: exited with status %s. Last output:\n%s\n  failed: 1\n' "$1" "$2" "$last_output" >>"$3"
}

# sum_of WORD LOG…: adds up one total ("succeeded" or "failed") across the logs.
sum_of() { awk -v word="$1:" '$1 == word && NF == 2 { sum += $2 } END { print sum + 0 }' /dev/null "${@:2}"; }

# Writes the time of every class to classes.txt, and prints the slowest. The times exclude shared fixtures.
print_class_times() {
  local reports=("$TEST_LOGS"/*.xml)
  [ -e "${reports[0]}" ] || return 0
  awk -v RS='<' '
    function attribute(name) {
      match($0, " " name "=\"[^\"]*")
      return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    FNR == 1 { suite = FILENAME; sub(/.*\//, "", suite); sub(/-.*/, "", suite) }
    $1 == "testcase" { seconds[sprintf("%-7s  %s", suite, attribute("classname"))] += attribute("time") }
    END { for (class in seconds) printf "%5.0f s  %s\n", seconds[class], class }
  ' "${reports[@]}" | sort -rn >"$TEST_LOGS/classes.txt"
  say "the slowest classes (all are in $TEST_LOGS/classes.txt)"
  head -n 10 "$TEST_LOGS/classes.txt"
}

# Prints each failed test with the first lines of its indented output, and then the totals.
print_totals() {
  local passed failed
  shopt -s nullglob
  # The compilation and the tests that are repeated with native kernels count only if they fail.
  passed=$(sum_of succeeded "$TEST_LOGS"/{quick,lint,engines,e2e,long}-*.log)
  failed=$(sum_of failed "$TEST_LOGS"/*.log)
  if [ "$failed" != 0 ]; then
    say "failed (logs: $TEST_LOGS)"
    awk '/^failed /{left=25; print; next} !/^ /{left=0} left>0{print; left--}' "$TEST_LOGS"/*.log |
      cut -c1-300 | sed -n 1,80p
  elif [ "$passed" = 0 ]; then
    say "no test matches the filter"
    failed=1
  fi
  printf '%s passed, %s failed\n' "$passed" "$failed"
  [ "$failed" = 0 ]
}
