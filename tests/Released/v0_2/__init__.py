"""The fixture of release 0.2 (commit c95931dc). It covers the features that 0.2 added."""
