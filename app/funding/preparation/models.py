"""Personal links to a round of preparation, a group meeting's points and sendings, and its report in the queue."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import RecordFile
from app.documents.files.models import FileVersion
from app.funding.applications.models import GroupMeeting
from app.funding.preparation.domain import SendingKind
from app.kernel.database import holds, points, secrecy
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation


class OpinionLink(Base):
    """One round that the link in an e-mail opens to one person. A reminder adds a link; the earlier ones still work."""

    __tablename__ = "opinion_link"
    __table_args__ = (UniqueConstraint("token_hash", "preparation_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    preparation_id: Mapped[int] = mapped_column(ForeignKey("preparation.id"), index=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    # correcting a wrong address ends the links that went to it
    email: Mapped[str] = mapped_column(
        info=holds.kept("Adress som en begäran om yttrande skickades till", Stays.RECIPIENT, personal=True)
    )
    token_hash: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    created_at: Mapped[datetime]


class ReportMatter(Base):
    """The place of a group meeting's report among the matters that wait for the board."""

    __tablename__ = "group_report_matter"

    group_meeting_id: Mapped[int] = mapped_column(ForeignKey("group_meeting.id"), primary_key=True)
    waiting_matter_id: Mapped[int] = mapped_column(ForeignKey("waiting_matter.id", ondelete="CASCADE"), unique=True)


class GroupPoint(Base):
    """A point on a group's agenda. The meeting's applications follow the points, and have their rounds instead."""

    __tablename__ = "group_point"

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("group_meeting.id"), index=True)
    position: Mapped[int]
    heading: Mapped[str] = mapped_column(info=holds.typed("Punkt på en grupps möte"))
    note = RichTextAttribute(Notation.PASTED)
    note_words: Mapped[str] = mapped_column("note", default="", info=holds.typed("Anteckning från en grupps möte"))
    note_blocks: Mapped[dict[str, Any] | None] = blocks_column()

    files: Mapped[list[PointFile]] = relationship(
        back_populates="point", order_by="PointFile.id", cascade="all, delete-orphan"
    )


class PointFile(Base):
    __tablename__ = "group_point_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    point_id: Mapped[int] = mapped_column(ForeignKey("group_point.id"), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    sent_under: Mapped[int | None]  # the point's number in the last sending; None while it is unsent

    point: Mapped[GroupPoint] = relationship(back_populates="files")
    file_version: Mapped[FileVersion] = relationship()


class GroupGuest(Base):
    __tablename__ = "group_guest"
    __table_args__ = (UniqueConstraint("meeting_id", "email"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("group_meeting.id"))
    name: Mapped[str] = mapped_column(info=holds.typed("Gäst på en grupps möte", personal=True))
    email: Mapped[str] = mapped_column(info=holds.corrected("E-postadress till en grupps gäst", personal=True))


class GroupSending(Base):
    """One version of a group's summons, notes or report, or its cancellation, with the registered file."""

    __tablename__ = "group_sending"
    __table_args__ = (enum_check("kind", SendingKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("group_meeting.id"), index=True)
    kind: Mapped[SendingKind]
    sent_at: Mapped[datetime]
    held_on: Mapped[date]  # the day that it gave
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), index=True)
    fingerprint: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of its text and files

    meeting: Mapped[GroupMeeting] = relationship()
    file_version: Mapped[FileVersion] = relationship()
    recipients: Mapped[list[GroupRecipient]] = relationship(
        primaryjoin="and_(GroupSending.id == GroupRecipient.sending_id, ~GroupRecipient.is_dismissed)",
        order_by="GroupRecipient.id",
        back_populates="sending",
    )


class GroupRecipient(Base):
    """Somebody who got a sending, with her personal link."""

    __tablename__ = "group_recipient"

    id: Mapped[int] = mapped_column(primary_key=True)
    sending_id: Mapped[int] = mapped_column(ForeignKey("group_sending.id"), index=True)
    name: Mapped[str] = mapped_column(info=holds.typed("Mottagare av ett utskick till en grupp", personal=True))
    email: Mapped[str] = mapped_column(
        info=holds.kept("Adress som ett utskick till en grupp gick till", Stays.RECIPIENT, personal=True)
    )
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    is_dismissed: Mapped[bool] = mapped_column(default=False)  # told since that she is not summoned

    sending: Mapped[GroupSending] = relationship(back_populates="recipients")


# The summonses, the notes and the report repeat each other's words, so a mark on one covers the meeting.
secrecy.link(GroupMeeting.case_id, GroupMeeting.id)
secrecy.link(
    RecordFile.record_id,
    GroupSending.meeting_id,
    RecordFile.file_version_id == GroupSending.file_version_id,
    GroupSending.kind != SendingKind.REPORT,  # it is registered in the applications' cases too; see the next link
)
secrecy.link(
    RecordFile.record_id,
    GroupMeeting.id,
    RecordFile.file_version_id == GroupMeeting.file_version_id,
    only_own_mark=True,
)
secrecy.link(GroupMeeting.id, GroupMeeting.file_version_id)
secrecy.link(GroupSending.meeting_id, GroupSending.id)
secrecy.link(GroupSending.meeting_id, GroupSending.file_version_id)
secrecy.link(GroupPoint.meeting_id, PointFile.file_version_id, PointFile.point_id == GroupPoint.id)
