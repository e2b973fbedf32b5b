# shellcheck shell=bash
# Runs the tests of one project or topic.

# one_project PROJECT WORD ARGS…: runs the test classes of one project whose name contains WORD.
one_project() {
  need_dotnet
  local projects project classes
  projects=$(cd tests && printf '%s\n' *.Tests)
  project=$(grep -m 1 -ixE "(Millrace\.)?${1:-}(\.Tests)?" <<<"$projects") || {
    projects=$(sed 's/^Millrace\.//; s/\.Tests$//' <<<"$projects")
    die "unknown test project '${1:-}'. Available projects: $(nearest "${1:-}" <<<"$projects")"
  }
  classes=$(grep -rhoE 'class \w+Tests\b' "tests/$project" --include '*.cs' | cut -d ' ' -f 2 | sort -u)
  grep -qiF -- "${2:-}" <<<"$classes" ||
    die "$project has no class with '$2' in its name. Available classes: $(nearest "$2" <<<"$classes")"
  optional_face_model
  build_one "tests/$project" src clients/dotnet tests drills docs
  exec "artifacts/bin/$project/debug/$project" --filter-class "*${2:-Tests}*" "${@:3}"
}

# nearest WORD: prints the lines of stdin in one line, ordered by their edit distance to WORD.
nearest() {
  awk -v word="${1,,}" '{
    name = tolower($0)
    for (j = 0; j <= length(name); j++) wrong[j] = 0
    for (i = 1; i <= length(word); i++) {
      before = wrong[0]; wrong[0] = i
      for (j = 1; j <= length(name); j++) {
        least = before + (substr(word, i, 1) != substr(name, j, 1))
        before = wrong[j]
        if (wrong[j] + 1 < least) least = wrong[j] + 1
        if (wrong[j - 1] + 1 < least) least = wrong[j - 1] + 1
        wrong[j] = least
      }
    }
    least = length(word)
    for (j = 0; j <= length(name); j++) if (wrong[j] < least) least = wrong[j]
    print least, $0
  }' | sort -n -s | cut -d ' ' -f 2 | paste -s -d ' '
}

# Runs the conformance tests. Each test writes one row of the result table.
conform() {
  need_dotnet
  want_sandbox; want_encoders; want_imagemagick; want_renderers; install_missing
  say "building"
  dotnet build tests/Millrace.Kernel.Tests -v quiet -nologo -clp:ErrorsOnly
  local status=0
  rm -rf artifacts/conform
  MILLRACE_CONFORM_ROUNDS=${1:-20} MILLRACE_CONFORM_SEED=${2:-$(date +%Y%m%d)} \
    dotnet test --project tests/Millrace.Kernel.Tests --no-build --filter-class '*ConformanceTests' || status=$?
  printf '%-20s%6s%10s%7s\n' format modes images wrong
  cat artifacts/conform/*
  awk '{ m += $2; p += $3; w += $4 } END { printf "%-20s%6d%10d%7d\n", "all", m, p, w }' artifacts/conform/*
  return "$status"
}

# released [SUITE…] [-v]: checks this build against stored data and the manual (see tests/Released/run.py).
released() {
  need_dotnet
  want_sandbox; want_python; want_clock; want_fonts; want ffmpeg ffmpeg; face_model
  say "building"
  build_one src/app/Millrace src clients/dotnet
  exec tests/Released/run.py artifacts/bin/Millrace/debug/millrace "$@"
}
