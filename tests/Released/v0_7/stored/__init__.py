"""Verifies that a build reads the data directory, the backup and the export that release 0.7 wrote."""
