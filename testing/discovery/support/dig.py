"""DNS lookups with dig."""

import re
from dataclasses import dataclass

from discovery.support import debian
from harness.processes import run


@dataclass(frozen=True)
class Reply:
    """The output of dig. Its status is empty if no response arrived."""

    text: str

    @property
    def status(self) -> str:
        match = re.search(r"status: (\w+)", self.text)
        return match[1] if match else ""

    @property
    def flags(self) -> list[str]:
        match = re.search(r";; flags: ([\w ]*);", self.text)
        return match[1].split() if match else []

    @property
    def answers(self) -> list[str]:
        """Returns the type and data of each answer, sorted."""
        return [record.split(" ", 1)[1] for record in self.section("ANSWER")]

    def section(self, name: str) -> list[str]:
        """Returns the owner, type and data of each record, sorted."""
        match = re.search(rf";; {name} SECTION:\n(.*?)\n\n", self.text, re.DOTALL)
        records = (line.split() for line in (match[1].splitlines() if match else []))
        return sorted(" ".join([owner, *rest]) for owner, _ttl, _class, *rest in records)


def dig(port: int, *arguments: str) -> Reply:
    """Queries the server on a loopback port, ignoring ~/.digrc."""
    result = run([debian.program("dig"), "-r", "@127.0.0.1", "-p", str(port), *arguments])
    assert "malformed" not in result.stdout, result.stdout
    return Reply(result.stdout)
