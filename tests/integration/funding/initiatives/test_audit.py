"""What the log says of an initiative's beginning, amount and end."""

from datetime import date

import pytest

from app.association.register.services import cases as register_cases
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.initiatives import services
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative
from tests.factories.economy import KR, create_financed_initiative
from tests.factories.people import create_world
from tests.support.effects import record_effects, refused


@pytest.fixture
def world(db_session, clock):
    """An association whose board has logins and can sign minutes."""
    return create_world(db_session)


def import_grant(session, actor, starts_on, ends_on):
    grant = EarlierGrant("Steget", "Älvby kommun", {starts_on.year: 9_000 * KR}, starts_on, ends_on)
    case = register_cases.open_case(session, actor=actor, heading="Steget")
    return services.import_initiative(session, actor=actor, grant=grant, case_id=case.id)


def test_beginning_start_and_end_are_logged(db_session, world, director, clock):
    with record_effects(db_session, "initiative.") as effects:
        initiative, _ = create_financed_initiative(db_session, world)
        clock.stop(f"{initiative.starts_on}T12:00")
        services.start_initiative(db_session, actor=director, initiative_id=initiative.id)
        clock.stop(f"{initiative.ends_on}T12:00")
        services.end_initiative(db_session, actor=director, initiative_id=initiative.id)

    assert effects.audit == [
        ("initiative.begun", "skapade insatsen: överenskommelsen undertecknades 2017-03-10"),
        ("initiative.start", "startade insatsen"),
        ("initiative.end", "avslutade insatsen"),
    ]


@pytest.mark.parametrize(
    ("starts_on", "ends_on", "state", "payments_missing"),
    [
        (date(2017, 2, 16), date(2017, 12, 31), InitiativeState.AGREED, None),
        (date(2017, 2, 15), date(2017, 12, 31), InitiativeState.RUNNING, True),
        (date(2015, 1, 1), date(2015, 12, 31), InitiativeState.ENDED, True),
    ],
)
def test_an_imported_grant_that_has_begun_may_have_been_paid(
    db_session, director, starts_on, ends_on, state, payments_missing
):
    initiative = import_grant(db_session, director, starts_on, ends_on)

    assert (initiative.state, initiative.payments_missing) == (state, payments_missing)


def test_an_import_its_description_and_its_undoing_are_logged(db_session, director):
    direction, goals = InitiativeDirection.STRUCTURAL, [{"text": "Fler i arbete"}]

    with record_effects(db_session, "initiative.") as effects:
        initiative = import_grant(db_session, director, date(2017, 1, 1), date(2017, 12, 31))
        services.describe_grant(
            db_session, actor=director, initiative_id=initiative.id, direction=direction, goals=goals
        )
        assert (initiative.direction, initiative.application.direction, initiative.goals) == (
            direction,
            direction,
            goals,
        )
        services.delete_imported_initiative(db_session, actor=director, initiative=initiative)

    assert db_session.query(Initiative).count() == 0
    assert effects.audit == [
        ("initiative.moved_in", "importerade insatsen Steget, 9 000 kr"),
        ("initiative.described", "angav insatsens inriktning och mål"),
        ("initiative.moved_out", "ångrade importen av insatsen Steget"),
    ]


def test_the_import_of_a_standing_initiative_cannot_be_undone(db_session, director):
    initiative = import_grant(db_session, director, date(2017, 1, 1), date(2017, 12, 31))
    initiative.budgeted_from = 2017

    with refused(db_session, "initiative.standing"):
        services.delete_imported_initiative(db_session, actor=director, initiative=initiative)
