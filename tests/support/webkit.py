"""WebKitGTK, Safari's engine, on a display of its own and driven by plain WebDriver on 127.0.0.1."""

import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

DRIVER = "WebKitWebDriver"
ENTER, ESCAPE = "\ue007", "\ue00c"
_HOST = "127.0.0.1"
_PATIENCE = 60  # seconds; what was waited for ends the wait
_ELEMENT = "element-6066-11e4-a52e-4f735466cecf"  # the standard's key for an element
_WITHOUT_DESKTOP = {
    "NO_AT_BRIDGE": "1",
    "GSETTINGS_BACKEND": "memory",
    "WEBKIT_DISABLE_COMPOSITING_MODE": "1",
    "WEBKIT_DISABLE_DMABUF_RENDERER": "1",
}


class DriverError(Exception):
    """The driver has refused a command."""


def _find_browser() -> Path | None:
    return next(Path("/usr/lib").glob("*/webkit2gtk-4.*/MiniBrowser"), None)


def is_installed() -> bool:
    return bool(shutil.which(DRIVER) and shutil.which("Xvfb") and _find_browser())


def wait_for(read: Callable[[], object], what: str) -> None:
    """Wait until ``read`` gives something true. A page that is being replaced may refuse meanwhile."""
    deadline, refusal = time.monotonic() + _PATIENCE, None
    while time.monotonic() < deadline:
        try:
            if read():
                return
        except (DriverError, ConnectionError) as error:
            refusal = error
        time.sleep(0.05)
    message = f"Waited in vain for {what}"
    raise AssertionError(message) from refusal


def _send(port: int, method: str, path: str, body: object = None) -> Any:
    with closing(http.client.HTTPConnection(_HOST, port, timeout=2 * _PATIENCE)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        value = json.load(response)["value"]
    if response.status != http.client.OK:
        raise DriverError(value)
    return value


@dataclass(frozen=True)
class Window:
    """A browser's window. Elements are named by CSS selectors."""

    port: int
    session: str

    def command(self, path: str, **body: object) -> Any:
        return _send(self.port, "POST", f"/session/{self.session}/{path}", body)

    def read(self, expression: str) -> Any:
        return self.command("execute/sync", script=f"return {expression}", args=[])

    def wait(self, expression: str) -> None:
        wait_for(lambda: self.read(f"Boolean({expression})"), expression)

    def goto(self, url: str) -> None:
        self.command("url", url=url)
        self.wait("document.querySelector('html.js-ready')")

    def resize(self, width: int) -> None:
        self.command("window/rect", width=width, height=900)
        self.wait(f"innerWidth === {width}")

    def click(self, selector: str) -> None:
        self.read(f"document.querySelector({selector!r}).scrollIntoView({{block: 'center', behavior: 'instant'}})")
        element = self.command("element", using="css selector", value=selector)[_ELEMENT]
        self.command(f"element/{element}/click")

    def press(self, keys: str) -> None:
        """Type into whatever has the focus."""
        strokes = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.command("actions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])


@contextmanager
def _running(command: list[str], **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, start_new_session=True, **options) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGTERM)


@contextmanager
def opened(home: Path, *arguments: str) -> Iterator[Window]:
    """Open a browser with its files in ``home``. ``--features=-NAME`` among the arguments takes a feature away."""
    with ExitStack() as stack:
        # It prints the number of a free display when it is ready.
        command = ["Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1400x1000x24"]
        screen = stack.enter_context(_running(command, stdout=subprocess.PIPE))
        assert screen.stdout is not None
        variables = {"PATH": os.environ["PATH"], "HOME": str(home), "DISPLAY": f":{int(screen.stdout.readline())}"}
        with socket.create_server((_HOST, 0)) as free:
            port = free.getsockname()[1]
        command = [DRIVER, f"--host={_HOST}", f"--port={port}"]
        stack.enter_context(_running(command, stdout=subprocess.DEVNULL, env=variables | _WITHOUT_DESKTOP))
        wait_for(lambda: _send(port, "GET", "/status")["ready"], "the driver")
        browser = {"binary": str(_find_browser()), "args": ["--automation", *arguments]}
        wanted = {"capabilities": {"alwaysMatch": {"webkitgtk:browserOptions": browser}}}
        yield Window(port, _send(port, "POST", "/session", wanted)["sessionId"])
