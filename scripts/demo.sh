# shellcheck shell=bash
# ./dev demo: starts the service and converts a photo.

demo() {
  need_dotnet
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
