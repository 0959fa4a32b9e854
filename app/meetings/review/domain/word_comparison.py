"""List the changes and comments in minutes that were edited in Word (ADR 82). Pure.

The *returned* file is compared with the lines that were *printed* in it at the download. Comparing it with *today's*
text would revert changes made in Klubba since. Lines are identified by their keys, which are hashes.

1. Divide the file into §§ (``word_layout.py``), and report deleted, moved and renumbered ones.
2. In each §, pair the printed lines with the returned ones (``word_versions.py``).
3. Choose the field that each changed pair belongs to (``word_targets.py``).
4. Make an ``Edit`` of each run of pairs with the same field. It either has the field's new text (``word_fields.py``),
   or describes a change that the secretary must make by hand.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from itertools import groupby

from app.kernel.text.rich.apply_edits import fold_line, pair_lines
from app.kernel.text.swedish import join_words
from app.kernel.text.word.word_lines import Line
from app.kernel.text.word.word_links import WRITTEN_ADDRESS
from app.meetings.review.domain import word_layout
from app.meetings.review.domain.word_edits import FIELD_LABELS, Comparison, Edit, Target
from app.meetings.review.domain.word_fields import find_field_change
from app.meetings.review.domain.word_layout import COVER, Layout
from app.meetings.review.domain.word_targets import list_targets
from app.meetings.review.domain.word_versions import LinePair, SectionVersions, is_sentence_in_place_of


def list_edits(comparison: Comparison, lines: Sequence[Line]) -> Iterator[Edit]:
    """Yield every difference between the file's lines and the printed ones, and every comment in the file."""
    layout = comparison.layout  # the printed lines' keys, § by §
    keys = comparison.keys  # computes a line's key, and finds its label (the § number)
    returned_by_id = word_layout.divide(layout, lines, keys)
    before_tracking_by_id = word_layout.divide(layout, comparison.untracked, keys)
    unmoved_ids = _find_unmoved_ids(layout, list(returned_by_id))
    owners = word_layout.map_owners(layout)  # the § of each line that was printed in only one §
    secret_owners = {key: owner for key, owner in owners.items() if owner in comparison.secret_ids}
    is_renumbered = False
    for section in layout:
        paragraph_id = section.paragraph_id
        returned = returned_by_id.get(paragraph_id)
        before_tracking = before_tracking_by_id.get(paragraph_id, ())
        if returned is None:
            if paragraph_id in comparison.present:  # the § still exists in Klubba
                author = _name_authors(before_tracking)
                yield Edit(paragraph_id, Target.PARAGRAPH, "Paragrafen är struken i Word.", "deleted", author=author)
            continue
        if paragraph_id not in unmoved_ids:
            author = _name_authors(returned[:1])
            yield Edit(paragraph_id, Target.PARAGRAPH, "Paragrafen är flyttad i Word.", "moved", author=author)
        number = keys.find_label(returned[0]).split()
        if number and number != section.label.split():
            is_renumbered = True
        secret_keys = {key for key, owner in secret_owners.items() if owner != paragraph_id}
        versions = SectionVersions(comparison, section, returned)
        yield from _SectionComparer(versions, before_tracking, secret_keys, comparison.generated).list_edits()
    if is_renumbered:
        yield Edit(COVER, Target.PARAGRAPH, "Paragrafnummer är ändrade i Word. Klubba numrerar själv.", "renumbered")


def _find_unmoved_ids(layout: Layout, returned_ids: list[int]) -> set[int]:
    """Return the §§ that keep their printed order in the file."""
    printed_ids = [section.paragraph_id for section in layout if section.paragraph_id in returned_ids]
    unmoved_ids: set[int] = set()
    for start, _, size in SequenceMatcher(None, printed_ids, returned_ids, autojunk=False).get_matching_blocks():
        unmoved_ids.update(printed_ids[start : start + size])
    return unmoved_ids


@dataclass(frozen=True, slots=True)
class _SectionComparer:
    """Lists the edits within one §."""

    versions: SectionVersions
    before_tracking: Sequence[Line]  # the § with Word's tracked changes undone; a deleted line has its author here
    secret_keys: Collection[str]  # the lines of other, secret §§, which must not be quoted in this one
    generated: Collection[str]  # sentences that Klubba writes from the meeting's times

    def list_edits(self) -> Iterator[Edit]:
        pairs, deleted_proposal = self._split_off_proposal(self._pair_lines())
        for target, positions in _group_changes(pairs, list_targets(self.versions, pairs)):
            if edit := self._build_edit(target, pairs, positions):
                yield edit
        all_positions = range(len(deleted_proposal))
        if deleted_proposal and (edit := self._build_edit(Target.PARAGRAPH, deleted_proposal, all_positions)):
            yield edit
        yield from self._list_remarks()

    def _pair_lines(self) -> list[LinePair]:
        versions, section = self.versions, self.versions.section
        printed_texts = [versions.keys.strip_label(line) if line else "" for line in versions.printed]
        returned_texts = [versions.keys.strip_label(line) for line in versions.returned]
        at = section.heading_at  # the heading's index among the §'s lines
        if section.paragraph_id and at < len(versions.returned) and versions.returned[at].style == section.style:
            # Give both headings the same text, so that they are paired however little they have in common.
            printed_texts[at] = returned_texts[at] = FIELD_LABELS[Target.HEADING]
        pairs = pair_lines(versions.printed_keys, versions.returned_keys, printed_texts, returned_texts)
        return [LinePair(*pair) for pair in pairs]

    def _split_off_proposal(self, pairs: Sequence[LinePair]) -> tuple[list[LinePair], list[LinePair]]:
        """Return the other pairs, and the deleted lines of the proposed decision ("Förslag till beslut").

        A sentence that is written in the proposal's place then counts as added, and joins the text above it.
        """
        versions = self.versions
        others, deleted = [], []
        for pair in pairs:
            proposal_line = versions.get_printed(pair.printed) if pair.printed in versions.printed_proposal else None
            if proposal_line is None:
                others.append(pair)
            elif pair.returned is None:
                deleted.append(pair)
            elif is_sentence_in_place_of(proposal_line, versions.returned[pair.returned]):
                deleted.append(LinePair(pair.printed, None))
                others.append(LinePair(None, pair.returned))
            else:
                others.append(pair)
        return others, deleted

    def _build_edit(self, target: Target, pairs: Sequence[LinePair], positions: Sequence[int]) -> Edit | None:
        """Build the edit for the pairs at these positions, or return None if Klubba already has the change."""
        versions = self.versions
        changed = [pairs[position] for position in positions]
        old_indexes = [pair.printed for pair in changed if pair.printed is not None]
        new_indexes = [pair.returned for pair in changed if pair.returned is not None]
        if self._is_applied_already(old_indexes, new_indexes):
            return None
        old = [line for index in old_indexes if (line := versions.printed[index])]
        new = [versions.returned[index] for index in new_indexes]

        # Rewordings made in Klubba since the download are merged into ``printed`` and ``returned``. The edit's identity
        # uses the keys of the lines without them, so that it depends only on the file.
        old_keys = [versions.section.keys[index] for index in old_indexes]
        new_keys = [versions.keys.of(versions.file_lines[index]) for index in new_indexes]
        identity = " ".join([*old_keys, ">", *new_keys])
        deletions = [line for line in self.before_tracking if versions.keys.of(line) in old_keys]
        edit = Edit(versions.section.paragraph_id, target, "", identity, author=_name_authors([*deletions, *new]))

        if any(key in self.secret_keys for key in new_keys):
            text = "Text ur en paragraf med sekretess har lagts här i Word. Den visas inte och förs inte in."
            return replace(edit, target=Target.PARAGRAPH, text=text)
        if self._changes_generated_sentence(old, new):
            target = Target.ATTENDANCE
        if target in FIELD_LABELS and (change := find_field_change(versions, target, pairs, positions)):
            text = f"Ändring i Word: {FIELD_LABELS[target]}."
            field_text = "\n".join(versions.today.fields[target])
            return replace(edit, text=text, old=change.old, new=change.new, field_text=field_text)
        is_attendance = target is Target.ATTENDANCE or edit.paragraph_id == COVER
        edit = replace(edit, target=Target.ATTENDANCE if is_attendance else Target.PARAGRAPH)
        return self._describe_manual_edit(edit, old_indexes, old, new)

    def _is_applied_already(self, old_indexes: Sequence[int], new_indexes: Sequence[int]) -> bool:
        """Return whether Klubba has lost all the old lines, and gained all the new ones, since the download."""
        versions = self.versions
        if any(versions.printed_keys[index] in versions.today_keys for index in old_indexes):
            return False
        if not new_indexes:  # a deletion; any new line in Klubba could be an old one reworded, and not deleted
            return set(versions.today_keys) <= {*versions.printed_keys, *versions.returned_keys}
        new_keys = [versions.returned_keys[index] for index in new_indexes]
        return all(key in versions.today_keys and key not in versions.printed_keys for key in new_keys)

    def _changes_generated_sentence(self, old: Sequence[Line], new: Sequence[Line]) -> bool:
        old_text = fold_line(_join(old))
        new_text = fold_line(_join(new))
        return any(sentence in old_text and sentence not in new_text for sentence in map(fold_line, self.generated))

    def _describe_manual_edit(
        self, edit: Edit, old_indexes: Sequence[int], old: Sequence[Line], new: Sequence[Line]
    ) -> Edit:
        """Return the edit with its explanation and lines. Today's lines stand in for old ones that are not known."""
        versions = self.versions
        today_lines = versions.list_similar_new_today(new) or self._list_today_in_place_of(old_indexes)
        if old_indexes:
            has_changed = any(versions.printed_keys[index] not in versions.today_keys for index in old_indexes)
        else:
            has_changed = bool(today_lines)
        text = self._explain(old, new, has_changed_in_klubba=has_changed)
        has_unknown_old_text = len(old) < len(old_indexes)  # only the hash of some printed line is left
        if not old_indexes or has_unknown_old_text:
            old = today_lines
            if today_lines:
                text += " Ändringen visas mot dagens text."
        return replace(edit, text=text, old=_join(old), new=_join(new))

    def _list_today_in_place_of(self, old_indexes: Sequence[int]) -> list[Line]:
        """List the lines that have replaced these printed lines in Klubba."""
        versions = self.versions
        matcher = SequenceMatcher(None, versions.printed_keys, versions.today_keys, autojunk=False)
        lines: list[Line] = []
        for _, printed_start, printed_end, today_start, today_end in matcher.get_opcodes():
            if any(printed_start <= index < printed_end for index in old_indexes):
                lines += versions.today.lines[today_start:today_end]
        return [line for line in lines if versions.keys.of(line) not in versions.printed_keys]

    def _explain(self, old: Sequence[Line], new: Sequence[Line], *, has_changed_in_klubba: bool) -> str:
        """Return the comment's text for a change that cannot be applied with a click."""
        versions = self.versions
        if not versions.today.lines:
            return f"Ändring i Word av {versions.section.label}, som inte längre finns."
        if versions.today.is_attested:
            return "Ändring i Word av en paragraf som redan är justerad. Den kan inte föras in."
        if has_changed_in_klubba and not new:
            return "Text som har ändrats i Klubba sedan filen hämtades är struken i Word."
        if has_changed_in_klubba:
            return "Ändring i Word av text som har ändrats i Klubba sedan filen hämtades."
        if not old and versions.keys.find_label(new[0]):
            return "Ny paragraf i Word. Den läggs till i protokollet för hand."
        parts = (versions.find_part(line.text) for line in old)
        part = next(filter(None, parts), "")
        subject = f"Ändring i Word: {part}" if part else "Ändring i Word"
        return f"{subject}. Den görs för hand i fältet."

    def _list_remarks(self) -> Iterator[Edit]:
        """Yield Word's comments, and the footnotes that the template does not print."""
        versions = self.versions
        paragraph_id = versions.section.paragraph_id
        template_footnotes = {note for line in versions.today.lines for note in line.footnotes}
        quotable_text = self._build_quotable_text()
        for index, line in enumerate(versions.file_lines):
            key = versions.keys.of(line)
            is_title = paragraph_id == COVER and index == 0
            for remark in line.remarks:
                if remark.marked:
                    quote = " ".join(words for words in remark.marked if fold_line(words) in quotable_text)
                else:
                    quote = "" if is_title or key in self.secret_keys else line.text
                identity = f"remark {key} {remark.author} {fold_line(remark.text)}"
                yield Edit(
                    paragraph_id, Target.REMARK, remark.text, identity, old=quote, author=remark.author, remark=remark
                )
            for note in line.footnotes:
                if note not in template_footnotes:
                    text = "Fotnot i Word. Protokollet har inga fotnoter, så texten skrivs in för hand."
                    yield Edit(paragraph_id, Target.PARAGRAPH, text, f"footnote {note}", new=note)

    def _build_quotable_text(self) -> str:
        """Return the text that a comment may quote. Its selection may begin in another §, which may be secret."""
        lines = [*self.versions.file_lines, *self.before_tracking]
        texts = [line.text for line in lines if self.versions.keys.of(line) not in self.secret_keys]
        text = fold_line(" ".join(texts).replace("\t", " "))
        return f"{text} {WRITTEN_ADDRESS.sub('', text)}"  # both with and without the addresses of links


def _group_changes(pairs: Sequence[LinePair], targets: Sequence[Target | None]) -> Iterator[tuple[Target, list[int]]]:
    """Yield each edit's target and positions in ``pairs``. A run of mere rewordings gives one edit for each line."""
    for target, group in groupby(range(len(pairs)), lambda position: targets[position]):
        if target is None:
            continue
        positions = list(group)
        if all(pairs[position].has_both for position in positions):
            yield from ((target, [position]) for position in positions)
        else:
            yield target, positions


def _name_authors(lines: Sequence[Line]) -> str:
    authors = [author for line in lines for author in line.authors]
    return join_words(list(dict.fromkeys(authors)))


def _join(lines: Sequence[Line]) -> str:
    return "\n".join(f"{line.label.strip()} {line.text}".strip() for line in lines)
