"""Freezing the minutes, reading them as a page and as Word, extracts, the year's decisions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from functools import partial
from operator import itemgetter
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from flask import render_template, url_for

from app.association.accounts.services.send_check import check_before_send
from app.association.organisation import queries as organisation
from app.association.organisation.domain import Charter
from app.documents.files import domain
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import (
    ViewResponse,
    download,
    download_stored,
    flash_and_redirect,
    redirect_to,
)
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.minutes import policies, queries, routes, services
from app.meetings.minutes.documents import Context, dates_of, signed_context
from app.meetings.minutes.domain import outcomes, terms
from app.meetings.minutes.domain.freezing import UnlistedNumber, gaps, signers
from app.meetings.minutes.domain.terms import ParagraphNote, Weight, label
from app.meetings.minutes.forms import CloseAndFreezeForm, ExtractForm, FreezeForm
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.queries import frozen, writing
from app.meetings.minutes.queries.frozen import DecisionRow
from app.meetings.minutes.queries.treatments import list_confirmations
from app.meetings.minutes.routes.problems import listed as list_problems
from app.meetings.minutes.services import access, attestation, freezing
from app.meetings.minutes.services.closing import close_and_freeze
from app.meetings.minutes.services.writing import dismiss
from app.meetings.review import queries as review

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_IMMEDIATE = "omedelbart_justerad"
_CLAUSE = 160  # of an att-sats in the list of decisions
_EXTRACTS = "/<day:day>/utdrag"


@routes.pages.get("/<day:day>/protokoll")
@requires(policies.READ_MINUTES)
def read(day: date) -> ViewResponse:
    """Show the minutes as frozen, or the current draft to the people who write them."""
    meeting = routes.meeting_with_minutes(day, policies.READ_MINUTES)
    session, actor = db.session(), require_actor()
    version = queries.current_version(session, meeting.id)
    if version is None:
        context = access.whole_context(session, queries.minutes_whole(session, meeting.id))
    else:
        context = signed_context(version)
    return render_template(
        "meetings/minutes/read.html",
        meeting=meeting,
        version=version,
        d=context,
        may_freeze=version is None and actor.may(policies.FREEZE_MINUTES, meeting),
        may_extract=meeting.state in terms.ATTESTED and actor.may(policies.TAKE_EXTRACTS, meeting),
        attested=meeting.state in terms.ATTESTED,
        signs=version is not None and version.waits_for(actor.person_id),
        notes=_notes(meeting) if version else {},
        immediate=_attested_immediately(meeting, context),
        earlier=queries.voided_versions(session, meeting.id)
        if actor.may(policies.FREEZE_MINUTES, meeting)
        else [],
    )


def confirmations_to_sign(version: MinutesVersion | None) -> dict[int, str]:
    """Return the confirmations about free text by § number, until everybody has signed."""
    is_waiting = version is not None and version.voided_at is None and version.waiting
    return list_confirmations(db.session(), version.meeting_id) if version and is_waiting else {}


def _notes(meeting: Meeting) -> dict[int, tuple[ParagraphNote, ...]]:
    """Return the corrections made after attestation, by § number (UNL)."""
    session = db.session()
    numbers = {row.id: row.number or 0 for row in queries.paragraphs_of(session, meeting.id)}
    return {
        numbers[paragraph_id]: notes
        for paragraph_id, notes in access.notes_of(session, list(numbers)).items()
    }


def _attested_immediately(meeting: Meeting, context: Context) -> list[int]:
    """Return the numbers of the §§ whose separate attested document exists here (rule IMM)."""
    rows = cast("list[dict[str, Any]]", context["paragrafer"])
    said = {row["tal"] for row in rows if outcomes.OWN_DOCUMENT in row[_IMMEDIATE]}
    kept = queries.immediate_versions(db.session(), meeting.id) if said else ()
    return [number for one in kept if (number := one.paragraph_number) and number in said]


@routes.pages.get("/<day:day>/protokoll.docx")
@requires(policies.READ_MINUTES)
def word(day: date) -> ViewResponse:
    """Download the minutes as Word: signed, as frozen, or the current draft."""
    meeting = routes.meeting_with_minutes(day, policies.READ_MINUTES)
    session = db.session()
    if version := queries.current_version(session, meeting.id):
        file = access.file_to_read(session, version)
        return download(files.read_content(file), filename=file.filename, media_type=domain.DOCX)
    made = freezing.render_minutes(session, meeting.day, None)
    return download(made.rendered.content, filename=made.filename, media_type=domain.DOCX)


@routes.pages.get("/beslut")
@requires(policies.READ_DECISIONS)
def latest_decisions() -> ViewResponse:
    """Show the list of the newest year that has decisions."""
    years = frozen.decision_years(db.session(), attested_only=_attested_only())
    return decisions(max(years, default=clock.today().year))


@routes.pages.get("/beslut/<int(fixed_digits=4):year>")
@requires(policies.READ_DECISIONS)
def decisions(year: int) -> ViewResponse:
    """Show every § of the year with its decision (Beslutsförteckning)."""
    if not date.min.year < year <= date.max.year:
        raise NotFound
    session, attested_only = db.session(), _attested_only()
    # a committee's decisions are for its own members
    may = partial(require_actor().may, READ_MEETINGS)
    rows = [*filter(may, frozen.decisions(session, year=year, attested_only=attested_only))]
    missing = writing.unlisted_numbers(session, year=year, attested_only=attested_only)
    years = frozen.decision_years(session, attested_only=attested_only)
    whole = bool(url_if_allowed("registry.index"))
    before = (
        [*filter(may, legacy_minutes.decisions(session, year, whole=whole))]
        if years.get(year)
        else []
    )
    return render_template(
        "meetings/minutes/decisions.html",
        year=year,
        years=list(years),
        number=len(rows) + len(before),
        several=len({row.body_id for row in rows} | {row.body_id for row in before}) > 1,
        register=whole,
        rows=_listed(
            rows, before, [*filter(may, missing)], organisation.get_charter(session), year
        ),
    )


class _Listed(NamedTuple):
    """A row of the list of decisions: a §, or numbers that are missing and why (rule NUM)."""

    label: str
    row: DecisionRow | legacy_minutes.EarlierDecisionRow | None = None
    href: str = ""
    clauses: Sequence[str] = ()
    notes: Sequence[ParagraphNote] = ()
    reason: str = ""


def _listed(
    rows: Sequence[DecisionRow],
    before: Sequence[legacy_minutes.EarlierDecisionRow],
    missing: Sequence[UnlistedNumber],
    charter: Charter,
    year: int,
) -> list[_Listed]:
    """Build the rows of the list of decisions, with gaps in the numbering in their places."""
    notes = access.notes_of(db.session(), [row.paragraph_id for row in rows])
    minutes = {day: url_for("minutes.read", day=day) for day in {row.held_on for row in rows}}
    places = []
    for row in rows:
        name = label(charter.get_paragraph_pattern(row.body_id, year), row.number, row.held_on.year)
        href = f"{minutes[row.held_on]}#{terms.anchor(name)}"
        if row.immediate:
            href = url_for("minutes.immediate", day=row.held_on, number=row.number)
        clauses = [f"att {shorten(clause)}" for clause in row.clauses]
        listed = _Listed(name, row, href, clauses, notes.get(row.paragraph_id, ()))
        places.append(((row.body_id, row.number), listed))
    for one in before:  # their clauses have their own att
        href = url_for("earlier.read", minutes_id=one.minutes_id, _anchor=f"p{one.number}")
        listed = _Listed(f"§ {one.number}", one, href, [*map(shorten, one.clauses)])
        places.append(((one.body_id, one.number), listed))
    for gap in gaps([place for place, _ in places], missing):
        name = terms.span_label(
            charter.get_paragraph_pattern(gap.body_id, year), gap.first, gap.last, year
        )
        places.append(((gap.body_id, gap.first), _Listed(name, reason=gap.reason)))
    return [listed for _, listed in sorted(places, key=itemgetter(0))]


def _attested_only() -> bool:
    return not require_actor().may(policies.READ_UNATTESTED_DECISIONS)


def shorten(text: str) -> str:
    """Return the beginning of a long att-sats, cut between words."""
    if len(text) <= _CLAUSE:
        return text
    return text[:_CLAUSE].rsplit(" ", 1)[0].rstrip(" ,;:") + " …"


@routes.pages.get("/<day:day>/las")
@requires(policies.FREEZE_MINUTES)
def freeze(day: date) -> ViewResponse:
    """Show the page for freezing the minutes: their problems, or the freeze button."""
    meeting = routes.meeting_with_minutes(day, policies.FREEZE_MINUTES)
    if queries.current_version(db.session(), meeting.id) is not None:
        return redirect_to("signing.attestation", day=day)
    return _page(meeting, _build_freeze_form(meeting))


@routes.pages.post("/<day:day>/las")
@requires(policies.FREEZE_MINUTES)
def do_freeze(day: date) -> ViewResponse:
    """Freeze the minutes; a second click finds them frozen and changes nothing."""
    meeting = routes.meeting_with_minutes(day, policies.FREEZE_MINUTES)
    form = _build_freeze_form(meeting)
    service = close_and_freeze if isinstance(form, CloseAndFreezeForm) else freezing.freeze
    if form.run_on_submit(service, meeting=meeting):
        return flash_and_redirect(
            "Protokollet är låst och kan justeras.", "signing.attestation", day=day
        )
    return _page(meeting, form)


@routes.pages.post("/<day:day>/osparat/<int:number>")
@requires(policies.FREEZE_MINUTES)
def dismiss_unsaved(day: date, number: int) -> ViewResponse:
    """Discard a text that could not be saved and is no longer needed."""
    meeting = routes.meeting_with_minutes(day, policies.FREEZE_MINUTES)
    routes.do(dismiss, meeting, unsaved_id=number)
    return flash_and_redirect(
        "Texten är borttagen. Den finns kvar i händelserna.", "minutes.freeze", day=day
    )


def _build_freeze_form(meeting: Meeting) -> FreezeForm:
    """Return the freeze form; for a meeting in session it also asks for the closing time."""
    if meeting.state is not MeetingState.IN_SESSION:
        return FreezeForm()
    facts = queries.minutes_whole(db.session(), meeting.id)
    hours = facts.hours.until(clock.local_now())
    closed_on = hours.last_day if facts.planned.several_days else None
    return CloseAndFreezeForm(data={"closed_at": hours.ends_at, "closed_on": closed_on})


def _page(meeting: Meeting, form: FreezeForm) -> ViewResponse:
    session = db.session()
    facts = queries.minutes_whole(session, meeting.id)
    _association = organisation.get_association(session)  # held, so that it is loaded once
    problems = [*freezing.to_freeze_first(session, facts), *freezing.missing(session, facts)]
    problems += freezing.without_seat(session, facts)
    if isinstance(form, CloseAndFreezeForm):  # which asks for the time itself
        problems = [problem for problem in problems if problem.place is not terms.MendedAt.CLOSING]
    form.version.data = freezing.fingerprint(session, facts)
    return form.render(
        "meetings/minutes/freeze.html",
        meeting=meeting,
        facts=facts,
        errors=list_problems(meeting.day, problems, Weight.ERROR),
        warnings=list_problems(meeting.day, problems, Weight.WARNING),
        unsaved=queries.unsaved(session, meeting.id),
        left_out=freezing.not_in_word(session, facts),
        signers=[
            {"name": one.name, "note": terms.SIGNER_WORDS[one.role]} for one in signers(facts)
        ],
        dates=dates_of(facts),
        open_comments=sum(
            map(len, review.open_comments_by_paragraph(session, meeting.id).values())
        ),
        send_check=check_before_send(
            session, (signer.person_id for signer in signers(facts)), with_entry_links=True
        ),
    )


@routes.pages.get(_EXTRACTS)
@requires(policies.TAKE_EXTRACTS)
def extracts(day: date) -> ViewResponse:
    """Show the §§ to choose from and the extracts that have been taken."""
    meeting = _attested(day)
    return _extracts_page(meeting, _extract_form(meeting))


@routes.pages.get(f"{_EXTRACTS}/<int:number>")
@requires(policies.TAKE_EXTRACTS)
def extract(day: date, number: int) -> ViewResponse:
    """Show the extract of one § as it will read, with the button that makes it."""
    meeting = _attested(day)
    if number not in {row["tal"] for row in _paragraphs(meeting)}:
        raise NotFound
    _, context = services.extract_data(
        db.session(), actor=require_actor(), meeting=meeting, numbers=[number]
    )
    return render_template(
        "meetings/minutes/extract.html", meeting=meeting, number=number, d=context
    )


@routes.pages.post(_EXTRACTS)
@requires(policies.TAKE_EXTRACTS)
def make_extract(day: date) -> ViewResponse:
    """Make the extract as a Word document and register it."""
    meeting = _attested(day)
    form = _extract_form(meeting)
    if form.validate_on_submit() and (
        made := form.run_for_result(
            services.make_extract,
            actor=require_actor(),
            meeting=meeting,
            numbers=form.numbers.data or [],
        )
    ):
        sentence = f"Utdraget av {made.paragraphs} är klart och registrerat i diariet."
        return flash_and_redirect(sentence, "minutes.extracts", day=day)
    return _extracts_page(meeting, form)


@routes.pages.get(f"{_EXTRACTS}/fil/<int:extract_id>.docx")
@requires(policies.TAKE_EXTRACTS)
def extract_file(day: date, extract_id: int) -> ViewResponse:
    """Download an extract that has been made earlier."""
    meeting = _attested(day)
    taken = {one.id: one.file_version for one in frozen.extracts(db.session(), meeting.id)}
    return download_stored(db.or_404(taken.get(extract_id)))


def _attested(day: date) -> Meeting:
    """Return the meeting with attested minutes, or a § attested at once; 404 before (rule O5)."""
    meeting = routes.meeting_with_minutes(day, policies.TAKE_EXTRACTS)
    if not attestation.extractable(db.session(), meeting):
        raise NotFound
    return meeting


def _paragraphs(meeting: Meeting) -> list[dict[str, Any]]:
    versions = attestation.extractable(db.session(), meeting)
    return [row for one in versions for row in one.data["paragrafer"]]


def _extract_form(meeting: Meeting) -> ExtractForm:
    form, rows = ExtractForm(), _paragraphs(meeting)
    form.numbers.choices = [(row["tal"], f"{row['nummer']} {row['rubrik']}") for row in rows]
    return form


def _extracts_page(meeting: Meeting, form: ExtractForm) -> ViewResponse:
    return form.render(
        "meetings/minutes/extracts.html",
        meeting=meeting,
        taken=frozen.extracts(db.session(), meeting.id),
    )
