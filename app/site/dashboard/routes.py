"""The overview: what to do, what comes next, what has happened."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import TYPE_CHECKING, Any, NamedTuple

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.organisation.domain import MANAGE_ASSOCIATION
from app.association.organisation.services.features import dismiss_first_steps
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.features import Feature, filter_shown
from app.kernel.core.hooks import Task, sort_tasks, tasks
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.health import heartbeat
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download_xlsx, redirect_to
from app.kernel.ops import startup
from app.kernel.text.table_writer import to_xlsx
from app.meetings.agenda.domain import STATE_WORDS, UNSENT, journey, replying
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA
from app.meetings.agenda.queries.replies import list_upcoming_replies
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.reader import queries as reader
from app.site.dashboard import domain, queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("overview", __name__)

_FEW = 5
_FIRST = 3  # things that come before all else, each on a card of its own
_PAGE = 50
_WEEK = timedelta(days=7)


@pages.get("/oversikt")
@requires(domain.SEE_OVERVIEW)
def index() -> ViewResponse:
    """Show today's meeting, what the person has to do by when, and what others have done."""
    session, actor, day = db.session(), require_actor(), clock.today()
    uses_meetings = Feature.MEETINGS not in organisation.get_hidden_features(session)
    meetings = queries.coming_meetings(session, actor, day) if uses_meetings else []
    today = [one for one in meetings if one.held_on <= day]
    meetings = meetings[len(today) :]
    coming = meetings[0].day if meetings else None
    found = _tasks()
    everything = queries.sees_everything(actor)
    first = [task for task in found if task.act][:_FIRST]
    own = [task for task in found if task not in first and not domain.waits_for_others(task, day)]
    own.sort(key=lambda task: domain.later_day(task, day, coming))
    some, more = domain.taken_in(own)
    numbers = Counter(domain.when(task, day, coming) for task in own)
    groups: dict[domain.When, list[dict[str, Any]]] = {when: [] for when in domain.When}
    shown = _shown(session, [*first, *some])
    for task, row in zip(some, shown[len(first) :], strict=True):
        groups[domain.when(task, day, coming)].append(row)
    since, happenings = _happenings(limit=_FEW)
    return render_template(
        "site/dashboard/index.html",
        stopped=heartbeat.current_failures(session) if _looks_after() else [],
        faults=startup.find_problems(settings()) if _looks_after() else [],
        looks_after=_looks_after(),
        steps=_first_steps(session) if actor.may(MANAGE_ASSOCIATION) else [],
        groups=[
            (_heading(when, coming), domain.spaced(numbers[when]), rows)
            for when, rows in groups.items()
            if rows
        ],
        more=[_more(one) for one in more],
        first=list(zip(shown, first, strict=False)),
        waiting=len(found) - len(first) - len(own),
        date=day,
        today=today if everything else [],
        meetings=meetings,
        may_open_meetings=require_actor().may(PLAN_MEETINGS),
        uses_meetings=uses_meetings,
        cards=[] if everything else _cards(session, actor, [*today, *meetings], day),
        words=STATE_WORDS,
        since=since,
        happenings=happenings,
        everything=everything,
        follows=actor.may(domain.FOLLOW_OTHERS),
        seated=bool(actor.seats),
        term="" if actor.seats else organisation.describe_term_gap(session, actor.person_id, day),
    )


def _first_steps(session: Session) -> list[dict[str, Any]]:
    """List a new association's setup steps, until all are done or dismissed."""
    head = organisation.find_page_head(session)
    if head is None or not head.shows_first_steps:
        return []
    progress = queries.read_progress(session, clock.today())
    board = url_for("association.newcomer", body_id=organisation.get_board(session).id)
    steps = [
        (
            "Importera styrelsen, protokollen och diariet",
            url_for("moving_in.index"),
            progress.people,
        ),
        ("Eller registrera ledamöter och ersättare en i taget", board, progress.people),
    ]
    if head.uses(Feature.APPLICATIONS):
        steps.append(_group_step(progress))
    steps += [
        ("Fyll i adressen som ska stå i breven", url_for("association.edit"), progress.letterhead),
        (
            "Ange nästa § och nästa diarienummer",
            url_for("association.next_numbers"),
            progress.numbers,
        ),
        ("Ladda upp logotyp och brevmall", url_for("association.papers"), progress.look),
    ]
    if head.uses(Feature.MEETINGS):
        steps.append(("Planera det första sammanträdet", url_for("meetings.new"), progress.meeting))
    has_mail = progress.mail and bool(settings().smtp_host)  # mail kept as files reaches nobody
    steps += [
        ("Bjud in ledamöterna att logga in", url_for("accounts.invite_all"), progress.logins),
        ("Kontrollera att e-posten kommer fram", url_for("overview.installation"), has_mail),
    ]
    if all(done for _, _, done in steps):
        return []
    return [
        {
            "text": text,
            "href": href,
            "kind": "done" if done else "coming",
            "state": "Klart" if done else "",
        }
        for text, href, done in steps
    ]


def _group_step(progress: queries.Progress) -> tuple[str, str, bool]:
    if progress.group_id is None:
        return "Skapa gruppen som bereder ansökningar", url_for("association.features"), False
    href = url_for("association.newcomer", body_id=progress.group_id)
    return f"Lägg till personerna i {progress.group_name}", href, progress.group_seated


@pages.post("/oversikt/dolj-forsta-stegen")
@requires(MANAGE_ASSOCIATION)
def hide_first_steps() -> ViewResponse:
    """Dismiss the first steps."""
    with db.transaction() as session:
        dismiss_first_steps(session, actor=require_actor())
    return redirect_to("overview.index")


class Card(NamedTuple):
    """An upcoming meeting on a member's dashboard, with the member's own status."""

    meeting: Meeting
    today: bool
    answer: tuple[str, str]  # its mark and its word, or nothing when nobody has asked
    read: reader.ReadingStatus | None  # nothing before there is anything to read
    leads: bool  # it goes on or is about to, and this person leads it


def _cards(session: Session, actor: Actor, meetings: Sequence[Meeting], day: date) -> list[Card]:
    asked = {
        row.meeting_id: replying.describe_answer(row.answer)
        for row in list_upcoming_replies(session, day)
        if row.person_id == actor.person_id
    }
    return [
        Card(
            one,
            one.held_on <= day,
            asked.get(one.id, ("", "")),
            reader.get_reading_status(session, one, actor.person_id)
            if actor.may(READ_AGENDA, one) and one.state not in UNSENT
            else None,
            journey.can_be_led(one.state, one.held_on, day) and actor.may(WRITE_MINUTES, one),
        )
        for one in meetings
    ]


@pages.get("/oversikt/att-gora")
@requires(domain.SEE_OVERVIEW)
def todo() -> ViewResponse:
    """Show all tasks, paginated, or those starting with the query parameter "som"."""
    beginning = request.args.get("som", "")
    return _page_of_tasks([task for task in _tasks() if task.text.startswith(beginning)], beginning)


@pages.get("/oversikt/vantar-pa-andra")
@requires(domain.REMIND_OTHERS)
def waiting() -> ViewResponse:
    """Show the tasks that are waiting for other people."""
    return _page_of_tasks([task for task in _tasks() if task.others], waiting=True)


@pages.get("/oversikt/nytt")
@requires(domain.FOLLOW_OTHERS)
def news() -> ViewResponse:
    """Show other users' actions since the user's previous login."""
    since, happenings = _happenings(limit=_PAGE)
    year = clock.today().year
    years = (year, year - 1) if require_actor().may(domain.READ_LOG) else ()
    return render_template(
        "site/dashboard/news.html", since=since, happenings=happenings, years=years
    )


@pages.get("/oversikt/logg-<int(min=1900, max=2999):year>.xlsx")
@requires(domain.READ_LOG)
def log(year: int) -> ViewResponse:
    """Download a year's audit log as an Excel file."""
    rows = (
        (
            f"{one.at.astimezone(clock.STOCKHOLM):%Y-%m-%d %H:%M:%S}",
            one.who,
            one.sentence,
            f"Sammanträdet {one.meeting_on}" if one.meeting_on else one.about,
        )
        for one in queries.log(db.session(), year)
    )
    title = f"Logg {year}"
    content = to_xlsx(title, ("När", "Vem", "Vad", "Gäller"), rows, made_on=clock.today())
    return download_xlsx(content, title)


def _page_of_tasks(
    found: list[Task], beginning: str = "", *, waiting: bool = False
) -> ViewResponse:
    page = max(1, request.args.get("sida", 1, type=int))
    return render_template(
        "site/dashboard/todo.html",
        tasks=_shown(db.session(), found[(page - 1) * _PAGE : page * _PAGE]),
        number=domain.spaced(len(found)),
        beginning=beginning,
        waiting=waiting,
        page=page,
        pages=max(1, math.ceil(len(found) / _PAGE)),
    )


def _happenings(limit: int) -> tuple[datetime | None, list[domain.Happening]]:
    """Return the user's previous login time and other users' actions since then."""
    session, actor = db.session(), require_actor()
    since = accounts.find_previous_login_time(session, actor.user_id)
    rows = queries.happenings(session, actor, since or clock.now() - _WEEK)
    return since, domain.once(rows, limit=limit)


def _heading(when: domain.When, coming: date | None) -> str:
    return f"{when} {ui.day_and_month(coming)}" if when is domain.When.MEETING else when


@pages.get("/oversikt/kontroll")
@requires(domain.CHECK_INSTALLATION)
def installation() -> ViewResponse:
    """Show the result of the last installation health check."""
    return render_template(
        "site/dashboard/installation.html", report=heartbeat.load_report(db.session())
    )


@pages.post("/oversikt/kontroll")
@requires(domain.CHECK_INSTALLATION)
def look_now() -> ViewResponse:
    """Run the installation health checks now."""
    heartbeat.run_checks_and_save()
    return redirect_to("overview.installation")


def _looks_after() -> bool:
    return require_actor().may(domain.CHECK_INSTALLATION)


def _tasks() -> list[Task]:
    session, actor, today = db.session(), require_actor(), clock.today()
    subscribers = filter_shown(tasks, organisation.get_hidden_features(session))
    answers = [list_tasks(session, actor, today) for list_tasks in subscribers]
    return sort_tasks([task for answer in answers for task in answer])


def _more(more: domain.More) -> dict[str, str]:
    return {
        "href": url_for("overview.todo", som=more.beginning),
        "text": f"{more.beginning.rstrip(':')} …",
        "note": f"{domain.spaced(more.number)} till",
    }


def _shown(session: Session, found: list[Task]) -> list[dict[str, Any]]:
    """Build display rows for tasks, naming the body if they concern several bodies."""
    bodies = queries.bodies(session, domain.of_several_bodies(found))
    return [_task(task, bodies.get(domain.meeting_of(task), "")) for task in found]


def _task(task: Task, body: str) -> dict[str, Any]:
    return {
        "text": task.text,
        "href": task.href,
        "due": _near(task.due, clock.today()) if task.due else "",
        "late": task.is_overdue(clock.today()),
        "rule": ", ".join(filter(None, (body, task.rule))),
    }


def _near(day: date, today: date) -> str:
    """Format a day as "i dag" or "tis 19 jan", with the year if it is not this year."""
    words = {0: "i dag", 1: "i morgon"}.get((day - today).days, ui.short_date(day))
    return words.removesuffix(f" {today.year}")
