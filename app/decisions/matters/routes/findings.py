"""The office's pages and tasks for what the audit of decisions has found."""

from collections.abc import Iterable
from datetime import date

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.association.register.services.hooks import find_funding_case
from app.decisions.assignments import queries as assignments
from app.decisions.matters.domain import REVIEW_FINDINGS, FindingKind
from app.decisions.matters.forms import CloseFindingsForm
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.queries import findings as queries
from app.decisions.matters.queries import list_signed
from app.decisions.matters.services import audit, late_rulings, missing_rulings
from app.decisions.matters.services.matter import find_matter
from app.decisions.notice_board.services import last_day
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections.services import notes as corrections
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import label_to_anchor
from app.meetings.minutes.queries.frozen_versions import find_frozen_row

pages = Blueprint("findings", __name__, url_prefix="/sammantraden/beslut/kontroll")


def _group_by_paragraph(rows: Iterable[DecisionFinding]) -> list[list[DecisionFinding]]:
    """Group findings by case, § and time of closing."""
    groups: dict[object, list[DecisionFinding]] = {}
    for row in rows:
        groups.setdefault((row.case_id, row.paragraph_id, row.closed_at), []).append(row)
    return list(groups.values())


@pages.get("")
@requires(REVIEW_FINDINGS)
def index() -> ViewResponse:
    """List the open and the closed findings, grouped by §."""
    session = db.session()
    return render_template(
        "decisions/matters/findings.html",
        open_groups=_group_by_paragraph(queries.list_open(session)),
        closed_groups=_group_by_paragraph(queries.list_closed(session)),
    )


@pages.post("")
@requires(REVIEW_FINDINGS)
def check() -> ViewResponse:
    """Audit all decisions now and store the findings."""
    with db.transaction() as session:
        audit.store_findings(session, audit.list_findings(session))
    return flash_and_redirect("Besluten är kontrollerade.", "findings.index")


@pages.route("/<key>", methods=GET_POST)
@requires(REVIEW_FINDINGS)
def review(key: str) -> ViewResponse:
    """Show the findings about one § beside what is in effect, and close them with a note."""
    session = db.session()
    try:
        rows = queries.list_related(session, key)
    except NotFound:
        return flash_and_redirect("Anmärkningen finns inte längre.", "findings.index")
    first, open_rows = rows[0], [row for row in rows if not row.closed_at]
    form = CloseFindingsForm()
    if form.run_on_submit(audit.close_findings, key=key):
        return flash_and_redirect("Kontrollen av beslutet är avslutad.", "findings.index")
    form.shown.data = " ".join(row.key for row in open_rows)
    matter = find_matter(session, first.case_id)
    candidates = list_signed(session, matter.case_id) if matter else []
    signed = next((candidate for candidate in candidates if candidate.paragraph_id == first.paragraph_id), None)
    effects = matter.list_effects() if matter else []
    paragraph_effects = [candidate for candidate in effects if signed and candidate.record_id == signed.record_id]
    paragraph = queries.find_paragraph(session, first)
    return form.render(
        "decisions/matters/finding.html",
        finding=first,
        open_rows=open_rows,
        closed_groups=_group_by_paragraph(row for row in rows if row.closed_at),
        matter=matter,
        signed=signed,
        paragraph=paragraph,
        notice_day=queries.find_meeting_day(session, first) if first.invariant == last_day.INVARIANT else None,
        frozen=find_frozen_row(session, first.paragraph_id),
        corrections=corrections.list_paragraph_notes(session, [first.paragraph_id or 0]),
        paragraph_url=paragraph and _build_url(session, paragraph.meeting_id, paragraph.number, signed),
        effect=next(iter(paragraph_effects or effects), None),
        obstacle=late_rulings.describe_obstacle(matter, signed) if matter and signed else "",
        funding_case=first.case_id and find_funding_case(session, first.case_id),
        waiting=late_rulings.find_waiting_change(session, first),
        linkable=next((row for row in open_rows if missing_rulings.can_link(session, row)), None),
        may_unlink=missing_rulings.can_unlink(session, first),
        assignments=assignments.list_for_paragraph(session, paragraph.id) if paragraph else [],
    )


@pages.post("/<key>/oppna")
@requires(REVIEW_FINDINGS)
def reopen(key: str) -> ViewResponse:
    """Take back the closing of a finding."""
    try:
        with db.transaction() as session:
            audit.reopen_findings(session, actor=require_actor(), key=key)
    except NotFound:
        return flash_and_redirect("Anmärkningen finns inte längre.", "findings.index")
    return flash_and_redirect("Anmärkningen är öppen igen.", "findings.review", key=key)


@pages.post("/<key>/arende")
@requires(REVIEW_FINDINGS)
def link(key: str) -> ViewResponse:
    """Give a finding's signed § the finding's case, or take that back."""
    is_undone = request.form.get("do") == "unlink"
    service = missing_rulings.unlink_paragraph if is_undone else missing_rulings.link_paragraph
    try:
        with db.transaction() as session:
            service(session, actor=require_actor(), key=key)
    except NotFound:
        return flash_and_redirect("Anmärkningen finns inte längre.", "findings.index")
    audit.run_check()
    message = "Kopplingen är borttagen." if is_undone else "Paragrafen är registrerad i ärendet. Ange nu beslutet."
    return flash_and_redirect(message, "findings.review", key=key)


def _build_url(session: Session, meeting_id: int, number: int | None, signed: DecisionRecorded | None) -> str:
    meeting = agenda_queries.get_meeting(session, meeting_id)
    if meeting.state in WRITING_STATES and number:
        return url_for("minutes.immediate", day=meeting.day, number=number)
    place = label_to_anchor(signed.paragraph_label) if signed else None
    return url_for("minutes.read", day=meeting.day, _anchor=place)


def list_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List one task for each § with open findings. A violation is due at once, before more is paid or signed."""
    if not actor.may(REVIEW_FINDINGS):
        return []
    rows = queries.list_open(session)
    return [
        Task(
            ", ".join(filter(None, (f"Kontrollera beslutet: {first.title}", first.reference))),
            url_for("findings.review", key=first.key),
            due=today if any(row.kind is FindingKind.VIOLATION for row in (first, *others)) else None,
        )
        for first, *others in _group_by_paragraph(rows)
    ]
