"""Attestation of frozen minutes (rules ATT, K7), in the services and in the database itself."""

import threading
from datetime import date

import pytest
from sqlalchemy import delete, func, insert, select, update
from sqlalchemy.exc import DBAPIError

from app.association.register.models import Record
from app.documents.files import services as files
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.database.audit_log import StateChange
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries, services
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import Attestation, Extract, MinutesVersion, Paragraph, Signer
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.signing import services as signing
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.support.second_factor import build_signing_credentials, enrol

PDF = b"%PDF-1.4\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"


def build_actor(user):
    return Actor(user.id, user.person_id, user.person.name)


def sign_on_paper(session, meeting, version, user, **values):
    [attestation] = signing.register_paper(
        session,
        **{
            "actor": None,
            "version_id": version.id,
            "person_ids": [user.person_id],
            "attested_on": kernel_clock.today(),
            "filename": "sida 1.pdf",
            "content": PDF,
            "sha256": version.sha256,
            **values,
        },
    )
    return attestation


def test_rule_att_one_signature_is_not_enough(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    cycle.sign(db_session, meeting, version, world.chair)

    stored_version = queries.find_current_version(db_session, meeting.id)
    assert [attestation.method for attestation in stored_version.attestations] == [AttestationMethod.IN_TOOL]
    assert stored_version.attestations[0].sha256 == version.sha256
    assert meeting.state is MeetingState.FROZEN


def test_rule_att_the_minutes_are_attested_when_everybody_has_signed_the_same_bytes(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)

    stored_version = queries.find_current_version(db_session, meeting.id)
    assert {attestation.sha256 for attestation in stored_version.attestations} == {version.sha256}
    assert meeting.state in {MeetingState.ATTESTED, MeetingState.POSTED}
    changes = [change.event for change in audit_log.list_state_changes(db_session, meeting)]
    assert changes.count("attest") == 1


def test_every_decision_goes_back_to_its_case_once_when_the_minutes_are_attested(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    content = select(Record.content).order_by(Record.id)
    before = list(db_session.scalars(content))
    assert not any(text.startswith("Beslut") for text in before)

    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)

    after = list(db_session.scalars(content))[len(before) :]
    assert after[:2] == ["Protokoll §§ 1–8, justerat", "Beslut § 5, Styrelsen 2016-11-18"]
    assert sum(text.startswith("Beslut") for text in after) == 1
    assert set(db_session.scalars(select(Record.registered_by).where(Record.content.in_(after[:2])))) == {"Klubba"}


def test_rule_att_nobody_signs_twice(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)

    for again in (cycle.sign, sign_on_paper):
        with pytest.raises(DomainError) as refused:
            again(db_session, meeting, version, world.chair)
        assert refused.value.code == "attest.twice"

    assert db_session.scalar(select(func.count(Attestation.id))) == 1


def test_rule_att_non_signers_cannot_sign(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    for stranger in (world.vice_chair, world.administrator, world.auditor):
        for sign_with in (cycle.sign, sign_on_paper):
            with pytest.raises(DomainError) as refused:
                sign_with(db_session, meeting, version, stranger)
            assert refused.value.code == "attest.not_signer"


def test_rule_att_other_bytes_than_the_frozen_ones_are_not_signed(db_session, world):
    meeting, old = cycle.create_frozen_minutes(db_session, world)
    services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    first = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    paragraph_edits.save_paragraph(
        db_session,
        actor=None,
        meeting=meeting,
        paragraph_id=first.id,
        version=first.version,
        heading="Sammanträdet öppnas av ordföranden",
    )
    new = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    with pytest.raises(DomainError) as refused:
        sign_on_paper(db_session, meeting, new, world.chair, sha256=old.sha256)
    with pytest.raises(DomainError) as voided:
        cycle.sign(db_session, meeting, old, world.chair)

    assert (refused.value.code, voided.value.code) == ("attest.other_bytes", "attest.not_frozen")


@pytest.mark.parametrize(
    ("wrong", "code", "field"),
    [
        ({"password": "fel lösenord helt"}, "accounts.wrong_password", "password"),
        ({"code": "000000"}, "accounts.wrong_code", "code"),
        ({"code": ""}, "accounts.code_missing", "code"),
    ],
)
def test_rule_att_signing_asks_for_strong_login_again(db_session, world, wrong, code, field):
    _, version = cycle.create_frozen_minutes(db_session, world)
    credentials = build_signing_credentials(db_session, world.chair, PASSWORD)

    with pytest.raises(DomainError) as refused:
        signing.sign_in_tool(
            db_session,
            actor=build_actor(world.chair),
            version_id=version.id,
            sha256=version.sha256,
            **{**credentials, **wrong},
        )

    assert (refused.value.code, refused.value.field) == (code, field)
    assert db_session.scalar(select(func.count(Attestation.id))) == 0


def test_rule_att_attested_minutes_are_not_signed_again(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world, date(2016, 10, 18))
    with pytest.raises(DomainError) as late:
        cycle.sign(db_session, meeting, version, world.chair)

    assert late.value.code == "attest.done"


def test_a_signature_on_paper_is_registered_with_its_day_its_scan_and_who_registered(db_session, world, clock):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    clock.move(days=3)

    attestation = sign_on_paper(
        db_session, meeting, version, world.chair, actor=cycle.office(world), attested_on=date(2016, 11, 22)
    )
    db_session.flush()

    assert (attestation.method, attestation.attested_on) == (AttestationMethod.ON_PAPER, date(2016, 11, 22))
    assert attestation.registered_by == "Maj Lindell"
    scan_id = queries.find_current_version(db_session, meeting.id).attestations[0].scan_id
    from app.documents.files.queries import get_file_version

    scan_file = get_file_version(db_session, scan_id)
    assert files.read_content(scan_file) == PDF
    assert audit_log.list_entries(db_session, meeting)[0].sentence == (
        "registrerade att Bo Almqvist har justerat protokollet på papper"
    )


@pytest.mark.parametrize(
    ("day", "code"), [(date(2016, 11, 20), "attest.before_freezing"), (date(2016, 11, 25), "attest.in_future")]
)
def test_rule_att_the_day_on_paper_is_not_before_the_freezing_nor_in_the_future(db_session, world, clock, day, code):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    clock.move(days=3)

    with pytest.raises(DomainError) as refused:
        sign_on_paper(db_session, meeting, version, world.chair, attested_on=day)

    assert (refused.value.code, refused.value.field) == (code, "attested_on")


@pytest.mark.parametrize(
    ("filename", "content", "code"),
    [
        ("sida.docx", PDF, "documents.not_what_it_says"),
        ("sida.txt", b"Jag har skrivit under.", "attest.scan_kind"),
        ("sida.pdf", b"", "documents.empty"),
    ],
)
def test_invalid_scan_file_is_refused(db_session, world, filename, content, code):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        sign_on_paper(db_session, meeting, version, world.chair, filename=filename, content=content)

    assert (refused.value.code, refused.value.field) == (code, "file")


def test_attested_version_summary_lists_paragraphs_date_and_signers(db_session, world):
    _, version = cycle.create_attested_minutes(db_session, world)

    summary = services.build_attested_minutes(db_session, version)

    assert (summary.paragraphs, summary.attested_on) == ("§§ 1–8", date(2016, 11, 21))
    assert summary.signers == ("Bo Almqvist, ordförande", "Maj Lindell, sekreterare", "Kent Arvidsson, justerare")


@pytest.mark.both_databases
def test_rule_att_of_two_last_signers_at_once_one_finishes_and_both_have_signed(app, db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.director)
    last = [build_actor(world.chair), build_actor(world.board_users[2])]
    for actor in last:
        enrol(db_session, actor.user_id)
    db_session.commit()
    together = threading.Barrier(2)
    failed = []

    def sign(actor):
        with app.app_context(), db.new_session() as thread_session:
            together.wait()
            try:
                with db.committing(thread_session):
                    signing.sign_in_tool(
                        thread_session,
                        actor=actor,
                        version_id=version.id,
                        sha256=version.sha256,
                        **build_signing_credentials(thread_session, actor.user_id, PASSWORD),
                    )
            except Exception as error:  # noqa: BLE001 -- told by the assertion below
                failed.append(error)

    threads = [threading.Thread(target=sign, args=(actor,)) for actor in last]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    db_session.expire_all()
    assert failed == []
    assert db_session.scalar(select(func.count(Attestation.id))) == 3
    done = select(func.count(StateChange.id)).where(StateChange.event == "attest")
    assert db_session.scalar(done) == 1
    assert db_session.get_one(Meeting, meeting.id).state is MeetingState.ATTESTED
    decisions = select(func.count(Record.id)).where(Record.content.startswith("Beslut"))
    assert db_session.scalar(decisions) == 1


# The tests below bypass the services to check the database constraints.


def is_refused(session, statement):
    """Return whether the database refuses the statement; the session stays usable."""
    try:
        with session.begin_nested():
            session.execute(statement)
    except DBAPIError:
        return True
    return False


def build_signature_insert(version, person_id, **values):
    return insert(Attestation).values(
        {
            "minutes_version_id": version.id,
            "person_id": person_id,
            "sha256": version.sha256,
            "method": AttestationMethod.IN_TOOL,
            "attested_on": date(2016, 11, 22),
            "registered_at": kernel_clock.now(),
            "registered_by": "någon",
            "assurance": "password_totp",
            "scan_id": None,
            **values,
        }
    )


@pytest.mark.both_databases
def test_rule_att_the_database_refuses_a_second_signature_strangers_and_other_bytes(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    chair, stranger = world.chair.person_id, world.vice_chair.person_id
    db_session.execute(build_signature_insert(version, chair))

    assert is_refused(db_session, build_signature_insert(version, chair))
    assert is_refused(db_session, build_signature_insert(version, stranger))
    assert is_refused(db_session, build_signature_insert(version, world.director.person_id, sha256="0" * 64))
    assert is_refused(
        db_session, build_signature_insert(version, world.director.person_id, method=AttestationMethod.ON_PAPER)
    )
    assert not is_refused(db_session, build_signature_insert(version, world.director.person_id))


@pytest.mark.both_databases
def test_rule_att_the_database_refuses_to_change_or_remove_signatures_and_versions(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    services.make_extract(db_session, actor=None, meeting=meeting, numbers=[1])
    db_session.flush()

    for statement in (
        delete(Attestation),
        update(Attestation).values(attested_on=date(2016, 1, 1)),
        update(Attestation).values(sha256="0" * 64),
        delete(Signer),
        update(Signer).values(name="Någon annan"),
        delete(MinutesVersion),
        update(MinutesVersion).values(sha256="0" * 64),
        update(MinutesVersion).values(file_version_id=None),
        delete(Extract),
        update(Extract).values(paragraphs="§ 2"),
    ):
        assert is_refused(db_session, statement), str(statement)
    assert queries.find_current_version(db_session, meeting.id).sha256 == version.sha256


@pytest.mark.both_databases
def test_rule_num_the_database_refuses_to_change_reuse_or_remove_a_number(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    other = cycle.create_closed_meeting(db_session, world, date(2016, 12, 9))
    db_session.flush()
    numbered = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    unnumbered = cycle.load_minutes_facts(db_session, other).paragraphs[0]
    update_numbered = update(Paragraph).where(Paragraph.id == numbered.id)

    assert is_refused(db_session, update_numbered.values(number=99))
    assert is_refused(db_session, update_numbered.values(number=None, series=None))
    assert is_refused(db_session, update_numbered.values(series="1:2017"))
    assert is_refused(db_session, update_numbered.values(meeting_id=other.id))
    assert is_refused(db_session, delete(Paragraph).where(Paragraph.id == numbered.id))
    series = cycle.load_minutes_facts(db_session, meeting).series
    reuse = update(Paragraph).where(Paragraph.id == unnumbered.id)
    assert is_refused(db_session, reuse.values(series=series, number=1))
    assert is_refused(db_session, reuse.values(number=50))
    assert not is_refused(db_session, update_numbered.values(heading="En annan rubrik"))
    assert not is_refused(db_session, reuse.values(series=series, number=50))


@pytest.mark.both_databases
def test_rule_unl_the_database_wants_a_reason_for_a_voided_version(db_session, world):
    cycle.create_frozen_minutes(db_session, world)
    db_session.flush()

    assert is_refused(db_session, update(MinutesVersion).values(voided_at=kernel_clock.now()))
    assert is_refused(db_session, update(MinutesVersion).values(void_reason="Skrivfel"))
