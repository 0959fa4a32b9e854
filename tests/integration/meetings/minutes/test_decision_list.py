"""The list of the year's decisions (Beslutsförteckning)."""

from datetime import date

from app.meetings.minutes import services
from app.meetings.minutes.domain.decision.decision_list import shorten_clause
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle


def test_the_list_holds_every_paragraph_of_the_year_with_its_decision(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))
    cycle.create_attested_minutes(db_session, world, date(2016, 11, 18))
    cycle.create_attested_minutes(db_session, world, date(2015, 11, 18))
    sign_in(client, world.director)

    page = client.get("/sammantraden/beslut/2016")

    rows = frozen_versions.list_decisions(db_session, year=2016, attested_only=True)
    assert [row.number for row in rows] == list(range(1, 17))
    assert page.heading.replace("\u00ad", "") == "Beslutsförteckning"
    assert "Beslut 2016 4" in page.words
    assert "§ 5 Förlängning av tre insatser Styrelsen, dnr 2016/0002 Justerat att förlänga" in page.words
    assert client.get("/sammantraden/beslut/2015").status_code == 200


def test_standing_items_are_hidden_until_asked_for(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))
    sign_in(client, world.director)

    page = client.get("/sammantraden/beslut/2016")
    (show_all,) = page.tree.xpath("//a[.='Visa även fasta punkter']/@href")

    def list_numbers(page):
        return [int(cell.text_content().split()[1]) for cell in page.tree.find_class("list-name")]

    assert list_numbers(page) == [5, 6]
    assert list_numbers(client.get(show_all)) == list(range(1, 9))


def test_a_decision_under_a_standing_item_is_no_formality(db_session, world):
    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))

    rows = frozen_versions.list_decisions(db_session, year=2016, attested_only=True)
    standing = ["Informationsärenden"]
    with_decision = [
        row._replace(clauses=(*row.clauses, "köpa en dator")) for row in rows if row.is_formality(standing)
    ]

    assert [row.is_formality(standing) for row in with_decision] == [False] * 6


def test_the_newest_year_is_shown_first(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world, date(2015, 11, 18))
    sign_in(client, world.director)

    assert "Beslut 2015" in client.get("/sammantraden/beslut").words


def test_rule_o5_only_the_office_sees_what_is_not_attested_and_nobody_a_draft(db_session, world, new_client, sign_in):
    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))
    cycle.create_frozen_minutes(db_session, world, date(2016, 10, 18))
    cycle.create_closed_meeting(db_session, world, date(2016, 11, 18))
    pages = {}
    for user in (world.director, world.board_users[3], world.auditor):
        browser = new_client()
        sign_in(browser, user)
        pages[user.person.name] = browser.get("/sammantraden/beslut/2016").words

    assert "Beslut 2016 4" in pages["Maj Lindell"]
    assert "Inte justerat" in pages["Maj Lindell"]
    for name in ("Mia Brolin", "Rolf Revelj"):
        assert "Beslut 2016 2" in pages[name]
        assert "2016-10-18" not in pages[name]
    assert all("2016-11-18" not in page for page in pages.values())


def test_rule_o5_unlocked_minutes_leave_the_list(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    db_session.flush()

    assert frozen_versions.list_decisions(db_session, year=2016, attested_only=False) == []
    # They keep their numbers, so no earlier meeting needs to be seen to first.
    cycle.create_summoned_meeting(db_session, world, date(2016, 9, 8))
    assert minutes_lock.warn_of_earlier_meetings(db_session, cycle.load_minutes_facts(db_session, meeting)) == []


def test_the_list_asks_as_many_statements_for_many_rows_as_for_few(db_session, world, client, sign_in, counting):
    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))
    sign_in(client, world.director)
    client.get("/sammantraden/beslut/2016")
    with counting() as few:
        client.get("/sammantraden/beslut/2016")
    for day in (date(2016, 10, 18), date(2016, 11, 18)):
        cycle.create_attested_minutes(db_session, world, day)
    db_session.commit()

    with counting() as many:
        client.get("/sammantraden/beslut/2016")

    assert len(many) == len(few)


def test_a_year_without_decisions_says_so_and_an_odd_year_is_not_found(db_session, world, client, sign_in):
    sign_in(client, world.director)

    assert "Inga beslut 2014" in client.get("/sammantraden/beslut/2014").words
    assert "Inga beslut 20" in client.get("/sammantraden/beslut").words
    assert client.get("/sammantraden/beslut/0000").status_code == 404
    assert client.get("/sammantraden/beslut/20166").status_code == 404


def test_applicants_and_groups_do_not_see_the_list(db_session, world, client, sign_in):
    sign_in(client, world.group_users[0])

    assert client.get("/sammantraden/beslut/2016").status_code == 403


def test_a_long_decision_is_cut_between_words():
    assert shorten_clause("bevilja medel") == "bevilja medel"
    assert shorten_clause("a" * 80 + " " + "b" * 75 + ", och mycket mera") == "a" * 80 + " " + "b" * 75 + " …"
