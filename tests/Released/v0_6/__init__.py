"""The fixture of release 0.6 (commit e5f3592b, data format 6). It covers the features that 0.6 added."""
import os

RELEASE_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
