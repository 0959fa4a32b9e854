"""From the adopted årsredovisning to the last member's answer."""

from __future__ import annotations

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.accounts import queries as accounts
from app.association.organisation.models import Seat
from app.association.register import queries as register
from app.documents.sealing import services as sealing
from app.meetings.calendar import queries as calendar
from app.meetings.calendar.domain import DutyKind
from app.reporting.annual_report import notifications, queries, services
from app.reporting.annual_report.domain import DocumentState, PaperKind
from app.reporting.annual_report.services import adopting, audits, sending, signing, writing
from app.site.archive import services as exporting
from app.site.archive.services.papers import list_bundles
from tests.factories import year_documents as make
from tests.factories.people import PASSWORD
from tests.integration.reporting.annual_report.conftest import REPORT
from tests.integration.site.archive.conftest import make_pdfs
from tests.support.oidc_provider import bind
from tests.support.second_factor import strong

TODAY = date(2017, 2, 15)
BY_AUDITOR = {"auditor": "Bo Ek", "day": TODAY, "file": make.AUDIT}


def attached(upload):
    return BytesIO(upload.content), upload.filename


def test_rule_f22_the_regulars_sign_with_their_function(office, browser_of, db_session, world):
    found = make.adopted(db_session, world)
    sign = f"{REPORT}/skriv-under"
    assert browser_of(world.board_users[5]).get(sign).status_code == 403  # a substitute
    chair = browser_of(world.chair)
    assert "Underteckna årsredovisning 2016" in chair.get("/oversikt").words
    proof = strong(db_session, world.chair, PASSWORD)
    form = chair.get(sign).form() | proof
    assert "en annan fil" in chair.post(sign, data=form | {"sha256": "0" * 64}).words
    assert chair.post(sign, data=form | {"password": "fel"}).status_code == 422
    assert chair.post(sign, data=form).location == chair.post(sign, data=form).location == REPORT
    assert "Underteckna årsredovisning 2016" not in chair.get("/oversikt").words

    others = [user.person_id for user in world.board_users[1:5]]
    paper = {"person_ids": others[:3], "day": "15 feb 2017", "file": attached(make.SCAN)}
    assert "Bo Almqvist" not in office.get(f"{REPORT}/pa-papper").words
    office.post(f"{REPORT}/pa-papper", data=paper)
    assert "Väntar på underskrift av Mats Lundvall." in office.get(REPORT).words
    office.post(f"{REPORT}/skriver-inte-under", data={"person_id": others[3], "reason": "bortrest"})
    db_session.expire_all()
    assert found.state is DocumentState.SIGNED
    assert {one.sha256 for one in found.signatures} == {found.frozen.sha256}
    printed = str(found.final.data)
    assert "'funktion': 'Ordförande'" in printed
    for words in ("på papper", "under: bortrest", "§ 7 den 15"):
        assert words in printed
    assert queries.find_sealed_export(db_session, found).sealed
    assert calendar.find_duty_done(db_session, 2017, DutyKind.ANNUAL_REPORT).done_on == TODAY
    scan = chair.get(f"{REPORT}/filer/{found.signatures[1].paper_id}")
    assert scan.data == make.SCAN.content
    assert chair.get(f"{REPORT}/filer/999").status_code == 404


def test_rule_f22_a_term_that_has_ended_blocks_nothing(db_session, world, clock):
    found = make.adopted(db_session, world)
    make.on_paper(db_session, world, found, slice(4))
    signing.finish_after_ended_terms(db_session)
    assert [one.who for one in notifications.list_awaited(db_session, TODAY)] == ["Mats Lundvall"]
    last = db_session.scalars(select(Seat).filter_by(person_id=world.board_users[4].person_id))
    last.one().valid_to = TODAY
    clock.move(days=1)
    signing.finish_after_ended_terms(db_session)
    assert (found.state, found.signed_on) == (DocumentState.SIGNED, TODAY)
    gone = found.final.data["underskrifter"][-1]
    assert gone["namn"] == "Mats Lundvall"
    assert gone["undertecknat"] == "Skriver inte under: uppdraget har upphört"


def test_what_the_office_notes_is_checked_and_can_be_taken_back(
    office, db_session, world, director, refusal
):
    found = make.adopted(db_session, world)
    ids = [user.person_id for user in world.board_users]
    paper = {"person_ids": ids[:1], "day": TODAY, "file": make.SCAN}
    for wrong, code in (
        ({"person_ids": ids[4:6]}, "not_awaited"),
        ({"day": date(2017, 2, 14)}, "day_outside"),
        ({"file": services.Upload("a.txt", b"Bo")}, "not_scan"),
    ):
        assert refusal(signing.sign_on_paper, found, **paper | wrong) == code
    assert refusal(signing.excuse_signer, found, person_id=ids[0], reason=" ") == "no_reason"
    for one in ids[:4]:
        signing.excuse_signer(
            db_session, actor=director, document_id=found.id, person_id=one, reason="x"
        )
    assert refusal(signing.excuse_signer, found, person_id=ids[4], reason="x") == "nobody_signs"
    assert refusal(sending.send_document, found, recipients=[]) == "not_final"
    assert refusal(audits.register_audit_report, found, **BY_AUDITOR) == "not_signed"
    assert refusal(sending.remove_discharge, found, member_id=1) == "not_audited"
    office.post(f"{REPORT}/underskrifter/{found.signatures[0].id}/ta-bort")
    assert "underskrift av Bo Almqvist och Mats Lundvall" in office.get(REPORT).words
    db_session.expire_all()
    make.on_paper(db_session, world, found, slice(None))
    noted = found.signatures[0].id
    assert (
        refusal(signing.remove_recorded_signature, found, signature_id=noted) == "signature_stays"
    )


@pytest.mark.both_databases
def test_rule_f25_it_is_sent_audited_and_answered_by_every_member(
    office, browser_of, db_session, world, outbox, refusal
):
    found, send = make.signed(db_session, world), f"{REPORT}/skicka"
    ids = [one.id for one in world.members]
    form = office.get(send).form()
    assert "Skriv en e-postadress till Älvby kommun" in office.post(send, data=form).words
    assert "Välj minst en mottagare" in office.post(send, data={"message": "Hej"}).words
    form |= {f"address_m{one}": f"Registrator <r{one}@medlem.example>" for one in ids}
    assert office.post(send, data=form).status_code == office.post(send, data=form).status_code
    first = [one for one in outbox() if one.heading.startswith("Årsredovisning 2016,")]
    assert len(first) == 6
    assert f"{REPORT}/revisionsberattelse" in first[-1].body

    auditor, hand_in = browser_of(world.auditor), f"{REPORT}/revisionsberattelse"
    assert "Lämna revisionsberättelsen för 2016" in auditor.get("/oversikt").words
    assert browser_of(world.chair).get(hand_in).status_code == 403
    form = auditor.get(hand_in).form() | {"day": "2017-02-15"}
    auditor.post(hand_in, data=form | {"file": attached(make.SCAN)})
    replace_it = f"{hand_in}?ersatter={found.audit_id}"
    for _ in range(2):
        auditor.post(replace_it, data=form | {"file": attached(make.AUDIT)})
    assert (
        "har bytts ut" in auditor.post(replace_it, data=form | {"file": attached(make.SCAN)}).words
    )
    assert "5 medlemmar har inte fått berättelsen" in office.get(REPORT).words
    office.post(send, data=office.get(send).form())
    second = [one for one in outbox() if "och revisionsberättelse" in one.heading]
    assert [one.recipient for one in second] == [f"r{one}@medlem.example" for one in ids]
    assert f"Ange diarienummer {found.case.number}." in second[0].body
    assert second[0].attachments[1]["filename"] == "Revisionsberättelse.pdf"

    answer = {"granted": "yes", "day": "2017-02-15"}
    denied = answer | {"granted": "no"}
    assert "medlemmens skäl" in office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=denied).words
    for _ in range(2):
        whole = denied | {"remark": "Brister i attesten", "file": attached(make.SCAN)}
        office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=whole)
    late = office.post(f"{REPORT}/ansvarsfrihet/{ids[0]}", data=answer)
    assert "ansvarsfrihet inte beviljad den 15 februari 2017" in late.words
    assert late.value("version") == office.get(late.request.path).value("version").split()[0]
    unread = office.post(late.request.path, data={"do": "remove", "version": "1"})
    assert "Åtgärden utfördes inte" in office.get(unread.location).words
    db_session.expire_all()
    waiting = notifications.list_awaited(db_session, TODAY)
    assert [one.who for one in waiting] == [one.name for one in world.members[1:]]
    assert "har inte fått ert beslut" in waiting[0].letter(TODAY).email.text
    assert (
        refusal(
            audits.register_audit_report,
            found,
            **BY_AUDITOR | {"file": make.SCAN},
            replaces_id=found.audit_id,
        )
        == "audit_stays"
    )
    for one in ids[1:]:
        office.post(f"{REPORT}/ansvarsfrihet/{one}", data=answer)
    closed = f"prövat ansvarsfriheten. {world.members[0].name} har inte beviljat den."
    assert closed in auditor.get(REPORT).words
    assert "alla har inte beviljat ansvarsfrihet" in auditor.get("/aret/2016").words
    rows = auditor.get(f"{REPORT}/ansvarsfrihet").words
    assert "Inte beviljad 2017-02-15 Brister i attesten Protokollsutdrag" in rows
    for _ in range(2):
        office.post(f"{REPORT}/ansvarsfrihet/{ids[4]}", data={"do": "remove"})
    assert "Väntar på beslut från Norrsele kommun" in office.get(REPORT).words
    contents = [one.content for one in register.list_records(db_session, found.case_id)]
    assert contents.count("Revisionsberättelse för 2016") == 2
    assert contents.count("Beslut om ansvarsfrihet för 2016") == 1


def test_the_public_reads_it_only_while_it_is_published(office, new_client, db_session, world):
    found, anyone = make.signed(db_session, world), new_client()
    file = "/arsredovisningar/2016/arsredovisning"
    assert anyone.get(file).status_code == 404
    for _ in range(2):
        office.post(f"{REPORT}/publicera", data={"public": "yes"})
    assert "Årsredovisning 2016" in anyone.get("/arsredovisningar").words
    assert anyone.get(file).data == office.get(f"{REPORT}/dokument.docx").data
    office.post(f"{REPORT}/publicera", data={"public": "no"})
    assert anyone.get(file).status_code == 404
    assert not sealing.may_read(db_session, None, queries.find_sealed_export(db_session, found))


@pytest.mark.both_databases
def test_books_that_change_are_told_of_and_a_corrected_version_takes_the_whole_way_again(
    office, browser_of, db_session, world, refusal, outbox
):
    old = make.signed(db_session, world)
    to = [sending.Recipient("Revisorn", "revisor@example.org")]
    sending.send_document(db_session, actor=make.office(world), document_id=old.id, recipients=to)
    make.book(db_session, world, costs=925_000)
    for path in ("/aret/2016", "/aret/2016/revision", REPORT, f"{REPORT}/text"):
        told = office.get(path).words.replace("\u00a0", " ")
        assert "Årets resultat: 100 000 kr i dokumentet, 75 000 kr i dag." in told
    assert refusal(writing.begin_correction, old, reason=" ") == "no_cause"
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
    assert refusal(sending.set_published, old, public=True) == "replaced"
    assert refusal(writing.begin_correction, new, reason="Igen") == "not_adopted"
    assert refusal(writing.discard_draft, new) == "has_case"

    adopting.freeze_document(db_session, actor=make.office(world), document_id=new.id)
    (matter,) = adopting.list_waiting_matters(db_session)
    assert (why in matter.background, "ersätta" in matter.ruling.clauses[-1]) == (True, True)
    make.decide(db_session, old, label="§ 8")
    make.decide(db_session, new, label="§ 9")
    make.on_paper(db_session, world, new, slice(None))
    assert new.final.data["lage"].endswith(
        "Ersätter den version som fastställdes i § 7 den 15 februari 2017"
    )
    sending.send_document(db_session, actor=make.office(world), document_id=new.id, recipients=to)
    assert outbox()[-1].heading.startswith("Rättad årsredovisning 2016")
    assert "i dokumentet" not in office.get("/aret/2016").words
    assert (old.paragraph_label, old.state) == ("§ 7", DocumentState.SIGNED)
    assert [one.papers[0].notes[1:] for one in list_bundles(db_session, 2017)] == [
        ("Ersatt av en rättad version 2017-02-15",),
        (),
    ]


def answered(session, world, members):
    found = make.signed(session, world)
    at = {"actor": make.office(world), "document_id": found.id}
    audits.register_audit_report(session, **at, **BY_AUDITOR)
    for one in members:
        answer = sending.DischargeAnswer(TODAY, granted=True, extract=make.SCAN)
        sending.record_discharge(session, **at, member_id=one.id, answer=answer)
    return found


def test_rule_f25_a_member_that_joined_later_is_not_waited_for(office, db_session, world, refusal):
    found, late = answered(db_session, world, world.members[:-1]), world.members[-1]
    assert refusal(writing.begin_correction, found, reason="Fel") == "answered"
    sending.close_fully_answered_documents(db_session)
    assert found.state is DocumentState.AUDITED
    page = f"/forbundet/medlemmar/{late.id}"
    office.post(page, data=office.get(page).form() | {"joined_on": "2017-01-01"})
    sending.close_fully_answered_documents(db_session)
    assert found.state is DocumentState.CLOSED


def test_the_sealed_pdf_is_what_is_sent_published_and_archived(
    office, new_client, db_session, world, outbox, tmp_path
):
    found = answered(db_session, world, world.members[:1])
    make_pdfs(db_session, list_bundles(db_session, 2017))
    pdf, at = queries.find_sealed_export(db_session, found).file_version, {"document_id": found.id}
    to = [sending.Recipient(one.name, "r@medlem.example", one.id) for one in world.members[:2]]
    sending.send_document(db_session, actor=make.office(world), **at, recipients=to)
    office.post(f"{REPORT}/publicera", data={"public": "yes"})
    first, second = [one for one in outbox() if "och revisionsberättelse" in one.heading]
    assert first.attachments[0]["sha256"] == pdf.sha256
    assert ["protokollsutdrag" in one.body for one in (first, second)] == [False, True]
    assert new_client().get("/arsredovisningar/2016/arsredovisning").mimetype == "application/pdf"

    package = exporting.export_package(db_session, year=2017, out=tmp_path).package
    assert [one.path.rpartition("/")[2] for one in package.files] == [
        "arkivexemplar.pdf",
        "original.docx",
        "faststalld.docx",
        "skannad-sida-1.pdf",
        "revisionsberattelse.pdf",
        "ansvarsfrihet-1.pdf",
    ]


def test_rule_f22_verifying_finds_a_signature_of_other_bytes(db_session, world):
    found = make.signed(db_session, world)
    assert signing.verify_signatures(db_session)[0].findings == ()
    found.signatures[0].sha256 = "0" * 64
    (finding,) = signing.verify_signatures(db_session)[0].findings
    assert finding.sentence == "Årsredovisning 2016 har inte den fil som fastställdes."
    found.signatures[0].sha256, found.signatures[0].name = found.frozen.sha256, "Någon Annan"
    assert "andra underskrifter" in signing.verify_signatures(db_session)[0].findings[0].sentence


def test_equity_leads_to_the_accounts_whose_sum_it_is(office, db_session, world):
    make.book(db_session, world)
    path = "/aret/2016/bokslut/eget-kapital"
    assert path in office.get("/aret/2016/bokslut").text
    assert "1930 Bank 300 000 Summa 300 000" in office.get(path).words.replace("\u00a0", " ")
    for missing in ("/aret/2016/bokslut/annat", "/aret/2017/bokslut/bidrag"):
        assert office.get(missing).status_code == 404


def test_an_unsigned_report_is_corrected_too(db_session, world, director):
    at = {"document_id": make.adopted(db_session, world).id, "reason": "Fel i not 2"}
    made = writing.begin_correction(db_session, actor=director, **at)
    assert queries.find_document(db_session, PaperKind.ANNUAL, 2016) is made
    assert notifications.list_awaited(db_session, TODAY) == []


def test_verifying_passes_a_report_that_waits_for_its_signatures(db_session, world):
    make.adopted(db_session, world)
    assert signing.verify_signatures(db_session)[0].findings == ()


def test_members_who_got_an_audit_that_is_exchanged_have_not_got_the_new_one(
    db_session, world, director
):
    found = make.signed(db_session, world)
    at = {"actor": director, "document_id": found.id}
    audits.register_audit_report(db_session, **BY_AUDITOR, **at)
    to = sending.Recipient("Kommunen", "kommun@klubba.example", world.members[0].id)
    sending.send_document(db_session, recipients=[to], **at)
    assert [
        one.sent_on for one in queries.list_discharge_rows(db_session, found.year) if one.sent_on
    ]

    other = services.Upload("Ny.pdf", make.one_page_pdf("Avstyrker"))
    audits.register_audit_report(
        db_session, **BY_AUDITOR | {"file": other}, replaces_id=found.audit_id, **at
    )

    assert {one.sent_on for one in queries.list_discharge_rows(db_session, found.year)} == {None}


def test_the_audit_gets_another_day_and_an_early_answer_is_taken_back(
    db_session, world, director, clock
):
    found = make.signed(db_session, world)
    at = {"actor": director, "document_id": found.id, "file": make.AUDIT, "auditor": "Bo Ek"}
    audits.register_audit_report(db_session, day=TODAY, **at)
    first, later = found.audit_id, clock.move(days=1).date()

    audits.register_audit_report(db_session, day=later, **at)

    assert (found.audit_id, found.audited_on) == (first, later)
    member = {"actor": director, "document_id": found.id, "member_id": world.members[0].id}
    sending.record_discharge(
        db_session, answer=sending.DischargeAnswer(later, granted=True), **member
    )
    sending.remove_discharge(db_session, **member)
    assert (found.state, found.discharges) == (DocumentState.AUDITED, [])


def test_what_somebody_finished_while_the_worker_looked_is_not_finished_again(
    db_session, world, monkeypatch
):
    found = make.signed(db_session, world)
    final = found.final_id
    monkeypatch.setattr(
        queries, "list_documents_in_state", lambda *_: [found]
    )  # as it was read a moment ago

    signing.finish_after_ended_terms(db_session)

    assert (found.state, found.final_id) == (DocumentState.SIGNED, final)


def test_a_withdrawn_document_is_published_only_from_a_later_page(office, db_session, world):
    found, address = make.signed(db_session, world), f"{REPORT}/publicera"
    older = office.get(REPORT).form(address)
    for _publish_and_withdraw in range(2):
        office.post(address, data=office.get(REPORT).form(address))

    office.post(address, data=older)

    assert found.published_on is None
    office.post(address, data=office.get(REPORT).form(address))
    assert found.published_on is not None


def test_only_the_signer_is_told_of_a_signature_on_paper(db_session, world, outbox):
    document = make.adopted(db_session, world)
    signer = accounts.person(
        db_session, queries.list_awaited_signers(db_session, document)[0].person_id
    )
    before = len(outbox())

    make.on_paper(db_session, world, document, slice(1))

    assert [mail.recipient for mail in outbox()[before:]] == [signer.email]


@pytest.mark.oidc
def test_the_annual_report_is_signed_with_eid(provider, browser_of, db_session, world):
    document, path = make.adopted(db_session, world), f"{REPORT}/skriv-under"
    bind(db_session, world.chair)
    chair = browser_of(world.chair)

    provider.visit(chair, path, chair.get(path).form())

    assert [signature.how for signature in document.signatures] == ["eid"]
