"""A § frozen for immediate attestation cannot change until unlocked (rules IMM, UNL)."""

import threading
from datetime import time

import pytest
from sqlalchemy import update
from sqlalchemy.exc import DBAPIError

from app.association.accounts import services as accounts
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes import queries, services
from app.meetings.minutes.domain.facts import ActKind
from app.meetings.minutes.domain.terms import ChangeKind, Outcome, RecusalGround
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle.breaks import adjourn
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.paragraphs.sub_items import separate_sub_item
from app.meetings.minutes.services.voting import deliberation
from tests.factories import board, cycle, immediately
from tests.factories.meetings import create_meeting


def map_attendance_ids_by_person(session, meeting):
    return {p.person_id: p.id for p in cycle.load_minutes_facts(session, meeting).attendees}


def is_refused(session, statement) -> bool:
    """Return whether the database refuses a statement that bypasses the services."""
    savepoint = session.begin_nested()
    try:
        session.execute(statement)
        session.flush()
    except DBAPIError:
        savepoint.rollback()
        return True
    savepoint.rollback()
    return False


def change_heading(session, meeting, paragraph):
    paragraph_edits.save_paragraph(
        session,
        actor=None,
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading="En annan rubrik",
    )


WRITES = {
    "text": change_heading,
    "add a clause": lambda s, m, o: services.add_clause(
        s, actor=None, meeting=m, paragraph_id=o.id, clause="be om en rapport"
    ),
    "remove a clause": lambda s, m, o: services.remove_clause(
        s, actor=None, meeting=m, paragraph_id=o.id, key=o.draft.clauses[0].key
    ),
    "declare again": lambda s, m, o: minutes_lock.declare_immediate(s, actor=None, meeting=m, paragraph_id=o.id),
    "revoke": lambda s, m, o: minutes_lock.revoke_immediate(s, actor=None, meeting=m, paragraph_id=o.id),
    "remove": lambda s, m, o: paragraph_edits.remove_paragraph(s, actor=None, meeting=m, paragraph_id=o.id),
    "move": lambda s, m, o: paragraph_edits.move_paragraph(s, actor=None, meeting=m, paragraph_id=o.id, step=1),
    "outcome": lambda s, m, o: outcomes.set_outcome(
        s, actor=None, meeting=m, paragraph_id=o.id, outcome=Outcome.TABLED
    ),
    "doors": lambda s, m, o: outcomes.set_closed_doors(s, actor=None, meeting=m, paragraph_id=o.id, closed=True),
    "adjournment": lambda s, m, o: adjourn(
        s, actor=None, meeting=m, paragraph_id=o.id, starts_at=time(10), ends_at=time(11)
    ),
    "not taking part": lambda s, m, o: deliberation.set_not_taking_part(
        s, actor=None, meeting=m, paragraph_id=o.id, attendance_ids=[]
    ),
    "order of acts": lambda s, m, o: deliberation.move_in_paragraph(
        s, actor=None, meeting=m, paragraph_id=o.id, part=ActKind.MOTION, row_id=1, step=1
    ),
}


@pytest.mark.parametrize("write", WRITES.values(), ids=WRITES)
def test_rule_imm_nothing_is_written_in_a_paragraph_frozen_by_itself(db_session, world, write):
    meeting, _version = immediately.create_frozen_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)

    with pytest.raises(DomainError) as refusal:
        write(db_session, meeting, paragraph)

    assert refusal.value.code == "immediate.frozen"
    assert refusal.value.details["label"] == paragraph.label


def test_rule_imm_the_rest_of_the_minutes_is_written_as_before(db_session, world):
    meeting, _ = immediately.create_frozen_paragraph(db_session, world)
    other = cycle.load_minutes_facts(db_session, meeting).paragraphs[-1]

    change_heading(db_session, meeting, other)

    assert cycle.load_minutes_facts(db_session, meeting).paragraphs[-1].heading == "En annan rubrik"


def test_rule_imm_a_change_of_the_attendance_that_reaches_the_paragraph_is_refused(db_session, world):
    meeting, _version = immediately.create_frozen_paragraph(db_session, world)
    frozen_paragraph = immediately.get_case_paragraph(db_session, meeting)
    rows = map_attendance_ids_by_person(db_session, meeting)
    leaver = rows[world.board_users[3].person_id]
    later = cycle.load_minutes_facts(db_session, meeting).at(frozen_paragraph.place + 1)

    def leave(paragraph):
        presence_changes.add_change(
            db_session,
            actor=None,
            meeting=meeting,
            attendance_id=leaver,
            kind=ChangeKind.LEFT,
            from_paragraph_id=paragraph.id,
        )

    leave(later)
    savepoint = db_session.begin_nested()
    with pytest.raises(DomainError) as refusal:
        presence_changes.recuse(
            db_session,
            actor=None,
            meeting=meeting,
            attendance_id=leaver,
            from_paragraph_id=frozen_paragraph.id,
            to_paragraph_id=frozen_paragraph.id,
            ground_kind=RecusalGround.PARTY,
        )
    savepoint.rollback()

    assert refusal.value.code == "immediate.would_change"
    assert "jävet" in refusal.value.details["what"]


def test_rule_unl_unlocking_voids_the_signatures_and_makes_a_new_version(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    immediately.sign(db_session, version, world.chair)

    services.unlock_immediate(
        db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=version.paragraph_id, reason=" Fel belopp "
    )

    assert (version.void_reason, version.voided_at is not None) == ("Fel belopp", True)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    assert paragraph.immediate_version is None
    services.add_clause(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id, clause="be om en rapport")
    second = minutes_lock.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id)
    assert (second.number, second.attestations) == (2, [])
    assert second.file_version.document_id == version.file_version.document_id
    log_messages = [e.sentence for e in audit_log.list_entries(db_session, db_session.get(Paragraph, paragraph.id))]
    assert any("låste upp" in sentence and "Fel belopp" in sentence for sentence in log_messages)


def test_rule_unl_unlocking_needs_a_reason_and_something_frozen(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    values = {"actor": None, "meeting": meeting, "paragraph_id": version.paragraph_id}

    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(db_session, **values, reason="  ")
    assert (refusal.value.code, refusal.value.field) == ("unlock.no_reason", "reason")

    services.unlock_immediate(db_session, **values, reason="Fel")
    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(db_session, **values, reason="Fel")
    assert refusal.value.code == "immediate.not_frozen"


def test_rule_unl_fully_signed_paragraph_cannot_be_unlocked(db_session, world):
    meeting, version = immediately.create_attested_paragraph(db_session, world)

    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(
            db_session, actor=None, meeting=meeting, paragraph_id=version.paragraph_id, reason="Ångrar mig"
        )
    assert refusal.value.code == "immediate.attested"

    with pytest.raises(DomainError) as refusal:
        change_heading(db_session, meeting, immediately.get_case_paragraph(db_session, meeting))
    assert refusal.value.code == "immediate.attested"


@pytest.mark.both_databases
def test_rule_unl_the_database_voids_nothing_that_everybody_has_signed(db_session, world):
    _, version = immediately.create_frozen_paragraph(db_session, world)
    void = (
        update(MinutesVersion)
        .where(MinutesVersion.id == version.id)
        .values(voided_at=kernel_clock.now(), void_reason="Bakvägen")
    )
    assert not is_refused(db_session, void)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    assert is_refused(db_session, void)


@pytest.mark.both_databases
def test_rule_unl_database_refuses_to_restore_a_voided_version(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    services.unlock_immediate(db_session, actor=None, meeting=meeting, paragraph_id=version.paragraph_id, reason="Fel")
    db_session.flush()

    statement = update(MinutesVersion).where(MinutesVersion.id == version.id)
    assert is_refused(db_session, statement.values(voided_at=None, void_reason=""))


@pytest.mark.both_databases
def test_rule_imm_database_allows_one_current_version_per_paragraph(db_session, world):
    _meeting, version = immediately.create_frozen_paragraph(db_session, world)
    values = {c.name: getattr(version, c.name) for c in MinutesVersion.__table__.columns if c.name != "id"}

    assert is_refused(db_session, MinutesVersion.__table__.insert().values({**values, "number": 2}))


def _race(app, *acts):
    """Run the actions concurrently, each in a transaction, and return the error codes."""
    error_codes = []
    barrier = threading.Barrier(len(acts))

    def run(act):
        with app.app_context():
            barrier.wait()
            try:
                with db.transaction() as session:
                    act(session)
            except DomainError as error:
                error_codes.append(error.code)
            finally:
                db.session().close()

    threads = [threading.Thread(target=run, args=(act,)) for act in acts]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return error_codes


@pytest.mark.parametrize("whole", [True, False], ids=["the minutes", "one §"])
def test_rule_unl_unlock_racing_the_last_signature_refuses_exactly_one(app, db_session, world, whole):
    meeting, version = (cycle.create_frozen_minutes if whole else immediately.create_frozen_paragraph)(
        db_session, world
    )
    for user in cycle.signers(world)[:-1]:
        immediately.sign(db_session, version, user)
    last = cycle.signers(world)[-1]
    version_id, meeting_id, paragraph_id = version.id, meeting.id, version.paragraph_id
    last.person.name  # noqa: B018 -- read before the session lets go of it
    db_session.commit()

    def unlock(session):
        thread_meeting = session.get(type(meeting), meeting_id)
        values = {"actor": None, "meeting": thread_meeting, "reason": "Fel"}
        if whole:
            services.unlock_minutes(session, **values)
        else:
            services.unlock_immediate(session, **values, paragraph_id=paragraph_id)

    def sign(session):
        immediately.sign(session, queries.get_version(session, version_id), session.merge(last))

    error_codes = _race(app, unlock, sign)

    db_session.expire_all()
    stored_version = queries.get_version(db_session, version_id)
    assert len(error_codes) == 1
    assert (not stored_version.waiting) is (stored_version.voided_at is None)
    assert error_codes[0] in {"attest.not_frozen", "unlock.attested", "immediate.attested"}


def test_rule_imm_a_changed_name_stops_nothing_and_the_paragraph_reads_as_signed(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    person, common_args = (world.board_users[3].person, {"actor": cycle.office(world), "meeting": meeting})
    former_name, row = person.name, map_attendance_ids_by_person(db_session, meeting)[person.id]
    spans = {"from_paragraph_id": paragraph.id, "to_paragraph_id": paragraph.id}
    presence_changes.recuse(db_session, **common_args, attendance_id=row, **spans)
    version = minutes_lock.freeze_immediate(db_session, **common_args, paragraph_id=paragraph.id)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    for name in ("Åbreg", "Åberg"):
        facts = accounts.PersonFacts(person.given_name, name, email=person.email)
        accounts.edit_person(
            db_session, actor=common_args["actor"], person_id=person.id, version=person.version_id, facts=facts
        )
    later = cycle.load_minutes_facts(db_session, meeting).at(paragraph.place + 1)

    presence_changes.add_change(
        db_session, **common_args, attendance_id=row, kind=ChangeKind.LEFT, from_paragraph_id=later.id
    )
    minutes_data = minutes_lock.freeze_minutes(db_session, **common_args).data

    assert minutes_data["paragrafer"][paragraph.place - 1]["jav"] == version.data["paragrafer"][0]["jav"]
    assert former_name in version.data["paragrafer"][0]["jav"][0]
    assert person.name in [participant["namn"] for participant in minutes_data["beslutande"]]


def test_rule_imm_a_paragraph_is_not_removed_if_its_annex_would_return_to_a_frozen_one(db_session, world):
    meeting = create_meeting(db_session, world)
    at = {"actor": cycle.office(world), "meeting": meeting}
    item = agenda.add_item(db_session, **at, heading="Hyran", kind=ItemKind.INFORMATION, subordinate=True)
    annex_files.add_annex(db_session, **at, item_id=item.id, filename="Hyra.txt", content=b"12")
    board.summon_and_open(db_session, world, meeting)
    shared = next(each for each in cycle.load_minutes_facts(db_session, meeting).paragraphs if each.sub_items)
    own = separate_sub_item(db_session, **at, paragraph_id=shared.id, item_id=item.id)
    services.add_clause(db_session, **at, paragraph_id=shared.id, clause="säga upp avtalet")
    cycle.read_every_decision(db_session, world, meeting)
    minutes_lock.declare_immediate(db_session, **at, paragraph_id=shared.id)
    minutes_lock.freeze_immediate(db_session, **at, paragraph_id=shared.id)

    def is_told_to_differ():
        problems = minutes_lock.list_freezing_problems(db_session, cycle.load_minutes_facts(db_session, meeting))
        return "freeze.immediate_differs" in {problem.code for problem in problems}

    with pytest.raises(DomainError, match=r"immediate\.would_change"), db_session.begin_nested():
        paragraph_edits.remove_paragraph(db_session, **at, paragraph_id=own.id)
    assert not is_told_to_differ()

    db_session.delete(own)  # as 1.3.0 may have stored it
    db_session.flush()

    assert is_told_to_differ()
