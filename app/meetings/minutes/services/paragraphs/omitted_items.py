"""Write in the minutes why an item in the summons was not treated, so that it does not just go missing.

The item was either taken off the agenda before the meeting, or its application was withdrawn. A withdrawn application
can be resumed, which changes the note again. A *treatment* is an agenda item or unsigned § that may decide a case.
Its ``ruling`` is the proposed or entered outcome for the application; a § without one does not decide it.
"""

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.summons.sent_papers import WITHDRAWN_SENTENCE, list_items_taken_off
from app.meetings.agenda.services.items.agenda import notify_case_of_agenda_change
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts
from app.meetings.minutes.domain.terms import Outcome, Problem
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import frozen_versions, minutes_facts
from app.meetings.minutes.services.access import record_audit
from app.meetings.minutes.services.decision.outcomes import set_outcome

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.agenda.queries import ItemRow

RESUMED_SENTENCE = "Ansökan återtogs, men har återupptagits."


def note_items_taken_off(session: Session, meeting: Meeting, paragraphs: Sequence[Paragraph]) -> None:
    """Add a note for each summoned item that is off the agenda, to the § that approves the agenda or else the first."""
    if not paragraphs:
        return
    paragraph = next((row for row in paragraphs if row.standing is StandingPart.AGENDA), paragraphs[0])
    for item in list_items_taken_off(session, meeting):
        paragraph.notes = paragraph.notes.append({"stycke": _describe_taken_off(item)})


def _describe_taken_off(item: ItemRow) -> str:
    """Return the note. It names the item only by numbers, so that the § need not be secret if the item is (rule O3)."""
    name = f"Ärende {item.label} i kallelsen"
    if item.case_number:
        name += f", dnr {item.case_number},"
    # ``settled`` is a sentence on the decision or withdrawal that removed the item, or "". ``is_taken_off`` means that
    # its application was only taken off the agenda, and is neither decided nor withdrawn.
    reason = item.settled if item.settled and not item.is_taken_off else "Det togs från dagordningen före sammanträdet."
    return f"{name} behandlas inte. {reason}"


def can_record_withdrawal(session: Session, case_id: int, received_on: date | None = None) -> bool:
    """Return whether an application is on an agenda or in a §, and its withdrawal can still be written in the minutes.

    It cannot if the minutes or the § are locked, if the withdrawal was received after the meeting, or if the § already
    has another outcome, a motion, a vote or the like.
    """
    treatments = queries.list_open_treatments(session, case_id)
    for treatment in treatments:
        paragraph = treatment.paragraph
        if not paragraph or not treatment.ruling or paragraph.outcome is Outcome.UNTREATED:
            continue  # ``record_withdrawal`` writes nothing in these
        if treatment.meeting.state not in WRITING_STATES:
            return False
        if received_on is not None and received_on > treatment.meeting.hours.last_day:
            return False
        if paragraph.outcome not in {Outcome.NONE, Outcome.WITHDRAWN}:
            return False
        if minutes_facts.has_any_act(session, paragraph.id) or frozen_versions.has_immediate_version(
            session, paragraph.id
        ):
            return False
    return bool(treatments)


def record_withdrawal(session: Session, *, actor: Actor, case_id: int) -> None:
    """Record in the open §§ that were to decide an application that it is withdrawn. Untreated §§ are left alone."""
    for treatment in queries.list_open_treatments(session, case_id):
        if treatment.paragraph and treatment.ruling and treatment.paragraph.outcome is not Outcome.UNTREATED:
            paragraph = set_outcome(
                session,
                actor=actor,
                meeting=treatment.meeting,
                paragraph_id=treatment.paragraph.id,
                outcome=Outcome.WITHDRAWN,
            )
            if RESUMED_SENTENCE in paragraph.notes:
                paragraph.notes = paragraph.notes.replace(RESUMED_SENTENCE, WITHDRAWN_SENTENCE)
            else:
                paragraph.notes = paragraph.notes.append({"stycke": WITHDRAWN_SENTENCE})


def record_resumption(session: Session, *, actor: Actor, case_id: int) -> None:
    """Change the note of a withdrawal to say that the application is resumed. The §'s outcome is not changed."""
    for treatment in queries.list_open_treatments(session, case_id):
        paragraph = treatment.paragraph
        if paragraph and treatment.meeting.state in WRITING_STATES and WITHDRAWN_SENTENCE in paragraph.notes:
            paragraph.notes = paragraph.notes.replace(WITHDRAWN_SENTENCE, RESUMED_SENTENCE)
            record_audit(session, actor, paragraph, "outcome", "antecknade att ansökan är återupptagen")
            notify_case_of_agenda_change(session, actor=actor, case_id=case_id)


def warn_of_resumed(_session: Session, facts: MinutesFacts) -> list[Problem]:
    sentence = "ärendet utgår, men ansökan är återupptagen. Ändra utfallet om den behandlades."
    return [
        paragraph.warning("application_resumed", sentence)
        for paragraph in facts.paragraphs
        if paragraph.outcome is Outcome.WITHDRAWN and RESUMED_SENTENCE in paragraph.notes
    ]
