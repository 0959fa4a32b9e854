"""Reading the documents before the press, and what is said after it."""

from app.decisions.circulation.services import find_signed_minutes
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.models import DecisionLetter
from tests.factories import cycle
from tests.integration.decisions.after_meeting import test_press
from tests.integration.decisions.after_meeting.page import fill_press, press
from tests.integration.decisions.after_meeting.test_press import PAGE, count
from tests.integration.funding.rulings.test_revisions import FULL_GRANT, revise
from tests.support import tampering

world = test_press.world
granted = test_press.granted


def read(office, page, label, form):
    (action,) = page.tree.xpath("//button[@form='utskick'][.=$label]/@formaction", label=label)
    return office.post(action, data=form)


def test_reading_another_document_keeps_ticks_and_own_lines_and_sends_nothing(db_session, world, granted, as_user):
    office = as_user(world.director)
    page = office.get(PAGE)
    lines = f"letter-{granted.id}-own_lines"
    form = fill_press(page, only=("notice", "letter", "minutes-body"), **{lines: "Välkomna."})

    page = read(office, page, "Läs överenskommelsen", form)

    assert (page.status_code, len(form["row"]), count(db_session, DecisionLetter)) == (200, 3, 0)
    assert (fill_press(page)["row"], fill_press(page)[lines].strip()) == (form["row"], "Välkomna.")
    numbers = page.tree.xpath("//article//*[@class='document-columns']//span[@class='nowrap']/text()")
    assert granted.organisation_number in numbers
    assert "giro" not in page.tree.get_element_by_id("utbetalning").text_content()  # the request has the account
    assert fill_press(read(office, page, "Läs beslutsmeddelandet", form | {"row": []}))["row"] == []
    assert office.get(f"{PAGE}?visa=agreement-{granted.id}").tree.xpath("//article//*[@id='utbetalning']")


def test_the_outcome_names_the_row_that_was_left(world, granted, as_user):
    page = press(as_user(world.director), PAGE, only=("letter", "agreement", "minutes-body", "minutes-members"))

    assert "Klart: beslutsmeddelande, överenskommelse och utskick av protokollet." in page.words
    assert "Protokollet till revisorerna lämnades utan åtgärd." in page.words


def test_the_letters_email_lists_the_conditions_under_one_label(db_session, world, granted, as_user, outbox):
    revise(db_session, granted, Ruling(FULL_GRANT.kind, conditions=("Rapport i maj", "Lokalen ingår")))

    press(as_user(world.director), PAGE, only="letter")

    assert "\nVillkor:\n– Rapport i maj.\n– Lokalen ingår.\n" in outbox()[-1].body


def test_minutes_without_a_document_that_was_signed_here_are_not_circulated(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    assert find_signed_minutes(db_session, meeting).version.id == version.id

    tampering.execute(db_session, "DELETE FROM attested_document")  # as when they were signed in another installation

    assert find_signed_minutes(db_session, meeting) is None
