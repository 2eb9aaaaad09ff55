"""Imitates Corrosion's files, and the daemons that manage it."""
