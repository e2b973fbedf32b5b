# docker compose up: builds Millrace from this clone, and runs a single server at http://127.0.0.1:8080.
include: [packaging/container/compose.yaml]
