"""Verifies that a build reads the data directory that release 0.3 wrote."""
