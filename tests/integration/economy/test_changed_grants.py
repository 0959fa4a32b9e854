"""Payments while the board changes what was granted (rules PAY, AGR)."""

from __future__ import annotations

import pytest

from app.applications.services import agreeing, drafting
from app.economy import queries
from app.economy.domain import Asked
from app.economy.domain.account import Key
from app.economy.services import adjusting, paying, requesting
from app.kernel.errors import DomainError
from tests.factories.applications import full_answers
from tests.factories.economy import KR
from tests.factories.people import actor_for
from tests.integration.followup.test_changes import Story

LINE = Key("Medfinansiering", 2017)


@pytest.fixture
def story(db_session, clock, new_client, sign_in) -> Story:
    made = Story(db_session, clock, new_client, sign_in)
    made.decide(made.first)
    made.agree(made.first)
    return made


def checked(story, kronor):
    owner, asked = (
        actor_for(story.user),
        Asked({LINE: kronor * KR}, "Lön", "Bankgiro", "670-6600", "Bo"),
    )
    row = requesting.save(
        story.session, actor=owner, found=story.initiative, version=0, asked=asked
    )
    requesting.send(story.session, actor=owner, row=row, version=row.version_id)
    requesting.check(story.session, actor=story.actor, row=row, version=row.version_id)
    return row


def approve(story, row):
    chair = actor_for(story.world.chair)
    requesting.approve(story.session, actor=chair, row=row, version=row.version_id)
    return row


def test_rule_pay_a_lowered_line_holds_payments_from_the_attested_paragraph(story):
    amounts = {"ore_2017_1": "110 000", "text_2": "Tolk", "ore_2017_2": "40 000"}
    change = story.send(story.write("lines", amounts))
    first, second = approve(story, checked(story, 100_000)), checked(story, 20_000)
    story.sign_in(story.owner, story.world.chair)
    assert "sänker beloppen för 2017" in story.owner.get(second.place).words
    story.decide(change)
    with pytest.raises(DomainError, match="over_line"):
        approve(story, second)
    assert "mer än de 10 000 kr" in story.office.get(second.place).words
    assert paying.can_be_listed(story.session, first)
    story.agree(change)
    assert queries.account(story.session, story.initiative).left_in(2017) == 50_000 * KR


def test_rule_pay_a_change_is_not_signed_below_what_has_been_approved(story):
    change = story.send(story.write("cancel"))
    row = approve(story, checked(story, 100_000))
    story.decide(change)
    assert not paying.can_be_listed(story.session, row)
    with pytest.raises(DomainError, match="paid"):
        story.offer(change)
    requesting.stop(story.session, actor=story.actor, row=row, version=row.version_id, note="Nej")
    agreeing.offer_agreement(story.session, actor=story.actor, application_id=change.id)
    assert story.sign(change).status_code == 303
    assert "0 kr finns kvar" in story.owner.get(f"/insatser/{row.initiative_id}/pengar").words


def test_rule_agr_more_money_is_paid_once_it_is_signed_and_from_its_own_paragraph(story):
    change = story.send(story.write("money", {"ore_2017_1": "200 000"}))
    story.decide(change)
    with pytest.raises(DomainError, match="over_line"):
        checked(story, 160_000)
    story.agree(change)
    parts = approve(story, checked(story, 160_000)).payment.parts
    assert [(one.application, one.ore // KR) for one in parts] == [
        (story.first, 150_000),
        (change, 10_000),
    ]


def test_the_former_owners_request_is_pointed_out_and_its_account_not_suggested(story):
    row, change, answers = checked(story, 1_000), story.write("owner"), full_answers()
    new = {"name": "Älvby kommun", "organisation_number": "222000-1933", "bankgiro": "902-0900"}
    own = {"actor": story.actor, "application_id": change.id, "version": 0}
    for key, values in (("organisation", new), ("contacts", {})):
        drafting.save_section(story.session, key=key, content=answers[key] | values, **own)
    story.decide(story.send(change))
    story.agree(change)
    story.sign_in(story.office, story.world.chair)
    assert "huvudman är nu Älvby kommun" in story.office.get(row.place).words
    approve(story, row)
    assert queries.payee(story.session, story.initiative).giros == ("Bankgiro 902-0900",)


def test_an_early_end_overrules_the_office_and_has_an_advance_claimed(story):
    session, found = story.session, story.initiative
    for version, year in enumerate((2018, 2020)):
        entry = adjusting.Entry(story.actor, found, version, "Behövs inte")
        adjusting.release(session, entry, amounts={LINE._replace(year=year): 10_000 * KR})
    story.run("2019-02-01")
    assert "Rekvirera upp till" not in story.owner.get(f"/insatser/{found.id}").words
    assert "registrera dem först" in story.office.get(f"/insatser/{found.id}/pengar").words
    amounts = {"ore_2019_1": "75 000", "ore_2020_1": "0"}
    change = story.send(story.write("end", amounts, ends_on="2019-06-30"))
    entry = adjusting.Entry(story.actor, found, 2, "A1")
    advance = {LINE._replace(year=2019): 100_000 * KR}
    adjusting.enter_earlier(session, entry, amounts=advance, day=found.starts_on)
    story.decide(change)
    assert story.frame == {2017: 150_000, 2018: 140_000, 2019: 75_000}
    assert "Begär tillbaka 25 000 kr" in story.office.get(f"/insatser/{found.id}").words
    assert "Belopp sänks enligt §" in story.office.get(f"/insatser/{found.id}/pengar").words


def test_an_advance_follows_the_boards_move_between_lines(story):
    session, found = story.session, story.initiative
    row = approve(story, checked(story, 150_000))
    day = row.payment.made_on
    paying.mark_paid(session, actor=story.actor, row=row, version=row.version_id, day=day)
    amounts = {"ore_2017_1": "110 000", "text_2": "Tolk", "ore_2017_2": "40 000"}
    change = story.send(story.write("lines", amounts))

    story.decide(change)
    assert queries.account(session, found).owed == 0
    story.agree(change)

    money = queries.account(session, found)
    paid = {one.key.text: one.paid // KR for one in money.of(2017)}
    assert paid == {"Medfinansiering": 110_000, "Tolk": 40_000}
    assert (money.owed, money.left_in(2017)) == (0, 0)
    assert "Tolk" in story.office.get(f"/insatser/{found.id}/pengar").words
