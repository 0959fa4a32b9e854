"""What the office enters: moves, earlier payments, and money back (rules MOVE, BACK)."""

import pytest

from app.association.accounts.models import User
from app.association.organisation.models import Setting
from app.association.reminders.services import send_due_reminders
from app.funding.approvers import services as approvers
from app.funding.payments import queries
from app.funding.payments.services import adjustments
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from tests.factories.economy import KR, RENT, STAFF
from tests.factories.reports import send_report

TODAY, GIRO = "2017-04-03", "670-6600"


def void_entry(desk, kind, index=-1) -> str:
    ids = [
        entry_id
        for entry_kind, entry_id in queries.map_voidable_entries(desk.session, desk.found)
        if entry_kind == kind
    ]
    page = f"stryk/{kind}/{ids[index]}"
    page_text = desk.enter(page)
    return desk.fill(desk.chair, f"{desk.home}/pengar/{page}").words if kind == "betalning" else page_text


def accept_final_report(desk, staff, rent):
    desk.on("2018-02-01")
    for _ in range(2):
        used = {STAFF: staff * KR, RENT: rent * KR}
        send_report(desk.session, desk.actors[desk.director], desk.found, used, accept=True)


def test_rule_move_small_moves_add_up_to_the_limit(desk):
    source_and_target = {"source": STAFF.field, "target": RENT.field}
    assert "är flyttade" in desk.enter("omfordela", amount="5 000", **source_and_target)
    assert "har ändrats" in desk.clerk.post(f"{desk.home}/pengar/omfordela", data=desk.sent).words
    assert "skulle bli 10 001 kr" in desk.enter("omfordela", amount="5 001", **source_and_target)
    desk.session.add(Setting(name="move_percent", value=20, changed_at=clock.now()))
    assert "är flyttade" in desk.enter("omfordela", amount="5 001", **source_and_target)
    desk.approved(staff=0, rent=25_000)
    assert "är makulerad" in void_entry(desk, "andring")
    assert "bygger på den" in void_entry(desk, "andring")
    assert queries.map_committed_by_line(desk.session, desk.found) == {RENT: 25_000 * KR}


def test_rule_back_unused_money_is_claimed_and_the_frame_gets_its_room(desk, outbox):
    assert "undertecknades 2017-03-10" in desk.enter("tidigare", staff="1", day="2017-03-09")
    assert "ligger i framtiden" in desk.enter("tidigare", staff="1", day="2017-04-04")
    desk.enter("tidigare", staff="70 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, 10_000)
    assert "Slutreglera Vägen vidare" in desk.clerk.get(desk.home).words
    assert "10 000 kr ska betalas tillbaka" in desk.enter("slutreglera", giro=GIRO)
    assert "Slutreglera" not in desk.clerk.get(desk.home).words
    entry = adjustments.Adjustment(desk.actors[desk.clerk], desk.found, 3, "")
    with pytest.raises(DomainError, match="not_final"):
        adjustments.settle_initiative(desk.session, entry, claim=None)
    assert desk.frame == 80_000
    desk.on("2018-03-12")
    desk.enter("aterbetalning", staff="4 000", day="2018-03-12")
    send_due_reminders(desk.session)
    assert "tillbaka 6 000 kr till bankgiro 670-6600" in " ".join(outbox()[-1].body.split())
    assert "Avsluta Vägen vidare" not in desk.clerk.get("/oversikt").words
    assert "ska betalas tillbaka" not in desk.enter("aterbetalning", day="2018-03-12")
    assert "Avsluta Vägen vidare" in desk.clerk.get("/oversikt").words
    assert (desk.frame, desk.money.left) == (70_000, 0)
    assert "bygger på den" in void_entry(desk, "betalning", 0)
    assert "6 000 kr ska betalas tillbaka" in void_entry(desk, "betalning")
    assert desk.frame == 76_000


def test_money_that_came_back_is_the_frames_or_the_initiatives_never_both(desk):
    desk.approved()
    desk.step(desk.clerk, "pay", day=TODAY)
    assert "högst det utbetalda" in desk.enter("aterkrav", amount="50 001", giro=GIRO)
    assert "efter i dag" in desk.enter("aterkrav", amount="5", giro=GIRO, day=TODAY)
    desk.enter("aterkrav", amount="9 000", giro=GIRO, may_exceed_debt="y")
    assert "högst 41 000 kr till" in desk.enter("aterkrav", amount="41 001")
    assert "som har betalats ut" in desk.enter("aterbetalning", rent="10 001", day=TODAY)
    assert "mer vara återbetalt än utbetalt" in desk.enter("aterbetalning", rent="1", day="2017-04-02")
    desk.enter("aterbetalning", rent="3 000", day=TODAY, goes_to="initiative")
    assert (desk.frame, desk.money.left) == (100_000, 53_000 * KR)
    desk.enter("aterbetalning", rent="2 000", day=TODAY)
    assert (desk.frame, desk.money.left) == (98_000, 53_000 * KR)
    desk.enter("aterfor", staff="1 000")
    assert (desk.frame, desk.money.left) == (97_000, 52_000 * KR)
    assert "ska betalas tillbaka" not in void_entry(desk, "aterkrav")
    assert "bygger på utbetalningen" in desk.step(desk.clerk, "unpay").words


def test_listed_payment_exceeding_final_report_is_held(desk):
    desk.approved()
    desk.make_list()
    accept_final_report(desk, 30_000, 10_000)
    assert "Stoppa rekvisition 1" in desk.clerk.get(desk.home).words
    shown = desk.clerk.get("/utbetalningar/listor/1").words
    assert "50 000 kr ska inte betalas nu" in shown
    assert [words for words in ("återstår att betala", "skicka den till ekonomibyrån") if words in shown] == []
    refusal = desk.clerk.post("/utbetalningar/listor/1", data={"day": TODAY})
    assert (refusal.status_code, desk.row.payment.paid_on) == (422, None)
    assert "är inte betald" in desk.enter("slutreglera")
    desk.step(desk.clerk, "pay", day=TODAY)
    assert "10 000 kr som har betalats ut för mycket är efterskänkt" in desk.enter("slutreglera?utan-krav=1")
    assert (desk.frame, queries.list_outstanding_claims(desk.session)) == (50_000, [])


def test_rule_move_an_unused_advance_follows_to_the_cost_that_needed_it(desk):
    desk.enter("tidigare", staff="80 000", rent="20 000", day=TODAY)
    accept_final_report(desk, 86_000, 12_000)
    desk.enter("slutreglera", giro=GIRO)
    moved = desk.enter("omfordela", amount="6 000", source=RENT.field, target=STAFF.field)
    assert "Återkravet är på 8 000 kr, men enligt slutrapporten ska 2 000 kr" in moved
    assert [line.paid // KR for line in desk.money.lines] == [86_000, 14_000]
    assert queries.map_moved_by_line(desk.session, desk.found) == {STAFF: 6_000 * KR, RENT: -6_000 * KR}
    void_entry(desk, "andring")
    assert [line.paid // KR for line in desk.money.lines] == [80_000, 20_000]


@pytest.mark.parametrize(
    ("rent", "net", "claimed"), [(14_000, "6 000 kr ska betalas tillbaka", 6_000), (20_000, "inget mer ska betalas", 0)]
)
def test_rule_back_a_settlement_ends_in_one_sum(desk, outbox, rent, net, claimed):
    desk.enter("tidigare", staff="70 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, rent)
    assert "Rekvirera upp till" not in desk.owner.get(desk.home).words
    assert f"Netto: {net}" in desk.clerk.get(f"{desk.home}/pengar/slutreglera").words

    desk.enter("slutreglera", giro=GIRO)

    assert sum(claim.ore for claim in queries.list_outstanding_claims(desk.session)) == claimed * KR
    assert (desk.money.paid, desk.money.left, desk.frame) == (80_000 * KR, 0, 80_000)
    assert "har räknats av" in " ".join(outbox()[-1].body.split())


def test_rule_back_what_is_left_after_the_set_off_can_be_requested(desk):
    desk.enter("tidigare", staff="63 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, 15_000)
    desk.enter("slutreglera")
    assert (desk.money.owed, desk.frame) == (0, 75_000)
    assert "Rekvirera upp till 2 000 kr" in desk.owner.get(desk.home).words


@pytest.mark.both_databases
def test_rule_pay_voiding_payment_takes_two_persons(desk, outbox):
    desk.enter("tidigare", staff="70 000", day=TODAY)
    (entry,) = queries.list_payments(desk.session, desk.found)
    page = f"{desk.home}/pengar/stryk/betalning/{entry.id}"
    assert desk.chair.get(page).status_code == 403

    assert "Makulering begärd" in desk.fill(desk.clerk, page, note="Fel insats").words
    assert "En annan person bekräftar den" in desk.fill(desk.clerk, page).words
    assert desk.money.paid == 70_000 * KR
    assert page in outbox()[-1].body
    assert "Ta ställning till makuleringen" in desk.director.get(desk.home).words
    assert "Posten står kvar" in desk.fill(desk.director, page, do="keep").words

    desk.fill(desk.clerk, page, note="Fel insats")
    owner_entry = adjustments.Adjustment(desk.actors[desk.owner], desk.found, 4, "")
    with pytest.raises(DomainError, match=r"payment\.own"):
        adjustments.void_entry(desk.session, owner_entry, row=entry)
    assert "Posten är makulerad" in desk.fill(desk.director, page).words
    assert desk.money.paid == 0


@pytest.mark.parametrize("form_values", [{"do": "nothing"}, {"staff": "1", "day": TODAY}])
def test_payments_before_upgrade_are_unknown_until_office_enters_them(desk, form_values):
    desk.found.payments_missing = True
    pages = (desk.home, f"{desk.home}/pengar", "/utbetalningar/insatser")
    assert all("Okänt" in desk.chair.get(url).words for url in pages)
    assert "Rekvirera upp till" not in desk.owner.get(desk.home).words
    assert desk.owner.get(f"{desk.home}/rekvirera").value(STAFF.field) == ""
    assert "Registrera vad som redan är utbetalt" in desk.clerk.get(desk.home).words

    desk.enter("tidigare", **form_values)
    again = desk.clerk.post(f"{desk.home}/pengar/tidigare", data=desk.sent, follow_redirects=True)
    assert "har ändrats" in again.words

    assert not any("Okänt" in desk.chair.get(url).words for url in pages)
    assert "Rekvirera upp till" in desk.owner.get(desk.home).words


def test_rule_back_nothing_is_settled_while_what_was_paid_is_unknown(desk):
    desk.found.payments_missing = True
    accept_final_report(desk, 60_000, 10_000)
    assert desk.clerk.get(f"{desk.home}/pengar/slutreglera").location.endswith("/tidigare")
    entry = adjustments.Adjustment(desk.actors[desk.clerk], desk.found, 0, "")
    with pytest.raises(DomainError, match="unknown"):
        adjustments.settle_initiative(desk.session, entry, claim=None)


@pytest.mark.parametrize(
    ("password", "help_given"), [("chosen", "en länk till ett nytt lösenord skickades"), (None, "kontot lämnades ut")]
)
def test_rule_pay_approval_shows_who_helped_with_login(desk, password, help_given):
    desk.session.get_one(User, desk.actors[desk.director].user_id).password_hash = password
    person = f"/forbundet/personer/{desk.actors[desk.director].person_id}"
    form = desk.clerk.get(f"{person}/bjud-in").form()
    desk.clerk.post(f"{person}/bjud-in", data=form)
    desk.world.director.password_hash = "chosen again"
    approvers.confirm_as_operator(desk.session, email=desk.world.director.email)
    desk.approved()
    expected_text = f"{help_given} {TODAY} av {desk.actors[desk.clerk].name}"
    assert expected_text in desk.clerk.get(f"{desk.home}/rekvisitioner/1").words


def test_a_report_leaves_out_what_has_gone_back_to_the_frame(desk):
    desk.enter("aterfor", staff="1 000")

    sheet = build_sheet(desk.session, schedules.get_schedule(desk.session, desk.found), 1)

    lines = {line.text: line.ore for line in sheet.granted}
    assert lines == {"Personal": 79_000 * KR, "Lokal": 20_000 * KR}
