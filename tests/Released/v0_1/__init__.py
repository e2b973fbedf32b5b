"""The fixture of release 0.1 (commit 3ac9ebe)."""
