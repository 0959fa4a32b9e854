"""Models for requests to external signing services, and for minutes with signatures."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only, reject_unless
from app.kernel.database.db import Base, enum_check
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import MinutesVersion
from app.meetings.signing.domain import SigningState

_OPEN = "state IN ('started', 'waiting')"


def _unique_open_request_index(name: str, *columns: str, where: str) -> Index:
    condition = text(f"{_OPEN} AND {where}")
    return Index(
        f"uq_signing_request_{name}", *columns, unique=True, sqlite_where=condition, postgresql_where=condition
    )


class SigningRequest(Base):
    """A stored request to an external service to sign: for one person, or for all who remained.

    None is made any more. A finished one names the PDF that was sent, which verifies the signed one.
    """

    __tablename__ = "signing_request"
    __table_args__ = (
        enum_check("method", AttestationMethod),
        enum_check("state", SigningState),
        ForeignKeyConstraint(
            ["minutes_version_id", "person_id"],
            ["signer.minutes_version_id", "signer.person_id"],
            name="fk_signing_request_signer",
        ),
        _unique_open_request_index("of_person", "minutes_version_id", "person_id", where="person_id IS NOT NULL"),
        _unique_open_request_index("of_all", "minutes_version_id", where="person_id IS NULL"),
        CheckConstraint("method IN ('remote', 'uploaded')", name="asks_outside"),
        CheckConstraint("(method = 'remote') = (person_id IS NOT NULL)", name="one_or_all"),
        CheckConstraint(f"({_OPEN}) = (finished_at IS NULL)", name="finished_has_moment"),
        CheckConstraint("(state = 'failed') = (failed_because <> '')", name="failed_says_why"),
        CheckConstraint("(state = 'done') = (evidence_id IS NOT NULL)", name="done_has_evidence"),
        Index(None, "state", "next_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    person_id: Mapped[int | None]  # None: all who had not signed
    people: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)  # ids of those whose signatures are asked for
    method: Mapped[AttestationMethod]
    state: Mapped[SigningState] = mapped_column(default=SigningState.STARTED)
    reference: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # ours, and nobody can guess it
    started_at: Mapped[datetime]
    started_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    started_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    sent_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # the PDF sent
    links: Mapped[dict[str, Any]] = mapped_column(default=dict, info=holds.PERSONAL)  # where each person signs
    next_at: Mapped[datetime]  # when the worker looks at it again
    tries: Mapped[int] = mapped_column(default=0)  # consecutive failures
    claims: Mapped[int] = mapped_column(default=0)  # tells a worker that another took over
    trouble: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # why nothing has come yet, in words
    finished_at: Mapped[datetime | None]
    failed_because: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))

    minutes_version: Mapped[MinutesVersion] = relationship()
    sent: Mapped[FileVersion | None] = relationship(foreign_keys=[sent_id])
    evidence: Mapped[FileVersion | None] = relationship(foreign_keys=[evidence_id])


class AttestedDocument(Base):
    """The Word file of a version with its signatures filled in, made when the last one signed."""

    __tablename__ = "attested_document"

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"), unique=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), unique=True)

    minutes_version: Mapped[MinutesVersion] = relationship()
    file_version: Mapped[FileVersion] = relationship()


append_only(AttestedDocument)
# A document with signatures needs an unvoided version that every signer has signed.
reject_unless(
    AttestedDocument,
    "of_signed_version",
    """EXISTS (
    SELECT 1 FROM minutes_version AS v JOIN signer AS s ON s.minutes_version_id = v.id
    WHERE v.id = NEW.minutes_version_id AND v.voided_at IS NULL
) AND NOT EXISTS (
    SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = NEW.minutes_version_id AND a.id IS NULL
)""",
)

secrecy.link(AttestedDocument.minutes_version_id, AttestedDocument.file_version_id)
secrecy.link(SigningRequest.minutes_version_id, SigningRequest.sent_id)
secrecy.link(SigningRequest.minutes_version_id, SigningRequest.evidence_id)
