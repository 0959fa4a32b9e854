"""A message that the office has written and sent."""

from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, ForeignKey, exists, select
from sqlalchemy.orm import Mapped, mapped_column

from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import AttachedFile, FileVersion
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.kernel.database import holds, secrecy
from app.kernel.database.db import Base


class OfficeMessage(Base):
    """The row that a message's e-mails are filed under. Its record in the case has the same words."""

    __tablename__ = "office_message"

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)
    # What it was written from, if that has no case of its own: the next message finds this one's.
    call_id: Mapped[int | None] = mapped_column(ForeignKey("application_call.id"))
    body_id: Mapped[int | None] = mapped_column(ForeignKey("body.id"))
    sent_on: Mapped[date]
    subject: Mapped[str] = mapped_column(info=holds.typed("Ämne i ett meddelande från kansliet"))
    text: Mapped[str] = mapped_column(info=holds.typed("Meddelande från kansliet"))
    answered_file_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"), index=True)
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"), index=True)  # None: sent by 1.0.0
    approval_ids: Mapped[list[Any] | None] = mapped_column(info=holds.NO_TEXT)  # erased with the record or its files


def _may_lead_to_answer(file_id: ColumnElement[int]) -> ColumnElement[bool]:
    """An answered e-mail inherits secrecy only from a file with its bytes, or from an e-mail that encloses it."""
    file = FileVersion.__table__.alias("passed")
    twin = FileVersion.__table__.alias("same_bytes")
    is_answered = exists().where(OfficeMessage.answered_file_id == twin.c.id)
    encloses = exists().where(AttachedFile.message_id == twin.c.id)
    is_erased = twin.c.sha256 == ERASED_SHA256  # all erased files have one checksum, so stop at the first
    twins = select(twin.c.id).where(file.c.id == file_id, twin.c.sha256 == file.c.sha256)
    # As an EXISTS, PostgreSQL would work it out for all files.
    first = twins.where(is_erased | is_answered | encloses).limit(1).scalar_subquery()
    return exists().where(OfficeMessage.answered_file_id.is_not(None)) & first.is_not(None)


# Klubba writes the files of summonses and extracts itself, so none is an e-mail.
_TO_ANSWER = secrecy.FileFilter(_may_lead_to_answer, frozenset({"summons", "extract"}))
secrecy.link(OfficeMessage.case_id, OfficeMessage.id)
secrecy.link(Application.id, OfficeMessage.id, OfficeMessage.case_id == Application.case_id)
secrecy.link(Initiative.id, OfficeMessage.id, OfficeMessage.case_id == Initiative.case_id)
secrecy.link(OfficeMessage.record_id, OfficeMessage.id)
secrecy.link(OfficeMessage.answered_file_id, OfficeMessage.id, through_files=_TO_ANSWER)
secrecy.link(OfficeMessage.answered_file_id, OfficeMessage.record_id, through_files=_TO_ANSWER)
