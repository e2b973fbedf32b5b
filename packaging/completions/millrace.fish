# fish completion for millrace. The program supplies the suggestions.
complete -c millrace -a '(millrace "[suggest:"(string length (commandline -cp))"]" (commandline -cp) 2>/dev/null)'
