"""Turn the changes in minutes that were edited in Word into review comments, and apply them (ADR 82).

1. :func:`stamp_draft` puts a signed *stamp* in a downloaded draft: a hash of each line, § by §.
2. :func:`read_edits` compares an uploaded file with its stamp, or with the locked version that it is a copy of.
3. :func:`add_edits` stores each difference as a comment. A fingerprint keeps a second upload from repeating it.
4. :func:`apply_edit` merges a comment's change into the §, when the secretary accepts it.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import PROTOKOLL
from app.documents.word import NotWordError
from app.documents.word.reviewed_copy import ReturnedFile, read_returned
from app.documents.word.stamps import Stamper, add_stamp
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, secrecy
from app.kernel.text.office_archive import MAX_AWAITED_XML_MB, is_long_document
from app.kernel.text.rich.apply_edits import list_lines, reword
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain import standing_item_text
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, split_nonblank_lines
from app.meetings.minutes.domain.lifecycle import closing_sentence
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.queries.frozen_versions import list_versions
from app.meetings.minutes.services import access
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, store_decision
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.review import queries, services
from app.meetings.review.domain import draft_changes, merging, word_clauses, word_comparison, word_edits, word_layout
from app.meetings.review.domain.word_edits import Edit, Present, Target
from app.meetings.review.domain.word_layout import COVER, Heading, Keys, Layout, Section
from app.meetings.review.models import ReviewComment, WordEdit
from app.meetings.review.services import drafts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_record_audit = audit_log.Recorder("review")
_MIN_SHARED_LINES = 0.3  # a file with a smaller share of the printed lines counts as another document


def _get_stamper(meeting: Meeting) -> Stamper:
    return Stamper(settings().secret_key, f"minutes of meeting {meeting.id}")


def _list_headings(facts: MinutesFacts) -> list[Heading]:
    return [Heading(paragraph.id, paragraph.label, paragraph.heading) for paragraph in facts.paragraphs]


def _build_keys(meeting: Meeting, headings: Sequence[Heading | Section]) -> Keys:
    return Keys.for_labels([each.label for each in headings if each.label], _get_stamper(meeting).hash_text)


def _build_layout(meeting: Meeting, file: ReturnedFile, headings: Sequence[Heading]) -> Layout:
    return word_layout.build_layout(file.lines, headings, _build_keys(meeting, headings))


def stamp_draft(session: Session, meeting: Meeting, content: bytes) -> bytes:
    """Return the draft's Word file with a stamp of its lines, against which later changes are detected."""
    layout = _build_layout(meeting, read_returned(content), _list_headings(minutes.load_minutes(session, meeting.id)))
    return add_stamp(content, _get_stamper(meeting).pack(layout))


@dataclass(frozen=True, slots=True)
class Reading:
    """The result of an upload."""

    added: Sequence[ReviewComment]
    repeated: int  # the number of edits that an earlier upload already had
    resolved: int  # how many of those were closed, because they have since been resolved in Word


def read_edits(session: Session, *, meeting: Meeting, filename: str, content: bytes) -> list[word_edits.Edit]:
    """Return the changes and comments in a file. This is slow and writes nothing, so give it a read-only session.

    Raises:
        DomainError: on ``file`` for any other file; ``review.attested``.
    """
    if not filename.lower().endswith(".docx") or files.validate_upload(filename, content) != DOCX:
        raise DomainError("review.not_word", field="file")
    if is_long_document(content):
        raise DomainError("review.too_long", field="file", limit=MAX_AWAITED_XML_MB)
    try:
        returned = read_returned(content)
    except NotWordError:
        raise DomainError("review.other_file", field="file") from None
    _find_open_version_id(session, meeting.id)  # refuses signed minutes
    facts = minutes.load_minutes(session, meeting.id)
    comparison = _build_comparison(session, meeting, facts, returned)
    return list(word_comparison.list_edits(comparison, returned.lines))


def _find_open_version_id(session: Session, meeting_id: int) -> int | None:
    """Return the id of the locked version, or None for a draft. Raise ``review.attested`` for signed minutes."""
    version = minutes.find_current_version(session, meeting_id)
    if version is not None and not services.is_open(version):
        raise DomainError("review.attested")
    return version.id if version else None


def add_edits(session: Session, *, actor: Actor, meeting: Meeting, edits: Sequence[word_edits.Edit]) -> Reading:
    """Make a comment of each new edit. The minutes do not change.

    Raises:
        DomainError: ``review.attested``, ``review.not_draft``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    version_id = _find_open_version_id(session, meeting.id)
    facts = minutes.load_minutes(session, meeting.id)
    earlier = {row.edit.fingerprint: row for row in queries.list_meeting_comments(session, meeting.id) if row.edit}
    added = []
    resolved = 0
    for fingerprint, edit in _pair_with_fingerprints(meeting, edits):
        if comment := earlier.get(fingerprint):
            may_resolve = comment.person_id == actor.person_id or actor.may(WRITE_MINUTES, meeting)
            if may_resolve and _resolve_as_in_word(session, actor, comment, edit):
                resolved += 1
            continue
        values: dict[str, Any] = {"actor": actor, "text": edit.text}
        values["paragraph_id"] = edit.paragraph_id if facts.paragraph(edit.paragraph_id) else None
        if version_id is None:
            comment = drafts.comment_on_draft(session, meeting=meeting, **values)
        else:
            comment = services.add_comment(session, version_id=version_id, **values)
        comment.edit = WordEdit(
            target=edit.target,
            old_text=edit.old,
            new_text=edit.new,
            author=edit.author,
            fingerprint=fingerprint,
            field_text=edit.field_text,
            replies_to=edit.remark.replies_to if edit.remark else None,
        )
        _resolve_as_in_word(session, actor, comment, edit)
        added.append(comment)
    return Reading(added, len(edits) - len(added), resolved)


def _resolve_as_in_word(session: Session, actor: Actor, comment: ReviewComment, edit: Edit) -> bool:
    """Resolve a comment that is resolved in the file, but only once: the secretary may have reopened it."""
    if not (edit.remark and edit.remark.is_resolved and comment.edit) or comment.edit.is_resolved_in_word:
        return False
    comment.edit.is_resolved_in_word = True
    services.resolve_comment(session, actor=actor, comment_id=comment.id)
    return True


def _pair_with_fingerprints(meeting: Meeting, edits: Sequence[Edit]) -> Iterator[tuple[str, Edit]]:
    """Yield each edit with its fingerprint. That includes a count, since a § may have the same change twice."""
    seen: Counter[str] = Counter()
    for edit in edits:
        identity = f"{edit.paragraph_id} {edit.identity}"
        seen[identity] += 1
        yield _get_stamper(meeting).hash_text(f"{identity} {seen[identity]}"), edit


def _build_comparison(
    session: Session, meeting: Meeting, facts: MinutesFacts, returned: ReturnedFile
) -> word_edits.Comparison:
    """Collect the lines that the file had when it was downloaded, and the minutes as they would be printed today."""
    layout, locked_file = _find_source(session, meeting, returned)
    keys = _build_keys(meeting, layout)
    context = access.build_current_context(session, facts)
    today = read_returned(files.render_document(session, PROTOKOLL, context).content)
    today_by_id = word_layout.divide(_build_layout(meeting, today, _list_headings(facts)), today.lines, keys)
    parts = draft_changes.map_parts_by_place(context)
    # Today's state of the cover page and of each §.
    present = {COVER: Present(today_by_id[COVER], {}, draft_changes.extract_texts(draft_changes.FRONT, context))}
    elections = queries.list_election_digests(session, meeting.id)
    for paragraph in facts.paragraphs:
        part = parts[paragraph.number]
        present[paragraph.id] = Present(
            lines=today_by_id.get(paragraph.id, ()),
            fields=_map_fields(facts, paragraph, elections),
            parts=draft_changes.extract_texts(paragraph.number, part),
            is_attested=_is_attested(paragraph),
            has_ruling=word_clauses.has_ruling(paragraph, compute_decision(facts, paragraph)),
            proposal=[part["forslag_inledning"], *part["forslag"]],
        )
    # The layout has only hashes. A printed line's text is known if any of these versions still has it.
    lines = [*returned.lines, *returned.untracked, *(locked_file.lines if locked_file else ()), *today.lines]
    secret_ids = secrecy.map_grounds(session, "paragraph", [paragraph.id for paragraph in facts.paragraphs])
    known = {keys.of(line): line for line in lines}
    return word_edits.Comparison(
        layout,
        keys,
        known,
        present,
        secret_ids,
        _list_generated_sentences(facts),
        returned.untracked,
        facts.charter.decision_words,
    )


class _Source(NamedTuple):
    layout: Layout
    locked_file: ReturnedFile | None  # None for a draft, whose file is not stored


def _find_source(session: Session, meeting: Meeting, returned: ReturnedFile) -> _Source:
    """Return the download that a file is a copy of. Of several locked versions, the most similar one is chosen."""
    sources = []
    if stamp := _get_stamper(meeting).unpack(returned.origin.stamp):
        sources.append(_Source([Section(*fields) for fields in stamp], None))
    ids = queries.map_paragraph_ids(session, meeting.id)
    # Locked minutes have no stamp, and are recognised by their title and time of creation.
    versions = () if returned.origin.stamp else list_versions(session, meeting.id, None)
    for version in versions:
        try:
            locked = read_returned(files.read_content(version.file_version))
        except NotWordError:  # erased
            continue
        if (locked.origin.title, locked.origin.created) == (returned.origin.title, returned.origin.created):
            headings = [Heading(ids[row["tal"]], row["nummer"], row["rubrik"]) for row in version.data["paragrafer"]]
            sources.append(_Source(_build_layout(meeting, locked, headings), locked))

    def measure_shared_lines(source: _Source) -> float:
        return word_layout.measure_remainder(source.layout, returned.lines, _build_keys(meeting, source.layout))

    best = max(sources, key=measure_shared_lines, default=None)
    if best is None or measure_shared_lines(best) < _MIN_SHARED_LINES:
        raise DomainError("review.other_file", field="file")
    return best


def _is_attested(paragraph: ParagraphFacts) -> bool:
    return bool(paragraph.immediate_version and paragraph.immediate_version.attested_on)


def _list_generated_sentences(facts: MinutesFacts) -> list[str]:
    """List the sentences on the justering and the closing, which Klubba writes from the meeting's times and places."""
    days = (None, facts.hours.last_day)
    closings = [closing_sentence.closing_sentence(facts.closed_at, day) for day in days if facts.closed_at]
    attestation = standing_item_text.attestation_sentence(
        facts.attestation_place, facts.attestation_on, facts.attestation_time
    )
    return [*closings, *filter(None, [attestation])]


def _map_fields(facts: MinutesFacts, paragraph: ParagraphFacts, elections: Collection[str]) -> dict[Target, list[str]]:
    """Return the lines of each field that a change in Word may be applied to."""
    if _is_attested(paragraph):
        return {}
    fields = {
        Target.HEADING: [paragraph.heading],
        Target.BACKGROUND: list_lines(RichText.from_text(paragraph.background, Notation.SIMPLE)),
        Target.NOTES: list_lines(RichText.from_text(paragraph.notes, Notation.NONE)),
        Target.DISPATCH: list(split_nonblank_lines(paragraph.dispatch_to)),
    }
    clauses = word_clauses.list_editable(paragraph, compute_decision(facts, paragraph), elections)
    if clauses is not None:
        fields[Target.CLAUSE] = [clause.text for clause in clauses]
    return fields


def _merge_into_field(edit: WordEdit, today: Sequence[str]) -> list[str] | None:
    """Make the edit to the field as it was at the upload, and merge that with today's. None if they conflict."""
    # ``field_text`` is the field at the upload. Edits that earlier releases stored do not have it.
    original = today if edit.field_text is None else edit.field_text.splitlines()
    edited = word_edits.replace_lines(original, edit.old_text.splitlines(), edit.new_text.splitlines())
    return None if edited is None else merging.merge_lines(original, today, edited)


@dataclass(frozen=True, slots=True)
class AppliedEdits:
    applied: int
    skipped: int


def apply_edits(session: Session, *, actor: Actor, meeting: Meeting, last_id: int) -> AppliedEdits:
    """Apply the open changes up to the last one that the page showed. One that conflicts stays open."""
    _require_unlocked(session, access.lock_and_refresh_meeting(session, meeting.id))
    applied = skipped = 0
    for comment in queries.list_meeting_comments(session, meeting.id):
        if not comment.is_applicable or comment.id > last_id:
            continue
        try:
            with session.begin_nested():
                apply_edit(session, actor=actor, meeting=meeting, comment_id=comment.id)
            applied += 1
        except DomainError:
            skipped += 1
    return AppliedEdits(applied, skipped)


def _require_unlocked(session: Session, meeting: Meeting) -> None:
    if version := minutes.find_current_version(session, meeting.id):
        raise DomainError("review.locked" if services.is_open(version) else "review.attested")


def apply_edit(session: Session, *, actor: Actor, meeting: Meeting, comment_id: int) -> ReviewComment:
    """Apply a change from Word to its field and resolve its comment. Safe to call twice.

    Raises:
        DomainError: ``review.locked``, ``review.not_applicable``, ``review.text_changed``, ``immediate.frozen``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    comment = queries.get_comment(session, comment_id)
    session.refresh(comment)
    edit = comment.edit
    if edit and edit.applied_at:
        return comment
    if edit is None or comment.paragraph_id is None or not comment.is_applicable:
        raise DomainError("review.not_applicable")
    _require_unlocked(session, meeting)
    row, facts, paragraph = lock_decision_for_edit(session, meeting, comment.paragraph_id)
    current_lines = _map_fields(facts, paragraph, queries.list_election_digests(session, meeting.id)).get(edit.target)
    if current_lines is None:
        raise DomainError("review.not_applicable")
    merged_lines = _merge_into_field(edit, current_lines)
    if merged_lines is None:
        raise DomainError("review.text_changed")
    decision = compute_decision(facts, paragraph)
    values: dict[str, Any] = {name: getattr(row, name) for name in ("heading", "background", "notes", "dispatch_to")}
    clauses = [(clause.key, clause.text) for clause in decision.typed]
    if edit.target is Target.CLAUSE:
        if word_clauses.has_ruling(paragraph, decision) and any(map(word_clauses.reads_as_ruling, merged_lines)):
            raise DomainError("review.not_applicable")  # the § has got its ruling since the file was read
        decision = store_decision(session, row, word_clauses.with_typed_outcome(paragraph, decision), facts=facts)
        clauses = word_clauses.replace_clauses(decision.typed, current_lines, merged_lines)
    elif edit.target in {Target.BACKGROUND, Target.NOTES}:
        values[edit.target.value] = reword(values[edit.target.value], merged_lines)
    else:
        values[edit.target.value] = "\n".join(merged_lines)
    paragraph_edits.save_paragraph(
        session,
        actor=actor,
        meeting=meeting,
        paragraph_id=row.id,
        version=row.version_id,
        clauses=[text for _, text in clauses],
        keys=[key for key, _ in clauses],
        **values,
    )
    edit.applied_at = comment.resolved_at = clock.now()
    edit.field_text = None
    comment.resolved_by = actor.name
    _record_audit(session, actor, comment, "applied", f"förde in en ändring från Word i {paragraph.label}")
    return comment
