"""The replacement of Corrosion under a daemon. See README.md."""
