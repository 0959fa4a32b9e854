"""A message that the office has written and sent."""

from datetime import date
from typing import Any

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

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


secrecy.link(OfficeMessage.case_id, OfficeMessage.id)
secrecy.link(Application.id, OfficeMessage.id, OfficeMessage.case_id == Application.case_id)
secrecy.link(Initiative.id, OfficeMessage.id, OfficeMessage.case_id == Initiative.case_id)
secrecy.link(OfficeMessage.record_id, OfficeMessage.id)
secrecy.link(OfficeMessage.answered_file_id, OfficeMessage.id)
secrecy.link(OfficeMessage.answered_file_id, OfficeMessage.record_id)
