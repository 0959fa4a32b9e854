"""Freezing the minutes: numbers, the document, who signs; and unlocking it again (NUM, K6, UNL).

A § that is frozen by itself (``immediate.py``) takes the same steps.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from datetime import date
from functools import partial
from typing import TYPE_CHECKING, Any

from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association import queries as association
from app.association.domain.numbers import Numbered, NumberSeries
from app.documents import services as documents
from app.documents.engine import Rendered
from app.documents.kinds import PROTOKOLL, DocumentKind
from app.documents.services import RenderedFile
from app.kernel import clock, counters, history, occasion
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.history import HasIdentity
from app.meetings import queries as meetings
from app.meetings import services as meeting_services
from app.meetings.domain import MeetingEvent, MeetingState
from app.minutes import queries
from app.minutes.domain.facts import MinutesFacts
from app.minutes.domain.freezing import SignerFacts, freezing_problems, out_of_order, signers, stops
from app.minutes.domain.immediate import whole_problems
from app.minutes.domain.terms import Problem, counter_name, label, series_of
from app.minutes.models import MinutesVersion, Paragraph, Signer
from app.minutes.services import access
from app.registry import services as registry

if TYPE_CHECKING:
    from app.meetings.models import Meeting


def missing(session: Session, facts: MinutesFacts) -> list[Problem]:
    """Return everything that is missing before the minutes can be frozen (rule K6)."""
    left_out = queries.items_left_out(session, facts.meeting_id)
    immediate = whole_problems(facts, access.differing(session, facts))
    return [*freezing_problems(facts, left_out), *immediate]


def to_freeze_first(session: Session, facts: MinutesFacts) -> list[Problem]:
    """Return the earlier meetings to see to first, unless these minutes have their numbers."""
    if all(one.numbered for one in facts.paragraphs):
        return []
    earlier = queries.unfinished_before(session, facts.body_id, facts.held_on, facts.starts_at)
    return out_of_order(earlier)


def fingerprint(session: Session, facts: MinutesFacts) -> str:
    """Return the fingerprint of the whole minutes, as they would be frozen now."""
    return fingerprint_of(access.whole_context(session, facts))


def fingerprint_of(context: Mapping[str, Any]) -> str:
    """Return a mark of what would be frozen, so that nobody freezes an unread text."""
    return hashlib.sha256(json.dumps(context, sort_keys=True).encode()).hexdigest()


def not_in_word(session: Session, facts: MinutesFacts) -> list[str]:
    """Return what stands in the §§ on the page, and not in the Word document that is signed."""
    context = access.whole_context(session, facts)
    return documents.lacking(session, PROTOKOLL, context, among=context["paragrafer"])


def freeze(
    session: Session,
    *,
    actor: Actor | None,
    meeting: HasIdentity,
    version: str | None = None,
    without_unsaved: bool = False,
    without_left_out: bool = False,
) -> MinutesVersion:
    """Give the §§ their numbers and freeze the minutes as a document for the signers.

    ``version`` is the fingerprint of what was read; None trusts the present text. Safe to run
    again: minutes that are frozen already are returned as they are. ``without_unsaved`` says that
    what somebody has written and not saved is to be left out, ``without_left_out`` the same of what
    the office's own template leaves out.

    Raises:
        DomainError: ``freeze.incomplete`` with every reason (rule K6), ``freeze.changed``,
            ``freeze.not_drafting``, ``freeze.unsaved`` with the names, ``freeze.left_out``.
    """
    held = access.locked_meeting(session, meeting.id)
    frozen = queries.current_version(session, held.id)
    if frozen is not None:
        return frozen
    if held.state is not MeetingState.MINUTES_DRAFTING:
        raise DomainError("freeze.not_drafting")
    facts = queries.minutes_whole(session, held.id)
    _check(session, facts, version)
    names = {one.written_by for one in queries.unsaved(session, held.id)}
    if names and not without_unsaved:
        raise DomainError(
            "freeze.unsaved", field="without_unsaved", names=" och ".join(sorted(names))
        )
    if not without_left_out and not_in_word(session, facts):
        raise DomainError("freeze.left_out", field="without_left_out")
    give_numbers(session, held)
    facts = queries.minutes_whole(session, held.id)
    made = _add_whole(session, actor, facts)
    content = f"Protokoll {facts.span}, låst för justering"
    register_version(session, actor, facts.case_id, made, content)
    meeting_services.step(
        session,
        actor=actor,
        meeting=held,
        event=MeetingEvent.FREEZE,
        sentence=f"låste protokollet {facts.span}",
    )
    access.frozen(session, actor, made)
    return made


def _check(session: Session, facts: MinutesFacts, version: str | None) -> None:
    found = stops(missing(session, facts))
    if found:
        raise DomainError("freeze.incomplete", reasons=[problem.sentence for problem in found])
    if version is not None and version != fingerprint(session, facts):
        raise DomainError("freeze.changed")


def _add_whole(session: Session, actor: Actor | None, facts: MinutesFacts) -> MinutesVersion:
    made = add_version(
        session,
        actor,
        PROTOKOLL,
        access.whole_context(session, facts),
        filename=f"protokoll-{occasion.address_of(facts.held_on)}.docx",
        signed_by=signers(facts),
        meeting_id=facts.meeting_id,
    )
    sentence = f"låste protokollet {facts.span}, version {made.number}"
    access.note(session, actor, made, "frozen", sentence, sha256=made.sha256)
    return made


def give_numbers(session: Session, meeting: Meeting, *, upto: Paragraph | None = None) -> None:
    """Take numbers for the §§ that have none; those that have keep theirs (rule NUM).

    ``upto`` is the last § that gets one; None numbers them all. The meeting is locked by the
    caller.
    """
    rows = queries.unnumbered(session, meeting.id)
    if upto is not None:
        rows = [row for row in rows if (row.position, row.id) <= (upto.position, upto.id)]
    if not rows:
        return
    series = series_of(meeting.body_id, meeting.held_on.year)
    first = counters.take(session, counter_name(series), count=len(rows))
    for number, row in enumerate(rows, start=first):
        # Beside the version count: a number is no conflict for one who writes.
        session.execute(
            update(Paragraph).where(Paragraph.id == row.id).values(series=series, number=number)
        )
        session.refresh(row, ["series", "number"])


def add_version(
    session: Session,
    actor: Actor | None,
    kind: DocumentKind,
    context: Mapping[str, Any],
    *,
    filename: str,
    signed_by: Sequence[SignerFacts],
    meeting_id: int,
    paragraph_id: int | None = None,
) -> MinutesVersion:
    """Make the document to sign, as the next version of the whole minutes or of one §."""
    earlier = queries.versions(session, meeting_id, paragraph_id)
    after = earlier[-1].file_version if earlier else None
    file_version = documents.make(
        session, kind, context, actor=actor, filename=filename, after=after
    )
    made = MinutesVersion(
        meeting_id=meeting_id,
        paragraph_id=paragraph_id,
        number=len(earlier) + 1,
        file_version_id=file_version.id,
        sha256=file_version.sha256,
        frozen_at=clock.now(),
        frozen_by=actor.name if actor else history.SYSTEM,
        signers=[
            Signer(person_id=one.person_id, role=one.role, name=one.name) for one in signed_by
        ],
    )
    session.add(made)
    return made


def register_version(
    session: Session, actor: Actor | None, case_id: int, version: MinutesVersion, content: str
) -> None:
    """Register the document of a version in the meeting's case."""
    registry.register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=content,
        file_version_ids=[version.file_version_id],
    )


def void(version: MinutesVersion, reason: str) -> None:
    """Void a version with its signatures; refused without a reason (rule UNL)."""
    if not reason.strip():
        raise DomainError("unlock.no_reason", field="reason")
    version.voided_at, version.void_reason = clock.now(), reason.strip()


def unlock(
    session: Session, *, actor: Actor | None, meeting: HasIdentity, reason: str
) -> MinutesVersion:
    """Void the frozen version with the signatures given, so that it can be written again (UNL).

    Raises:
        DomainError: ``unlock.no_reason`` on ``reason``, ``unlock.not_frozen``,
            ``unlock.attested`` when everybody has signed.
    """
    held = access.locked_meeting(session, meeting.id)
    frozen = queries.current_version(session, held.id)
    if frozen is None:
        raise DomainError("unlock.not_frozen")
    if held.state is not MeetingState.FROZEN:
        raise DomainError("unlock.attested")
    void(frozen, reason)
    meeting_services.step(
        session,
        actor=actor,
        meeting=held,
        event=MeetingEvent.UNLOCK,
        sentence=f"låste upp protokollet: {reason.strip()}",
        note_text=reason.strip(),
    )
    access.unlocked(session, actor, frozen)
    return frozen


def render_minutes(session: Session, day: date, _paragraph: int | None) -> RenderedFile:
    """Return the minutes of a day for the command line: as frozen, or as they would be now."""
    meeting = meetings.meeting_on(session, day)
    frozen = queries.current_version(session, meeting.id)
    filename = f"protokoll-{day.isoformat()}.docx"
    if frozen is not None:
        content = documents.content(frozen.file_version)
        return RenderedFile(filename, Rendered(content, frozen.sha256, ()))
    facts = queries.minutes_whole(session, meeting.id)
    rendered = documents.fill(session, PROTOKOLL, access.whole_context(session, facts))
    return RenderedFile(f"utkast-{filename}", rendered)


def paragraph_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the series of §§ of every body that exists in a year (rule NUM)."""
    charter = association.charter(session)
    return [
        NumberSeries(
            counter_name(series_of(body.id, year)),
            Numbered.PARAGRAPHS,
            f"Nästa § för {body.name}",
            partial(label, charter.pattern_of(body.id, year), year=year),
        )
        for body in association.bodies(session, date(year, 1, 1))
    ]
