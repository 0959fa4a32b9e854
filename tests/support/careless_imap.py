"""An IMAP server on 127.0.0.1 that does what Dovecot cannot be made to: announce a wrong size, or refuse as told."""

import re
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from app.config import ImapSettings
from tests.support import dovecot


def _answer(command: bytes, announced_size: int, content: bytes) -> bytes:
    if command.startswith(b"CAPABILITY"):
        return b"* CAPABILITY IMAP4rev1\r\n"
    if command.startswith(b"EXAMINE"):
        return b"* 1 EXISTS\r\n* OK [UIDVALIDITY 1]\r\n* OK [UIDNEXT 2]\r\n"
    if command.startswith(b"UID SEARCH"):
        return b"* SEARCH 1\r\n"
    if b"RFC822.SIZE" in command:
        return b'* 1 FETCH (UID 1 INTERNALDATE "15-Feb-2017 10:00:00 +0000" RFC822.SIZE %d)\r\n' % announced_size
    if request := re.search(rb"BODY\.PEEK\[(HEADER)?\]<0\.(\d+)>", command):
        part = (b"".join(content.partition(b"\r\n\r\n")[:2]) if request[1] else content)[: int(request[2])]
        return b"* 1 FETCH (UID 1 BODY[%s]<0> {%d}\r\n%s)\r\n" % (request[1] or b"", len(part), part)
    return b""


@contextmanager
def serving_once(
    certificates: Path, *, announced_size: int, content: bytes, refusal: tuple[bytes, bytes] | None = None
) -> Iterator[ImapSettings]:
    """Serve one message to one client, with the certificates in a Dovecot's folder.

    ``refusal`` is the start of a command, and the reply that it gets.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificates / "server.pem")

    def serve() -> None:
        with context.wrap_socket(listener.accept()[0], server_side=True) as client, client.makefile("rb") as lines:
            client.sendall(b"* OK\r\n")
            for line in lines:
                tag, _, command = line.partition(b" ")
                if refusal and command.startswith(refusal[0]):
                    client.sendall(b"%s %s\r\n" % (tag, refusal[1]))
                else:
                    client.sendall(_answer(command, announced_size, content) + tag + b" OK Done\r\n")

    with socket.create_server((dovecot.HOST, 0)) as listener:
        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        port = listener.getsockname()[1]
        yield ImapSettings(dovecot.HOST, "post", "hemligt", port, ca_file=str(certificates / "ca.pem"))
        thread.join()
