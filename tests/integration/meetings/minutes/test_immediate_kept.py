"""A § frozen for immediate attestation cannot change until unlocked (rules IMM, UNL)."""

from __future__ import annotations

import threading
from datetime import time

import pytest
from sqlalchemy import select, update
from sqlalchemy.exc import DBAPIError

from app.association.accounts import services as accounts
from app.association.register.models import Record
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.minutes import queries, services
from app.meetings.minutes.domain.facts import ActKind
from app.meetings.minutes.domain.terms import ChangeKind, MotionKind, Outcome, RecusalGround
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.minutes.services import changes, deliberating, freezing, outcomes, writing
from app.meetings.minutes.services.session import adjourn
from tests.factories import cycle, immediately


def rows_by_person(session, meeting):
    return {p.person_id: p.id for p in cycle.facts(session, meeting).attendees}


def records(session, beginning):
    return [
        text
        for text in session.scalars(select(Record.content).order_by(Record.id))
        if text.startswith(beginning)
    ]


def refused(session, statement) -> bool:
    """Return whether the database refuses a statement that bypasses the services."""
    point = session.begin_nested()
    try:
        session.execute(statement)
        session.flush()
    except DBAPIError:
        point.rollback()
        return True
    point.rollback()
    return False


def save(session, meeting, one):
    writing.save_paragraph(
        session,
        actor=None,
        meeting=meeting,
        paragraph_id=one.id,
        version=one.version,
        heading="En annan rubrik",
    )


def ballot(session, meeting, one):
    deliberating.save_motion(
        session,
        actor=None,
        meeting=meeting,
        paragraph_id=one.id,
        kind=MotionKind.REJECTION,
        mover_ids=[],
        text="",
    )


WRITES = {
    "text": save,
    "add a clause": lambda s, m, o: services.add_clause(
        s, actor=None, meeting=m, paragraph_id=o.id, clause="be om en rapport"
    ),
    "remove a clause": lambda s, m, o: services.remove_clause(
        s, actor=None, meeting=m, paragraph_id=o.id, key=o.draft.clauses[0].key
    ),
    "declare again": lambda s, m, o: freezing.declare_immediate(
        s, actor=None, meeting=m, paragraph_id=o.id
    ),
    "revoke": lambda s, m, o: freezing.revoke_immediate(
        s, actor=None, meeting=m, paragraph_id=o.id
    ),
    "remove": lambda s, m, o: writing.remove_paragraph(s, actor=None, meeting=m, paragraph_id=o.id),
    "move": lambda s, m, o: writing.move_paragraph(
        s, actor=None, meeting=m, paragraph_id=o.id, step=1
    ),
    "outcome": lambda s, m, o: outcomes.set_outcome(
        s, actor=None, meeting=m, paragraph_id=o.id, outcome=Outcome.TABLED
    ),
    "doors": lambda s, m, o: outcomes.set_closed_doors(
        s, actor=None, meeting=m, paragraph_id=o.id, closed=True
    ),
    "adjournment": lambda s, m, o: adjourn(
        s, actor=None, meeting=m, paragraph_id=o.id, starts_at=time(10), ends_at=time(11)
    ),
    "not taking part": lambda s, m, o: deliberating.set_not_taking_part(
        s, actor=None, meeting=m, paragraph_id=o.id, attendance_ids=[]
    ),
    "order of acts": lambda s, m, o: deliberating.move_in_paragraph(
        s, actor=None, meeting=m, paragraph_id=o.id, part=ActKind.MOTION, row_id=1, step=1
    ),
}


@pytest.mark.parametrize("write", WRITES.values(), ids=WRITES)
def test_rule_imm_nothing_is_written_in_a_paragraph_frozen_by_itself(db_session, world, write):
    meeting, _version = immediately.frozen(db_session, world)
    one = immediately.the_paragraph(db_session, meeting)

    with pytest.raises(DomainError) as refusal:
        write(db_session, meeting, one)

    assert refusal.value.code == "immediate.frozen"
    assert refusal.value.details["label"] == one.label


def test_rule_imm_the_rest_of_the_minutes_is_written_as_before(db_session, world):
    meeting, _ = immediately.frozen(db_session, world)
    other = cycle.facts(db_session, meeting).paragraphs[-1]

    save(db_session, meeting, other)

    assert cycle.facts(db_session, meeting).paragraphs[-1].heading == "En annan rubrik"


def test_rule_imm_a_change_of_the_attendance_that_reaches_the_paragraph_is_refused(
    db_session, world
):
    meeting, _version = immediately.frozen(db_session, world)
    one = immediately.the_paragraph(db_session, meeting)
    rows = rows_by_person(db_session, meeting)
    leaver = rows[world.board_users[3].person_id]
    later = cycle.facts(db_session, meeting).at(one.place + 1)

    def leave(paragraph):
        changes.add_change(
            db_session,
            actor=None,
            meeting=meeting,
            attendance_id=leaver,
            kind=ChangeKind.LEFT,
            from_paragraph_id=paragraph.id,
        )

    leave(later)
    point = db_session.begin_nested()
    with pytest.raises(DomainError) as refusal:
        changes.recuse(
            db_session,
            actor=None,
            meeting=meeting,
            attendance_id=leaver,
            from_paragraph_id=one.id,
            to_paragraph_id=one.id,
            ground_kind=RecusalGround.PARTY,
        )
    point.rollback()

    assert refusal.value.code == "immediate.would_change"
    assert "jävet" in refusal.value.details["what"]


def test_rule_unl_unlocking_voids_the_signatures_and_makes_a_new_version(db_session, world):
    meeting, version = immediately.frozen(db_session, world)
    immediately.sign(db_session, version, world.chair)

    services.unlock_immediate(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        paragraph_id=version.paragraph_id,
        reason=" Fel belopp ",
    )

    assert (version.void_reason, version.voided_at is not None) == ("Fel belopp", True)
    one = immediately.the_paragraph(db_session, meeting)
    assert one.immediate_version is None
    services.add_clause(
        db_session, actor=None, meeting=meeting, paragraph_id=one.id, clause="be om en rapport"
    )
    second = freezing.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=one.id)
    assert (second.number, second.attestations) == (2, [])
    assert second.file_version.document_id == version.file_version.document_id
    told = [
        e.sentence for e in audit_log.list_entries(db_session, db_session.get(Paragraph, one.id))
    ]
    assert any("låste upp" in sentence and "Fel belopp" in sentence for sentence in told)


def test_rule_unl_unlocking_needs_a_reason_and_something_frozen(db_session, world):
    meeting, version = immediately.frozen(db_session, world)
    values = {"actor": None, "meeting": meeting, "paragraph_id": version.paragraph_id}

    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(db_session, **values, reason="  ")
    assert (refusal.value.code, refusal.value.field) == ("unlock.no_reason", "reason")

    services.unlock_immediate(db_session, **values, reason="Fel")
    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(db_session, **values, reason="Fel")
    assert refusal.value.code == "immediate.not_frozen"


def test_rule_unl_what_everybody_has_signed_is_not_unlocked(db_session, world):
    meeting, version = immediately.attested(db_session, world)

    with pytest.raises(DomainError) as refusal:
        services.unlock_immediate(
            db_session,
            actor=None,
            meeting=meeting,
            paragraph_id=version.paragraph_id,
            reason="Ångrar mig",
        )
    assert refusal.value.code == "immediate.attested"

    with pytest.raises(DomainError) as refusal:
        save(db_session, meeting, immediately.the_paragraph(db_session, meeting))
    assert refusal.value.code == "immediate.attested"


@pytest.mark.both_databases
def test_rule_unl_the_database_voids_nothing_that_everybody_has_signed(db_session, world):
    _, version = immediately.frozen(db_session, world)
    void = (
        update(MinutesVersion)
        .where(MinutesVersion.id == version.id)
        .values(voided_at=kernel_clock.now(), void_reason="Bakvägen")
    )
    assert not refused(db_session, void)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    assert refused(db_session, void)


@pytest.mark.both_databases
def test_rule_unl_the_database_lets_nothing_that_was_voided_hold_again(db_session, world):
    meeting, version = immediately.frozen(db_session, world)
    services.unlock_immediate(
        db_session, actor=None, meeting=meeting, paragraph_id=version.paragraph_id, reason="Fel"
    )
    db_session.flush()

    one = update(MinutesVersion).where(MinutesVersion.id == version.id)
    assert refused(db_session, one.values(voided_at=None, void_reason=""))


@pytest.mark.both_databases
def test_rule_imm_the_database_keeps_one_holding_version_of_a_paragraph(db_session, world):
    _meeting, version = immediately.frozen(db_session, world)
    values = {
        c.name: getattr(version, c.name) for c in MinutesVersion.__table__.columns if c.name != "id"
    }

    assert refused(db_session, MinutesVersion.__table__.insert().values({**values, "number": 2}))


def _race(app, *acts):
    """Run the actions concurrently, each in a transaction, and return the error codes."""
    faults = []
    gate = threading.Barrier(len(acts))

    def run(act):
        with app.app_context():
            gate.wait()
            try:
                with db.transaction() as session:
                    act(session)
            except DomainError as error:
                faults.append(error.code)
            finally:
                db.session().close()

    threads = [threading.Thread(target=run, args=(act,)) for act in acts]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return faults


@pytest.mark.parametrize("whole", [True, False], ids=["the minutes", "one §"])
def test_rule_unl_unlocking_while_the_last_one_signs_lets_one_of_them_come_second(
    app, db_session, world, whole
):
    meeting, version = (cycle.frozen if whole else immediately.frozen)(db_session, world)
    for user in cycle.signers(world)[:-1]:
        immediately.sign(db_session, version, user)
    last = cycle.signers(world)[-1]
    version_id, meeting_id, paragraph_id = version.id, meeting.id, version.paragraph_id
    last.person.name  # noqa: B018 -- read before the session lets go of it
    db_session.commit()

    def unlock(session):
        held = session.get(type(meeting), meeting_id)
        values = {"actor": None, "meeting": held, "reason": "Fel"}
        if whole:
            services.unlock_minutes(session, **values)
        else:
            services.unlock_immediate(session, **values, paragraph_id=paragraph_id)

    def sign(session):
        immediately.sign(session, queries.get_version(session, version_id), session.merge(last))

    faults = _race(app, unlock, sign)

    db_session.expire_all()
    kept = queries.get_version(db_session, version_id)
    assert len(faults) == 1
    assert (not kept.waiting) is (kept.voided_at is None)
    assert faults[0] in {"attest.not_frozen", "unlock.attested", "immediate.attested"}


def test_rule_imm_a_changed_name_stops_nothing_and_the_paragraph_reads_as_signed(db_session, world):
    meeting, one = immediately.declared(db_session, world)
    person, given = world.board_users[3].person, {"actor": cycle.office(world), "meeting": meeting}
    former, row = person.name, rows_by_person(db_session, meeting)[person.id]
    spans = {"from_paragraph_id": one.id, "to_paragraph_id": one.id}
    changes.recuse(db_session, **given, attendance_id=row, **spans)
    version = freezing.freeze_immediate(db_session, **given, paragraph_id=one.id)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    for name in ("Åbreg", "Åberg"):
        facts = accounts.PersonFacts(person.given_name, name, email=person.email)
        accounts.edit_person(
            db_session,
            actor=given["actor"],
            person_id=person.id,
            version=person.version_id,
            facts=facts,
        )
    later = cycle.facts(db_session, meeting).at(one.place + 1)

    changes.add_change(
        db_session, **given, attendance_id=row, kind=ChangeKind.LEFT, from_paragraph_id=later.id
    )
    whole = freezing.freeze_minutes(db_session, **given).data

    assert whole["paragrafer"][one.place - 1]["jav"] == version.data["paragrafer"][0]["jav"]
    assert former in version.data["paragrafer"][0]["jav"][0]
    assert person.name in [each["namn"] for each in whole["beslutande"]]
