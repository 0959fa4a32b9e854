"""Annexes in Office formats are converted to PDF automatically for on-page reading."""

import pytest
from flask import current_app
from sqlalchemy import select

from app.devtools.seed_files import one_page_pdf
from app.documents.files import services as files
from app.documents.files.models import PdfCopy
from app.documents.kinds import KALLELSE
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.packets.services import build_job
from tests.factories import meetings as make
from tests.factories.people import create_world


@pytest.mark.libreoffice
def test_an_office_file_becomes_pdf_once_unless_its_meeting_is_long_past(db_session, clock):
    world = create_world(db_session)
    meeting = make.create_meeting(db_session, world)
    item = agenda.add_item(db_session, actor=None, meeting=meeting, heading="Underlaget")
    for name, content in (
        ("underlag.docx", files.read_disk_template(KALLELSE)),
        ("rapport.pdf", one_page_pdf("Rapport")),
    ):
        annex_files.add_annex(
            db_session, actor=make.director(world), meeting=meeting, item_id=item.id, filename=name, content=content
        )
    db_session.commit()
    clock.stop("2017-03-27T12:00")
    build_job.convert_next_annex()
    assert count_pdf_copies(db_session) == 0, "its links have expired"

    clock.stop("2017-03-26T12:00")
    for _ in range(2):
        build_job.convert_next_annex()
        assert count_pdf_copies(db_session) == 1


def count_pdf_copies(session):
    copy_count = len(session.scalars(select(PdfCopy)).all())
    session.commit()
    return copy_count


def test_failed_pdf_conversion_is_logged_once(db_session, clock, monkeypatch, caplog):
    world = create_world(db_session)
    meeting = make.create_meeting(db_session, world)
    file = {"filename": "underlag.docx", "content": files.read_disk_template(KALLELSE)}
    annex_files.add_annex(db_session, actor=make.director(world), meeting=meeting, item_id=None, **file)
    make.send_summons(db_session, world, meeting)
    db_session.commit()
    monkeypatch.setitem(current_app.extensions, "state", {})
    monkeypatch.setenv("PATH", "")  # a machine without LibreOffice

    for _ in range(2):
        build_job.convert_next_annex()

    assert count_pdf_copies(db_session) == 0
    assert caplog.text.count("En bilaga kan inte visas") == 1
