"""A § attested at once: its own page and document, freezing it, unlocking it (rules IMM, UNL)."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain import Charter
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.ui import long_date, short_date
from app.kernel.http.web import ViewResponse, download, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import Panel
from app.meetings.minutes import policies, queries, routes, services
from app.meetings.minutes.documents import signed_context
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.immediate import signers_at
from app.meetings.minutes.domain.terms import SIGNER_WORDS, Weight, label
from app.meetings.minutes.forms import FreezeForm, UnlockParagraphForm
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.queries.frozen import WaitingRow
from app.meetings.minutes.routes import pages
from app.meetings.minutes.routes.problems import listed
from app.meetings.minutes.services import access, freezing

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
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
        return signing_people(self.version) if self.version else []

    @property
    def done(self) -> bool:
        """Whether everybody has signed."""
        return self.version is not None and not self.version.waiting


def immediate_panel(
    session: Session, meeting: Meeting, paragraph: ParagraphFacts
) -> ImmediatePanel | None:
    """Return the panel of a § that has been declared attested at once, else None."""
    if not paragraph.at_once:
        return None
    frozen = paragraph.immediate_version
    return ImmediatePanel(
        label=paragraph.label,
        href=url_for("minutes.immediate", day=meeting.day, number=paragraph.number),
        version=queries.version(session, frozen.version_id) if frozen else None,
        may_freeze=require_actor().may(policies.FREEZE_MINUTES, meeting),
    )


def signing_people(version: MinutesVersion) -> list[dict[str, str]]:
    """Build a display row for each signer of a version, with the date if signed."""
    return [
        {
            "name": one.name,
            "note": SIGNER_WORDS[one.role],
            "state": f"Justerat {short_date(given.attested_on)}" if given else "Väntar",
            "kind": "done" if given else "coming",
        }
        for one, given in zip(version.signers, version.signatures, strict=True)
    ]


def immediate_tasks(row: WaitingRow, actor: Actor, charter: Charter) -> list[Task]:
    """Return the user's task, if any, for a missing signature on a single § (rule IMM)."""
    name = label(
        charter.get_paragraph_pattern(row.body_id, row.held_on.year),
        row.number or 0,
        row.held_on.year,
    )
    what = f"{name} från den {long_date(row.held_on)}"
    href = url_for("signing.attestation", day=row.held_on, number=row.number)
    if row.person_id == actor.person_id:
        return [Task(f"Justera {what} omedelbart", href, mine=True, act="Läs och justera")]
    if actor.may(policies.FREEZE_MINUTES):
        return [Task(f"{row.name} har inte justerat {what}", href, rule=_RULE)]
    return []


def immediate_links(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's panel of §§ frozen by themselves, until the minutes are."""
    if meeting.state not in WRITING_STATES:
        return Panel()
    found = queries.immediate_versions(session, meeting.id)
    links = tuple(
        _link(meeting, version) for version in found if actor.may(policies.READ_IMMEDIATE, version)
    )
    return Panel(heading="Omedelbar justering" if links else "", links=links)


def _link(meeting: Meeting, version: MinutesVersion) -> PanelLink:
    frozen = version.data["paragrafer"][0]
    done = not version.waiting
    return PanelLink(
        f"{frozen['nummer']} {frozen['rubrik']}",
        url_for("minutes.immediate", day=meeting.day, number=frozen["tal"]),
        state="Justerad" if done else "Låst",
        kind="done" if done else "locked",
    )


def _found(
    day: date, number: int
) -> tuple[Meeting, MinutesFacts, ParagraphFacts, MinutesVersion | None]:
    """Return the meeting, minutes, § and current version for an immediately attested §.

    404 when the § is not declared attested at once, or the user may not read it (rule O5).
    """
    session, actor = db.session(), require_actor()
    meeting = agenda_queries.meeting_on(session, day)
    facts = queries.minutes_whole(session, meeting.id)
    one = next((p for p in facts.paragraphs if p.numbered and p.number == number), None)
    if one is None or not one.at_once:
        raise NotFound
    version = queries.current_version(session, meeting.id, one.id)
    drafts = facts.writable and actor.may(policies.WRITE_MINUTES, meeting)
    if not (actor.may(policies.READ_IMMEDIATE, version) if version else drafts):
        raise NotFound
    return meeting, facts, one, version


@pages.get(_PAGE)
@requires(policies.READ_IMMEDIATE)
def immediate(day: date, number: int) -> ViewResponse:
    """Show an immediately attested § as its own document, with its problems or signers."""
    return _page(*_found(day, number))


@pages.get(f"{_PAGE}.docx")
@requires(policies.READ_IMMEDIATE)
def immediate_word(day: date, number: int) -> ViewResponse:
    """Download an immediately attested § as a Word document: signed, or as frozen."""
    *_, version = _found(day, number)
    return _file(access.file_to_read(db.session(), db.or_404(version)))


@pages.post(_PAGE)
@requires(policies.FREEZE_MINUTES)
def freeze_immediate(day: date, number: int) -> ViewResponse:
    """Freeze the § by itself; a second click finds it frozen and changes nothing."""
    meeting, facts, one, version = _found(day, number)
    authorize(policies.FREEZE_MINUTES, meeting)
    form = FreezeForm()
    if form.validate_on_submit() and form.run_service(
        freezing.freeze_immediate,
        actor=require_actor(),
        meeting=meeting,
        paragraph_id=one.id,
        version=form.version.data or "",
    ):
        return flash_and_redirect(
            f"{one.label} är låst och kan justeras.", "minutes.immediate", day=day, number=number
        )
    return _page(meeting, facts, one, version, wrong=form)


@pages.post(f"{_PAGE}/las-upp")
@requires(policies.FREEZE_MINUTES)
def unlock_immediate(day: date, number: int) -> ViewResponse:
    """Unlock a § that was frozen by itself, which voids its signatures (rule UNL)."""
    meeting, facts, one, version = _found(day, number)
    authorize(policies.FREEZE_MINUTES, meeting)
    form = UnlockParagraphForm(prefix="las-upp-")
    if form.run_on_submit(services.unlock_immediate, meeting=meeting, paragraph_id=one.id):
        sentence = f"{one.label} är upplåst. Lås den igen när den är ändrad."
        return routes.back_to_paragraph(sentence, day, one.place)
    return _page(meeting, facts, one, version, wrong=form)


def _page(
    meeting: Meeting,
    facts: MinutesFacts,
    one: ParagraphFacts,
    version: MinutesVersion | None,
    wrong: Form | None = None,
) -> ViewResponse:
    actor = require_actor()
    office = actor.may(policies.FREEZE_MINUTES, meeting)
    done = version is not None and not version.waiting
    if version is None:
        text = _draft(meeting, facts, one, wrong)
    else:
        text = {
            "d": signed_context(version),
            "people": signing_people(version),
            "errors": [],
            "form": None,
        }
    shown = render_template(
        "meetings/minutes/immediate.html",
        meeting=meeting,
        paragraph=one,
        version=version,
        done=done,
        **text,
        may_freeze=office and version is None and facts.writable,
        may_write=facts.writable and actor.may(policies.WRITE_MINUTES, meeting),
        may_extract=done and actor.may(policies.TAKE_EXTRACTS, meeting),
        again=UnlockParagraphForm.submitted_or_blank(wrong, "las-upp-")
        if office and version is not None and not done
        else None,
        signs=version is not None and version.waits_for(actor.person_id),
        earlier=queries.voided_versions(db.session(), meeting.id, one.id) if office else [],
        wrong=wrong if wrong and wrong.summary_errors else None,
    )
    return shown, 422 if wrong is not None and wrong.summary_errors else 200


def _draft(
    meeting: Meeting, facts: MinutesFacts, one: ParagraphFacts, wrong: Form | None
) -> dict[str, Any]:
    """Build the page context for the § as it would be frozen now, with its problems."""
    context = freezing.immediate_context(db.session(), facts, one)
    form = FreezeForm.submitted_or_blank(wrong)
    form.version.data = freezing.fingerprint_of(context)
    problems = freezing.missing_immediately(db.session(), facts, one)
    return {
        "d": context,
        "people": [
            {"name": s.name, "note": SIGNER_WORDS[s.role]} for s in signers_at(facts, one.place)
        ],
        "errors": listed(meeting.day, problems, Weight.ERROR),
        "warnings": listed(meeting.day, problems, Weight.WARNING),
        "form": form,
    }


@pages.get("/<day:day>/lydelse/<int:version_id>")
@requires(policies.READ_VOIDED)
def voided(day: date, version_id: int) -> ViewResponse:
    """Show a voided version as it was frozen, marked as no longer valid (UNL)."""
    version = _voided(day, version_id)
    template = "meetings/minutes/voided_whole.html"
    if version.paragraph_id is not None:
        template = "meetings/minutes/voided_paragraph.html"
    return render_template(
        template, meeting=version.meeting, version=version, d=signed_context(version)
    )


@pages.get("/<day:day>/lydelse/<int:version_id>.docx")
@requires(policies.READ_VOIDED)
def voided_word(day: date, version_id: int) -> ViewResponse:
    """Download the Word document of a voided version."""
    return _file(_voided(day, version_id).file_version, prefix="galler-inte-")


def _voided(day: date, version_id: int) -> MinutesVersion:
    """Return a voided version of this very meeting; 404 for any other."""
    version = queries.version(db.session(), version_id)
    own = version.meeting.day == day and require_actor().may(policies.READ_VOIDED, version)
    if not own or version.voided_at is None:
        raise NotFound
    return version


def _file(file: FileVersion, prefix: str = "") -> ViewResponse:
    return download(files.read_content(file), filename=f"{prefix}{file.filename}", media_type=DOCX)
