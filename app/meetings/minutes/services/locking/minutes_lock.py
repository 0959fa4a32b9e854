"""Freezing and unlocking the minutes, or one § by itself before them (NUM, K6, UNL, IMM).

Begin with ``freeze_minutes``. Above it are the lists of problems that it checks, and below it unlocking.
"""

import hashlib
import json
from collections.abc import Mapping, Sequence
from datetime import date
from functools import partial
from typing import TYPE_CHECKING, Any

from sqlalchemy import case, update
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.organisation.queries import settings as settings_queries
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.kinds import OMEDELBAR_JUSTERING, PROTOKOLL, DocumentKind
from app.documents.word import Rendered
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters
from app.kernel.database.audit_log import HasIdentity
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.minutes import queries
from app.meetings.minutes.documents import build_minutes_context
from app.meetings.minutes.domain.attendance import seat_checks
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.lifecycle import adjournment_days
from app.meetings.minutes.domain.locking import freeze_checks
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes
from app.meetings.minutes.domain.signatures import immediate_attestation
from app.meetings.minutes.domain.signatures.signers import SignerFacts, list_signers
from app.meetings.minutes.domain.signatures.substitute_signers import check_stand_ins
from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity, counter_name, format_label, series_of
from app.meetings.minutes.models import MinutesVersion, Paragraph, Signer
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.queries.annex_references import warn_of_references
from app.meetings.minutes.queries.frozen_versions import list_items_left_out, list_unnumbered_paragraphs, list_versions
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance import roster
from app.meetings.minutes.services.decision import rulings
from app.meetings.minutes.services.decision.budget_warnings import warn_of_frame
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, store_decision
from app.meetings.minutes.services.decision.outside_decision_warnings import (
    warn_of_changed_proposal,
    warn_of_decisions_between,
)
from app.meetings.minutes.services.decision.postponed_matters import warn_of_moved_meeting
from app.meetings.minutes.services.paragraphs import reported_records
from app.meetings.minutes.services.paragraphs.case_links import warn_of_named_cases
from app.meetings.minutes.services.signatures import attestation, officers
from app.meetings.review import notifications as review_notifications

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def list_freezing_problems(
    session: Session, facts: MinutesFacts, only: Sequence[ParagraphFacts] | None = None
) -> list[Problem]:
    """Return all problems to fix or consider before the minutes are frozen (rule K6).

    The checks that ask other packages can be limited to ``only`` some §§. The search for the names of all
    applications and grants is then left until the minutes are frozen.
    """
    paragraphs = facts.paragraphs if only is None else only
    searched = facts.paragraphs if only is None else ()
    return [
        *_run_blocking_checks(session, facts, paragraphs),
        *_warn_of_effects(session, facts, paragraphs),
        *(problem for paragraph in searched for problem in warn_of_named_cases(session, facts, paragraph)),
        *warn_of_references(session, facts, facts.paragraphs),
        *(reported_records.warn_of_bullets(session, facts) if only is None else ()),
    ]


def _run_blocking_checks(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    """Run every check that can stop the freezing. Some of them also warn."""
    return [
        *freeze_checks.freezing_problems(facts, list_items_left_out(session, facts.meeting_id)),
        *check_stand_ins(facts),
        *_check_seats(session, facts, facts.paragraphs),
        *_effect_problems(session, facts, paragraphs),
        *immediate_attestation.check_immediate_paragraphs(facts, access.map_immediate_differences(session, facts)),
    ]


def list_immediate_problems(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Problem]:
    """Return what is missing before one § can be frozen by itself (rule IMM)."""
    references = warn_of_references(session, facts, [paragraph])
    return [
        *immediate_attestation.immediate_problems(facts, paragraph),
        *(problem for problem in _check_seats(session, facts, [paragraph]) if problem.position == paragraph.place),
        *_effect_problems(session, facts, [paragraph]),
        *_warn_of_effects(session, facts, [paragraph]),
        *warn_of_named_cases(session, facts, paragraph),
        *references,
    ]


def _check_seats(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    seats = roster.list_body_seats(session, facts.body_id)
    seated = {each.resumes_on: seat_checks.collect_seated_ids(seats, each.resumes_on) for each in facts.day_breaks}
    return [*seat_checks.check_quorum(facts, paragraphs, seats), *adjournment_days.check_seats(facts, seated)]


def _effect_problems(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    """List problems where a §'s effect on its matter may differ from its text (rule DEC)."""
    places = {paragraph.place for paragraph in paragraphs if paragraph.immediate_version is None}
    hook_findings = (problem for hook_problems in access.lock_checks(session, facts) for problem in hook_problems)
    return [
        *(problem for paragraph in paragraphs for problem in rulings.list_ruling_problems(session, facts, paragraph)),
        *(problem for problem in hook_findings if problem.position in places),
    ]


def _warn_of_effects(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    return [
        *warn_of_frame(session, facts, *paragraphs),
        *(problem for paragraph in paragraphs for problem in warn_of_moved_meeting(session, facts, paragraph)),
        *(problem for paragraph in paragraphs for problem in warn_of_decisions_between(session, facts, paragraph)),
        *(problem for paragraph in paragraphs for problem in warn_of_changed_proposal(session, facts, paragraph)),
    ]


def warn_of_earlier_meetings(session: Session, facts: MinutesFacts) -> list[Problem]:
    """Return warnings about unfinished earlier meetings, unless all §§ here are numbered."""
    if all(paragraph.numbered for paragraph in facts.paragraphs):
        return []
    earlier = draft_rows.list_unfinished_before(session, facts.body_id, facts.held_on, facts.starts_at)
    return freeze_checks.check_earlier_meetings(earlier)


def warn_of_seats(session: Session, facts: MinutesFacts) -> list[Problem]:
    """Warn of the changes of seats that the roster could not follow by itself (rule F11)."""
    sentences = " ".join(change.sentence for change in roster.list_seat_changes(session, facts))
    text = f"{sentences} Uppdatera närvarolistan, eller rätta uppdraget under Förbundet."
    return [Problem("freeze.unseated", None, text, FixLocation.ATTENDANCE, Severity.WARNING)] if sentences else []


def build_context_for_comparing(session: Session, facts: MinutesFacts, version: MinutesVersion) -> Mapping[str, Any]:
    """Return the data that a locked version would get if it were unlocked and locked again."""
    if version.paragraph_id is None:
        return access.build_current_context(session, facts)
    context = build_minutes_context(facts, organisation.get_association(session))
    return immediate_attestation.build_immediate_context(facts, facts.by_id(version.paragraph_id), context)


def compute_fingerprint(session: Session, facts: MinutesFacts) -> str:
    """Return the fingerprint of the whole minutes, as they would be frozen now."""
    return hash_context(access.build_current_context(session, facts))


def hash_context(context: Mapping[str, Any]) -> str:
    """Hash a document's context, so that nobody freezes a text that they have not read."""
    return hashlib.sha256(json.dumps(context, sort_keys=True).encode()).hexdigest()


def list_texts_missing_from_word(session: Session, facts: MinutesFacts, context: Mapping[str, Any]) -> list[str]:
    """Return the texts of the §§, and on who signs for whom, that the Word template leaves out."""
    stand_in_titles = [signer.title for signer in list_signers(facts) if signer.replaced]
    return files.list_omitted_texts(session, PROTOKOLL, context, among=[context["paragrafer"], *stand_in_titles])


def freeze_minutes(
    session: Session,
    *,
    actor: Actor | None,
    meeting: HasIdentity,
    version: str | None = None,
    without_unsaved: bool = False,
    without_left_out: bool = False,
    is_transcript: bool = False,
) -> MinutesVersion:
    """Number the §§, freeze and register the minutes, and e-mail the signers.

    ``version`` is the fingerprint of the text that was read; None trusts the present text. Safe to
    run again: minutes that are frozen already are returned as they are. ``without_unsaved`` accepts
    leaving out text that somebody has not saved, and ``without_left_out`` text that the office's
    own template omits. ``is_transcript`` says that the text is retyped from minutes that are already signed.

    Raises:
        DomainError: ``freeze.incomplete`` with every reason (rule K6), ``freeze.changed``,
            ``freeze.not_drafting``, ``freeze.unsaved`` with the names, ``freeze.left_out``.
    """
    locked_meeting = access.lock_and_refresh_meeting(session, meeting.id)
    current = queries.find_current_version(session, locked_meeting.id)
    if current is not None:
        return current
    if locked_meeting.state is not MeetingState.MINUTES_DRAFTING:
        raise DomainError("freeze.not_drafting")
    facts = queries.load_minutes(session, locked_meeting.id)
    context = access.build_current_context(session, facts)
    _require_complete_and_unchanged("freeze", _run_blocking_checks(session, facts, facts.paragraphs), version, context)
    unsaved_texts = queries.list_unsaved_texts(session, locked_meeting.id)
    unsaved_authors = {unsaved_text.written_by for unsaved_text in unsaved_texts}
    if unsaved_authors and not without_unsaved:
        raise DomainError("freeze.unsaved", field="without_unsaved", names=" och ".join(sorted(unsaved_authors)))
    if not without_left_out and list_texts_missing_from_word(session, facts, context):
        raise DomainError("freeze.left_out", field="without_left_out")
    _assign_numbers(session, locked_meeting)
    for paragraph in facts.paragraphs:
        if paragraph.immediate_version is None:  # the others were frozen by themselves
            _pin_wording(session, paragraph)
            _note_no_ruling(session, paragraph)
    facts = queries.load_minutes(session, locked_meeting.id)
    new_version = _add_full_version(session, actor, facts, is_transcript=is_transcript)
    content = f"Protokoll {facts.span}, {'avskrift' if is_transcript else 'låst för justering'}"
    _register_version(session, actor, facts.case_id, new_version, content)
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=locked_meeting,
        event=MeetingEvent.FREEZE,
        sentence=f"låste protokollet {facts.span}",
    )
    review_notifications.queue_to_signers(session, actor, new_version)
    return new_version


def _require_complete_and_unchanged(
    code_prefix: str, problems: list[Problem], read_fingerprint: str | None, context: Mapping[str, Any], **details: Any
) -> None:
    """Refuse to freeze if there are blocking problems, or the text changed since it was read."""
    if reasons := [problem.sentence for problem in freeze_checks.filter_blocking(problems)]:
        raise DomainError(f"{code_prefix}.incomplete", reasons=reasons, **details)
    if read_fingerprint is not None and read_fingerprint != hash_context(context):
        raise DomainError(f"{code_prefix}.changed")


def _add_full_version(
    session: Session, actor: Actor | None, facts: MinutesFacts, *, is_transcript: bool
) -> MinutesVersion:
    """Render and store the whole minutes as the next version to sign, and log it."""
    new_version = _add_version(
        session,
        actor,
        PROTOKOLL,
        access.build_current_context(session, facts),
        filename=f"protokoll-{days.date_slug(facts.held_on)}.docx",
        signed_by=list_signers(facts),
        meeting_id=facts.meeting_id,
        is_transcript=is_transcript,
    )
    sentence = f"låste protokollet {facts.span}, version {new_version.number}"
    access.record_audit(session, actor, new_version, "frozen", sentence, sha256=new_version.sha256)
    return new_version


def _assign_numbers(session: Session, meeting: Meeting, *, upto: Paragraph | None = None) -> None:
    """Allocate numbers to the §§ that have none; existing numbers are kept (rule NUM).

    ``upto`` is the last § that gets one; None numbers them all. The meeting is locked by the
    caller.
    """
    rows = list_unnumbered_paragraphs(session, meeting.id)
    if upto is not None:
        rows = [row for row in rows if (row.position, row.id) <= (upto.position, upto.id)]
    if not rows:
        return
    series = series_of(meeting.body_id, meeting.held_on.year)
    first = counters.allocate(session, counter_name(series), count=len(rows))
    numbers = {row.id: number for number, row in enumerate(rows, start=first)}
    # Without bumping the version: getting a number is no edit conflict.
    numbering = update(Paragraph).where(Paragraph.id.in_(numbers))
    session.execute(numbering.values(series=series, number=case(numbers, value=Paragraph.id)))


def _pin_wording(session: Session, paragraph: ParagraphFacts) -> None:
    """Mark a § as frozen with today's wording, so that it prints the same later. Its version is not bumped.

    ``names_sides`` selects today's sentences about motions. A § without it keeps those of the release that froze it.
    """
    if paragraph.deliberation.motions:
        session.execute(update(Paragraph).where(Paragraph.id == paragraph.id).values(names_sides=True))


def _note_no_ruling(session: Session, paragraph: ParagraphFacts) -> None:
    """Record that an untouched § decides nothing, if its document is not yet up for decision (rule DEC).

    Example: the board only hears about the budget. A § without a draft counts as an earlier release's plain text, so
    two people could later enter it as the decision that adopts the finished budget. Storing its draft, which has no
    ruling, prevents that.
    """
    if paragraph.stored_draft or paragraph.case_id is None:
        return
    matter = register_hooks.find_matter(session, paragraph.case_id)
    if matter is None or matter.accepts_ruling:
        return
    is_document = register_hooks.find_funding_case(session, paragraph.case_id) is None  # and not an application
    if is_document:
        session.execute(update(Paragraph).where(Paragraph.id == paragraph.id).values(draft=paragraph.draft.to_json()))


def _add_version(
    session: Session,
    actor: Actor | None,
    kind: DocumentKind,
    context: Mapping[str, Any],
    *,
    filename: str,
    signed_by: Sequence[SignerFacts],
    meeting_id: int,
    paragraph_id: int | None = None,
    is_transcript: bool = False,
) -> MinutesVersion:
    """Make the document to sign, as the next version of the whole minutes or of one §."""
    earlier_versions = list_versions(session, meeting_id, paragraph_id)
    previous_file = earlier_versions[-1].file_version if earlier_versions else None
    file_version = files.render_and_store(session, kind, context, actor=actor, filename=filename, after=previous_file)
    new_version = MinutesVersion(
        meeting_id=meeting_id,
        paragraph_id=paragraph_id,
        number=len(earlier_versions) + 1,
        file_version_id=file_version.id,
        sha256=file_version.sha256,
        frozen_at=clock.now(),
        frozen_by=actor.name if actor else audit_log.SYSTEM_NAME,
        is_transcript=is_transcript,
        signers=[
            Signer(
                person_id=signer.person_id,
                role=signer.role,
                name=signer.name,
                replaced_name=signer.replaced_name,
                replaced_because=signer.replaced_because,
            )
            for signer in signed_by
        ],
    )
    session.add(new_version)
    return new_version


def _register_version(
    session: Session, actor: Actor | None, case_id: int, version: MinutesVersion, content: str
) -> None:
    """Register the document of a version in the meeting's case."""
    register_records.register_record(
        session, actor=actor, case_id=case_id, content=content, file_version_ids=[version.file_version_id]
    )


def _void_version(version: MinutesVersion, reason: str) -> None:
    """Void a version with its signatures; refused without a reason (rule UNL)."""
    if not reason.strip():
        raise DomainError("unlock.no_reason", field="reason")
    version.voided_at, version.void_reason = clock.now(), reason.strip()


def unlock_minutes(session: Session, *, actor: Actor | None, meeting: HasIdentity, reason: str) -> MinutesVersion:
    """Void the frozen version and its signatures, so that the minutes can be edited (UNL).

    Raises:
        DomainError: ``unlock.no_reason`` on ``reason``, ``unlock.not_frozen``,
            ``unlock.attested`` when everybody has signed.
    """
    locked_meeting = access.lock_and_refresh_meeting(session, meeting.id)
    current = queries.find_current_version(session, locked_meeting.id)
    if current is None:
        raise DomainError("unlock.not_frozen")
    if locked_meeting.state is not MeetingState.FROZEN:
        raise DomainError("unlock.attested")
    _void_version(current, reason)
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=locked_meeting,
        event=MeetingEvent.UNLOCK,
        sentence=f"låste upp protokollet: {reason.strip()}",
        note_text=reason.strip(),
    )
    access.unlocked(session, actor, current)
    session.flush()
    roster.follow_seats(session, actor)  # they may have been corrected meanwhile
    officers.follow_names(session, actor, {signer.person_id: signer.name for signer in current.signers})
    return current


def render_minutes(session: Session, day: date, _paragraph: int | None) -> files.RenderedFile:
    """Return the minutes of a day for the command line: as frozen, or as they would be now."""
    meeting = agenda_queries.get_meeting_on(session, day)
    frozen = queries.find_current_version(session, meeting.id)
    filename = f"protokoll-{day.isoformat()}.docx"
    if frozen is not None:
        content = files.read_content(frozen.file_version)
        return files.RenderedFile(filename, Rendered(content, frozen.sha256, ()))
    facts = queries.load_minutes(session, meeting.id)
    rendered = files.render_document(session, PROTOKOLL, access.build_current_context(session, facts))
    return files.RenderedFile(f"utkast-{filename}", rendered)


def list_paragraph_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the series of §§ of every body that exists in a year (rule NUM)."""
    charter = settings_queries.get_charter(session)
    return [
        NumberSeries(
            counter_name(series_of(body.id, year)),
            Numbered.PARAGRAPHS,
            f"Nästa § för {body.name}",
            partial(format_label, charter.get_paragraph_pattern(body.id, year), year=year),
        )
        for body in organisation.list_bodies(session, date(year, 1, 1))
    ]


def build_current_immediate_context(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Return the data of the document of a § attested at once, as it would be frozen now."""
    return immediate_attestation.build_immediate_context(facts, paragraph, access.build_current_context(session, facts))


def freeze_immediate(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, version: str | None = None
) -> MinutesVersion:
    """Freeze and register one § by itself, and e-mail its signers (rules IMM, ATT).

    ``version`` is the fingerprint of what was read; None trusts the present text. Safe to run
    again: a § that is frozen already is returned as it is.

    Raises:
        DomainError: ``immediate.incomplete`` with every reason, ``immediate.changed``;
            ``minutes.not_open``.
    """
    agenda_queries.lock_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    paragraph = access.get_meeting_paragraph(session, meeting, paragraph_id)
    current = queries.find_current_version(session, meeting.id, paragraph.id)
    if current is not None:
        return current
    facts = queries.load_minutes(session, meeting.id)
    paragraph_facts = facts.by_id(paragraph.id)
    context = build_current_immediate_context(session, facts, paragraph_facts)
    _require_complete_and_unchanged(
        "immediate",
        list_immediate_problems(session, facts, paragraph_facts),
        version,
        context,
        label=paragraph_facts.label,
    )
    files.require_whole_template(session, OMEDELBAR_JUSTERING, context)
    _pin_wording(session, paragraph_facts)
    _note_no_ruling(session, paragraph_facts)
    new_version = _add_version(
        session,
        actor,
        OMEDELBAR_JUSTERING,
        context,
        filename=f"omedelbart-justerad-{days.date_slug(facts.held_on)}-p{paragraph_facts.number}.docx",
        signed_by=immediate_attestation.list_paragraph_signers(facts, paragraph_facts.place),
        meeting_id=meeting.id,
        paragraph_id=paragraph_facts.id,
    )
    sentence = f"låste {paragraph_facts.label} för omedelbar justering, version {new_version.number}"
    access.record_audit(session, actor, paragraph, "frozen_at_once", sentence, sha256=new_version.sha256)
    _register_version(session, actor, facts.case_id, new_version, f"Omedelbart justerad {paragraph_facts.label}, låst")
    review_notifications.queue_to_signers(session, actor, new_version)
    return new_version


def unlock_immediate(
    session: Session, *, actor: Actor | None, meeting: HasIdentity, paragraph_id: int, reason: str
) -> MinutesVersion:
    """Void a §'s frozen version and its signatures, so that it can be edited again (UNL).

    Raises:
        DomainError: ``unlock.no_reason`` on ``reason``, ``immediate.not_frozen``,
            ``immediate.attested`` when everybody has signed.
    """
    agenda_queries.lock_meeting(session, meeting.id)
    current = queries.find_current_version(session, meeting.id, paragraph_id)
    if current is None:
        raise DomainError("immediate.not_frozen")
    paragraph = queries.load_minutes(session, meeting.id).by_id(paragraph_id)
    if not current.waiting:
        raise access.build_frozen_error(paragraph)
    _void_version(current, reason)
    sentence = f"låste upp {paragraph.label}, som skulle justeras omedelbart: {reason.strip()}"
    access.record_audit(session, actor, session.get_one(Paragraph, paragraph.id), "unlocked_at_once", sentence)
    access.unlocked(session, actor, current)
    return current


def on_attested_immediately(session: Session, actor: Actor | None, attested_minutes: AttestedMinutes) -> None:
    """Register a fully signed § and record its decision in its case at once (rule IMM).

    It is skipped when the whole minutes are attested, so it is recorded only once.
    """
    version = queries.get_version(session, attested_minutes.version_id)
    facts = queries.load_minutes(session, attested_minutes.meeting_id)
    paragraph = session.get_one(Paragraph, version.paragraph_id)
    paragraph_facts = facts.by_id(paragraph.id)
    sentence = f"justerade sist. {paragraph_facts.label} är omedelbart justerad"
    access.record_audit(session, actor, paragraph, "attested_at_once", sentence, sha256=version.sha256)
    content = f"Omedelbart justerad {paragraph_facts.label}, justerad"
    _register_version(session, actor, facts.case_id, version, content)
    attestation.record_decision(session, actor, facts, paragraph_facts, version)
    agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=paragraph_facts.case_id)


def declare_immediate(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Declare a § attested at once, and number it and those before it (rules IMM, NUM).

    Its att-sats is added. Numbering the earlier §§ keeps the meeting's numbers in order; later ones
    continue from there. None of the numbered §§ can be moved or removed after that.

    Raises:
        DomainError: ``immediate.no_decision``, ``immediate.no_quorum`` (rule F13);
            ``minutes.not_open``.
    """
    # so that two writers cannot allocate numbers at once
    agenda_queries.lock_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    paragraph = access.get_editable_paragraph(session, meeting, paragraph_id)
    session.refresh(paragraph)
    facts = queries.load_minutes(session, meeting.id)
    paragraph_facts = facts.by_id(paragraph.id)
    if not paragraph_facts.clauses:
        raise DomainError("immediate.no_decision")
    if not facts.table.quorum(paragraph_facts.place).reached:
        raise DomainError("immediate.no_quorum", body=facts.body_name)
    _assign_numbers(session, meeting, upto=paragraph)
    paragraph.at_once = True
    store_decision(session, paragraph, paragraph_facts.draft)
    sentence = f"angav att paragrafen justeras omedelbart; den fick nummer {paragraph.number}"
    access.record_audit(session, actor, paragraph, "at_once", sentence)
    return paragraph


def revoke_immediate(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Let a § be attested with the others after all; a number that was given stays (rule NUM).

    Raises:
        DomainError: ``minutes.not_open``.
    """
    paragraph, _, stored = lock_decision_for_edit(session, meeting, paragraph_id)
    if not paragraph.at_once:
        return paragraph
    paragraph.at_once = False
    store_decision(session, paragraph, stored.draft)
    sentence = "angav att paragrafen justeras med de andra"
    access.record_audit(session, actor, paragraph, "with_the_others", sentence)
    return paragraph
