# bash completion for millrace. The program supplies the suggestions.
_millrace() {
  local IFS=$'\n'
  mapfile -t COMPREPLY < <(millrace "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null)
  # Fall back to file names.
  [ ${#COMPREPLY[@]} != 0 ] || mapfile -t COMPREPLY < <(compgen -f -- "${COMP_WORDS[COMP_CWORD]}")
}
complete -o filenames -F _millrace millrace
