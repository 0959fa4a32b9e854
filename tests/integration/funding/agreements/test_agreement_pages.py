"""The pages of the agreement, from draft to signed (rule AGR)."""

from __future__ import annotations

import io
from dataclasses import replace

import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.association.organisation.queries import get_charter
from app.association.organisation.services import change_settings
from app.funding.agreements import queries
from app.funding.agreements import services as agreement_services
from app.funding.agreements.documents import build_agreement_context
from app.funding.agreements.domain import AgreementState
from app.funding.agreements.services import build_default_terms, read_terms
from app.funding.applications.domain import ApplicationState, DecisionKind
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import sum_granted
from app.funding.rulings.services import letters
from tests.factories import board, decisions, earlier_release
from tests.factories.meetings import PDF
from tests.factories.people import create_person, create_world


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def applicant(db_session) -> Person:
    return create_person(db_session, "Fatima Hadad", email="fatima@medlefors.example")


@pytest.fixture
def application(db_session, world, applicant):
    return board.ready(db_session, world, applicant=applicant)


@pytest.fixture
def office(new_client, sign_in, world, db_session):
    browser = new_client()
    sign_in(browser, world.director)
    return browser


def _agreed(office, application) -> str:
    address = f"/ansokningar/{application.id}/overenskommelse"
    office.post(address)
    return address


def _values(row, **changes):
    values = {"version": str(row.version_id), "do": "save", "terms": row.terms}
    for at, cost in enumerate(row.budget["costs"]):
        values |= {f"costs-{at}-category": cost["category"], f"costs-{at}-text": cost["text"]}
        values |= {
            f"costs-{at}-ore_{year}": str(ore // 100) for year, ore in cost["amounts"].items()
        }
    for at, report in enumerate(row.reports):
        values[f"reports-{at}-due_on"] = report.due_on.isoformat()
        if report.final:
            values[f"reports-{at}-final"] = "y"
    for at, payment in enumerate(row.payments):
        values[f"payments-{at}-due_on"] = payment.due_on.isoformat()
        values[f"payments-{at}-ore"] = str(payment.ore // 100)
    return {**values, "owner_signatory": row.owner_signatory, "our_signatory": "Maj", **changes}


def test_rule_agr_the_agreement_from_draft_to_initiative(
    office, sign_in, db_session, world, application, outbox, clock
):
    """Rule AGR: the initiative exists when the agreement is signed, not before."""
    board.decided(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    sign_in(office, world.director)
    address = _agreed(office, application)
    row = queries.find_agreement(db_session, application.id)
    page = office.get(address).text
    assert "Skriv vem som undertecknar för förbundet." in page
    assert "Skicka för underskrift" not in page
    office.post(address, data=_values(row))
    assert "Skicka för underskrift" in office.get(address).text
    before = len(outbox())
    offer = office.get(address).form(f"{address}/steg")
    unread = office.post(f"{address}/steg", data=offer | {"version": "1"}, follow_redirects=True)
    assert "Åtgärden utfördes inte" in unread.words
    office.post(f"{address}/steg", data=offer)
    late = office.post(address, data={"version": "1", "terms": "Ett sent villkor"})
    assert (late.status_code, late.tree.find(".//textarea").text.strip()) == (
        422,
        "Ett sent villkor",
    )
    db_session.expire_all()
    assert row.state is AgreementState.OFFERED
    assert len(outbox()) == before + 1
    assert db_session.scalars(select(Initiative)).all() == []
    signing = f"{address}/underskrift"
    refused = office.post(signing, data={"signed_on": "2017-02-24", "signed_by": "on_paper"})
    assert "Lägg till den undertecknade överenskommelsen" in refused.text
    for wrong, said in (("2017-02-15", "före beslutet"), ("2017-03-01", "ligger i framtiden")):
        assert said in office.post(signing, data=_signed(wrong)).text
    word = {**_signed("2017-02-27"), "file": (io.BytesIO(b"text"), "namn.txt")}
    assert "pdf" in office.post(signing, data=word).text
    older = {"version": str(row.version_id - 1)}
    assert office.post(signing, data=_signed("2017-02-27") | older).status_code == 422
    office.post(signing, data=office.get(signing).form() | _signed("2017-02-27"))
    db_session.expire_all()
    assert (row.state, application.state) == (AgreementState.SIGNED, ApplicationState.CLOSED)
    (made,) = db_session.scalars(select(Initiative)).all()
    assert (made.agreement_id, sum_granted(db_session, made)) == (row.id, 60_000_000)
    assert "De undertecknade sidorna" in office.get(address).text
    assert office.get(f"{address}/undertecknad").data == PDF
    assert office.get(f"{address}/word").data[:2] == b"PK"
    assert office.get(signing).status_code == 303
    assert f'href="/insatser/{made.id}"' in office.get(address).text
    assert build_default_terms(db_session, application).our_signatory == "Maj"  # the next begins so


def _signed(day: str) -> dict[str, object]:
    return {
        "signed_on": day,
        "signed_by": "on_paper",
        "file": (io.BytesIO(PDF), "undertecknad.pdf"),
    }


def test_the_agreement_gives_the_yearly_amounts_once_when_the_budget_shows_them(
    office, db_session, world, application
):
    board.decided(db_session, world, application=application)
    _agreed(office, application)
    terms = agreement_services.read_terms(queries.find_agreement(db_session, application.id))
    granted = agreement_services.sum_granted_by_year(db_session, application)

    same = build_agreement_context(db_session, application, terms, granted, {})
    other = build_agreement_context(db_session, application, terms, granted | {2017: 100}, {})

    assert (same["budgeten_visar_aren"], other["budgeten_visar_aren"]) == (True, False)


def test_the_letter_warns_until_the_court_is_named(office, db_session, world, application):
    board.decided(db_session, world, application=application)
    address = f"/ansokningar/{application.id}/beslutsmeddelande"
    link = ".//main//a[@href='/forbundet/installningar#appeal_court']"

    def warns(court):
        charter = replace(get_charter(db_session), appeal_court=court)
        change_settings(db_session, actor=None, charter=charter)
        return office.get(address).tree.find(link) is not None

    assert (warns(""), warns("Förvaltningsrätten i Umeå")) == (True, False)


def test_an_agreement_that_does_not_add_up_is_saved_but_not_offered(
    office, db_session, world, application
):
    board.decided(db_session, world, application=application)
    address = _agreed(office, application)
    row = queries.find_agreement(db_session, application.id)
    office.post(address, data=_values(row, **{"costs-0-ore_2017": "100000"}))
    page = office.get(address).text
    assert "Budgeten för 2017 är 100\xa0000\xa0kr men 150\xa0000\xa0kr är beviljat." in page
    assert office.post(f"{address}/steg", data={"do": "offer"}).status_code == 422
    db_session.expire_all()
    assert row.state is AgreementState.DRAFT


def test_rows_are_added_to_the_agreement_without_losing_what_is_typed(
    office, db_session, world, application
):
    board.decided(db_session, world, application=application)
    address = _agreed(office, application)
    row = queries.find_agreement(db_session, application.id)
    page = office.post(address, data=_values(row, do="add:costs", terms="Nya villkor")).text
    assert 'name="costs-1-text"' in page
    assert "Nya villkor" in page
    half = office.post(address, data=_values(row, **{"payments-9-ore": "5"}))
    assert "Fyll i både dag och belopp" in half.text


def test_an_offered_agreement_can_be_taken_back_and_given_up(
    office, db_session, world, application, outbox
):
    board.decided(db_session, world, application=application)
    address = _agreed(office, application)
    row = queries.find_agreement(db_session, application.id)
    office.post(address, data=_values(row))
    assert "får ett e-postmeddelande" not in office.get(f"{address}/lat-falla").words
    for act, state in (
        ("offer", AgreementState.OFFERED),
        ("recall", AgreementState.DRAFT),
        ("offer", AgreementState.OFFERED),
    ):
        office.post(f"{address}/steg", data={"do": act})
        db_session.expire_all()
        assert row.state is state
    assert office.post(f"{address}/steg", data={"do": "annat"}).status_code == 404
    question = office.get(f"{address}/lat-falla")
    assert (
        "får ett e-postmeddelande om att överenskommelsen inte ska undertecknas" in question.words
    )
    assert row.state is AgreementState.OFFERED
    office.post(f"{address}/lat-falla")
    db_session.expire_all()
    assert row.state is AgreementState.GIVEN_UP
    assert [mail.heading for mail in outbox()][-4:] == [
        "Överenskommelse att underteckna: Vägen vidare",
        "Överenskommelsen om insatsen Vägen vidare är återkallad",
        "Överenskommelse att underteckna: Vägen vidare",
        "Överenskommelsen om insatsen Vägen vidare är återkallad",
    ]
    _agreed(office, application)
    assert queries.find_agreement(db_session, application.id).number == 2


def test_the_later_of_two_who_save_keeps_the_others_rows_and_sees_those_that_both_changed(
    office, db_session, world, application
):
    board.decided(db_session, world, application=application)
    address = _agreed(office, application)
    assert office.post(address).status_code == 303  # the same button once more
    form = office.get(address).form()
    office.post(address, data=form | {"payments-0-ore": "4 000"})
    assert office.post(address, data=form | {"terms": "Andra villkor"}).status_code == 303
    terms = read_terms(queries.find_agreement(db_session, application.id))
    assert (terms.terms, terms.payments[0].ore) == ("Andra villkor", 4_000_00)
    page = office.post(address, data=form | {"terms": "Tredje", "payments-0-ore": "5 000"})
    assert page.status_code == 409
    headings = [one.text for one in page.tree.findall(".//section/h2")]
    assert headings == ["Uppgifter som sparas tillsammans", "Villkor"]
    mine, theirs = (side.text for side in page.tree.findall(".//div[@class='side-text']")[:2])
    assert mine.replace("5\xa0000", "4\xa0000") == theirs != mine


def test_a_rejected_application_gets_no_agreement(office, db_session, world, application):
    board.decided(
        db_session, world, DecisionKind.REJECT, application=application, reasons="Medel saknas."
    )
    address = f"/ansokningar/{application.id}/overenskommelse"
    assert "när styrelsen har beviljat medel" in office.get(address).text
    assert office.post(address).status_code == 422


def test_a_draft_falls_without_a_letter_and_what_is_signed_does_not_fall(
    office, sign_in, db_session, world, application, outbox, clock
):
    board.decided(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    sign_in(office, world.director)
    address = _agreed(office, application)
    before = len(outbox())
    office.post(f"{address}/lat-falla")
    assert queries.find_agreement(db_session, application.id) is None
    assert len(outbox()) == before

    _agreed(office, application)
    row = queries.find_agreement(db_session, application.id)
    office.post(address, data=_values(row))
    office.post(f"{address}/steg", data={"do": "offer"})
    office.post(f"{address}/underskrift", data=_signed("2017-02-27"))
    assert office.get(f"{address}/lat-falla").location == address
    office.post(f"{address}/lat-falla")
    db_session.expire_all()
    assert row.state is AgreementState.SIGNED


def test_the_agreement_has_the_rulings_conditions_and_shows_the_whole_decision(
    office, db_session, world, application
):
    meeting = board.opened(db_session, world, board.placed(db_session, world, application))
    clauses = [
        "bevilja 600 000 kr under förutsättning att kommunen bidrar med lokal",
        "beslutet gäller på villkor att rapport lämnas varje kvartal",
    ]
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, clauses)
    grant = board.ruling(db_session, application, conditions=["En utvärdering görs."])
    decisions.state_and_confirm(db_session, world, application.case_id, grant)

    page = office.get(_agreed(office, application)).words

    row = queries.find_agreement(db_session, application.id)
    assert row.terms.startswith("Styrelsens villkor:\n- En utvärdering görs\n\n")
    assert all(clause in page for clause in clauses)


@pytest.mark.parametrize("smtp_host", ["", "mail.example"])
def test_the_agreement_is_called_sent_only_with_a_mail_server(
    app, monkeypatch, office, db_session, world, application, smtp_host
):
    board.decided(db_session, world, application=application)
    url = _agreed(office, application)
    office.post(url, data=_values(queries.find_agreement(db_session, application.id)))
    settings = replace(app.extensions["settings"], smtp_host=smtp_host)
    monkeypatch.setitem(app.extensions, "settings", settings)  # mail is only queued here

    before = office.get(url)
    after = office.post(f"{url}/steg", data=before.form(f"{url}/steg"), follow_redirects=True)
    workspace = office.get(f"/ansokningar/{application.id}")

    assert ["Ingen e-postserver" in page.words for page in (before, after)] == [not smtp_host] * 2
    assert ("skickad för underskrift" in after.words.lower()) is bool(smtp_host)
    assert ("skickade överenskommelsen" in workspace.words) is bool(smtp_host)


def test_reasons_that_begin_with_a_minus_are_no_list_in_the_letter(db_session, world, application):
    reasons = "- 120 000 kr i underskott"
    board.decided(db_session, world, DecisionKind.REJECT, application=application, reasons=reasons)

    assert letters.get_decision_and_letter(db_session, application)[1]["skal"] == [
        {"stycke": reasons}
    ]
