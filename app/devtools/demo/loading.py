"""Loads the demonstration into an empty database, whole or not at all."""

from collections.abc import Callable, Iterable, Sequence
from datetime import date, timedelta
from functools import partial

from sqlalchemy import Text, select, update
from sqlalchemy.orm import Session

from app.decisions.notice_board.models import BoardWatch
from app.devtools import seed_minutes, seed_minutes_play, seed_summons
from app.devtools.demo import (
    afterwards,
    annual,
    between,
    bookkeeping,
    budgeting,
    earlier_years,
    first_steps,
    following_goals,
    frozen_on,
    governing,
    group_meetings,
    keeping_up,
    own_projects,
    paying,
    public_records,
    reporting,
    surveys,
    year_drafts,
)
from app.devtools.demo.applications import VAGEN_VIDARE_GROUP_MET_ON
from app.devtools.demo.people import FOUNDED, add_presidium, load_association
from app.devtools.demo.plans import MEETINGS, DemoMeeting
from app.devtools.demo.play import Player
from app.devtools.demo.recess import fit_to_year
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail.attachments import Form, get_form, with_form
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.ops.progress import Progress, ignore_progress, show_progress

Part = Callable[[], object]
_VAGEN_VIDARE = "Ansökan om medfinansiering, Vägen vidare"
_STEP = "Läser in demonstrationens delar"


def load(session: Session, progress: Progress = ignore_progress) -> None:
    """Play the whole demonstration in the session; the caller commits."""
    player = Player(load_association(session))
    today = player.today
    parts: list[Part] = [
        partial(add_presidium, player.cast),
        *list_meeting_parts(player, fit_to_year(MEETINGS, clock.local_now())),
        *list_office_parts(player, consulted_on=min(today - timedelta(days=16), date(today.year, 10, 1))),
        partial(group_meetings.play_group_meetings, player.cast, today),
        partial(keeping_up.keep_up, player.cast, today),
        partial(first_steps.prepare_first_steps, player),
    ]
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


def load_at_command_line(session: Session) -> None:
    """Load the demonstration, and show how far it has come."""
    with show_progress() as progress:
        load(session, progress)


def list_meeting_parts(player: Player, meetings: Iterable[DemoMeeting]) -> list[Part]:
    """List the earlier years, and then these meetings with their applications."""
    return [
        player.desk.set_up_frames_and_calls,
        partial(_play_minutes, player),
        partial(_play_summons, player),
        partial(earlier_years.play_initiatives, player.session, player.cast.director),
        *(partial(player.play, demo) for demo in meetings),
        partial(afterwards.play_post_meeting_events, player),
    ]


def list_office_parts(player: Player, *, consulted_on: date) -> list[Part]:
    """List what follows from the meetings, in the order that the parts build on each other."""
    cast = player.cast
    session = cast.session
    office = cast.director
    today = player.today
    return [
        partial(between.play_between_meetings, cast, today),
        player.desk.play_pending_applications,
        partial(reporting.play_reports, session, player.desk.applicant, office, today),
        partial(paying.play_payments, cast, today),
        partial(bookkeeping.play_bookkeeping, session, office, today),
        partial(surveys.play_surveys, session, office, today),
        partial(budgeting.play_budgets, session, office, today, consulted_on),
        partial(own_projects.play_own_projects, session, office, today),
        partial(surveys.enter_national_results, session, office),
        partial(following_goals.play_goals, cast, today),
        partial(annual.play_annual_report, player),
        partial(surveys.publish_indicators, session, office),
        partial(public_records.play_public_records, session, office, today),
        player.desk.play_round,
        partial(year_drafts.play_drafts, session, office, today),
        partial(governing.play_governing, session, office, today),
    ]


def _play_minutes(player: Player) -> None:
    """Play the meeting of 2016-11-18 from its agenda to minutes that nobody can appeal any more."""
    with frozen_on(date(2016, 10, 3), 9):
        meeting = seed_minutes_play.plan_meeting(player.cast)
    with frozen_on(seed_minutes.SUMMONED_ON, 10):
        player.summon(meeting)
    with frozen_on(seed_minutes.HELD_ON, 10):
        seed_minutes_play.add_late_items(player.cast, meeting)
        seed_minutes_play.hold_meeting(player.cast, meeting)
    player.finish(meeting, attested_on=seed_minutes.ATTESTATION_ON)


def _play_summons(player: Player) -> None:
    """Play the meeting of 2017-02-24: the summons follows the facts, the decisions are invented."""
    cast = player.cast
    application = player.desk.play_vagen_vidare()
    with frozen_on(date(2017, 1, 9), 9):
        meeting = seed_summons.plan_meeting(
            **cast.office,
            body_id=cast.board.id,
            convener_id=cast.director.person_id,
            cases={_VAGEN_VIDARE: db.require(application.case_id)},
        )
    with frozen_on(VAGEN_VIDARE_GROUP_MET_ON + timedelta(days=4)):
        player.desk.put_on_agenda("vagen", meeting)
    with frozen_on(seed_summons.SENT_ON, 10):
        player.summon(meeting)
    with frozen_on(seed_summons.HELD_ON, 8):
        player.open(meeting)
    with frozen_on(seed_summons.HELD_ON, 13):
        player.desk.record_ruling("vagen")
        player.close(meeting)
    player.finish(meeting, attested_on=seed_summons.HELD_ON + timedelta(days=6))
    player.desk.play_after_decision("vagen", seed_summons.HELD_ON + timedelta(days=10))
