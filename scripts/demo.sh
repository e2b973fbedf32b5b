# shellcheck shell=bash
# ./dev demo: starts the service and converts a photo. ./dev demo region: takes a whole region through faults.

demo() {
  need_dotnet
  [ "${1:-}" != region ] || demo_region "${@:2}"
  [ $# = 0 ] || die "there is no demo '$1'; run ./dev demo or ./dev demo region"
  want_sandbox; install_missing
  say "building (the first build takes about a minute)"
  build_one src/app/Millrace src clients/dotnet
  local out=artifacts/demo photo=tests/corpus/p10-wine.jpg
  mkdir -p "$out"; rm -f "$out/ready" "$out/log"
  say "starting the service"
  artifacts/bin/Millrace/debug/millrace serve --urls http://127.0.0.1:0 --data "$out/data" --open --images tests/corpus >"$out/ready" 2>"$out/log" &
  pid=$!
  trap 'kill "$pid" 2>/dev/null || true; wait "$pid" 2>/dev/null || true' EXIT
  for _ in $(seq 1200); do
    [ -s "$out/ready" ] && break
    kill -0 "$pid" 2>/dev/null || { cat "$out/log" >&2; die "the service did not start"; }
    sleep 0.1
  done
  local address
  address=$(sed -n "s/.*'\(http[^/]*\/\/[^/]*\)\/v1.*/\1/p" "$out/ready")
  [ -n "$address" ] || { cat "$out/log" >&2; die "the service did not become ready"; }
  say "converting $photo"
  request "$address" '/v1/images:convert?width=300&format=webp' "$out/photo-300.webp" "$photo"
  say "result: $PWD/$out/photo-300.webp"
  local image=/unsafe/rs:fill:300:200/plain/local:///${photo##*/}
  say "requesting $image"
  request "$address" "$image" "$out/photo-300.jpg"
  say "result: $PWD/$out/photo-300.jpg"
  say "to run the service yourself: ./dev run serve --urls http://127.0.0.1:8080 --data data --open --images DIRECTORY"
  say "its web console is then at http://127.0.0.1:8080/console"
}

demo_region() {
  [[ $* =~ ^(--keep)?$ ]] || die "the only option of ./dev demo region is --keep"
  want_sandbox; want setpriv util-linux
  demo_engines
  install_missing
  say "building (the first build takes about two minutes)"
  build_one src/app/Millrace src clients/dotnet
  build_one tests/Millrace.Kernel.Faulty src/imaging src/platform/Millrace.Primitives tests/Millrace.Kernel.Faulty
  build_one drills/Millrace.Drills drills tests/Millrace.Engines src packaging/systemd
  exec artifacts/bin/Millrace.Drills/debug/Millrace.Drills demo "$@"
}

# Uses the system's RabbitMQ and libfaketime. Installs a missing one from conda-forge, which needs no root, or marks its
# system package for installation if there is no micromamba.
demo_engines() {
  local rabbit=$PWD/artifacts/engines/rabbitmq-server clock=$PWD/artifacts/engines/libfaketime
  if ! has_rabbit && conda_packages "$rabbit" rabbitmq-server=4.2; then
    export MILLRACE_TEST_RABBITMQ=$rabbit/lib/rabbitmq PATH=$rabbit/lib/erlang/bin:$PATH
  else
    want_engines
  fi
  if ! has_clock && conda_packages "$clock" libfaketime=0.9.8; then
    export MILLRACE_TEST_LIBFAKETIME=$clock/lib/faketime/libfaketimeMT.so.1
  else
    want_clock
  fi
}

# request ADDRESS PATH OUTPUT [UPLOAD]: saves the response body. Uses bash's sockets, so the demo does not need curl.
# The body of an HTTP/1.0 response is never chunked.
request() {
  local host=${1#http://} path=$2 output=$3 upload=${4:-/dev/null} socket status name value type=''
  exec {socket}<>"/dev/tcp/${host/://}"
  printf '%s %s HTTP/1.0\r\nHost: %s\r\nContent-Length: %s\r\n\r\n' \
    "$([ $# = 4 ] && echo POST || echo GET)" "$path" "$host" "$(wc -c <"$upload")" >&"$socket"
  cat "$upload" >&"$socket"
  read -r -t 60 _ status _ <&"$socket" || die "the service did not respond; see artifacts/demo/log"
  while IFS=$' \r' read -r name value <&"$socket" && [ -n "$name" ]; do
    [ "${name,,}" != content-type: ] || type=${value%$'\r'}
  done
  cat <&"$socket" >"$output"
  exec {socket}>&-
  [ "$status" = 200 ] || die "the service responded with $status: $(cat "$output")"
  printf '   %s %s, %s bytes\n' "$status" "$type" "$(wc -c <"$output")"
}
