"""Payments while the board changes what was granted (rules PAY, AGR)."""

from datetime import date

import pytest

from app.decisions.matters.services import lifecycle
from app.funding.agreements import services
from app.funding.applying.services import drafts
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import adjustments, requests
from app.funding.payments.services.confirmations import confirm_as_shown
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core.errors import DomainError
from tests.factories import board
from tests.factories.applications import full_answers
from tests.factories.economy import KR
from tests.factories.meetings import create_meeting
from tests.factories.people import actor_for
from tests.integration.funding.initiatives.test_changes import Story, word_text
from tests.support.effects import record_effects

pytestmark = pytest.mark.thorough(reason="few grants change; CI has the ordinary grant and its balance")

LINE = Key("Medfinansiering", 2017)


@pytest.fixture
def story(db_session, clock, new_client, sign_in) -> Story:
    return Story(db_session, clock, new_client, sign_in)


def create_checked_request(story, kronor):
    owner, request_values = (
        actor_for(story.user),
        RequestContent({LINE: kronor * KR}, "Lön", "Bankgiro", "670-6600", "Bo"),
    )
    request = requests.save_request(
        story.session, actor=owner, initiative=story.initiative, version=0, content_entered=request_values
    )
    requests.submit_request(story.session, actor=owner, row=request, version=request.version_id)
    requests.mark_request_checked(
        story.session,
        actor=story.actor,
        row=request,
        version=request.version_id,
        review=confirm_as_shown(story.session, request),
    )
    return request


def approve(story, row):
    chair = actor_for(story.world.chair)
    requests.approve_request(
        story.session, actor=chair, row=row, version=row.version_id, review=confirm_as_shown(story.session, row)
    )
    return row


def test_rule_pay_a_lowered_line_holds_payments_from_the_attested_paragraph(story):
    amounts = {"ore_2017_1": "110 000", "text_2": "Tolk", "ore_2017_2": "40 000"}
    change = story.send(story.write("lines", amounts))
    first, second = (approve(story, create_checked_request(story, 100_000)), create_checked_request(story, 20_000))
    story.sign_in(story.owner, story.world.chair)
    assert "sänker beloppen för 2017" in story.owner.get(second.place).words
    story.decide(change)
    with pytest.raises(DomainError, match="over_line"):
        approve(story, second)
    assert "mer än de 10 000 kr" in story.office.get(second.place).words
    assert requests.can_be_listed(story.session, first)
    (year, *_) = queries.list_year_accounts(
        story.session, story.initiative, queries.get_account(story.session, story.initiative)
    )
    assert year.granted == year.unsigned + year.returned + year.paid + year.approved + year.free
    assert year.unsigned > 0
    story.agree(change)
    account = queries.get_account(story.session, story.initiative)
    assert queries.list_year_accounts(story.session, story.initiative, account)[0].unsigned == 0
    assert queries.get_account(story.session, story.initiative).compute_requestable(2017) == 50_000 * KR


def test_rule_pay_a_change_is_not_signed_below_what_has_been_approved(story):
    change = story.send(story.write("cancel"))
    row = approve(story, create_checked_request(story, 100_000))
    story.decide(change)
    assert not requests.can_be_listed(story.session, row)
    with pytest.raises(DomainError, match="paid"):
        story.offer(change)
    requests.stop_payment(story.session, actor=story.actor, row=row, version=row.version_id, note="Nej")
    services.offer_agreement(story.session, actor=story.actor, application_id=change.id)
    assert story.sign(change).status_code == 303
    assert "0 kr finns kvar" in story.owner.get(f"/insatser/{row.initiative_id}/pengar").words


def test_rule_agr_more_money_is_paid_once_it_is_signed_and_from_its_own_paragraph(story):
    change = story.send(story.write("money", {"ore_2017_1": "200 000"}))
    story.decide(change)
    with pytest.raises(DomainError, match="over_line"):
        create_checked_request(story, 160_000)
    story.agree(change)
    parts = approve(story, create_checked_request(story, 160_000)).payment.parts
    assert [(part.application, part.ore // KR) for part in parts] == [(story.first, 150_000), (change, 10_000)]


def test_paragraph_that_moves_money_between_years_is_credited_with_moved_amount(story):
    change = story.send(story.write("years", {"ore_2017_1": "190 000", "ore_2018_1": "110 000"}))
    story.decide(change)
    story.agree(change)
    words = " ".join(story.office.get(f"/insatser/{story.initiative.id}/pengar").words.split())
    assert "600 000 kr 560 000 kr 0 kr" in words
    assert " 0 kr 40 000 kr 0 kr" in words


def test_the_former_owners_request_stays_hers_and_its_account_is_not_suggested(story, outbox):
    story.on("2017-04-03")
    request, change, answers = (create_checked_request(story, 1_000), story.write("owner"), full_answers())
    new = {"name": "Älvby kommun", "organisation_number": "222000-1933", "bankgiro": "902-0900"}
    kwargs = {"actor": story.actor, "application_id": change.id, "version": 0}
    people = [{"role": r, "name": "Tove Lind", "email": "t@alvby.example"} for r in ("contact", "signatory")]
    for key, values in (("organisation", new), ("contacts", {"people": people})):
        drafts.save_section(story.session, key=key, content=answers[key] | values, **kwargs)
    story.decide(story.send(change))
    story.agree(change)
    story.sign_in(story.office, story.world.chair)
    assert "insatsägare är nu Älvby kommun" in story.office.get(request.place).words
    approve(story, request)
    assert queries.load_payee(story.session, story.initiative).giros == ("Bankgiro 902-0900",)

    assert "Rekvisition 1" in story.owner.get(f"/ansokningar/{change.id}").words
    assert "Lön" in story.owner.get(request.place).words
    assert story.owner.get(f"{request.place}/rekvisition.docx").status_code == 200
    assert story.owner.post(request.place, data={"do": "withdraw"}).status_code == 404
    day = request.payment.made_on
    requests.mark_paid(story.session, actor=story.actor, row=request, version=request.version_id, day=day)
    assert story.user.email in {email.recipient for email in outbox() if "utbetald" in email.heading}
    story.sign_in(story.office, story.world.director)
    money = f"/insatser/{request.initiative_id}/pengar"
    assert "till Medlefors folkhögskola" in story.office.get(money).words
    expected_text = "betalats till Medlefors folkhögskola. Ett återkrav härifrån går till Älvby kommun"
    assert expected_text in story.office.get(f"{money}/aterkrav").words


def test_an_early_end_overrules_the_office_and_has_an_advance_claimed(story):
    session, initiative = story.session, story.initiative
    for version, year in enumerate((2018, 2020)):
        entry = adjustments.Adjustment(story.actor, initiative, version, "Behövs inte")
        adjustments.release_to_frame(session, entry, amounts={LINE._replace(year=year): 10_000 * KR})
    story.run("2019-02-01")
    assert "Rekvirera upp till" not in story.owner.get(f"/insatser/{initiative.id}").words
    assert "registrera dem först" in story.office.get(f"/insatser/{initiative.id}/pengar").words
    amounts = {"ore_2019_1": "75 000", "ore_2020_1": "0"}
    change = story.send(story.write("end", amounts, ends_on="2019-06-30"))
    entry = adjustments.Adjustment(story.actor, initiative, 2, "A1")
    advance = {LINE._replace(year=2019): 100_000 * KR}
    adjustments.record_earlier_payment(session, entry, amounts=advance, day=initiative.starts_on)
    story.decide(change)
    assert story.frame == {2017: 150_000, 2018: 140_000, 2019: 75_000}
    assert "Klubba lät styrelsens beslut" in story.office.get(f"/insatser/{initiative.id}").words
    assert "Återkräv eller räkna av 25 000 kr" in story.office.get(f"/insatser/{initiative.id}").words
    assert "Belopp sänks enligt §" in story.office.get(f"/insatser/{initiative.id}/pengar").words


@pytest.mark.parametrize(("topic", "more"), [("lines", 0), ("money", 5_000)])
def test_an_advance_follows_the_boards_move_between_lines(story, topic, more):
    session, initiative = story.session, story.initiative
    row = approve(story, create_checked_request(story, 150_000))
    day = row.payment.made_on
    requests.mark_paid(session, actor=story.actor, row=row, version=row.version_id, day=day)
    amounts = {"ore_2017_1": "110 000", "text_2": "Tolk", "ore_2017_2": str(40_000 + more)}
    change = story.send(story.write(topic, amounts))

    story.decide(change)
    assert queries.get_account(session, initiative).owed == 0
    with record_effects(session, "economy.") as effects:
        story.agree(change)

    assert effects.audit == [("economy.rebooked", "lät förskottet följa styrelsens omfördelning")]
    money = queries.get_account(session, initiative)
    paid = {line.key.text: line.paid // KR for line in money.list_year_lines(2017)}
    assert paid == {"Medfinansiering": 110_000, "Tolk": 40_000}
    assert (money.owed, money.compute_requestable(2017)) == (0, more * KR)
    assert "Tolk" in story.office.get(f"/insatser/{initiative.id}/pengar").words


def test_rule_move_what_is_moved_while_a_change_waits_is_in_its_agreement(story):
    session, initiative, tolk = story.session, story.initiative, Key("Tolk", 2017)

    def move():
        version = queries.get_account_version(session, initiative)
        entry = adjustments.Adjustment(story.actor, initiative, version, f"Samtal {version}")
        adjustments.move_between_lines(session, entry, source=LINE, target=tolk, ore=2_000 * KR)

    move()
    change = story.send(story.write("time", ends_on="2020-12-31"))
    move()
    story.decide(change)
    story.offer(change)
    with pytest.raises(DomainError, match="agreement_out"):
        move()
    entry = adjustments.Adjustment(story.actor, initiative, queries.get_account_version(session, initiative), "Fel")
    with pytest.raises(DomainError, match="agreement_out"):
        adjustments.void_entry(session, entry, row=queries.list_line_changes(session, initiative)[-1])
    assert story.sign(change).status_code == 303

    text = word_text(story.office.get(f"/ansokningar/{change.id}/overenskommelse/word"))
    assert "2 000 kr från Medfinansiering 2017 och 2 000 kr till Tolk 2017" in text
    assert "146 000 kr" in text
    line = queries.get_account(session, initiative).get_line(tolk)
    assert (line.agreed, line.moved) == (4_000 * KR, 0)
    assert queries.map_voidable_entries(session, initiative) == {}


@pytest.mark.both_databases
def test_rule_frame_a_preview_counts_money_that_is_back_already_once(story):
    session, initiative = story.session, story.initiative
    entry = adjustments.Adjustment(story.actor, initiative, 0, "Behövs inte")
    adjustments.release_to_frame(session, entry, amounts={LINE._replace(year=2020): 10_000 * KR})
    story.run("2019-02-01")
    change = story.send(story.write("end", {"ore_2020_1": "0"}, ends_on="2019-12-31"))
    board.propose(session, story.world, change)
    ruling = ruling_queries.read_ruling(ruling_queries.find_proposal(session, change.id))

    facts = frame_queries.load_frame_facts(session, application=change, ruling=ruling)
    assert (facts.decided[2020], facts.here) == (140_000 * KR, {2020: -140_000 * KR})
    meeting = create_meeting(session, story.world, held_on=date(2019, 2, 20))
    lifecycle.call_up_matter(session, story.actor, change.case_id, meeting.id)
    assert frame_queries.load_frame_facts(session).on_agenda == {2020: -140_000 * KR}
