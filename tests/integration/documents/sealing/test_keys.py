"""The seal key, from a file or self-issued, and the errors when it is unusable."""

import stat
from datetime import timedelta

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.serialization import pkcs12

from app.config import SealSettings, Settings, SettingsError
from app.documents.sealing.services import check_seal, keys
from app.documents.sealing.services.keys import SealKey
from app.kernel.core.errors import DomainError
from tests.integration.documents.sealing.conftest import NAME, NOW, own_seal, p12, pem, seal

pytestmark = pytest.mark.slow


def test_the_own_authority_is_made_once_and_only_the_owner_reads_it(tmp_path):
    first, second = own_seal(tmp_path / "own"), own_seal(tmp_path / "own")

    assert first.certificate == second.certificate
    assert keys.load_ca_certificate(tmp_path / "own") == first.others[0]
    assert keys.load_ca_certificate(tmp_path / "annan") is None
    for file in (tmp_path / "own").iterdir():
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
    names = {file.name for file in (tmp_path / "own").iterdir()}
    assert names == {"authority.pem", "seal.pem"}


def test_a_long_name_with_swedish_letters_gets_a_seal(tmp_path):
    name = "Samordningsförbundet Östra Södertörn och Värmdö samt Tyresö och Nynäshamn"

    key = own_seal(tmp_path / "own", name)

    assert name[:50] in key.certificate.subject.rfc4514_string()


def test_an_old_seal_of_ones_own_is_renewed_by_the_same_authority(tmp_path):
    before = own_seal(tmp_path / "own")
    later = before.certificate.not_valid_after_utc - timedelta(days=59)

    after = keys.ensure_self_issued_key(tmp_path / "own", NAME, later, timedelta(days=60))

    assert after.others[0] == before.others[0]
    assert after.certificate.not_valid_before_utc > before.certificate.not_valid_before_utc
    again = keys.ensure_self_issued_key(tmp_path / "own", NAME, later, timedelta(days=60))
    assert again.certificate == after.certificate


def test_the_first_process_that_makes_the_authority_decides(tmp_path, monkeypatch):
    folder = tmp_path / "own"
    real = keys._new_authority

    def slow(name):
        monkeypatch.setattr(keys, "_new_authority", real)
        own_seal(folder, "Den andra processen")
        return real(name)

    monkeypatch.setattr(keys, "_new_authority", slow)

    assert "Den andra processen" in own_seal(folder).others[0].subject.rfc4514_string()


def test_a_key_of_another_kind_in_its_place_is_refused(tmp_path):
    key = own_seal(tmp_path / "own")
    from cryptography.hazmat.primitives.asymmetric import rsa

    other = rsa.generate_private_key(65537, 2048)
    (tmp_path / "own" / "seal.pem").write_bytes(pem(SealKey(other, key.certificate, ())))

    with pytest.raises(TypeError):
        own_seal(tmp_path / "own")


def test_in_production_the_own_authority_has_to_be_asked_for(configure_seal):
    configure_seal(production=True)
    with pytest.raises(DomainError) as refused:
        keys.get_seal_key(NAME)
    assert refused.value.code == "sealing.no_key"
    assert keys.get_trust_roots() == ()

    configure_seal(production=True, self_made=True)
    assert keys.get_seal_key(NAME).holder == NAME
    assert len(keys.get_trust_roots()) == 1
    assert keys.get_expected_holder() == ""


@pytest.mark.parametrize("form", ["pem", "p12"])
def test_a_key_file_seals_and_is_trusted(configure_seal, own_key, tagged, tmp_path, form):
    file = tmp_path / "nyckel"
    file.write_bytes(pem(own_key, b"hemligt") if form == "pem" else p12(own_key, b"hemligt"))
    configure_seal(production=True, key_file=file, password="hemligt")

    key = keys.get_seal_key("Någon annan")

    assert (key.holder, keys.get_expected_holder()) == (NAME, NAME)
    assert key.expires_at == own_key.expires_at
    assert keys.get_trust_roots() == own_key.others
    assert check_seal(seal(tagged, key)).valid


@pytest.mark.parametrize("fault", ["password", "empty", "no certificate", "gone", "no key"])
def test_unreadable_key_file_raises(configure_seal, own_key, tmp_path, fault):
    file = tmp_path / "nyckel"
    stranger = own_seal(tmp_path / "annan").certificate
    content = {
        "password": p12(own_key, b"annat"),
        "empty": b"",
        "no certificate": pem(SealKey(own_key.key, stranger, ())),
        "gone": None,
        "no key": pkcs12.serialize_key_and_certificates(
            None, None, own_key.certificate, None, serialization.NoEncryption()
        ),
    }[fault]
    if content is not None:
        file.write_bytes(content)
    configure_seal(key_file=file, password="" if fault in {"no certificate", "no key"} else "hemligt")

    with pytest.raises(DomainError) as refused:
        keys.get_seal_key(NAME)
    assert refused.value.code == "sealing.key_unreadable"


def test_a_certificate_outside_its_days_seals_nothing(configure_seal, own_key, tmp_path, clock):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own_key))
    configure_seal(key_file=file)

    clock.stop(own_key.expires_at)
    with pytest.raises(DomainError) as refused:
        keys.get_seal_key(NAME)
    assert refused.value.code == "sealing.key_expired"


def test_a_certificate_alone_in_the_key_file_is_its_own_root(configure_seal, own_key, tmp_path):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(SealKey(own_key.key, own_key.certificate, ())))
    configure_seal(key_file=file)
    assert keys.get_trust_roots() == (own_key.certificate,)
    odd = SealKey(own_key.key, own_key.certificate, (own_key.certificate,))
    assert keys._find_root(odd) == own_key.certificate


def test_the_settings_of_the_seal_come_from_the_environment(tmp_path):
    key, password_file = tmp_path / "nyckel.p12", tmp_path / "losenord"
    key.write_bytes(b"x")
    password_file.write_text("hemligt\n")
    env = {
        "KLUBBA_SEAL_KEY": str(key),
        "KLUBBA_SEAL_PASSWORD_FILE": str(password_file),
        "KLUBBA_SEAL_TRUST": str(key),
        "KLUBBA_SEAL_TIMESTAMP": "https://tid.example",
        "KLUBBA_SEAL_SELF_MADE": "1",
    }

    seal_settings = Settings.from_env(env).seal

    assert seal_settings == SealSettings(key, "hemligt", key, "https://tid.example", self_made=True)
    assert "hemligt" not in repr(seal_settings)
    assert Settings.from_env({"KLUBBA_SEAL_PASSWORD": "annat"}).seal.password == "annat"
    for name, value in (("KLUBBA_SEAL_KEY", "/finns/inte"), ("KLUBBA_SEAL_TIMESTAMP", "tid")):
        with pytest.raises(SettingsError, match=name):
            Settings.from_env({name: value})


def test_the_holder_is_the_organisation_else_the_name_else_nobody(own_key):
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes

    def make_certificate(*attributes):
        builder = keys._certificate_builder(
            x509.Name(attributes), x509.Name([]), own_key.key, NOW, NOW + timedelta(days=1)
        )
        return builder.sign(own_key.key, hashes.SHA256())

    alone = x509.NameAttribute(x509.NameOID.COMMON_NAME, "Sigill")
    assert keys.get_holder(own_key.certificate) == NAME
    assert keys.get_holder(make_certificate(alone)) == "Sigill"
    assert keys.get_holder(make_certificate()) == ""


def test_the_root_is_found_through_the_chain_even_when_the_file_holds_more(own_key):
    more = SealKey(own_key.key, own_key.certificate, (*own_key.others, own_key.certificate))

    assert keys._find_root(more) == own_key.others[0]
