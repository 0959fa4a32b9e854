"""A signed paper is compared with the locked text before it is accepted (ADR 80)."""

import sqlite3
from io import BytesIO

import pytest
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.pdf import to_pdf
from app.documents.pdf.word_text import read_paragraphs
from app.documents.signed_papers import services as signed_papers
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.models import PaperCheck
from app.documents.signed_papers.services import check_scan
from app.meetings.minutes.models import Attestation
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle
from tests.integration.meetings.signing.test_paper import DAY, PDF
from tests.support import scans

PAGE = f"{DAY}/justering"


def upload(office, content, **more):
    form = office.get(PAGE).form(f"{PAGE}/papper") | {"papper-file": (BytesIO(content), "papper.pdf"), "do": "alla"}
    return office.post(f"{PAGE}/papper", data=form | more, content_type="multipart/form-data")


def read_claim(session, version):
    paragraphs = read_paragraphs(files.read_content(find_attested_document(session, version.id)))
    return next(text for text in paragraphs if "låst version" in text).replace("\xa0", " ")


@pytest.mark.libreoffice
def test_rule_att_another_wording_is_shown_and_needs_a_confirmation_of_that_file(db_session, world, as_user):
    _, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    edited = to_pdf(scans.edit(files.read_content(version.file_version), {">godkänna ": ">avvisa "}), suffix=".docx")

    refused = upload(office, edited)
    [key] = refused.tree.xpath("//input[@name='accepts_differences']/@value")
    another_file = upload(office, edited + b"\n", accepts_differences=key)

    assert (refused.status_code, another_file.status_code) == (422, 422)
    assert refused.tree.xpath("//td//strong/text()") == ["godkänna", "avvisa"]
    assert db_session.scalars(select(Attestation)).all() == []

    assert upload(office, edited, accepts_differences=key).status_code == 303

    check = db_session.scalars(select(PaperCheck)).one()
    assert (check.outcome, len(check.paragraphs)) == (Outcome.DIFFERS, 1)
    sentence = f"i § {check.paragraphs[0]}. {world.administrator.person.name} har läst dem"
    assert sentence in read_claim(db_session, version)
    assert sentence in office.get(PAGE).words


@pytest.mark.libreoffice
def test_the_locked_text_is_accepted_at_once_and_a_replacement_is_compared_too(db_session, world, as_user):
    _, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    locked = files.read_content(version.file_version)
    code = files.find_code(version.file_version)
    assert office.get(PAGE).tree.xpath("//ol//strong/text()") == [code]

    assert upload(office, to_pdf(locked, suffix=".docx")).status_code == 303

    claim = read_claim(db_session, version)
    assert claim == (
        f"Det här är låst version 1, kontrollkod {code}. Det undertecknade papperet är originalet. "
        "Justeringen var planerad till den 28 november 2016 och blev klar den 21 november 2016."
    ).replace("\xa0", " ")
    assert "fann ingen skillnad i dem" in office.get(PAGE).words
    path = f"{PAGE}/underskrift/{world.chair.person_id}/byt"
    edited = to_pdf(scans.edit(locked, {">godkänna ": ">inte godkänna "}), suffix=".docx")
    form = office.get(path).form() | {"file": (BytesIO(edited), "ny.pdf"), "reason": "Skarpare"}
    refused = office.post(path, data=form, content_type="multipart/form-data")
    assert refused.tree.xpath("//td//strong/text()") == ["[inget]", "inte"]

    [key] = refused.tree.xpath("//input[@name='accepts_differences']/@value")
    form |= {"file": (BytesIO(edited), "ny.pdf"), "accepts_differences": key}
    assert office.post(path, data=form, content_type="multipart/form-data").status_code == 303
    assert "Klubba fann skillnader" in office.get(PAGE).words
    assert read_claim(db_session, version) == claim


@pytest.mark.sqlite_only
def test_an_unreadable_scan_is_accepted_without_a_claim_and_others_can_write_meanwhile(
    db_session, world, as_user, monkeypatch
):
    _, version = cycle.create_frozen_minutes(db_session, world)
    database = db_session.get_bind().url.database

    def check_while_another_writes(*args, **options):
        other = sqlite3.connect(database, timeout=0)
        other.execute("BEGIN IMMEDIATE")
        other.close()
        return check_scan(*args, **options)

    monkeypatch.setattr(signed_papers, "check_scan", check_while_another_writes)

    assert upload(as_user(world.administrator), PDF).status_code == 303

    assert db_session.scalars(select(PaperCheck.outcome)).all() == [Outcome.NOT_COMPARED]
    assert "jämfört" not in read_claim(db_session, version)
    assert "Klubba har inte jämfört papperet med den låsta texten." in as_user(world.administrator).get(PAGE).words
