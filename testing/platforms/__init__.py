"""Runs the packages of a release in emulators."""
