"""A § that release 2 left open has its decision as text alone."""

import pytest

from app.funding.applications.domain.states import DecisionKind
from app.funding.rulings import queries as rulings
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision.decision_clauses import write_clauses
from tests.factories import board
from tests.integration.decisions.matters.sitting import KR, YEARS, grant, hold
from tests.support.snapshots import snapshot

CONDITION = "Insatsen redovisar två gånger om året."
OLD_CONDITION = "som villkor ange att insatsen redovisar två gånger om året"


@snapshot
def hold_on_partial_grant(session, world):
    """Of 600 000 kr, 480 000 kr is proposed with a condition."""
    application = board.create_ready_application(session, world)
    amounts = {(year, 0): 120_000 * KR for year in YEARS}
    board.propose(session, world, application, DecisionKind.GRANT_IN_PART, amounts=amounts, conditions=(CONDITION,))
    return application, hold(session, world, board.place_on_agenda(session, world, application))


@pytest.fixture
def application_and_meeting(db_session, world):
    return hold_on_partial_grant(db_session, world)


def store_as_text(sitting, *, total="480"):
    row = sitting.session.get_one(Paragraph, sitting.paragraph.id)
    texts = [OLD_CONDITION if "villkor" in text else text.replace("480", total) for text in row.texts]
    row.draft = row.ruling = row.agenda_item.ruling = None
    write_clauses(row, texts)
    sitting.session.flush()


def read_amounts(sitting):
    form = sitting.read_form()
    return ["".join(form[f"ruling_ore_{year}_0"].split()) for year in YEARS]


def read_page(sitting):
    return " ".join(sitting.office.get(sitting.opened, follow_redirects=True).words.split())


def test_a_paragraph_with_another_amount_offers_none_and_is_told_of_a_difference(sitting, application):
    store_as_text(sitting, total="400")
    assert read_amounts(sitting) == [""] * 4
    assert read_page(sitting).count("Föreslaget 120 000 kr") == 4

    refused = sitting.office.post(sitting.editor, data=sitting.read_form() | {"ruling_verdict": "adopt"})
    assert refused.status_code == 422
    assert sitting.list_problems() != []
    sitting.save(**grant(150_000))
    assert "Texten nämner 400 000 kr och 120 000 kr, men beslutet gäller 600 000 kr." in read_page(sitting)
    sitting.save("", ruling_conditions=CONDITION, **grant(100_000))
    sitting.attest()

    assert application.granted_ore == 400_000 * KR
    assert sum("två gånger om året" in text for text in sitting.paragraph.clauses) == 1


@pytest.mark.parametrize("kronor", [120_000, 100_000])
def test_recognised_clauses_give_way_to_the_ruling(db_session, sitting, application, kronor):
    store_as_text(sitting)
    assert read_amounts(sitting) == ["120000"] * 4

    sitting.save(**grant(kronor))
    sitting.attest()

    assert sitting.paragraph.clauses == sitting.paragraph.ruling.clauses
    assert application.granted_ore == 4 * kronor * KR
    assert rulings.find_decision_in_effect(db_session, application.id).conditions == CONDITION
