# shellcheck shell=bash
# Downloads OpenStack Swift, which is the S3 server of the tests.

# Conditional PUT requires OpenStack Swift 2.38 or later. If the distribution's version is older, the package from a
# newer suite is unpacked into a cache directory. It uses the dependencies of the installed version.
swift_min=2.38
fetch_swift() {
  local installed candidate origin repo suite cache=/var/cache/millrace
  installed=$(dpkg-query -W -f '${Version}' python3-swift 2>/dev/null || true)
  ! dpkg --compare-versions "${installed:-0}" ge "$swift_min" || return 0
  [ "$(id -u)" = 0 ] || cache=${XDG_CACHE_HOME:-$HOME/.cache}/millrace
  ! has_swift "$cache" && ! has_swift /var/cache/millrace || return 0
  for origin in Debian Ubuntu; do
    repo=$(apt_mirror "$origin")
    [ -z "$repo" ] || break
  done
  [ -n "$repo" ] || die "cannot download Swift $swift_min: apt has no Debian or Ubuntu source; run apt-get update as root"
  mkdir -p "$cache/apt/lists/partial" "$cache/apt/archives/partial"
  for suite in stable testing unstable devel; do
    printf 'deb [signed-by=/usr/share/keyrings/%s-archive-keyring.gpg] %s %s main\n' "${origin,}" "$repo" "$suite" \
      >"$cache/apt/sources"
    newer_apt apt-get -qq update >/dev/null 2>&1 || continue
    candidate=$(newer_apt apt-cache policy python3-swift | awk '/Candidate:/ { print $2 }')
    dpkg --compare-versions "${candidate:-0}" ge "$swift_min" || continue
    say "unpacking python3-swift $candidate from $suite into $cache/swift"
    (cd "$cache/apt" && rm -f python3-swift_*.deb && newer_apt apt-get -qq download python3-swift)
    rm -rf "$cache/swift" && dpkg -x "$cache"/apt/python3-swift_*.deb "$cache/swift"
    rm -rf "$cache/apt"
    return 0
  done
  die "no suite of this distribution has python3-swift $swift_min or later"
}

# Runs apt with only the newer suite as its source, without changing the system's apt state.
newer_apt() {
  local program=$1; shift
  "$program" -o Dir::Etc::SourceList="$cache/apt/sources" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$cache/apt/lists" -o Dir::Cache="$cache/apt" -o APT::Sandbox::User="$(id -un)" \
    -o Acquire::Languages=none -o Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false \
    -o Debug::NoLocking=1 "$@"
}

# has_swift CACHE: succeeds if a recent enough Swift is unpacked in that directory.
has_swift() {
  local found
  found=$(compgen -G "$1/swift/usr/lib/python3/dist-packages/swift-*-info" | sed 's/.*swift-//; s/\.[a-z]*-info$//')
  dpkg --compare-versions "${found:-0}" ge "$swift_min"
}
