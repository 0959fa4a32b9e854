"""What the kernel itself says of the installation, each part in the order in which it is told."""

from app.kernel import health
from app.kernel.conditions import address, database, files, time, worker


def init_app() -> None:
    """Let the parts be asked."""
    for ask in (
        database.database,
        files.files,
        files.disk,
        address.public_address,
        time.time,
        worker.worker,
    ):
        health.conditions.subscribe(ask)
