"""A meeting exported and imported into another association exports identically."""

import json
from datetime import date

import pytest
from jsonschema import Draft202012Validator

from app.association.register import queries as register
from app.config import ROOT
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_chain, audit_log, db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import exchange, queries, services
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures import attestation
from app.meetings.signing import services as signing
from tests.factories import cycle, immediately, people
from tests.factories.minutes import seed_minutes_closed
from tests.integration.meetings.minutes.exchange_help import modify_export, reset_database
from tests.unit.documents.files.files import PDF

HELD = cycle.HELD
SCHEMA = ROOT / "docs/reference/meeting.schema.json"


def round_trip(app, session, database, day: date = HELD) -> tuple[bytes, bytes]:
    """Export a meeting, import it into an empty database, and return both exports."""
    session.commit()
    first = exchange.export_meeting(session, day)
    session = reset_database(app, session, database)
    exchange.import_meeting(session, actor=None, content=first)
    session.commit()
    return first, exchange.export_meeting(session, day)


@pytest.mark.parametrize("create_meeting", cycle.STAGES)
def test_meeting_survives_export_and_import_byte_for_byte(app, db_session, shared_database, world, create_meeting):
    create_meeting(db_session, world)

    first, second = round_trip(app, db_session, shared_database)

    assert first == second
    assert audit_chain.verify(db.session()).findings == ()
    document = json.loads(first)
    Draft202012Validator(json.loads(SCHEMA.read_text())).validate(document)
    assert first.endswith(b"\n}\n")
    assert first == (json.dumps(document, ensure_ascii=False, sort_keys=True, indent=2).encode() + b"\n")


def test_paper_signatures_voided_versions_and_extracts_are_exported(app, db_session, shared_database, world):
    actor = cycle.office(world)
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    services.unlock_minutes(db_session, actor=actor, meeting=meeting, reason="Fel datum i § 3")
    version = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    chair, *others = cycle.signers(world)
    signing.register_paper(
        db_session,
        actor=actor,
        version_id=version.id,
        person_ids=[chair.person_id],
        attested_on=date(2016, 11, 21),
        filename="underskrift.pdf",
        content=PDF,
        sha256=version.sha256,
    )
    for user in others:
        cycle.sign(db_session, meeting, version, user)
    services.make_extract(db_session, actor=actor, meeting=meeting, numbers=[1])

    first, second = round_trip(app, db_session, shared_database)

    assert first == second
    voided, current = json.loads(first)["versions"]
    assert voided["void_reason"] == "Fel datum i § 3"
    assert [signature["scan"] is None for signature in current["attestations"]] == [False, True, True]
    assurance = [signature["assurance"] for signature in current["attestations"]]
    assert assurance == ["", "password_totp", "password_totp"]
    assert all(signature["evidence"] is None for signature in current["attestations"])
    assert len(current["extracts"]) == 1


def test_seed_meeting_survives_export_and_import(app, db_session, shared_database):
    seed_minutes_closed(db_session)

    first, second = round_trip(app, db_session, shared_database)

    assert first == second
    assert len(json.loads(first)["paragraphs"]) == 14


def test_attested_meeting_is_still_attested_after_import(app, db_session, shared_database, world):
    _, version = cycle.create_attested_minutes(db_session, world)
    sha256, numbers = version.sha256, [p.number for p in load_minutes(db_session).paragraphs]

    round_trip(app, db_session, shared_database)

    imported = agenda_queries.get_meeting_on(db_session, HELD)
    assert imported.state is MeetingState.ATTESTED
    frozen = queries.find_current_version(db_session, imported.id)
    assert frozen is not None
    assert frozen.sha256 == sha256
    assert [p.number for p in load_minutes(db_session).paragraphs] == numbers
    with pytest.raises(DomainError):
        services.unlock_minutes(db_session, actor=None, meeting=imported, reason="Fel")


def load_minutes(session):
    return queries.load_minutes(session, agenda_queries.get_meeting_on(session, HELD).id)


def test_rule_num_numbering_continues_after_the_imported_paragraphs(app, db_session, shared_database, world):
    from app.kernel.database import counters
    from app.meetings.minutes.domain.terms import counter_name

    cycle.create_frozen_minutes(db_session, world)
    last = load_minutes(db_session).paragraphs[-1].number

    round_trip(app, db_session, shared_database)

    assert counters.get_last(db_session, counter_name(load_minutes(db_session).series)) == last


def test_rule_o4_imported_meeting_is_registered(app, db_session, shared_database, world):
    cycle.create_attested_minutes(db_session, world)

    round_trip(app, db_session, shared_database)

    imported = agenda_queries.get_meeting_on(db_session, HELD)
    [record] = register.list_records(db_session, imported.case_id)
    assert record.content == "Sammanträdet 2016-11-18, inläst från fil"
    assert {"protokoll-2016-11-18.docx"} <= {file.filename for file in record.files}


def test_import_reuses_existing_people_and_cases(app, db_session, shared_database, world):
    cycle.create_attested_minutes(db_session, world)
    db_session.commit()
    content = exchange.export_meeting(db_session, HELD)
    session = reset_database(app, db_session, shared_database)
    existing_person = people.create_person(session, "Bo Almqvist", email="bo.almqvist@alvbygden.example")
    case = json.loads(content)["cases"][0]
    from app.association.register.services import cases as register_cases

    register_cases.adopt_case(
        session, actor=None, number=case["number"], heading=case["heading"], opened_on=date(2016, 1, 1)
    )

    exchange.import_meeting(session, actor=None, content=content)
    session.commit()

    chair = load_minutes(session).attendees[0]
    assert chair.person_id == existing_person.id
    assert register.get_case_by_number(session, case["number"]).opened_on == date(2016, 1, 1)


def test_posted_meeting_is_exported_as_attested_without_its_notice(app, db_session, shared_database, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    meeting.state = MeetingState.POSTED

    first, second = round_trip(app, db_session, shared_database)

    assert first == second
    assert json.loads(first)["meeting"]["state"] == "attested"


def test_a_day_without_a_meeting_has_nothing_to_export(db_session, world):
    with pytest.raises(NotFound):
        exchange.export_meeting(db_session, date(2016, 11, 19))


def test_export_refuses_indistinguishable_people(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    from app.meetings.agenda.models import Invitee

    for _ in range(2):
        person = people.create_person(db_session, "Nils Nilsson")
        db_session.add(Invitee(meeting_id=meeting.id, person_id=person.id, part="other"))
    db_session.flush()

    with pytest.raises(DomainError) as refusal:
        exchange.export_meeting(db_session, HELD)

    assert refusal.value.details == {"name": "Nils Nilsson"}


@pytest.mark.parametrize("state", ["attested", "final"])
def test_pages_of_an_imported_meeting_open(app, db_session, shared_database, world, client, sign_in, state: str):
    cycle.create_attested_minutes(db_session, world)
    db_session.commit()
    content = modify_export(exchange.export_meeting(db_session, HELD), lambda d: d["meeting"].update(state=state))
    session = reset_database(app, db_session, shared_database)
    people.create_association(session)
    exchange.import_meeting(session, actor=None, content=content)
    session.commit()
    sign_in(client, Role.DIRECTOR)

    day = f"/sammantraden/{HELD}"
    for path in ("", "/protokoll", "/narvaro", "/justering"):
        page = client.get(f"{day}{path}", follow_redirects=True)
        assert page.status_code == 200, path
    assert client.get("/sammantraden").status_code == 200
    assert client.get("/", follow_redirects=True).status_code == 200


def test_immediately_attested_paragraph_verifies_after_import(app, db_session, shared_database, world):
    immediately.create_attested_paragraph(db_session, world)

    round_trip(app, db_session, shared_database)

    assert audit_chain.verify(db.session()).findings == ()


@pytest.mark.parametrize(
    ("details", "missed"),
    [({"state": "attested"}, 0), ({"state": "frozen"}, 1), ({"state": "attested", "signatures": 3}, 1)],
    ids=["an older import", "came unsigned", "logged one by one"],
)
def test_only_a_legacy_import_of_attested_minutes_excuses_a_missing_log_row(db_session, world, details, missed):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    db_session.add(
        attestation.Attestation(
            minutes_version_id=version.id,
            person_id=world.chair.person_id,
            sha256=version.sha256,
            method="in_tool",
            assurance="password",
            attested_on=HELD,
            registered_at=version.frozen_at,
            registered_by="Klubba",
        )
    )
    audit_log.Recorder("minutes")(db_session, None, meeting, "import", "läste in", sha256=[version.sha256], **details)

    assert len(attestation.verify_minutes(db_session)[1].findings) == missed


def test_a_second_import_logs_only_its_own_signatures(app, db_session, shared_database, world):
    days = (date(2016, 10, 18), cycle.HELD)
    signatures = sum(len(cycle.create_attested_minutes(db_session, world, day)[1].attestations) for day in days)
    db_session.commit()
    exports = [exchange.export_meeting(db_session, day) for day in days]
    session = reset_database(app, db_session, shared_database)

    for content in exports:
        exchange.import_meeting(session, actor=None, content=content)

    assert len(frozen_versions.list_audit_entries(session, "minutes.attested")) == signatures
