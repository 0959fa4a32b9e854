"""A delegate corrects her own ruling, and words in a settled case are never without effect in silence."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.services.cases import open_case
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.domain import AppealCourse, AppealOutcome, DoubtKind
from app.decisions.matters.queries.appeals import list_awaiting_remedy, list_decisions_between_meetings
from app.decisions.matters.services import appeals
from app.decisions.matters.services.audit import list_findings
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.applications.queries.doubts import list_doubts
from app.funding.initiatives.services import import_initiative
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.rulings.services import letters
from app.kernel.core import clock
from tests.factories import board, cycle
from tests.integration.decisions.matters.sitting import KR, grant
from tests.integration.decisions.matters.test_between_meetings import (
    DELEGATION,
    choose_case,
    count_rows,
    place_application,
    read,
    says,
)


@pytest.fixture
def slipped(db_session, world, office):
    """Return an application that the director has granted 90 000 kr, and the page of that decision."""
    application, _ = place_application(db_session, world)
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    return application, office.post(DELEGATION, data=form | grant(22_500)).location


def open_correction(office, decision_url):
    (href,) = office.get(decision_url).tree.xpath("//a[contains(., 'Rätta beslutet')]/@href")
    return office.get(href).form() | {"decided_on": str(clock.today()), "do": "save"}


def write_words(office, world, case_id):
    typed = {"heading": "Rättelse", "case_id": case_id, "decided_on": str(clock.today()), "ground": "Punkt 3.2"}
    typed |= {"decided_by_id": world.director.person_id, "clauses-0": "sänka beloppet till 9 000 kr", "do": "save"}
    return office.post(DELEGATION, data=office.get(DELEGATION).form() | typed)


def test_letter_and_ledger_follow_a_correction(db_session, world, office, slipped):
    application, first_url = slipped
    letters.send_letter(db_session, actor=cycle.office(world), application_id=application.id)

    second = office.post(DELEGATION, data=open_correction(office, first_url) | grant(2_250))

    assert second.status_code == 303, second.words
    assert (application.granted_ore, application.paragraph_label) == (9_000 * KR, "Delegationsbeslut 2/2017")
    assert read_grants(db_session).total(Measure.GRANTED) == 9_000 * KR
    letter = letters.send_letter(db_session, actor=cycle.office(world), application_id=application.id).file_version.data
    assert letter["beslut"] == db_session.scalars(select(DelegatedDecision).filter_by(number=2)).one().clauses
    assert "Grund för ändringen" not in letter["inledning"]
    assert list_findings(db_session) == []
    assert "rättar och ersätter Delegationsbeslut 1/2017" in read(office, second.location)
    assert "ersatt av Delegationsbeslut 2/2017" in read(office, first_url)
    assert "Rätta beslutet" not in read(office, first_url)


def test_the_page_of_a_correction_names_the_decision_and_begins_with_its_amounts(office, slipped):
    (href,) = office.get(slipped[1]).tree.xpath("//a[contains(., 'Rätta beslutet')]/@href")

    page = office.get(href)

    names = page.tree.xpath("//main//input/@name")
    assert page.heading == "Rätta Delegationsbeslut 1/2017"
    assert names.index("ruling_ore_2017_0") < names.index("kind")


def test_a_correction_is_the_deciders_own_and_changes_something(db_session, world, office, slipped):
    application, first_url = slipped
    form = open_correction(office, first_url)

    assert says(office.post(DELEGATION, data=form), "authority.nothing_corrected")
    by_chair = form | grant(2_250) | {"decided_by_id": world.chair.person_id}
    assert says(office.post(DELEGATION, data=by_chair), "authority.other_delegate")
    assert office.post(DELEGATION, data=form | {"ruling_verdict": "reject"}).status_code == 422
    assert (count_rows(db_session, DelegatedDecision), application.granted_ore) == (1, 90_000 * KR)


def test_the_court_follows_a_correction_and_an_annulled_decision_is_not_corrected(db_session, world, office, slipped):
    application, first_url = slipped
    actor, today = cycle.office(world), clock.today()
    (decision,) = list_decisions_between_meetings(db_session, application.case_id)
    appeal = appeals.record_appeal(
        db_session, actor=actor, decision=decision, course=AppealCourse(today, stayed_on=today)
    )
    db_session.commit()

    second_url = office.post(DELEGATION, data=open_correction(office, first_url) | grant(2_250)).location

    assert [doubt.kind for doubt in list_doubts(db_session, [application.id])] == [DoubtKind.STAYED]
    form = open_correction(office, second_url) | grant(1_000)
    annulled = AppealCourse(today, outcome=AppealOutcome.ANNULLED, final_on=today)
    appeals.update_appeal(db_session, actor=actor, appeal_id=appeal.id, course=annulled)
    db_session.commit()
    assert says(office.post(DELEGATION, data=form), "authority.annulled")
    assert "Rätta beslutet" not in read(office, second_url)
    assert [doubt.kind for doubt in list_doubts(db_session, [application.id])] == [DoubtKind.ANNULLED]
    assert (list_awaiting_remedy(db_session), application.granted_ore) == ([appeal], 9_000 * KR)


def test_words_about_a_delegates_ruling_lead_to_its_fields(db_session, world, office, slipped):
    application, _ = slipped

    page = write_words(office, world, application.case_id)

    assert (page.status_code, "".join(page.form()["ruling_ore_2017_0"].split())) == (422, "22500")
    form = page.form() | {"do": "save"}
    assert office.post(DELEGATION, data=form).status_code == 422
    assert office.post(DELEGATION, data=form | {"ruling_verdict": "none"}).status_code == 303
    assert (count_rows(db_session, DelegatedDecision), application.granted_ore) == (2, 90_000 * KR)


@pytest.mark.parametrize("is_imported", [False, True])
def test_words_about_the_boards_grant_must_say_that_they_change_nothing(db_session, world, office, is_imported):
    if is_imported:
        case_id = open_case(db_session, actor=None, heading="Bryggan").id
        period = {"starts_on": date(2017, 1, 1), "ends_on": date(2017, 12, 31)}
        earlier = EarlierGrant("Bryggan", "Kommunen", {2017: KR}, **period, direction=InitiativeDirection.INDIVIDUAL)
        import_initiative(db_session, actor=None, grant=earlier, case_id=case_id)
    else:
        case_id = board.create_decided_application(db_session, world).case_id

    page = write_words(office, world, case_id)

    assert (page.status_code, count_rows(db_session, DelegatedDecision)) == (422, 0)
    assert page.tree.xpath("//input[@type='checkbox']/@name") == ["ruling_unchanged"]
    assert office.post(DELEGATION, data=page.form() | {"ruling_unchanged": "y", "do": "save"}).status_code == 303
