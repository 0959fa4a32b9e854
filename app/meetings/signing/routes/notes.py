"""Build the notes that a signer sees in the margin of the minutes.

They show changes since the version that the signer last read, open comments, the secretary's confirmations about a
decision in free text (such as that it does not decide its case), and unsaved text.

A ``place`` is a §'s number, or ``review.FRONT`` for the front page. A comment has an ``edit`` if it comes from an
uploaded Word file.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.text.margin_notes import Answer, Note, NoteKind
from app.meetings.minutes.domain.terms import label_to_anchor
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.queries.case_paragraphs import list_confirmations
from app.meetings.minutes.services.attendance import roster
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import reported_records
from app.meetings.review import queries as review_queries
from app.meetings.review.domain import draft_changes
from app.meetings.review.routes import find_version_read_before

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion, UnsavedText
    from app.meetings.review.models import ReviewComment


def compare_with_sources(session: Session, version: MinutesVersion) -> tuple[list[str], list[draft_changes.Difference]]:
    """Return what has been corrected elsewhere since a version was locked: as sentences, and parts of the text."""
    facts = load_minutes(session, version.meeting_id)
    locked = draft_changes.map_parts_by_place(version.data)
    context = minutes_lock.build_context_for_comparing(session, facts, version)
    current = draft_changes.map_parts_by_place(context)
    differences = [
        replace(difference, label=f"{label}: {difference.label}")
        for place, label in draft_changes.map_labels_by_place(version.data).items()
        for difference in draft_changes.diff_part(place, locked[place], current[place])
    ]
    sentences = [change.sentence for change in roster.list_seat_changes(session, facts)]
    sentences += [problem.sentence for problem in reported_records.warn_of_bullets(session, facts)]
    for old, new in zip(version.data["deltagande"]["personer"], context["deltagande"]["personer"], strict=False):
        if old["namn"] == new["namn"] and old["organisation"] != new["organisation"]:  # the parts leave it out
            sentences.append(f"{old['organisation']} heter nu {new['organisation']}.")
    return list(dict.fromkeys(sentences)), differences


def list_signer_notes(
    session: Session, version: MinutesVersion, actor: Actor, unsaved: Sequence[UnsavedText]
) -> list[Note]:
    """List the notes beside a locked version. They only inform, and never prevent signing."""
    return [
        *_list_changes(session, version, actor),
        *_list_comments(session, version, actor),
        *_list_confirmed_wordings(session, version),
        *(_build_unsaved_note(version, draft) for draft in unsaved),
    ]


def _build_note(version: MinutesVersion, topic: str, place: int, title: str, text: str, link: str = "") -> Note:
    """Build a note at a §, or above the document for the front page. ``link`` leads to that place in the review."""
    label = draft_changes.map_labels_by_place(version.data).get(place, "")
    within = "" if place == draft_changes.FRONT else label_to_anchor(label)
    href = url_for("review.review", day=version.meeting.day, version_id=version.id, _anchor=f"granska-{place}")
    answers = (Answer(link, href),) if link else ()
    return Note(f"{topic}:{place}", NoteKind.WARNING, title, text, within=within, answers=answers)


def _format_place(version: MinutesVersion, place: int) -> str:
    return draft_changes.map_labels_by_place(version.data).get(place, draft_changes.FRONT_WORDS).lower()


def _list_changes(session: Session, version: MinutesVersion, actor: Actor) -> Iterator[Note]:
    earlier = find_version_read_before(session, version, actor)
    if earlier is None:
        return
    places = draft_changes.list_changed_places(draft_changes.compute_fingerprints(earlier.data), version.data)
    if not places:
        text = f"Du läste version {earlier.number}, och inget har ändrats sedan dess."
        yield _build_note(version, "unchanged", draft_changes.FRONT, "Texten är densamma", text)
    for place in places:
        text = f"Du läste version {earlier.number}, och {_format_place(version, place)} har ändrats sedan dess."
        yield _build_note(
            version, "changed", place, f"Ändring i {_format_place(version, place)}", text, "Jämför lydelserna"
        )


def _list_comments(session: Session, version: MinutesVersion, actor: Actor) -> Iterator[Note]:
    """Yield a note with the comments of each place that has an open one."""
    comments = review_queries.list_comments(session, version)
    if not comments:
        return
    paragraph_ids = review_queries.map_paragraph_ids(session, version.meeting_id)
    places = {paragraph_id: number for number, paragraph_id in paragraph_ids.items()}
    threads: dict[int, list[ReviewComment]] = defaultdict(list)
    for comment in comments:
        threads[places.get(comment.paragraph_id or 0, draft_changes.FRONT)].append(comment)
    for place, thread in threads.items():
        if not any(comment.open for comment in thread):
            continue
        has_written = any(_is_own(comment, actor) for comment in thread)
        title = f"{'Din kommentar' if has_written else 'Kommentar'} om {_format_place(version, place)}"
        shown = [comment for comment in thread if comment.open or not comment.edit]  # no closed ones from Word
        lines = [_describe_comment(comment, actor) for comment in shown]
        lines.append("Inte avslutad. Justerar du nu gäller texten som den står.")
        yield _build_note(version, "comments", place, title, "\n".join(lines), "Svara på kommentaren")


def _is_own(comment: ReviewComment, actor: Actor) -> bool:
    if comment.edit and comment.edit.author:
        return comment.edit.author == actor.name
    return comment.person_id == actor.person_id


def _describe_comment(comment: ReviewComment, actor: Actor) -> str:
    who = "Du" if _is_own(comment, actor) else comment.author
    edit = comment.edit
    if edit is None or not (edit.old_text or edit.new_text):
        return f"{who}: ”{comment.text}”"
    if edit.is_remark:  # a Word comment, and ``old_text`` is the text that it is attached to
        return f"{who}, om ”{edit.old_text}”: ”{comment.text}”"
    # An addition is stored with its unchanged neighbouring line, so leave out the lines that both texts have.
    before = edit.old_text.splitlines()
    after = edit.new_text.splitlines()
    old = " ".join(line for line in before if line not in after)
    new = " ".join(line for line in after if line not in before)
    source = who if edit.author else f"En Word-fil som {comment.written_by} har läst in"
    if old and new:
        return f"{source} föreslår att ”{old}” ändras till ”{new}”."
    if old:
        return f"{source} föreslår att ”{old}” stryks."
    return f"{source} föreslår tillägget ”{new or edit.new_text}”."


def _list_confirmed_wordings(session: Session, version: MinutesVersion) -> Iterator[Note]:
    labels = draft_changes.map_labels_by_place(version.data)
    for place, sentence in list_confirmations(session, version.meeting_id).items():
        if place in labels:
            yield _build_note(version, "confirmed", place, f"Bekräftat om {labels[place]}", sentence)


def _build_unsaved_note(version: MinutesVersion, draft: UnsavedText) -> Note:
    dismiss_url = url_for("minutes.dismiss_unsaved", day=version.meeting.day, number=draft.id)
    return Note(
        f"unsaved:{draft.id}",
        NoteKind.WARNING,
        f"{draft.written_by} har skrivit text som inte är sparad",
        f"I ”{draft.paragraph.heading}”. Texten är inte med i protokollet:\n{draft.text}",
        answers=(Answer("Ta bort texten", dismiss_url, is_post=True),),
    )
