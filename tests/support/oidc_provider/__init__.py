"""The npm package oidc-provider as e-ID broker and as Entra, and a person who visits it."""

import json
import subprocess
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from urllib.parse import urljoin, urlsplit

from app.association.accounts import wiring
from app.association.accounts.domain.external_identities import AttemptPurpose, Identity
from app.association.accounts.services import identities
from app.config import ROOT
from app.kernel.core import clock

HERE = Path(__file__).parent
INSTALLED = ROOT / ".cache" / "oidc-provider"  # by scripts/oidc_provider.sh
TENANT = "0b5e7a52-1c3d-4e6f-8a90-123456789abc"
LOA3 = "http://id.elegnamnden.se/loa/1.0/loa3"
SECRET = "a-secret-that-only-the-tests-use-0123456789"
SETTINGS = """
[eid]
name = "BankID"
kind = "eid"
issuer = "{origin}/eid"
client = "klubba"
key = "key.pem"
levels = ["{level}"]
{eid}

[plain]
name = "Freja"
kind = "eid"
issuer = "{origin}/plain"
client = "klubba"
secret_file = "secret"
levels = ["{level}"]

[kommun]
name = "Konto hos Älvby kommun"
kind = "entra"
issuer = "{origin}/{tenant}/v2.0"
client = "klubba"
secret_file = "secret"
"""


def is_installed() -> bool:
    marker = INSTALLED / "installed"
    return marker.exists() and marker.read_bytes() == (HERE / "package-lock.json").read_bytes()


def _browser():
    import requests

    session = requests.Session()
    session.trust_env = False
    return session


@dataclass
class Provider:
    origin: str
    folder: Path

    def write_settings(self, eid=""):
        path = self.folder / "login.toml"
        path.write_text(SETTINGS.format(origin=self.origin, tenant=TENANT, level=LOA3, eid=eid))
        return path

    def set_scene(self, sub="asa", name="Åsa Öberg", claims=None, **scene):
        """Set the next user; ``token`` overrides claims and header, and None removes one."""
        now = clock.now().timestamp() * 1000
        scene |= {"now": now, "sub": sub, "claims": {"name": name} | (claims or {})}
        with _browser() as browser:
            browser.post(f"{self.origin}/scene", json=scene, timeout=30)

    def read_log(self):
        """Return the paths asked for since the scene was set, and the last request to sign."""
        with _browser() as browser:
            return browser.get(f"{self.origin}/scene", timeout=30).json()

    def authenticate(self, redirect_page):
        """Follow Klubba's page to the provider, press its button, and return the path back."""
        assert "Refresh" in redirect_page.headers, redirect_page.words
        url, method = redirect_page.headers["Refresh"].partition("url=")[2], "GET"
        with _browser() as browser:
            for _ in range(8):
                if not url.startswith(f"{self.origin}/"):
                    return "{0.path}?{0.query}".format(urlsplit(url))
                response = browser.request(method, url, allow_redirects=False, timeout=30)
                assert response.status_code < 400, response.text
                url = urljoin(url, response.headers.get("Location", ""))
                method = "GET" if response.is_redirect else "POST"
        raise AssertionError("the provider never sends the browser back")

    def visit(self, client, path, data=None, **scene):
        """Post a form that leads to the provider, and return the page that it all ends on."""
        self.set_scene(**scene)
        return complete_callback(client, self.authenticate(client.post(path, data=data)))


def press_eid(page, action=None):
    """Return what the page's form sends when its button for e-ID is pressed."""
    (button,) = (row for row in page.tree.iter("button") if row.get("name") == "eid_choice")
    return page.form(action) | {"eid_choice": button.get("value")}


def complete_callback(client, path):
    page = client.get(path)
    return page if page.status_code != 200 else post_and_follow(client, path, page.form())


def post_and_follow(client, path, form):
    response = client.post(path, data=form)
    if response.status_code == 307:
        response = client.post(response.location, data=form)
    while response.location:
        response = client.get(response.location.partition("#")[0])
    return response


@contextmanager
def running(folder: Path):
    from joserfc.jwk import RSAKey

    key = RSAKey.generate_key(2048, auto_kid=True)
    (folder / "key.pem").write_bytes(key.as_pem(private=True))
    (folder / "secret").write_text(f"{SECRET}\n")
    argument = json.dumps({"clientKey": key.as_dict(), "secret": SECRET, "tenant": TENANT})
    script = (HERE / "provider.mjs").read_text()  # given as text, to find the packages in ``cwd``
    command = ["node", "--input-type=module", "--eval", script, argument]
    log = folder / "log"
    with (
        log.open("w") as errors,
        subprocess.Popen(
            command, cwd=INSTALLED, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True
        ) as process,
    ):
        origin = next((line for line in process.stdout if line.startswith("http://")), None)
        assert origin, log.read_text()
        try:
            yield Provider(origin.strip(), folder)
        finally:
            process.terminate()


@contextmanager
def configured(app, provider, **settings):
    """Let an application that exists offer the providers inside the block."""
    before = app.extensions["settings"]
    settings = {"login_file": provider.write_settings(settings.pop("eid", ""))} | settings
    app.extensions["settings"] = replace(before, **settings)
    wiring.load_providers(app)
    try:
        yield provider
    finally:
        app.extensions["settings"] = before
        wiring.load_providers(app)


def bind(session, user, subject="asa", provider_id="eid"):
    from app.association.accounts.services.providers import get_client

    provider, identity = get_client(provider_id).provider, Identity(subject, user.person.name, True)
    return identities.bind_identity(session, user, provider, identity, AttemptPurpose.ACCOUNT)
