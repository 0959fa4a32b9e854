"""How an e-ID's level is asked for, and brokers that report it in claims of their own."""

import json
import logging
from urllib.parse import parse_qs, urlsplit

import pytest
from joserfc import jws
from sqlalchemy import func, select

from app.association.accounts.models import LoginSession
from app.association.accounts.services import providers
from tests.support.oidc_provider import LOA3, bind, configured

pytestmark = pytest.mark.oidc

EID, PLAIN = "/logga-in/extern/eid", "/logga-in/extern/plain"
OWN_TERMS = """acr_values = "urn:broker:bankid"
level_claim = "authenticationtype"
time_claim = "authenticationinstant"
"""
NO_STANDARD_CLAIMS = {"acr": None, "auth_time": None}


@pytest.fixture(autouse=True)
def _bindings(db_session, provider, asa):
    bind(db_session, asa)


def read_request(client, path):
    query = parse_qs(urlsplit(client.post(path).headers["Refresh"].partition("url=")[2]).query)
    if "request" in query:
        return json.loads(jws.extract_compact(query["request"][0].encode()).payload)
    return {name: value for name, (value,) in query.items()} | {"claims": json.loads(query["claims"][0])}


def count_logins(session):
    return session.scalar(select(func.count()).select_from(LoginSession))


def test_the_level_is_essential_and_is_named_in_one_way(app, provider, client):
    provider.set_scene()
    for path in (EID, PLAIN):
        request = read_request(client, path)
        assert request["claims"]["id_token"]["acr"] == {"essential": True, "values": [LOA3]}
        assert "acr_values" not in request

    provider.set_scene(answers={"/.well-known/openid-configuration": {"claims_parameter_supported": False}})
    providers.get_client("plain").discover()
    request = read_request(client, PLAIN)
    assert (request["acr_values"], request["claims"]["id_token"]["acr"]) == (LOA3, {"essential": True})

    with configured(app, provider, eid=OWN_TERMS):
        request = read_request(client, EID)
    assert request["acr_values"] == "urn:broker:bankid"
    assert request["claims"]["id_token"]["authenticationtype"] == {"essential": True}


def test_the_log_names_the_claims_that_came_but_not_their_values(provider, client, db_session, caplog):
    with caplog.at_level(logging.WARNING):
        page = provider.visit(client, EID, token={"acr": None, "ssn": "191212121212"})

    (line,) = (record.getMessage() for record in caplog.records if "saknar acr" in record.getMessage())
    assert {"auth_time", "ssn", "sub"} <= set(line.partition("Det har: ")[2].split(", "))
    assert "191212121212" not in caplog.text
    assert "för låg" not in page.words
    assert count_logins(db_session) == 0


def test_the_operator_says_which_claims_hold_level_and_time(app, provider, client, db_session):
    def count_after(level=LOA3, moment="2017-02-15T11:00:00.123Z", **claims):
        own = {"authenticationtype": level, "authenticationinstant": moment}
        provider.visit(client, EID, token=NO_STANDARD_CLAIMS | own | claims)
        return count_logins(db_session)

    assert count_after() == 0
    with configured(app, provider, eid=OWN_TERMS):
        assert count_after(level="urn:broker:bankid") == 0  # what is asked for is not thereby accepted
        assert count_after(level=None, acr=LOA3) == 0
        assert count_after(moment="2017-02-15T11:57:59+01:00") == 0
        assert count_after(moment="2017-02-15T12:00:00") == 0  # no time zone
        assert count_after(moment=None) == 0
        assert count_after() == 1
