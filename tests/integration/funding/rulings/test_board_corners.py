"""Edge cases of the board's services: refusals and no-ops."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.register.domain.matters import MatterPaper
from app.association.register.services import hooks as register_hooks
from app.decisions.matters.services import find_matter
from app.documents.files import services as files
from app.funding.agreements import services
from app.funding.agreements.domain.states import AgreementState, SignedBy
from app.funding.agreements.domain.terms import PlannedReport
from app.funding.agreements.queries import drafts
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applying.services.submissions import withdraw_application
from app.funding.preparation.documents import build_official_letter
from app.funding.preparation.services.board import agenda as agenda_services
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.models import GrantLine
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import agenda_updates, frame, letters, proposals
from app.kernel.core.errors import DomainError, EditConflict, NotFound
from app.meetings.agenda.queries.items import agenda
from tests.factories import board, cycle, decisions
from tests.factories.applications import full_answers
from tests.factories.meetings import PDF, create_meeting
from tests.factories.people import create_world
from tests.support.effects import refused


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def actor(world):
    return cycle.office(world)


def test_a_draft_has_neither_case_nor_papers(db_session, world):
    draft = board.create_ready_application(db_session, world, state=ApplicationState.DRAFT)
    assert proposals.list_meetings_with_case(db_session, draft) == ()
    assert agenda_services.list_application_papers(db_session, draft) == ()
    with pytest.raises(RuntimeError):
        application_queries.get_case_id(draft)


def test_agenda_item_cannot_be_rewritten_without_proposal(db_session, world, actor):
    meeting = create_meeting(db_session, world)
    application = board.create_ready_application(db_session, world, state=ApplicationState.ON_AGENDA)
    with pytest.raises(DomainError, match=r"application\.no_proposal"):
        agenda_services.put_on_agenda(db_session, actor=actor, application_id=application.id, meeting_id=meeting.id)
    register_hooks.treatment_changed(db_session, actor, application.case_id)
    assert application.state is ApplicationState.READY_FOR_BOARD


def test_tabled_without_a_proposal_the_next_round_has_none(db_session, world, actor):
    application = board.create_ready_application(db_session, world, state=ApplicationState.ON_AGENDA)
    decisions.record_paragraph(db_session, application.case_id, ["bordlägga ärendet"])
    register_hooks.treatment_changed(db_session, actor, application.case_id)
    assert application.state is ApplicationState.ON_AGENDA  # its § waits to be stated
    tabling = board.build_ruling(db_session, application, DecisionKind.TABLE)
    decisions.state_and_confirm(db_session, world, application.case_id, tabling)
    assert application.state is ApplicationState.READY_FOR_BOARD
    assert queries.find_proposal(db_session, application.id) is None


def test_the_same_proposal_again_needs_no_version(db_session, world, actor):
    application = board.create_ready_application(db_session, world)
    for _ in range(2):
        proposals.save_proposal(
            db_session,
            actor=actor,
            application_id=application.id,
            version=0,
            proposed_ruling=Ruling(DecisionKind.REJECT, reasons="Medel saknas."),
        )
    assert len(queries.list_rulings(db_session, application.id)) == 1


def test_rule_frame_the_frame_is_written_changed_and_kept(db_session, actor):
    """Rule FRAME."""
    year_frame = frame.set_frame(db_session, actor=actor, year=2017, ore=100, source="Budget")
    db_session.flush()
    again = frame.set_frame(db_session, actor=actor, year=2017, ore=100, source="Budget")
    assert again is year_frame
    with pytest.raises(EditConflict):
        frame.set_frame(db_session, actor=actor, year=2017, ore=300)
    frame.set_frame(db_session, actor=actor, year=2017, ore=200, version=year_frame.version_id)
    assert frame_queries.find_frame(db_session, 2017).ore == 200
    for year, ore in ((1900, 1), (2017, None), (2017, -1)):
        with pytest.raises(DomainError):
            frame.set_frame(db_session, actor=actor, year=year, ore=ore)


def test_rule_frame_reserved_decided_and_proposed_are_each_counted_once(db_session, world, actor):
    """Rule FRAME."""
    decided = board.create_decided_application(db_session, world)
    assert decided.granted_ore == 60_000_000
    waiting = board.create_ready_application(db_session, world, reserved=True)
    placed = board.create_ready_application(db_session, world, reserved=True)
    frame.set_frame(db_session, actor=actor, year=2017, ore=100_000_000)
    meeting = create_meeting(db_session, world, held_on=date(2017, 4, 28))
    board.place_on_agenda(db_session, world, placed, meeting)
    board.propose(db_session, world, waiting)
    ruling = queries.read_ruling(queries.find_proposal(db_session, waiting.id))
    year = frame_queries.load_frame_years(db_session, application=waiting, ruling=ruling)[0]
    assert (year.decided, year.reserved, year.on_agenda) == (15_000_000, 30_000_000, 15_000_000)
    assert (year.room, year.if_agenda, year.if_here) == (55_000_000, 55_000_000, 55_000_000)


@pytest.mark.parametrize("on_agenda", [False, True])
def test_the_official_letters_rows_add_up_from_the_frame_to_what_is_left(db_session, world, actor, on_agenda):
    frame.set_frame(db_session, actor=actor, year=2017, ore=100_000_000)
    meeting = board.place_on_agenda(db_session, world, board.create_ready_application(db_session, world, reserved=True))
    board.create_ready_application(db_session, world, reserved=True)
    application = board.create_ready_application(db_session, world, reserved=True)
    if on_agenda:
        board.place_on_agenda(db_session, world, application, meeting)
    else:
        board.propose(db_session, world, application)

    context = build_official_letter(db_session, application)

    first = {name: text.replace("\xa0", " ") for name, text in context["ram"][0].items()}
    assert first == {
        "ar": "2017",
        "ram": "1 000 000 kr",
        "beslutat": "0 kr",
        "reserverat": "150 000 kr",
        "andra": "150 000 kr",
        "forslag": "150 000 kr",
        "kvar": "550 000 kr",
    }


def test_decision_letter_is_sent_once_even_without_recipients(db_session, world, actor, outbox):
    application = board.create_ready_application(db_session, world)
    with pytest.raises(DomainError, match=r"agreement\.nothing_decided"):
        letters.send_letter(db_session, actor=actor, application_id=application.id)
    with pytest.raises(DomainError, match=r"application\.no_proposal"):
        build_official_letter(db_session, application)
    board.create_decided_application(db_session, world, application=application)
    before = len(outbox())
    sent = letters.send_letter(db_session, actor=actor, application_id=application.id)
    assert (sent.sent_to, len(outbox())) == ("", before)
    with pytest.raises(DomainError, match=r"agreement\.letter_sent"):
        letters.send_letter(db_session, actor=actor, application_id=application.id)


@pytest.fixture
def agreement(db_session, world, actor):
    application = board.create_decided_application(db_session, world)
    return services.begin_agreement(db_session, actor=actor, application_id=application.id)


def test_an_agreement_begins_with_what_adds_up(db_session, world, agreement):
    assert drafts.find_readiness(db_session, agreement.application).can_be_offered
    assert agreement.our_signatory == f"{world.director.person.name}, förbundschef"
    assert agreement.owner_signatory == "Gunvor Hellsing, rektor"


def test_invalid_agreement_operations_are_refused(db_session, world, actor, agreement):
    kwargs = {"actor": actor, "application_id": agreement.application_id}
    with pytest.raises(DomainError, match=r"agreement\.exists"):
        services.begin_agreement(db_session, **kwargs)
    undecided = board.create_ready_application(db_session, world)
    with pytest.raises(DomainError, match=r"agreement\.not_granted"):
        services.begin_agreement(db_session, actor=actor, application_id=undecided.id)
    with pytest.raises(NotFound):
        services.offer_agreement(db_session, actor=actor, application_id=undecided.id)
    with refused(db_session, "agreement.not_handed_in"):
        services.return_copy(db_session, reason="Underskriften saknas.", **kwargs)
    terms, version = read_terms(agreement), agreement.version_id
    assert services.save_agreement(db_session, version=0, terms=terms, **kwargs) is agreement
    twice = replace(terms, reports=(PlannedReport(date(2018, 1, 1)), PlannedReport(date(2018, 1, 1))))
    secret = replace(terms, terms="Gäller 19811218-9876.")
    for wrong, code in ((twice, "agreement.report_twice"), (secret, "grant.personal_number")):
        with pytest.raises(DomainError) as refusal:
            services.save_agreement(db_session, version=version, terms=wrong, **kwargs)
        assert refusal.value.code == code
    with pytest.raises(EditConflict):
        services.save_agreement(db_session, version=0, terms=replace(terms, terms="Nytt"), **kwargs)
    services.save_agreement(db_session, version=version, terms=replace(terms, owner_signatory=""), **kwargs)
    with pytest.raises(DomainError, match=r"agreement\.no_owner_signatory"):
        services.offer_agreement(db_session, **kwargs)


def test_offered_agreement_is_read_only_and_keeps_its_document(db_session, actor, agreement, clock):
    kwargs = {"actor": actor, "application_id": agreement.application_id}
    whole = replace(read_terms(agreement), our_signatory="Maj Lindell")
    services.save_agreement(db_session, version=agreement.version_id, terms=whole, **kwargs)
    services.offer_agreement(db_session, **kwargs)
    first = agreement.file_version
    with pytest.raises(DomainError, match=r"agreement\.not_draft"):
        services.save_agreement(db_session, version=agreement.version_id, terms=whole, **kwargs)
    services.recall_agreement(db_session, **kwargs)
    services.offer_agreement(db_session, **kwargs)
    assert agreement.file_version.document_id == first.document_id
    assert agreement.file_version.number == 2
    clock.stop("2017-02-28T12:00")
    agreement.application.state = ApplicationState.CLOSED  # the office has closed it already
    services.sign_agreement(
        db_session,
        signed_on=date(2017, 2, 27),
        signed_by=SignedBy.ELSEWHERE,
        filename="avtal.pdf",
        content=PDF,
        **kwargs,
    )
    assert agreement.state is AgreementState.SIGNED


def test_a_newer_version_of_a_paper_takes_the_place_of_the_older(db_session, world, actor):
    application = board.create_ready_application(db_session, world)
    board.propose(db_session, world, application)
    meeting = create_meeting(db_session, world)
    file = None
    for number in (1, 2, 2):
        file = files.store(
            db_session,
            actor=actor,
            kind="underlag",
            title="Underlag",
            filename=f"underlag-{number}.pdf",
            media_type="application/pdf",
            content=PDF + bytes([number]),
            after=file,
        )
        db_session.flush()
        agenda_services.put_on_agenda(
            db_session,
            actor=actor,
            application_id=application.id,
            meeting_id=meeting.id,
            papers=[MatterPaper("Underlag", file.id)],
        )
    (annex,) = agenda.list_annexes(db_session, meeting.id)
    assert annex.file_version_id == file.id


def test_a_grant_once_proposed_as_one_sum_stays_one(db_session, world):
    costs = [
        {"category": "staff", "financier": "association", "amounts": {"2017": 10_000_000}},
        {"category": "premises", "text": "Lokal", "amounts": {"2017": 20_000_000}},
    ]
    application = board.create_ready_application(
        db_session, world, answers=full_answers(budget={"costs": costs, "applied": {"2017": 12_000_000}})
    )
    board.propose(db_session, world, application)
    proposal = queries.find_proposal(db_session, application.id)
    assert [(line.text, line.ore) for line in proposal.lines] == [("Personal", 10_000_000), ("Lokal", 2_000_000)]
    proposal.lines[:] = [GrantLine(year=2017, position=0, text="Medfinansiering", ore=12_000_000)]
    db_session.flush()
    (whole,) = queries.list_applied_lines(db_session, application.id)
    assert (whole.position, whole.years) == (0, {2017: 12_000_000})


def test_an_application_on_no_agenda_has_no_item_to_follow_or_update(db_session, world, actor):
    application = board.create_ready_application(db_session, world)
    board.propose(db_session, world, application)

    for act in (agenda_updates.update_item, proposals.restore_placed_proposal):
        with refused(db_session, "board.not_on_agenda"):
            act(db_session, actor=actor, application_id=application.id)


def test_a_tabling_has_no_effect_left_when_the_application_is_withdrawn(db_session, world, actor):
    application = board.create_ready_application(db_session, world, state=ApplicationState.ON_AGENDA)
    tabling = board.build_ruling(db_session, application, DecisionKind.TABLE)
    decisions.record_paragraph(db_session, application.case_id, ruling=tabling)
    matter = find_matter(db_session, application.case_id)
    assert [effect.ruling for effect in matter.list_effects()] == [tabling]

    withdraw_application(db_session, actor=actor, application_id=application.id)

    assert matter.list_effects() == []
