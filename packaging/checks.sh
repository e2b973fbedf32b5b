# shellcheck shell=bash
# Runs and counts the steps of packaging/check and the smoke tests.
passed=0 failed=0

say() { printf '== %s\n' "$*"; }
die() { printf 'package: %s\n' "$*" >&2; exit 2; }

# check DESCRIPTION COMMAND…: prints one result line, and the end of the command's output if it fails.
check() {
  local description=$1 start=$SECONDS output; shift
  if output=$("$@" 2>&1); then
    passed=$((passed + 1)); printf '   %3s s  %s\n' $((SECONDS - start)) "$description"
  else
    failed=$((failed + 1)); printf 'failed %s\n%s\n' "$description" "$(tail -n 20 <<<"$output")"
  fi
}

# Prints the totals, and fails if a step has failed.
report() {
  printf '%s passed, %s failed\n' "$passed" "$failed"
  [ "$failed" = 0 ]
}

apt_get() { DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends -o DPkg::Lock::Timeout=300 "$@"; }

is_webp() { [ "$(head -c 4 "$1")" = RIFF ] && [ "$(stat -c %s "$1")" -gt 1000 ]; }
