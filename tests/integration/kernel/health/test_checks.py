"""Health checks of the machine, the network and the mail server, against real ones."""

import http.server
import socket
import ssl
import threading
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime

import pytest
import trustme
from flask import Flask

from app.documents.pdf import libreoffice as pdf
from app.kernel.health import checks
from app.kernel.health.conditions import HealthState
from tests.conftest import build_settings, environment

BEHIND = {"Link": '<http://127.0.0.1/halsa>; rel="self"'}  # what reached the program
OK = {"/halsa": (200, b"ok\n", BEHIND)}


@pytest.fixture
def ask(tmp_path):
    """Return a function that runs one check with the given settings."""

    def run(check, **values):
        app = Flask("klubba")
        app.extensions["settings"] = build_settings("sqlite://", tmp_path, **values)
        with app.app_context():
            return list(check())

    return run


@contextmanager
def serve_pages(pages, tls=None):
    """Run a web server of the test's own that gives these pages; yields its port."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body, headers = pages.get(self.path, (404, b"", {}))
            self.send_response_only(status)
            for name, value in {"Content-Length": str(len(body)), **headers}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        yield server.server_port
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


@pytest.fixture
def silent_port():
    """A port of ours that nobody listens on."""
    with socket.socket() as reserved_socket:
        reserved_socket.bind(("127.0.0.1", 0))
        yield reserved_socket.getsockname()[1]


@pytest.mark.parametrize(
    ("answer", "state", "words"),
    [
        ((200, b"ok\n", {}), HealthState.OK, "svarar."),
        ((200, b"ok\nmer", {}), HealthState.OK, "svarar."),
        ((200, b"<h1>Parkerad</h1>", {}), HealthState.STOPPED, "Något annat än Klubba"),
        ((404, b"", {}), HealthState.STOPPED, "Något annat än Klubba"),
        ((503, b"", {}), HealthState.STOPPED, "webben är stängd"),
        ((301, b"", {"Location": "https://ny.example/"}), HealthState.WARNING, "https://ny.example/"),
    ],
)
def test_the_public_address_is_asked_as_a_visitor_would(ask, answer, state, words):
    with serve_pages({"/halsa": answer}) as port:
        (line,) = ask(checks.check_public_url, base_url=f"http://127.0.0.1:{port}/")

    assert line.state is state
    assert words in line.sentence


def test_unconfigured_public_url_is_not_requested(ask):
    (check,) = ask(checks.check_public_url)

    assert check.state is HealthState.WARNING
    assert ask(checks.check_public_url, production=True) == []  # told among the settings
    (unset,) = ask(checks.check_public_url, production=True, base_url="")
    assert unset.sentence.startswith("KLUBBA_URL saknas")


def test_unreachable_public_url_is_only_a_warning(ask, silent_port):
    (line,) = ask(checks.check_public_url, base_url=f"http://127.0.0.1:{silent_port}")

    assert line.state is HealthState.WARNING
    assert line.sentence.startswith("Kunde inte fråga.")


def test_certificate_and_proxy_problems_are_reported(ask, tmp_path):
    authority = trustme.CA()
    authority.cert_pem.write_to_path(str(tmp_path / "ca.pem"))
    lines = {}
    ended = datetime.now(UTC) - timedelta(days=2)
    for name, certificate in {
        "right": authority.issue_cert("127.0.0.1"),
        "other": authority.issue_cert("annan.example"),
        "ended": authority.issue_cert("127.0.0.1", not_after=ended),
    }.items():
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        certificate.configure_cert(context)
        with serve_pages(OK, context) as port, environment(SSL_CERT_FILE=str(tmp_path / "ca.pem")):
            lines[name] = ask(checks.check_public_url, base_url=f"https://127.0.0.1:{port}")

    assert [line.part for line in lines["right"]] == ["Adress", "Proxy"]
    assert "Programmet ser http://127.0.0.1: ingen kan logga in" in lines["right"][1].sentence
    assert "X-Forwarded-Proto" in lines["right"][1].advice
    assert "gäller inte för 127.0.0.1" in lines["other"][0].sentence
    assert "har gått ut" in lines["ended"][0].sentence
    assert {line.state for line in lines["other"] + lines["ended"]} == {HealthState.STOPPED}


def test_a_clock_that_goes_wrong_is_seen_by_the_answer(ask):
    ahead = format_datetime(datetime.now(UTC) + timedelta(hours=14), usegmt=True)
    with serve_pages({"/halsa": (200, b"ok\n", {"Date": ahead})}) as port:
        _, line = ask(checks.check_public_url, base_url=f"http://127.0.0.1:{port}")

    assert line.part == "Klocka"
    assert "840 minuter efter" in line.sentence or "839 minuter efter" in line.sentence


@pytest.mark.parametrize(
    ("installed", "state", "packages"),
    [
        (None, HealthState.STOPPED, "writer-nogui libreoffice-calc-nogui libreoffice-impress-nogui."),
        (("calc",), HealthState.STOPPED, "libreoffice-writer-nogui libreoffice-impress-nogui."),
        (("writer",), HealthState.WARNING, "libreoffice-calc-nogui libreoffice-impress-nogui."),
        (("writer", "calc", "impress"), HealthState.OK, ""),
    ],
)
def test_the_packages_of_libreoffice_that_are_missing_are_named(ask, tmp_path, installed, state, packages):
    """The folders are laid out as Debian's packages do it."""
    program = tmp_path / "libreoffice" / "program" / "soffice"
    registry = tmp_path / "libreoffice" / "share" / "registry"
    for folder in (program.parent, registry, tmp_path / "bin"):
        folder.mkdir(parents=True)
    if installed is not None:
        program.touch(mode=0o755)
        (tmp_path / "bin" / "soffice").symlink_to(program)
        for name in ("main", *installed):
            (registry / f"{name}.xcd").touch()
    with environment(PATH=str(tmp_path / "bin")):
        (line,) = ask(pdf.check_libreoffice)

    assert line.state is state
    assert packages in line.advice


def test_missing_template_fonts_give_a_warning(ask, tmp_path):
    (tmp_path / "fonts.conf").write_text("<fontconfig/>")  # as on a machine without any
    with environment(FONTCONFIG_FILE=str(tmp_path / "fonts.conf")):
        (line,) = ask(pdf.check_fonts)

    assert line.state is HealthState.WARNING
    assert "Arial" in line.sentence
