"""The machine's actions that enter money late, correct it or void it (I19)."""

from datetime import date, timedelta

from app.devtools.demo.reporting import invented
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.models import Payment
from app.funding.payments.services import adjustments
from app.funding.payments.services import requests as request_services
from app.funding.reports import services as reports
from app.funding.reports.domain.periods import ReportState
from app.funding.reports.queries.schedules import get_schedule
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from tests.factories.people import actor_for
from tests.integration.decisions.matters import checks
from tests.integration.decisions.matters.actions.paying import restate_from
from tests.integration.decisions.matters.actions.registry import (
    BEFORE_OPENING,
    BOOLEANS,
    KR,
    action,
    meetings_in,
    requests,
)
from tests.integration.decisions.matters.checks import YEAR

LINE = Key("Medfinansiering", YEAR)
KRONOR = (3_000, 11_000)
LAST_DAY_TO_WAIT = date(YEAR, 9, 1)  # the model knows one year


def list_initiatives(office):
    return [office.find_initiative()] if office.cases[0].is_agreed else []


def list_initiatives_in_order(office):
    """The model of I2 cannot tell what a repayment or a voiding does to money that is owed."""
    is_owed = office.paid_while_held or checks.measure_payments(office)[0] > 0
    return [] if is_owed else list_initiatives(office)


def adjust(office, service, actor=None, **values):
    initiative = office.find_initiative()
    version = payments.get_account_version(office.session, initiative)
    return service(
        office.session, adjustments.Adjustment(actor or office.actor, initiative, version, "Enligt samtal"), **values
    )


def may_wait(office):
    has_meeting_ahead = meetings_in(*BEFORE_OPENING)(office)
    return [office] if office.paragraphs and not has_meeting_ahead and clock.today() < LAST_DAY_TO_WAIT else []


@action(8, may_wait, days=(1, 2, 70))
def wait(office, _office, days):
    office.test_clock.stop(f"{clock.today() + timedelta(days=days)}T17:00")


@action(3, list_initiatives, kronor=KRONOR)
def enter_earlier_payment(office, initiative, kronor):
    day = initiative.grant.signed_on
    payment = adjust(office, adjustments.record_earlier_payment, amounts={LINE: kronor * KR}, day=day)
    office.entered_payments[payment.id] = kronor * KR
    restate_from(office, day)


@action(3, list_initiatives_in_order, to_frame=(True, False))
def enter_repayment(office, initiative, to_frame):
    day = max(clock.today() - timedelta(days=1), initiative.grant.signed_on)
    payment = adjust(office, adjustments.record_repayment, amounts={LINE: 1_000 * KR}, day=day, to_frame=to_frame)
    office.entered_payments[payment.id] = -1_000 * KR
    restate_from(office, day)


@action(3, list_initiatives, kronor=KRONOR)
def release(office, _initiative, kronor):
    adjust(office, adjustments.release_to_frame, amounts={LINE: kronor * KR})


@action(2, list_initiatives_in_order)
def claim(office, _initiative):
    due_on = clock.today() + timedelta(days=30)
    adjust(
        office,
        adjustments.claim_repayment,
        claim=adjustments.Claim(2_000 * KR, due_on, "Bankgiro", "670-6600", may_exceed_debt=True),
    )


def list_voidable(office):
    """Return payments, releases and claims, in that order. A claim for a cut grant stays, as I2 demands."""
    if not list_initiatives_in_order(office):
        return []
    entries = payments.map_voidable_entries(office.session, office.find_initiative()).values()
    excess = checks.measure_payments(office)[0]
    return [entry for entry in entries if excess + getattr(entry, "outstanding", max(-entry.ore, 0)) <= 0]


@action(4, list_voidable)
def void(office, entry):
    if isinstance(entry, Payment):
        adjust(office, adjustments.request_voiding, row=entry)
    adjust(office, adjustments.void_entry, actor_for(office.world.chair), row=entry)
    if isinstance(entry, Payment):
        del office.entered_payments[entry.id]
        restate_from(office, entry.paid_on)


def list_paid_requests(office):
    paid = requests(lambda row: row.state is RequestState.PAID)(office)
    return paid if paid and list_initiatives_in_order(office) else []


@action(3, list_paid_requests)
def mark_unpaid(office, row):
    day = row.payment.paid_on
    request_services.mark_unpaid(office.session, actor=office.actor, row=row, version=row.version_id, note="Fel rad")
    restate_from(office, day)


def reports_in(*states):
    def list_reports(office):
        schedules = (get_schedule(office.session, initiative) for initiative in list_initiatives(office))
        return [row for schedule in schedules for row in schedule.rows.values() if row.state in states]

    return list_reports


def _send_report(office, number, kronor):
    session, initiative = office.session, office.find_initiative()
    schedule = get_schedule(session, initiative)
    sheet, draft = build_sheet(session, schedule, number), schedule.rows.get(number)
    answers = {**invented(sheet), "reason": "Vi har räknat om."}
    answers |= {name: kronor * KR if (line.text, line.year) == LINE else 0 for name, line in sheet.lines.items()}
    about = {"actor": office.actor, "initiative": initiative, "number": number}
    row = reports.save_report(session, version=draft.version_id if draft else 0, answers=answers, **about)
    reports.send_report(session, version=row.version_id, **about)
    office.reported_ore[number] = kronor * KR


def _about(office, row):
    return {
        "actor": office.actor,
        "initiative": office.find_initiative(),
        "number": row.number,
        "version": row.version_id,
    }


@action(3, lambda office: list_initiatives(office) if len(office.reported_ore) < 2 else [], is_high=BOOLEANS)
def report(office, _initiative, is_high):
    number = len(office.reported_ore) + 1
    _send_report(office, number, number * 20_000 + is_high * 5_000)


@action(6, reports_in(ReportState.SENT))
def accept_report(office, row):
    reports.accept_report(office.session, **_about(office, row))
    office.accepted_ore[row.number] = office.reported_ore[row.number]


@action(3, reports_in(ReportState.SENT, ReportState.ACCEPTED))
def correct_report(office, row):
    reports.begin_correction(office.session, **_about(office, row))
    _send_report(office, row.number, office.reported_ore[row.number] // KR + 700)
