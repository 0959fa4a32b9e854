"""The demonstration's association with everything under way at once, for the tests that visit every page."""

import tomllib
from datetime import date, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app import create_app
from app.decisions.extracts import queries as extracts_queries
from app.decisions.extracts import services as extracts
from app.decisions.extracts.domain import DeliveryMethod
from app.devtools.demo import budgeting, earlier_years, frozen_on, group_meetings, loading, paying, people
from app.devtools.demo.afterwards import get_last_attestation_day, get_paragraph, play_post_meeting_events
from app.devtools.demo.applications import ApplicationPlayer
from app.devtools.demo.people import Cast, build_actor
from app.devtools.demo.plans import ITEMS, read_meetings
from app.devtools.demo.play import Player
from app.devtools.seed_applications import VAGEN_VIDARE
from app.finance.books.domain.lines import INDIVIDUAL
from app.finance.budget import queries as budgets
from app.finance.budget import services as budget_services
from app.finance.budget.domain.plan import BudgetItem, apply_grants
from app.finance.ledger import queries as ledger_queries
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.applications.models import Application
from app.funding.casework.services import intake
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import spread_over_lines
from app.funding.payments.services import adjustments
from app.funding.preparation.services.opinions import rounds as round_services
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.days import working_day_on_or_before
from app.kernel.database import db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import seed_minutes, seed_minutes_play, seed_summons

_SEED = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
MEETINGS = read_meetings(_SEED)
# What each recipient of the plan of meetings gets; the one who is not named here still waits.
_SENT: dict[str, tuple[DeliveryMethod, str]] = {
    "Norsjö kommun": (DeliveryMethod.MAIL, "osten@klubba.example"),
    "Region Västerbotten": (DeliveryMethod.MAIL, "karin@klubba.example"),
    "Förbundets revisorer": (DeliveryMethod.LETTER, "Förbundets revisorer, Skellefteå kommun, 931 85 Skellefteå"),
    "Samverkansteamet i Norsjö": (DeliveryMethod.LETTER, "Samverkansteamet, Storgatan 67, 935 81 Norsjö"),
}
_POSTED = "Förbundets revisorer"
_VAGEN_VIDARE = "Ansökan om medfinansiering, Vägen vidare"
_RAISED = 150_000_00


def load(session: Session, *, summons_groups: bool = False) -> None:
    player = Player(people.load_association(session))
    parts: list[loading.Part] = [
        partial(player.desk.set_up_frames_and_calls, 2017),
        partial(_play_minutes, player),
        partial(_play_summons, player),
        partial(earlier_years.play_initiatives, session, player.cast.director),
        *(partial(player.play, demo) for demo in MEETINGS),
        partial(play_post_meeting_events, player),
        partial(_send_extracts, player),
        partial(_attest_immediately, player),
        *loading.list_office_parts(
            player,
            play_payments=partial(_play_payments, player.cast, player.today),
            budget_parts=[partial(_play_budgets, player.cast, player.today)],
        ),
    ]
    if summons_groups:
        parts.append(partial(group_meetings.play_group_meetings, player.cast, player.today))
    loading.play_parts(player, parts)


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


VAGEN_VIDARE_RECEIVED_ON, VAGEN_VIDARE_GROUP_MET_ON = date(2017, 1, 20), date(2017, 2, 10)


def _play_vagen_vidare(desk: ApplicationPlayer) -> Application:
    """Play the application that the group met about on 10 February 2017."""
    application = desk.write_and_submit(VAGEN_VIDARE, VAGEN_VIDARE_RECEIVED_ON)
    desk.made["vagen"] = application
    with frozen_on(VAGEN_VIDARE_RECEIVED_ON + timedelta(days=3)):
        intake.register_application(**desk.cast.about(application))
    round_ = desk.assign_to_group(
        application, "lsg", VAGEN_VIDARE_RECEIVED_ON + timedelta(days=6), VAGEN_VIDARE_GROUP_MET_ON
    )
    people = ("lena", "mikael", "cecilia", "hakan", "maj")
    desk.send_opinions(round_, [(key, Stance.GRANT) for key in people], VAGEN_VIDARE_GROUP_MET_ON)
    desk.record_group_position(application, Stance.GRANT, VAGEN_VIDARE_GROUP_MET_ON, people)
    with frozen_on(VAGEN_VIDARE_GROUP_MET_ON):
        round_services.close_round(**desk.cast.about(application))
    desk.propose(application, VAGEN_VIDARE_GROUP_MET_ON, DecisionKind.GRANT)
    return application


def _play_summons(player: Player) -> None:
    """Play the meeting of 2017-02-24: the summons follows the facts, the decisions are invented."""
    cast = player.cast
    application = _play_vagen_vidare(player.desk)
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


def _play_payments(cast: Cast, today: date) -> None:
    """Enter the planned payments of past years, and two payment requests for this year."""
    clerk, director = build_actor(cast.people["jonas"], Role.ADMINISTRATOR), cast.director
    session, ready = cast.session, []
    for initiative in initiatives.list_initiatives(session, director, everything=True):
        if initiative.moved_in or initiative.is_own:  # paid with its own years, or never
            continue
        _enter_past_payments(session, clerk, initiative, today)
        due = payments.compute_due_now(session, initiative, payments.get_account(session, initiative))
        signed = initiative.grant.signed_on < today - timedelta(days=9)
        if due.ore and signed and not payments.check_overdue_reports(session, initiative):
            ready.append((initiative, due.ore // 200 * 100))
    # Owners who can log in are left their own requests to write.
    ready.sort(key=lambda pair: len(initiatives.list_owner_people(session, pair[0])))
    for initiative, ore in ready[:1]:
        requested_on = _choose_request_day(session, initiative, ore, today)
        paying.pay_request(cast, initiative, ore, "årets första period", requested_on)
    for initiative, ore in ready[1:2] or ready:
        with frozen_on(working_day_on_or_before(today - timedelta(days=1))):
            paying.create_checked_request(session, clerk, initiative, ore // 200 * 100, "årets andra period")


def _choose_request_day(session: Session, initiative: Initiative, ore: int, today: date) -> date:
    """Request the spring's money in July if that is past, so that the books have it when its participants count."""
    latest, july = today - timedelta(days=9), date(today.year, 7, 6)
    with frozen_on(july):
        is_due = payments.compute_due_now(session, initiative, payments.get_account(session, initiative)).ore >= ore
    return july if is_due and initiative.grant.signed_on < july < latest else latest


def _enter_past_payments(session: Session, clerk: Actor, initiative: Initiative, today: date) -> None:
    plan = [(payment.due_on, payment.ore) for payment in grant_queries.list_planned_payments(session, initiative)]
    for number, (planned, ore) in enumerate(plan):
        day = max(planned, initiative.grant.signed_on)
        if day.year < today.year and (amounts := spread_over_lines(payments.get_account(session, initiative), ore)):
            entry = adjustments.Adjustment(clerk, initiative, number, f"Verifikation A{initiative.id}{number}")
            with frozen_on(max(day, today - timedelta(days=30))):  # or they would be the overview's news
                adjustments.record_earlier_payment(session, entry, amounts=amounts, day=day)


def _play_budgets(cast: Cast, today: date) -> None:
    """Play the budgets up to this year's, and next year's as a draft that is out for samråd."""
    budgeting.play_outside_budgets(**cast.office, today=today, last_year=today.year, reference="§ 48")
    budgeting.play_contributions(**cast.office, today=today)
    _revise_budget(budgeting.BudgetPlayer(cast.session, cast.director, today.year, today.year), today)
    with frozen_on(today - timedelta(days=16)):
        following = budgeting.BudgetPlayer(cast.session, cast.director, today.year + 1, today.year)
        following.draft_proposal()
        following.consult()


def _revise_budget(desk: budgeting.BudgetPlayer, today: date) -> None:
    if (day := date(desk.year, 6, 12)) < today:
        with frozen_on(day):
            session = desk.session
            row = budget_services.create_draft(session, actor=desk.actor, year=desk.year)
            amounts = dict(budgets.load_plan(session, row).amounts)
            first, *planned = amounts[BudgetItem(INDIVIDUAL)]
            amounts[BudgetItem(INDIVIDUAL)] = (first + _RAISED, *planned)
            granted = {
                item: (ore, 0, 0)
                for item, (ore, *_) in ledger_queries.map_committed_by_item(session, desk.year).items()
            }
            amounts, comment = apply_grants(amounts, granted), desk.seed["revised"]
            budget_fields = {"amounts": amounts, "comment": comment, "reserved": row.reserved}
            budget_services.save_draft(session, budget=row, **budget_fields, **desk.budget_args)
            desk.adopt(row, day, "§ 21")


def _send_extracts(player: Player) -> None:
    """Send extracts of the meeting plan by e-mail and post; one letter stays unposted."""
    session = player.session
    meeting = session.scalars(select(Meeting).filter_by(state=MeetingState.ATTESTED)).one()
    numbers = [
        row.number
        for row in minutes.list_paragraphs(session, meeting.id)
        if row.number is not None and row.heading == _SEED["items"]["meeting_plan"]["heading"]
    ]
    with frozen_on(get_last_attestation_day(player, meeting), 13):
        extracts.send_extracts(
            **player.cast.office,
            meeting_id=meeting.id,
            numbers=numbers,
            choices=[
                extracts.Choice((line.id,), *_SENT[line.name])
                for line in extracts_queries.list_recipients(session, meeting.id)
                if line.name in _SENT
            ],
        )
        player.mark_emails_sent()
        for line in extracts_queries.list_recipients(session, meeting.id):
            if line.name == _POSTED and line.dispatch_id is not None:
                extracts.register_posted(
                    **player.cast.office, meeting_id=meeting.id, dispatch_id=line.dispatch_id, posted_on=clock.today()
                )


def _attest_immediately(player: Player) -> None:
    """Let the decision that an applicant waits for be signed at once, posted and sent by itself."""
    session = player.session
    meeting, paragraph = get_paragraph(
        session,
        Paragraph.heading == f"Ansökan om medfinansiering, {ITEMS['vaxtplats'].heading}",
        MeetingState.MINUTES_DRAFTING,
    )
    with frozen_on(meeting.held_on, 14):
        paragraph_args: dict[str, Any] = {**player.cast.on(meeting), "paragraph_id": paragraph.id}
        minutes_lock.declare_immediate(**paragraph_args)
        version = minutes_lock.freeze_immediate(**paragraph_args)
        for signer in version.signers:
            player.sign(version, signer.person_id)
    with frozen_on(meeting.held_on + timedelta(days=1)):
        player.post(meeting, paragraph.id)
        letters.send_letter(**player.cast.about(player.desk.made["vaxtplats"]))
        player.mark_emails_sent()


if __name__ == "__main__":  # what a release stores
    with create_app().app_context(), db.new_transaction() as writing:
        load(writing, summons_groups=True)
