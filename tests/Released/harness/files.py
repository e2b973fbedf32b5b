"""Reads, writes and extracts fixture files."""
from __future__ import annotations

import os
import tarfile
from typing import Any, Dict, Union


def read_text(*path: str) -> str:
    with open(os.path.join(*path), encoding="utf-8") as file:
        return file.read()


def write_file(path: str, content: Union[str, bytes]) -> str:
    """Writes a file, and returns its path."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as file:
        file.write(content.encode() if isinstance(content, str) else content)
    return path


def extract_data(release_directory: str, destination: str) -> None:
    """Extracts the data.tar.gz of a release, preserving file modes and modification times."""
    os.mkdir(destination, 0o700)
    with tarfile.open(os.path.join(release_directory, "data.tar.gz")) as archive:
        options: Dict[str, Any] = {"filter": "tar"} if hasattr(tarfile, "tar_filter") else {}
        archive.extractall(destination, **options)
