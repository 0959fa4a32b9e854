"""Loads the demonstration into an empty database, whole or not at all."""

from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.decisions.notice_board.models import BoardWatch
from app.devtools import seed_minutes, seed_minutes_play, seed_summons
from app.devtools.demo import (
    afterwards,
    annual,
    asking,
    at,
    between,
    bookkeeping,
    budgeting,
    earlier_years,
    following_goals,
    paying,
    public_records,
    reporting,
)
from app.devtools.demo.applications import VAGEN_VIDARE_MET
from app.devtools.demo.people import FOUNDED, load_association
from app.devtools.demo.plans import MEETINGS
from app.devtools.demo.play import Player
from app.kernel.core import clock
from app.kernel.database import db

_VAGEN_VIDARE = "Ansökan om medfinansiering, Vägen vidare"


def load(session: Session) -> None:
    """Play the whole demonstration in the session; the caller commits."""
    cast = load_association(session)
    # The invented year's notices count as seen; from now on the worker looks for itself.
    session.add(BoardWatch(first_seen_at=FOUNDED, last_seen_at=clock.now()))
    player, office, today = Player(cast), cast.director, clock.today()
    player.desk.frames_and_calls()
    _play_minutes(player)
    _play_summons(player)
    earlier_years.play_initiatives(session, office)
    for demo in MEETINGS:
        player.play(demo)
    afterwards.happen_afterwards(player)
    between.between_meetings(cast, today)
    player.desk.pending()
    reporting.report(session, player.desk.applicant, office, today)
    paying.pay(cast, today)
    bookkeeping.keep_books(session, office, today)
    asking.ask(session, office, today)
    budgeting.keep_budgets(session, office, today)
    asking.compare_with_riket(session, office)
    following_goals.follow_goals(cast, today)
    annual.account_for_the_year(player)
    asking.show_to_everybody(session, office)
    public_records.keep_records(session, office, today)
    player.mail_has_left()


def _play_minutes(player: Player) -> None:
    """Play the meeting of 2016-11-18 from its agenda to minutes that nobody can appeal any more."""
    with at(date(2016, 10, 3), 9):
        meeting = seed_minutes_play.plan(player.cast)
    with at(seed_minutes.SUMMONED_ON, 10):
        player.summon(meeting)
    with at(seed_minutes.HELD_ON, 10):
        seed_minutes_play.add_late_items(player.cast, meeting)
        seed_minutes_play.hold(player.cast, meeting)
    player.finish(meeting, attested_on=seed_minutes.ATTESTATION_ON)


def _play_summons(player: Player) -> None:
    """Play the meeting of 2017-02-24: the summons follows the facts, the decisions are invented."""
    cast = player.cast
    made = player.desk.vagen_vidare()
    with at(date(2017, 1, 9), 9):
        meeting = seed_summons.plan(
            **cast.office,
            body_id=cast.board.id,
            convener_id=cast.director.person_id,
            cases={_VAGEN_VIDARE: db.or_404(made.case_id)},
        )
    with at(VAGEN_VIDARE_MET + timedelta(days=4)):
        player.desk.place("vagen", meeting)
    with at(seed_summons.SENT_ON, 10):
        player.summon(meeting)
    with at(seed_summons.HELD_ON, 8):
        player.open(meeting)
    with at(seed_summons.HELD_ON, 13):
        player.desk.state("vagen")
        player.close(meeting)
    player.finish(meeting, attested_on=seed_summons.HELD_ON + timedelta(days=6))
    player.desk.after("vagen", seed_summons.HELD_ON + timedelta(days=10))
