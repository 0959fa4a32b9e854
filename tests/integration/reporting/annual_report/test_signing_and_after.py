"""From the adopted årsredovisning to the last member's answer."""

from dataclasses import replace
from datetime import date
from io import BytesIO

import pytest

from app.association.accounts import queries as accounts
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register import queries as register
from app.decisions.matters.services import find_matter
from app.documents.sealing import services as sealing
from app.finance.statements.domain.tables import PaperKind
from app.meetings.calendar import queries as calendar
from app.meetings.calendar.domain import DutyKind
from app.records.archive import services as exporting
from app.records.archive.services.papers import list_bundles
from app.reporting.annual_report import notifications, queries, services
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption, audits, dispatch, drafts, signatures
from tests.factories import year_documents as make
from tests.factories.leaving import list_handover_links
from tests.factories.people import PASSWORD
from tests.integration.records.archive.conftest import make_pdfs
from tests.integration.reporting.annual_report.conftest import REPORT
from tests.support.oidc_provider import bind
from tests.support.second_factor import build_signing_credentials

pytestmark = pytest.mark.thorough(reason="done once a year; CI's whole year does it once")

TODAY = date(2017, 2, 15)
BY_AUDITOR = {"auditor": "Bo Ek", "day": TODAY, "file": make.AUDIT}


def as_form_file(upload):
    return BytesIO(upload.content), upload.filename


def test_rule_f22_the_regulars_sign_with_their_function(office, browser_of, db_session, world):
    document = make.create_adopted_report(db_session, world)
    sign = f"{REPORT}/skriv-under"
    assert browser_of(world.board_users[5]).get(sign).status_code == 403  # a substitute
    chair = browser_of(world.chair)
    assert "Underteckna årsredovisning 2016" in chair.get("/oversikt").words
    proof = build_signing_credentials(db_session, world.chair, PASSWORD)
    form = chair.get(sign).form() | proof
    assert "en annan fil" in chair.post(sign, data=form | {"sha256": "0" * 64}).words
    assert chair.post(sign, data=form | {"password": "fel"}).status_code == 422
    assert [link.href for link in list_handover_links(db_session, world.chair, "annual_report")] == [REPORT]
    assert chair.post(sign, data=form).location == chair.post(sign, data=form).location == REPORT
    assert "Underteckna årsredovisning 2016" not in chair.get("/oversikt").words

    assert list_handover_links(db_session, world.chair, "annual_report") == []

    others = [user.person_id for user in world.board_users[1:5]]
    paper = {"person_ids": others[:3], "day": "15 feb 2017", "file": as_form_file(make.SCAN)}
    assert "Bo Almqvist" not in office.get(f"{REPORT}/pa-papper").words
    office.post(f"{REPORT}/pa-papper", data=paper)
    assert "Väntar på underskrift av Mats Lundvall." in office.get(REPORT).words
    office.post(f"{REPORT}/skriver-inte-under", data={"person_id": others[3], "reason": "bortrest"})
    db_session.expire_all()
    assert document.state is DocumentState.SIGNED
    assert {signature.sha256 for signature in document.signatures} == {document.frozen.sha256}
    printed = str(document.final.data)
    assert "'funktion': 'Ordförande'" in printed
    for words in ("på papper", "under: bortrest", "§ 7 den 15"):
        assert words in printed
    assert queries.find_sealed_export(db_session, document).sealed
    assert calendar.find_duty_done(db_session, 2017, DutyKind.ANNUAL_REPORT).done_on == TODAY
    scan = chair.get(f"{REPORT}/filer/{document.signatures[1].paper_id}")
    assert scan.data == make.SCAN.content
    assert chair.get(f"{REPORT}/filer/999").status_code == 404


def test_paper_signatures_and_excuses_are_validated_and_can_be_undone(office, db_session, world, director, refusal):
    document = make.create_adopted_report(db_session, world)
    ids = [user.person_id for user in world.board_users]
    paper = {"person_ids": ids[:1], "day": TODAY, "file": make.SCAN}
    for wrong, code in (
        ({"person_ids": ids[4:6]}, "not_awaited"),
        ({"day": date(2017, 2, 14)}, "day_outside"),
        ({"file": services.Upload("a.txt", b"Bo")}, "not_scan"),
    ):
        assert refusal(signatures.sign_on_paper, document, **paper | wrong) == code
    assert refusal(signatures.excuse_signer, document, person_id=ids[0], reason=" ") == "no_reason"
    for person_id in ids[:4]:
        signatures.excuse_signer(db_session, actor=director, document_id=document.id, person_id=person_id, reason="x")
    assert refusal(signatures.excuse_signer, document, person_id=ids[4], reason="x") == "nobody_signs"
    assert refusal(dispatch.send_document, document, recipients=[]) == "not_final"
    assert refusal(audits.register_audit_report, document, **BY_AUDITOR) == "not_signed"
    assert refusal(dispatch.remove_discharge, document, member_id=1) == "not_audited"
    office.post(f"{REPORT}/underskrifter/{document.signatures[0].id}/ta-bort")
    assert "underskrift av Bo Almqvist och Mats Lundvall" in office.get(REPORT).words
    db_session.expire_all()
    make.sign_on_paper(db_session, world, document, slice(None))
    noted = document.signatures[0].id
    assert refusal(signatures.remove_recorded_signature, document, signature_id=noted) == "signature_stays"


@pytest.mark.both_databases
def test_rule_f25_it_is_sent_audited_and_answered_by_every_member(
    office, browser_of, db_session, world, outbox, refusal
):
    document, send = make.create_signed_report(db_session, world), f"{REPORT}/skicka"
    ids = [member.id for member in world.members]
    form = office.get(send).form()
    assert "Skriv en e-postadress till Älvby kommun" in office.post(send, data=form).words
    assert "Välj minst en mottagare" in office.post(send, data={"message": "Hej"}).words
    addresses = {f"address_m{member_id}": f"Registrator <r{member_id}@medlem.example>" for member_id in ids}
    assert [office.post(send, data=form | addresses).status_code for _ in range(2)] == [303, 303]
    first = [email for email in outbox() if email.heading.startswith("Årsredovisning 2016,")]
    assert len(first) == 6
    assert f"{REPORT}/revisionsberattelse" in first[-1].body

    auditor, hand_in = browser_of(world.auditor), f"{REPORT}/revisionsberattelse"
    assert "Lämna revisionsberättelsen för 2016" in auditor.get("/oversikt").words
    assert browser_of(world.chair).get(hand_in).status_code == 403
    form = auditor.get(hand_in).form() | {"day": "2017-02-15"}
    auditor.post(hand_in, data=form | {"file": as_form_file(make.SCAN)})
    replace_it = f"{hand_in}?ersatter={document.audit_id}"
    for _ in range(2):
        auditor.post(replace_it, data=form | {"file": as_form_file(make.AUDIT)})
    assert "har bytts ut" in auditor.post(replace_it, data=form | {"file": as_form_file(make.SCAN)}).words
    assert "5 medlemmar har inte fått berättelsen" in office.get(REPORT).words
    office.post(send, data=office.get(send).form() | addresses)
    second = [email for email in outbox() if "och revisionsberättelse" in email.heading]
    assert [email.recipient for email in second] == [f"r{member_id}@medlem.example" for member_id in ids]
    assert f"Ange diarienummer {document.case.number}." in second[0].body
    assert second[0].attachments[1]["filename"] == "Revisionsberättelse.pdf"

    answer = {"granted": "yes", "day": "2017-02-15"}
    denied = answer | {"granted": "no"}
    assert "medlemmens skäl" in office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=denied).words
    for _ in range(2):
        whole = denied | {"remark": "Brister i attesten", "file": as_form_file(make.SCAN)}
        office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=whole)
    late = office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=answer)
    assert "ansvarsfrihet inte beviljad den 15 februari 2017" in late.words
    assert late.value("version") == office.get(late.request.path).value("version").split()[0]
    unread = office.post(late.request.path, data={"do": "remove", "version": "1"})
    assert "Åtgärden utfördes inte" in office.get(unread.location).words
    db_session.expire_all()
    waiting = notifications.list_awaited(db_session, TODAY)
    assert [reminder.who for reminder in waiting] == [member.name for member in world.members[1:]]
    assert "har inte fått ert beslut" in waiting[0].build_email(TODAY).email.text
    assert (
        refusal(
            audits.register_audit_report, document, **BY_AUDITOR | {"file": make.SCAN}, replaces_id=document.audit_id
        )
        == "audit_stays"
    )
    for member_id in ids[1:]:
        office.post(f"{REPORT}/ansvarsfrihet/{member_id}", data=answer)
    closed = f"prövat ansvarsfriheten. {world.members[0].name} har inte beviljat den."
    assert closed in auditor.get(REPORT).words
    assert "alla har inte beviljat ansvarsfrihet" in auditor.get("/aret/2016").words
    rows = auditor.get(f"{REPORT}/ansvarsfrihet").words
    assert "Inte beviljad 2017-02-15 Brister i attesten Protokollsutdrag" in rows
    for _ in range(2):
        office.post(f"{REPORT}/ansvarsfrihet/{ids[4]}", data={"do": "remove"})
    assert "Väntar på beslut från Norrsele kommun" in office.get(REPORT).words
    contents = [record.content for record in register.list_records(db_session, document.case_id)]
    assert contents.count("Revisionsberättelse för 2016") == 2
    assert contents.count("Beslut om ansvarsfrihet för 2016") == 1


def test_the_public_reads_it_only_while_it_is_published(office, new_client, db_session, world):
    document, anyone = make.create_signed_report(db_session, world), new_client()
    file = "/arsredovisningar/2016/arsredovisning"
    assert anyone.get(file).status_code == 404
    for _ in range(2):
        office.post(f"{REPORT}/publicera", data={"public": "yes"})
    assert "Årsredovisning 2016" in anyone.get("/arsredovisningar").words
    assert anyone.get(file).data == office.get(f"{REPORT}/dokument.docx").data
    office.post(f"{REPORT}/publicera", data={"public": "no"})
    assert anyone.get(file).status_code == 404
    assert not sealing.may_read(db_session, None, queries.find_sealed_export(db_session, document))


@pytest.mark.both_databases
def test_changed_books_are_flagged_and_correction_repeats_whole_workflow(
    office, browser_of, db_session, world, refusal, outbox
):
    old = make.create_signed_report(db_session, world)
    to = [dispatch.Recipient("Revisorn", "revisor@example.org")]
    dispatch.send_document(db_session, actor=make.office(world), document_id=old.id, recipients=to)
    make.import_books(db_session, world, costs=925_000)
    for path in ("/aret/2016", "/aret/2016/revision", REPORT, f"{REPORT}/text"):
        page_text = office.get(path).words.replace("\u00a0", " ")
        assert "Årets resultat: 100 000 kr i dokumentet, 75 000 kr i dag." in page_text
    assert refusal(drafts.begin_correction, old, reason=" ") == "no_cause"
    form = office.get(f"{REPORT}/ratta").form() | {"reason": "En faktura saknades"}
    for _ in range(2):
        office.post(f"{REPORT}/ratta", data=form)
    assert "Det här är en rättad version" in office.get(REPORT).words
    why = "i § 7 den 15 februari 2017 rättas. Skäl: En faktura saknades."
    assert (outbox()[-1].recipient, why in outbox()[-1].body) == ("revisor@example.org", True)
    for path in (REPORT, "/aret/2016/revision"):
        assert why in browser_of(world.auditor).get(path).words
    db_session.expire_all()
    new = queries.find_document(db_session, PaperKind.ANNUAL, 2016)
    assert calendar.find_duty_done(db_session, 2017, DutyKind.ANNUAL_REPORT) is None
    assert refusal(dispatch.set_published, old, public=True) == "replaced"
    assert refusal(drafts.begin_correction, new, reason="Igen") == "not_adopted"
    assert refusal(drafts.discard_draft, new) == "has_case"

    adoption.freeze_document(db_session, actor=make.office(world), document_id=new.id, confirms_texts=True)
    (matter,) = adoption.list_waiting_matters(db_session)
    assert (why in matter.background, "ersätta" in matter.ruling.clauses[-1]) == (True, True)
    make.decide(db_session, old, label="§ 8")
    make.decide(db_session, new, label="§ 9")
    make.sign_on_paper(db_session, world, new, slice(None))
    assert new.final.data["lage"].endswith("Ersätter den version som fastställdes i § 7 den 15 februari 2017")
    dispatch.send_document(db_session, actor=make.office(world), document_id=new.id, recipients=to)
    assert outbox()[-1].heading.startswith("Rättad årsredovisning 2016")
    assert "i dokumentet" not in office.get("/aret/2016").words
    assert (old.paragraph_label, old.state) == ("§ 7", DocumentState.SIGNED)
    assert [bundle.papers[0].notes[1:] for bundle in list_bundles(db_session, 2017)] == [
        ("Ersatt av en rättad version 2017-02-15",),
        (),
    ]


def create_report_discharged_by(session, world, members):
    document = make.create_signed_report(session, world)
    at = {"actor": make.office(world), "document_id": document.id}
    audits.register_audit_report(session, **at, **BY_AUDITOR)
    for member in members:
        answer = dispatch.DischargeAnswer(TODAY, granted=True, extract=make.SCAN)
        dispatch.record_discharge(session, **at, member_id=member.id, answer=answer)
    return document


def test_rule_f25_a_member_that_joined_later_is_not_waited_for(office, db_session, world, refusal):
    document, late = (create_report_discharged_by(db_session, world, world.members[:-1]), world.members[-1])
    assert refusal(drafts.begin_correction, document, reason="Fel") == "answered"
    dispatch.close_fully_answered_documents(db_session)
    assert document.state is DocumentState.AUDITED
    page = f"/forbundet/medlemmar/{late.id}"
    office.post(page, data=office.get(page).form() | {"joined_on": "2017-01-01"})
    dispatch.close_fully_answered_documents(db_session)
    assert document.state is DocumentState.CLOSED


def test_the_sealed_pdf_is_what_is_sent_published_and_archived(office, new_client, db_session, world, outbox, tmp_path):
    document = create_report_discharged_by(db_session, world, world.members[:1])
    make_pdfs(db_session, list_bundles(db_session, 2017))
    pdf, at = (queries.find_sealed_export(db_session, document).file_version, {"document_id": document.id})
    to = [dispatch.Recipient(member.name, "r@medlem.example", member.id) for member in world.members[:2]]
    dispatch.send_document(db_session, actor=make.office(world), **at, recipients=to)
    office.post(f"{REPORT}/publicera", data={"public": "yes"})
    first, second = [email for email in outbox() if "och revisionsberättelse" in email.heading]
    assert first.attachments[0]["sha256"] == pdf.sha256
    assert ["protokollsutdrag" in email.body for email in (first, second)] == [False, True]
    assert new_client().get("/arsredovisningar/2016/arsredovisning").mimetype == "application/pdf"

    package = exporting.export_package(db_session, year=2017, out=tmp_path).package
    [[record]] = [aggregation.records for aggregation in package.aggregations]
    assert [packaged_file.path.rpartition("/")[2] for packaged_file in record.files] == [
        "arkivexemplar.pdf",
        "original.docx",
        "faststalld.docx",
        "skannad-sida-1.pdf",
        "revisionsberattelse.pdf",
        "ansvarsfrihet-1.pdf",
    ]


def test_rule_f22_verifying_finds_a_signature_of_other_bytes(db_session, world):
    document = make.create_signed_report(db_session, world)
    assert signatures.verify_signatures(db_session)[0].findings == ()
    document.signatures[0].sha256 = "0" * 64
    (finding,) = signatures.verify_signatures(db_session)[0].findings
    assert finding.sentence == "Årsredovisning 2016 har inte den fil som fastställdes."
    document.signatures[0].sha256, document.signatures[0].name = (document.frozen.sha256, "Någon Annan")
    assert "andra underskrifter" in signatures.verify_signatures(db_session)[0].findings[0].sentence


def test_equity_leads_to_the_accounts_whose_sum_it_is(office, db_session, world):
    make.import_books(db_session, world)
    path = "/aret/2016/bokslut/eget-kapital"
    assert path in office.get("/aret/2016/bokslut").text
    assert "1930 Bank 300 000 Summa 300 000" in office.get(path).words.replace("\u00a0", " ")
    for missing in ("/aret/2016/bokslut/annat", "/aret/2017/bokslut/bidrag"):
        assert office.get(missing).status_code == 404


def test_an_unsigned_report_is_corrected_too(db_session, world, director):
    at = {"document_id": make.create_adopted_report(db_session, world).id, "reason": "Fel i not 2"}
    matter = find_matter(db_session, queries.get_document(db_session, at["document_id"]).case_id)
    assert (len(matter.list_effects()), "skapa en rättad version" in matter.remedy) == (1, True)
    correction = drafts.begin_correction(db_session, actor=director, **at)
    assert matter.list_effects() == []
    assert queries.find_document(db_session, PaperKind.ANNUAL, 2016) is correction
    assert notifications.list_awaited(db_session, TODAY) == []


def test_verifying_passes_a_report_that_waits_for_its_signatures(db_session, world):
    make.create_adopted_report(db_session, world)
    assert signatures.verify_signatures(db_session)[0].findings == ()


def test_replacing_audit_report_resets_sent_dates(db_session, world, director):
    document = make.create_signed_report(db_session, world)
    at = {"actor": director, "document_id": document.id}
    audits.register_audit_report(db_session, **BY_AUDITOR, **at)
    to = dispatch.Recipient("Kommunen", "kommun@klubba.example", world.members[0].id)
    dispatch.send_document(db_session, recipients=[to], **at)
    assert [
        discharge.sent_on for discharge in queries.list_discharge_rows(db_session, document.year) if discharge.sent_on
    ]

    other = services.Upload("Ny.pdf", make.one_page_pdf("Avstyrker"))
    audits.register_audit_report(db_session, **BY_AUDITOR | {"file": other}, replaces_id=document.audit_id, **at)

    assert {discharge.sent_on for discharge in queries.list_discharge_rows(db_session, document.year)} == {None}


def test_audit_date_can_change_and_discharge_can_be_removed(db_session, world, director, clock, refusal):
    document = make.create_signed_report(db_session, world)
    at = {"actor": director, "document_id": document.id, "file": make.AUDIT, "auditor": "Bo Ek"}
    audits.register_audit_report(db_session, day=TODAY, **at)
    first, later = document.audit_id, clock.move(days=1).date()

    audits.register_audit_report(db_session, day=later, **at)

    assert (document.audit_id, document.audited_on) == (first, later)
    assert refusal(audits.register_audit_report, document, **BY_AUDITOR | {"auditor": " "}) == "no_auditor"
    assert refusal(audits.register_audit_report, document, **BY_AUDITOR | {"auditor": "Siv Al"}) == "audit_twice"
    assert refusal(audits.remove_audit, document, file_id=first) == "only_audit"
    assert refusal(audits.publish_audit, document, file_id=first) == "not_published"
    assert [(report.auditor, report.published_on) for report in document.audits] == [("Bo Ek", None)]
    member = {"actor": director, "document_id": document.id, "member_id": world.members[0].id}
    dispatch.record_discharge(db_session, answer=dispatch.DischargeAnswer(later, granted=True), **member)
    dispatch.remove_discharge(db_session, **member)
    assert (document.state, document.discharges) == (DocumentState.AUDITED, [])


def test_a_withdrawn_document_is_published_only_from_a_later_page(office, db_session, world):
    document, address = make.create_signed_report(db_session, world), f"{REPORT}/publicera"
    older = office.get(REPORT).form(address)
    for _publish_and_withdraw in range(2):
        office.post(address, data=office.get(REPORT).form(address))

    office.post(address, data=older)

    assert document.published_on is None
    office.post(address, data=office.get(REPORT).form(address))
    assert document.published_on is not None


@pytest.mark.parametrize("signs_on_paper", [False, True])
def test_a_board_that_signs_on_paper_is_neither_asked_nor_reminded(db_session, world, outbox, signs_on_paper):
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), signs_on_paper=signs_on_paper))

    document = make.create_adopted_report(db_session, world)

    asked = [mail for mail in outbox() if (mail.subject_type, mail.subject_id) == (document.__tablename__, document.id)]
    assert (bool(asked), bool(notifications.list_awaited(db_session, document.adopted_on))) == (not signs_on_paper,) * 2


def test_only_signer_is_notified_of_paper_signature(db_session, world, outbox):
    document = make.create_adopted_report(db_session, world)
    signer = accounts.get_person(db_session, queries.list_awaited_signers(db_session, document)[0].person_id)
    before = len(outbox())

    make.sign_on_paper(db_session, world, document, slice(1))

    assert [mail.recipient for mail in outbox()[before:]] == [signer.email]


@pytest.mark.oidc
def test_the_annual_report_is_signed_with_eid(provider, browser_of, db_session, world):
    document, path = make.create_adopted_report(db_session, world), f"{REPORT}/skriv-under"
    bind(db_session, world.chair)
    chair = browser_of(world.chair)

    provider.visit(chair, path, chair.get(path).form())

    assert [signature.how for signature in document.signatures] == ["eid"]


def test_a_corrected_version_is_not_advised_once_a_member_has_answered(db_session, world):
    document = create_report_discharged_by(db_session, world, world.members[:1])

    matter = find_matter(db_session, document.case_id)

    assert matter.path == REPORT
    assert matter.remedy.startswith("Årsredovisningen kan inte ersättas")
