"""Loads the demonstration into an empty database, whole or not at all."""

from sqlalchemy.orm import Session

from app.devtools.demo import earlier_years, seed_meetings
from app.devtools.demo.afterwards import happen_afterwards
from app.devtools.demo.annual import account_for_the_year
from app.devtools.demo.answers import answer_the_summons
from app.devtools.demo.applications import Desk
from app.devtools.demo.asking import ask
from app.devtools.demo.between import between_meetings
from app.devtools.demo.bookkeeping import keep_books
from app.devtools.demo.budgeting import keep_budgets
from app.devtools.demo.following_goals import follow_goals
from app.devtools.demo.paying import pay
from app.devtools.demo.people import FOUNDED, load_association
from app.devtools.demo.plans import MEETINGS, plan_the_years
from app.devtools.demo.play import Player
from app.devtools.demo.reporting import report
from app.devtools.demo.results import compare_with_riket, show_to_everybody
from app.kernel import clock
from app.publication.models import BoardWatch


def load(session: Session) -> None:
    """Play the whole demonstration in the session; the caller commits."""
    cast = load_association(session)
    # The invented year's notices count as seen; from now on the worker looks for itself.
    session.add(BoardWatch(first_seen_at=FOUNDED, last_seen_at=clock.now()))
    desk = Desk(session, cast)
    desk.frames_and_calls()
    player = Player(session, cast, desk)
    seed_meetings.play_minutes(player)
    seed_meetings.play_summons(player)
    earlier_years.play_initiatives(session, cast.director)
    for demo in MEETINGS:
        player.play(demo)
    happen_afterwards(player)
    between_meetings(session, cast, clock.today())
    answer_the_summons(session, cast, clock.today())
    plan_the_years(session, cast.director, clock.today())
    desk.pending()
    report(session, desk.applicant(), cast.director, clock.today())
    pay(session, cast, clock.today())
    keep_books(session, cast.director, clock.today())
    ask(session, cast.director, clock.today())
    keep_budgets(session, cast.director, clock.today())
    compare_with_riket(session, cast.director)
    follow_goals(session, cast, clock.today())
    account_for_the_year(player)
    show_to_everybody(session, cast.director)
    player.mail_has_left()
