"""Pure signing rules: matching the signer, describing signatures, offered methods."""

from __future__ import annotations

from datetime import UTC, date, datetime, timedelta

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.terms import METHOD_WORDS, AttestationMethod
from app.meetings.minutes.models import Attestation
from app.meetings.signing.domain import (
    METHOD_EXPLAINED,
    SENTENCES,
    SignatureCheck,
    SigningOptions,
    describe_signature,
    initials,
    matches_certified_name,
    parse_signing_options,
    require_valid_signature,
    retry_delay,
    sha256_groups,
)

REMOTE = {
    "name": "Legitjänsten",
    "address": "https://leg.example/sign",
    "entity": "https://klubba.example",
    "trust": "trust.pem",
    "service": "service.pem",
    "key": "key.pem",
    "certificate": "own.pem",
}
UPLOAD = {"name": "Signera", "address": "https://signera.example/api", "trust": "trust.pem"}


@pytest.mark.parametrize(
    ("name", "certified", "same"),
    [
        ("Bo Almqvist", "Bo Almqvist", True),
        ("Bo Almqvist", "BO ERIK ALMQVIST", True),
        ("Åsa-Karin Öberg", "åsa-karin Öberg", True),
        ("Bo Almqvist", "Bo Almkvist", False),
        ("Bo Almqvist", "Erik Almqvist", False),
        ("Bo Almqvist", "Almqvist Bo", False),
        ("Bo Erik Almqvist", "Bo Almqvist", False),
        ("Bo Almqvist", "", False),
    ],
)
def test_rule_att_a_certificate_is_about_the_person_whom_the_minutes_name(name, certified, same):
    assert matches_certified_name(name, certified) is same


def test_signature_description_depends_on_its_method():
    at = datetime(2016, 11, 21, 13, 2, tzinfo=UTC)

    def describe(method, assurance=""):
        day = date(2016, 11, 21)
        attestation = Attestation(method=method, assurance=assurance, attested_on=day, registered_at=at)
        return describe_signature(attestation)

    assert describe(AttestationMethod.IN_TOOL, "password_totp") == (
        "Justerat i Klubba 2016-11-21 kl. 14.02, med lösenord och engångskod"
    )
    assert describe(AttestationMethod.IN_TOOL) == "Justerat i Klubba 2016-11-21 kl. 14.02"
    assert describe(AttestationMethod.ON_PAPER) == "Undertecknat på papper 2016-11-21"
    assert describe(AttestationMethod.REMOTE, "certificate") == ("Undertecknat hos en e-underskriftstjänst 2016-11-21")


def test_every_method_has_a_label_and_in_tool_is_not_called_a_signature():
    assert METHOD_WORDS.keys() == METHOD_EXPLAINED.keys() == set(AttestationMethod)
    in_tool = METHOD_WORDS[AttestationMethod.IN_TOOL] + METHOD_EXPLAINED[AttestationMethod.IN_TOOL]
    assert "Undertecknat" not in in_tool
    assert "inte en avancerad elektronisk underskrift" in in_tool


def test_initials_and_the_groups_of_a_checksum():
    assert initials("Anna-Karin af Geijer") == "AKAG"
    assert sha256_groups("0123456789abcdef") == ["01234567", "89abcdef"]


def test_polling_backs_off_from_a_minute_to_an_hour():
    pauses = [retry_delay(tries) for tries in range(9)]
    assert pauses[0] == timedelta(minutes=1)
    assert pauses == sorted(pauses)
    assert pauses[-1] == timedelta(hours=1)


DEFAULT_METHODS = [AttestationMethod.IN_TOOL, AttestationMethod.ON_PAPER, AttestationMethod.UPLOADED]


def test_without_settings_all_methods_needing_no_service_are_offered():
    for offered in (SigningOptions(), parse_signing_options({}), parse_signing_options({"methods": DEFAULT_METHODS})):
        assert offered.methods == tuple(DEFAULT_METHODS)
        assert offered.faults == ()
        assert "remote" not in offered
        assert not offered.asks_outside


def test_configured_service_is_offered_unless_excluded():
    both = parse_signing_options({"remote": REMOTE, "uploaded": UPLOAD})
    paper = parse_signing_options({"methods": ["on_paper"], "remote": REMOTE})

    assert both.methods == tuple(AttestationMethod)
    assert both.asks_outside
    assert (both.remote.name, both.upload.name) == ("Legitjänsten", "Signera")
    assert paper.methods == (AttestationMethod.ON_PAPER,)
    assert not paper.asks_outside


@pytest.mark.parametrize(
    ("table", "words"),
    [
        ({"methods": ["in_tool", "fax"]}, "fax är inget sätt att underteckna"),
        ({"methods": ["remote"]}, "[remote] saknar en inställning"),
        ({"uploaded": {**UPLOAD, "address": "http://signera.example"}}, "börjar med https"),
        ({"methods": ["uploaded"], "uploaded": {**UPLOAD, "extra": "1"}}, "en för mycket"),
        ({"methods": ["uploaded"], "uploaded": {**UPLOAD, "trust": 3}}, "[uploaded] saknar"),
    ],
)
def test_invalid_settings_are_reported(table, words):
    assert words in "; ".join(parse_signing_options(table).faults)


def test_plain_http_is_allowed_for_localhost():
    near = {**UPLOAD, "address": "http://127.0.0.1:8099/api"}
    assert parse_signing_options({"uploaded": near}).faults == ()


GOOD = SignatureCheck("Bo Erik Almqvist", whole=True, valid=True, trusted=True, in_force=True, at=None)


@pytest.mark.parametrize(
    ("wrong", "code"),
    [
        ({"whole": False}, "signing.other_bytes"),
        ({"valid": False}, "signing.invalid"),
        ({"in_force": False}, "signing.expired"),
        ({"trusted": False}, "signing.untrusted"),
        ({"name": "Eva Ask"}, "signing.other_person"),
    ],
)
def test_rule_att_each_signature_fault_has_its_own_error(wrong, code):
    from dataclasses import replace

    require_valid_signature(GOOD, expected_name="Bo Almqvist", service="Legitjänsten")
    with pytest.raises(DomainError) as refused:
        require_valid_signature(replace(GOOD, **wrong), expected_name="Bo Almqvist", service="Legitjänsten")

    assert refused.value.code == code
    assert code in SENTENCES
