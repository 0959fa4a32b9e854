"""Choose between the disk and S3 for the stored files."""

from app.config import INSTALLED, Settings, SettingsError
from app.kernel.database.storage import DiskStorage, Storage

_INSTALL_ADVICE = (
    "Installera Klubba med tillägget s3: klubba[s3]."
    if INSTALLED
    else "Kör .venv/bin/pip install --require-hashes -r requirements/s3.txt."
)


def create_storage(settings: Settings) -> Storage:
    """Return the storage that the settings name, without contacting it.

    Raises:
        SettingsError: a bucket is set, and boto3 is not installed.
    """
    if settings.s3 is None:
        return DiskStorage(settings.storage_dir)
    try:
        from app.kernel.database.s3_storage import S3Storage  # noqa: PLC0415 -- an extra
    except ModuleNotFoundError as error:
        raise SettingsError(
            f"KLUBBA_S3_BUCKET kräver paketet boto3, men {error.name} saknas. {_INSTALL_ADVICE}"
        ) from None
    return S3Storage(settings.s3)
