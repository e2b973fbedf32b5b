"""Stored originals."""
