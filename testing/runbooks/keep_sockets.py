#!/usr/bin/python3 -S
"""A launcher whose nodes keep their sockets across restarts, as under systemd.

It is for `bench/run accuracy --verdigris FILE`, whose process namespace also ends the process that
stores the sockets. That process is started with the first node of each configuration file.
"""

import os
import socket
import sys

LAUNCHER = __file__.rpartition("/testing/")[0] + "/cli/target/dist/verdigris/bin/verdigris"
DESCRIPTORS_MAX = 16


def store(notifications: socket.socket) -> None:
    """Implements sd_notify(3)'s FDSTORE, and returns the descriptors to a sender of FETCH."""
    stored: dict[str, int] = {}
    while True:
        message, descriptors, _, _ = socket.recv_fds(notifications, 4096, 1)
        fields = dict(line.split("=", 1) for line in message.decode().splitlines())
        if "FDSTORE" in fields:
            [stored[fields["FDNAME"]]] = descriptors
        elif "FDSTOREREMOVE" in fields:
            os.close(stored.pop(fields["FDNAME"]))
        elif "FETCH" in fields:
            with socket.socket(fileno=descriptors[0]) as reply:
                socket.send_fds(reply, [":".join(stored).encode()], list(stored.values()))


def start_store(path: str) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications:
        try:
            notifications.bind(path)
        except OSError:
            return  # It is running.
        if os.fork() == 0:
            store(notifications)


def fetch(path: str) -> tuple[str, list[int]]:
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
    with ours, theirs, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as request:
        request.connect(path)
        socket.send_fds(request, [b"FETCH=1"], [theirs.fileno()])
        names, descriptors, _, _ = socket.recv_fds(ours, 4096, DESCRIPTORS_MAX)
    return names.decode(), descriptors


def main(arguments: list[str]) -> None:
    if arguments[0] == "agent":
        path = arguments[-1] + ".notify"
        start_store(path)
        names, descriptors = fetch(path)
        for target, each in enumerate(descriptors, start=3):  # Each target is free by then.
            os.dup2(each, target)
            os.close(each)
        os.environ.update(
            NOTIFY_SOCKET=path,
            LISTEN_PID=str(os.getpid()),
            LISTEN_FDS=str(len(descriptors)),
            LISTEN_FDNAMES=names,
        )
    os.execv(LAUNCHER, [LAUNCHER, *arguments])


if __name__ == "__main__":
    main(sys.argv[1:])
