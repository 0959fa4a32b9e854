"""The overview: what to do, what comes next, what has happened."""

import math
from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime, time, timedelta
from typing import TYPE_CHECKING, Any, NamedTuple

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services import demonstration
from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.tasks import list_tasks
from app.association.organisation.services.features import dismiss_first_steps
from app.association.reminders.domain import OBSTACLE_WORDS
from app.association.reminders.queries import list_sent_reminders
from app.association.reminders.services import list_awaited_states
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET
from app.finance.ledger.queries import read_standing
from app.funding.preparation.services.group_meeting import calendar
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.features import Feature
from app.kernel.core.settings import has_public_address, settings
from app.kernel.core.todo import Task, sort_tasks
from app.kernel.database import db
from app.kernel.health import heartbeat
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download_xlsx, redirect_to
from app.kernel.ops import startup
from app.kernel.text.spreadsheets.table_writer import to_xlsx
from app.meetings.agenda.domain.meeting import progress as progress_rules
from app.meetings.agenda.domain.meeting.states import STATE_WORDS, UNSENT
from app.meetings.agenda.domain.summons import replies as reply_rules
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA
from app.meetings.agenda.queries.summons.replies import list_upcoming_replies
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.queries.meeting_times import TimeAndPlace, map_time_and_place
from app.meetings.reader import queries as reader
from app.site.dashboard import domain, queries
from app.site.dashboard.domain import effects

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("overview", __name__)

_MAX_RECENT_ACTIVITIES = 5
_LOG_ROWS_PER_ACTIVITY = 8  # Fetched for each one shown, since repetitions are removed
_MAX_FEATURED_TASKS = 3  # Top-priority tasks, each shown on its own card
_PAGE_SIZE = 50
_WEEK = timedelta(days=7)


@pages.get("/oversikt")
@requires(domain.SEE_OVERVIEW)
def index() -> ViewResponse:
    """Show today's meeting, what the person has to do by when, and what others have done."""
    session, actor, day = db.session(), require_actor(), clock.today()
    uses_meetings = Feature.MEETINGS not in organisation.get_hidden_features(session)
    meetings = queries.list_upcoming_meetings(session, actor, day) if uses_meetings else []
    shown = map_time_and_place(session, meetings)
    todays_meetings = [meeting for meeting in meetings if meeting.hours.get_next_day(day) <= day]
    meetings = meetings[len(todays_meetings) :]
    next_meeting_on = (meetings[0].hours.get_resumption_day(day) or meetings[0].day) if meetings else None
    all_tasks = _list_actor_tasks()
    everything = queries.is_office_or_auditor(actor)
    cards = _build_meeting_cards(session, actor, meetings if everything else [*todays_meetings, *meetings], shown, day)
    cards += _build_group_cards(session, actor, day)
    cards.sort(key=lambda card: (card.day, card.starts_at))
    featured_tasks = [task for task in all_tasks if task.act][:_MAX_FEATURED_TASKS]
    own_tasks = domain.sort_by_day(
        task for task in all_tasks if task not in featured_tasks and not domain.is_waiting_for_others(task, day)
    )
    visible_tasks, omitted = domain.collapse_similar_tasks(own_tasks)
    counts_by_group = Counter(domain.classify_task(task, day, next_meeting_on) for task in own_tasks)
    groups: dict[domain.TaskGroup, list[dict[str, Any]]] = {group: [] for group in domain.TaskGroup}
    task_rows = _build_task_rows(session, [*featured_tasks, *visible_tasks])
    for task, row in zip(visible_tasks, task_rows[len(featured_tasks) :], strict=True):
        groups[domain.classify_task(task, day, next_meeting_on)].append(row)
    can_check = actor.may(domain.CHECK_INSTALLATION)
    follows = actor.may(domain.FOLLOW_OTHERS)
    since, activities = _load_recent_activities(limit=_MAX_RECENT_ACTIVITIES) if follows else (None, [])
    return render_template(
        "site/dashboard/index.html",
        stopped=heartbeat.current_failures(session) if can_check else [],
        faults=startup.find_problems(settings()) if can_check else [],
        mail_fault=_find_mail_fault() if can_check else None,
        describe_effect=effects.describe_effect,
        can_check_installation=can_check,
        steps=_list_first_steps(session) if actor.may(MANAGE_ASSOCIATION) else [],
        groups=[
            (_format_group_heading(group, next_meeting_on), domain.format_thousands(counts_by_group[group]), rows)
            for group, rows in groups.items()
            if rows
        ],
        more=[_build_more_link(omitted_group) for omitted_group in omitted],
        first=list(zip(task_rows, featured_tasks, strict=False)),
        date=day,
        mid_sentence=format_mid_sentence,
        shown=shown,
        today=todays_meetings if everything else [],
        meetings=cards if everything else [],
        may_open_meetings=require_actor().may(PLAN_MEETINGS),
        uses_meetings=uses_meetings,
        cards=[] if everything else cards,
        economy=_describe_economy(session, actor, day.year),
        since=since,
        activities=activities,
        everything=everything,
        follows=follows,
        seated=bool(actor.seats),
        term="" if actor.seats else seat_queries.describe_term_gap(session, actor.person_id, day),
    )


def _describe_economy(session: Session, actor: Actor, year: int) -> str:
    """Return Ekonomi's sentence for those who follow the money. The office, which keeps it, has tasks instead."""
    if Feature.MONEY in organisation.get_hidden_features(session) or actor.may(HANDLE_BUDGET):
        return ""
    standing = read_standing(session, year) if actor.may(SEE_BUDGET) else None
    return f"{standing.sentence} {standing.caveat}".strip() if standing and standing.outlook.rows else ""


def _find_mail_fault() -> effects.MailFault | None:
    """Say what keeps e-mail from working. This is the one warning of it; a page that sends only states the effect."""
    if not settings().smtp_host:
        return None if demonstration.is_open(db.session()) else effects.NO_MAIL_SERVER
    return None if has_public_address() else effects.NO_PUBLIC_ADDRESS


def _list_first_steps(session: Session) -> list[dict[str, Any]]:
    """List a new association's setup steps, until all are done or dismissed."""
    head = organisation.find_page_head(session)
    if head is None or not head.shows_first_steps:
        return []
    progress = queries.load_setup_progress(session, clock.today())
    board_url = url_for("association.newcomer", body_id=organisation.get_board(session).id)
    steps = [("Registrera styrelsen", board_url, True)]
    if not progress.people:
        steps = [
            ("Importera styrelsen, protokollen och diariet", url_for("moving_in.index"), False),
            ("Eller registrera ledamöter och ersättare en i taget", board_url, False),
        ]
    if head.uses(Feature.APPLICATIONS):
        steps.append(_build_preparatory_group_step(progress))
    steps += [
        ("Fyll i adressen som ska stå i breven", url_for("association.edit"), progress.letterhead),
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
        {"text": text, "href": href, "kind": "done" if done else "coming", "state": "Klart" if done else ""}
        for text, href, done in steps
    ]


def _build_preparatory_group_step(progress: queries.SetupProgress) -> tuple[str, str, bool]:
    if progress.group_id is None:
        return "Skapa gruppen som bereder ansökningar", url_for("association.features", next=request.path), False
    href = url_for("association.newcomer", body_id=progress.group_id)
    return f"Lägg till personerna i {progress.group_name}", href, progress.group_seated


@pages.post("/oversikt/dolj-forsta-stegen")
@requires(MANAGE_ASSOCIATION)
def hide_first_steps() -> ViewResponse:
    """Dismiss the first steps."""
    with db.transaction() as session:
        dismiss_first_steps(session, actor=require_actor())
    return redirect_to("overview.index")


class MeetingCard(NamedTuple):
    """An upcoming meeting of a body or a group, with a member's own status."""

    day: date  # of the next sitting
    starts_at: time
    name: str
    href: str
    note: str
    status: str
    meeting_day: date | None = None  # The day in the meeting's URLs; None for a group's meeting
    answer: tuple[str, str] | None = None  # The reply's status mark and label; None if not asked
    read: reader.ReadingStatus | None = None  # None until there are papers to read
    leads: bool = False  # The meeting is on or about to start, and this person leads it
    papers_url: str = ""  # Empty until the meeting is summoned


def _build_meeting_cards(
    session: Session, actor: Actor, meetings: Sequence[Meeting], shown: dict[int, TimeAndPlace], day: date
) -> list[MeetingCard]:
    """Build a card per meeting. A member's has her reply, reading status and right to lead."""
    is_member = not queries.is_office_or_auditor(actor)
    replies = list_upcoming_replies(session, day) if is_member else []
    answers_by_meeting_id = {
        row.meeting_id: reply_rules.describe_answer(row.answer) for row in replies if row.person_id == actor.person_id
    }
    cards = []
    for meeting in meetings:
        has_papers = is_member and actor.may(READ_AGENDA, meeting) and meeting.state not in UNSENT
        is_adjourned = (meeting.hours.get_resumption_day(day) or day) > day
        can_be_led = is_member and progress_rules.can_be_led(meeting.state, meeting.held_on, day) and not is_adjourned
        card = MeetingCard(
            day=meeting.hours.get_next_day(day),
            starts_at=meeting.starts_at,
            name=meeting.body.name,
            href=url_for("meetings.workspace", day=meeting.day),
            note=f"{shown[meeting.id].hours.describe_next(day)}, {shown[meeting.id].place}",
            status=STATE_WORDS[meeting.state],
            meeting_day=meeting.day,
            answer=answers_by_meeting_id.get(meeting.id),
            read=reader.get_reading_status(session, meeting, actor.person_id) if has_papers else None,
            leads=can_be_led and actor.may(WRITE_MINUTES, meeting),
            papers_url=url_for("reading.papers", day=meeting.day) if has_papers else "",
        )
        cards.append(card)
    return cards


def _build_group_cards(session: Session, actor: Actor, day: date) -> list[MeetingCard]:
    """Build a card for each group's next meeting, and for its later ones that are summoned."""
    if Feature.MEETINGS in organisation.get_hidden_features(session):
        return []
    cards: list[MeetingCard] = []
    for entry in calendar.list_meetings(session, actor, day):
        is_next = all(card.name != entry.name for card in cards)
        if entry.is_coming and (is_next or entry.is_summoned):
            _, status = entry.tag
            url = entry.href if entry.is_summoned else ""
            cards.append(
                MeetingCard(entry.day, entry.starts_at, entry.name, entry.href, entry.note, status, papers_url=url)
            )
    return cards


@pages.get("/oversikt/att-gora")
@requires(domain.SEE_OVERVIEW)
def todo() -> ViewResponse:
    """Show all tasks, paginated, or those starting with the query parameter "som"."""
    beginning = request.args.get("som", "")
    all_tasks = [task for task in _list_actor_tasks() if task.text.startswith(beginning)]
    page = max(1, request.args.get("sida", 1, type=int))
    return render_template(
        "site/dashboard/todo.html",
        tasks=_build_task_rows(db.session(), all_tasks[(page - 1) * _PAGE_SIZE : page * _PAGE_SIZE]),
        number=domain.format_thousands(len(all_tasks)),
        beginning=beginning,
        page=page,
        pages=max(1, math.ceil(len(all_tasks) / _PAGE_SIZE)),
    )


@pages.get("/oversikt/vantar-pa-andra")
@requires(domain.REMIND_OTHERS)
def waiting() -> ViewResponse:
    """List everything that others owe, and the latest reminders.

    Översikt only links here, since each awaited item costs statements of its own.
    """
    session, today, person_id = db.session(), clock.today(), require_actor().person_id
    states = [state for state in list_awaited_states(session) if person_id not in state.awaited.responsible_ids]
    obstacles = {state.awaited.key: OBSTACLE_WORDS[code] for state in states if (code := state.find_obstacle(session))}
    late_keys = [state.awaited.key for state in states if state.awaited.due_on < today and not state.stopped]
    # A task that has no reminder is listed too. Once overdue, it is among the office's own.
    places = {state.awaited.place for state in states}
    waiting_tasks = [task for task in _list_actor_tasks() if domain.is_waiting_for_others(task, today)]
    return render_template(
        "site/dashboard/waiting.html",
        states=states,
        obstacles=obstacles,
        no_address=OBSTACLE_WORDS["reminder.no_address"],
        late=[key.text for key in late_keys if key not in obstacles],
        tasks=_build_task_rows(session, [task for task in waiting_tasks if task.href not in places]),
        sent=list_sent_reminders(session, limit=_PAGE_SIZE),
        today=today,
    )


@pages.get("/oversikt/nytt")
@requires(domain.FOLLOW_OTHERS)
def news() -> ViewResponse:
    """Show other users' latest actions."""
    since, activities = _load_recent_activities(limit=_PAGE_SIZE)
    year = clock.today().year
    years = (year, year - 1) if require_actor().may(domain.READ_LOG) else ()
    return render_template("site/dashboard/news.html", since=since, activities=activities, years=years)


@pages.get("/oversikt/logg-<int(min=1900, max=2999):year>.xlsx")
@requires(domain.READ_LOG)
def log(year: int) -> ViewResponse:
    """Download a year's audit log as an Excel file."""
    rows = (
        (
            f"{activity.at.astimezone(clock.STOCKHOLM):%Y-%m-%d %H:%M:%S}",
            activity.who,
            activity.sentence,
            f"Sammanträdet {activity.meeting_on}" if activity.meeting_on else activity.about,
        )
        for activity in queries.list_year_activities(db.session(), year)
    )
    title = f"Logg {year}"
    content = to_xlsx(title, ("När", "Vem", "Vad", "Gäller"), rows, made_on=clock.today())
    return download_xlsx(content, title)


def _load_recent_activities(limit: int) -> tuple[datetime, list[domain.Activity]]:
    """Return the time after which an action is new to the user, and other users' latest actions."""
    session, actor = db.session(), require_actor()
    since = accounts.find_previous_login_time(session, actor.user_id) or clock.now() - _WEEK
    rows = queries.list_recent_activities(session, actor, limit=limit * _LOG_ROWS_PER_ACTIVITY)
    return since, domain.deduplicate_activities(rows, limit=limit)


def _format_group_heading(group: domain.TaskGroup, next_meeting_on: date | None) -> str:
    return f"{group} {ui.long_date(next_meeting_on)}" if group is domain.TaskGroup.MEETING else group


@pages.get("/oversikt/kontroll")
@requires(domain.CHECK_INSTALLATION)
def installation() -> ViewResponse:
    """Show the result of the last installation health check."""
    report = heartbeat.load_report(db.session())
    return render_template("site/dashboard/installation.html", report=report, describe_effect=effects.describe_effect)


@pages.post("/oversikt/kontroll")
@requires(domain.CHECK_INSTALLATION)
def look_now() -> ViewResponse:
    """Run the installation health checks now."""
    heartbeat.run_checks_and_save()
    return redirect_to("overview.installation")


def _list_actor_tasks() -> list[Task]:
    """Collect the current user's tasks from every visible feature, sorted."""
    return sort_tasks(list_tasks(db.session(), require_actor(), clock.today()))


def _build_more_link(omitted: domain.OmittedTasks) -> dict[str, str]:
    return {
        "href": url_for("overview.todo", som=omitted.beginning),
        "text": f"{omitted.beginning.rstrip(':')} …",
        "note": f"{domain.format_thousands(omitted.number)} till",
    }


def _build_task_rows(session: Session, listed_tasks: list[Task]) -> list[dict[str, Any]]:
    """Build display rows for tasks, naming the body if they concern several bodies."""
    body_names = queries.map_body_names_by_slug(session, domain.list_slugs_needing_body_name(listed_tasks))
    return [
        {
            "text": task.text,
            "href": task.href,
            "due": _format_relative_day(task.due, clock.today()) if task.due else "",
            "late": task.is_overdue(clock.today()),
            "rule": ", ".join(filter(None, (body_names.get(domain.parse_meeting_slug(task)), task.rule))),
        }
        for task in listed_tasks
    ]


def _format_relative_day(day: date, today: date) -> str:
    """Format a day as "i dag", "i morgon" or "2027-01-19"."""
    return {0: "i dag", 1: "i morgon"}.get((day - today).days, ui.iso_date(day))
