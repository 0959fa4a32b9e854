"""What the program relies on holds alike on disk and in a real bucket, versioned or not."""

import hashlib
import json
import os
from dataclasses import replace
from io import BytesIO

import pytest

from app.kernel.database.s3_storage import S3Storage
from app.kernel.database.storage import DiskStorage, StorageUnavailableError
from tests.support import s3

on_s3 = pytest.mark.s3


@pytest.fixture(params=["disk", pytest.param("bucket", marks=on_s3), pytest.param("versioned", marks=on_s3)])
def storage(request, tmp_path):
    if request.param == "disk":
        return DiskStorage(tmp_path / "files")
    return S3Storage(s3.create_bucket(versioned=request.param == "versioned"))


def test_bytes_come_back_under_their_hash(storage):
    contents = [b"", b"protokoll", os.urandom(3_000_000)]
    assert storage.list_names() == []

    names = [storage.put(content) for content in contents]

    assert names == [hashlib.sha256(content).hexdigest() for content in contents]
    assert storage.put_file(BytesIO(b"protokoll")) == names[1]
    assert storage.list_names() == sorted(names)
    assert [storage.get(name) for name in names] == contents
    with storage.open(names[2]) as file:  # downloads ask the descriptor for the size
        assert (os.fstat(file.fileno()).st_size, file.read()) == (3_000_000, contents[2])


def test_a_removed_file_is_missing_and_can_be_stored_again(storage):
    name, other = storage.put(b"intyg"), storage.put(b"annat")

    storage.remove(name)
    storage.remove(name)

    assert storage.list_names() == [other]
    for read in (storage.get, storage.open):
        with pytest.raises(FileNotFoundError):
            read(name)
    assert storage.get(storage.put(b"intyg")) == b"intyg"


def test_changed_bytes_are_refused_until_the_right_ones_are_stored(storage):
    name = storage.put(b"beslut")
    storage.write_unverified(name, BytesIO(b"falskt"))

    for read in (storage.get, storage.open):
        with pytest.raises(ValueError, match="has been changed"):
            read(name)
    with storage.open_unverified(name) as file:
        assert file.read() == b"falskt"
    assert storage.get(storage.put(b"beslut")) == b"beslut"


def test_notes_are_replaced_and_are_no_files(storage):
    storage.write_note(".move-1", b"25", durable=False)
    storage.write_note(".move-1", b"50")
    storage.write_note(".move-10", b"75")
    storage.write_note("last-backup.json", b"{}")
    assert (storage.read_note(".move-1"), storage.list_names()) == (b"50", [])

    storage.remove_note(".move-1")

    assert storage.list_notes(".move-") == [".move-10"]
    with pytest.raises(FileNotFoundError):
        storage.read_note(".move-1")


@on_s3
def test_removing_a_file_leaves_none_of_its_versions():
    bucket = s3.create_bucket(versioned=True)
    storage = S3Storage(bucket)
    name = storage.put(b"intyg")
    storage.put(b"intyg")
    assert len(s3.list_versions(bucket)) == 1
    storage.write_unverified(name, BytesIO(b"intyg"))
    assert len(s3.list_versions(bucket)) == 2

    storage.remove(name)

    assert (storage.probe(), s3.list_versions(bucket)) == ("", [])


@on_s3
def test_a_key_that_may_not_delete_versions_hides_the_file_and_says_so(caplog):
    bucket = s3.create_bucket(versioned=True)
    rule = {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObjectVersion"}
    rule["Resource"] = f"arn:aws:s3:::{bucket.bucket}/*"
    policy = json.dumps({"Version": "2012-10-17", "Statement": [rule]})
    s3.admin().put_bucket_policy(Bucket=bucket.bucket, Policy=policy)
    storage = S3Storage(bucket)

    storage.remove(storage.put(b"intyg"))

    assert (storage.list_names(), len(s3.list_versions(bucket))) == ([], 1)
    assert "livscykelregel" in caplog.text
    assert "livscykelregel" in storage.probe()


@on_s3
def test_the_key_of_one_association_is_refused_at_the_bucket_of_another():
    ours, theirs = s3.create_bucket(), s3.create_bucket()
    name = S3Storage(theirs).put(b"deras protokoll")
    mistaken = S3Storage(replace(ours, bucket=theirs.bucket))

    for attempt in (
        mistaken.list_names,
        lambda: mistaken.get(name),
        lambda: mistaken.write_unverified(name, BytesIO(b"annat")),
        lambda: mistaken.remove(name),
    ):
        with pytest.raises(StorageUnavailableError) as refusal:
            attempt()
        assert refusal.value.reason == "Nyckeln saknar behörighet till bucketen."
    assert S3Storage(theirs).get(name) == b"deras protokoll"


@on_s3
def test_wrong_settings_are_named_and_never_taken_for_a_missing_file():
    bucket = s3.create_bucket()
    s3.admin().delete_bucket(Bucket=bucket.bucket)

    for config, setting in (
        (bucket, "KLUBBA_S3_BUCKET"),
        (replace(bucket, secret_key="fel"), "KLUBBA_S3_SECRET_KEY"),
        (replace(bucket, access_key="fel"), "KLUBBA_S3_ACCESS_KEY"),
        (replace(bucket, url=bucket.url.replace("http:", "https:")), "KLUBBA_S3_URL"),
    ):
        with pytest.raises(StorageUnavailableError) as refusal:
            S3Storage(config).get("0" * 64)
        assert setting in refusal.value.advice


@on_s3
def test_the_machines_own_aws_settings_are_ignored(monkeypatch, tmp_path):
    bucket = s3.create_bucket()
    (tmp_path / ".aws").mkdir()
    for name in ("config", "credentials"):
        (tmp_path / ".aws" / name).write_text("not a configuration")
    monkeypatch.setenv("HOME", str(tmp_path))
    for name in ("PROFILE", "ACCESS_KEY_ID", "SESSION_TOKEN", "ENDPOINT_URL", "DEFAULTS_MODE"):
        monkeypatch.setenv(f"AWS_{name}", "wrong")
    storage = S3Storage(bucket)

    assert storage.get(storage.put(b"protokoll")) == b"protokoll"
