# shellcheck shell=bash
# Installs the system and Node.js packages that tasks need.

# want COMMAND-OR-FILE PACKAGE…: marks the packages for installation if the command or file is missing.
missing=()
want() {
  local what=$1; shift
  command -v "$what" >/dev/null 2>&1 || compgen -G "$what" >/dev/null || missing+=("$@")
}

# Installs the marked packages. Without root, prints the installation command and exits.
install_missing() {
  [ ${#missing[@]} != 0 ] || return 0
  # A machine that has just booted may still hold the dpkg lock.
  local install="apt-get install -y --no-install-recommends -o DPkg::Lock::Timeout=300 ${missing[*]}"
  [ "$(id -u)" = 0 ] || die "packages are missing. Install them as root: apt-get update && $install"
  say "installing ${missing[*]}"
  export DEBIAN_FRONTEND=noninteractive
  forbid_services
  $install >/dev/null 2>&1 || { apt-get update -q >/dev/null && $install >/dev/null; }
  allow_services
  missing=()
}

# Prevents packages from starting their services during installation. The tests start their own instances.
policy=/usr/sbin/policy-rc.d
forbid_services() {
  [ ! -e "$policy" ] || return 0
  printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy"
  trap allow_services EXIT
  forbidden=1
}
allow_services() {
  [ "${forbidden:-0}" = 1 ] || return 0
  rm -f "$policy"
  forbidden=0
}

want_sandbox() { want '/usr/lib/*/libseccomp.so.2' libseccomp2; }
has_rabbit() { compgen -G '/usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin/rabbitmq-server' >/dev/null; }
want_engines() { has_rabbit || missing+=(rabbitmq-server); want setpriv util-linux; }
want_postgres() {
  want '/usr/lib/postgresql/*/bin/initdb' postgresql; want /usr/sbin/pgbouncer pgbouncer; want setpriv util-linux
}
has_clock() { compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' >/dev/null; }
want_clock() { has_clock || missing+=(libfaketime); }
want_nemesis() { want ip iproute2; want iptables iptables; want nsenter util-linux; want /usr/sbin/haproxy haproxy; }
# VDE delays packets where Linux was built without netem.
want_wide_area() { want_nemesis; want curl curl; want vde_switch vde-switch; want wirefilter vde-wirefilter; }
want_fonts() {
  want /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf fonts-dejavu-core; want /etc/fonts/fonts.conf fontconfig-config
  want /usr/share/fonts/truetype/wqy/wqy-microhei.ttc fonts-wqy-microhei
  want /usr/share/fonts/truetype/noto/NotoSansThai-Regular.ttf fonts-noto-core; want '/usr/lib/*/libthai.so.0' libthai0
  want /usr/share/fonts/opentype/noto/NotoSansCJK-Regular.ttc fonts-noto-cjk
  want /usr/share/fonts/truetype/noto/NotoColorEmoji.ttf fonts-noto-color-emoji
  want /usr/share/fonts/truetype/liberation/LiberationSans-Regular.ttf fonts-liberation
}
want_node() { check_node; want node nodejs; want npm npm; }
want_swift() { want memcached memcached; want /usr/lib/python3/dist-packages/swift/__init__.py python3-swift; }
# These encoders create test inputs, and their packages provide the decoders that the kernel loads.
want_encoders() {
  want heif-enc libheif-examples; want cjxl libjxl-tools; want avifenc libavif-bin
  want '/usr/lib/*/libdeflate.so.0' libdeflate0
}
want_imagemagick() { want /usr/bin/convert imagemagick; }
# The conformance tests compare SVG with Chromium and PDF with poppler.
want_renderers() { want chromium chromium; want pdftoppm poppler-utils; want_fonts; }
want_tus() { want /usr/lib/python3/dist-packages/tusclient/client.py python3-tuspy; }
want_thumbor() { want /usr/lib/python3/dist-packages/libthumbor/crypto.py python3-libthumbor; }
want_monitoring() { want prometheus prometheus; want chromium chromium; }
want_browser() {
  want chromium chromium; want_node
  # Ubuntu does not package the headless shell.
  ! grep -qx ID=debian /etc/os-release || want chromium-headless-shell chromium-headless-shell
}
want_proxies() {
  want /usr/sbin/nginx nginx-light; want /usr/sbin/haproxy haproxy; want /usr/sbin/varnishd varnish; want caddy caddy
}
want_site() {
  want mkdocs mkdocs; want /usr/share/mkdocs/themes/material/base.html mkdocs-material
  want /usr/lib/python3/dist-packages/pymdownx python3-pymdownx
}
# The backup tests use a FUSE disk and the manual's recipes for restic and rclone.
want_backup_tools() { want bindfs bindfs; want restic restic; want rclone rclone; }
# This FAT driver needs no root, and provides a disk that ignores case.
want_fat() { want fusefat fusefat; want /usr/sbin/mkfs.vfat dosfstools; }
want_valgrind() { want valgrind valgrind; }
want_native() { want gcc gcc libc6-dev; want '/usr/include/zlib.h' zlib1g-dev; }
want_python() { want python3 python3; }
want_linters() {
  want_python; want_node; want_site; want shellcheck shellcheck; want flake8 flake8; want mypy mypy; want promtool prometheus
}

# The TypeScript client and the tests require this version of Node.js.
node_min=26

# Exits if Node.js, or the version that apt would install, is too old. Debian 12 and Ubuntu 24.04 have version 18.
check_node() {
  local version
  version=$(node --version 2>/dev/null || LC_ALL=C apt-cache policy nodejs 2>/dev/null | awk '/Candidate: [0-9]/ { print $2 }') || true
  version=${version#v}
  [ -z "$version" ] || printf '%s\n' "$node_min" "$version" | sort -VC ||
    die "this task needs Node.js $node_min or later, but this system has ${version%%[+-]*}.
Install the current LTS version from https://nodejs.org/en/download, and put its bin directory first in PATH.
With sudo, pass that PATH on: sudo env \"PATH=\$PATH\" ./dev …"
}

# From Debian 13 and Ubuntu 24.04 on, libheif's HEVC codecs are optional packages. Debian 12 has no such packages.
install_hevc() {
  [[ $(heif-enc --list-encoders) == *x265* ]] || missing+=(libheif-plugin-x265 libheif-plugin-libde265)
  install_missing
}

# MinIO enforces S3 access policies, which Swift does not. Debian has no package of it.
install_minio() {
  local folder=/var/cache/millrace/minio
  [ "$(id -u)" = 0 ] || [ -e "$folder/installed" ] || folder=${XDG_CACHE_HOME:-$HOME/.cache}/millrace/minio
  [ ! -e "$folder/installed" ] || return 0
  command -v micromamba >/dev/null || die "micromamba is missing. The tests need it to install MinIO from conda-forge.
Install it from https://mamba.readthedocs.io. With sudo, pass your PATH on: sudo env \"PATH=\$PATH\" ./dev …"
  conda_packages "$folder" minio-server minio-client
}

# conda_packages DIR PACKAGE…: installs packages from conda-forge in DIR, once. Fails if micromamba cannot do that.
conda_packages() {
  local folder=$1; shift
  [ ! -e "$folder/installed" ] || return 0
  command -v micromamba >/dev/null || return 1
  say "installing $* in $folder"
  rm -rf "$folder"
  micromamba create -y -q -p "$folder" -c conda-forge "$@" && touch "$folder/installed"
}

# Any version of npm can download the model.
face_model() { want npm nodejs npm; install_missing; packaging/face-model; }
optional_face_model() {
  if command -v npm >/dev/null; then packaging/face-model; else say "npm is missing, so this build will not detect faces"; fi
}

engines() {
  want_python; want_sandbox; want_native; want_valgrind; want_encoders; want_engines; want_postgres; want_swift; want_browser
  want_proxies; want_thumbor; want_clock; want_renderers; want_imagemagick; want curl curl; want openssl openssl; want pgrep procps
  want exiftool libimage-exiftool-perl; want exiv2 exiv2; want ffmpeg ffmpeg; want jq jq; want_linters
  want_backup_tools; want_fat; want ip iproute2; want strace strace; want_tus
  install_missing; install_hevc; fetch_swift; install_minio
}

# Installs the Node.js packages that the tests use, if their lock file has changed.
webhook_verifier() { node_packages tests/Millrace.Webhooks.Tests/verify; }
dynalite() { node_packages tests/Millrace.Engines/Dynalite; }
azurite() { node_packages tests/Millrace.Engines/Azurite; }
browser() { node_packages tests/Millrace.Servers.Tests/Pages/browser; }
identity_provider() { node_packages tests/Millrace.WebConsole.Tests/Access/provider; }
url_builders() { node_packages tests/Millrace.Servers.Tests/Dialects/builders; }
typescript_tools() { node_packages clients/typescript; }
upload_example() { node_packages examples/uploads; }
node_packages() {
  local folder=$1
  check_node
  [ ! "$folder/node_modules/.package-lock.json" -nt "$folder/package-lock.json" ] || return 0
  npm ci --prefix "$folder" --no-audit --no-fund --loglevel=error >/dev/null
}

install_test_dependencies() {
  engines; webhook_verifier; dynalite; azurite; browser; identity_provider; url_builders; typescript_tools
  upload_example
}
