"""The benchmark on emulated links between three sites."""
