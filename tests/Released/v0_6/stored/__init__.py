"""Verifies that a build reads the data directory and the backups that release 0.6 wrote."""
