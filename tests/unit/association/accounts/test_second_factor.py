"""Pure functions for one-time codes, keys and the second-factor policy."""

import hashlib
from datetime import UTC, datetime

import pytest

from app.association.accounts.domain.second_factors import (
    LoginFactor,
    build_otpauth_uri,
    compute_challenge,
    compute_totp_counter,
    format_in_groups,
    is_app_code,
    must_enrol,
    needs_second_factor,
    normalize_code,
)


def test_a_step_is_half_a_minute_since_1970():
    assert compute_totp_counter(datetime(1970, 1, 1, 0, 0, 59, tzinfo=UTC)) == 1
    assert compute_totp_counter(datetime(2005, 3, 18, 1, 58, 31, tzinfo=UTC)) == 37037037  # RFC 6238


@pytest.mark.parametrize("typed", ["123 456", " 123-456 ", "123456", "123–456"])
def test_code_may_contain_spaces_and_dashes(typed):
    assert normalize_code(typed) == "123456"
    assert is_app_code(normalize_code(typed))


@pytest.mark.parametrize("typed", ["12345", "1234567", "12345a", "١٢٣٤٥٦", ""])
def test_app_code_must_be_six_digits(typed):
    assert not is_app_code(normalize_code(typed))


def test_key_is_grouped_and_encoded_in_an_otpauth_url():
    assert format_in_groups("ABCDEFGHIJ") == "ABCD EFGH IJ"
    assert format_in_groups("abcdefgh", separator="-") == "abcd-efgh"
    url = build_otpauth_uri("ABCD", issuer="Förbundet Älv", email="åsa@alv.example")
    assert url.startswith("otpauth://totp/F%C3%B6rbundet%20%C3%84lv%3A%C3%A5sa%40alv.example?")
    assert "secret=ABCD" in url
    assert "issuer=F%C3%B6rbundet%20%C3%84lv" in url


def test_rule_att_challenge_depends_on_document_and_nonce():
    nonce, document = b"x" * 32, "a" * 64
    assert compute_challenge(nonce, document) == hashlib.sha256(nonce + b"a" * 64).digest()
    assert compute_challenge(nonce, document) != compute_challenge(nonce, "b" * 64)
    assert compute_challenge(nonce, document) != compute_challenge(b"y" * 32, document)


@pytest.mark.parametrize(
    ("rule", "enrolled", "is_needed"),
    [
        (LoginFactor.NEVER, True, False),
        (LoginFactor.ENROLLED, True, True),
        (LoginFactor.ENROLLED, False, False),
        (LoginFactor.OFFICE, True, True),
        (LoginFactor.OFFICE, False, False),
    ],
)
def test_second_factor_is_needed_according_to_the_policy(rule, enrolled, is_needed):
    assert needs_second_factor(rule, enrolled=enrolled) is is_needed


def test_only_the_office_must_enrol_and_only_when_required():
    assert must_enrol(LoginFactor.OFFICE, enrolled=False, office=True)
    assert not must_enrol(LoginFactor.OFFICE, enrolled=True, office=True)
    assert not must_enrol(LoginFactor.OFFICE, enrolled=False, office=False)
    assert not must_enrol(LoginFactor.ENROLLED, enrolled=False, office=True)
