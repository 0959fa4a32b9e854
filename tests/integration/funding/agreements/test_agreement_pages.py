"""The pages of the agreement, from draft to signed (rule AGR)."""

import io
from dataclasses import replace
from datetime import date

import docx
import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import Confidentiality
from app.association.register.services.marks import mark_case
from app.documents.files.services import erasure
from app.funding.agreements import queries, services
from app.funding.agreements.documents import build_agreement_context, get_agreement_context
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.forms import PARTS
from app.funding.agreements.queries import drafts
from app.funding.agreements.queries.drafts import build_default_terms, read_terms
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.queries import find_section_row, list_submissions
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import sum_granted
from app.funding.rulings.models import DecisionLetter
from app.funding.rulings.services import letters
from app.kernel.core.actor import Role
from app.records.erasure.services import record_act
from app.records.erasure.services.passages import blank_passage
from tests.factories import board, decisions, earlier_release
from tests.factories.meetings import PDF
from tests.factories.people import create_applicant, create_login, create_seat, create_world
from tests.integration.records.erasure.conftest import GROUND
from tests.integration.records.erasure.test_passages import find, settle


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def applicant(db_session) -> Person:
    return create_applicant(db_session)


@pytest.fixture
def application(db_session, world, applicant):
    return board.create_ready_application(db_session, world, applicant=applicant)


@pytest.fixture
def office(new_client, sign_in, world, db_session):
    browser = new_client()
    sign_in(browser, world.director)
    return browser


def _create_agreement(office, application) -> str:
    url = f"/ansokningar/{application.id}/overenskommelse"
    office.post(url)
    return url


def _form_values(agreement, **changes):
    values = {"version": str(agreement.version_id), "do": "save", "terms": agreement.terms}
    for index, cost in enumerate(agreement.budget["costs"]):
        values |= {f"costs-{index}-category": cost["category"], f"costs-{index}-text": cost["text"]}
        values |= {f"costs-{index}-ore_{year}": str(ore // 100) for year, ore in cost["amounts"].items()}
    for index, report in enumerate(agreement.reports):
        values[f"reports-{index}-due_on"] = report.due_on.isoformat()
        if report.final:
            values[f"reports-{index}-final"] = "y"
    for index, payment in enumerate(agreement.payments):
        values[f"payments-{index}-due_on"] = payment.due_on.isoformat()
        values[f"payments-{index}-ore"] = str(payment.ore // 100)
    return {**values, "owner_signatory": agreement.owner_signatory, "our_signatory": "Maj", **changes}


def test_rule_agr_the_agreement_from_draft_to_initiative(
    office, sign_in, db_session, world, application, outbox, clock
):
    """Rule AGR: the initiative exists when the agreement is signed, not before."""
    board.create_decided_application(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    sign_in(office, world.director)
    url = _create_agreement(office, application)
    agreement = queries.find_agreement(db_session, application.id)
    office.post(url, data=_form_values(agreement))
    board.choose_to_pay_in_advance(db_session)
    assert "Skicka för underskrift" in office.get(url).text
    before = len(outbox())
    offer = office.get(url).form(f"{url}/steg")
    stale_response = office.post(f"{url}/steg", data=offer | {"version": "1"}, follow_redirects=True)
    assert "Åtgärden utfördes inte" in stale_response.words
    office.post(f"{url}/steg", data=offer)
    late = office.post(url, data={"version": "1", "terms": "Ett sent villkor"})
    assert (late.status_code, late.tree.find(".//textarea").text.strip()) == (422, "Ett sent villkor")
    db_session.expire_all()
    assert agreement.state is AgreementState.OFFERED
    assert len(outbox()) == before + 1
    assert db_session.scalars(select(Initiative)).all() == []
    signing_url = f"{url}/underskrift"
    refused = office.post(signing_url, data={"signed_on": "2017-02-24", "signed_by": "on_paper"})
    assert "Lägg till den undertecknade överenskommelsen" in refused.text
    for wrong_date, error in (("2017-02-15", "före beslutet"), ("2017-03-01", "ligger i framtiden")):
        assert error in office.post(signing_url, data=_signing_form(wrong_date)).text
    text_upload = {**_signing_form("2017-02-27"), "file": (io.BytesIO(b"text"), "namn.txt")}
    assert "pdf" in office.post(signing_url, data=text_upload).text
    stale_version = {"version": str(agreement.version_id - 1)}
    assert office.post(signing_url, data=_signing_form("2017-02-27") | stale_version).status_code == 422
    office.post(signing_url, data=office.get(signing_url).form() | _signing_form("2017-02-27"))
    db_session.expire_all()
    assert (agreement.state, application.state) == (AgreementState.SIGNED, ApplicationState.CLOSED)
    (initiative,) = db_session.scalars(select(Initiative)).all()
    assert (initiative.agreement_id, sum_granted(db_session, initiative)) == (agreement.id, 60_000_000)
    assert "De undertecknade sidorna" in office.get(url).text
    assert office.get(f"{url}/undertecknad").data == PDF
    assert office.get(f"{url}/word").data[:2] == b"PK"
    assert office.get(signing_url).status_code == 303
    assert f'href="/insatser/{initiative.id}"' in office.get(url).text
    assert build_default_terms(db_session, application).our_signatory == "Maj"  # the next begins so


def _list_inputs(page) -> list[str]:
    return page.tree.xpath("//main//*[self::input[@type!='hidden'] or self::select or self::textarea]/@name")


def _read_word(response) -> list[tuple[str, str]]:
    document = docx.Document(io.BytesIO(response.data))
    rows = [(row.cells[0].text, row.cells[-1].text) for table in document.tables for row in table.rows]
    return rows + [(paragraph.style.name, paragraph.text) for paragraph in document.paragraphs]


def test_an_agreement_without_open_points_is_offered_unsaved(office, db_session, world, application):
    assert drafts.find_readiness(db_session, application) is None
    board.create_decided_application(db_session, world, application=application)
    url = f"/ansokningar/{application.id}/overenskommelse"
    board.choose_to_pay_in_advance(db_session)

    page = office.get(url)

    assert (_list_inputs(page), queries.find_agreement(db_session, application.id)) == ([], None)
    assert drafts.find_readiness(db_session, application).can_be_offered
    draft = _read_word(office.get(f"{url}/word"))
    office.post(f"{url}/steg", data=page.form(f"{url}/steg"))
    assert drafts.find_readiness(db_session, application) == drafts.Readiness(AgreementState.OFFERED)
    offered = _read_word(office.get(f"{url}/word"))
    assert [line for line in draft if line not in offered] == [(draft[-1][0], "Ett utkast undertecknas inte.")]
    assert [first for first, last in offered if (first, last) not in draft][::2] == ["Part", application.organisation]
    assert [style for style, text in draft if text.startswith("Deltagare redovisas")] == ["Avtalspunkt"]
    assert [text for _, text in offered if text.startswith(world.director.person.name)] != []


def test_an_open_point_is_answered_in_place_and_sent_with_one_press(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    for key in ("contacts", "organisation"):  # as when the application is a file
        find_section_row(db_session, application.id, key).content = {}
    url = f"/ansokningar/{application.id}/overenskommelse"
    board.choose_to_pay_in_advance(db_session)

    def send(form, name):
        office.post(url, data=form | {"owner_signatory": name, "do": "offer"})
        db_session.expire_all()
        return queries.find_agreement(db_session, application.id).state

    page, word = office.get(url), _read_word(office.get(f"{url}/word"))

    assert _list_inputs(page) == ["our_signatory", "owner_signatory"]
    assert [point.field for point in drafts.find_readiness(db_session, application).open_points] == ["owner_signatory"]
    assert [row for row in word if row in {("Adress", ""), (application.organisation, "—")}] == []
    assert send(page.form(url), "") is AgreementState.DRAFT
    form = office.get(url).form(url)
    office.post(url, data=office.get(f"{url}?andra=villkor").form() | {"terms": "En kollegas villkor."})
    assert send(form, "Bo Ek") is AgreementState.DRAFT  # she has not seen the colleague's terms
    office.post(url, data=office.get(f"{url}?andra=underskrifter").form() | {"owner_signatory": ""})
    assert send(office.get(url).form(url), "Bo Ek") is AgreementState.OFFERED
    offered = queries.find_agreement(db_session, application.id).file_version.data
    assert (offered["underskrifter"][1]["namn"], offered["villkor"]) == ("Bo Ek", [{"stycke": "En kollegas villkor."}])


@pytest.mark.parametrize("part", PARTS)
def test_saving_a_part_unchanged_leaves_the_document_as_it_was(office, db_session, world, application, part):
    board.create_decided_application(db_session, world, application=application)
    url = f"/ansokningar/{application.id}/overenskommelse"
    before = get_agreement_context(db_session, application, None)
    page = office.get(f"{url}?andra={part}")

    assert office.post(url, data=page.form()).status_code == 303

    assert {name.partition("-")[0] for name in _list_inputs(page)} == set(PARTS[part])
    assert get_agreement_context(db_session, application, queries.find_agreement(db_session, application.id)) == before


def test_the_owner_hands_in_the_agreement_and_the_office_confirms_it(
    office, new_client, sign_in, db_session, world, applicant, application, clock, outbox
):
    board.create_decided_application(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    owner = new_client()
    create_seat(db_session, applicant, Role.APPLICANT)
    sign_in(office, world.director)
    sign_in(owner, applicant.user or create_login(db_session, applicant, password=None))
    url = _create_agreement(office, application)
    agreement = queries.find_agreement(db_session, application.id)
    office.post(url, data=_form_values(agreement))
    office.post(f"{url}/steg", data={"do": "offer"})

    def hand_in(content=PDF, name="avtal.pdf"):
        form = owner.get(f"{url}/las").form(f"{url}/lamna-in")
        status = owner.post(f"{url}/lamna-in", data=form | {"file": (io.BytesIO(content), name)}).status_code
        db_session.expire_all()
        return status

    def list_tasks():
        pairs = ((owner, f"{url}/las"), (office, f"{url}/underskrift"))
        return [f'href="{href}"' in client.get("/oversikt/att-gora").text for client, href in pairs]

    assert (hand_in(b"text", "avtal.txt"), agreement.signed_file) == (422, None)
    hand_in()
    reason, earlier = "Underskriften saknas på sidan 3.", office.get(url).form(f"{url}/steg") | {"do": "return"}
    earlier["version"] = agreement.version_id
    hand_in()
    for wrong in ({"reason": reason}, {"reason": " ", "version": ""}, {"reason": "Se 850709-9805", "version": ""}):
        assert office.post(f"{url}/steg", data=earlier | wrong).status_code in {409, 422}
    assert list_tasks() == [False, True]
    for _ in range(2):
        office.post(f"{url}/steg", data={"do": "return", "reason": reason})
    assert list_tasks() == [True, False]
    assert [mail.recipient for mail in outbox() if reason in mail.body] == [applicant.email]
    assert (reason in owner.get(f"{url}/las").words, reason in office.get(url).words) == (True, True)
    settle(db_session)
    director = world.actor(world.director, Role.DIRECTOR)
    blank_passage(db_session, actor=director, findings=find(db_session, director, "på sidan 3"), ground=GROUND)
    assert "Skäl: Underskriften saknas" in (words := owner.get(f"{url}/las").words)
    assert "på sidan 3" not in words

    hand_in()
    office.post(f"{url}/steg", data={"do": "recall"})
    office.post(f"{url}/steg", data={"do": "offer"})
    assert reason not in owner.get(f"{url}/las").words
    assert list_tasks() == [True, False]  # the copy was of the recalled wording

    hand_in()
    handed_in_id = agreement.signed_file.id
    assert (agreement.state, list_tasks()) == (AgreementState.OFFERED, [False, True])

    office.post(f"{url}/underskrift", data=office.get(f"{url}/underskrift").form() | {"signed_on": "2017-02-27"})
    db_session.expire_all()
    assert (agreement.state, agreement.signed_file_version_id) == (AgreementState.SIGNED, handed_in_id)


@pytest.mark.parametrize("can_log_in", [False, True])
def test_rule_o3_a_secret_document_goes_by_post_to_whoever_cannot_log_in(
    office, db_session, world, applicant, application, outbox, can_log_in
):
    application.on_paper = True  # its contact gets e-mail, and has no access
    board.create_decided_application(db_session, world, application=application)
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))
    mark_case(db_session, actor=None, case_id=application.case_id, mark=mark)
    applicant.email = "fatima@annan.example"
    if can_log_in:
        create_login(db_session, applicant)
    url, count = f"/ansokningar/{application.id}/beslutsmeddelande", len(outbox())

    before, after = office.get(url).words, office.post(url, follow_redirects=True).words

    assert [mail.recipient for mail in outbox()[count:]] == [applicant.email] * can_log_in
    assert ("Registrera brevet, skickas på papper" in before) is not can_log_in
    assert db_session.scalars(select(DecisionLetter.sent_to)).one() == (applicant.email if can_log_in else "")
    url = _create_agreement(office, application)
    office.post(url, data=_form_values(queries.find_agreement(db_session, application.id)))
    board.choose_to_pay_in_advance(db_session)
    draft = office.get(url).words
    offered = office.post(f"{url}/steg", data={"do": "offer"}, follow_redirects=True).words
    for words in (before, after, draft, offered):
        assert "E-post i ärendet skickas utan namn" in words
        assert "Skriv ut dokumentet och skicka det med posten" in words


def _signing_form(day: str) -> dict[str, object]:
    return {"signed_on": day, "signed_by": "on_paper", "file": (io.BytesIO(PDF), "undertecknad.pdf")}


def test_the_agreement_gives_the_yearly_amounts_once_when_the_budget_shows_them(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    _create_agreement(office, application)
    terms = read_terms(queries.find_agreement(db_session, application.id))
    lower = replace(terms, budget=replace(terms.budget, costs=()))

    same, other = (build_agreement_context(db_session, application, shown) for shown in (terms, lower))

    assert (same["budgeten_visar_aren"], other["budgeten_visar_aren"]) == (True, False)


def test_decision_letter_page_warns_until_appeal_court_is_set(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    url = f"/ansokningar/{application.id}/beslutsmeddelande"
    link = f".//main//a[@href='/forbundet/forvaltningsratt?next={url}']"

    def warns(court):
        charter = replace(get_charter(db_session), appeal_court=court)
        change_settings(db_session, actor=None, charter=charter)
        return office.get(url).tree.find(link) is not None

    assert (warns(""), warns("Förvaltningsrätten i Umeå")) == (True, False)


def test_an_agreement_that_does_not_add_up_is_saved_but_not_offered(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    address = _create_agreement(office, application)
    row = queries.find_agreement(db_session, application.id)
    office.post(address, data=_form_values(row, **{"costs-0-ore_2017": "100000"}))
    page = office.get(address).text
    assert "Budgeten för 2017 är 100\xa0000\xa0kr men 150\xa0000\xa0kr är beviljat." in page
    assert office.post(f"{address}/steg", data={"do": "offer"}).status_code == 422
    db_session.expire_all()
    assert row.state is AgreementState.DRAFT


def test_adding_agreement_rows_keeps_typed_values(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    url = _create_agreement(office, application)
    agreement = queries.find_agreement(db_session, application.id)
    page = office.post(url, data=_form_values(agreement, do="add:costs", terms="Nya villkor")).text
    assert 'name="costs-1-text"' in page
    assert "Nya villkor" in page
    incomplete_response = office.post(url, data=_form_values(agreement, **{"payments-9-ore": "5"}))
    assert "Fyll i både dag och belopp" in incomplete_response.text


def test_offered_agreement_can_be_recalled_and_given_up(office, db_session, world, application, outbox):
    board.create_decided_application(db_session, world, application=application)
    url = _create_agreement(office, application)
    agreement = queries.find_agreement(db_session, application.id)
    office.post(url, data=_form_values(agreement))
    assert "får ett e-postmeddelande" not in office.get(f"{url}/lat-falla").words
    for act, state in (
        ("offer", AgreementState.OFFERED),
        ("recall", AgreementState.DRAFT),
        ("offer", AgreementState.OFFERED),
    ):
        office.post(f"{url}/steg", data={"do": act})
        db_session.expire_all()
        assert agreement.state is state
    assert office.post(f"{url}/steg", data={"do": "annat"}).status_code == 404
    question = office.get(f"{url}/lat-falla")
    assert "får ett e-postmeddelande om att överenskommelsen inte ska undertecknas" in question.words
    assert agreement.state is AgreementState.OFFERED
    office.post(f"{url}/lat-falla")
    db_session.expire_all()
    assert agreement.state is AgreementState.GIVEN_UP
    assert [mail.heading for mail in outbox()][-4:] == [
        "Överenskommelse att underteckna: Vägen vidare",
        "Överenskommelsen om insatsen Vägen vidare är återkallad",
        "Överenskommelse att underteckna: Vägen vidare",
        "Överenskommelsen om insatsen Vägen vidare är återkallad",
    ]
    _create_agreement(office, application)
    assert queries.find_agreement(db_session, application.id).number == 2


def test_concurrent_agreement_edits_are_merged_and_conflicts_shown(office, db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    url = _create_agreement(office, application)
    assert office.post(url).status_code == 303  # the same button once more
    form = office.get(f"{url}?andra=utbetalning&andra=villkor").form()
    office.post(url, data=form | {"payments-0-ore": "4 000"})
    assert office.post(url, data=form | {"terms": "Andra villkor"}).status_code == 303
    terms = read_terms(queries.find_agreement(db_session, application.id))
    assert (terms.terms, terms.payments[0].ore) == ("Andra villkor", 4_000_00)
    page = office.post(url, data=form | {"terms": "Tredje", "payments-0-ore": "5 000"})
    assert page.status_code == 409
    headings = [heading.text for heading in page.tree.findall(".//section/h2")]
    assert headings == ["Uppgifter som sparas tillsammans", "Övriga villkor"]
    mine, theirs = (side.text for side in page.tree.findall(".//div[@class='side-text']")[:2])
    assert mine.replace("5\xa0000", "4\xa0000") == theirs != mine


def test_a_rejected_application_gets_no_agreement(office, db_session, world, application):
    board.create_decided_application(
        db_session, world, DecisionKind.REJECT, application=application, reasons="Medel saknas."
    )
    address = f"/ansokningar/{application.id}/overenskommelse"
    assert "när styrelsen har beviljat medel" in office.get(address).text
    assert office.post(address).status_code == 422


def test_draft_agreement_is_given_up_without_email_and_signed_one_cannot_be(
    office, sign_in, db_session, world, application, outbox, clock
):
    board.create_decided_application(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    sign_in(office, world.director)
    url = _create_agreement(office, application)
    before = len(outbox())
    office.post(f"{url}/lat-falla")
    assert queries.find_agreement(db_session, application.id) is None
    assert len(outbox()) == before

    _create_agreement(office, application)
    agreement = queries.find_agreement(db_session, application.id)
    office.post(url, data=_form_values(agreement))
    office.post(f"{url}/steg", data={"do": "offer"})
    office.post(f"{url}/underskrift", data=_signing_form("2017-02-27"))
    assert office.get(f"{url}/lat-falla").location == url
    office.post(f"{url}/lat-falla")
    db_session.expire_all()
    assert agreement.state is AgreementState.SIGNED


def test_the_agreement_has_the_rulings_conditions_and_shows_the_whole_decision(office, db_session, world, application):
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    clauses = [
        "bevilja 600 000 kr under förutsättning att kommunen bidrar med lokal",
        "ställa som villkor att rapport lämnas varje kvartal",
    ]
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, clauses)
    grant = board.build_ruling(db_session, application, conditions=["En utvärdering görs."])
    decisions.state_and_confirm(db_session, world, application.case_id, grant)

    page = office.get(_create_agreement(office, application)).words

    assert "Styrelsens villkor 9.1 En utvärdering görs. Övriga villkor 9.2" in page
    assert "utvärdering" not in queries.find_agreement(db_session, application.id).terms
    assert all(clause in page for clause in clauses)


@pytest.mark.parametrize("smtp_host", ["", "mail.example"])
def test_the_agreement_is_called_sent_only_with_a_mail_server(
    app, monkeypatch, office, db_session, world, application, smtp_host
):
    board.create_decided_application(db_session, world, application=application)
    url = _create_agreement(office, application)
    office.post(url, data=_form_values(queries.find_agreement(db_session, application.id)))
    settings = replace(app.extensions["settings"], smtp_host=smtp_host)
    monkeypatch.setitem(app.extensions, "settings", settings)  # mail is only queued here

    before = office.get(url)
    after = office.post(f"{url}/steg", data=before.form(f"{url}/steg"), follow_redirects=True)
    workspace = office.get(f"/ansokningar/{application.id}")

    assert ["når ingen" in before.words, "Ingen e-post har nått" in after.words] == [not smtp_host] * 2
    assert ("skickad för underskrift" in after.words.lower()) is bool(smtp_host)
    assert ("skickade överenskommelsen" in workspace.words) is bool(smtp_host)


def test_reasons_that_begin_with_a_minus_are_no_list_in_the_letter(db_session, world, application):
    reasons = "- 120 000 kr i underskott"
    board.create_decided_application(db_session, world, DecisionKind.REJECT, application=application, reasons=reasons)

    letter = letters.get_decision_and_letter(db_session, application)[1]
    assert (letter["beslut"][1:], letter["skal"]) == ([f"Skäl:\xa0{reasons}."], [])


def test_an_erased_application_is_not_sent_with_the_agreement(db_session, world, application, director, clock, outbox):
    board.create_decided_application(db_session, world, application=application)
    clock.stop("2017-02-28T12:00")
    (submission,) = list_submissions(db_session, application.id)
    erasure.blank_file(db_session, record_act(db_session, director, "Ansökan", GROUND), submission.file_version)
    where = {"actor": director, "application_id": application.id}
    agreement = services.begin_agreement(db_session, **where)
    terms = replace(read_terms(agreement), our_signatory="Maj Ek")
    services.save_agreement(db_session, version=agreement.version_id, terms=terms, **where)

    services.offer_agreement(db_session, **where)

    assert [file["sha256"] for file in outbox()[-1].attachments] == [agreement.file_version.sha256]
