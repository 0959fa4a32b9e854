"""Read the form submissions of releases 0.1.0 to 0.3.0 about a preparatory group's meeting and its positions.

A script, or a page left open over an upgrade, may still send them (docs/operations/old-data.md). They have a stance and
one total where today's form has an amount for each year, the meeting's date among its fields, and plain texts.

The fields of one application are a "part", prefixed ``roundN-``. Old parts are recognised by their fields and by their
version token: a version number, then a space and a hash for each field that the page had. "Post" means an HTTP POST
here. A round is the group's preparation of one application, and its ``share`` is the position as amounts by year.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any, Self

from flask import request
from sqlalchemy.orm import Session
from werkzeug.datastructures import MultiDict
from wtforms import SelectField
from wtforms.validators import Optional

from app.funding.applications.domain import Stance
from app.funding.applications.domain.shares import Share
from app.funding.applications.forms import NumbersForm
from app.funding.applications.notifications import get_screening_place
from app.funding.preparation import domain
from app.funding.preparation.forms import STANCE_BY_WORD, STANCE_CHOICES, format_stance, read_stance_word
from app.funding.preparation.forms.group_meetings import GroupMeetingForm, PositionForm
from app.funding.preparation.services import rounds
from app.funding.preparation.services.refreshing import following_position
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.http import merging
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import DateField, EditForm, LongTextField, MoneyField, PrintedTextField
from app.kernel.text.cleaning import clean_text
from app.kernel.text.rich_text import RichText

if TYPE_CHECKING:
    from app.association.organisation.queries.seats import SeatRow
    from app.funding.applications.models import GroupMeeting, Preparation
    from app.funding.preparation.services.sheet import Column

_POSITION_FIELDS = ("what_number", "stance", "ore", "text", "notes")
_ROUND_FIELD = re.compile(r"round(\d{1,9})-")


def is_old_meeting_post() -> bool:
    """Return whether the submission to a meeting's page has anything that only an earlier form sent."""
    round_ids = _list_posted_round_ids()
    # Today's form would skip a part that has no version. Here it is refused with the reason.
    lacks_version = any(f"round{round_id}-version" not in request.form for round_id in round_ids)
    return "held_on" in request.form or lacks_version or any(map(_is_old_part, round_ids))


def _list_posted_round_ids() -> set[int]:
    return {int(match[1]) for name in request.form if (match := _ROUND_FIELD.match(name))}


def _is_old_part(round_id: int) -> bool:
    prefix = f"round{round_id}-"
    token = request.form.get(f"{prefix}version", "")
    if f"{prefix}ore" in request.form or merging.had_field(token, f"{prefix}ore"):
        return True
    if f"{prefix}stance" not in request.form:
        # A part with only plain texts is old, since today's form would read its missing amounts as erased.
        # Today's editor also sends each text's formatting, in a field that ends in "-tree".
        has_formatting = any(name.startswith(prefix) and name.endswith("-tree") for name in request.form)
        return not (_has_amounts_by_year(round_id) or has_formatting)
    # Today's page has a stance too, for an application that cannot be granted in part.
    stance = STANCE_BY_WORD.get(read_stance_word(request.form[f"{prefix}stance"]) or "")
    return stance is Stance.GRANT_IN_PART or not merging.had_field(token, f"{prefix}stance")


def _has_amounts_by_year(round_id: int) -> bool:
    return any(name.startswith((f"round{round_id}-ore_", f"round{round_id}-refers_back")) for name in request.form)


def _get_version_number(token: str) -> str:
    return token.partition(" ")[0]


def _keep_formatting(typed: str | None, stored: str) -> str:
    """Return the stored text, with its formatting, if the same words were posted."""
    words = RichText.from_text(stored).words
    if clean_text(typed or "") in {clean_text(stored), clean_text(words)}:
        return stored
    return typed or ""


class OldPositionForm(NumbersForm, EditForm):
    """A stance, the total of a partial grant, the reasons and the notes."""

    text_owner = "preparation"
    where = "ställningstagandet"
    linked_prefixes = ("stance",)
    round: Preparation

    stance = SelectField(
        "Ställningstagande", [Optional()], choices={"": "", **STANCE_CHOICES}, filters=[read_stance_word]
    )
    ore = MoneyField("Belopp")
    text = PrintedTextField("Skäl", plain="statement", limit=domain.MEMBERS_OPINION_LIMIT)
    notes = PrintedTextField("Anteckningar", plain="statement", limit=20_000)

    @classmethod
    def from_position_page(cls, round_: Preparation) -> Self:
        """Read a post to the position's own address, whose fields had no prefix."""
        token = request.form.get(f"round{round_.id}-version") or request.form.get("version", "")
        # The meeting's token, which a script took from the page that it was redirected to.
        if merging.had_field(token, "place"):
            token = str(round_.version_id)
        return cls._read(round_, token, posted_prefix="")

    @classmethod
    def from_meeting_page(cls, column: Column) -> Self:
        """Read one application's part of a post to the meeting; refuse one that also changes today's amounts."""
        prefix = f"round{column.round.id}-"
        has_amounts = _has_amounts_by_year(column.round.id)
        if has_amounts and PositionForm.for_column(column, formdata=request.form).share != column.share:
            if not _is_old_part(column.round.id):
                name = column.application.name
                raise DomainError("old_post.version_missing", name=name, field_name=f"{prefix}version")
            raise DomainError("old_post.two_positions", name=column.application.name)
        return cls._read(column.round, request.form.get(f"{prefix}version", ""), posted_prefix=prefix)

    @classmethod
    def _read(cls, round_: Preparation, token: str, *, posted_prefix: str) -> Self:
        """Build the form from the request, with today's field names and a version that can detect a conflict."""
        prefix = f"round{round_.id}-"
        names = {posted_prefix + name: prefix + name for name in _POSITION_FIELDS}
        posted = MultiDict({new: request.form[old] for old, new in names.items() if old in request.form})
        if round_.position_ore:  # like the other fields, it stays if it is left out
            posted.setdefault(f"{prefix}ore", format_kronor(round_.position_ore, unit=False))
        if merging.had_field(token, f"{posted_prefix}ore"):  # from an old page, whose hashes are of these fields
            posted[f"{prefix}version"] = _rename_fields(token, names)
        elif token:  # any hashes are of other fields, so only the number can be compared
            posted[f"{prefix}version"] = _get_version_number(token)
        elif round_.position or round_.position_text or round_.notes or round_.share != Share():
            raise DomainError("old_post.version_missing", name=round_.application.name, field_name=f"{prefix}version")
        else:  # there is nothing to overwrite
            posted[f"{prefix}version"] = str(round_.version_id)
        stored = {
            "stance": format_stance(round_.position) or "",
            "ore": round_.position_ore,
            "text": round_.position_text,
            "notes": round_.notes,
        }
        form = cls(
            formdata=posted,
            prefix=prefix,
            data=stored,
            version=round_.version_id,
            owner_id=round_.id,
            owner_part="meeting",
            meta={"csrf": False},
        )
        form.round = round_
        return form

    @property
    def position(self) -> tuple[Stance | None, int | None]:
        stance = STANCE_BY_WORD.get(self.stance.data or "")
        return stance, self.ore.data if stance is Stance.GRANT_IN_PART else None

    def validate(self, extra_validators: Any = None) -> bool:
        """Also refuse a new amount that contradicts the stance."""
        is_valid = bool(super().validate(extra_validators))
        stance, ore = self.position
        full_grant = self.round.application.applied_ore if stance is Stance.GRANT else None
        # An amount is fine if it is the partial grant, the whole sum of a full grant, or the stored one unchanged.
        if self.ore.data and self.ore.data not in {ore, full_grant, self.round.position_ore}:
            self.ore.errors = [*self.ore.errors, domain.SENTENCES["old_post.amount_alone"]]
            return False
        return is_valid

    def save(self, session: Session) -> None:
        """Store the position at once, as those releases did. An unchanged position keeps its amounts by year."""
        round_ = self.round
        stance, ore = self.position
        is_same = (stance, ore) == (round_.position, round_.position_ore)
        with following_position(session, require_actor(), round_.application):
            self.with_number_explanation(get_screening_place(round_.application), rounds.set_position)(
                session,
                actor=require_actor(),
                application_id=round_.application_id,
                version=self.expected_version,
                stance=stance,
                ore=ore,
                text=_keep_formatting(self.text.data, round_.position_text),
                notes=_keep_formatting(self.notes.data, round_.notes),
                share=round_.share if is_same else None,
            )


def _rename_fields(token: str, names: Mapping[str, str]) -> str:
    """Return the token with its hashes under the new names."""
    hashes = merging.deserialize(token.partition(" ")[2], names) or {}
    return f"{_get_version_number(token)} {merging.serialize({names[name]: value for name, value in hashes.items()})}"


def read_parts(columns: Sequence[Column]) -> list[OldPositionForm | PositionForm]:
    """Return a form for each application in the post. A script may have sent today's fields for some.

    Raises:
        DomainError: ``old_post.round_gone``, ``old_post.two_positions``, ``old_post.version_missing``.
    """
    posted_ids = _list_posted_round_ids()
    posted = [column for column in columns if column.is_open and column.round.id in posted_ids]
    if len(posted) < len(posted_ids):
        raise DomainError("old_post.round_gone")
    return [_read_part(column) for column in posted]


def _read_part(column: Column) -> OldPositionForm | PositionForm:
    """Use today's form only for its own amounts, since it reads missing ones as erased."""
    round_id = column.round.id
    if _has_amounts_by_year(round_id) and f"round{round_id}-version" in request.form and not _is_old_part(round_id):
        return PositionForm.for_column(column)
    return OldPositionForm.from_meeting_page(column)


class OldMeetingForm(GroupMeetingForm):
    """The meeting's own fields, with its date."""

    autosaved = False
    stores_early_default = True
    meeting: GroupMeeting

    held_on = DateField("Datum")
    other_points = PrintedTextField("Övriga punkter", plain="statement", limit=20_000)  # type: ignore[assignment]
    # The conflict page of 0.1.0 sent the attendance as lines.
    present_lines = LongTextField("Närvarande", plain="list", name="present")
    absent_lines = LongTextField("Frånvarande", plain="list", name="absent")

    @classmethod
    def from_post(cls, meeting: GroupMeeting, seats: Sequence[SeatRow]) -> Self:
        posted = request.form.copy()
        token = posted.get("version", "")
        if not token:
            raise DomainError("old_post.version_missing", name="mötet", field_name="version")
        if not merging.had_field(token, "held_on"):  # today's hashes are of other fields
            posted["version"] = _get_version_number(token)
        form = cls.for_meeting(meeting, seats, formdata=posted)
        form.meeting = meeting
        return form

    @property
    def meeting_day(self) -> date:
        return self.held_on.data or self.meeting.held_on

    @property
    def service_kwargs(self) -> dict[str, Any]:
        values = super().service_kwargs
        values["other_points"] = _keep_formatting(self.other_points.data, self.meeting.other_points)
        for field in (self.present_lines, self.absent_lines):
            if field.raw_data:
                values[field.name] = field.data or ""
        return values
