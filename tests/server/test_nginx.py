"""The configuration of nginx in the manual lets people log in, and logs no secrets."""

import gzip
import http.client
import re
import secrets
import socket
import ssl
import subprocess
import time
from contextlib import ExitStack, closing
from functools import partial
from urllib.parse import quote

import pytest
import trustme

from app.association.personal_links.services.kinds import list_kinds
from app.config import ROOT
from tests.support import gunicorn, people

pytestmark = [pytest.mark.slow, pytest.mark.nginx]
NAME = "klubba.example"
FRAME = """
pid {folder}/pid; error_log {folder}/log warn; daemon off; worker_processes 1;
events {{}}
http {{
  access_log {folder}/access;
  gzip on;  # as Debian has it
  client_body_temp_path {folder}/a; proxy_temp_path {folder}/b; fastcgi_temp_path {folder}/c;
  uwsgi_temp_path {folder}/d; scgi_temp_path {folder}/e;
  {server}
}}
"""


def reserve_port(stack: ExitStack) -> int:
    """Return a port that the system gives nobody else until the stack closes. Nginx can still listen on it."""
    holder = stack.enter_context(socket.socket())
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return holder.getsockname()[1]


@pytest.fixture
def front(app, db_session, tmp_path):
    """Serve the application behind nginx; returns the ports for http and https and the trust."""
    people.make_association(db_session)
    db_session.commit()
    authority = trustme.CA()
    certificate = authority.issue_cert(NAME)
    certificate.private_key_pem.write_to_path(str(tmp_path / "key"))
    for part in certificate.cert_chain_pems:
        part.write_to_path(str(tmp_path / "cert"), append=True)
    with ExitStack() as stack:
        plain = reserve_port(stack)
        secure = reserve_port(stack)
        settings = app.extensions["settings"]
        address = f"https://{NAME}:{secure}"
        production = {"KLUBBA_ENV": "production", "KLUBBA_URL": address, "KLUBBA_PROXIES": "1"}
        server = stack.enter_context(gunicorn.running(settings, **production))
        text = (ROOT / "docs/operations/install/nginx.conf").read_text("utf-8")
        for before, after in (
            ("listen 80;", f"listen 127.0.0.1:{plain};"),
            ("listen 443 ", f"listen 127.0.0.1:{secure} "),
            ("127.0.0.1:8000", f"127.0.0.1:{server.port}"),
            ("/etc/ssl/certs/klubba.pem", str(tmp_path / "cert")),
            ("/etc/ssl/private/klubba.key", str(tmp_path / "key")),
        ):
            assert before in text
            text = text.replace(before, after)
        (tmp_path / "conf").write_text(FRAME.format(folder=tmp_path, server=text))
        process = subprocess.Popen(["nginx", "-c", str(tmp_path / "conf")])
        stack.callback(process.wait)
        stack.callback(process.terminate)
        wait_for(secure, process)
        trust = ssl.create_default_context()
        authority.configure_trust(trust)
        yield plain, secure, trust


def wait_for(port: int, process: subprocess.Popen[bytes]) -> None:
    deadline = time.monotonic() + 30
    while True:
        assert process.poll() is None, "nginx ended"
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        assert time.monotonic() < deadline
        time.sleep(0.05)


def send(front, method, body=None, path="/logga-in", **headers):
    _, secure, trust = front
    raw = socket.create_connection(("127.0.0.1", secure), timeout=30)
    with closing(http.client.HTTPConnection(NAME, secure)) as connection:
        connection.sock = trust.wrap_socket(raw, server_hostname=NAME)
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        return response, response.read().decode()


def test_people_log_in_through_nginx_as_the_manual_configures_it(front, tmp_path):
    plain, secure, _ = front
    send_request = partial(send, front)

    first, page = send_request("GET")
    cookie = first.headers["Set-Cookie"].partition(";")[0]
    token = re.search(r'name="csrf_token" value="([^"]+)"', page)[1]
    origin = f"https://{NAME}:{secure}"
    form = {"Content-Type": "application/x-www-form-urlencoded", "Cookie": cookie}
    refused, answer = send_request("POST", f"csrf_token={token}&email=a@b.example&password=x", **form, Origin=origin)

    assert "Strict-Transport-Security" in first.headers
    assert refused.status == 422  # for the wrong password; a form whose origin is not accepted gets 400
    assert 'type="password"' in answer
    redirect = http.client.HTTPConnection("127.0.0.1", plain)
    redirect.request("GET", "/protokoll", headers={"Host": NAME})
    assert redirect.getresponse().headers["Location"] == f"https://{NAME}/protokoll"
    redirect.close()

    # Rule ANON: of all this only what is not about answering a survey is logged.
    for path in ("/svara/abc", "/Svara/abc/tack", "/static/css/surveys.css", "/halsa"):
        send_request("GET", path=path)
    send_request("POST", "ticket=1", path="/svara/abc", **form)
    send_request("GET", path="/halsa")
    logged = (tmp_path / "access").read_text()
    assert "/halsa" in logged
    assert not re.search("svara|static", logged, re.IGNORECASE)


def test_no_kind_of_personal_link_is_logged_or_passed_on(app, front, tmp_path):
    plain, secure, _ = front
    token = secrets.token_urlsafe(32)
    with app.app_context():
        rules = [kind.shape.rule for kind in list_kinds()]
    assert len(rules) >= 11

    for rule in rules:
        link = re.sub(r"<\w+>", token, re.sub(r"<int:\w+>", "1", rule))
        in_queries = (f"/logga-in?next={link}", f"/logga-in?next={quote(link, safe='')}")
        for path in (link, f"{link}.ics", f"{link}/bilaga/1", link[:-1], "/" + link[1].upper() + link[2:], *in_queries):
            headers = send(front, "GET", path=path)[0].headers
            assert (headers["Referrer-Policy"], headers["X-Robots-Tag"]) == ("strict-origin", "noindex, nofollow"), path
        assert send(front, "GET", Referer=f"https://{NAME}{link}")[0].status == 200
        assert send(front, "GET", path=link, Cookie="a" * 9000)[0].status == 400
        assert send(front, "POST", path=link, **{"Content-Length": str(2**30)})[0].status == 413
        for port, status in ((plain, 301), (secure, 400)):
            with closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
                connection.request("GET", link)
                assert connection.getresponse().status == status

    first, page = send(front, "GET", path=in_queries[0])
    csrf_token = re.search(r'name="csrf_token" value="([^"]+)"', page)[1]
    form = {
        "Content-Type": "application/x-www-form-urlencoded",
        "Cookie": first.headers["Set-Cookie"].partition(";")[0],
    }
    body = f"csrf_token={csrf_token}&email=a@b.example&password=x"
    posted, page = send(front, "POST", body, in_queries[0], **form, Referer=f"https://{NAME}:{secure}/")
    assert (posted.status, 'value="a@b.example"' in page) == (422, True)
    ordinary, _ = send(front, "GET", path="/logga-in?next=/diarium")
    assert (ordinary.headers["Referrer-Policy"], ordinary.headers["X-Robots-Tag"]) == ("same-origin", None)
    send(front, "GET", path="/halsa")  # by now, nginx has logged the request before
    logged = (tmp_path / "access").read_text() + (tmp_path / "log").read_text()
    assert "next=/diarium" in logged
    assert token[:20] not in logged


def test_browsers_get_http2_and_no_personal_link_is_logged_over_it(front, tmp_path):
    _, secure, _ = front
    token = secrets.token_urlsafe(32)

    def fetch(path, *options):
        command = ["curl", "--http2", "--insecure", "--silent", "--noproxy", "*", "--output", "/dev/null"]
        command += ["--resolve", f"{NAME}:{secure}:127.0.0.1", "--write-out", "%{http_version} %{http_code}"]
        address = f"https://{NAME}:{secure}{path}"
        return subprocess.run([*command, *options, address], capture_output=True, text=True, check=False).stdout

    link = f"/inbjudan/{token}"
    fetch(link)
    fetch(link, "--header", f"Cookie: {'a' * 9000}")
    fetch(link, "--header", f"Cookie: {'~' * 20000}")
    fetch(link, "--header", f"Content-Length: {2**30}", "--data", "a")
    fetch("/logga-in", "--referer", f"https://{NAME}{link}")

    assert fetch("/logga-in?next=/diarium") == "2 200"
    fetch("/halsa")  # by now, nginx has logged the request before
    logged = (tmp_path / "access").read_text() + (tmp_path / "log").read_text()
    assert "next=/diarium" in logged
    assert token[:20] not in logged


def test_only_what_our_own_pages_ask_for_is_compressed(front):
    _, secure, trust = front

    def read_encoding(path, site):
        raw = socket.create_connection(("127.0.0.1", secure), timeout=30)
        with closing(http.client.HTTPConnection(NAME, secure)) as connection:
            connection.sock = trust.wrap_socket(raw, server_hostname=NAME)
            headers = {"Accept-Encoding": "gzip"} | ({"Sec-Fetch-Site": site} if site else {})
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            body = response.read()
        assert response.status == 200
        if encoding := response.headers["Content-Encoding"]:
            assert len(gzip.decompress(body)) > 2 * len(body)
        return encoding

    for path in ("/logga-in", "/static/css/klubba.css", "/static/js/autosave/autosave.js"):
        sites = ("same-origin", "none", "same-site", "cross-site", "")
        assert [read_encoding(path, site) for site in sites] == ["gzip", "gzip", None, None, None]


def test_the_manuals_setting_lets_nginx_take_a_long_host_name(tmp_path):
    manual = (ROOT / "docs/operations/install.md").read_text("utf-8")
    (setting,) = re.findall(r"`(server_names_hash_bucket_size \d+;)`", manual)
    listen = f"listen unix:{tmp_path}/s"
    default_site = f"server {{ {listen} default_server; server_name _; }}"  # as Debian has it
    site = f"server {{ {listen}; server_name klubba.samordningsforbundet-{'a' * 40}.example; }}"
    (tmp_path / "conf").write_text(FRAME.format(folder=tmp_path, server=f"{setting} {default_site} {site}"))

    assert subprocess.run(["nginx", "-t", "-c", tmp_path / "conf"], check=False).returncode == 0
