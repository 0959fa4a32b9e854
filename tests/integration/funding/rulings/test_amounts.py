"""The amounts and audit entries of frames, decisions and their revisions."""

from datetime import date

import pytest

from app.funding.applications.domain.states import ApplicationOutcome, DecisionKind
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling, Stage, normalise_ruling
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import frame
from app.funding.rulings.services.revisions import revise_decision
from tests.factories import board
from tests.factories.economy import KR, create_financed_initiative
from tests.factories.people import create_world
from tests.support.effects import record_effects, refused


@pytest.fixture
def world(db_session, clock):
    """An association whose board has logins and can sign minutes."""
    return create_world(db_session)


def revise(session, actor, application, ruling):
    ruling = normalise_ruling(ruling, queries.list_applied_lines(session, application.id))
    _, paragraph = queries.find_decision_with_paragraph(session, application.id)
    return revise_decision(session, actor, application, ruling, paragraph, clauses=["ändra"], cause="Rättelse 1")


@pytest.mark.parametrize("year", [2004, 2100])
def test_rule_frame_may_be_nothing_and_each_change_is_logged(db_session, director, year):
    for wrong_year in (2003, 2101):
        with refused(db_session, "frame.year"):
            frame.set_frame(db_session, actor=director, year=wrong_year, ore=0)

    with record_effects(db_session, "frame.") as effects:
        row = frame.set_frame(db_session, actor=director, year=year, ore=500 * KR)
        db_session.flush()
        frame.set_frame(db_session, actor=director, year=year, ore=0, version=row.version_id)
        assert frame_queries.find_frame(db_session, year).ore == 0
        frame.remove_frame(db_session, actor=director, frame=row)

    assert list(frame_queries.list_frames(db_session)) == []
    assert [action for action, _ in effects.audit] == ["frame.set", "frame.set", "frame.removed"]
    assert effects.audit[0] == ("frame.set", f"satte ramen för {year} till 500 kr")


def test_rule_dec_a_signed_grant_gives_the_application_its_amount_and_paragraph(db_session, world):
    with record_effects(db_session, "application.decide", "application.proposed") as effects:
        application = board.create_decided_application(db_session, world)

    decision, paragraph = queries.find_decision_with_paragraph(db_session, application.id)
    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.GRANTED, 600_000 * KR)
    assert (application.decided_on, decision.meeting_on) == (date(2017, 2, 24), date(2017, 2, 24))
    assert application.decision_record_id == decision.record_id == paragraph.record_id
    assert effects.audit == [
        ("application.proposed", "skrev förslaget till beslut"),
        (
            "application.decide",
            f"registrerade styrelsens beslut i {paragraph.paragraph_label} den 2017-02-24: bevilja 600 000 kr",
        ),
    ]


def test_a_revision_of_a_signed_grant_is_stored_and_logged_at_each_level(db_session, world, director):
    initiative, _ = create_financed_initiative(db_session, world)
    application = initiative.application
    previous, paragraph = queries.find_decision_with_paragraph(db_session, application.id)
    with refused(db_session, "revision.above_agreement"):
        revise(db_session, director, application, Ruling(DecisionKind.GRANT_IN_PART, {(2017, 1): 80_001 * KR}))

    with record_effects(db_session, "application.", "initiative.", "economy.") as effects:
        decision = revise(
            db_session, director, application, Ruling(DecisionKind.GRANT_IN_PART, {(2017, 1): 5_000 * KR})
        )

    assert (previous.stage, previous.signed_for) == (Stage.SUPERSEDED, True)
    assert (previous.record_id, previous.former_record_id) == (None, paragraph.record_id)
    assert (decision.written_by, decision.meeting_on) == (director.name, paragraph.meeting_on)
    assert (decision.clauses, application.granted_ore) == (["ändra"], 5_000 * KR)
    assert effects.audit == [
        ("application.decision_revised", "registrerade ett ändrat beslut (Rättelse 1): bevilja delvis, 5 000 kr"),
        ("initiative.revised", "registrerade ett ändrat beslut (Rättelse 1): 5 000 kr är beviljat"),
        ("economy.revised", "räknade om beloppen efter ändrat beslut (Rättelse 1)"),
    ]
    revise(db_session, director, application, Ruling(DecisionKind.GRANT))
    assert (decision.signed_for, application.granted_ore) == (False, 100_000 * KR)


def test_a_grant_that_is_referred_back_keeps_nothing_of_its_decision(db_session, world):
    application = board.create_decided_application(db_session, world)
    previous = queries.find_decision_in_effect(db_session, application.id)

    revise(db_session, None, application, Ruling(DecisionKind.REFER_BACK, refer_to="till kansliet"))

    assert (application.granted_ore, application.paragraph_label, application.decided_on) == (None, "", None)
    assert not previous.signed_for
