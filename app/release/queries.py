"""What was found in files, and which finds somebody has decided about."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.models import FileVersion
from app.kernel.finding import Find, What, in_data
from app.kernel.settings import settings
from app.release.models import FileLook, Release


def key_of(find: Find) -> str:
    """Return what a find is known by from one time to the next."""
    return find.key(settings().secret_key)


def undecided(session: Session, finds: Iterable[Find]) -> list[Find]:
    """Return the finds that nobody has let out, each once and in their order."""
    every = {key_of(one): one for one in finds}
    if not every:
        return []
    decided = set(session.scalars(select(Release.key).where(Release.key.in_(every))))
    return [one for key, one in every.items() if key not in decided]


def in_files(session: Session, files: dict[str, str]) -> list[Find]:
    """Return what was found in files: their SHA-256 and what people call them."""
    rows = session.scalars(select(FileLook).where(FileLook.sha256.in_(files)))
    looks = {row.sha256: row.finds for row in rows}
    return [
        Find(What(what), f"file:{sha256}:{place}", f"{name}, {place}" if place else name, text)
        for sha256, name in files.items()
        for what, place, text in looks.get(sha256, ())
    ]


def in_generated(
    session: Session, attachments: Iterable[Mapping[str, str]], *, place: str
) -> list[Find]:
    """Return what stands in documents that the program has made, from their data."""
    files = [one["sha256"] for one in attachments]
    made = session.scalars(select(FileVersion.data).where(FileVersion.sha256.in_(files)))
    return [find for data in made for find in in_data(data, place=place, where="Brevet")]


def not_looked_at(
    session: Session, media_types: Iterable[str], *, since: datetime
) -> FileVersion | None:
    """Return the newest uploaded file that nobody has looked through."""
    seen = select(FileLook.sha256).where(FileLook.sha256 == FileVersion.sha256).exists()
    return session.scalar(
        select(FileVersion)
        .where(
            FileVersion.document.has(kind="bilaga"),
            FileVersion.media_type.in_(list(media_types)),
            FileVersion.created_at >= since,
            ~seen,
        )
        .order_by(FileVersion.id.desc())
        .limit(1)
    )
