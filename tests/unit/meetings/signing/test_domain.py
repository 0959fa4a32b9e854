"""Pure signing rules: describing signatures, and the offered methods."""

from datetime import UTC, date, datetime

from app.meetings.minutes.domain.terms import METHOD_WORDS, AttestationMethod
from app.meetings.minutes.models import Attestation
from app.meetings.signing.domain import (
    METHOD_EXPLAINED,
    SigningOptions,
    describe_signature,
    initials,
    parse_signing_options,
    sha256_groups,
)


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
    assert METHOD_WORDS.keys() == set(AttestationMethod)
    assert METHOD_EXPLAINED.keys() == set(DEFAULT_METHODS)
    in_tool = METHOD_WORDS[AttestationMethod.IN_TOOL] + METHOD_EXPLAINED[AttestationMethod.IN_TOOL]
    assert "Undertecknat" not in in_tool
    assert "inte en avancerad elektronisk underskrift" in in_tool


def test_initials_and_the_groups_of_a_checksum():
    assert initials("Anna-Karin af Geijer") == "AKAG"
    assert sha256_groups("0123456789abcdef") == ["01234567", "89abcdef"]


DEFAULT_METHODS = [AttestationMethod.IN_TOOL, AttestationMethod.ON_PAPER, AttestationMethod.UPLOADED]


def test_without_settings_all_methods_are_offered():
    for offered in (SigningOptions(), parse_signing_options({}), parse_signing_options({"methods": DEFAULT_METHODS})):
        assert offered.methods == tuple(DEFAULT_METHODS)
        assert offered.faults == ()
        assert "remote" not in offered


def test_only_the_listed_methods_are_offered():
    assert parse_signing_options({"methods": ["on_paper"]}).methods == (AttestationMethod.ON_PAPER,)
