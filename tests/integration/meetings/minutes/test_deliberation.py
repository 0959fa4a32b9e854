"""Recording motions, propositions, dissents and statements, and the database constraints."""

from datetime import time
from typing import Any

import pytest
from sqlalchemy import insert
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, EditConflict, NotFound
from app.kernel.database import audit_log
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import ActKind, MotionFacts, PropositionFacts, StatementFacts
from app.meetings.minutes.domain.terms import Capacity, MotionKind, Outcome, StatementKind
from app.meetings.minutes.domain.voting.question_wording import POINT_OF_ORDER, PROPOSAL, TODAY
from app.meetings.minutes.models import Dissent, Paragraph
from app.meetings.minutes.services.attendance import roll_call
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.voting import deliberation
from tests.factories.minutes import SeedMeeting, seed_minutes_closed
from tests.integration.meetings.minutes.deliberating_help import (
    PARAGRAPH_NUMBER,
    build_option,
    call_for_paragraph,
    get_content_version,
    get_deliberation,
    save_dissent,
    save_motion,
)


def test_motion_is_saved_edited_and_logged(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin", "goran", text=" att ärendet vilar. ")
    (stored,) = get_deliberation(opened).motions
    assert stored.text == "ärendet vilar"
    assert set(stored.movers) == {opened.attendee("karin"), opened.attendee("goran")}
    version = get_content_version(opened, ActKind.MOTION)
    save_motion(opened, "karin", "goran", id=row.id, text="ärendet vilar", version=0)  # no change
    save_motion(opened, "karin", id=row.id, withdrawn=True, version=version)
    (stored,) = get_deliberation(opened).motions
    assert stored.withdrawn
    paragraph = opened.session.get_one(Paragraph, opened.paragraph(PARAGRAPH_NUMBER))
    sentences = [event.sentence for event in audit_log.list_entries(opened.session, paragraph)]
    assert sentences == [
        f"ändrade ett yrkande i ”{paragraph.heading}”",
        f"antecknade ett yrkande i ”{paragraph.heading}”",
    ]
    latest = audit_log.list_entries(opened.session, paragraph)[0]
    assert latest.details["replaced"] == [
        ["Yrkande", "Karin Wallmark och Göran Lidgren yrkar avslag och att ärendet vilar."]
    ]


def test_motion_needs_a_serving_mover_and_an_amendment_needs_text(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"motion\.mover_missing"):
        save_motion(opened)
    with pytest.raises(DomainError, match=r"motion\.mover_not_serving"):
        save_motion(opened, "helena")
    with pytest.raises(DomainError, match=r"motion\.text_missing"):
        save_motion(opened, "karin", kind=MotionKind.AMENDMENT, keys=(1,))
    with pytest.raises(DomainError, match=r"motion\.parts_gone"):
        save_motion(opened, "karin", keys=(99,))
    with pytest.raises(DomainError, match=r"motion\.target_gone"):
        save_motion(opened, "karin", target_id=99999)
    fact = MotionFacts(0, MotionKind.REJECTION, (99999,))
    with pytest.raises(DomainError, match=r"motion\.mover_not_serving"):
        call_for_paragraph(opened, deliberation.save_motion, motion=fact)


def test_concurrent_motion_edit_raises_a_conflict_with_both_texts(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin", text="ärendet vilar")
    version = get_content_version(opened, ActKind.MOTION)
    save_motion(opened, "karin", id=row.id, text="ärendet vilar ett år", version=version)
    with pytest.raises(EditConflict) as conflict:
        save_motion(opened, "karin", id=row.id, text="ärendet läggs ned", version=version)
    assert conflict.value.fields == (("text", "Typ av yrkande", "ärendet läggs ned", "ärendet vilar ett år"),)
    with pytest.raises(EditConflict) as conflict:
        save_motion(opened, "goran", id=row.id, text="ärendet vilar ett år", version=version)
    assert conflict.value.fields[0][0] == ""  # Shown for reading; it is not a form field.
    assert conflict.value.fields[0][2:] == (
        "Göran Lidgren yrkar avslag och att ärendet vilar ett år.",
        "Karin Wallmark yrkar avslag och att ärendet vilar ett år.",
    )
    save_motion(opened, "goran", id=row.id, text="x", version=conflict.value.version)


def test_saving_a_removed_motion_recreates_it(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin", text="ärendet vilar")
    values = {"part": ActKind.MOTION, "row_id": row.id}
    call_for_paragraph(opened, deliberation.remove_from_paragraph, **values)
    call_for_paragraph(opened, deliberation.remove_from_paragraph, **values)
    assert get_deliberation(opened).motions == ()
    save_motion(opened, "karin", id=row.id, text="ärendet vilar")
    assert get_deliberation(opened).motions[0].text == "ärendet vilar"


def test_another_paragraphs_rows_are_left_alone(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin")
    call_for_paragraph(opened, deliberation.remove_from_paragraph, 63, part=ActKind.MOTION, row_id=row.id)
    assert len(get_deliberation(opened).motions) == 1
    with pytest.raises(NotFound):
        deliberation.save_motion(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            paragraph_id=999999,
            motion=MotionFacts(0, MotionKind.REJECTION, ()),
        )


def test_dissent_is_kept_when_its_motion_is_removed(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin")
    save_dissent(opened, "karin", motion_id=row.id)
    call_for_paragraph(opened, deliberation.remove_from_paragraph, part=ActKind.MOTION, row_id=row.id)
    assert get_deliberation(opened).dissents[0].motion_id is None


def test_motion_used_in_a_proposition_cannot_be_removed(opened: SeedMeeting) -> None:
    row = save_motion(opened, "karin", kind=MotionKind.TABLING)
    finding = PropositionFacts(0, winner=TODAY, loser=build_option(row))
    call_for_paragraph(opened, deliberation.save_proposition, proposition=finding)
    with pytest.raises(DomainError, match=r"motion\.in_question"):
        call_for_paragraph(opened, deliberation.remove_from_paragraph, part=ActKind.MOTION, row_id=row.id)


def test_entries_are_reordered_only_within_their_kind(opened: SeedMeeting) -> None:
    first, second = save_motion(opened, "karin"), save_motion(opened, "goran")
    save_dissent(opened, "karin")

    def move(row_id: int, step: int, part: ActKind = ActKind.MOTION) -> None:
        call_for_paragraph(opened, deliberation.move_in_paragraph, part=part, row_id=row_id, step=step)

    move(second.id, -1)
    assert [stored_motion.id for stored_motion in get_deliberation(opened).motions] == [second.id, first.id]
    move(second.id, -1)
    move(999999, 1)
    move(get_deliberation(opened).dissents[0].id, 1, ActKind.DISSENT)
    assert [stored_motion.id for stored_motion in get_deliberation(opened).motions] == [second.id, first.id]


def test_rule_k3_proposition_is_stored_without_leading_att_or_final_period(opened: SeedMeeting) -> None:
    def save_proposition(question: str, finding: str, **values: Any) -> Any:
        fact = PropositionFacts(values.pop("id", 0), question, finding, *POINT_OF_ORDER.sides)
        return call_for_paragraph(opened, deliberation.save_proposition, proposition=fact, **values)

    row = save_proposition("bifall respektive avslag.", "att styrelsen bifaller förslaget.")
    (stored,) = get_deliberation(opened).propositions
    assert (stored.asked, stored.found) == ("bifall respektive avslag", "styrelsen bifaller förslaget")
    save_proposition("bifall respektive avslag", "styrelsen bifaller förslaget", id=row.id)
    save_proposition("bifall", "ja", id=row.id, version=get_content_version(opened, ActKind.PROPOSITION))
    for question, finding, code in (("", "x", "asked"), ("x", " ", "found")):
        with pytest.raises(DomainError, match=rf"proposition\.{code}_missing"):
            save_proposition(question, finding)


def test_rule_k2_a_dissent_is_refused_outside_the_meeting_and_twice(opened: SeedMeeting) -> None:
    save_dissent(opened, "karin")
    with pytest.raises(DomainError, match=r"dissent\.twice"):
        save_dissent(opened, "karin")
    with pytest.raises(DomainError, match=r"dissent\.motion_gone"):
        save_dissent(opened, "goran", motion_id=99999)


def test_rule_k2_a_dissent_is_written_after_closing_and_a_stored_time_is_kept(db_session: Session) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    row = save_dissent(seed_meeting, "karin")
    assert row.notified_at is None
    row.notified_at = time(23, 59)  # as an earlier release stored it
    version = get_content_version(seed_meeting, ActKind.DISSENT)
    save_dissent(seed_meeting, "karin", id=row.id, motivation="Skälen följer här.", version=version)
    save_dissent(seed_meeting, "karin", id=row.id, motivation="Skälen följer här.", version=0)
    assert get_deliberation(seed_meeting).dissents[0].motivation == "Skälen följer här."
    assert row.notified_at == time(23, 59)


def test_rule_k2_once_the_minutes_are_frozen_nothing_is_written(db_session: Session) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    row = save_dissent(seed_meeting, "karin")
    version = minutes_lock.compute_fingerprint(db_session, seed_meeting.facts)
    minutes_lock.freeze_minutes(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, version=version)
    with pytest.raises(DomainError, match=r"minutes\.not_open"):
        save_dissent(seed_meeting, "karin", id=row.id, motivation="För sent.")


def test_statement_author_is_optional(opened: SeedMeeting) -> None:
    def save_statement(text: str, attendee_id: int | None = None, **values: Any) -> Any:
        fact = StatementFacts(values.pop("id", 0), StatementKind.PARTICULAR, text, attendee_id)
        return call_for_paragraph(opened, deliberation.save_statement, statement=fact, **values)

    row = save_statement(" Bilaga 7 ", opened.attendee("helena"))
    save_statement("Bilaga 7", opened.attendee("helena"), id=row.id)
    assert get_deliberation(opened).statements[0].text == "Bilaga 7"
    save_statement("Bilaga 8", id=row.id, version=get_content_version(opened, ActKind.STATEMENT))
    assert get_deliberation(opened).statements[0].attendee_id is None
    with pytest.raises(DomainError, match=r"statement\.text_missing"):
        save_statement(" ")
    with pytest.raises(NotFound):
        save_statement("Bilaga 7", 99999)


def test_paragraph_with_a_motion_cannot_be_removed(opened: SeedMeeting) -> None:
    save_motion(opened, "karin")
    values = {"actor": opened.actor, "meeting": opened.meeting}
    paragraph_id = opened.paragraph(PARAGRAPH_NUMBER)
    with pytest.raises(DomainError, match=r"minutes\.used_in_deliberations"):
        paragraph_edits.remove_paragraph(opened.session, paragraph_id=paragraph_id, **values)
    call_for_paragraph(
        opened, deliberation.remove_from_paragraph, part=ActKind.MOTION, row_id=get_deliberation(opened).motions[0].id
    )
    paragraph_edits.remove_paragraph(opened.session, paragraph_id=paragraph_id, **values)


def test_a_guest_with_a_statement_is_not_removed(opened: SeedMeeting) -> None:
    guest = roll_call.add_person(
        opened.session, actor=opened.actor, meeting=opened.meeting, capacity=Capacity.GUEST, family_name="Norling"
    )
    fact = StatementFacts(0, StatementKind.NOTE, "Till protokollet.", guest.id)
    call_for_paragraph(opened, deliberation.save_statement, statement=fact)
    with pytest.raises(DomainError, match=r"attendance\.named_in_paragraphs"):
        roll_call.remove_person(opened.session, actor=opened.actor, meeting=opened.meeting, attendance_id=guest.id)


def test_the_text_of_the_paragraph_keeps_its_version_and_its_log(opened: SeedMeeting) -> None:
    before = opened.facts.paragraph(opened.paragraph(PARAGRAPH_NUMBER))
    assert before is not None

    def save(background: str, version: int) -> Paragraph:
        return paragraph_edits.save_paragraph(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            paragraph_id=before.id,
            version=version,
            heading=before.heading,
            background=background,
            clauses=before.clauses,
        )

    save_motion(opened, "karin")
    row = save("En annan bakgrund", before.version)
    latest = audit_log.list_entries(opened.session, row)[0]
    assert latest.action == "minutes.saved"
    assert latest.details["replaced"]


def test_rule_k2_nobody_dissents_twice_from_a_decision_in_the_database(opened: SeedMeeting) -> None:
    save_dissent(opened, "karin")
    session = opened.session
    row = {
        "paragraph_id": opened.paragraph(PARAGRAPH_NUMBER),
        "attendance_id": opened.attendee("karin"),
        "notified_at": time(10),
        "motivation": "",
    }
    with pytest.raises(IntegrityError), session.begin_nested():
        session.execute(insert(Dissent).values(**row))


def test_tabling_until_today_and_a_finding_on_no_question_are_refused(opened: SeedMeeting) -> None:
    before = get_deliberation(opened)

    with pytest.raises(DomainError, match=r"outcome\.day_passed"):
        save_motion(
            opened, "karin", kind=MotionKind.TABLING, ending=Ending(Outcome.TABLED, until=opened.meeting.held_on)
        )
    with pytest.raises(DomainError, match=r"question\.unknown"):
        call_for_paragraph(
            opened, deliberation.save_proposition, proposition=PropositionFacts(0, "", "", TODAY, PROPOSAL)
        )

    assert get_deliberation(opened) == before
