"""Verifies that a build reads the data directory and the backup that release 0.5 wrote."""
