"""Loads the demonstration into an empty database, whole or not at all."""

from collections.abc import Callable, Iterable, Sequence
from functools import partial

from sqlalchemy import Text, select, update
from sqlalchemy.orm import Session

from app.decisions.notice_board.models import BoardWatch
from app.devtools.demo import (
    afterwards,
    annual,
    between,
    bookkeeping,
    budgeting,
    earlier_years,
    first_steps,
    following_goals,
    governing,
    group_meetings,
    incoming_mail,
    keeping_up,
    own_projects,
    paying,
    public_records,
    reporting,
    skipping_days_off,
    surveys,
    year_drafts,
)
from app.devtools.demo.people import FOUNDED, add_presidium, load_association
from app.devtools.demo.plans import MEETINGS, load_visitor_plans
from app.devtools.demo.play import Player
from app.devtools.demo.recess import assign_budgets, fit_to_year
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock
from app.kernel.mail.attachments import Form, get_form, with_form
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.ops.progress import Progress, ignore_progress

Part = Callable[[], object]
_OUTSIDE = "protokoll utanför Klubba"
_STEP = "Läser in demonstrationens delar"


def load(session: Session, progress: Progress = ignore_progress) -> None:
    """Play the whole demonstration in the session; the caller commits."""
    player = Player(load_association(session), is_detailed=False)
    cast = player.cast
    office = cast.director
    today = player.today
    player.desk.plans = load_visitor_plans(today)
    meetings = assign_budgets(fit_to_year(MEETINGS, clock.local_now()), today)
    last_outside_year = today.year
    if any(demo.budget_year == today.year for demo in meetings):
        last_outside_year -= 1
    budget_parts: list[Part] = [
        partial(budgeting.play_contributions, session, office, today),
        partial(budgeting.play_next_budget, session, office, today),
    ]
    parts: list[Part] = [
        partial(add_presidium, cast),
        partial(player.desk.set_up_frames_and_calls, today.year - 1),
        partial(earlier_years.play_initiatives, session, office),
        partial(budgeting.play_outside_budgets, session, office, today, last_outside_year, _OUTSIDE),
        *(partial(player.play, demo) for demo in meetings),
        partial(afterwards.play_post_meeting_events, player),
        partial(afterwards.send_published_minutes, player),
        *list_office_parts(player, play_payments=partial(paying.play_payments, cast, today), budget_parts=budget_parts),
        partial(group_meetings.play_group_meetings, cast, today),
        partial(group_meetings.plan_todays_meeting, cast, today),
        partial(keeping_up.keep_up, cast, today),
        partial(first_steps.prepare_first_steps, player),
        partial(incoming_mail.receive_messages, session, today),
    ]
    with skipping_days_off():
        play_parts(player, parts, progress)


def play_parts(player: Player, parts: Sequence[Part], progress: Progress = ignore_progress) -> None:
    """Play the parts in turn, and leave no e-mail to be sent."""
    session = player.session
    # The invented year's notices count as seen; from now on the worker looks for itself.
    session.add(BoardWatch(first_seen_at=FOUNDED, last_seen_at=clock.now()))
    progress(_STEP, 0, len(parts))
    for done, play_part in enumerate(parts, start=1):
        play_part()
        progress(_STEP, done, len(parts))
    player.mark_emails_sent()
    _note_pdfs_as_sent(session)
    session.execute(update(PdfExport).values(is_awaited=False))  # nobody waits for those of the invented years


def _note_pdfs_as_sent(session: Session) -> None:
    """Let the invented e-mails say that their documents left as PDF, without converting any."""
    for message in session.scalars(select(OutboxMessage).where(OutboxMessage.attachments.cast(Text) != "[]")):
        message.attachments = [
            with_form(attachment, Form.PDF) if get_form(attachment) is Form.UNDECIDED else attachment
            for attachment in message.attachments
        ]


def list_office_parts(player: Player, *, play_payments: Part, budget_parts: Iterable[Part]) -> list[Part]:
    """List what follows from the meetings, in the order that the parts build on each other."""
    cast = player.cast
    session = cast.session
    office = cast.director
    today = player.today
    return [
        partial(between.play_between_meetings, cast, today, fits_plans=not player.is_detailed),
        player.desk.play_pending_applications,
        partial(reporting.play_reports, session, player.desk.applicant, office, today),
        play_payments,
        partial(bookkeeping.play_bookkeeping, session, office, today),
        partial(surveys.play_surveys, session, office, today),
        *budget_parts,
        partial(own_projects.play_own_projects, session, office, today),
        partial(surveys.enter_national_results, session, office),
        partial(following_goals.play_goals, cast, today, is_detailed=player.is_detailed),
        partial(annual.play_annual_report, player),
        partial(surveys.publish_indicators, session, office),
        partial(public_records.play_public_records, session, office, today),
        player.desk.play_round,
        partial(year_drafts.play_drafts, session, office, today),
        partial(governing.play_governing, session, office, today),
    ]
