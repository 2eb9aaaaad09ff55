"""Starts real nodes for all suites. See ../README.md, and read `node` first."""
