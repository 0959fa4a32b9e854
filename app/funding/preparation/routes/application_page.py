"""What the application's page shows both after login and behind a personal link."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from flask import request
from sqlalchemy.orm import Session

from app.association.inbox.documents import list_previews
from app.documents.files.domain import format_size
from app.documents.files.services import read_content
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.form import BUDGET, CONTACT_ROLES, Content, DisplayTable
from app.funding.applications.domain.reviewer_view import Reading, arrange_for_reading
from app.funding.applications.domain.states import INHERITING, UNDECIDED, ApplicationState, OpinionState
from app.funding.applications.domain.summary_line import get_one_sentence
from app.funding.applications.models import Application, ApplicationFile, Opinion, Preparation
from app.funding.casework.domain.status import StatusFacts, get_grant_status
from app.funding.preparation.domain import LinkHolder
from app.funding.preparation.forms import StanceForm
from app.funding.preparation.services.opinions.member_opinions import is_changeable, list_visible_events
from app.funding.preparation.services.opinions.rounds import list_own_recusal_hints
from app.funding.reports.queries.running_results import describe_results_so_far
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.clauses import describe_application
from app.funding.rulings.domain.frame import FrameYear
from app.funding.rulings.queries.frame import load_frame_years
from app.funding.rulings.queries.history import Event, map_histories
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.text.emails import Attachment


@dataclass(frozen=True, slots=True)
class Document:
    """An application as one open text."""

    application: Application
    # Who asks for what, when that is something other than money for a new initiative.
    request: str
    sentence: str
    reading: Reading
    comparison: DisplayTable | None
    applied: dict[int, int]
    # The frame in the application's years, while a group prepares it.
    frame: list[FrameYear]
    contacts: list[dict[str, Any]]
    files: Sequence[dict[str, Any]]

    @property
    def is_pending(self) -> bool:
        return self.application.state in {*UNDECIDED, ApplicationState.DRAFT}


def list_file_rows(urls: Mapping[ApplicationFile, str], *, with_previews: bool = True) -> list[dict[str, Any]]:
    """Describe the attachments that the reader may download from ``urls``. ``visa`` in the URL shows one as pages."""
    contents = {}
    for file in urls if with_previews else ():
        with suppress(OSError, ValueError):  # a missing or damaged file is only linked
            contents[file] = Attachment(file.file_version.filename, read_content(file.file_version))
    previews = dict(zip(contents, list_previews([*contents.values()], request.args.get("visa", type=int)), strict=True))
    return [
        {"file": file, "href": href, "size": format_size(file.file_version.size), "preview": previews.get(file)}
        for file, href in urls.items()
    ]


def build_document(
    session: Session, application: Application, content: Content, files: Sequence[dict[str, Any]]
) -> Document:
    """Build the document from the answers that its reader may see; ``files`` come from :func:`list_file_rows`."""
    applied = dict(sorted(read_budget(content.get(BUDGET)).applied.items()))
    asked_for = ""
    if application.kind in INHERITING or application.is_board_initiated:
        asked_for = describe_application(ruling_queries.build_subject(application), application.applied_ore)
    people = (content.get("contacts") or {}).get("people") or ()
    return Document(
        application=application,
        request=asked_for,
        sentence=get_one_sentence(content),
        reading=arrange_for_reading(application.form, content),
        comparison=ruling_queries.build_comparison(session, application),
        applied=applied,
        frame=_list_frame_years(session, application, applied),
        contacts=[{**person, "role": CONTACT_ROLES.get(person.get("role") or "", "")} for person in people],
        files=files,
    )


def get_status(application: Application) -> tuple[str, str]:
    """Return the application's status as (icon, label) for its group, which follows it as far as the decision."""
    facts = StatusFacts(application.state, application.outcome, is_declined=application.declined_on is not None)
    return get_grant_status(facts, for_applicant=False)


def _list_frame_years(session: Session, application: Application, applied: dict[int, int]) -> list[FrameYear]:
    if application.state is not ApplicationState.IN_PREPARATION or not applied:
        return []
    return [
        replace(row, if_agenda=row.if_here - applied[row.year])  # as in the brief, with this application on the agenda
        for row in load_frame_years(session, application=application, extra_years=applied)
        if row.year in applied and row.if_here is not None
    ]


@dataclass(frozen=True, slots=True)
class Background:
    """An application's history as one reader may see it, and the results of the grant that it continues."""

    events: Sequence[Event]
    results: Sequence[str]


def map_backgrounds(
    session: Session, reader: Actor | LinkHolder, applications: Sequence[Application]
) -> dict[int, Background]:
    histories = map_histories(session, applications)
    backgrounds = {}
    for application in applications:
        events = list_visible_events(session, reader, histories[application.id])
        backgrounds[application.id] = Background(events, describe_results_so_far(session, application))
    return backgrounds


@dataclass(frozen=True, slots=True)
class Stop:
    """One opinion on a member's way through a meeting's applications."""

    name: str
    organisation: str
    href: str
    waits: bool
    is_current: bool


def find_next_stop(stops: Sequence[Stop]) -> Stop | None:
    """Return the next opinion that waits, starting over after the last one."""
    here = next((index for index, stop in enumerate(stops) if stop.is_current), 0)
    return next((stop for stop in (*stops[here:], *stops[:here]) if stop.waits and not stop.is_current), None)


@dataclass(frozen=True, slots=True)
class OpinionTask:
    """A member's own opinion, which stands beside the application."""

    round: Preparation
    opinion: Opinion
    form: StanceForm
    action: str
    stops: Sequence[Stop]
    access: Access
    person_id: int
    draft_name: str = ""  # on the device, behind a personal link

    @property
    def recusal_hints(self) -> Sequence[str]:
        member = self.opinion.organisation
        return list_own_recusal_hints(db.session(), access=self.access, person_id=self.person_id, member=member)

    @property
    def is_writable(self) -> bool:
        return self.round.is_in_progress and self.opinion.state is OpinionState.OPEN

    @property
    def is_changeable(self) -> bool:
        return is_changeable(self.round, self.opinion)

    @property
    def is_late(self) -> bool:
        return self.is_writable and self.round.by_when is not None and self.round.by_when < clock.today()

    @property
    def next_stop(self) -> Stop | None:
        return find_next_stop(self.stops)
