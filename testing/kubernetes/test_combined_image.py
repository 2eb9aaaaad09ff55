"""build/combine-releases: one image for two architectures."""

import hashlib
import json
import subprocess
import tarfile
from pathlib import Path
from typing import Any

from harness.launchers import REPOSITORY

RELEASE = """
mkdir "$1" && cd "$1"
umoci init --layout layout && umoci new --image layout:1.0
umoci config --image layout:1.0 --architecture "$1"
tar -C layout -cf "verdigris-1.0-$1.oci.tar" . && rm -r layout
touch client.jar "verdigris_1.0_$1.deb" && sha256sum * >../sums && mv ../sums SHA256SUMS
"""


def combine(directory: Path, *releases: str) -> subprocess.CompletedProcess[str]:
    command = [str(REPOSITORY / "build/combine-releases"), "out", *releases]
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)


def test_index_lists_each_architecture_once(tmp_path: Path) -> None:
    for architecture in "amd64", "arm64":
        subprocess.run(["sh", "-ec", RELEASE, "sh", architecture], cwd=tmp_path, check=True)
    assert "same architecture" in combine(tmp_path, "amd64", "amd64").stderr
    assert combine(tmp_path, "amd64", "arm64").returncode == 0

    assert (tmp_path / "out/SHA256SUMS").read_text().count(".deb") == 2
    with tarfile.open(tmp_path / "out/verdigris-1.0.oci.tar") as archive:

        def read(name: str) -> bytes:
            file = archive.extractfile(name)
            assert file
            return file.read()

        def blob(descriptor: dict[str, Any]) -> dict[str, Any]:
            content = read("blobs/" + descriptor["digest"].replace(":", "/"))
            assert descriptor["digest"] == "sha256:" + hashlib.sha256(content).hexdigest()
            assert descriptor["size"] == len(content)
            return dict(json.loads(content))

        [index] = json.loads(read("index.json"))["manifests"]
        assert {
            each["platform"]["architecture"]: blob(blob(each)["config"])["architecture"]
            for each in blob(index)["manifests"]
        } == {"amd64": "amd64", "arm64": "arm64"}
