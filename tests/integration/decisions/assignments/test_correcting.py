"""A commission is corrected: with its att-sats until the lock, and afterwards only to enter a rättelse."""

from datetime import date

import pytest
from sqlalchemy import select

from app.decisions.assignments import queries, services
from app.decisions.assignments.models import Commission
from app.kernel.core import clock as kernel_clock
from app.kernel.database import audit_log
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.items import agenda, waiting_matters
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD, create_person
from tests.integration.decisions.assignments.test_pages import attest, find_place, meeting, post_commission
from tests.support.second_factor import build_signing_credentials

__all__ = ["meeting"]
DUE = "2016-11-30"


@pytest.fixture
def office(world, as_user):
    return as_user(world.director)


def give(session, office, meeting, **values):
    post_commission(office, find_place(session, meeting), **values)
    return max(row.id for row in queries.list_commissions(session))


def save(browser, url, **values):
    return browser.post(url, data=browser.get(url).form() | values)


def list_clauses(session, meeting):
    paragraph = cycle.load_minutes_facts(session, meeting).at(find_place(session, meeting))
    return [" ".join(clause.split()) for clause in paragraph.clauses if clause.startswith("uppdra")]


def rectify(session, world, meeting, as_user, was, should_be):
    """Make a rättelse of the commission's §, signed by those who must."""
    number = cycle.load_minutes_facts(session, meeting).at(find_place(session, meeting)).number
    url, chair = f"/sammantraden/2016-11-18/paragraf/{number}/ratta", as_user(world.chair)
    review = save(chair, url, was=was, should_be=should_be, reason="Skrivfel.", leaves_ruling="y")
    signed = chair.post(
        f"{url}/underteckna",
        data=review.form(f"{url}/underteckna") | build_signing_credentials(session, world.chair, PASSWORD),
    )
    if signed.location.endswith("/vantar"):
        user = cycle.signers(world)[-1]
        signed = save(as_user(user), f"{url}/vantar", **build_signing_credentials(session, user, PASSWORD))
    assert "/rattelser/" in signed.location


def list_task_links(office):
    return office.get("/oversikt/att-gora").tree.xpath("//main//a[starts-with(@href, '/uppdrag/')]/@href")


def test_before_the_lock_the_att_sats_follows_and_keeps_its_place(db_session, meeting, office):
    first = give(db_session, office, meeting, due_on=DUE)
    give(db_session, office, meeting, what="boka en lokal")

    save(office, f"/uppdrag/{first}/ratta", to_words="LSG", what="ta in anbud", due_on="2016-12-15")

    assert list_clauses(db_session, meeting) == [
        "uppdra till LSG att ta in anbud och återrapportera senast den 15 december 2016",
        "uppdra till kansliet att boka en lokal",
    ]
    assert "ta fram en plan" in str(queries.list_history(db_session, first)[0].details["replaced"])


def test_a_name_follows_the_register_until_the_lock_and_after_unlocking(db_session, world, meeting, office):
    person = create_person(db_session, "Lena Almark")
    give(db_session, office, meeting, to_words="", person=person.id)
    give(db_session, office, meeting, to_words="processledaren", person=person.id, what="boka en lokal")

    def rename(family_name):
        save(office, f"/forbundet/personer/{person.id}/andra", family_name=family_name)
        return [clause.split(" att ")[0].removeprefix("uppdra till ") for clause in list_clauses(db_session, meeting)]

    assert rename("Ahlmarc") == ["Lena Ahlmarc", "processledaren"]
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    assert rename("Ahlmark") == ["Lena Ahlmarc", "processledaren"]
    minutes_lock.unlock_minutes(db_session, actor=cycle.office(world), meeting=meeting, reason="Ett namn är fel.")
    assert rename("Ahlmark") == ["Lena Ahlmark", "processledaren"]


@pytest.mark.parametrize("change", [{"what": "köpa en bil"}, {"to_words": "LSG"}, {"due_on": "2017-06-01"}])
@pytest.mark.parametrize("stage", ["locked", "signed", "heading corrected"])
def test_a_locked_wording_does_not_change_without_a_rattelse_of_it(
    db_session, world, meeting, office, as_user, stage, change
):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    if stage == "locked":
        minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    else:
        attest(db_session, world, meeting)
    if stage == "heading corrected":
        rectify(db_session, world, meeting, as_user, "tre insatser", "en insats")
    before = queries.get_commission(db_session, commission_id)

    assert save(office, f"/uppdrag/{commission_id}/ratta", **change).status_code == 422

    assert queries.get_commission(db_session, commission_id) == before
    assert save(office, f"/uppdrag/{commission_id}/ratta", person=world.chair.person_id).status_code == 303
    assert queries.get_commission(db_session, commission_id).person_id == world.chair.person_id


def test_the_old_wording_is_not_acted_on_until_the_rattelse_is_entered(db_session, world, meeting, office, as_user):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    attest(db_session, world, meeting)
    url = f"/uppdrag/{commission_id}"

    rectify(db_session, world, meeting, as_user, "en plan", "en rutin")

    assert list_task_links(office) == [f"{url}/ratta"]
    assert queries.list_due_unqueued(db_session, kernel_clock.today()) == []
    assert office.post(url, data={"text": "Klart.", "reported_on": kernel_clock.today()}).status_code == 422
    assert as_user(world.chair).get(f"{url}/ratta").status_code == 403

    save(office, f"{url}/ratta", what="ta fram en rutin")

    assert list_task_links(office) == [url]
    assert [row.what for row in queries.list_due_unqueued(db_session, kernel_clock.today())] == ["ta fram en rutin"]


@pytest.mark.parametrize(
    "wrong", [{}, {"what": "köpa en bil"}, {"what": "ta fram en rutin", "due_on": "2017-06-01"}, {"to_words": "LSG"}]
)
def test_a_signed_wording_changes_only_by_what_its_rattelse_says(db_session, world, meeting, office, as_user, wrong):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    attest(db_session, world, meeting)
    rectify(db_session, world, meeting, as_user, "en plan", "en rutin")
    url = f"/uppdrag/{commission_id}/ratta"

    assert save(office, url, **wrong).status_code == 422
    assert save(office, url, person=world.chair.person_id).status_code == 303
    assert list_task_links(office) == [url]
    assert save(office, url, what="ta fram en rutin").status_code == 303
    assert save(office, url, **(wrong or {"what": "ta fram en plan"})).status_code == 422

    row = queries.get_commission(db_session, commission_id)
    assert (row.what, row.to_words, row.due_on) == ("ta fram en rutin", "kansliet", date(2016, 11, 30))


def test_a_second_rattelse_of_the_same_words_replaces_the_first(db_session, world, meeting, office, as_user):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    attest(db_session, world, meeting)

    for should_be, due_on in (("1 december 2016", "2016-12-01"), ("2016-12-15", "2016-12-15")):
        rectify(db_session, world, meeting, as_user, "30 november 2016", should_be)
        assert save(office, f"/uppdrag/{commission_id}/ratta", due_on=due_on).status_code == 303

    assert queries.get_commission(db_session, commission_id).due_on == date(2016, 12, 15)


def test_the_item_that_says_that_it_is_due_follows_where_nobody_has_edited_it(
    db_session, world, meeting, office, as_user
):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    attest(db_session, world, meeting)
    services.queue_due_commissions(db_session)
    matter = db_session.scalars(select(WaitingMatter).filter_by(commission_id=commission_id)).one()
    at = {"actor": cycle.office(world), "meeting": create_meeting(db_session, world, held_on=date(2016, 12, 16))}
    item = waiting_matters.take_up_matter(db_session, **at, waiting_id=matter.id)
    agenda.edit_item(db_session, **at, item_id=item.id, version=item.version_id, presenter="Bo Ek")
    rectify(db_session, world, meeting, as_user, "en plan", "en rutin")

    save(office, f"/uppdrag/{commission_id}/ratta", what="ta fram en rutin")

    assert (item.heading, item.presenter) == ("Redovisning av uppdrag: Ta fram en rutin", "Bo Ek")
    assert item.background.words.startswith("Kansliet har i uppdrag att ta fram en rutin (")


def test_a_due_matter_that_is_on_no_agenda_follows_the_correction(db_session, world, meeting, office, as_user):
    commission_id = give(db_session, office, meeting, due_on=DUE)
    attest(db_session, world, meeting)
    services.queue_due_commissions(db_session)
    rectify(db_session, world, meeting, as_user, "en plan", "en rutin")

    save(office, f"/uppdrag/{commission_id}/ratta", what="ta fram en rutin")

    matter = db_session.scalars(select(WaitingMatter).filter_by(commission_id=commission_id)).one()
    assert (matter.heading, matter.agenda_item_id) == ("Redovisning av uppdrag: Ta fram en rutin", None)


def test_saving_a_commission_unchanged_adds_nothing_to_its_history(db_session, meeting, office):
    commission_id = give(db_session, office, meeting, due_on=DUE)

    assert save(office, f"/uppdrag/{commission_id}/ratta").status_code == 303

    entries = audit_log.list_entries(db_session, db_session.get_one(Commission, commission_id))
    assert [entry.action for entry in entries] == ["commission.given"]
