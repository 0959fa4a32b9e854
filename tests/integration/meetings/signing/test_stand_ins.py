"""A signer who cannot sign: the minutes keep what happened, and say who signs instead and why."""

import json
from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.register.domain.authority import CorrectorRole
from app.decisions.public_minutes.services import _list_signatures
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.corrections.services import signers as corrections
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.domain.terms import ChangeKind, SignerAbsence
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries.minutes_facts import find_minutes
from app.meetings.minutes.routes.panels_and_tasks import list_minutes_tasks
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures import attestation, substitute_signers
from tests.factories import cycle, immediately

DAY = "/sammantraden/2016-11-18"


def replace(session, world, meeting, user, stand_in):
    return substitute_signers.replace_signer(
        session,
        actor=cycle.office(world),
        meeting=meeting,
        person_id=user.person_id,
        stand_in_id=stand_in.person_id,
        reason=SignerAbsence.PREVENTED,
    )


def list_signer_ids(session, meeting, paragraph_id=None):
    return [signer.person_id for signer in queries.find_current_version(session, meeting.id, paragraph_id).signers]


def list_codes(session, meeting):
    return [p.code for p in minutes_lock.list_freezing_problems(session, cycle.load_minutes_facts(session, meeting))]


def get_election(session, meeting):
    facts = cycle.load_minutes_facts(session, meeting)
    return next(paragraph.clauses for paragraph in facts.paragraphs if paragraph.standing is StandingPart.ATTESTERS)


def get_row(session, user):
    return session.scalars(select(Attendance).filter_by(person_id=user.person_id)).one()


def test_rule_att_a_stand_in_signs_the_same_text_and_is_named_wherever_signers_are(db_session, world):
    meeting, first = cycle.create_frozen_minutes(db_session, world)
    chair, secretary, attester = cycle.signers(world)
    other = world.board_users[3]
    cycle.sign(db_session, meeting, first, secretary)

    assert replace(db_session, world, meeting, chair, other)

    second = queries.find_current_version(db_session, meeting.id)
    title = f"i stället för ordföranden {chair.person.name}, som har förhinder"
    changed = {name for name in second.data if second.data[name] != first.data[name]}
    assert (first.voided_at is not None, second.number, second.attestations) == (True, 2, [])
    assert changed == {"underskrifter", "signatarer"}
    assert second.data["underskrifter"][0]["text"] == f"{other.person.name}, {title}"
    with pytest.raises(DomainError, match=r"attest\.not_signer"):
        cycle.sign(db_session, meeting, second, chair)

    for user in (other, secretary, attester):
        cycle.sign(db_session, meeting, second, user)

    signed = queries.get_version(db_session, second.id)
    number = immediately.get_case_paragraph(db_session, meeting).number
    _, extract = attestation.prepare_extract(db_session, actor=None, meeting=meeting, numbers=[number])
    exported = json.loads(exchange.export_meeting(db_session, cycle.HELD))["versions"][1]["signers"][0]
    correctors = {
        seat.person_id: role for seat, role in corrections.map_correctors(db_session, meeting, number).items()
    }
    assert meeting.state is MeetingState.ATTESTED
    assert attestation.build_attested_minutes(db_session, signed).signers[0] == f"{other.person.name}, {title}"
    assert extract["underskrifter"][0]["roll"] == _list_signatures(signed)[0][1] == title
    assert (exported["replaced_name"], exported["replaced_because"]) == (chair.person.name, "prevented")
    assert correctors[other.person_id] is correctors[chair.person_id] is CorrectorRole.CHAIR
    assert corrections.name_roles(signed, [(other.person.name, CorrectorRole.CHAIR)]) == [
        (other.person.name, f"justerade i stället för ordföranden {chair.person.name}")
    ]
    with pytest.raises(DomainError, match=r"attest\.done"):
        substitute_signers.restore_signer(db_session, actor=None, meeting=meeting, person_id=chair.person_id)


def test_rule_att_only_somebody_who_served_and_does_not_already_sign_can_stand_in(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    chair, secretary, attester = cycle.signers(world)
    other, absent = world.board_users[3], world.board_users[1]
    get_row(db_session, absent).present = False
    replace(db_session, world, meeting, secretary, other)

    for unfit in (chair, secretary, absent, other):
        with pytest.raises(DomainError, match=r"stand_in\.unfit"):
            replace(db_session, world, meeting, attester, unfit)

    assert "freeze.stand_in_unfit" not in list_codes(db_session, meeting)
    get_row(db_session, other).present = False
    assert "freeze.stand_in_unfit" in list_codes(db_session, meeting)


def test_rule_att_a_stand_in_signs_only_the_paragraphs_that_they_served_at(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    other = world.board_users[3]
    facts = cycle.load_minutes_facts(db_session, meeting)
    presence_changes.add_change(
        db_session,
        actor=None,
        meeting=meeting,
        attendance_id=get_row(db_session, other).id,
        kind=ChangeKind.ARRIVED,
        from_paragraph_id=facts.at(2).id,
    )

    replace(db_session, world, meeting, cycle.signers(world)[2], other)

    assert "freeze.stand_in_missed" in list_codes(db_session, meeting)
    version = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    assert version.data["underskrifter"][2]["paragrafer"] == facts.span_of(2, len(facts.paragraphs))


def test_rule_imm_a_locked_paragraph_gets_the_stand_in_too(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    chair, secretary, attester = cycle.signers(world)
    other = world.board_users[3]

    assert replace(db_session, world, meeting, attester, other)

    signer_ids = list_signer_ids(db_session, meeting, version.paragraph_id)
    assert signer_ids == [chair.person_id, secretary.person_id, other.person_id]


def test_minutes_that_would_read_otherwise_are_left_unlocked(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    world.board_users[1].person.family_name = "Nytt-Namn"

    assert not replace(db_session, world, meeting, cycle.signers(world)[2], world.board_users[3])

    assert meeting.state is MeetingState.MINUTES_DRAFTING


def test_the_chair_replaces_the_only_one_in_the_office_and_takes_it_back(db_session, world, as_user):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    chair, secretary, attester = cycle.signers(world)
    other = world.board_users[3]
    url = f"{DAY}/i-stallet?person={secretary.person_id}"
    assert as_user(attester).get(url).status_code == 403
    browser = as_user(chair)
    assert url in browser.get(f"{DAY}/justering").text
    assert url in browser.get(f"{DAY}/i-stallet").text
    form = browser.get(url).form()

    assert browser.post(url, data=form).status_code == 422
    saved = browser.post(url, data=form | {"stand_in_id": other.person_id, "reason": "prevented"})

    assert saved.location == f"{DAY}/justering"
    assert list_signer_ids(db_session, meeting) == [chair.person_id, other.person_id, attester.person_id]
    assert browser.get(f"{DAY}/i-stallet?person={other.person_id}").location == url

    browser.post(url, data=browser.get(url).form() | {"do": "restore"})

    assert list_signer_ids(db_session, meeting) == [chair.person_id, secretary.person_id, attester.person_id]


@pytest.mark.parametrize("event", ["seat ended", "account closed"])
def test_the_offices_task_leads_to_the_replacement_when_a_signer_is_gone(app, db_session, world, event):
    cycle.create_frozen_minutes(db_session, world)
    attester = cycle.signers(world)[2]
    if event == "seat ended":
        db_session.scalars(select(Seat).filter_by(person_id=attester.person_id)).one().valid_to = date(2016, 11, 20)
    else:
        attester.closed_at = clock.now()
    db_session.flush()

    with app.test_request_context():
        tasks = list_minutes_tasks(db_session, cycle.office(world), clock.today())

    replacing = [(task.href, task.others) for task in tasks if "i-stallet" in task.href]
    assert replacing == [(f"{DAY}/i-stallet?person={attester.person_id}", False)]


def test_another_justerare_is_not_written_into_the_decision_without_a_reason(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    attester, other = cycle.signers(world)[2], world.board_users[3]
    decided = get_election(db_session, meeting)
    browser = as_user(world.director)
    url = f"{DAY}/narvaro/uppdrag"
    row_id = get_row(db_session, other).id

    asked = browser.post(f"{DAY}/protokoll/skriv/justerare", data={"attester": row_id})
    form = browser.get(asked.location).form()
    unanswered = browser.post(url, data=form)
    replacing = browser.post(url, data=form | {"change": "replacement"})

    assert (unanswered.status_code, replacing.location) == (422, f"{DAY}/i-stallet?person={attester.person_id}")
    assert get_election(db_session, meeting) == decided

    browser.post(url, data=form | {"change": "slip"})

    assert other.person.name in get_election(db_session, meeting)[0]
    assert "freeze.duties_changed" not in list_codes(db_session, meeting)


def test_the_lock_warns_of_a_stored_change_of_duties_until_it_is_explained(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    browser = as_user(world.director)
    url = f"{DAY}/narvaro/uppdrag"
    find_minutes(db_session, meeting.id).has_unexplained_duties = True
    db_session.flush()

    assert "freeze.duties_changed" in list_codes(db_session, meeting)

    browser.post(url, data=browser.get(url).form() | {"change": "slip"})

    assert "freeze.duties_changed" not in list_codes(db_session, meeting)


@pytest.mark.parametrize("reason", [SignerAbsence.PREVENTED, SignerAbsence.DECEASED])
def test_each_signer_is_told_what_a_stand_in_means_for_them(db_session, world, outbox, reason):
    meeting, first = cycle.create_frozen_minutes(db_session, world)
    _, secretary, attester = cycle.signers(world)
    other = world.board_users[3]
    cycle.sign(db_session, meeting, first, secretary)
    count = len(outbox())
    people = {"person_id": attester.person_id, "stand_in_id": other.person_id}

    substitute_signers.replace_signer(db_session, actor=None, meeting=meeting, reason=reason, **people)

    def read(user):
        return " ".join(
            f"{mail.heading} {mail.body}" for mail in outbox()[count:] if mail.recipient == user.person.email
        )

    assert "Texten är densamma" in read(secretary)
    assert f"Du justerar i stället för {attester.person.name}" in read(other)
    assert "förra gången" not in read(other)
    assert [words for words in ("rättas", "är ändrad", "Ny lydelse") if words in read(secretary) + read(other)] == []
    assert ("Du behöver inte justera" in read(attester)) is (reason is SignerAbsence.PREVENTED)


def test_only_a_signer_who_has_not_signed_is_replaced(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    immediately.sign(db_session, version, world.chair)

    with pytest.raises(DomainError, match=r"stand_in\.not_signer"):
        replace(db_session, world, meeting, world.vice_chair, world.board_users[3])
    with pytest.raises(DomainError, match=r"stand_in\.has_signed"):
        replace(db_session, world, meeting, world.chair, world.board_users[3])


def test_restoring_a_signer_who_is_not_replaced_unlocks_nothing(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    assert substitute_signers.restore_signer(db_session, actor=None, meeting=meeting, person_id=world.chair.person_id)

    assert queries.find_current_version(db_session, meeting.id).id == version.id


def test_rule_imm_an_attested_paragraph_keeps_its_signers(db_session, world):
    meeting, version = immediately.create_attested_paragraph(db_session, world)

    assert replace(db_session, world, meeting, world.chair, world.board_users[3])

    assert list_signer_ids(db_session, meeting, version.paragraph_id) == [
        user.person_id for user in cycle.signers(world)
    ]


def test_rule_imm_a_paragraph_that_would_read_otherwise_is_left_unlocked(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    world.board_users[1].person.family_name = "Nytt-Namn"

    assert not replace(db_session, world, meeting, cycle.signers(world)[2], world.board_users[3])

    assert queries.find_current_version(db_session, meeting.id, version.paragraph_id) is None


def test_rule_imm_a_paragraph_that_the_stand_in_missed_is_left_unlocked(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    other = world.board_users[3]
    about = {"actor": cycle.office(world), "meeting": meeting}
    absence = {"kind": ChangeKind.ABSENT, "from_paragraph_id": paragraph.id}
    presence_changes.add_change(db_session, attendance_id=get_row(db_session, other).id, **absence, **about)
    minutes_lock.freeze_immediate(db_session, paragraph_id=paragraph.id, **about)

    assert not replace(db_session, world, meeting, cycle.signers(world)[2], other)

    facts = cycle.load_minutes_facts(db_session, meeting)
    problems = minutes_lock.list_immediate_problems(db_session, facts, facts.by_id(paragraph.id))
    assert "freeze.stand_in_unfit" in {problem.code for problem in problems}
    assert queries.find_current_version(db_session, meeting.id, paragraph.id) is None
