"""The fixture of release 0.3 (commit d34eade1, data format 3). It covers the features that 0.3 added."""
