"""Starts real Consul agents."""

from pathlib import Path

from discovery.support import tools
from harness.processes import Command, Process

_START_ATTEMPTS = 5

# A client agent of Consul 1.7.3 starts to monitor the ACL mode before it has created its list of
# servers. If the monitor runs first, the agent panics in this function.
_STARTUP_RACE = "consul.(*Client).monitorACLMode("


def start_agent(options: Command, log: Path) -> Process:
    """Returns a running agent, which may not have a leader yet."""
    for _ in range(_START_ATTEMPTS):
        agent = Process([tools.conda("consul"), "agent", *options], log)
        try:
            agent.await_output("Consul agent running!")
        except AssertionError:
            agent.kill()
            if not agent.has_logged(_STARTUP_RACE):
                raise
        else:
            return agent
    raise AssertionError(f"Consul panicked in each of {_START_ATTEMPTS} starts; see {log}")
