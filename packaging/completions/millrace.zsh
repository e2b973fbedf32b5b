#compdef millrace
# zsh completion for millrace. The program supplies the suggestions.
_millrace() {
  local -a suggestions
  suggestions=("${(@f)$(millrace "[suggest:$CURSOR]" "$BUFFER" 2>/dev/null)}")
  [[ -n $suggestions ]] && compadd -a suggestions || _files
}
_millrace "$@"
