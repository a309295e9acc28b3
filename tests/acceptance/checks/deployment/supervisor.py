"""supervisor.py UNIT_FILE INSTANCE NAME: runs a unit's ExecStart as systemd does with Restart=always and PrivateUsers=yes.

The process gets its own session and user namespace. Each pid is appended to NAME.started, and each
notification to NAME.notified. Nothing is started while NAME.stopped exists. The unit's absolute paths
are taken relative to the current directory.
"""

import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path


def append(path: str, line: str) -> None:
    with open(path, "a") as file:
        print(line, file=file)


def record_notifications(listener: socket.socket, name: str) -> None:
    while True:
        append(f"{name}.notified", listener.recv(256).decode())


def command_of(unit: str, instance: str) -> list[str]:
    line = next(it for it in Path(unit).read_text().splitlines() if it.startswith("ExecStart="))
    words = os.path.expandvars(line.removeprefix("ExecStart=").replace("%i", instance)).split()
    return [os.getcwd() + it.removeprefix("/usr") if it.startswith("/") else it for it in words]


def supervise(unit: str, instance: str, name: str) -> None:
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    listener.bind(f"\0{name}")
    threading.Thread(target=record_notifications, args=(listener, name), daemon=True).start()
    command = ["unshare", "--map-root-user", *command_of(unit, instance)]
    environment = {**os.environ, "NOTIFY_SOCKET": f"@{name}"}
    while True:
        if not Path(f"{name}.stopped").exists():
            process = subprocess.Popen(command, env=environment, start_new_session=True, umask=0o077)
            append(f"{name}.started", str(process.pid))
            process.wait()
        time.sleep(1)


if __name__ == "__main__":
    supervise(*sys.argv[1:])
