"""Builds the libraries that tests preload into a process."""

import subprocess
from pathlib import Path


def build_library(name: str, directory: Path) -> Path:
    """Compiles the C file of this name, which is beside this file, into `directory`."""
    source = Path(__file__).with_name(f"{name}.c")
    library = directory / f"{name}.so"
    options = ["-std=gnu23", "-Wall", "-Wextra", "-Werror", "-shared", "-fPIC"]
    subprocess.run(["cc", *options, "-o", library, source, "-ldl"], check=True)
    return library
