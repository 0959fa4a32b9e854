"""Declare how confidentiality spreads between stored files, for the query in ``kernel.database.secrecy``.

A file is confidential if it has a ``KeptMark``, has the same bytes as a confidential file, or is attached to a
confidential e-mail. ``secrecy.mark`` declares a column that holds a mark. ``secrecy.link(a, b, *conditions)`` declares
that row b is confidential while row a is.
"""

from collections.abc import Callable
from typing import Any

from sqlalchemy import ColumnElement, ForeignKey, Select, exists, func, or_
from sqlalchemy.orm import Mapped, mapped_column

from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import AttachedFile, FileVersion
from app.documents.sealing.models import PdfExport
from app.kernel.database import holds, secrecy
from app.kernel.database.db import Base


class KeptMark(Base):
    """A confidentiality mark that stays on a file after the marked agenda item or annex has been removed."""

    __tablename__ = "kept_mark"

    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), primary_key=True)
    provision: Mapped[str] = mapped_column(info=holds.typed("Sekretessbestämmelse för en fil"))


PUBLISHED_FILES: list[Select[Any]] = []
"""Queries for the ids of files that the association has put on the web. Other packages' models append theirs."""


def spares_published(
    file_id: secrecy.Column, *own_tables: str
) -> Callable[[secrecy.GroundColumns], ColumnElement[bool]]:
    """Build a link's ``unless`` condition: the file is a later copy of one that is already published.

    Files with the same bytes share their secrecy. If published minutes are attached to a confidential case, the copy
    would inherit the case's mark, and the original would vanish from the web. So such a mark does not pass the link. A
    mark on a row in ``own_tables``, such as the file's own record, is about the file itself and does pass.
    """

    def is_spared(ground: secrecy.GroundColumns) -> ColumnElement[bool]:
        copy = FileVersion.__table__.alias("later_copy")
        original = FileVersion.__table__.alias("original")
        export = PdfExport.__table__.alias("original_export")
        source_id = func.coalesce(export.c.source_id, original.c.id)  # a PDF is published if its source file is
        return ground.table.not_in(own_tables) & (
            exists()
            .select_from(copy, original.outerjoin(export, export.c.file_version_id == original.c.id))
            .where(copy.c.id == file_id, original.c.sha256 == copy.c.sha256, original.c.id < copy.c.id)
            .where(or_(*(source_id.in_(ids) for ids in PUBLISHED_FILES)))
            .correlate_except(copy, original, export)
        )

    return is_spared


_SAME_BYTES = FileVersion.__table__.alias("twin")
secrecy.mark(KeptMark.file_version_id, KeptMark.provision)
secrecy.link(
    FileVersion.id, _SAME_BYTES.c.id, _SAME_BYTES.c.sha256 == FileVersion.sha256, FileVersion.sha256 != ERASED_SHA256
)
secrecy.link(
    AttachedFile.message_id,
    AttachedFile.file_version_id,
    unless=spares_published(AttachedFile.file_version_id, "record"),
)
