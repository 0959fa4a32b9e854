"""A file that is added to a § is an annex of the minutes, until they are locked."""

import json
from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain.findings import Verdict
from app.documents.files import services as files
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.services.paragraphs import added_files, paragraph_edits
from tests.factories import cycle, immediately
from tests.factories.meetings import PDF
from tests.integration.meetings.minutes.test_exchange import round_trip

WRITE = "/sammantraden/2016-11-18/protokoll/skriv"


def upload(client, place, name="Presentation.pdf", content=PDF, **values):
    url = f"{WRITE}/{place}/fil"
    return client.post(url, data=client.get(url).form(url) | {"file": (BytesIO(content), name)} | values)


def list_annexes(session):
    session.expire_all()
    return [(annex.number, annex.title) for annex in session.scalars(select(Annex).order_by(Annex.number))]


@pytest.mark.both_databases
def test_the_file_takes_the_next_number_once_and_only_it_can_be_removed(office, opened, db_session):
    before, version = list_annexes(db_session), opened.facts.at(5).version
    number = before[-1][0] + 1

    assert [upload(office, 5).status_code for _ in range(2)] == [303, 303]

    assert list_annexes(db_session) == [*before, (number, "Presentation")]
    assert opened.facts.at(5).version == version  # so a colleague's typing meets no conflict
    assert office.get(f"/sammantraden/2016-11-18/bilaga/{number}").data == PDF
    sent, *_, added = opened.facts.at(5).annexes
    for annex in (sent, added, added):
        assert office.post(f"{WRITE}/5/fil/{annex.id}/ta-bort").status_code == 303
    assert list_annexes(db_session) == before


def test_a_refused_file_keeps_the_title(office, db_session):
    before = list_annexes(db_session)

    refused = upload(office, 5, content=b"MZ", title="Reservation")

    assert (refused.status_code, refused.value("title"), list_annexes(db_session)) == (422, "Reservation", before)


def test_a_new_paragraphs_file_is_printed_locked_registered_and_exported(app, shared_database, db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    about = {"actor": cycle.office(world), "meeting": meeting}
    paragraph = paragraph_edits.add_paragraph(db_session, heading="Besök", **about)
    at = about | {"paragraph_id": paragraph.id}
    paragraph_edits.save_paragraph(db_session, version=1, heading="Besök", clauses=["tacka"], confirmed=True, **at)
    annex = added_files.add_file(db_session, filename="a.pdf", content=PDF, title="Bildspel", **at)
    with pytest.raises(DomainError, match="has_files"):
        paragraph_edits.remove_paragraph(db_session, **at)

    version = cycle.freeze_and_sign(db_session, world, meeting)

    body = docx.Document(BytesIO(files.read_content(version.file_version))).element.body
    printed = "".join(body.xpath("//w:t/text()"))
    assert printed.count(f"Bilaga {annex.number}, Bildspel") == 1
    assert printed.rindex("Besök") < printed.index("Bildspel")
    with pytest.raises(DomainError, match="not_open"):
        added_files.add_file(db_session, filename="b.pdf", content=PDF + b" ", **at)
    with pytest.raises(DomainError, match="not_open"):
        added_files.remove_file(db_session, annex_id=annex.id, **at)
    record = db_session.scalars(select(Record).where(Record.content.startswith("Bilaga"))).one()
    assert (record.case_id, record.files[0].file_version_id) == (meeting.case_id, annex.file_version_id)
    position = paragraph.position
    exported, again = map(json.loads, round_trip(app, db_session, shared_database))
    assert (exported["annexes"][-1]["paragraph"], again) == (position, exported)


def test_rule_o3_a_secret_files_title_is_reviewed_before_publishing(db_session, world, as_user):
    meeting, provision = cycle.create_closed_meeting(db_session, world), "39 kap. 2 § OSL"
    paragraph_id = cycle.load_minutes_facts(db_session, meeting).at(5).id
    at = {"actor": cycle.office(world), "meeting": meeting, "paragraph_id": paragraph_id}
    added_files.add_file(db_session, filename="a.pdf", content=PDF, title="Bildspel", **at)
    annex = added_files.add_file(
        db_session, filename="b.pdf", content=PDF + b" ", title="Om Bertil Järvsson", secrecy=provision, **at
    )
    cycle.freeze_and_sign(db_session, world, meeting)

    (finding,) = publishing.load_masking_review(db_session, meeting.id).left
    publishing.decide_finding(
        db_session,
        actor=cycle.office(world),
        meeting_id=meeting.id,
        key=finding.key,
        verdict=Verdict.MASK,
        provision=finding.provision,
    )

    public = json.dumps(publishing.load_masking_review(db_session, meeting.id).masked, ensure_ascii=False)
    assert f"Bilaga {annex.number}, [maskat: sekretess, {provision}]" in public
    assert ("Bildspel" in public, "Järvsson" in public) == (True, False)
    page = as_user(world.director).get(f"/sammantraden/2016-11-18/bilaga/{annex.number}/las")
    assert provision in page.words.replace("\xa0", " ")


def test_rule_imm_a_paragraph_that_is_attested_by_itself_takes_no_file(db_session, world):
    immediately.create_attested_paragraph(db_session, world)
    version = db_session.scalars(select(MinutesVersion)).one()
    at = {"meeting": db_session.get(Meeting, version.meeting_id), "paragraph_id": version.paragraph_id}

    with pytest.raises(DomainError, match=r"immediate\.attested"):
        added_files.add_file(db_session, actor=None, filename="a.pdf", content=PDF, **at)
