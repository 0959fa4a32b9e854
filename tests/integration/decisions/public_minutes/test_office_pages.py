"""The office masks, previews, publishes and unpublishes minutes (rules GDPR, O5)."""

from datetime import date

import pytest

from app.decisions.public_minutes import queries, services
from app.kernel.core.todo import tasks
from tests.factories import cycle
from tests.integration.decisions.public_minutes.minutes import SECRET, SENSITIVE_TEXT

PAGE = "/sammantraden/2016-11-18/publicering"
PUBLISH = f"{PAGE}/forhandsgranska"
PUBLIC = "/protokoll/2016/2016-11-18"


def actions(page):
    return [form.get("action") for form in page.tree.iter("form")]


def find_form_action(page, part):
    """Return the first form action on the page that contains a word."""
    return next(action for action in actions(page) if action and part in action)


def mark_of(address):
    return address.rsplit("/", 1)[1]


def publish(browser):
    return browser.post(PUBLISH, data=browser.get(PAGE).form(PUBLISH))


def test_rule_gdpr_the_office_goes_through_every_finding_and_publishes(browser, client, db_session, minutes):
    minutes(SENSITIVE_TEXT)
    page = browser.get(PAGE)
    assert "3 av 3 kvar att pröva" in page.words
    assert SECRET in page.words
    assert "Personnummer i § 5, Bakgrund" in page.words

    for _ in range(3):
        address = find_form_action(browser.get(PAGE), "/fynd/")
        assert browser.post(address, data={"verdict": "mask"}).status_code == 303
    done = browser.get(PAGE)
    assert PUBLISH in actions(done)
    assert "Alla uppgifter är prövade" in done.words
    assert "Maj Lindell maskade ett personnummer i § 5, Bakgrund" in done.words
    assert SECRET not in done.text

    preview = browser.get(PAGE)
    assert "[maskat: personnummer]" in preview.words
    assert preview.value("unpublish_on") == "2021-11-21"
    assert publish(browser).status_code == 303
    after = browser.get(PAGE)
    assert "Det som är publicerat stämmer" in after.words
    assert "PDF-filen görs i bakgrunden" in after.words
    assert client.get(PUBLIC).status_code == 200


def test_leaving_a_finding_visible_requires_a_reason(browser, minutes):
    minutes("Ring 0910-12 34 50.")
    address = find_form_action(browser.get(PAGE), "/fynd/")
    mark = mark_of(address)

    refused = browser.post(address, data={"verdict": "stand"})
    assert refused.status_code == 422
    assert "Skriv varför uppgiften kan stå kvar." in refused.words
    accepted = browser.post(address, data={"verdict": "stand", f"f{mark}-reason": "Kansliets växel"})
    assert accepted.status_code == 303
    page = browser.post(address, data={"verdict": "mask"}, follow_redirects=True)  # an older page
    assert "är redan prövad" in page.words
    assert "Omaskat" in page.words
    assert "Kansliets växel" in page.words
    assert browser.post(find_form_action(page, "/angra/")).status_code == 303
    assert "1 av 1 kvar att pröva" in browser.get(PAGE).words
    assert "redan ångrat" in browser.post(f"{PAGE}/angra/{mark}", follow_redirects=True).words
    assert browser.post(f"{PAGE}/fynd/{'0' * 12}", data={"verdict": "mask"}).status_code == 404


def test_rule_o3_what_is_secret_is_masked_with_its_provision_or_tried(browser, minutes):
    minutes("Rör en enskild.", doors=True)
    address = find_form_action(browser.get(PAGE), "/fynd/")
    mark = mark_of(address)

    assert browser.post(address, data={"verdict": "mask"}).status_code == 422
    data = {"verdict": "mask", f"f{mark}-provision": "26 kap. 1 § OSL"}
    assert browser.post(address, data=data).status_code == 303
    page = browser.get(PAGE)
    assert "Hela paragrafen maskad" in page.words
    assert "26 kap. 1 § OSL" in page.words


def test_a_passage_is_masked_by_hand(browser, minutes):
    minutes("Anna bor på Strandvägen 4.")
    page = browser.get(PAGE)
    assert "Inget som liknar ett personnummer" in page.words
    form = page.form(f"{PAGE}/maska") | {"hand-place": "4", "hand-text": "Storgatan"}

    refused = browser.post(f"{PAGE}/maska", data=form)
    assert "Texten finns inte på det stället" in refused.words
    assert refused.value("hand-text") == "Storgatan"
    assert browser.post(f"{PAGE}/maska", data=form | {"hand-text": "Strandvägen 4"}).status_code == 303
    assert "[maskat: personuppgift]" in browser.get(PAGE).words
    front = form | {"hand-place": "front", "hand-text": "lokal Björnen"}
    assert browser.post(f"{PAGE}/maska", data=front).status_code == 303


def test_the_preview_does_not_publish_what_is_undecided_or_changed(browser, db_session, minutes):
    meeting = minutes(SENSITIVE_TEXT)
    preview = browser.get(PAGE)
    assert PUBLISH not in actions(preview)

    refused = browser.post(f"{PAGE}/forhandsgranska", data={"sha256": "x"})
    assert "avgör först personnummer i § 5" in refused.words
    assert refused.status_code == 422
    assert queries.list_all_versions(db_session) == []
    assert services.load_masking_review(db_session, meeting.id).left


def test_unpublishing_requires_a_reason(browser, client, minutes):
    minutes("Ingenting.")
    publish(browser)

    assert browser.get(f"{PAGE}/avpublicera").status_code == 200
    assert browser.post(f"{PAGE}/avpublicera", data={"reason": ""}).status_code == 422
    assert browser.post(f"{PAGE}/avpublicera", data={"reason": "Fel namn"}).status_code == 303
    assert browser.post(f"{PAGE}/avpublicera", data={"reason": "Igen"}).status_code == 422
    assert "Fel namn" in browser.get(PAGE).words
    assert client.get(PUBLIC).status_code == 410


@pytest.mark.parametrize("end", ["", "/forhandsgranska", "/avpublicera"])
def test_rule_o5_there_is_nothing_to_publish_before_everybody_has_signed(browser, db_session, world, end):
    cycle.create_frozen_minutes(db_session, world)

    assert browser.get(PAGE + end).status_code == 404


def test_only_the_office_publishes(new_client, sign_in, world, minutes):
    minutes("Ingenting.")
    chair = new_client()
    sign_in(chair, world.chair)

    assert chair.get(PAGE).status_code == 403


def test_meeting_page_and_tasks_link_to_publishing_and_published_minutes(
    app, browser, new_client, sign_in, db_session, world, office, minutes, clock
):
    minutes("Ingenting.")
    task_text = "Publicera protokollet från den 18 november 2016"

    def list_task_texts(today):
        with app.test_request_context():
            return [task.text for answer in tasks(db_session, office, today) for task in answer]

    assert PAGE in browser.get("/sammantraden/2016-11-18/efter").text
    assert task_text in list_task_texts(date(2016, 11, 22))
    assert task_text not in list_task_texts(date(2017, 2, 1))
    publish(browser)
    db_session.expire_all()
    assert task_text not in list_task_texts(date(2016, 11, 22))
    member = new_client()
    sign_in(member, world.board_users[2])
    page = member.get("/sammantraden/2016-11-18/efter")
    assert PUBLIC in {a.get("href") for a in page.tree.iter("a")}
    assert PAGE not in {a.get("href") for a in page.tree.iter("a")}


def test_publishing_page_stays_within_its_query_budget(browser, minutes, counting):
    minutes(SENSITIVE_TEXT)
    browser.get(PAGE)
    with counting() as statements:
        browser.get(PAGE)

    assert len([statement for statement in statements if statement.lstrip().upper().startswith("SELECT")]) <= 20


def test_withdrawn_minutes_are_published_only_from_a_later_preview(browser, client, minutes):
    minutes("Ingenting.")
    older = browser.get(PAGE).form(PUBLISH)
    publish(browser)
    browser.post(f"{PAGE}/avpublicera", data={"reason": "En deltagares namn"})

    assert browser.post(PUBLISH, data=older).status_code == 422
    assert client.get(PUBLIC).status_code == 410
    publish(browser)
    assert client.get(PUBLIC).status_code == 200
