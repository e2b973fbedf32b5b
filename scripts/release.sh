# shellcheck shell=bash
# Publishes, packages and installs the product.

# ReadyToRun code cuts the startup time by a quarter and speeds up the first requests.
publish() {
  need_dotnet
  want_native; face_model
  local out=${1:-artifacts/publish}
  dotnet publish src/app/Millrace -c Release --ucr --no-self-contained -p:Aot=ready -v quiet -o "$out"
  packaging/kernel "$out/kernel" "$(uname -m)"
  say "published to $out; run $out/millrace serve --help"
}

publish_plain() {
  need_dotnet
  optional_face_model
  local one=(-c Release --ucr --no-self-contained -p:Aot=no -p:RunAnalyzers=false -p:DebugType=none -v quiet -nologo
    -p:UseSharedCompilation=true)
  dotnet publish src/app/Millrace "${one[@]}" -o "$1"
  dotnet publish src/imaging/Millrace.Kernel "${one[@]}" -o "$1/kernel"
}

package() {
  need_dotnet
  want_native; want_python; want curl curl; want strip binutils; want xz xz-utils; want_site; face_model
  [ "${1:-}" != --check ] || exec packaging/check "${@:2}"
  exec packaging/build "$@"
}

# clients [DIR [OPTION…]]: passes the options to dotnet pack.
clients() {
  need_dotnet
  want_node; install_missing; typescript_tools
  local out=${1:-artifacts/clients} project
  out=$(mkdir -p "$out" && cd "$out" && pwd)
  for project in clients/dotnet/*/*.csproj; do dotnet pack "$project" -v quiet -nologo -o "$out" "${@:2}"; done
  (cd clients/typescript && npm pack --loglevel=error --pack-destination "$out" >/dev/null)
  say "packed the clients into $out"
}

# Installs a build that runs on the SDK's .NET runtime. --ahead takes minutes to compile, and saves 0.2 s at each
# startup.
install_here() {
  local prefix=$HOME/.local ahead=''
  while [ $# != 0 ]; do
    case $1 in
      --prefix) prefix=${2:?--prefix needs a directory}; shift ;;
      --ahead) ahead=1 ;;
      *) die "install: unknown option '$1'; use --prefix DIR or --ahead" ;;
    esac
    shift
  done
  prefix=$(mkdir -p "$prefix/bin" "$prefix/lib" && cd "$prefix" && pwd) || die "install: '$prefix' is not writable"
  if [ -n "$ahead" ]; then publish "$prefix/lib/millrace.new"; else publish_plain "$prefix/lib/millrace.new"; fi
  # Swap whole directories, so that running processes are not affected.
  rm -rf "$prefix/lib/millrace.old"
  [ ! -e "$prefix/lib/millrace" ] || mv "$prefix/lib/millrace" "$prefix/lib/millrace.old"
  mv "$prefix/lib/millrace.new" "$prefix/lib/millrace" && rm -rf "$prefix/lib/millrace.old"
  ln -sfn ../lib/millrace/millrace "$prefix/bin/millrace"
  say "installed $("$prefix/bin/millrace" --version) as $prefix/bin/millrace"
  case ":$PATH:" in *":$prefix/bin:"*) ;; *) say "add it to your PATH: export PATH=\"$prefix/bin:\$PATH\"" ;; esac
}
