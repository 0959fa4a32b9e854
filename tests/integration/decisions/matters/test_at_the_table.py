"""A § on an application or a grant that nobody prepared: it has a ruling, or says that it decides nothing."""

from datetime import date, time, timedelta
from unittest import mock

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.register.services import hooks as register_hooks
from app.decisions.matters.queries import list_applied, list_unconfirmed
from app.decisions.matters.queries.findings import list_open
from app.decisions.matters.services import audit, late_rulings, missing_rulings
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.queries.doubts import list_doubts
from app.funding.applying.services import completions, submissions
from app.funding.preparation import queries as preparation
from app.funding.preparation.services.opinions import rounds
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.domain.terms import Outcome, Severity
from app.meetings.minutes.services.decision import decision_clauses, outcomes, quick_outcomes, rulings
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import case_links, paragraph_edits
from tests.factories import board, cycle, immediately
from tests.factories.meetings import create_meeting
from tests.factories.people import create_body
from tests.integration.decisions.matters.sitting import KR, Sitting, grant, hold, hold_on_application
from tests.integration.funding.initiatives.test_audit import import_grant
from tests.support.people import actor_of

GRANTING = "bevilja Medlefors folkhögskola 360 000 kr"


def add_at_the_table(session, world, heading, clause, case_id=None):
    """Return a closed meeting, and a § in words alone that was added at it."""
    meeting = board.summon_and_open(session, world, create_meeting(session, world))
    about = {"actor": cycle.office(world), "meeting": meeting}
    after_id = cycle.load_minutes_facts(session, meeting).paragraphs[-2].id
    paragraph = paragraph_edits.add_paragraph(session, heading=heading, after_id=after_id, **about)
    decision_clauses.add_clause(session, paragraph_id=paragraph.id, clause=clause, **about)
    cycle.read_every_decision(session, world, meeting)
    case_links.set_case(session, paragraph_id=paragraph.id, case_id=case_id, **about)
    close_meeting(session, closed_at=time(14), **about)
    return meeting, paragraph


def list_problems(session, meeting, paragraph):
    problems = minutes_lock.list_freezing_problems(session, cycle.load_minutes_facts(session, meeting))
    return [(problem.code, problem.weight) for problem in problems if problem.position == paragraph.position]


def sign_unasked(session, world, meeting):
    """Sign as the releases did whose lock asked nothing, and store the audit's findings."""
    with mock.patch.object(minutes_lock, "_run_blocking_checks", return_value=[]):
        cycle.freeze_and_sign(session, world, meeting)
    findings = audit.list_findings(session)
    audit.store_findings(session, findings)
    return findings


def create_registered(session, world):
    return board.create_ready_application(session, world, state=ApplicationState.REGISTERED)


@pytest.mark.parametrize("progress", ["submitted", "registered", "in a group", "being completed"])
def test_an_unprepared_application_is_decided_in_a_paragraph_added_at_the_table(db_session, world, office, progress):
    state = ApplicationState.SUBMITTED if progress == "submitted" else ApplicationState.REGISTERED
    application = board.create_ready_application(db_session, world, state=state)
    about = {"actor": cycle.office(world), "application_id": application.id}
    if progress == "in a group":
        group = create_body(db_session, "Beredningsgruppen", BodyKind.PREPARATORY)
        rounds.assign_to_group(db_session, body_id=group.id, meeting_only=True, **about)
    if progress == "being completed":
        due_on = clock.today() + timedelta(days=30)
        completions.request_completion(db_session, points=[("budget", "Hyran saknas.")], due_on=due_on, **about)
    meeting, paragraph = add_at_the_table(db_session, world, f"Ansökan, {application.name}", GRANTING)
    assert list_problems(db_session, meeting, paragraph) == [("freeze.names_other_case", Severity.WARNING)]

    home = f"/sammantraden/{meeting.day.slug}/protokoll/skriv"
    address = f"{home}/{paragraph.position}/arende"
    assert office.get(f"{home}?oppen={paragraph.position}").tree.find(f".//a[@href='{address}']") is not None
    assert office.post(address, data=office.get(address).form() | {"case_id": application.case_id}).status_code == 303
    sitting = Sitting(db_session, world, office, meeting, application.case_id)
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")
    sitting.save("", **grant(90_000))
    sitting.attest()

    assert (application.state, application.granted_ore) == (ApplicationState.DECIDED, 360_000 * KR)
    assert application_queries.find_open_completion_request(db_session, application.id) is None
    assert preparation.find_open_round_for_update(db_session, application.id) is None
    assert audit.list_findings(db_session) == []


def test_a_paragraph_that_loses_its_case_loses_its_ruling(db_session, world):
    application = create_registered(db_session, world)
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", "tacka för besöket", application.case_id)
    board.enter_ruling(db_session, world, application)

    case_links.set_case(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id, case_id=None)

    assert (paragraph.case_id, paragraph.ruling, paragraph.texts) == (None, None, ("tacka för besöket",))


def test_a_secretary_from_outside_the_office_is_offered_no_marked_case(db_session, world):
    application = create_registered(db_session, world)
    application.case.confidentiality_provision = "26 kap. 1 § OSL"
    application.case.confidentiality_authority = "Förbundet"
    application.case.confidentiality_marked_on = clock.today()
    db_session.flush()
    outsider = actor_of(db_session, world.chair)

    assert application.case_id in case_links.map_case_choices(db_session, cycle.office(world), None)
    assert application.case_id not in case_links.map_case_choices(db_session, outsider, None)
    assert (
        case_links.map_case_choices(db_session, outsider, application.case_id)[application.case_id]
        == application.case.number
    )


def test_a_paragraph_with_a_proposed_ruling_keeps_its_case(db_session, world, sitting):
    about = {"actor": cycle.office(world), "meeting": sitting.meeting, "paragraph_id": sitting.paragraph.id}

    with pytest.raises(DomainError, match=r"minutes\.case_is_proposed"):
        case_links.set_case(db_session, case_id=None, **about)


@pytest.mark.parametrize("is_imported", [False, True])
@pytest.mark.parametrize("is_answered", [False, True])
def test_words_in_the_case_are_asked_about_and_found_if_nobody_answered(db_session, world, is_imported, is_answered):
    actor = cycle.office(world)
    if is_imported:
        case_id = import_grant(db_session, actor, date(2017, 1, 1), date(2017, 12, 31)).case_id
    else:
        case_id = create_registered(db_session, world).case_id
    meeting, paragraph = add_at_the_table(db_session, world, "Medlen", "se över medlen", case_id)
    assert list_problems(db_session, meeting, paragraph) == [("freeze.unconfirmed", Severity.ERROR)]
    if is_answered:
        rulings.confirm_text(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
        assert list_problems(db_session, meeting, paragraph) == []

    findings = sign_unasked(db_session, world, meeting)

    assert [(row.case_id, row.paragraph_id) for row in findings] == ([] if is_answered else [(case_id, paragraph.id)])


def test_a_signed_paragraph_gets_its_case_and_its_ruling_without_a_meeting(db_session, world, office, as_user):
    application = create_registered(db_session, world)
    meeting, paragraph = add_at_the_table(db_session, world, f"Ansökan, {application.name}", GRANTING)
    (finding,) = sign_unasked(db_session, world, meeting)
    page = f"/sammantraden/beslut/kontroll/{finding.key}"

    for action, case_id in (("link", application.case_id), ("unlink", None), ("link", application.case_id)):
        assert office.get(page).tree.find(f".//form[@action='{page}/arende']") is not None
        office.post(f"{page}/arende", data={"do": action})
        db_session.refresh(paragraph)
        assert paragraph.case_id == case_id
    address = f"/sammantraden/beslut/arende/{application.case_id}/{paragraph.record_id}"
    assert office.get(page).tree.find(f".//a[@href='{address}']") is not None
    office.post(address, data=office.get(address).form() | grant(90_000))
    assert application.granted_ore is None
    (stated,) = list_unconfirmed(db_session)
    as_user(world.chair).post(f"{address}/bekrafta", data={"ruling": stated.id})

    db_session.refresh(application)
    assert (application.state, application.granted_ore) == (ApplicationState.DECIDED, 360_000 * KR)
    assert audit.list_findings(db_session) == []


def test_a_paragraph_that_was_signed_with_its_case_and_its_answer_keeps_both(db_session, world):
    application = create_registered(db_session, world)
    actor = cycle.office(world)
    meeting, paragraph = add_at_the_table(db_session, world, "Läget", "avvakta beredningen", application.case_id)
    rulings.confirm_text(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
    cycle.freeze_and_sign(db_session, world, meeting)
    ids = {"case_id": application.case_id, "record_id": paragraph.record_id}

    with pytest.raises(DomainError, match=r"matter\.signed_with_ruling"):
        late_rulings.state_ruling(db_session, actor=actor, ruling=board.build_ruling(db_session, application), **ids)
    assert not missing_rulings.can_unlink(db_session, mock.Mock(case_id=application.case_id, paragraph_id=paragraph.id))
    assert application.state is ApplicationState.REGISTERED


@pytest.mark.parametrize("clause", ["stoppa alla utbetalningar till {}", "notera läget och låta {} vänta"])
def test_the_last_signature_holds_what_a_paragraph_without_a_case_names(db_session, world, clause):
    application = create_registered(db_session, world)
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", clause.format(application.name))

    cycle.freeze_and_sign(db_session, world, meeting)

    (stored,) = list_open(db_session)
    assert (stored.case_id, stored.paragraph_id) == (application.case_id, paragraph.id)
    assert [doubt.holds for doubt in list_doubts(db_session, [application.id])] == [True]
    assert [finding.key for finding in audit.list_findings(db_session)] == [stored.key]


def test_a_typed_grant_is_warned_of_without_a_ruling_and_can_be_removed_beside_one(db_session, world, office):
    application = create_registered(db_session, world)
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", GRANTING, application.case_id)
    sitting = Sitting(db_session, world, office, meeting, application.case_id)

    def find_label(action):
        return office.get(sitting.opened).tree.findtext(f".//button[@value='{action}']")

    assert (find_label("confirm"), find_label("drop_verdicts")) == ("Paragrafen avgör inte ärendet", None)
    sitting.save(do="confirm")
    assert list_problems(db_session, meeting, paragraph) == [("freeze.words_without_effect", Severity.WARNING)]

    sitting.save(**grant(90_000))
    assert find_label("drop_verdicts") == "Ta bort den texten"
    sitting.save(do="drop_verdicts")
    db_session.refresh(paragraph)
    assert paragraph.ruling
    assert GRANTING not in paragraph.texts
    assert list_problems(db_session, meeting, paragraph) == []


def test_a_paragraph_that_only_takes_note_of_an_application_is_no_finding(db_session, world):
    application = create_registered(db_session, world)
    meeting, _ = add_at_the_table(db_session, world, "Besök", f"lägga brevet om {application.name} till handlingarna")

    assert register_hooks.find_funding_case(db_session, application.case_id).is_waiting
    assert sign_unasked(db_session, world, meeting) == []


def test_a_proposal_that_was_changed_after_the_summons_is_told_at_the_paragraph_and_the_lock(db_session, world, office):
    application = board.create_ready_application(db_session, world)
    meeting = hold(db_session, world, board.place_on_agenda(db_session, world, application))
    sitting = Sitting(db_session, world, office, meeting, application.case_id)

    def count_warnings():
        pages = (office.get(sitting.opened), office.get(f"{sitting.home}/las"))
        return sum("har ändrat sitt förslag efter kallelsen" in page.words for page in pages)

    assert count_warnings() == 0
    board.propose(db_session, world, application, DecisionKind.REJECT, reasons="Ramen är slut.")
    assert count_warnings() == 2
    sitting.save(ruling_verdict="reject", ruling_reasons="Ramen är slut.")
    assert count_warnings() == 0


def test_a_stated_ruling_leaves_with_the_link_that_it_rests_on(db_session, world):
    application = create_registered(db_session, world)
    actor = cycle.office(world)
    meeting, paragraph = add_at_the_table(db_session, world, f"Ansökan, {application.name}", GRANTING)
    cycle.freeze_and_sign(db_session, world, meeting)
    (finding,) = list_open(db_session)
    missing_rulings.link_paragraph(db_session, actor=actor, key=finding.key)
    ids = {"case_id": application.case_id, "record_id": paragraph.record_id}
    stated = late_rulings.state_ruling(
        db_session, actor=actor, ruling=board.build_ruling(db_session, application), **ids
    )
    assert list_unconfirmed(db_session) == [stated]

    missing_rulings.unlink_paragraph(db_session, actor=actor, key=finding.key)

    assert (list_unconfirmed(db_session), paragraph.case_id) == ([], None)
    with pytest.raises(DomainError, match=r"matter\.findings_changed"):
        missing_rulings.unlink_paragraph(db_session, actor=actor, key=finding.key)


def test_a_paragraph_that_names_an_imported_grant_is_found_once_and_cannot_be_linked(db_session, world):
    actor = cycle.office(world)
    case_id = import_grant(db_session, actor, date(2017, 1, 1), date(2017, 12, 31)).case_id
    name = register_hooks.find_funding_case(db_session, case_id).name
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", f"stoppa alla utbetalningar till {name}")
    at = {"actor": actor, "meeting": meeting, "paragraph_id": paragraph.id}
    minutes_lock.declare_immediate(db_session, **at)
    version = minutes_lock.freeze_immediate(db_session, **at)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    (finding,) = list_open(db_session)

    cycle.freeze_and_sign(db_session, world, meeting)

    assert [(row.id, row.case_id) for row in list_open(db_session)] == [(finding.id, case_id)]
    with pytest.raises(DomainError, match=r"matter\.findings_changed"):
        missing_rulings.link_paragraph(db_session, actor=actor, key=finding.key)


def test_a_tabling_takes_effect_though_a_later_agenda_has_the_case_in_words(db_session, world, application, sitting):
    actor, later = cycle.office(world), create_meeting(db_session, world, held_on=date(2017, 3, 24))
    at = {"meeting": sitting.meeting, "paragraph_id": sitting.paragraph.id}
    outcomes.set_outcome(db_session, actor=actor, outcome=Outcome.TABLED, **at)
    in_words = {"heading": "Besök", "clauses": ["bjuda in sökanden"], "case_id": application.case_id}
    agenda.add_item(db_session, actor=actor, meeting=later, **in_words)

    sitting.attest()

    [applied] = list_applied(db_session, application.case_id)
    assert MatterRuling.from_json(applied.content).verdict is Verdict.TABLE


def test_an_untouched_paragraph_about_a_withdrawn_application_is_signed_without_a_draft(db_session, world):
    application, actor = create_registered(db_session, world), cycle.office(world)
    submissions.withdraw_application(db_session, actor=actor, application_id=application.id)
    meeting = create_meeting(db_session, world)
    about = {"heading": "Återtagen ansökan", "background": "Sökanden avstår.", "case_id": application.case_id}
    agenda.add_item(db_session, actor=actor, meeting=meeting, kind=ItemKind.INFORMATION, **about)
    board.summon_and_open(db_session, world, meeting)
    at = {"actor": actor, "meeting": meeting}
    ids = {paragraph.id for paragraph in cycle.load_minutes_facts(db_session, meeting).paragraphs}
    quick_outcomes.apply_shortcuts(db_session, paragraph_ids=ids, **at)
    close_meeting(db_session, closed_at=time(14), **at)

    cycle.freeze_and_sign(db_session, world, meeting)

    [paragraph] = (p for p in cycle.load_minutes_facts(db_session, meeting).paragraphs if p.case_id == about["case_id"])
    assert (paragraph.stored_draft, application.state) == (None, ApplicationState.WITHDRAWN)
    assert audit.list_findings(db_session) == []


def test_reasons_beside_a_full_grant_are_refused_and_kept_beside_a_partial_one(db_session, world, office):
    application, meeting = hold_on_application(db_session, world)
    sitting = Sitting(db_session, world, office, meeting, application.case_id)

    refused = office.post(sitting.editor, data=sitting.read_form() | {"ruling_reasons": "Behovet är stort."})
    assert refused.tree.xpath("//*[@aria-invalid]/@name") == ["ruling_reasons"]

    sitting.save(**grant(100_000), ruling_reasons="Ramen räcker inte.")
    assert sitting.paragraph.ruling.terms["reasons"] == "Ramen räcker inte."
