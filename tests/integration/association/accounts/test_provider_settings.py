"""The KLUBBA_LOGIN file is validated at startup; without it nothing changes."""

import json
import subprocess
import sys

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from app.association.accounts.services.providers import check_providers, load_clients
from app.config import ROOT, Settings, SettingsError
from tests.conftest import SECRET, build_settings
from tests.factories.people import create_association
from tests.support.oidc_provider import LOA3, TENANT

MICROSOFT = "https://login.microsoftonline.com"
EID = {
    "name": "BankID",
    "kind": "eid",
    "issuer": "https://broker.example",
    "client": "klubba",
    "key": "key.pem",
    "levels": [LOA3],
}
ENTRA = {
    "name": "Kommunen",
    "kind": "entra",
    "issuer": f"{MICROSOFT}/{TENANT}/v2.0",
    "client": "klubba",
    "secret_file": "secret",
}


def format_toml_section(values, name="eid"):
    lines = (f"{key} = {json.dumps(value)}" for key, value in values.items() if value is not None)
    return "\n".join([f'["{name}"]', *lines, ""])


@pytest.fixture
def write_settings(tmp_path):
    for name, curve in (("key.pem", ec.SECP256R1()), ("p384.pem", ec.SECP384R1())):
        pem = ec.generate_private_key(curve).private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        (tmp_path / name).write_bytes(pem)
    (tmp_path / "secret").write_text("\ufeffhemligt\r\n")
    (tmp_path / "empty").write_text("\n")

    def write_file(text):
        (tmp_path / "login.toml").write_text(text)
        return tmp_path / "login.toml"

    return write_file


FAULTS = [
    ("", "ingen tjänst"),
    ("[eid", "går inte att läsa som TOML"),
    ('name = "BankID"', "name står utanför ett avsnitt"),
    (format_toml_section(EID, "Bank ID"), "Använd a–z"),
    (format_toml_section(EID | {"client": " "}), "[eid] client saknas"),
    (format_toml_section(EID | {"level": [LOA3]}), "Menar du levels?"),
    (format_toml_section(EID | {"levels": LOA3}), "levels ska vara en lista"),
    (format_toml_section(EID | {"levels": []}), "levels ska ange"),
    (format_toml_section(EID | {"level_claim": " "}), "level_claim ska vara namnet"),
    (format_toml_section(EID | {"time_claim": "iat"}), "när personen legitimerade sig"),
    (format_toml_section(ENTRA | {"acr_values": "mfa"}), 'acr_values gäller bara kind = "eid"'),
    (format_toml_section(EID | {"exclusive": "true"}), "true eller false"),
    (format_toml_section(EID | {"expires": "2028-01-01"}), "ett datum utan citattecken"),
    (format_toml_section(EID | {"kind": "saml"}), 'kind ska vara "eid"'),
    (format_toml_section(EID | {"issuer": "http://broker.example"}), "börjar med https://"),
    (format_toml_section(EID | {"issuer": "http://127.0.0.1:9"}), "börjar med https://"),
    (format_toml_section(EID | {"issuer": "https://[broker"}), "börjar med https://"),
    (format_toml_section(EID | {"issuer": "broker.example"}), "börjar med https://"),
    (format_toml_section(EID | {"issuer": "https://a.example/.well-known/x"}), "sluta före /.well-known/"),
    (format_toml_section(EID | {"key": None}), "antingen key"),
    (format_toml_section(EID | {"key": "other.pem"}), "other.pem finns inte"),
    (format_toml_section(EID | {"key": "secret"}), "privat nyckel i PEM"),
    (format_toml_section(EID | {"key": "p384.pem"}), "privat nyckel i PEM"),
    (format_toml_section(EID) + format_toml_section(EID, "two"), "[two] issuer är samma som i [eid]"),
    (format_toml_section(ENTRA | {"secret_file": None}), "secret_file saknas"),
    (format_toml_section(ENTRA | {"secret_file": "empty"}), "hemligheten på en rad"),
    (format_toml_section(ENTRA | {"levels": [LOA3]}), 'levels gäller bara kind = "eid"'),
    *(
        (format_toml_section(ENTRA | {"issuer": f"{MICROSOFT}/{tenant}/v2.0"}), "katalog-id")
        for tenant in (
            *("common", "organizations", "consumers", "{tenantid}", "alvby.onmicrosoft.com"),
            "9188040d-6c67-4c5b-b112-36a304b66dad",
        )
    ),
]


@pytest.mark.sqlite_only
def test_each_settings_error_has_a_specific_message(write_settings, tmp_path):
    for text, message in FAULTS:
        path = write_settings(text)
        with pytest.raises(SettingsError) as refusal:
            load_clients(build_settings("sqlite://", tmp_path, login_file=path, production=True))
        assert refusal.value.message.startswith(f"KLUBBA_LOGIN={path}: ")
        assert message in refusal.value.message


@pytest.mark.sqlite_only
@pytest.mark.parametrize("encoding", ["cp1252", "utf-16"])
def test_a_file_in_another_encoding_is_to_be_saved_as_utf8(tmp_path, encoding):
    path = tmp_path / "login.toml"
    path.write_text('[alvby]\nname = "konto hos Älvby kommun"\n', encoding)
    with pytest.raises(SettingsError, match="Spara den som UTF-8"):
        load_clients(build_settings("sqlite://", tmp_path, login_file=path))


@pytest.mark.sqlite_only
def test_each_application_has_its_own_providers_and_a_fault_stops_the_start(make_app, write_settings, app, db_session):
    create_association(db_session)
    db_session.commit()
    with pytest.raises(SettingsError, match="katalog-id"):
        make_app(login_file=write_settings(format_toml_section(ENTRA | {"issuer": f"{MICROSOFT}/common/v2.0"})))
    path = write_settings("\ufeff" + format_toml_section(EID) + format_toml_section(ENTRA, "kommun"))
    environment = {"KLUBBA_LOGIN": str(path), "SECRET_KEY": SECRET}
    other = make_app(login_file=Settings.from_env(environment).login_file).test_client()

    (key,) = other.get("/logga-in/extern/eid/nycklar").json["keys"]

    assert set(key) == {"kty", "crv", "x", "y", "alg", "use", "kid"}
    assert other.get("/logga-in/extern/kommun/nycklar").json == {"keys": []}
    assert app.test_client().get("/logga-in/extern/eid/nycklar").status_code == 404


def test_without_providers_no_page_or_check_mentions_them(client, office):
    assert "Extern inloggning" not in client.get("/mitt-konto").words
    assert client.get("/mitt-konto/kopplingar/ny").location == "/mitt-konto"
    assert client.post("/logga-in/extern/eid").status_code == 404
    assert list(check_providers()) == []


@pytest.mark.sqlite_only
def test_without_providers_their_libraries_are_not_imported(tmp_path):
    script = (
        "import sys, pathlib, app, app.config\n"
        "app.create_app(app.config.Settings('sqlite://', 'x' * 40, pathlib.Path(sys.argv[1])))\n"
        "print(sorted({'authlib', 'joserfc', 'requests'} & sys.modules.keys()))"
    )
    command = [sys.executable, "-c", script, tmp_path]
    assert subprocess.check_output(command, cwd=ROOT, text=True) == "[]\n"


@pytest.mark.sqlite_only
def test_a_key_that_may_not_be_read_is_not_called_missing(write_settings, tmp_path, monkeypatch):
    def refuse(_path):
        raise PermissionError

    settings = build_settings("sqlite://", tmp_path, login_file=write_settings(format_toml_section(EID)))
    monkeypatch.setattr(type(tmp_path), "read_bytes", refuse)  # root may read anything
    with pytest.raises(SettingsError, match="får programmets användare inte läsa"):
        load_clients(settings)
