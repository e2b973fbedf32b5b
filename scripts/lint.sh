# shellcheck shell=bash
# Checks the scripts, the TypeScript client, the alert rules and the manual.

linters=(lint_shell lint_python lint_typescript lint_javascript lint_monitoring manual)

lint_shell() {
  want shellcheck shellcheck; install_missing
  local scripts
  mapfile -t scripts < <(git grep --untracked -lE '^(#!/.*|# shellcheck shell=ba)sh$')
  shellcheck --external-sources "${scripts[@]}"
}

lint_python() {
  want flake8 flake8; want mypy mypy; install_missing
  local scripts
  mapfile -t scripts < <(git ls-files --cached --others --exclude-standard '*.py')
  [ ${#scripts[@]} != 0 ] || die "git lists no Python files; run this command in a clone"
  flake8 --max-line-length 120 --extend-ignore E203 "${scripts[@]}"
  mypy --strict --ignore-missing-imports --no-error-summary --cache-dir artifacts/mypy "${scripts[@]}"
}

# Tests the alert rules, and checks that the generated dashboards are up to date.
lint_monitoring() {
  want promtool prometheus; install_missing
  local folder=packaging/monitoring output
  output=$(promtool check config "$folder/prometheus.yml" 2>&1) || die "$output"
  output=$(promtool check rules "$folder/alerts.yml" 2>&1) || die "$output"
  output=$(promtool test rules "$folder/alerts.test.yml" 2>&1) || die "$output"
  "$folder/dashboards.py" --check
}

lint_typescript() {
  want_node; install_missing; typescript_tools
  npm run --prefix clients/typescript --silent lint
}

# Uses the tools of the TypeScript client. Tests are linted, but need no type annotations.
lint_javascript() {
  local scripts sources tools=clients/typescript
  mapfile -t scripts < <(git ls-files --cached --others --exclude-standard '*.js' '*.mjs' '*.cjs' |
    grep -vxFf tests/unchecked-javascript)
  [ ${#scripts[@]} != 0 ] || return 0
  upload_example
  "$tools/node_modules/.bin/eslint" --config "$tools/eslint.config.js" --max-warnings 0 "${scripts[@]}"
  mapfile -t sources < <(printf '%s\n' "${scripts[@]}" | grep -v '^tests/')
  [ ${#sources[@]} = 0 ] || "$tools/node_modules/.bin/tsc" --allowJs --checkJs --strict --noEmit --target es2023 \
    --module nodenext --typeRoots "$tools/node_modules/@types" --types node --skipLibCheck "${sources[@]}"
}

manual() {
  want_site; install_missing
  packaging/manual_site.py "$@"
}

check() {
  need_dotnet
  local linter
  for linter in "${linters[@]}"; do timed "$linter" "$linter"; done
  timed build build
  say "repository conventions"
  artifacts/bin/Millrace.Tidy.Tests/debug/Millrace.Tidy.Tests
}
