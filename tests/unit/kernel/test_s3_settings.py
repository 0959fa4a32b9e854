"""The KLUBBA_S3_ variables give a whole bucket or stop the start. No server is contacted."""

import subprocess
import sys

import pytest

from app import environment
from app.config import S3Settings, Settings, SettingsError
from app.kernel.database.storage_factory import create_storage
from app.kernel.ops.startup import find_problems

BASE = {"SECRET_KEY": "x" * 32, "DATABASE_URL": "postgresql://klubba@/klubba"}
WHOLE = BASE | {
    "KLUBBA_S3_URL": "https://s3.drift.example",
    "KLUBBA_S3_BUCKET": "alvbygden",
    "KLUBBA_S3_REGION": "se-sto-1",
    "KLUBBA_S3_ACCESS_KEY": "ID123",
    "KLUBBA_S3_SECRET_KEY": "hemlig/nyckel+",
}


def test_s3_is_off_without_its_variables():
    assert Settings.from_env(BASE).s3 is None


def test_values_are_read_as_they_are_meant(tmp_path):
    (tmp_path / "key").write_text("ur filen\n")
    env = WHOLE | {"KLUBBA_S3_URL": "S3.Drift.example/\r", "KLUBBA_S3_BUCKET": ' "alvbygden"', "KLUBBA_S3_REGION": ""}
    env["KLUBBA_S3_SECRET_KEY_FILE"] = str(tmp_path / "key")
    environment.tidy(env)

    bucket = Settings.from_env(env).s3

    url = "https://s3.drift.example"
    assert bucket == S3Settings(url, "alvbygden", "us-east-1", "ID123", "ur filen")
    assert "ur filen" not in repr(bucket)


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"KLUBBA_S3_URL": ""}, "ofullständiga: KLUBBA_S3_URL saknas"),
        ({"KLUBBA_S3_BUCKET": "", "KLUBBA_S3_SECRET_KEY": " "}, "KLUBBA_S3_BUCKET, KLUBBA_S3_SECRET_KEY saknas"),
        ({"KLUBBA_S3_URL": "s3://alvbygden"}, "KLUBBA_S3_URL är ingen adress"),
        ({"KLUBBA_S3_URL": "https://s3.drift.example/alvbygden"}, "KLUBBA_S3_URL är ingen adress"),
        ({"KLUBBA_S3_URL": "https://id:hemlig@s3.drift.example"}, "KLUBBA_S3_URL är ingen adress"),
        ({"KLUBBA_S3_URL": "https://s3.drift.example:port"}, "KLUBBA_S3_URL är ingen adress"),
        ({"KLUBBA_S3_URL": "http://s3.drift.example", "KLUBBA_ENV": "production"}, "låter andra läsa"),
        ({"KLUBBA_S3_BUCKET": "s3://alvbygden"}, "KLUBBA_S3_BUCKET har ett ogiltigt värde"),
        ({"KLUBBA_S3_BUCKET": "älvbygden"}, "KLUBBA_S3_BUCKET har ett ogiltigt värde"),
        ({"KLUBBA_S3_REGION": "Europe (Stockholm)"}, "KLUBBA_S3_REGION har ett ogiltigt värde"),
        ({"KLUBBA_S3_ACCESS_KEY": "ID 123"}, "KLUBBA_S3_ACCESS_KEY har ett ogiltigt värde"),
    ],
)
def test_half_or_bad_settings_are_refused(changes, message):
    with pytest.raises(SettingsError, match=message) as refusal:
        Settings.from_env(WHOLE | changes)
    assert "hemlig" not in refusal.value.message


def test_production_with_a_bucket_needs_no_folder_of_files():
    def list_problems(env):
        config = Settings.from_env(env | {"KLUBBA_ENV": "production"})
        return {problem.name for problem in find_problems(config)}

    assert list_problems(BASE) - list_problems(WHOLE) == {"KLUBBA_FILES"}
    assert list_problems(WHOLE) <= list_problems(BASE)


def test_a_bucket_without_boto3_says_what_to_install(monkeypatch):
    monkeypatch.setitem(sys.modules, "boto3", None)
    monkeypatch.delitem(sys.modules, "app.kernel.database.s3_storage", raising=False)

    with pytest.raises(SettingsError, match=r"boto3 saknas.*requirements/s3\.txt"):
        create_storage(Settings.from_env(WHOLE))


def test_the_disk_needs_no_boto3():
    program = (
        "import sys; from app.config import Settings\n"
        "from app.kernel.database.storage_factory import create_storage\n"
        f"create_storage(Settings.from_env({BASE})); sys.exit('botocore' in sys.modules)"
    )
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == 0
