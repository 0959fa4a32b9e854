"""Certified extracts of attested minutes, and the pages where they are taken."""

from datetime import date, time
from io import BytesIO

import docx
import pytest
from sqlalchemy import func, select

from app.association.register.models import Record
from app.documents.files import services as files
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.minutes import services
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.models import Extract
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures import attestation
from tests.factories import cycle
from tests.support.snapshots import snapshot

DAY = "/sammantraden/2016-11-18"


@snapshot
def attest_with_late_member(session, world):
    """Attest minutes where the vice chair came to § 5 and was recused at § 6."""
    meeting = cycle.create_closed_meeting(session, world)
    facts = cycle.load_minutes_facts(session, meeting)
    vice = next(p for p in facts.attendees if p.person_id == world.vice_chair.person_id)
    for kind, first, last in ((ChangeKind.ARRIVED, 5, None), (ChangeKind.RECUSED, 6, 6)):
        presence_changes.add_change(
            session,
            actor=None,
            meeting=meeting,
            attendance_id=vice.id,
            kind=kind,
            from_paragraph_id=facts.at(first).id,
            to_paragraph_id=facts.at(last).id if last else None,
            at=time(10, 15) if kind is ChangeKind.ARRIVED else None,
        )
    version = minutes_lock.freeze_minutes(session, actor=None, meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(session, meeting, version, user)
    return meeting


def build_extract_context(session, world, meeting, *numbers):
    actor = cycle.office(world)
    _, extract_context = services.prepare_extract(session, actor=actor, meeting=meeting, numbers=numbers)
    return extract_context


def list_names(rows):
    return [row["namn"] for row in rows]


def test_extract_lists_the_participants_of_its_paragraph(db_session, world):
    meeting = attest_with_late_member(db_session, world)

    assert "Ann Edvall" not in list_names(build_extract_context(db_session, world, meeting, 4)["beslutande"])
    assert "Ann Edvall" in list_names(build_extract_context(db_session, world, meeting, 5)["beslutande"])
    assert "Ann Edvall" not in list_names(build_extract_context(db_session, world, meeting, 6)["beslutande"])


def test_multi_paragraph_extract_shows_each_participants_paragraphs(db_session, world):
    meeting = attest_with_late_member(db_session, world)

    rows = build_extract_context(db_session, world, meeting, 4, 5, 6, 7)["beslutande"]

    spans = {row["namn"]: row["paragrafer"] for row in rows}
    assert spans["Ann Edvall"] == "§§ 5, 7"
    assert spans["Bo Almqvist"] == ""


def test_an_extract_holds_the_certification_the_signatures_and_the_notice(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.post_at_members(db_session, world, meeting)
    clock.move(days=2)

    data = build_extract_context(db_session, world, meeting, 5)

    assert data["dnr"] == "2016/0002"
    assert data["paragrafspann"] == "§ 5"
    assert data["rubrik"] == "Utdrag ur protokoll från styrelsens sammanträde den 18 november 2016"
    assert data["justerat"] == "Protokollet justerades den 21 november 2016."
    assert data["anslaget"] == (
        "Justeringen har tillkännagetts hos varje kommun och region, senast den 21 november 2016."
    )
    assert [row["justerat"] for row in data["underskrifter"]] == [
        f"{verb} 2016-11-21" for verb in ("Justerat", "Undertecknat", "Justerat")
    ]
    assert data["bestyrkande"]["ort_datum"] == "Älvby den 23 november 2016"
    assert data["bestyrkande"]["namn"] == "Maj Lindell"
    assert data["bestyrkande"]["roll"] == "förbundschef"


def test_rule_att_extract_names_the_signers_of_its_paragraphs(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    fifth = cycle.load_minutes_facts(db_session, meeting).paragraphs[4]
    chair = next(p for p in cycle.load_minutes_facts(db_session, meeting).attendees if p.chairs)
    presence_changes.recuse(
        db_session,
        actor=None,
        meeting=meeting,
        attendance_id=chair.id,
        from_paragraph_id=fifth.id,
        to_paragraph_id=fifth.id,
    )
    version = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    users = {user.person_id: user for user in (*cycle.signers(world), *world.board_users)}
    for signer in version.signers:
        cycle.sign(db_session, meeting, version, users[signer.person_id])
    chair_name, acting_chair_name = world.chair.person.name, "Ann Edvall"

    alone, before, both = (
        build_extract_context(db_session, world, meeting, *numbers) for numbers in ((5,), (4,), (4, 5))
    )

    assert chair_name not in list_names(alone["underskrifter"]) + list_names(alone["signatarer"])
    assert acting_chair_name in list_names(alone["underskrifter"])
    assert acting_chair_name not in list_names(before["underskrifter"]) + list_names(before["signatarer"])
    spans = {row["namn"]: row["paragrafer"] for row in both["underskrifter"]}
    assert (spans[chair_name], spans[acting_chair_name]) == ("§ 4", "§ 5")


def test_an_extract_of_paragraphs_from_several_cases_bears_the_meetings_number(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    assert build_extract_context(db_session, world, meeting, 4)["dnr"] == "2016/0001"


def test_an_extract_is_kept_as_word_and_registered(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    extract = services.make_extract(db_session, actor=cycle.office(world), meeting=meeting, numbers=[5, 4, 5])
    db_session.flush()

    file = extract.file_version
    text = "\n".join(p.text for p in docx.Document(BytesIO(files.read_content(file))).paragraphs)
    assert extract.paragraphs == "§§ 4–5"
    assert file.filename == "protokollsutdrag-2016-11-18-p4-5.docx"
    assert "Förlängning av tre insatser" in text
    assert "Förstudie om psykisk hälsa" not in text
    record = db_session.scalars(select(Record).order_by(Record.id.desc()).limit(1)).one()
    assert (record.content, record.files[0].file_version_id) == ("Protokollsutdrag §§ 4–5", file.id)
    assert [row.paragraphs for row in frozen_versions.list_extracts(db_session, meeting.id)] == ["§§ 4–5"]


@pytest.mark.parametrize(("numbers", "code"), [([], "extract.no_paragraphs"), ([99], "extract.unknown")])
def test_an_extract_needs_paragraphs_that_exist(db_session, world, numbers, code):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        services.make_extract(db_session, actor=None, meeting=meeting, numbers=numbers)

    assert (refused.value.code, refused.value.field) == (code, "numbers")


def test_rule_o5_no_extract_is_taken_before_everybody_has_signed(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        services.make_extract(db_session, actor=None, meeting=meeting, numbers=[1])

    assert refused.value.code == "extract.not_attested"


def test_the_command_line_makes_an_extract_of_one_paragraph_or_of_all(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    single_extract = attestation.render_extract(db_session, meeting.held_on, 5)
    full_extract = attestation.render_extract(db_session, meeting.held_on, None)

    assert single_extract.filename == "protokollsutdrag-2016-11-18-p5.docx"
    assert full_extract.filename == "protokollsutdrag-2016-11-18-p1-8.docx"
    assert single_extract.rendered.gaps == ()
    assert db_session.scalar(select(func.count(Extract.id))) == 0


def test_the_command_line_refuses_an_extract_of_a_draft(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)

    with pytest.raises(DomainError) as refused:
        attestation.render_extract(db_session, meeting.held_on, 5)

    assert refused.value.code == "extract.not_attested"


def test_office_previews_creates_and_downloads_an_extract(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world)
    sign_in(client, world.administrator)

    preview = client.get(f"{DAY}/utdrag/5")
    response = client.post(f"{DAY}/utdrag", data={"numbers": ["5"]})
    page = client.get(f"{DAY}/utdrag")
    extract = db_session.scalars(select(Extract)).one()
    file = client.get(f"{DAY}/utdrag/fil/{extract.id}.docx")

    assert preview.heading == "Utdrag av § 5"
    assert preview.form(f"{DAY}/utdrag")["numbers"] == "5"
    assert (response.status_code, response.location) == (303, f"{DAY}/utdrag")
    assert "§ 5 2016-11-21 kl. 14.00 Inga Stolt" in page.words
    assert file.data == files.read_content(extract.file_version)


def test_an_extract_without_paragraphs_is_refused_on_the_page(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world)
    sign_in(client, world.administrator)

    page = client.post(f"{DAY}/utdrag", data={})

    assert page.status_code == 422
    assert "Välj minst en paragraf." in page.words


def test_another_meetings_extract_and_an_unknown_paragraph_are_not_found(db_session, world, client, sign_in):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.create_attested_minutes(db_session, world, date(2016, 12, 9))
    extract = services.make_extract(db_session, actor=None, meeting=meeting, numbers=[1])
    db_session.flush()
    sign_in(client, world.director)

    assert client.get(f"{DAY}/utdrag/fil/{extract.id}.docx").status_code == 200
    assert client.get(f"/sammantraden/2016-12-09/utdrag/fil/{extract.id}.docx").status_code == 404
    assert client.get(f"{DAY}/utdrag/99").status_code == 404


@pytest.mark.parametrize("role", [Role.CHAIR, Role.REGULAR, Role.AUDITOR, Role.MEMBER])
def test_only_the_office_takes_extracts(db_session, world, client, sign_in, role):
    cycle.create_attested_minutes(db_session, world)
    users = {
        Role.CHAIR: world.chair,
        Role.REGULAR: world.board_users[2],
        Role.AUDITOR: world.auditor,
        Role.MEMBER: world.group_users[0],
    }
    sign_in(client, users[role])

    assert client.get(f"{DAY}/utdrag").status_code == 403
    assert client.get(f"{DAY}/utdrag/5").status_code == 403
    assert client.post(f"{DAY}/utdrag", data={"numbers": ["5"]}).status_code == 403


def test_rule_o5_the_extracts_of_a_draft_are_not_found(db_session, world, client, sign_in):
    cycle.create_frozen_minutes(db_session, world)
    sign_in(client, world.director)

    assert client.get(f"{DAY}/utdrag").status_code == 404
    assert client.get(f"{DAY}/utdrag/5").status_code == 404
