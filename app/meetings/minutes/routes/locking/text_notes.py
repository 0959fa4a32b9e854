"""Build the notes about a §'s text that are shown in the margin before the minutes are locked.

They concern a recusal, arrival, departure or outcome that only the text mentions, leftover working notes, and a newly
elected chair who is not recorded as chairing.
"""

from typing import Any

from flask import request, url_for

from app.kernel.text.margin_notes import Answer, Note, NoteKind, digest_value
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_result import Clause
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.locking import typed_text_checks
from app.meetings.minutes.domain.signatures.officer_checks import find_elected_chair_not_leading
from app.meetings.minutes.domain.terms import ChangeKind, ClauseSource, Outcome, label_to_anchor
from app.meetings.minutes.forms.attendance import TO_THE_END
from app.meetings.minutes.routes import FROM_LOCK, build_editor_url


def list_text_notes(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Note]:
    notes = [
        _build_event_note(facts, paragraph, event)
        for event in typed_text_checks.list_unrecorded_events(facts, paragraph)
    ]
    notes += [
        _build_outcome_note(facts, paragraph, clause, source)
        for clause, source in typed_text_checks.list_unrecorded_outcomes(compute_decision(facts, paragraph))
    ]
    if leftovers := typed_text_checks.list_leftovers(paragraph):
        notes.append(_build_leftover_note(facts, paragraph, leftovers))
    if chair_note := build_chair_note(facts, paragraph, _get_return_args(paragraph)):
        notes.append(chair_note)
    return notes


def _get_return_args(paragraph: ParagraphFacts) -> dict[str, Any]:
    """Return the URL arguments that lead back to the lock page. A § locked by itself returns to the editor instead."""
    return {} if paragraph.at_once else FROM_LOCK


def _build_event_note(facts: MinutesFacts, paragraph: ParagraphFacts, event: typed_text_checks.UnrecordedEvent) -> Note:
    names = join_words(person.name for person in event.people)
    first_id = event.people[0].id if event.people else None
    if event.kind is ChangeKind.RECUSED:
        title = f"Jäv står bara i texten i {paragraph.label}"
        url = url_for(
            "minutes.recusal", day=facts.held_on, person=first_id, paragraf=paragraph.id, **_get_return_args(paragraph)
        )
        answer = Answer("Anteckna jäv", url)
    else:
        title = f"{'Kom' if event.kind is ChangeKind.ARRIVED else 'Gick'} {names} under mötet?"
        url = url_for(
            "minutes.movement", day=facts.held_on, place=paragraph.place, person=first_id, **_get_return_args(paragraph)
        )
        answer = Answer("Anteckna närvaroändring", url)
    return Note(
        key=f"in_text:{paragraph.id}:{digest_value(event.sentence)[:8]}",
        kind=NoteKind.WARNING,
        title=title,
        text=f"Det är inte antecknat i närvaron för {names or 'någon'}. Bara närvaron avgör vilka som beslutade.",
        passages=(event.sentence,),
        within=label_to_anchor(paragraph.label),
        answers=(answer,),
        confirm_label="Närvaron är rätt",
        confirms_last=True,
        value=event.sentence,
        is_named_at_button=True,
        is_required=event.kind is ChangeKind.RECUSED,
    )


def _build_outcome_note(facts: MinutesFacts, paragraph: ParagraphFacts, clause: Clause, source: ClauseSource) -> Note:
    """Ask about an att-sats that reads as a tabling, a referral back or an uppdrag, but has no such effect."""
    url_args: dict[str, Any] = {"day": facts.held_on, "place": paragraph.place}
    if source is ClauseSource.ASSIGNMENT:
        title = f"Ska uppdraget i {paragraph.label} följas upp?"
        text = "Det står bara i texten, och kommer inte med i uppdragslistan."
        answer = Answer(
            "Skriv in uppdraget", url_for("commissions.give", attsats=clause.key, next=request.path, **url_args)
        )
        confirm_label = "Följ inte upp uppdraget"
    else:
        is_tabling = source is ClauseSource.TABLING
        title = f"{'Bordlades' if is_tabling else 'Återremitterades'} ärendet i {paragraph.label}?"
        text = "Det står bara i texten. Ärendet kommer tillbaka till ett senare sammanträde bara om utfallet anges."
        outcome = Outcome.TABLED if is_tabling else Outcome.REFERRED_BACK
        answer = Answer(
            "Ange utfallet", url_for("minutes.outcome", utfall=outcome, **url_args, **_get_return_args(paragraph))
        )
        confirm_label = "Ärendet ska inte komma tillbaka"
    return Note(
        key=f"outcome:{paragraph.id}:{digest_value(clause.text)[:8]}",
        kind=NoteKind.WARNING,
        title=title,
        text=text,
        passages=(clause.text,),
        within=label_to_anchor(paragraph.label),
        answers=(answer,),
        confirm_label=confirm_label,
        confirms_last=True,
        value=clause.text,
        is_required=True,
    )


def _build_leftover_note(facts: MinutesFacts, paragraph: ParagraphFacts, leftovers: list[str]) -> Note:
    return Note(
        key=f"leftover:{paragraph.id}",
        kind=NoteKind.WARNING,
        title=f"Är texten i {paragraph.label} färdig?",
        text="Det här ser ut som en arbetsanteckning, och kommer med i protokollet.",
        passages=tuple(leftovers),
        within=label_to_anchor(paragraph.label),
        answers=(Answer("Ändra", build_editor_url(facts.held_on, paragraph.place)),),
        confirm_label="Låt det stå",
        confirms_last=True,
        value=str(leftovers),
        is_named_at_button=True,
    )


def build_chair_note(facts: MinutesFacts, paragraph: ParagraphFacts, return_args: dict[str, Any]) -> Note | None:
    """Offer to let a newly elected chair lead from the next §. The editor shows the first answer too."""
    elected = find_elected_chair_not_leading(facts, paragraph)
    if elected is None:
        return None
    following = facts.at(paragraph.place + 1)
    url = url_for(
        "minutes.exceptions", day=facts.held_on, attendance_id=elected.id, vad=ChangeKind.CHAIRING, **return_args
    )
    fields = {"kind": ChangeKind.CHAIRING.value, "from_paragraph": str(following.id), "to_paragraph": str(TO_THE_END)}
    return Note(
        key=f"elected_chair:{paragraph.id}",
        kind=NoteKind.ASSUMED,
        title="Vem ledde sammanträdet efter valet?",
        text=f"{elected.name} valdes till ordförande. Den som har lett en paragraf undertecknar den.",
        passages=(elected.name,),
        within=label_to_anchor(paragraph.label),
        answers=(
            Answer(f"{elected.name} ledde från {following.label}", url, is_post=True, fields=fields),
            Answer("Ange en annan paragraf", url),
        ),
        confirm_label="Samma person ledde hela mötet",
        confirms_last=True,
        value=str(elected.person_id),
        is_named_at_button=True,
    )
