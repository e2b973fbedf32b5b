"""A client written against the HTTP API and the command line of release 0.5."""
