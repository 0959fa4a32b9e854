"""The office ticks the places where a text is blanked, and a common word harms nothing else."""

import pytest
from sqlalchemy import select

from app.association.organisation.models import NoticeBoard
from app.association.register.services import cases as register_cases
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.meetings.agenda.services.items.agenda import add_item
from app.records.erasure.queries import hits
from tests.factories import meetings
from tests.factories.people import PASSWORD, create_person
from tests.support.second_factor import build_signing_credentials

FIND, BLANK = "/diarium/text", "/diarium/text/gallra"


def list_ticks(page):
    return {box.get("value"): "checked" in box.attrib for box in page.tree.xpath("//input[@name='place']")}


def open_cases(session, actor, *headings):
    return [register_cases.open_case(session, actor=actor, heading=heading) for heading in headings]


def test_only_the_ticked_place_and_its_copies_are_blanked(db_session, office, world, director):
    meeting = meetings.create_meeting(db_session, world)
    items = [
        add_item(db_session, actor=director, meeting=meeting, heading=heading)
        for heading in ("Brev om Vide", "Svar till Vide", "Vide och Videgård", "Om Videgård")
    ]
    keys = [f"agenda_item:{item.id}:heading" for item in items]

    found = office.post(FIND, data={"text": "Vide"})
    assert list_ticks(found) == dict.fromkeys(keys[:3], True)
    assert set(found.tree.xpath("//button[.='Sök efter hela ordet']/@value")) == {"Videgård"}
    assert office.post(BLANK, data={"text": "Vide"}).status_code == 422
    instead = office.post(FIND, data=found.form(BLANK) | {"instead": "Videgård"})
    assert list_ticks(instead) == dict.fromkeys(keys[2:], True)

    credentials = build_signing_credentials(db_session, world.director, PASSWORD)
    preview = office.post(BLANK, data={"text": "Vide", "place": [keys[0], *keys[2:]]})
    cancelled = office.post(FIND, data=preview.form(FIND))
    assert list_ticks(cancelled) == {keys[0]: True, keys[1]: False, keys[2]: True}

    answers = preview.form(BLANK) | {"kind": "not_a_record", "reference": "Skrevs av misstag"}
    done = office.post(BLANK, data=answers | credentials)
    assert [item.heading for item in items] == [
        f"Brev om {ERASED_TEXT}",
        "Svar till Vide",
        f"{ERASED_TEXT} och Videgård",
        "Om Videgård",
    ]
    assert list_ticks(done) == {keys[1]: False}
    events = office.get(f"/sammantraden/{meeting.day.isoformat()}/handelser").words
    assert ("Svar till Vide" in events, "Brev om Vide" in events, "gallrade text" in events) == (True, False, True)


def test_nothing_is_ticked_in_many_matters_and_the_page_is_bounded(db_session, office, director, monkeypatch):
    open_cases(db_session, director, "Vide 1", "Vide 2", "Vide 3")
    assert list(list_ticks(office.post(FIND, data={"text": "Vide"})).values()) == [True] * 3
    open_cases(db_session, director, "Vide 4")
    ticks = list_ticks(office.post(FIND, data={"text": "Vide"}))
    assert list(ticks.values()) == [False] * 4

    monkeypatch.setattr(hits, "MAX_SHOWN", 2)

    assert len(list_ticks(office.post(FIND, data={"text": "Vide"}))) == 2
    preview = office.post(BLANK, data={"text": "Vide", "place": list(ticks)})
    assert len(preview.tree.xpath("//ul[@class='link-list']/li")) == 2


def test_the_name_of_a_person_in_the_register_is_not_ticked_anywhere(db_session, office, director):
    create_person(db_session).given_name = "Vide"
    (case,) = open_cases(db_session, director, "Brev från Vide")

    page = office.post(FIND, data={"text": "Vide"})

    assert list_ticks(page) == {f"case_file:{case.id}:heading": False}
    assert "Texten är också ett namn" in page.words


@pytest.mark.both_databases
def test_a_name_that_would_equal_another_is_refused_before_the_password(db_session, office):
    board, other = (NoticeBoard(name=name, place="Entrén", digital=False) for name in ("Samkraft", ERASED_TEXT))
    db_session.add_all([board, other])
    db_session.flush()
    key = f"notice_board:{board.id}:name"
    assert list_ticks(office.post(FIND, data={"text": "Samkraft"})) == {key: False}

    page = office.post(BLANK, data={"text": "Samkraft", "place": key})

    assert (page.status_code, page.tree.xpath("//input[@type='password']")) == (422, [])
    assert "kan inte gallras i ”Namn på en anslagstavla”" in page.words
    assert (board.name, db_session.scalars(select(Erasure)).all()) == ("Samkraft", [])
