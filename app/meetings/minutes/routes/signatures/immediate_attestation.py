"""A § attested at once: its own page and document, freezing it, unlocking it (rules IMM, UNL)."""

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.charter import Charter
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.ui import long_date
from app.kernel.http.web import ViewResponse, download, download_stored, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.panels import Panel
from app.meetings.minutes import policies, queries, routes, services
from app.meetings.minutes.documents import build_signed_context
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking
from app.meetings.minutes.domain.signatures.immediate_attestation import list_paragraph_signers
from app.meetings.minutes.domain.terms import SignerRole, format_label
from app.meetings.minutes.forms import FreezeForm, UnlockParagraphForm
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.queries.frozen_versions import WaitingRow
from app.meetings.minutes.routes import pages
from app.meetings.minutes.routes.locking.margin_notes import build_subject, list_notes, require_answers
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_PAGE = "/<day:day>/paragraf/<int(max=999999):number>/omedelbar"
_RULE = "omedelbar justering"


@dataclass(frozen=True, slots=True)
class ImmediatePanel:
    """The editor's panel on a §'s immediate attestation."""

    label: str
    href: str
    version: MinutesVersion | None
    may_freeze: bool

    @property
    def row(self) -> dict[str, Any]:
        """Return the § as it was frozen."""
        rows = self.version.data["paragrafer"] if self.version else [{}]
        return dict(rows[0])

    @property
    def people(self) -> list[dict[str, str]]:
        """Return who signs, and whether they have."""
        return build_signer_rows(self.version) if self.version else []

    @property
    def done(self) -> bool:
        """Whether everybody has signed."""
        return self.version is not None and not self.version.waiting


def build_immediate_panel(session: Session, meeting: Meeting, paragraph: ParagraphFacts) -> ImmediatePanel | None:
    """Return the panel of a § that has been declared attested at once, else None."""
    if not paragraph.at_once:
        return None
    frozen = paragraph.immediate_version
    return ImmediatePanel(
        label=paragraph.label,
        href=url_for("minutes.immediate", day=meeting.day, number=paragraph.number),
        version=queries.get_version(session, frozen.version_id) if frozen else None,
        may_freeze=require_actor().may(policies.FREEZE_MINUTES, meeting),
    )


def build_signer_rows(version: MinutesVersion) -> list[dict[str, str]]:
    """Build a display row for each signer of a version, with the date if signed."""
    rows = []
    for signer, attestation in zip(version.signers, version.signatures, strict=True):
        verb = "Undertecknat" if signer.role is SignerRole.SECRETARY else "Justerat"
        state, kind = (f"{verb} {long_date(attestation.attested_on)}", "done") if attestation else ("Väntar", "coming")
        rows.append({"name": signer.name, "note": signer.title, "state": state, "kind": kind})
    return rows


def list_immediate_tasks(row: WaitingRow, actor: Actor, charter: Charter) -> list[Task]:
    """Return the user's task, if any, for a missing signature on a single § (rule IMM)."""
    paragraph_label = format_label(
        charter.get_paragraph_pattern(row.body_id, row.held_on.year), row.number or 0, row.held_on.year
    )
    subject = f"{paragraph_label} från den {long_date(row.held_on)}"
    href = url_for("signing.attestation", day=row.held_on, number=row.number)
    if row.person_id == actor.person_id:
        return [Task(f"Justera {subject} omedelbart", href, mine=True, act="Läs och justera")]
    if actor.may(policies.FREEZE_MINUTES):
        return [Task(f"{row.name} har inte justerat {subject}", href, rule=_RULE)]
    return []


def build_immediate_links_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's panel of §§ frozen by themselves, until the minutes are."""
    if meeting.state not in WRITING_STATES:
        return Panel()
    versions = queries.list_immediate_versions(session, meeting.id)
    links = []
    for version in versions:
        if actor.may(policies.READ_IMMEDIATE, version):
            frozen = version.data["paragrafer"][0]
            href = url_for("minutes.immediate", day=meeting.day, number=frozen["tal"])
            state, kind = ("Låst", "locked") if version.waiting else ("Justerad", "done")
            links.append(PanelLink(f"{frozen['nummer']} {frozen['rubrik']}", href, state=state, kind=kind))
    return Panel(heading="Omedelbar justering" if links else "", links=tuple(links))


def _load_immediate_paragraph(
    day: date, number: int
) -> tuple[Meeting, MinutesFacts, ParagraphFacts, MinutesVersion | None]:
    """Return the meeting, minutes, § and current version for an immediately attested §.

    404 when the § is not declared attested at once, or the user may not read it (rule O5).
    """
    session, actor = db.session(), require_actor()
    meeting = agenda_queries.get_meeting_on(session, day)
    facts = queries.load_minutes(session, meeting.id)
    paragraph = next((p for p in facts.paragraphs if p.numbered and p.number == number), None)
    if paragraph is None or not paragraph.at_once:
        raise NotFound
    version = queries.find_current_version(session, meeting.id, paragraph.id)
    may_draft = facts.writable and actor.may(policies.WRITE_MINUTES, meeting)
    if not (actor.may(policies.READ_IMMEDIATE, version) if version else may_draft):
        raise NotFound
    return meeting, facts, paragraph, version


@pages.get(_PAGE)
@requires(policies.READ_IMMEDIATE)
def immediate(day: date, number: int) -> ViewResponse:
    """Show an immediately attested § as its own document, with its problems or signers."""
    return _render_immediate_page(*_load_immediate_paragraph(day, number))


@pages.get(f"{_PAGE}.docx")
@requires(policies.READ_IMMEDIATE)
def immediate_word(day: date, number: int) -> ViewResponse:
    """Download an immediately attested § as a Word document: signed, or as frozen."""
    *_, version = _load_immediate_paragraph(day, number)
    file = access.get_display_file(db.session(), db.or_404(version))
    return download_stored(file, enclosures=files.list_corrections(db.session(), file.id))


@pages.post(_PAGE)
@requires(policies.FREEZE_MINUTES)
def freeze_immediate(day: date, number: int) -> ViewResponse:
    """Freeze the § by itself; a second click finds it frozen and changes nothing."""
    meeting, facts, paragraph, version = _load_immediate_paragraph(day, number)
    authorize(policies.FREEZE_MINUTES, meeting)
    form = FreezeForm()
    is_answered = form.validate_on_submit() and form.run_service(
        require_answers, meeting_id=meeting.id, paragraph_id=paragraph.id
    )
    if is_answered and form.run_service(
        minutes_lock.freeze_immediate,
        actor=require_actor(),
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=form.version.data or "",
    ):
        return flash_and_redirect(
            f"{paragraph.label} är låst och kan justeras.", "minutes.immediate", day=day, number=number
        )
    return _render_immediate_page(meeting, facts, paragraph, version, refused_form=form)


@pages.post(f"{_PAGE}/las-upp")
@requires(policies.FREEZE_MINUTES)
def unlock_immediate(day: date, number: int) -> ViewResponse:
    """Unlock a § that was frozen by itself, which voids its signatures (rule UNL)."""
    meeting, facts, paragraph, version = _load_immediate_paragraph(day, number)
    authorize(policies.FREEZE_MINUTES, meeting)
    form = UnlockParagraphForm(prefix="las-upp-")
    if form.run_on_submit(services.unlock_immediate, meeting=meeting, paragraph_id=paragraph.id):
        message = f"{paragraph.label} är upplåst. Lås den igen när den är ändrad."
        return routes.redirect_to_paragraph(message, day, paragraph.place)
    return _render_immediate_page(meeting, facts, paragraph, version, refused_form=form)


def _render_immediate_page(
    meeting: Meeting,
    facts: MinutesFacts,
    paragraph: ParagraphFacts,
    version: MinutesVersion | None,
    refused_form: Form | None = None,
) -> ViewResponse:
    actor = require_actor()
    is_office = actor.may(policies.FREEZE_MINUTES, meeting)
    is_signed = version is not None and not version.waiting
    if version is None:
        page_context = _build_draft_context(facts, paragraph, refused_form)
    else:
        page_context = {
            "d": build_signed_context(version),
            "people": build_signer_rows(version),
            "notes": [],
            "form": None,
        }
    page = render_template(
        "meetings/minutes/immediate.html",
        meeting=meeting,
        paragraph=paragraph,
        version=version,
        done=is_signed,
        **page_context,
        may_freeze=is_office and version is None and facts.writable,
        may_write=facts.writable and actor.may(policies.WRITE_MINUTES, meeting),
        may_extract=is_signed and actor.may(policies.TAKE_EXTRACTS, meeting),
        again=UnlockParagraphForm.submitted_or_blank(refused_form, "las-upp-")
        if is_office and version is not None and not is_signed
        else None,
        signs=version is not None and version.waits_for(actor.person_id),
        earlier=queries.list_voided_versions(db.session(), meeting.id, paragraph.id) if is_office else [],
        invalid_form=refused_form if refused_form and refused_form.summary_errors else None,
    )
    return page, 422 if refused_form is not None and refused_form.summary_errors else 200


def _build_draft_context(facts: MinutesFacts, paragraph: ParagraphFacts, refused_form: Form | None) -> dict[str, Any]:
    """Build the page context for the § as it would be frozen now, with its problems."""
    context = minutes_lock.build_current_immediate_context(db.session(), facts, paragraph)
    form = FreezeForm.submitted_or_blank(refused_form)
    form.version.data = minutes_lock.hash_context(context)
    problems = minutes_lock.list_immediate_problems(db.session(), facts, paragraph)
    return {
        "d": context,
        "people": [{"name": s.name, "note": s.title} for s in list_paragraph_signers(facts, paragraph.place)],
        "is_blocked": bool(filter_blocking(problems)),
        "notes": list_notes(db.session(), facts, problems, [paragraph]),
        "subject": build_subject(facts),
        "form": form,
    }


@pages.get("/<day:day>/lydelse/<int:version_id>")
@requires(policies.READ_VOIDED)
def voided(day: date, version_id: int) -> ViewResponse:
    """Show a voided version as it was frozen, marked as no longer valid (UNL)."""
    version = _get_voided_version_or_404(day, version_id)
    context = build_signed_context(version)
    return render_template("meetings/minutes/voided.html", meeting=version.meeting, version=version, d=context)


@pages.get("/<day:day>/lydelse/<int:version_id>.docx")
@requires(policies.READ_VOIDED)
def voided_word(day: date, version_id: int) -> ViewResponse:
    """Download the Word document of a voided version."""
    file = _get_voided_version_or_404(day, version_id).file_version
    return download(files.read_content(file), filename=f"galler-inte-{file.filename}", media_type=DOCX)


def _get_voided_version_or_404(day: date, version_id: int) -> MinutesVersion:
    """Return a voided version of this very meeting; 404 for any other."""
    version = queries.get_version(db.session(), version_id)
    is_readable = version.meeting.day == day and require_actor().may(policies.READ_VOIDED, version)
    if not is_readable or version.voided_at is None:
        raise NotFound
    return version
