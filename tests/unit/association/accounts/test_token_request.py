"""The request for an ID token, against a provider on 127.0.0.1 that answers with a bare status."""

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qs

import pytest
from joserfc import jwk

from app.association.accounts.domain.providers import Provider, ProviderKind
from app.association.accounts.services import oidc
from app.kernel.core.errors import DomainError


@pytest.mark.parametrize(("status", "code"), [(400, "outside.refused"), (503, "outside.unavailable")])
def test_a_client_with_a_key_names_itself_and_tells_a_refusal_from_an_outage(status, code):
    key = jwk.ECKey.generate_key("P-256", {"alg": "ES256"}, auto_kid=True)
    forms = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            places = dict.fromkeys(("issuer", "authorization_endpoint", "token_endpoint", "jwks_uri"), issuer)
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(json.dumps(places | {"keys": [key.as_dict(private=False)]}).encode())

        def do_POST(self):
            forms.append(parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            self.send_response_only(status)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        issuer = f"http://127.0.0.1:{server.server_port}"
        client = oidc.Client(Provider("eid", "E-legitimation", ProviderKind.EID, issuer, "klubba"), issuer, key)
        with pytest.raises(DomainError) as refusal:
            client.redeem_code("kod", "kontroll")
        server.shutdown()

    assert refusal.value.code == code
    assert [(form["client_id"], len(form["client_assertion"])) for form in forms] == [(["klubba"], 1)]
