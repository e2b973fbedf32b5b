"""The values of the Helm chart."""
from __future__ import annotations

import pathlib
import re
from typing import List, Tuple

from harness.checks import check_match
from harness.files import read_text
from v0_4 import RELEASE_DIRECTORY
from v0_4.client.site import Site

CHART = pathlib.Path(RELEASE_DIRECTORY, "../../../packaging/helm/millrace")


def list_values(text: str) -> List[str]:
    """Returns the dotted names of the keys in a values.yaml that has block mappings and one-line flow mappings."""
    names: List[str] = []
    parents: List[Tuple[int, str]] = []
    for line in text.splitlines():
        line = re.sub(r'"[^"]*"|\[[^\]]*\]|#.*', "", line)
        indent = len(line) - len(line.lstrip())
        for key in re.finditer(r"(\w+):(?= |$)", line):
            depth = indent + 100 * (line.count("{", 0, key.start()) - line.count("}", 0, key.start()))
            parents = [parent for parent in parents if parent[0] < depth] + [(depth, key[1])]
            names.append(".".join(name for _, name in parents))
    return names


def check_helm_values(_: Site) -> None:
    """A values file that was written for this release still configures the chart."""
    check_values_exist(RELEASE_DIRECTORY)


def check_values_exist(release_directory: str) -> None:
    chart = read_text(str(CHART), "values.yaml")
    missing = set(read_text(release_directory, "helm-values.txt").split()) - set(list_values(chart))
    check_match("the Helm values that are missing", sorted(missing), [])
