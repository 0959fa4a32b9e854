"""A temporary chair or secretary signs the minutes for the §§ they handled (ATT)."""

from datetime import date
from io import BytesIO

import pytest
from docx import Document
from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.terms import ChangeKind, Mode, Ruling, SignerRole
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.attendance.roll_call import ModeMark
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories.minutes import SeedMeeting, add_change, seed_minutes_closed, seed_minutes_opened


def seed_meeting_with_duty_changes(session: Session) -> SeedMeeting:
    """Seed a closed meeting with stand-in officers, a rejected recusal and remote attendance."""
    seed_meeting = seed_minutes_closed(session)
    add_change(seed_meeting, "karin", ChangeKind.CHAIRING, 66, last=66)
    add_change(seed_meeting, "osten", ChangeKind.WRITING, 67, last=67)
    presence_changes.recuse(
        session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        attendance_id=seed_meeting.attendee("karin"),
        from_paragraph_id=seed_meeting.paragraph(68),
        to_paragraph_id=seed_meeting.paragraph(68),
        raised_by_id=seed_meeting.attendee("osten"),
        ruling=Ruling.NOT_RECUSED,
    )
    roll_call.set_distance(
        session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        basis="arbetsordningen, 7 §",
        marks=[ModeMark(seed_meeting.attendee("karin"), Mode.VIDEO)],
    )
    session.commit()
    return seed_meeting


def test_rule_att_the_frozen_minutes_have_the_signers_of_each_paragraph(db_session: Session) -> None:
    seed_meeting = seed_meeting_with_duty_changes(db_session)
    version = minutes_lock.freeze_minutes(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)
    db_session.commit()
    roles_by_name = {signer.name: signer.role for signer in version.signers}
    assert roles_by_name["Karin Wallmark"] in {SignerRole.CHAIR, SignerRole.ATTESTER}
    assert roles_by_name["Östen Forsmark"] in {SignerRole.SECRETARY, SignerRole.ATTESTER}
    data = version.file_version.data
    assert data is not None
    spans = {row["namn"]: row["paragrafer"] for row in data["underskrifter"]}
    assert "66" not in spans["Ingrid Sandahl"]
    assert "67" not in spans["Helena Rosvall"]
    text = [p.text for p in Document(BytesIO(files.read_content(version.file_version))).paragraphs]
    for sentence in (
        "Karin Wallmark inträder som ordförande under § 66.",
        "Östen Forsmark för protokollet vid § 67.",
        ("Fråga om jäv för Karin Wallmark väcks av Östen Forsmark. Styrelsen finner att jäv inte föreligger."),
        "Karin Wallmark deltar på distans med ljud och bild.",
        "Deltagandet på distans sker med stöd av arbetsordningen, 7 §.",
    ):
        assert sentence in text


def test_rule_att_stand_in_chairs_or_takes_minutes_for_a_paragraph(opened: SeedMeeting) -> None:
    add_change(opened, "karin", ChangeKind.CHAIRING, 64, last=64, partly=True)
    add_change(opened, "goran", ChangeKind.WRITING, 65)
    table = opened.facts.table
    chair, secretaries = table.chair(8), [table.secretary(place) for place in (8, 9, 14)]
    assert chair is not None
    assert chair.name == "Karin Wallmark"
    assert not chair.changes[0].partly
    assert [secretary and secretary.name for secretary in secretaries] == [
        "Helena Rosvall",
        "Göran Lidgren",
        "Göran Lidgren",
    ]


@pytest.mark.parametrize("kind", [ChangeKind.ABSENT, ChangeKind.RECUSED])
def test_rule_att_nobody_is_set_to_lead_or_write_while_away_or_recused(opened: SeedMeeting, kind: ChangeKind) -> None:
    add_change(opened, "karin", kind, 64, last=65)
    for duty in (ChangeKind.CHAIRING, ChangeKind.WRITING):
        with pytest.raises(DomainError, match=r"attendance\.duty_while_away") as refused:
            add_change(opened, "karin", duty, 63)
        assert refused.value.details["span"] == "§§ 64–65"


def test_rule_att_two_do_not_lead_the_same_paragraph_and_only_the_board_leads(opened: SeedMeeting) -> None:
    add_change(opened, "karin", ChangeKind.CHAIRING, 64, last=66)
    with pytest.raises(DomainError, match=r"attendance\.duty_taken") as refused:
        add_change(opened, "goran", ChangeKind.CHAIRING, 66, last=68)
    assert refused.value.details["other"] == "Karin Wallmark"
    assert refused.value.details["span"] == "§ 66"
    add_change(opened, "goran", ChangeKind.CHAIRING, 67, last=68)
    with pytest.raises(DomainError, match=r"minutes\.only_board_attests"):
        add_change(opened, "helena", ChangeKind.CHAIRING, 63)


def test_an_attester_who_is_entered_late_is_named_in_a_paragraph_that_was_read_through(db_session: Session) -> None:
    seed_meeting = seed_minutes_opened(db_session)
    paragraph = seed_meeting.facts.at(4)
    paragraph_edits.save_paragraph(
        db_session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        background="Rolf har förhinder.",
        clauses=paragraph.clauses,
        confirmed=True,
    )
    assert not seed_meeting.facts.at(4).from_proposal

    attesters = (("karin", "Karin Wallmark"), ("goran", "Göran Lidgren"), ("goran", "Göran Lidgren"))
    for key, name in attesters:
        set_duties(
            db_session,
            actor=seed_meeting.actor,
            meeting=seed_meeting.meeting,
            chair_id=seed_meeting.attendee("ingrid"),
            secretary_id=seed_meeting.attendee("helena"),
            attester_ids=[seed_meeting.attendee(key)],
            attestation_on=date(2016, 11, 28),
        )
        assert seed_meeting.facts.at(4).clauses == (f"utse {name} att tillsammans med ordföranden justera protokollet",)
    assert seed_meeting.facts.at(4).background == "Rolf har förhinder."
    assert seed_meeting.facts.at(4).version > paragraph.version
