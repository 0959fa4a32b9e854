"""The period and the conditions of a ruling reach the agreement and those who pay."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.register.domain.rulings import Verdict
from app.decisions.matters.services.between_meetings import review_ruling
from app.funding.agreements import services as agreements
from app.funding.agreements.documents import get_agreement_context
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.domain.terms import PlannedPayment
from app.funding.agreements.queries import drafts, find_agreement
from app.funding.applications.domain.states import DecisionKind
from app.funding.initiatives import queries as initiatives
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent, RequestState
from app.funding.payments.services import requests
from app.funding.payments.services.confirmations import confirm_as_shown
from app.funding.preparation.services.board.matter import ApplicationMatter
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries.conditions import list_conditions_in_effect
from app.kernel.core import clock as time
from app.kernel.core.errors import DomainError
from tests.factories import board, cycle
from tests.factories.economy import KR, PDF
from tests.factories.people import actor_for, create_world
from tests.integration.funding.rulings.test_revisions import FULL_GRANT, assert_refused, grant_in_part, revise

END_OF_2017 = date(2017, 12, 31)
FIRST_YEAR = {(2017, 0): 90_000 * KR}
CONDITION = "Medlen för 2018 betalas ut efter en delrapport"


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


def save_terms(session, world, application, **changes):
    row = find_agreement(session, application.id)
    terms = replace(drafts.get_draft_terms(session, application, row), our_signatory="Maj Ek", **changes)
    version = row.version_id if row else 0
    agreements.save_agreement(
        session, actor=cycle.office(world), application_id=application.id, version=version, terms=terms
    )


def list_open_codes(session, application):
    session.expire_all()
    return [point.code for point in drafts.find_readiness(session, application).open_points]


def sign(session, world, application):
    save_terms(session, world, application)
    about = {"actor": cycle.office(world), "application_id": application.id}
    agreements.offer_agreement(session, **about)
    with time.frozen_at(time.now().replace(month=3, day=10)):
        agreements.sign_agreement(
            session, signed_on=time.today(), signed_by=SignedBy.ON_PAPER, filename="sida.pdf", content=PDF, **about
        )
    return initiatives.find_initiative_for_application(session, application.id)


def test_a_shorter_period_reaches_paragraph_agreement_and_initiative(db_session, world):
    application = board.create_decided_application(
        db_session, world, DecisionKind.GRANT_IN_PART, amounts=FIRST_YEAR, ends_on=END_OF_2017
    )
    applied_end = queries.find_applied_end(application)
    decision, paragraph = queries.find_decision_with_paragraph(db_session, application.id)
    assert (application.ends_on, applied_end.year) == (END_OF_2017, 2020)
    assert "under 2017," in paragraph.clauses[0]
    assert paragraph.clauses[1].startswith("insatsen ska pågå till och med den 31")
    in_effect = ApplicationMatter(db_session, application).find_ruling_in_effect(decision.record_id)
    assert list(in_effect.clauses) == paragraph.clauses
    context = get_agreement_context(db_session, application, None)
    assert context["period"].endswith("31 december 2017")
    assert context["rapporter"][-1] == {"dag": "2018-03-01", "slag": "Slutrapport"}

    revise(db_session, application, FULL_GRANT)
    assert application.ends_on == applied_end

    revise(db_session, application, grant_in_part({(2017, 0): 90_000}, ends_on=END_OF_2017))
    assert sign(db_session, world, application).ends_on == END_OF_2017
    assert_refused(db_session, application, grant_in_part({(2017, 0): 80_000}), "revision.period_agreed")
    revise(db_session, application, grant_in_part({(2017, 0): 80_000}, ends_on=END_OF_2017))
    assert application.ends_on == END_OF_2017


def test_the_end_is_checked_and_an_unfunded_last_year_is_pointed_out(db_session, world):
    application = board.create_ready_application(db_session, world)
    for ends_on, code in (
        (END_OF_2017, "grant.after_shortened_end"),
        (date(2030, 1, 1), "grant.end_outside_period"),
        (date(2010, 1, 1), "grant.end_outside_period"),
    ):
        with pytest.raises(DomainError) as raised:
            board.build_ruling(db_session, application, ends_on=ends_on)
        assert (raised.value.code, raised.value.field) == (code, "ends_on")

    matter = ApplicationMatter(db_session, application)
    whole_period = board.build_ruling(db_session, application, DecisionKind.GRANT_IN_PART, amounts=FIRST_YEAR)
    shortened = matter.build_ruling(whole_period.verdict, {**whole_period.terms, "ends_on": "2017-12-31"})
    matter.check_ruling(shortened)
    assert whole_period.terms["ends_on"] is None
    assert [len(matter.list_cautions(ruling)) for ruling in (whole_period, shortened)] == [1, 0]


def test_early_money_and_another_amount_are_open_points_of_the_agreement(db_session, world, office):
    application = board.create_decided_application(db_session, world)
    plan = (PlannedPayment(date(2017, 6, 1), application.granted_ore),)
    save_terms(db_session, world, application, payments=plan, terms="Förbundet betalar sammanlagt 770 000 kr.")
    assert list_open_codes(db_session, application) == ["agreement.other_amounts", "agreement.pays_early"]
    db_session.commit()

    url = f"/ansokningar/{application.id}/overenskommelse"
    answers = {"early_reason": "Lokalen hyrs i förskott.", "amounts_confirmed": "y", "do": "save"}
    office.post(url, data=office.get(url).form() | answers)
    assert list_open_codes(db_session, application) == []
    assert find_agreement(db_session, application.id).early_reason == "Lokalen hyrs i förskott."

    save_terms(db_session, world, application, terms="Förbundet betalar sammanlagt 780 000 kr.")
    assert list_open_codes(db_session, application) == ["agreement.other_amounts"]
    save_terms(db_session, world, application, terms=f"Förbundet betalar {application.granted_ore // KR} kr.")
    assert list_open_codes(db_session, application) == []


def test_reviewers_confirm_the_conditions_in_effect_and_explain_early_money(db_session, world, new_client, sign_in):
    application = board.create_decided_application(db_session, world, conditions=[CONDITION])
    initiative = sign(db_session, world, application)
    client = new_client()
    clerk = sign_in(client, world.administrator)
    db_session.commit()
    assert CONDITION in client.get(f"/insatser/{initiative.id}/rekvirera").words
    kind, giro = payments.load_payee(db_session, initiative).giros[0].split()
    content = RequestContent({Key("Medfinansiering", 2018): 1000 * KR}, "Lön", kind, giro, "Bo")
    row = requests.save_request(
        db_session, actor=clerk, initiative=initiative, version=0, content_entered=content, uploads=[("a.pdf", PDF)]
    )
    requests.submit_request(db_session, actor=clerk, row=row, version=row.version_id)
    db_session.commit()
    assert {"punkt": CONDITION} in row.frozen["avser"]
    for url in (f"/insatser/{initiative.id}/pengar", row.place):
        assert CONDITION in client.get(url).words

    def check(page, **answers):
        hidden = {name: page.value(name) for name in ("check-version", "check-conditions_shown")}
        data = hidden | {f"check-{name}": value for name, value in answers.items()}
        response = client.post(row.place, data=data | {"do": "check"})
        db_session.expire_all()
        return response

    page = client.get(row.place)
    assert "kryssa i att de tillåter" in check(page, early_reason="Hyra").words
    assert "Skriv skälet till förskottet" in check(page, conditions_confirmed="y").words
    corrected = revise(db_session, application, Ruling(DecisionKind.GRANT, conditions=("Rapport i maj",)))
    db_session.commit()
    assert [each.texts for each in list_conditions_in_effect(db_session, [application.id])] == [("Rapport i maj",)]
    page = check(page, conditions_confirmed="y", early_reason="Hyra")
    assert "Villkoren har ändrats sedan" in page.words
    assert (row.state, row.early_reason) == (RequestState.SENT, "")
    check(page, conditions_confirmed="y", early_reason="Hyra")
    assert (row.state, row.early_reason, row.checked_conditions) == (RequestState.CHECKED, "Hyra", [corrected.id])

    latest = revise(db_session, application, Ruling(DecisionKind.GRANT, conditions=("Rapport i juni",)))
    db_session.commit()
    assert "Villkoren har ändrats efter granskningen" in client.get(row.place).words
    approval = {"actor": actor_for(world.chair), "row": row, "version": row.version_id}
    with pytest.raises(DomainError) as raised:
        requests.approve_request(db_session, **approval)
    assert raised.value.code == "payment.conditions"
    requests.approve_request(db_session, review=confirm_as_shown(db_session, row), **approval)
    assert (row.checked_conditions, row.approved_conditions) == ([corrected.id], [latest.id])
    assert {"punkt": "Rapport i juni"} in row.frozen["avser"]


def test_a_delegate_is_asked_about_an_unfunded_year_unless_the_period_is_shortened(db_session, world):
    matter = ApplicationMatter(db_session, board.create_ready_application(db_session, world))
    reviews = [
        review_ruling(matter, matter.build_ruling(Verdict.ADOPT, {"ore_2017_0": 100 * KR, "ends_on": ends_on}))
        for ends_on in (None, "2017-12-31")
    ]
    assert [len(review.warnings) - review.exceeds_frame for review in reviews] == [1, 0]
