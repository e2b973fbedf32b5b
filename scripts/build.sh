# shellcheck shell=bash
# Builds the solution, single projects and the native programs.

# Uses a shared compiler server, which halves the build time.
build_solution() { dotnet build Millrace.slnx -v quiet -p:UseSharedCompilation=true "$@"; }

# Stops the compiler server afterwards, unless it was already running.
build() {
  local had status=0
  had=$(pgrep -u "$(id -u)" -f VBCSCompiler 2>/dev/null || true)
  build_solution "$@" || status=$?
  [ -n "$had" ] || dotnet build-server shutdown --vbcscompiler >/dev/null 2>&1 || true
  return "$status"
}

# is_built NAME OUTPUT SOURCE…: succeeds if the output exists and no source has changed since mark_built NAME.
is_built() {
  local stamp=artifacts/built/$1 output=$2
  mark_started "$1"; shift 2
  [ -e "$stamp" ] && compgen -G "$output" >/dev/null &&
    [ -z "$(find "$@" Directory.* global.json -name node_modules -prune -o -newer "$stamp" -print -quit)" ]
}
mark_started() { mkdir -p artifacts/built; touch "artifacts/built/$1.started"; }
mark_built() { touch -r "artifacts/built/$1.started" "artifacts/built/$1"; }

# build_one PROJECT SOURCE…: builds the project if any source has changed. Skips the analyzers, keeps the compiler
# server running, and prints only errors, to stderr.
build_one() {
  local project=$1 name=${1##*/}; shift
  ! is_built "$name" "artifacts/bin/$name/debug/*.dll" "$@" || return 0
  MSBUILDDISABLENODEREUSE=0 DOTNET_CLI_USE_MSBUILD_SERVER=1 dotnet build "$project" \
    -v quiet -nologo -clp:ErrorsOnly -p:UseSharedCompilation=true -p:RunAnalyzers=false >&2
  mark_built "$name"
}

# Compiles the service and both kernels into artifacts/packaged as packaging/build does, but only for this processor.
# Drills and cluster checks run these programs.
build_packaged() {
  want_native; face_model
  local out=artifacts/packaged avx2=false
  # Without the commit ID in the version, a new commit recompiles only the projects that it changes.
  local options=(-c Release --ucr -p:DebugType=none -p:RunAnalyzers=false -p:UseSharedCompilation=true -v quiet -nologo
    -p:IncludeSourceRevisionInInformationalVersion=false)
  ! grep -qw avx2 /proc/cpuinfo || avx2=true
  if ! is_built packaged-service "$out/millrace" src clients/dotnet packaging; then
    dotnet publish src/app/Millrace "${options[@]}" --self-contained -p:Aot=ready -o "$out"
    mark_built packaged-service
  fi
  if ! is_built packaged-kernels "$out/kernel/Millrace.Kernel" src/imaging src/platform/Millrace.Primitives \
    tests/Millrace.Kernel.Faulty; then
    dotnet publish src/imaging/Millrace.Kernel "${options[@]}" -p:Aot=true -p:Avx2=$avx2 -o "$out/kernel"
    dotnet publish tests/Millrace.Kernel.Faulty "${options[@]}" -p:Aot=true -p:Avx2=$avx2 -o "$out/faulty"
    mark_built packaged-kernels
  fi
}

# Compiles the production and fault-injecting kernels to native code, and assembles a service directory with the
# production kernel. Releases ship native kernels, which need a third of the CPU time to start.
native() {
  local out=artifacts/aot avx2=false
  local options=(-c Release --ucr -p:Aot=true -p:RunAnalyzers=false -p:UseSharedCompilation=true -v quiet)
  # Cover both instruction sets that a release ships.
  ! grep -qw avx2 /proc/cpuinfo || avx2=true
  dotnet publish src/imaging/Millrace.Kernel "${options[@]}"
  dotnet publish tests/Millrace.Kernel.Faulty "${options[@]}" -p:Avx2=$avx2
  # Valgrind, which counts the kernels' instructions, cannot read .NET's debug information.
  rm -f "$out"/publish/*/release/*.dbg
  rm -rf "$out/millrace"
  cp -al artifacts/bin/Millrace/debug "$out/millrace"
  rm -r "$out/millrace/kernel"
  cp -al "$out/publish/Millrace.Kernel/release" "$out/millrace/kernel"
  precompile "$out/millrace"
}

# precompile DIR: replaces the assemblies that the service needs at startup with ReadyToRun code, as in a release. The
# tests start the service hundreds of times. Publishing would take four times as long, because it rebuilds everything.
precompile() {
  local compiler references file
  compiler=$(dotnet msbuild src/platform/Millrace.Configuration -restore -p:Aot=ready -p:UseCurrentRuntimeIdentifier=true \
    -t:ResolveFrameworkReferences -getItem:ResolvedCrossgen2Pack | sed -n 's/.*"PackageDirectory": "\(.*\)".*/\1/p')
  [ -n "$compiler" ] || die "the ReadyToRun compiler could not be restored"
  mapfile -t references < <(dotnet --list-runtimes |
    sed -nE 's/^(\S+) (11\.\S+) \[(.*)\]$/\1 \3\/\2/p' | awk '{ newest[$1] = $2 } END { for (name in newest) print "-r\n" newest[name] "/*.dll" }')
  "$compiler/tools/crossgen2" "$1"/{[Mm]illrace*,Microsoft.EntityFrameworkCore*,Microsoft.Data.Sqlite,OpenTelemetry*,System.CommandLine}.dll \
    --optimize --single-file-compilation --out-near-input -r "$1/*.dll" "${references[@]}" >/dev/null
  for file in "$1"/*.ni.dll; do mv "$file" "${file%.ni.dll}.dll"; done
}

run() {
  need_dotnet
  build_one src/app/Millrace src clients/dotnet
  exec artifacts/bin/Millrace/debug/millrace "$@"
}

migration() {
  need_dotnet
  [ $# = 1 ] || die "name the migration: ./dev migration NameOfTheChange"
  dotnet tool restore >/dev/null
  dotnet build tests/Millrace.Management.Design -v quiet -nologo -clp:ErrorsOnly
  local engine
  for engine in Sqlite Postgres; do
    dotnet ef migrations add "$1" --no-build --project src/services/Millrace.Management \
      --startup-project tests/Millrace.Management.Design --context "${engine}Db" --output-dir "Store/Migrations/$engine"
  done
}
