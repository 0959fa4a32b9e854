"""Stored files in an S3 bucket, under the same names as on disk (ADR 62).

Needs boto3, so only ``storage_factory`` imports this module, and only when a bucket is set.
"""

import logging
import os
import shutil
import ssl
import tempfile
import threading
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import cache
from http import HTTPStatus
from typing import Any, BinaryIO

import boto3
from botocore import configprovider
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError, SSLError
from botocore.loaders import Loader
from botocore.session import Session

from app.config import S3Settings
from app.kernel.database.storage import Storage, StorageUnavailableError, is_sha256

log = logging.getLogger(__name__)

_PROBE = ".probe"
_UNREACHABLE = ("Fillagringen svarar inte.", "Se efter att den är igång och att KLUBBA_S3_URL är rätt.")
_UNTRUSTED = (
    "Fillagringen går inte att nå med ett certifikat som den här datorn litar på.",
    "Rätta KLUBBA_S3_URL, eller lägg till utfärdaren bland systemets betrodda certifikat.",
)
_WRONG_KEY = ("Fillagringen godtar inte nyckeln.", "Rätta KLUBBA_S3_ACCESS_KEY och KLUBBA_S3_SECRET_KEY.")
_WRONG_REGION = "Bucketen ligger i en annan region.", "Rätta KLUBBA_S3_REGION och KLUBBA_S3_URL."
_CAUSES = {  # by S3's error code
    "InvalidAccessKeyId": _WRONG_KEY,
    "SignatureDoesNotMatch": _WRONG_KEY,
    "AuthorizationHeaderMalformed": _WRONG_REGION,
    "PermanentRedirect": _WRONG_REGION,
    "AccessDenied": (
        "Nyckeln saknar behörighet till bucketen.",
        "Rätta KLUBBA_S3_BUCKET, eller ge nyckeln rätt att lista, läsa, skriva och ta bort i den.",
    ),
    "InvalidRequest": (  # MinIO's answer when an object is locked
        "Fillagringen avvisar begäran.",
        "Se efter om bucketen har objektlås (object lock), som hindrar gallring. Använd i så fall en utan.",
    ),
    "NoSuchBucket": ("Bucketen finns inte.", "Skapa den, eller rätta KLUBBA_S3_BUCKET."),
    "RequestTimeTooSkewed": (
        "Datorns klocka avviker från fillagringens.",
        "Låt båda hämta tiden från en tidsserver (NTP).",
    ),
}
_REFUSED = ("Fillagringen svarar med fel.", "Kontrollera KLUBBA_S3_URL, dess lediga utrymme och dess logg.")
_VERSIONS_REMAIN = (
    "Nyckeln kan inte ta bort äldre versioner. Har bucketen versionshantering finns gallrade filer "
    "kvar tills en livscykelregel tar bort dem."
)


class S3Storage(Storage):
    """A write has reached the bucket when it returns, so there is nothing to sync."""

    def __init__(self, config: S3Settings) -> None:
        self._config = config
        self._clients: dict[int, Any] = {}  # by process: a fork must not share open connections
        self._lock = threading.Lock()
        self.location = f"{config.url}/{config.bucket}"
        self.setting = "KLUBBA_S3_BUCKET"

    def list_names(self) -> list[str]:
        names = ((key, key.rpartition("/")[2]) for key in self._list_keys(""))
        return sorted(name for key, name in names if is_sha256(name) and key == _key_for(name))

    def open_unverified(self, sha256: str) -> BinaryIO:
        return self._download(_key_for(sha256))

    def write_unverified(self, sha256: str, file: BinaryIO) -> None:
        self._upload(_key_for(sha256), file)

    def sync(self, names: Iterable[str]) -> None:
        pass

    def remove(self, sha256: str) -> None:
        if not self._delete(_key_for(sha256)):
            log.warning("Filen %s är borttagen. %s", sha256, _VERSIONS_REMAIN)

    def get_written_at(self, sha256: str) -> float:
        with self._request() as client:
            head = client.head_object(Bucket=self._config.bucket, Key=_key_for(sha256))
        return float(head["LastModified"].timestamp())

    def read_note(self, name: str) -> bytes:
        with self._download(name) as file:
            return file.read()

    def write_note(self, name: str, content: bytes, *, durable: bool = True) -> None:  # noqa: ARG002
        self._upload(name, content)

    def remove_note(self, name: str) -> None:
        self._delete(name)

    def list_notes(self, prefix: str) -> list[str]:
        return self._list_keys(prefix)

    def probe(self) -> str:
        """Write, read and delete a test object; remark if old versions may remain."""
        self.write_note(_PROBE, b"klubba check")
        try:
            self.read_note(_PROBE)
        except FileNotFoundError:
            log.debug("Another node's check removed the probe first.")
        return "" if self._delete(_PROBE) else _VERSIONS_REMAIN

    def _list_keys(self, prefix: str) -> list[str]:
        with self._request() as client:
            pages = client.get_paginator("list_objects_v2").paginate(Bucket=self._config.bucket, Prefix=prefix)
            return [entry["Key"] for page in pages for entry in page.get("Contents", ())]

    def _download(self, key: str) -> BinaryIO:
        """Copy the object to a nameless file, so that it can be verified before it is used."""
        with ExitStack() as on_failure, self._request() as client:
            file = on_failure.enter_context(tempfile.TemporaryFile())
            with closing(client.get_object(Bucket=self._config.bucket, Key=key)["Body"]) as body:
                shutil.copyfileobj(body, file)
            file.seek(0)
            on_failure.pop_all()
            return file

    def _upload(self, key: str, content: BinaryIO | bytes) -> None:
        with self._request() as client:
            client.put_object(Bucket=self._config.bucket, Key=key, Body=content)

    def _delete(self, key: str) -> bool:
        """Delete an object with all its versions. Returns False if old ones may remain."""
        bucket = self._config.bucket
        with self._request() as client:
            try:
                for version in _list_versions(client, bucket, key):
                    client.delete_object(Bucket=bucket, Key=key, VersionId=version)
            except ClientError as error:
                status = error.response["ResponseMetadata"]["HTTPStatusCode"]
                if status not in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_IMPLEMENTED}:
                    raise
                client.delete_object(Bucket=bucket, Key=key)
                return False
        return True

    @contextmanager
    def _request(self) -> Iterator[Any]:
        """Yield the client, and translate its errors into those of ``Storage``."""
        with self._lock:
            if os.getpid() not in self._clients:
                self._clients[os.getpid()] = create_client(self._config)
        try:
            yield self._clients[os.getpid()]
        except ClientError as error:
            code = error.response.get("Error", {}).get("Code")
            if code == "NoSuchKey":  # not any 404: a wrong bucket or proxy has lost no file
                raise FileNotFoundError(f"no such object in {self.location}") from None
            detail = f"{self.location}: {error}"
            raise StorageUnavailableError(*_CAUSES.get(code, _REFUSED), detail) from error
        except BotoCoreError as error:
            cause = _UNTRUSTED if isinstance(error, SSLError) else _UNREACHABLE
            # Omit its text, which names the object: the worker logs every distinct text.
            detail = f"{self.location}: {type(error).__name__}"
            raise StorageUnavailableError(*cause, detail) from error


def _key_for(sha256: str) -> str:
    return f"{sha256[:2]}/{sha256}"


def _list_versions(client: Any, bucket: str, key: str) -> list[str]:
    """Return the ids of an object's versions. Without versioning it has one, called "null"."""
    return [
        entry["VersionId"]
        for page in client.get_paginator("list_object_versions").paginate(Bucket=bucket, Prefix=key)
        for entry in (*page.get("Versions", ()), *page.get("DeleteMarkers", ()))
        if entry["Key"] == key
    ]


def create_client(config: S3Settings) -> Any:
    """Create a client that knows only these settings: no ~/.aws, AWS_* variables or proxy."""
    defaults = configprovider.BOTOCORE_DEFAUT_SESSION_VARIABLES
    values = {name: default for name, (_, _, default, _) in defaults.items()}
    values |= {"config_file": os.devnull, "credentials_file": os.devnull}
    providers = {name: configprovider.ConstantProvider(value) for name, value in values.items()}
    session = Session()
    session.register_component("config_store", configprovider.ConfigValueStore(providers))
    session.register_component("data_loader", _get_api_loader())
    return boto3.Session(botocore_session=session).client(
        "s3",
        endpoint_url=config.url,
        region_name=config.region,
        aws_access_key_id=config.access_key,
        aws_secret_access_key=config.secret_key,
        verify=ssl.get_default_verify_paths().cafile or True,  # the system's, as for e-mail
        config=Config(
            connect_timeout=3,
            read_timeout=15,
            retries={"mode": "standard", "total_max_attempts": 2},
            proxies={},
            ignore_configured_endpoint_urls=True,
            # Many S3 servers lack Amazon's newer checksums; the signature covers the bytes instead.
            request_checksum_calculation="when_required",
            response_checksum_validation="when_required",
            s3={"addressing_style": "path", "payload_signing_enabled": True},
        ),
    )


@cache  # holds only botocore's description of the API, which takes megabytes for each loader
def _get_api_loader() -> Any:
    return Loader([Loader.BUILTIN_DATA_PATH], include_default_search_paths=False)
