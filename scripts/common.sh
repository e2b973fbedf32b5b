# shellcheck shell=bash
# Helpers for all tasks of ./dev.

# The SDK's processes are too short-lived to benefit from tiered PGO. Disabling it cuts the build time by a third.
# With the default call count (the value is hexadecimal), they spend a quarter of their time recompiling themselves.
dotnet() { DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 command dotnet "$@"; }

say() { printf '== %s\n' "$*"; }
die() { printf 'dev: %s\n' "$*" >&2; exit 2; }

# timed LABEL COMMAND…: runs the command and prints its duration.
timed() {
  local what=$1 start=$SECONDS; shift
  "$@"
  printf '%5s s  %s\n' $((SECONDS - start)) "$what"
}

need_dotnet() {
  type -P dotnet >/dev/null || die "the .NET SDK 11 is missing; install dotnet-sdk-11.0 from your distribution or Microsoft"
}

# apt_mirror ORIGIN: prints the apt source of the distribution itself. Other vendors' sources have a main component too.
apt_mirror() {
  # shellcheck disable=SC2016 # apt fills these in
  apt-get indextargets --format '$(REPO_URI) $(COMPONENT) $(CODENAME) $(ORIGIN)' 'Created-By: Packages' |
    awk -v origin="$1" '!found && $2 == "main" && $3 !~ /-/ && $4 == origin { print $1; found = 1 }'
}
