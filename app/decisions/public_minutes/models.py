"""Rows about published minutes: what was decided to be masked, each version, its §§ to search."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, Index, Text, UniqueConstraint, exists, func, select
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import Record, RecordFile
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.documents.files.models import FileVersion
from app.documents.secrecy.models import PUBLISHED_FILES
from app.kernel.database import holds, secrecy
from app.kernel.database.append_only import REDACTED, append_only, freeze_once_set, reject_unless
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import MinutesVersion, Paragraph


class Masking(Base):
    """A person's decision about one finding in frozen minutes, or a passage masked by hand.

    The latest row of a key holds. It says where the passage stands, never what it says (rule GDPR).
    """

    __tablename__ = "masking"
    __table_args__ = (
        enum_check("kind", Kind),
        enum_check("verdict", Verdict),
        CheckConstraint("verdict <> 'stand' OR reason <> ''", name="standing_has_reason"),
        CheckConstraint(
            "NOT (kind = 'confidentiality' AND verdict = 'mask' AND provision = '')", name="secret_has_provision"
        ),
        secrecy.index_marks("masking", "provision != ''"),
        CheckConstraint("starts_at >= 0 AND ends_at >= starts_at", name="span_in_order"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"), index=True)
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of the finding
    kind: Mapped[Kind]
    verdict: Mapped[Verdict]
    path: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # in the data: "paragrafer.3.bakgrund.0.stycke"
    starts_at: Mapped[int]  # letters into the text there; an empty span is the whole §
    ends_at: Mapped[int]
    provision: Mapped[str] = mapped_column(default="", info=holds.kept("Bestämmelse för en maskering", Stays.PUBLISHED))
    reason: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl för eller emot en maskering"))
    decided_at: Mapped[datetime]
    decided_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)


class PublishedVersion(Base):
    """Attested minutes as the public reads them, masked; append-only except for unpublishing."""

    __tablename__ = "published_version"
    __table_args__ = (
        UniqueConstraint("minutes_version_id", "number"),
        CheckConstraint("number > 0", name="numbered"),
        CheckConstraint("length(sha256) = 64", name="sha256_whole"),
        CheckConstraint("(unpublished_at IS NULL) = (unpublish_reason = '')", name="taken_away_has_reason"),
        CheckConstraint("(number = 1) = (supersedes_id IS NULL)", name="supersedes_the_last"),
        Index(None, "meeting_on"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    number: Mapped[int]
    supersedes_id: Mapped[int | None] = mapped_column(ForeignKey("published_version.id"))
    body_name: Mapped[str] = mapped_column(info=holds.kept("Organ i ett publicerat protokoll", Stays.PUBLISHED))
    meeting_on: Mapped[date]
    paragraphs: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§§ 57–70"
    # the snapshot, masked
    data: Mapped[dict[str, Any]] = mapped_column(info=holds.kept("Publicerat protokoll", Stays.PUBLISHED))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of the snapshot
    word_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))  # without metadata
    published_at: Mapped[datetime]
    published_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    unpublish_on: Mapped[date | None]  # the first day that it is no longer shown
    unpublished_at: Mapped[datetime | None]
    unpublished_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    unpublish_reason: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till en avpublicering"))

    minutes_version: Mapped[MinutesVersion] = relationship()
    word: Mapped[FileVersion] = relationship()
    published_paragraphs: Mapped[list[PublishedParagraph]] = relationship(order_by="PublishedParagraph.position")


class PublishedParagraph(Base):
    """One § of a published version, masked: what the public search looks in."""

    __tablename__ = "published_paragraph"
    __table_args__ = (UniqueConstraint("published_version_id", "position"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    published_version_id: Mapped[int] = mapped_column(ForeignKey("published_version.id"))
    position: Mapped[int]
    label: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 63"
    anchor: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "p-63"
    heading: Mapped[str] = mapped_column(info=holds.kept("Rubrik på en publicerad paragraf", Stays.PUBLISHED))
    # heading and all that is read under it
    text: Mapped[str] = mapped_column(info=holds.kept("Publicerad paragraf", Stays.PUBLISHED))


class ShownParagraph(Base):
    """A person has decided that a § may be on the web in spite of one mark. Another mark needs a new decision."""

    __tablename__ = "shown_paragraph"

    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), primary_key=True)
    mark_table: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    mark_id: Mapped[int] = mapped_column(primary_key=True)


_UNPUBLISH_COLUMNS = ("unpublished_at", "unpublished_by", "unpublish_reason")
append_only(Masking, erasable={"reason": REDACTED})
append_only(PublishedVersion, mutable=_UNPUBLISH_COLUMNS)
freeze_once_set(PublishedVersion, "unpublished_at", "unpublished_by", erasable=["unpublish_reason"])
append_only(PublishedParagraph)
# Rule O5: only what everybody has signed and nobody has voided becomes public.
reject_unless(
    PublishedVersion,
    "of_attested_minutes",
    """EXISTS (
    SELECT 1 FROM minutes_version AS v
    WHERE v.id = NEW.minutes_version_id AND v.paragraph_id IS NULL AND v.voided_at IS NULL
    AND EXISTS (SELECT 1 FROM signer AS s WHERE s.minutes_version_id = v.id)
    AND NOT EXISTS (SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = v.id AND a.id IS NULL)
)""",
)


def is_shown(ground: secrecy.GroundColumns) -> ColumnElement[bool]:
    """Build the SQL condition that a person has decided to show the query's § in spite of this mark."""
    return (
        exists()
        .where(ShownParagraph.paragraph_id == Paragraph.id)
        .where(ShownParagraph.mark_table == ground.table, ShownParagraph.mark_id == ground.row_id)
        .correlate_except(ShownParagraph)
    )


def is_own_mask(ground: secrecy.GroundColumns, *conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """Build the SQL condition that the mark is a mask in the minutes of the query's §, which is a decision itself."""
    masked = MinutesVersion.__table__.alias("masked_minutes")
    return (
        exists()
        .where(ground.table == Masking.__tablename__, Masking.id == ground.row_id, *conditions)
        .where(masked.c.id == Masking.minutes_version_id, masked.c.meeting_id == Paragraph.meeting_id)
        .correlate_except(Masking, masked)
    )


_LATER = Masking.__table__.alias("later")
_EARLIER = Paragraph.__table__.alias("earlier")
_PLACE = (
    select(func.count())
    .where(_EARLIER.c.meeting_id == Paragraph.meeting_id, _EARLIER.c.position < Paragraph.position)
    .correlate_except(_EARLIER)
    .scalar_subquery()
)
"""The index of the query's § in the frozen minutes."""
_PUBLISHED_PATH = "paragrafer." + PublishedParagraph.position.cast(Text)
_IS_WHOLLY_MASKED = PublishedParagraph.heading.startswith("[maskat: ") & (
    PublishedParagraph.text == PublishedParagraph.heading + "\n" + PublishedParagraph.heading
)

secrecy.mark(
    Paragraph.id,
    Masking.provision,
    Masking.kind == Kind.CONFIDENTIALITY,
    Masking.verdict == Verdict.MASK,
    Masking.key.startswith("hand:") | (Masking.starts_at == Masking.ends_at),  # not a name that another mark hides
    ~exists().where(
        _LATER.c.minutes_version_id == Masking.minutes_version_id, _LATER.c.key == Masking.key, _LATER.c.id > Masking.id
    ),
    MinutesVersion.id == Masking.minutes_version_id,
    Paragraph.meeting_id == MinutesVersion.meeting_id,
    (Masking.path + ".").startswith("paragrafer." + _PLACE.cast(Text) + "."),
    by=Masking.id,
)
secrecy.link(
    Paragraph.id,
    PublishedVersion.id,
    MinutesVersion.meeting_id == Paragraph.meeting_id,
    PublishedVersion.minutes_version_id == MinutesVersion.id,
    PublishedParagraph.published_version_id == PublishedVersion.id,
    PublishedParagraph.position == _PLACE,
    ~_IS_WHOLLY_MASKED,
    # Only a mask of this whole § counts. Whether a version shows masked words takes a comparison of the texts.
    unless=lambda ground: is_shown(ground) | is_own_mask(ground, Masking.path != _PUBLISHED_PATH),
)
# A mark on the meeting's own case, or on the record of the minutes there, concerns every §.
_OF_MEETING = (
    MinutesVersion.meeting_id == Meeting.id,
    PublishedVersion.minutes_version_id == MinutesVersion.id,
    Paragraph.meeting_id == Meeting.id,
)
secrecy.link(Meeting.case_id, PublishedVersion.id, *_OF_MEETING, unless=is_shown)
secrecy.link(
    Record.id,
    PublishedVersion.id,
    Meeting.case_id == Record.case_id,
    *_OF_MEETING,
    RecordFile.record_id == Record.id,
    RecordFile.file_version_id == MinutesVersion.file_version_id,
    unless=is_shown,
    only_own_mark=True,
)
PUBLISHED_FILES.append(select(PublishedVersion.word_id).where(PublishedVersion.unpublished_at.is_(None)))
