"""Uploads that were never sent go when they are removed, and a login's drafts are limited."""

import io

import pytest
from sqlalchemy import func, select

from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.documents.files.services import quota
from app.funding.applications.models import ApplicationFile
from app.funding.applying.services import drafts, submissions
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_chain, audit_log, db
from app.kernel.ops import cleanup
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.records.erasure import services
from app.site.search import wiring as search
from tests.factories import meetings
from tests.integration.records.erasure.conftest import CERTIFICATE, DIAGNOSIS, FILENAME, NAME, TITLE
from tests.support import traces

UPLOAD = {"filename": FILENAME, "content": CERTIFICATE, "title": TITLE}


@pytest.fixture
def applicant(world, client, sign_in):
    return sign_in(client, Role.APPLICANT)


@pytest.fixture
def draft(db_session, applicant):
    return drafts.create_draft(db_session, actor=applicant)


@pytest.mark.both_databases
def test_a_removed_attachment_and_those_of_a_withdrawn_draft_leave_no_trace(db_session, client, applicant, draft):
    draft_args = {"actor": applicant, "application_id": draft.id}
    removed = drafts.add_file(db_session, **draft_args, **UPLOAD)
    drafts.add_file(db_session, **draft_args, filename="Kvarglömt.txt", content=b"Kvarlamnad text")
    audit_chain.seal_new_rows(db_session)

    client.post(f"/ansokningar/{draft.id}/bilagor/{removed.id}/ta-bort")
    db_session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)
    assert "files" in traces.find_traces("Kvarlamnad")

    client.post(f"/ansokningar/{draft.id}/aterta", data={"reason": ""})
    db_session.commit()
    traces.assert_erased("Kvarglömt", "Kvarlamnad")


def test_worker_erases_old_removed_uploads_but_keeps_restorable_annexes(
    db_session, world, director, applicant, draft, clock
):
    attachment = drafts.add_file(db_session, actor=applicant, application_id=draft.id, **UPLOAD)
    attachment.removed_at = attachment.added_at
    old_log = audit_log.Recorder("application")
    old_log(db_session, applicant, draft, "file_removed", f"tog bort bilagan ”{TITLE}”")
    meeting = meetings.create_meeting(db_session, world)
    meeting_args = {"actor": director, "meeting": meeting}
    item = agenda.add_item(db_session, heading="Ett ärende", **meeting_args)
    upload = {"filename": "Kvarglömt.txt", "content": b"Kvarlamnad text"}
    annex = annex_files.add_annex(db_session, item_id=item.id, **meeting_args, **upload).file_version
    db_session.commit()
    while search.read_files():
        pass
    assert "search_passage.text" in traces.find_traces("Kvarlamnad")
    agenda.remove_item(db_session, item_id=item.id, **meeting_args)

    services.erase_unsent_files(db_session)
    db_session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)
    assert files.read_content(annex) == upload["content"]

    clock.move(days=90)
    services.erase_unsent_files(db_session)
    db_session.commit()
    traces.assert_erased("Kvarglömt", "Kvarlamnad")


def test_the_quota_refuses_an_upload_whole_and_a_removal_frees_it(db_session, client, applicant, draft, monkeypatch):
    monkeypatch.setattr(quota, "QUOTA_MEGABYTES", 1)
    other_draft = drafts.create_draft(db_session, actor=applicant)
    draft_args = {"actor": applicant, "application_id": other_draft.id}
    large = drafts.add_file(db_session, **draft_args, filename="Stor.txt", content=b"a" * 700_000)

    def upload():
        uploads = [(io.BytesIO(CERTIFICATE), FILENAME), (io.BytesIO(b"b" * 400_000), "Till.txt")]
        return client.post(f"/ansokningar/{draft.id}/bilagor", data={"file": uploads}).status_code

    assert upload() == 422
    assert db_session.scalar(select(func.count(FileVersion.id))) == 1
    db_session.commit()
    cleanup.run_pending_cleanups()
    assert traces.find_traces(DIAGNOSIS) == set()  # the first of the two was already on the disk

    drafts.remove_file(db_session, file_id=large.id, **draft_args)
    assert upload() == 303
    assert db_session.scalar(select(func.count(ApplicationFile.id))) == 3
    monkeypatch.setattr(quota, "MAX_UPLOADS_A_DAY", 3)
    with pytest.raises(DomainError, match="too_many_uploads"):
        drafts.add_file(db_session, **draft_args, **UPLOAD)


def test_login_is_limited_to_ten_open_drafts_and_twenty_new_a_day(db_session, applicant, director, clock):
    def begin(count, actor=applicant):
        return [drafts.create_draft(db_session, actor=actor) for _ in range(count)]

    for _ in range(2):
        open_drafts = begin(10)
        with pytest.raises(DomainError, match="too_many_drafts"):
            begin(1)
        for draft in open_drafts:
            submissions.withdraw_application(db_session, actor=applicant, application_id=draft.id)
    with pytest.raises(DomainError, match="too_many_new_drafts"):
        begin(1)
    clock.move(days=1)
    assert (len(begin(1)), len(begin(11, director))) == (1, 11)


def test_a_document_that_was_made_for_a_refused_action_leaves_no_trace(db_session):
    def store_and_refuse():
        with db.new_transaction() as session:
            file = {"filename": "Beslut.txt", "media_type": "text/plain", "content": DIAGNOSIS.encode()}
            files.store(session, actor=None, kind="bilaga", title="Beslut", **file)
            raise DomainError("delegation.twice", label="1/2017")

    with pytest.raises(DomainError):
        store_and_refuse()

    assert "files" in traces.find_traces(DIAGNOSIS)
    traces.assert_erased(DIAGNOSIS)
