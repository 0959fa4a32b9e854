"""Initiatives: begun by a signed agreement, extended by a later one (rules AGR, TYPE)."""

from datetime import date, timedelta
from typing import Any

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from app.association.accounts.models import Person
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.domain.terms import SignedAgreement
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationKind, InitiativeDirection
from app.funding.applications.models import Application, Preparation
from app.funding.initiatives import queries, services
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_initiative, sum_granted
from app.kernel.core.actor import Role
from app.kernel.core.clock import now
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Meeting
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.factories.meetings import PDF, create_meeting
from tests.factories.people import create_login, create_person, create_seat, create_world
from tests.support.snapshots import snapshot


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


def sign_three_days_after_decision(session, world, clock, application: Application) -> Agreement:
    """Write, offer and sign the agreement of a decided application."""
    clock.stop(f"{application.decided_on + timedelta(days=3)}T12:00")
    return create_signed_agreement(session, world, application)


@snapshot
def create_signed_agreement(session, world, application: Application) -> Agreement:
    actor, application_ref = cycle.office(world), {"application_id": application.id}
    agreement = agreement_services.begin_agreement(session, actor=actor, **application_ref)
    terms = read_terms(agreement)
    values = {name: getattr(terms, name) for name in ("budget", "reports", "payments", "terms")}
    agreement_services.save_agreement(
        session,
        actor=actor,
        version=agreement.version_id,
        terms=type(terms)(**values, owner_signatory="Gunvor", our_signatory="Maj"),
        **application_ref,
    )
    agreement_services.offer_agreement(session, actor=actor, **application_ref)
    return agreement_services.sign_agreement(
        session,
        actor=actor,
        signed_on=application.decided_on,
        signed_by=SignedBy.ON_PAPER,
        filename="sida.pdf",
        content=PDF,
        **application_ref,
    )


@snapshot
def create_decided_application(session, world) -> Application:
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    application = board.create_ready_application(session, world, applicant=person)
    board.create_decided_application(session, world, application=application)
    return application


@pytest.fixture
def initiative(db_session, world, clock) -> Initiative:
    sign_three_days_after_decision(db_session, world, clock, create_decided_application(db_session, world))
    return db_session.scalars(select(Initiative)).one()


def _create_extension(session, world, initiative, **changes: Any) -> Application:
    head = {"kind": "extension", "starts_on": "2020-04-01", "ends_on": "2021-03-31", **changes}
    budget = {"applied": {"2020": 5_000_000, "2021": 5_000_000}}
    answers = full_answers(initiative=head, budget=budget)
    return board.create_ready_application(session, world, answers=answers, extends_id=initiative.application_id)


def test_rule_agr_a_signed_agreement_begins_the_initiative(db_session, initiative):
    """Rule AGR."""
    assert initiative.state is InitiativeState.AGREED
    assert (initiative.name, initiative.owner) == ("Vägen vidare", "Medlefors folkhögskola")
    assert sum_granted(db_session, initiative) == 60_000_000
    assert initiative.ends_on == date(2020, 3, 31)
    assert initiative.goals[0]["target"] == "40 procent"


@pytest.mark.both_databases
def test_rule_agr_the_database_asks_for_a_signed_agreement(db_session, world):
    """Rule AGR: around the service, by SQL, with an agreement that is only offered."""
    application = board.create_decided_application(db_session, world)
    row = agreement_services.begin_agreement(db_session, actor=cycle.office(world), application_id=application.id)
    db_session.add(
        Initiative(
            application_id=application.id,
            case_id=application.case_id,
            agreement_id=row.id,
            agreement_signed_on=date(2017, 2, 24),
            name="Vägen vidare",
            owner="Medlefors",
            direction=InitiativeDirection.INDIVIDUAL,
            starts_on=date(2017, 4, 3),
            ends_on=date(2020, 3, 31),
            goals=[],
        )
    )
    with pytest.raises(DBAPIError):
        db_session.flush()


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE agreement SET state = 'draft'",
        "UPDATE agreement SET signed_on = NULL",
        "UPDATE agreement SET file_version_id = NULL",
        "UPDATE agreement SET terms = 'Annat'",
        "DELETE FROM agreement",
        "UPDATE initiative SET direction = 'structural'",
        "DELETE FROM initiative",
    ],
)
@pytest.mark.both_databases
def test_rule_agr_and_type_signed_agreement_and_direction_are_immutable(db_session, initiative, statement):
    """Rules AGR, TYPE: the database itself refuses."""
    assert initiative.id
    with pytest.raises(DBAPIError):
        db_session.execute(text(statement))


@pytest.mark.both_databases
def test_the_same_signature_twice_begins_one_initiative(db_session, world, initiative):
    signed = SignedAgreement(initiative.agreement_id, initiative.application_id, initiative.agreement_signed_on)
    services.on_agreement_signed(db_session, cycle.office(world), signed)
    assert len(db_session.scalars(select(Initiative)).all()) == 1


def test_rule_agr_initiative_cannot_start_early_and_can_be_ended(db_session, world, initiative, clock):
    """Rule AGR."""
    actor = cycle.office(world)
    with pytest.raises(DomainError) as refusal:
        services.start_initiative(db_session, actor=actor, initiative_id=initiative.id)
    assert refusal.value.details["reasons"] == ["initiative.too_early"]
    clock.stop("2017-04-03T08:00")
    services.start_initiative(db_session, actor=actor, initiative_id=initiative.id)
    services.end_initiative(db_session, actor=actor, initiative_id=initiative.id, last_day=date(2017, 4, 3))
    assert initiative.state is InitiativeState.ENDED


@pytest.mark.both_databases
def test_a_granted_extension_adds_to_the_same_initiative(db_session, world, initiative, clock, as_user):
    application = _create_extension(db_session, world, initiative)
    clock.stop("2019-10-01T12:00")
    _extend_board_terms(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2019, 10, 25))
    board.place_on_agenda(db_session, world, application, meeting)
    board.summon_and_open(db_session, world, meeting)
    board.enter_ruling(db_session, world, application)
    (first, second) = board.get_case_clauses(db_session, meeting, application.case_id)
    assert first == "förlänga insatsen Vägen vidare till och med den 31 mars 2021"
    assert second.startswith("bevilja Medlefors folkhögskola medfinansiering med högst 100\xa0000")
    board.close_and_attest(db_session, world, meeting)
    sign_three_days_after_decision(db_session, world, clock, application)
    assert len(db_session.scalars(select(Initiative)).all()) == 1
    assert (initiative.ends_on, sum_granted(db_session, initiative)) == (date(2021, 3, 31), 70_000_000)
    office = as_user(world.director)
    summary = office.get(f"/insatser/{initiative.id}")
    rows = summary.tree.xpath("//*[@id='hittills']//a/@href")
    assert {f"/ansokningar/{key}" for key in (initiative.application_id, application.id)} <= set(rows)
    assert _read_home(office.get(f"/ansokningar/{application.id}"))[1] == _read_home(summary)[1]
    assert read_initiative(db_session, initiative).by_year(Measure.GRANTED) == {
        2017: 15_000_000,
        2018: 15_000_000,
        2019: 15_000_000,
        2020: 20_000_000,
        2021: 5_000_000,
    }
    assert queries.find_initiative_for_application(db_session, application.id) is initiative
    assert [row.granted_ore for row in grant_queries.list_grants(db_session, initiative)] == [60_000_000, 10_000_000]


@pytest.mark.parametrize(
    ("kind", "first_clause"),
    [
        ("change", "godkänna den sökta ändringen av insatsen Vägen vidare"),
        ("extension", "förlänga insatsen Vägen vidare till och med den 31 mars 2021"),
    ],
)
def test_extension_without_money_updates_end_date_and_reports(db_session, world, initiative, clock, kind, first_clause):
    answers = full_answers(initiative={"kind": kind, "ends_on": "2021-03-31"})
    del answers["budget"]
    application = board.create_ready_application(
        db_session, world, answers=answers, extends_id=initiative.application_id
    )
    before = [report.due_on for report in grant_queries.list_grants(db_session, initiative)[0].agreement.reports]
    clock.stop("2019-10-01T12:00")
    _extend_board_terms(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2019, 10, 25))
    board.place_on_agenda(db_session, world, application, meeting)
    board.summon_and_open(db_session, world, meeting)
    board.enter_ruling(db_session, world, application)
    assert board.get_case_clauses(db_session, meeting, application.case_id) == (first_clause,)
    board.close_and_attest(db_session, world, meeting)
    agreement = sign_three_days_after_decision(db_session, world, clock, application)

    assert (initiative.ends_on, sum_granted(db_session, initiative)) == (date(2021, 3, 31), 60_000_000)
    added = [report.due_on for report in agreement.reports]
    assert added == [date(2020, 8, 15), date(2021, 1, 15), date(2021, 5, 30)]
    assert not set(added) & set(before)

    in_effect = grant_queries.list_initiative_report_days(db_session, initiative)
    assert [report.due_on for report in in_effect] == [*before[:-1], *added]  # one final report only
    assert [report.due_on for report in in_effect if report.final] == [date(2021, 5, 30)]
    assert sum(payment.ore for payment in grant_queries.list_planned_payments(db_session, initiative)) == 60_000_000
    lines = grant_queries.list_granted_lines(db_session, initiative)
    assert sum(line.ore for line in lines) == 60_000_000


def test_an_extension_shows_what_was_granted_before(new_client, sign_in, db_session, world, initiative):
    application = _create_extension(db_session, world, initiative)
    office = new_client()
    sign_in(office, world.director)
    for part in ("", "/forslag"):
        page = office.get(f"/ansokningar/{application.id}{part}").text
        assert "Tidigare beslut om insatsen" in page
        assert "600\xa0000\xa0kr" in page


def _extend_board_terms(session, world) -> None:
    """Make all seats open-ended; the factory's terms end in March 2019."""
    session.execute(text("UPDATE seat SET valid_to = NULL"))
    session.expire_all()
    assert world.chair


def _insert_signed_agreement(session, world, application: Application) -> SignedAgreement:
    row = Agreement(
        application_id=application.id,
        number=1,
        state="signed",
        budget={},
        signed_on=date(2017, 2, 24),
        signed_by=SignedBy.ELSEWHERE,
    )
    session.add(row)
    session.flush()
    assert world
    return SignedAgreement(row.id, application.id, row.signed_on)


def test_rule_type_an_extension_keeps_the_direction(db_session, world, initiative):
    """Rule TYPE."""
    application = _create_extension(db_session, world, initiative, direction="structural")
    signed = _insert_signed_agreement(db_session, world, application)
    with pytest.raises(DomainError, match=r"initiative\.other_direction"):
        services.on_agreement_signed(db_session, cycle.office(world), signed)


def test_an_extension_of_nothing_is_refused(db_session, world):
    first = board.create_ready_application(db_session, world)
    second = board.create_ready_application(
        db_session, world, answers=full_answers(initiative={"kind": "extension"}), extends_id=first.id
    )
    assert [application.id for application in application_queries.list_application_chain(db_session, second)] == [
        second.id,
        first.id,
    ]
    with pytest.raises(DomainError, match=r"agreement\.no_initiative"):
        services.on_agreement_signed(
            db_session, cycle.office(world), _insert_signed_agreement(db_session, world, second)
        )


def test_an_application_without_period_begins_nothing(db_session, world):
    application = board.create_ready_application(db_session, world)
    application.starts_on = application.ends_on = None
    with pytest.raises(DomainError, match=r"initiative\.incomplete"):
        services.on_agreement_signed(
            db_session, cycle.office(world), _insert_signed_agreement(db_session, world, application)
        )
    assert application.kind is ApplicationKind.ESF


def test_office_views_starts_and_ends_initiative(new_client, sign_in, db_session, world, initiative, clock):
    office = new_client()
    sign_in(office, world.director)
    page = office.get("/insatser", follow_redirects=True).text
    assert "Vägen vidare" in page
    assert "600\xa0000\xa0kr" in page
    detail_html = office.get(f"/insatser/{initiative.id}").text
    assert "Ansök om förlängning eller ändring" in detail_html
    assert "Slutrapport" in office.get(f"/insatser/{initiative.id}/rapporter").text
    assert "Startar 3 april 2017" in detail_html
    clock.stop("2017-04-03T08:00")
    sign_in(office, world.director)
    office.post(f"/insatser/{initiative.id}", data={"do": "start"})
    assert "Avsluta insatsen" in office.get(f"/insatser/{initiative.id}").text
    confirmation = office.post(f"/insatser/{initiative.id}", data={"do": "end"})
    assert "Den är beviljad till och med" in confirmation.words
    assert initiative.state == "running"
    office.post(f"/insatser/{initiative.id}", data=confirmation.form() | {"last_day": "2017-04-03"})
    assert initiative.state == "ended"
    assert office.post(f"/insatser/{initiative.id}", data={"do": "annat"}).status_code == 404
    assert office.get("/insatser/999").status_code == 404


def test_owners_see_their_own_and_nobody_elses(new_client, sign_in, db_session, world, initiative):
    owner = create_login(db_session, _owner(db_session, initiative))
    create_seat(db_session, owner.person, Role.APPLICANT)
    stranger = create_login(db_session, create_person(db_session, "Siv Främmande"))
    create_seat(db_session, stranger.person, Role.APPLICANT)
    mine, other = new_client(), new_client()
    sign_in(mine, owner)
    sign_in(other, stranger)
    assert "Vägen vidare" in mine.get("/insatser", follow_redirects=True).text
    assert mine.get(f"/insatser/{initiative.id}").status_code == 200
    assert "Du har inga ansökningar ännu" in other.get("/insatser", follow_redirects=True).text
    assert other.get(f"/insatser/{initiative.id}").status_code == 404


def test_everybody_follows_an_initiative_unless_it_is_confidential(client, initiative):
    address = _find_link_url(client.get("/beviljade-insatser"), "Följ insatsen Vägen vidare")
    page = client.get(address)
    assert page.heading == "Vägen vidare"
    assert "600\xa0000\xa0kr" in page.text
    assert "Fatima" not in page.text

    initiative.case.confidentiality_provision = "28 kap. 12 § OSL"
    initiative.case.confidentiality_authority = "Förbundet"
    initiative.case.confidentiality_marked_on = date(2017, 2, 27)
    assert client.get(address).status_code == 404
    assert "Följ insatsen" not in client.get("/beviljade-insatser").text


def _owner(session, initiative) -> Person:
    (person,) = queries.list_owner_people(session, initiative)
    return person


@pytest.mark.both_databases
def test_an_auditor_follows_a_krona_to_its_paragraph_its_case_and_back(
    new_client, sign_in, db_session, world, initiative
):
    auditor = new_client()
    sign_in(auditor, Role.AUDITOR)
    application = initiative.application
    label, initiative_url = application.paragraph_label, f"/insatser/{initiative.id}"

    paragraph = _find_link_url(auditor.get(initiative_url), f"Beslut {label}")
    assert paragraph == f"/sammantraden/{application.decided_on}/protokoll"
    case = _find_link_url(auditor.get(paragraph), initiative.case.number)
    page = auditor.get(case, follow_redirects=True)
    assert page.heading == initiative.name
    assert _find_link_url(page, "Sammanfattning") == initiative_url
    assert _find_link_url(auditor.get(f"/ansokningar/{application.id}"), label) == paragraph
    assert _find_link_url(auditor.get(initiative_url), "Handlingar") == page.request.path


def _read_home(page) -> tuple[str, str, dict[str, str]]:
    """Return the heading, the status and the tabs."""
    status = page.tree.xpath("normalize-space(//*[@class='workspace-line']/span)")
    tabs = {link.text: link.get("href") for link in page.tree.xpath("//nav[contains(@class, 'grant-tabs')]//a")}
    return page.heading, status, tabs


def _read_list_row(page) -> tuple[str, str]:
    """Return the link and the status of a list's only row."""
    [href] = page.tree.xpath("//*[@class='list-name']/a/@href")
    return href, page.tree.xpath("normalize-space(//*[@class='list-status'])")


@pytest.mark.slow
@pytest.mark.both_databases
def test_every_tab_and_list_has_the_same_status(as_user, db_session, world, initiative):
    owner = create_login(db_session, _owner(db_session, initiative))
    create_seat(db_session, owner.person, Role.APPLICANT)
    url, status = f"/insatser/{initiative.id}", "Startar 3 april 2017"
    labels = ["Sammanfattning", "Ansökan", "Ekonomi", "Rapporter", "Handlingar"]

    for user, tab_count in ((world.director, 5), (Role.AUDITOR, 5), (world.chair, 4), (owner, 4)):
        client = as_user(user)
        _, _, tabs = _read_home(client.get(url))
        assert list(tabs) == labels[:tab_count]
        for href in tabs.values():
            assert _read_home(client.get(href)) == ("Vägen vidare", status, tabs)
        for path in ("/ansokningar", "/insatser"):
            assert _read_list_row(client.get(path, follow_redirects=True)) == (url, status)


@pytest.mark.slow
def test_a_group_member_reads_only_the_application(as_user, db_session, world, initiative):
    db_session.add(Preparation(application=initiative.application, number=9, body=world.group, assigned_at=now()))
    member, url = as_user(world.group_users[0]), f"/ansokningar/{initiative.application_id}"

    assert _read_home(member.get(url)) == ("Vägen vidare", "Beviljad", {})
    assert _read_list_row(member.get("/ansokningar")) == (url, "Beviljad")


def test_owners_initiative_page_has_no_forbidden_links(new_client, sign_in, db_session, world, initiative):
    owner = create_login(db_session, _owner(db_session, initiative))
    create_seat(db_session, owner.person, Role.APPLICANT)
    client = new_client()
    sign_in(client, owner)

    page = client.get(f"/insatser/{initiative.id}")

    assert initiative.case.number in page.words
    hrefs = {a.get("href").partition("#")[0] for a in page.tree.find(".//main").iter("a")}
    assert not [href for href in hrefs if client.get(href, follow_redirects=True).status_code >= 400]
    # What was granted is public once it is announced, so the § leads there.
    label = initiative.application.paragraph_label
    assert _find_link_url(page, f"Beslut {label}").startswith("/beslut/")


def _find_link_url(page, text: str, prefix: str = "/") -> str:
    """Return the URL, without fragment, of the first link with this text and prefix."""
    hrefs = [a.get("href") for a in page.tree.find(".//main").iter("a") if "".join(a.itertext()) == text]
    return next(href for href in hrefs if href.startswith(prefix)).partition("#")[0]


def test_rule_gdpr_amount_masked_in_minutes_is_hidden_on_public_pages(client, db_session, world, initiative):
    day = initiative.application.decided_on
    meeting_id = db_session.scalars(select(Meeting.id).where(Meeting.held_on == day)).one()
    kwargs = {"actor": cycle.office(world), "meeting_id": meeting_id}
    public_minutes.mask_by_hand(db_session, **kwargs, place=4, part="", text="600 000", kind=Kind.PERSONAL_DATA)
    for finding in public_minutes.load_masking_review(db_session, meeting_id).left:
        public_minutes.decide_finding(db_session, **kwargs, key=finding.key, verdict=Verdict.MASK)
    sha256 = public_minutes.load_masking_review(db_session, meeting_id).sha256
    public_minutes.publish_minutes(db_session, **kwargs, sha256=sha256, unpublish_on=None)

    grants = client.get("/beviljade-insatser")
    for page in (grants, client.get(_find_link_url(grants, "Följ insatsen Vägen vidare"))):
        assert "Visas inte" in page.words
        assert "600\xa0000" not in page.text
