"""What the notices add to *Efter mötet*, a meeting's page and *Att göra*."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date, timedelta
from itertools import groupby
from operator import attrgetter
from typing import TYPE_CHECKING, Any

from flask import render_template, url_for
from markupsafe import Markup
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.settings import get_charter
from app.decisions.after_meeting.domain import Question, Row, Topic, Wanted, build_task
from app.decisions.notice_board import domain, notifications, queries
from app.decisions.notice_board.models import Posting
from app.decisions.notice_board.routes import public
from app.decisions.notice_board.routes.postings import (
    POST_NOTICES,
    READ_POSTINGS,
    PostingDayForm,
    PostingForm,
    ShownForm,
    build_form_name,
)
from app.decisions.notice_board.services import proofs, take_down
from app.decisions.notice_board.services.last_day import describe_early_notices
from app.decisions.notice_board.services.postings import list_with_same_day, register_postings
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor
from app.kernel.core.settings import settings
from app.kernel.core.todo import Task
from app.kernel.database import db, edit_conflicts
from app.kernel.http import ui
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.mail import outbox
from app.kernel.text.swedish import format_datetime, join_words
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard
    from app.meetings.agenda.models import Meeting


def _list_attested(session: Session, meeting: Meeting) -> list[AttestedMinutes]:
    versions = queries.list_attested_versions(session, meeting.id)
    return [minutes_services.build_attested_minutes(session, version) for version in versions]


def list_rows(session: Session, meeting: Meeting, actor: Actor, wanted: Wanted) -> Iterator[Row]:
    """Yield a row for each notice that is not yet on every board that people put it on."""
    if not wanted.has_topic(Topic.NOTICE):
        return
    for minutes in _list_attested(session, meeting) if actor.may(POST_NOTICES, meeting) else ():
        missing = queries.list_missing_boards(session, meeting.id, minutes.paragraph_id)
        if boards := [notice_board for notice_board in missing if not notice_board.digital]:
            yield _build_posting_choice(session, actor, minutes, boards)


def _build_posting_choice(
    session: Session, actor: Actor, minutes: AttestedMinutes, boards: Sequence[NoticeBoard]
) -> Row:
    board_ids = [notice_board.id for notice_board in boards]
    subject = f"Anslaget om {minutes.paragraphs}" if minutes.paragraph_id else "Anslaget"
    return Row(
        f"notice-{minutes.version_id}",
        Topic.NOTICE,
        f"{subject} är uppsatt",
        f"Gäller {join_words(notice_board.name for notice_board in boards)}. Markera när du vet att det sitter uppe.",
        run=lambda posted_on: register_postings(
            session,
            actor=actor,
            meeting_id=minutes.meeting_id,
            board_ids=board_ids,
            posted_on=posted_on,
            paragraph_id=minutes.paragraph_id,
        ),
        version=edit_conflicts.content_version(board_ids),
        question=Question.POSTED_ON,
        is_ticked=False,  # it starts the appeal period, and Klubba cannot see others' boards (rule K20)
    )


def render_section(session: Session, meeting: Meeting, actor: Actor, forms: Mapping[str, Form]) -> str:
    """Render every board, with its notice or what is left to do."""
    if not actor.may(READ_POSTINGS, meeting):
        return ""
    attested = _list_attested(session, meeting)
    html = render_template(
        "decisions/notice_board/_boards.html",
        meeting=meeting,
        groups=[_build_version_group(minutes, forms) for minutes in attested],
        has_mail_server=bool(settings().smtp_host),
        lacks_court=not get_charter(session).appeal_court,
    )
    return Markup(html)  # noqa: S704 -- the template escapes


def _build_version_group(minutes: AttestedMinutes, forms: Mapping[str, Form]) -> dict[str, Any]:
    """Build the page's section for one attested version: the whole minutes, or one §."""
    session, is_office_user = db.session(), require_actor().may(POST_NOTICES)
    due = domain.compute_posting_deadline(minutes.attested_on)
    meeting_id, paragraph_id = minutes.meeting_id, minutes.paragraph_id
    requests = notifications.get_latest_requests(session, minutes.version_id)
    period = queries.get_appeal_period(session, minutes.version_id)
    postings = queries.list_postings_about(session, meeting_id, paragraph_id)
    return {
        "period": period,
        "early": describe_early_notices(session, period),
        "may_post": is_office_user,
        "proved": queries.find_newest_proved(postings),
        "unconfirmed": [posting for posting in postings if take_down.needs_confirmation(session, posting)],
        "without_board": queries.list_members_without_board(session, minutes.version_id),
        "notice_text": notifications.format_notice(session, minutes),
        "requests": {
            address: (message.created_at, outbox.get_status(message)) for address, message in requests.items()
        },
        "minutes": minutes,
        "has_errors": bool(forms),
        "due": due,
        "late": clock.today() > due,
        "rows": [_build_posting_row(posting, postings, period, forms, office=is_office_user) for posting in postings],
        "missing": [
            _build_missing_row(notice_board, paragraph_id, forms, office=is_office_user)
            for notice_board in queries.list_missing_boards(session, meeting_id, paragraph_id)
        ],
    }


def _build_posting_row(
    posting: Posting,
    postings: Sequence[Posting],
    period: domain.AppealPeriod,
    forms: Mapping[str, Form],
    *,
    office: bool,
) -> dict[str, Any]:
    is_down, is_broken = posting.taken_down_at is not None, posting.broken_at is not None
    last_day = period.last_day_up(posting.last_day)
    is_prolonged = last_day is None or (last_day != posting.last_day and clock.today() <= last_day)
    display = proofs.load_display_record(db.session(), posting)
    gaps = take_down.map_unanswered_gaps(db.session(), [posting]).get(posting.id, ())
    can_repost = office and is_broken and not is_down and not gaps
    is_manual = office and not posting.notice_board.digital and not is_down and not is_broken
    same_day = list_with_same_day(postings, posting) if office else []
    day_form = _get_or_create_form(forms, PostingDayForm, f"ratta-{posting.id}", posting.posted_on)
    return {
        "posting": posting,
        "day_form": day_form if posting in same_day else None,
        "shares_day": len(same_day) > 1,
        "must_notify": is_manual
        and is_prolonged
        and not (posting.notice_board.registrar_email and settings().smtp_host),
        "kind": "late" if (is_broken or gaps) and not is_down else _get_state_mark(posting),
        "word": "Visades anslaget hela tiden?" if gaps else _describe_state(posting, period),
        "unseen": domain.describe_pauses(gaps),
        "was_shown": _get_or_create_form(forms, ShownForm, f"visades-{posting.id}") if gaps and office else None,
        "new_last_day": domain.last_day_to_appeal(clock.today()),
        "seen": display.sentence if display else "",
        "pauses": _format_pause_rows(display) if display else [],
        "anew": _get_or_create_form(forms, PostingForm, f"anslag-{posting.id}") if can_repost else None,
        "may_break": is_manual,
    }


def _format_pause_rows(display: domain.DisplayRecord) -> list[list[str]]:
    """Return the longer times when the notice was not seen, as rows (rule K20)."""
    return [
        [ui.iso_date_and_time(pause.begins), ui.iso_date_and_time(pause.ends), domain.format_duration(pause.length)]
        for pause in display.notable
    ]


def _get_state_mark(posting: Posting) -> str:
    if posting.taken_down_at:
        return "done"
    return "current" if posting.reachable else "warning"


def _describe_state(posting: Posting, period: domain.AppealPeriod) -> str:
    if posting.broken_at is not None:
        return "Ersatt av ett nytt anslag" if posting.taken_down_at else "Måste sättas upp på nytt"
    if posting.taken_down_at is not None:
        return (
            f"Var uppe till och med {ui.long_date(posting.down_on - timedelta(days=1))}"
            if posting.down_on
            else "Nedtaget"
        )
    if not posting.reachable:
        return "Allmänheten når inte anslaget"
    last_day = period.last_day_up(posting.last_day)
    return "Kan tas ned" if last_day and last_day < clock.today() else public.describe_last_day(last_day)


def _build_missing_row(
    board: NoticeBoard, paragraph_id: int | None, forms: Mapping[str, Form], *, office: bool
) -> dict[str, Any]:
    name = build_form_name(board.id, paragraph_id)
    return {"board": board, "id": name, "form": _get_or_create_form(forms, PostingForm, name) if office else None}


def _get_or_create_form(forms: Mapping[str, Form], form_class: type[Form], name: str, day: date | None = None) -> Form:
    """Return the form that was sent, or an empty one with a day, by default today."""
    return forms.get(name) or form_class(formdata=None, prefix=f"{name}-", data={"posted_on": day or clock.today()})


_UNREACHABLE_GRACE = timedelta(minutes=15)


def build_notice_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Tell the meeting's page what remains to be posted."""
    if meeting.state not in terms.ATTESTED or not actor.may(READ_POSTINGS, meeting):
        return Panel()
    href = url_for("after.index", day=meeting.day, _anchor="anslag")
    postings, periods = queries.load_postings_with_periods(session, meeting.id)
    waiting = _list_waiting_boards(session, meeting, postings) if actor.may(POST_NOTICES, meeting) else []
    gaps_by_posting = take_down.map_unanswered_gaps(session, postings)
    unstarted = any(not (period.last_day or period.restarts or period.early_ids) for period in periods.values())
    is_cut_short = any(period.early_ids and not period.last_day for period in periods.values())
    no_board = PanelLack("Anslagstavla saknas, så överklagandetiden har inte börjat", href)
    lacks_board = unstarted and not waiting and actor.may(POST_NOTICES, meeting)
    return Panel(
        lacks=tuple(
            PanelLack(
                f"Svara på om anslaget på {posting.notice_board.name} visades hela tiden"
                if posting.id in gaps_by_posting
                else f"Anslaget på {posting.notice_board.name} måste sättas upp på nytt",
                href,
                "late",
            )
            for posting in postings
            if posting.id in gaps_by_posting or (posting.broken_at is not None and posting.taken_down_at is None)
        )
        + tuple(_build_lack(session, list(rows), href) for _, rows in groupby(waiting, attrgetter("version_id")))
        + ((PanelLack("Ett anslag togs ned för tidigt", href, "late"),) if is_cut_short else ())
        + ((no_board,) if lacks_board else ()),
        next_text=_describe_next_step(waiting),
    )


def _describe_next_step(waiting: Sequence[queries.WaitingBoard]) -> str:
    if not any(row.paragraph_id is None for row in waiting):
        return ""
    names = join_words(dict.fromkeys(row.board_name for row in waiting))
    verb = "Registrera" if any(row.at_member for row in waiting) else "Sätt upp"
    return f"Protokollet är justerat. {verb} anslaget på {names}."


def _list_waiting_boards(session: Session, meeting: Meeting, postings: Sequence[Posting]) -> list[queries.WaitingBoard]:
    """Return the boards that the notice of this meeting's minutes is not on yet (rule F7)."""
    immediate = any(posting.minutes_version.paragraph_id is not None for posting in postings)
    has_broken = any(posting.broken_at for posting in postings)
    if meeting.state is not MeetingState.ATTESTED and not immediate and not has_broken:
        return []
    rows = queries.list_waiting_boards(session, clock.today())
    return [row for row in rows if days.date_slug(row.held_on) == meeting.day.slug]


def _build_lack(session: Session, rows: Sequence[queries.WaitingBoard], href: str) -> PanelLack:
    """Build one line for the boards that lack the same notice."""
    first = rows[0]
    is_past_deadline = clock.today() > domain.compute_posting_deadline(first.attested_on)
    is_late = is_past_deadline and not all(row.is_requested for row in rows)
    subject = "Anslaget" if first.number is None else f"Anslaget om {_format_paragraph_label(session, first)}"
    text = f"{subject} är inte registrerat på {join_words(row.board_name for row in rows)}"
    return PanelLack(text, href, "late" if is_late else "missing")


def _format_paragraph_label(session: Session, row: queries.WaitingBoard) -> str:
    """Return "§ 62", as the body calls its §§ of that year (rule NUM)."""
    pattern = settings_queries.get_charter(session).get_paragraph_pattern(row.body_id, row.held_on.year)
    return terms.format_label(pattern, row.number or 0, row.held_on.year)


def list_notice_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks to post, vouch for, repost or confirm notices (K19, K20)."""
    if not actor.may(POST_NOTICES):
        return []
    postings = queries.list_active_postings(session)
    gaps_by_posting = take_down.map_unanswered_gaps(session, postings)
    tasks = [
        *_iter_unreachable_tasks(),
        *(_build_put_up_task(session, row, today) for row in queries.list_waiting_boards(session, today)),
        *filter(
            None, (_build_posting_task(session, posting, gaps_by_posting.get(posting.id, ())) for posting in postings)
        ),
    ]
    # The members' boards share one task for the same minutes; keep the one due first.
    unique: dict[tuple[str, str], Task] = {}
    for task in sorted(tasks, key=lambda task: task.due or date.max):
        unique.setdefault((task.text, task.href), task)
    return list(unique.values())


def _build_posting_task(session: Session, posting: Posting, gaps: Sequence[domain.Pause]) -> Task | None:
    """Build the task that an active posting needs, if any."""
    day = posting.minutes_version.meeting.day
    href = url_for("after.index", day=day)
    where = f"{posting.notice_board.name} för protokollet från den {ui.long_date(day)}"
    if gaps:
        text = f"Svara på om anslaget visades på {where}"
        rule = f"inte sett {domain.describe_pauses(gaps)}"
        return build_task(text, href, day, Topic.NOTICE, clock.local_date(gaps[0].ends), rule)
    if posting.broken_at is not None:
        text = f"Anslaget måste sättas upp på nytt på {where}"
        return build_task(
            text, href, day, Topic.NOTICE, clock.local_date(posting.broken_at), "överklagandetiden är bruten"
        )
    if take_down.needs_confirmation(session, posting):  # no due date: a notice that stays up does no harm
        text = f"Bekräfta att anslagen har varit uppe för protokollet från den {ui.long_date(day)}"
        return build_task(text, href, day, Topic.NOTICE)
    return None


def _iter_unreachable_tasks() -> Iterator[Task]:
    """Yield a task to check the board if the server has not reached it for a while."""
    since = public.get_window().out_of_reach_since
    if since is not None and clock.now() - since >= _UNREACHABLE_GRACE:
        text = f"Kontrollera att anslagstavlan kan läsas på {proofs.get_board_url()}"
        rule = f"servern når inte sidan sedan {format_datetime(since)}"
        yield Task(text, url_for("notices.index"), clock.local_date(since), rule)


def _build_put_up_task(session: Session, row: queries.WaitingBoard, today: date) -> Task:
    due = domain.compute_posting_deadline(row.attested_on)
    subject = "protokollet"
    if row.number is not None:
        subject = f"den omedelbart justerade {_format_paragraph_label(session, row)}"
    action = "Registrera medlemmarnas anslag" if row.at_member else f"Sätt upp anslaget på {row.board_name}"
    text = f"{action} för {subject} från den {ui.long_date(row.held_on)}"
    href = url_for("after.index", day=row.held_on)
    if row.is_requested and due < today:  # the office has done its part, and the registrar is reminded
        return build_task(text, href, row.held_on, Topic.NOTICE)
    return build_task(text, href, row.held_on, Topic.NOTICE, due, "andra dagen efter justeringen")
