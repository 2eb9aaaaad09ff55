"""Turns runs of the benchmarks into the published figures. Start at `__main__`."""
