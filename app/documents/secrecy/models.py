"""How secrecy passes between stored files."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import AttachedFile, FileVersion
from app.kernel.database import holds, secrecy
from app.kernel.database.db import Base


class KeptMark(Base):
    """The mark that a file keeps after the item or annex that had it has been removed."""

    __tablename__ = "kept_mark"

    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), primary_key=True)
    provision: Mapped[str] = mapped_column(info=holds.typed("Sekretessbestämmelse för en fil"))


_TWIN = FileVersion.__table__.alias("twin")
secrecy.mark(KeptMark.file_version_id, KeptMark.provision)
secrecy.link(FileVersion.id, _TWIN.c.id, _TWIN.c.sha256 == FileVersion.sha256, FileVersion.sha256 != ERASED_SHA256)
secrecy.link(AttachedFile.message_id, AttachedFile.file_version_id)
