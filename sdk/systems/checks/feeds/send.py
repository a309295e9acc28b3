"""Sends the messages of a file over mutual TLS with the MLLP client of the PyPI package `hl7`.

Arguments: the file, the directory with the certificates and the listener's current port, and the first and the last copy of
the feed to send. Each copy but the first has other patients. It prints each message's control id once that is acknowledged,
and sends a message again only if it was not. Its last line is the number of seconds.
"""

import re
import ssl
import sys
import time
from pathlib import Path
from typing import Any

import hl7
from hl7.client import MLLPClient

RECONNECT_S = 0.05
PATIENCE_S = 300


def connect(directory: Path) -> Any:
    context = ssl.create_default_context(cafile=directory / "ca.pem")
    context.load_cert_chain(directory / "sender.pem", directory / "sender.key")
    client = MLLPClient("127.0.0.1", int((directory / "port").read_text()))
    client.socket.settimeout(PATIENCE_S)
    client.socket = context.wrap_socket(client.socket, server_hostname="127.0.0.1")
    return client


def main() -> None:
    directory = Path(sys.argv[2])
    lines = re.sub(r"[\r\n]+", "\r", Path(sys.argv[1]).read_text())
    feed = [text.strip() for text in re.split(r"\r(?=MSH\|)", lines)]
    client = None
    began = time.monotonic()
    for copy in range(int(sys.argv[3]), int(sys.argv[4]) + 1):
        for text in feed:
            message = re.sub(r"(?<=[|~])(?=\d{6,}\^\^\^)", f"{copy}-", text) if copy > 1 else text
            control = message.split("|")[9]
            deadline = time.monotonic() + PATIENCE_S
            answer = b""
            while not answer:
                try:
                    client = client or connect(directory)
                    answer = client.send_message(message)
                except OSError:
                    if time.monotonic() > deadline:
                        raise
                if not answer:
                    client = None
                    time.sleep(RECONNECT_S)
            acknowledgement = hl7.parse(answer.strip(b"\x0b\x1c\r").decode()).segment("MSA")
            if (str(acknowledgement[1]), str(acknowledgement[2])) not in (("AA", control), ("CA", control)):
                sys.exit(f"message {control} is answered with {acknowledgement}")
            print(control, flush=True)
    print(time.monotonic() - began)


main()
