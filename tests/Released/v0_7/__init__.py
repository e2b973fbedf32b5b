"""The fixture of release 0.7 (commit 7cb7319a, data format 7). It covers the features that 0.7 added."""
import os

RELEASE_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
