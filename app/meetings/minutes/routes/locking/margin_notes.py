"""Build the questions and warnings shown in the margin of minutes before they are locked (rule K6).

A note is blocking, a warning, a remark, or a question about a default that Klubba has assumed. Answers are stored as
confirmations under the meeting's *subject* key, and each holds until its note's ``value`` changes. A note's
``passages`` are the printed words to highlight, ``within`` is the § to look in, and ``answers`` are its buttons.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from flask import request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.association.register.domain.funding_cases import list_named_cases
from app.association.register.domain.wording import is_whole_sentence
from app.association.register.services.hooks import list_funding_cases
from app.documents.confirmations.domain import CONFIRM
from app.documents.confirmations.queries import is_confirmed, list_with_answers
from app.documents.confirmations.services import confirm
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http.authz import url_if_allowed
from app.kernel.text.clauses import CONDITION_LABEL
from app.kernel.text.margin_notes import Answer, Note, NoteKind
from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain.items.case_links import list_granting_clauses
from app.meetings.agenda.queries.summons.deliveries import has_sent_from_klubba
from app.meetings.agenda.routes.items.case_links import build_unregistered_note
from app.meetings.minutes.domain.attendance.attendance_lists import build_roster
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.paragraph_status import is_unread
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.lifecycle.closing_sentence import closing_sentence
from app.meetings.minutes.domain.locking import unconfirmed_defaults
from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity, label_to_anchor
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.routes import FROM_LOCK, build_editor_url
from app.meetings.minutes.routes.locking.problem_links import build_fix_url
from app.meetings.minutes.routes.locking.text_notes import list_text_notes

_CONFIRM = "Det stämmer"
_ROLL_TAKEN = "roll_taken"
_KEEP = "Låt det stå"
_TITLES = {
    "freeze.no_chair": "Ordförande saknas",
    "freeze.no_secretary": "Sekreterare saknas",
    "freeze.no_attester": "Justerare saknas",
    "freeze.no_decision": "Beslutet saknas",
    "freeze.no_quorum": "För få tjänstgör",
    "freeze.empty": "Bara rubriken står kvar",
    "freeze.untouched": "Förslaget står som beslut",
    "freeze.item_left_out": "Ett ärende saknar paragraf",
    "freeze.unseated": "Uppdragen har ändrats",
    "freeze.link_unused": "Deltog någon på distans?",
    "freeze.immediate_not_frozen": "Paragrafen är inte låst för sig",
    "freeze.proposition_missing": "Omröstningen saknar proposition",
    "freeze.ballot_secret": "Var omröstningen sluten?",
    "freeze.referred_no_reason": "Återremissen saknar skäl",
    "freeze.withdrawn_decides": "Ärendet utgår men har ett beslut",
    "freeze.annex": "Stämmer hänvisningen till bilagan?",
    "freeze.annex_in_clause": "Stämmer bilagan i att-satsen?",
    "freeze.proposal_changed": "Förslaget har ändrats",
    "freeze.frame_exceeded": "Räcker medlen?",
    "freeze.earlier_not_frozen": "Ett tidigare protokoll är inte låst",
    "freeze.earlier_not_held": "Ett tidigare sammanträde har inte hållits",
}


def build_subject(facts: MinutesFacts) -> str:
    return f"minutes:{facts.meeting_id}"


def list_notes(
    session: Session, facts: MinutesFacts, problems: Sequence[Problem], paragraphs: Sequence[ParagraphFacts]
) -> list[Note]:
    """List the notes on the first page and on the given §§, including answered ones."""
    # A § with an ``immediate_version`` has been locked by itself, for immediate attestation.
    editable = [paragraph for paragraph in paragraphs if paragraph.immediate_version is None]
    notes = list(_list_problem_notes(facts, problems))
    if not is_confirmed(session, build_subject(facts), _ROLL_TAKEN, _summarize_board(facts)):
        notes.append(_build_roster_note(facts))
    notes += _list_court_notes(facts)
    for paragraph in editable:
        notes += _list_sentence_notes(facts, paragraph)
        notes += list_text_notes(facts, paragraph)
        notes += _list_unregistered_notes(session, facts, paragraph)
    return list_with_answers(session, build_subject(facts), notes)


def require_answers(session: Session, *, meeting_id: int, paragraph_id: int | None = None) -> None:
    """Refuse to lock the minutes, or one § by itself, while a required question is open (rule K6)."""
    facts = load_minutes(session, meeting_id)
    paragraphs = [facts.by_id(paragraph_id)] if paragraph_id else facts.paragraphs
    titles = dict.fromkeys(f"”{note.title}”" for note in list_notes(session, facts, (), paragraphs) if note.is_awaited)
    if titles and facts.writable:
        raise DomainError("freeze.unanswered", questions=join_words(titles))


def confirm_roll(actor: Actor, facts: MinutesFacts) -> None:
    """Record that the office has taken the roll call, so that the lock page does not ask about the attendance."""
    if actor.may(CONFIRM):
        with db.transaction() as session:
            confirm(session, actor=actor, subject=build_subject(facts), key=_ROLL_TAKEN, value=_summarize_board(facts))


def _summarize_board(facts: MinutesFacts) -> str:
    """Return who could be called at the roll call. Somebody who is given a seat later has not been ticked off."""
    return str([person.person_id for person in facts.attendees if person.seated or person.substitute])


def _list_problem_notes(facts: MinutesFacts, problems: Sequence[Problem]) -> Iterator[Note]:
    """Yield a note for each problem. A repeated key gets a serial number."""
    counts: Counter[str] = Counter()
    for problem in problems:
        note = _build_problem_note(facts, problem)
        counts[note.key] += 1
        if counts[note.key] > 1:
            note = replace(note, key=f"{note.key}:{counts[note.key]}")
        yield note


def _find_paragraph(facts: MinutesFacts, problem: Problem) -> ParagraphFacts | None:
    """Return a problem's §, or None if its position refers to the agenda or to another meeting."""
    # ``held_on`` is set for a problem in another meeting, and ``table.every`` is the range of this one's positions.
    if problem.held_on or problem.place is FixLocation.NEW_PARAGRAPH or problem.position not in facts.table.every:
        return None
    return facts.at(problem.position or 0)


def _build_problem_note(facts: MinutesFacts, problem: Problem) -> Note:
    """Turn a problem from the checks into a note. A few kinds get a title or answers of their own."""
    paragraph = _find_paragraph(facts, problem)
    is_blocking = problem.weight is Severity.ERROR
    # The key is the code without its prefix and the thing that the problem is about, such as "no_quorum:17".
    key_suffix = paragraph.id if paragraph else (problem.held_on or problem.attendee_id or problem.position)
    _, _, name = problem.code.rpartition(".")
    where = paragraph.label if paragraph else "protokollet"
    fix = Answer("Rätta" if is_blocking else "Ändra", build_fix_url(facts.held_on, problem))
    note = Note(
        key=f"{name}:{key_suffix}" if key_suffix else name,
        kind=NoteKind.BLOCKING if is_blocking else NoteKind.WARNING,
        title=_TITLES.get(problem.code, f"Rätta {where}" if is_blocking else f"Kontrollera {where}"),
        text=problem.sentence,
        within=label_to_anchor(paragraph.label) if paragraph else "",
        answers=(fix,),
        confirm_label="" if is_blocking else _KEEP,
        value=f"{problem.sentence} {paragraph.clauses if paragraph else ()}",
    )
    if problem.code in {"freeze.earlier_not_frozen", "freeze.earlier_not_held"} and problem.held_on:
        return replace(note, title=f"{note.title}: {format_day(problem.held_on)}")
    if problem.code == "freeze.empty":
        return replace(note, kind=NoteKind.REMARK)
    if problem.code == "freeze.link_unused":  # the meeting had a video link, but nobody is recorded as remote
        url = url_for("minutes.answer_link", day=facts.held_on)
        nobody = Answer("Ange att ingen deltog på distans", url, is_post=True, fields={"remote": "none"})
        everybody = Answer("Ange att alla deltog på distans", url, is_post=True, fields={"remote": "all"})
        return replace(note, answers=(nobody, everybody, fix), confirm_label="")
    if problem.code == "freeze.untouched":  # one note covers all §§ whose proposal stands unread as the decision
        unread = [candidate for candidate in facts.paragraphs if is_unread(facts, candidate)]
        clauses = tuple(clause for candidate in unread for clause in candidate.clauses)
        passages = tuple(clause.removeprefix(CONDITION_LABEL) for clause in clauses)  # a list prints the label once
        return replace(
            note, kind=NoteKind.ASSUMED, passages=passages, within="", confirm_label=_CONFIRM, value=str(clauses)
        )
    return note


def _build_roster_note(facts: MinutesFacts) -> Note:
    sentences = ["Klubba utgick från kallelsen och svaren på den."]
    if facts.chair and facts.secretary:
        sentences.append(f"{facts.chair.name} står som ordförande och {facts.secretary.name} som sekreterare.")
    roster = build_roster(facts)
    # Keep the first page's order. Otherwise a name would be highlighted at its next mention, in some §.
    passages = [line.name for line in (*roster.deciding, *roster.not_serving, *roster.others, *roster.absent)]
    if unconfirmed_defaults.is_opening_as_planned(facts):
        opened = format_time(facts.starts_at)
        sentences.append(f"Starttiden {opened} är kallelsens.")
        passages.append(opened)
    return Note(
        key="attendance",
        kind=NoteKind.ASSUMED,
        title="Stämmer närvaron?",
        text=" ".join(sentences),
        passages=("Närvarande", *passages),
        answers=(
            Answer("Ändra närvaron", url_for("minutes.attendance", day=facts.held_on)),
            Answer("Ändra uppdrag och tider", url_for("minutes.duties", day=facts.held_on)),
        ),
        confirm_label=_CONFIRM,
        value=unconfirmed_defaults.summarize_roster(facts),
        is_required=True,
    )


def _list_court_notes(facts: MinutesFacts) -> list[Note]:
    """Warn if no appeal court is set. The public notice must name it, and is sent at the last signature."""
    url = None if facts.charter.appeal_court else url_if_allowed("association.court", next=request.path)
    if not url:
        return []
    text = "Anslaget skickas när protokollet är justerat, och ska ange vart ett överklagande skickas."
    answer = Answer("Ange förvaltningsrätten", url)
    title = "Förvaltningsrätt saknas"
    return [Note("appeal_court", NoteKind.WARNING, title, text, answers=(answer,), is_named_at_button=True)]


def _list_sentence_notes(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Note]:
    """Remark on att-satser that are written as whole sentences, and so read badly after "att"."""
    clauses = tuple(clause for clause in paragraph.clauses if is_whole_sentence(clause))
    if not clauses:
        return []
    note = Note(
        key=f"whole_sentence:{paragraph.id}",
        kind=NoteKind.REMARK,
        title="Går det att läsa efter ”att”?",
        text="Att-satsen ser ut som en hel mening. Börja gärna med ett verb, till exempel ”anta planen”.",
        passages=clauses,
        within=label_to_anchor(paragraph.label),
        answers=(Answer("Ändra", build_editor_url(facts.held_on, paragraph.place, "clauses")),),
    )
    return [note]


def _list_unregistered_notes(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Note]:
    """Ask about money that the board grants in free text. A § that names a known case gets another warning instead.

    Money that a summons from Klubba proposed was asked about there.
    """
    granting = list_granting_clauses(compute_decision(facts, paragraph).own_words)
    if not granting or paragraph.ruling or facts.body_id != get_board(session).id:
        return []
    if list_granting_clauses(paragraph.proposal) and has_sent_from_klubba(session, facts.meeting_id):
        return []
    cases = list_funding_cases(session)
    has_application = any(case.case_id == paragraph.case_id for case in cases)
    if has_application or list_named_cases(cases, [paragraph.heading, *paragraph.clauses]):
        return []
    item_key = str(paragraph.agenda_item_id or f"paragraph:{paragraph.id}")
    url = url_for("registering.register", paragraf=paragraph.id)
    note = build_unregistered_note(facts.meeting_id, item_key, granting, url)
    return [replace(note, within=label_to_anchor(paragraph.label))]


def build_closing_note(facts: MinutesFacts, closed: MinutesFacts, *, can_confirm: bool) -> Note:
    """Ask about the closing time that ``closed`` previews. Confirming it closes the meeting, which stores the time."""
    hours = closed.hours
    closed_at = format_time(hours.ends_at)
    now = clock.local_now()
    is_now = (hours.last_day, closed_at) == (now.date(), format_time(now.time()))
    url = url_for("minutes.close_meeting", day=facts.held_on, **FROM_LOCK)
    fields = {"closed_at": closed_at, "closed_on": closed.closed_on.isoformat() if closed.closed_on else ""}
    confirm_answer = Answer(_CONFIRM, url, is_post=True, fields=fields)
    is_planned = not is_now and hours.ends_at == facts.ends_at
    sentences = ["Tiden är kallelsens."] if is_planned else []
    sentences.append("Ändra den om mötet slutade en annan tid.")
    if can_confirm:
        sentences.append("När du svarar avslutas sammanträdet.")
    closing = closing_sentence(hours.ends_at, hours.other_day)
    is_in_paragraph = closed.closed_at is not None and not facts.called_off
    return Note(
        key="closed_at",
        kind=NoteKind.ASSUMED,
        title="Sluttiden är klockan just nu" if is_now else "Sluttiden är inte bekräftad",
        text=" ".join(sentences),
        passages=("Plats och tid", closed_at, closing if is_in_paragraph else ""),
        answers=(confirm_answer, Answer("Ändra", url)) if can_confirm else (Answer("Ändra", url),),
    )
