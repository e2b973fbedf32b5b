"""The fixture of release 0.4 (commit c3ffbf79, data format 4). It covers the features that 0.4 added."""
import os

RELEASE_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
