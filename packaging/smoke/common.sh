# shellcheck shell=bash
# Shared by the smoke tests, which run from the repository root. Set EMULATED=1 in an emulated machine to extend timeouts.
. packaging/checks.sh
photo=tests/corpus/p10-wine.jpg address=http://127.0.0.1:8080 work=$(mktemp -d)
start_seconds=90 slow_settings=()
# shellcheck disable=SC2034 # the tests use it
if [ -n "${EMULATED:-}" ]; then
  start_seconds=900
  slow_settings=(Worker__Pool__StartTimeout=5m Worker__Pool__ConversionTimeout=2m)
fi

# eventually SECONDS COMMAND…: repeats the command until it succeeds.
eventually() {
  local deadline=$((SECONDS + $1)); shift
  until "$@"; do
    [ $SECONDS -lt $deadline ] || return 1
    sleep 2
  done
}

# prints PATTERN COMMAND…: succeeds if the command's output matches, whatever its exit code.
prints() {
  local pattern=$1 output; shift
  output=$("$@" 2>&1)
  grep -qE -- "$pattern" <<<"$output" || { echo "expected '$pattern' in: $output"; return 1; }
}

# gets_webp CURL-ARGUMENT…
gets_webp() { curl -sS --fail --max-time "$start_seconds" -o "$work/out.webp" "$@" && is_webp "$work/out.webp"; }

# converts_with KEY
converts_with() {
  gets_webp -H "Authorization: Bearer $1" --data-binary @"$photo" "$address/v1/images:convert?width=300&format=webp"
}

# keeps_key_secret KEY LOG-COMMAND…: the log must name the file of the first API key, and not contain the key.
keeps_key_secret() {
  local key=$1 log; shift
  log=$("$@" 2>&1)
  [[ $key == mr_* && $log == *first.key* && $log != *"$key"* ]]
}
