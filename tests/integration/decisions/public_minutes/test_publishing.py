"""From attested minutes to what the public reads (rules GDPR, O3, O5)."""

import zipfile
from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.register import queries as register_queries
from app.association.register.domain.records import Confidentiality, RecordDirection
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.decisions.public_minutes import queries, services
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.decisions.public_minutes.models import Masking
from app.documents.files import services as files
from app.kernel.core.errors import DomainError
from app.kernel.database.audit_log import AuditEntry
from tests.factories import cycle
from tests.integration.decisions.public_minutes.minutes import PLACE, SECRET, SENSITIVE_TEXT, catch_error, decide

PROVISION = "26 kap. 1 § OSL"


def test_rule_o5_minutes_are_published_only_when_everybody_has_signed(db_session, world, office, minutes):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)

    assert catch_error(services.load_masking_review, db_session, meeting.id) == ("disclosure.not_attested", None)


def test_rule_gdpr_everything_that_may_be_private_waits_for_a_person(db_session, office, minutes):
    meeting = minutes(SENSITIVE_TEXT)
    review = services.load_masking_review(db_session, meeting.id)

    assert [(finding.kind, finding.text) for finding in review.left] == [
        (Kind.PERSONAL_NUMBER, SECRET),
        (Kind.TELEPHONE, "070-123 45 67"),
        (Kind.EMAIL, "anna.persson@post.example"),
    ]
    assert {finding.where for finding in review.left} == {"§ 5, Bakgrund"}


def test_rule_gdpr_nothing_is_published_while_anything_is_undecided(db_session, office, minutes, publish):
    meeting = minutes(SENSITIVE_TEXT)

    with pytest.raises(DomainError) as refused:
        publish(meeting)

    assert refused.value.code == "disclosure.undecided"
    assert "personnummer i § 5, Bakgrund" in str(refused.value.details["left"])
    assert queries.list_all_versions(db_session) == []


def test_rule_gdpr_leaving_a_finding_visible_needs_a_reason(db_session, office, minutes):
    meeting = minutes(SENSITIVE_TEXT)

    def act(kind, verdict, **words):
        return catch_error(decide, db_session, office, meeting, kind, verdict, **words)

    assert act(Kind.PERSONAL_NUMBER, Verdict.STAND) == ("disclosure.no_other_number", "reason")
    assert act(Kind.TELEPHONE, Verdict.STAND) == ("disclosure.no_reason", "reason")
    assert act(Kind.TELEPHONE, Verdict.STAND, reason="Numret 070-123 45 67 är känt") == (
        "disclosure.holds_masked",
        "reason",
    )
    assert act(Kind.EMAIL, Verdict.STAND, reason=f"Hör till {SECRET}") == ("disclosure.holds_number", "reason")
    decide(db_session, office, meeting, Kind.TELEPHONE, Verdict.STAND, reason="Kansliets eget nummer")
    assert len(services.load_masking_review(db_session, meeting.id).left) == 2


def test_rule_gdpr_what_only_looks_like_a_personnummer_may_be_published_and_is_logged(
    db_session, office, minutes, publish
):
    meeting = minutes("Serienumret är 811228-9874.")

    decide(db_session, office, meeting, Kind.PERSONAL_NUMBER, Verdict.STAND, reason="Det är ett serienummer")
    version = publish(meeting)

    assert "811228-9874" in str(version.data)
    assert [verification.findings for verification in services.verify_published(db_session)] == [()]
    sentences = [entry.sentence for entry in db_session.scalars(select(AuditEntry))]
    assert [sentence for sentence in sentences if "lät ett personnummer stå kvar i § 5, Bakgrund" in sentence]


def test_rule_gdpr_no_masked_word_is_left_in_what_is_published_nor_in_the_log(
    db_session, office, minutes, publish, decide_all
):
    meeting = minutes(SENSITIVE_TEXT)
    decide_all(meeting)
    services.mask_by_hand(
        db_session,
        actor=office,
        meeting_id=meeting.id,
        place=PLACE,
        part="bakgrund",
        text="Strandvägen 4",
        kind=Kind.PERSONAL_DATA,
        reason="Hemadress",
    )
    version = publish(meeting)

    secret = [SECRET, "070-123 45 67", "anna.persson@post.example", "Strandvägen"]
    word = files.read_content(version.word)
    with zipfile.ZipFile(BytesIO(word)) as package:
        parts = "".join(package.read(name).decode("utf-8", "replace") for name in package.namelist())
    log = "".join(f"{row.sentence} {row.details}" for row in db_session.scalars(select(AuditEntry)).all())
    rows = "".join(
        f"{row.key} {row.path} {row.reason} {row.provision}" for row in db_session.scalars(select(Masking)).all()
    )
    for text in (str(version.data), parts, log, rows):
        assert not [word for word in secret if word in text]
    assert "[maskat: personnummer]" in str(version.data)
    assert "[maskat: personuppgift]" in parts
    assert "maskade ett personnummer i § 5, Bakgrund inför publiceringen" in log


def test_rule_gdpr_the_word_file_says_its_title_and_language_and_nothing_else(db_session, minutes, publish):
    version = publish(minutes("Ingenting."))

    with zipfile.ZipFile(BytesIO(files.read_content(version.word))) as package:
        names = package.namelist()
        core = package.read("docProps/core.xml").decode()
        app = package.read("docProps/app.xml").decode()
        text = package.read("word/document.xml").decode()
        settings = package.read("word/settings.xml").decode()
        dates = {entry.date_time for entry in package.infolist()}
    assert core.endswith(
        "<dc:title>Protokoll 2016-11-18, §§ 1–8</dc:title><dc:language>sv-SE</dc:language></cp:coreProperties>"
    )
    assert app.endswith('extended-properties"/>')
    assert not [name for name in names if "custom" in name or "comment" in name or "people" in name]
    assert not [sign for sign in ("rsid", "w:ins ", "w:del ", "w:comment") if sign in text + settings]
    assert dates == {(1980, 1, 1, 0, 0, 0)}


def test_rule_gdpr_signatures_are_replaced_by_a_text_line(db_session, minutes, publish):
    data = publish(minutes("Ingenting.")).data

    assert not {"underskrifter", "signatarer", "anslag", "deltagande"} & set(data)
    assert set(data["forbund"]) == {"namn"}
    assert [line.split(",", 1)[1] for line in data["justerat"]] == [
        " ordförande, den 21 november 2016.",
        " sekreterare, den 21 november 2016.",
        " justerare, den 21 november 2016.",
    ]


def test_rule_o3_a_paragraph_behind_closed_doors_is_masked_as_a_whole_or_tried(db_session, office, minutes, publish):
    meeting = minutes("Ärendet rör en enskild.", doors=True)
    (finding,) = services.load_masking_review(db_session, meeting.id).left
    assert finding.grounds == ("Ärendet behandlades inom stängda dörrar.",)

    def act(verdict, **words):
        return catch_error(decide, db_session, office, meeting, Kind.CONFIDENTIALITY, verdict, **words)

    assert act(Verdict.MASK) == ("disclosure.no_provision", "provision")
    assert act(Verdict.STAND) == ("disclosure.no_trial", "reason")
    decide(db_session, office, meeting, Kind.CONFIDENTIALITY, Verdict.MASK, provision=PROVISION)
    paragraph = publish(meeting).data["paragrafer"][PLACE]
    assert paragraph["rubrik"] == f"[maskat: sekretess, {PROVISION}]"
    assert paragraph["bakgrund"] == [{"stycke": f"[maskat: sekretess, {PROVISION}]"}]
    assert (paragraph["nummer"], paragraph["beslut"], paragraph["narvaro"]) == ("§ 5", [], [])


def test_rule_o3_a_mark_in_the_register_asks_and_a_new_one_asks_again(db_session, office, minutes, publish):
    meeting = minutes("Ingenting.")
    number = services.load_masking_review(db_session, meeting.id).data["paragrafer"][PLACE]["dnr"]
    case = register_queries.get_case_by_number(db_session, number)

    def mark(provision):
        register_marks.mark_case(
            db_session,
            actor=office,
            case_id=case.id,
            mark=Confidentiality(provision, "Förbundschefen", date(2016, 11, 20)),
        )

    mark(PROVISION)
    (finding,) = services.load_masking_review(db_session, meeting.id).left
    assert finding.provision == PROVISION
    assert finding.grounds == (f"Ärendet {number} är sekretessmarkerat i diariet ({PROVISION}).",)
    trial = "Prövat: paragrafen innehåller inget om enskilda."
    decide(db_session, office, meeting, Kind.CONFIDENTIALITY, Verdict.STAND, reason=trial)
    assert services.load_masking_review(db_session, meeting.id).left == []

    mark("25 kap. 1 § OSL")
    (again,) = services.load_masking_review(db_session, meeting.id).left
    assert again.provision == "25 kap. 1 § OSL"


def test_a_marked_record_is_named_as_such_under_the_same_key_as_its_case(db_session, office, minutes):
    meeting = minutes("Ingenting.")
    number = services.load_masking_review(db_session, meeting.id).data["paragrafer"][PLACE]["dnr"]
    target = {"actor": office, "case_id": register_queries.get_case_by_number(db_session, number).id}
    mark = Confidentiality(PROVISION, "Förbundschefen", date(2016, 11, 20))
    record = register_records.register_record(
        db_session, content="Intyg", direction=RecordDirection.IN, counterpart="Vårdcentralen", **target
    )

    register_marks.mark_case(db_session, mark=mark, serial=record.serial, **target)
    (of_record,) = services.load_masking_review(db_session, meeting.id).left
    register_marks.mark_case(db_session, mark=mark, **target)
    (of_case,) = services.load_masking_review(db_session, meeting.id).left

    assert of_record.grounds == (f"En handling i ärendet {number} är sekretessmarkerad i diariet ({PROVISION}).",)
    assert of_record.key == of_case.key


def test_undone_decision_makes_the_finding_undecided_again(db_session, office, minutes, publish, decide_all):
    meeting = minutes(SENSITIVE_TEXT)
    decide_all(meeting)
    key = services.load_masking_review(db_session, meeting.id).findings[0].key

    services.undo_masking_decision(db_session, actor=office, meeting_id=meeting.id, key=key)

    assert [finding.key for finding in services.load_masking_review(db_session, meeting.id).left] == [key]
    assert catch_error(publish, meeting) == ("disclosure.undecided", None)
    again = catch_error(services.undo_masking_decision, db_session, actor=office, meeting_id=meeting.id, key=key)
    assert again == ("disclosure.unknown", None)
    unknown = catch_error(
        services.decide_finding, db_session, actor=office, meeting_id=meeting.id, key="x", verdict=Verdict.MASK
    )
    assert unknown == ("disclosure.unknown", None)


def test_manual_mask_is_refused_for_absent_text_or_invalid_input(db_session, office, minutes):
    meeting = minutes(SENSITIVE_TEXT)

    def mask(**values):
        return catch_error(
            services.mask_by_hand,
            db_session,
            **{
                "actor": office,
                "meeting_id": meeting.id,
                "place": PLACE,
                "part": "",
                "text": "Strandvägen 4",
                "kind": Kind.PERSONAL_DATA,
                **values,
            },
        )

    assert mask(text="Storgatan 4") == ("disclosure.not_there", "text")
    assert mask(part="beslut") == ("disclosure.not_there", "text")
    assert mask(place=None) == ("disclosure.not_there", "text")
    assert mask(text="S") == ("disclosure.too_short", "text")
    assert mask(kind=Kind.CONFIDENTIALITY) == ("disclosure.no_provision", "provision")
    assert mask(reason="Strandvägen 4 är hemma") == ("disclosure.holds_masked", "reason")


def test_what_was_not_previewed_is_not_published(db_session, office, minutes):
    meeting = minutes("Ingenting.")

    def act(**values):
        return catch_error(
            services.publish_minutes,
            db_session,
            **{
                "actor": office,
                "meeting_id": meeting.id,
                "sha256": services.load_masking_review(db_session, meeting.id).sha256,
                "unpublish_on": None,
                **values,
            },
        )

    assert act(sha256="0" * 64) == ("disclosure.changed", None)
    assert act(unpublish_on=date(2016, 11, 21)) == ("disclosure.past", "unpublish_on")
