"""Generates the third-party notices and the software bill of materials (SBOM) of a package. See README.md."""
