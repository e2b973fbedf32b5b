"""The fixture of release 0.5 (commit 0c2ef4ef, data format 5). It covers the features that 0.5 added."""
import os

RELEASE_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
