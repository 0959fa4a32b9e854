"""What was changed in a Word copy of the minutes, § by §, and how a change is put into its field (ADR 82). Pure."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from enum import StrEnum
from itertools import groupby

from app.kernel.text.rewording import ITEM, Pair, fold_line, format_item, keep_typed_minus, measure_likeness, pair_lines
from app.kernel.text.swedish import join_words
from app.kernel.text.word_lines import Line, Remark
from app.kernel.text.word_links import WRITTEN_ADDRESS
from app.meetings.review.domain import word_clauses, word_layout
from app.meetings.review.domain.rebasing import SAME_LINE, iter_rebased
from app.meetings.review.domain.word_layout import COVER, Keys, Layout, Section

SENTENCES = {
    "review.not_word": (
        "Bara Word-filer (.docx) kan läsas in. Spara filen i det formatet, eller skriv kommentarer vid paragraferna."
    ),
    "review.other_file": (
        "Filen går inte att känna igen som det här protokollet, och inget har lästs in. Välj ”Hämta som Word” och "
        "gör ändringarna i den filen, eller skriv kommentarer vid paragraferna."
    ),
    "review.too_long": (
        "Filen har mer än {limit} MB text och formatering, och inget har lästs in. Ta bort inklistrade bilagor, "
        "eller skriv kommentarer vid paragraferna."
    ),
    "review.attested": "Protokollet är justerat och kan inte ändras. Ett skrivfel rättas under Rättelser.",
    "review.locked": "Protokollet är låst. Lås upp det under Justering, och för sedan in ändringen.",
    "review.not_applicable": "Den här kommentaren kan inte föras in i texten. Ändra i paragrafen.",
    "review.text_changed": "Samma ord har redan ändrats, så ändringen är inte införd. Ändra i paragrafen.",
}


class Target(StrEnum):
    """The field that a change can be put into, or else where the secretary is led."""

    HEADING = "heading"
    BACKGROUND = "background"
    NOTES = "notes"
    DISPATCH = "dispatch_to"
    CLAUSE = "clause"
    PARAGRAPH = "paragraph"
    ATTENDANCE = "attendance"  # with the duties and times
    REMARK = "remark"  # a comment in Word's margin


FIELD_LABELS = {
    Target.HEADING: "Rubrik",
    Target.BACKGROUND: "Bakgrund",
    Target.NOTES: "Anteckningar",
    Target.DISPATCH: "Expedieras till",
    Target.CLAUSE: "Att-sats",
}
_OF_LINES = {Target.BACKGROUND, Target.NOTES, Target.DISPATCH}
_ATTENDANCE_LABELS = {"Närvaro", "Jäv"}
_PRESENTER = "Föredragande"  # printed among the sentences on attendance, but typed in the §
_OPENING_LABELS = {*_ATTENDANCE_LABELS, _PRESENTER, "Diarienummer"}
_DECIDING = re.compile(r".*\bbeslut\w*:$")


@dataclass(frozen=True, slots=True)
class Edit:
    """A review comment to be. ``identity`` depends only on the file, so that it is the same at every upload."""

    paragraph_id: int
    target: Target
    text: str
    identity: str
    old: str = ""
    new: str = ""
    author: str = ""
    field_text: str | None = None  # all the lines of its field today
    remark: Remark | None = None


@dataclass(frozen=True, slots=True)
class Present:
    """A § as it is today."""

    lines: Sequence[Line] = ()  # as printed
    fields: Mapping[Target, Sequence[str]] = field(default_factory=dict)  # the lines of what may be applied
    parts: Mapping[str, str] = field(default_factory=dict)  # all its text, by label
    is_attested: bool = False  # by itself, before the rest (rule IMM)
    has_ruling: bool = False
    proposal: Sequence[str] = ()  # as printed: the lead-in, then the att-satser


@dataclass(frozen=True, slots=True)
class Comparison:
    """``known`` has the text of the printed lines that can still be told, by key."""

    layout: Layout
    keys: Keys
    known: Mapping[str, Line]
    present: Mapping[int, Present]
    secret_ids: Collection[int]
    generated: Collection[str]  # sentences that Klubba keeps up to date inside typed text
    untracked: Sequence[Line] = ()  # the file before its tracked changes
    decision_words: str = ""


def list_edits(comparison: Comparison, lines: Sequence[Line]) -> Iterator[Edit]:
    """Yield every difference between the file and what was printed, and every comment in it."""
    layout, keys = comparison.layout, comparison.keys
    returned = word_layout.divide(layout, lines, keys)
    untracked = word_layout.divide(layout, comparison.untracked, keys)
    order = [section.paragraph_id for section in layout if section.paragraph_id in returned]
    blocks = SequenceMatcher(None, order, list(returned), autojunk=False).get_matching_blocks()
    in_place = {paragraph_id for start, _, size in blocks for paragraph_id in order[start : start + size]}
    owners = word_layout.map_owners(layout)
    secret_keys = {key: owner for key, owner in owners.items() if owner in comparison.secret_ids}
    is_renumbered = False
    for section in layout:
        paragraph_id, own = section.paragraph_id, returned.get(section.paragraph_id)
        earlier = untracked.get(paragraph_id, ())
        if own is None:
            if paragraph_id in comparison.present:
                yield Edit(
                    paragraph_id,
                    Target.PARAGRAPH,
                    "Paragrafen är struken i Word.",
                    "deleted",
                    author=_name_authors(earlier),
                )
            continue
        if paragraph_id not in in_place:
            yield Edit(
                paragraph_id, Target.PARAGRAPH, "Paragrafen är flyttad i Word.", "moved", author=_name_authors(own[:1])
            )
        is_renumbered |= keys.find_label(own[0]).split() not in ([], section.label.split())
        foreign = {key for key, owner in secret_keys.items() if owner != paragraph_id}
        yield from _SectionComparer(comparison, section, own, earlier, foreign).list_edits()
    if is_renumbered:
        yield Edit(COVER, Target.PARAGRAPH, "Paragrafnummer är ändrade i Word. Klubba numrerar själv.", "renumbered")


class _SectionComparer:
    """Compares one § of the file with what was printed for it."""

    def __init__(
        self,
        comparison: Comparison,
        section: Section,
        lines: Sequence[Line],
        untracked: Sequence[Line],
        secret: Collection[str],
    ) -> None:
        self._section, self._keys = section, comparison.keys
        self._present = comparison.present.get(section.paragraph_id, Present())
        self._present_keys = [*map(self._keys.of, self._present.lines)]
        self._old = [comparison.known.get(key) for key in section.keys]
        self._new = list(lines)
        self._returned, self._untracked = lines, untracked
        self._printed_keys = section.keys  # rebasing leaves these and the returned lines as the file has them
        self._secret = secret
        self._generated = [*map(fold_line, comparison.generated)]
        self._decision_words = comparison.decision_words
        self._proposal = self._find_proposal(self._old)
        proposal_today = self._find_proposal(self._present.lines)
        self._without_proposal = [line for at, line in enumerate(self._present.lines) if at not in proposal_today]
        self._rebase(comparison.known)
        self._new_keys = [*map(self._keys.of, self._new)]

    def _find_proposal(self, lines: Sequence[Line | None]) -> range:
        """Return the indexes of the printed proposal, whose att-satser may read like those of the decision."""
        texts = [fold_line(line.text).removesuffix(":") if line else None for line in lines]
        proposal = [*map(fold_line, self._present.proposal)]
        if not proposal or proposal[0] not in texts:
            return range(0)
        start = texts.index(proposal[0])
        end = start + 1
        while end < len(texts) and texts[end] in proposal:
            end += 1
        return range(start, end)

    def _rebase(self, known: Mapping[str, Line]) -> None:
        keys = list(self._printed_keys)
        for rebased in iter_rebased(self._printed_keys, known, self._without_proposal, self._returned, self._keys):
            if self._present.fields and rebased.printed_index not in self._proposal:
                keys[rebased.printed_index] = self._keys.of(rebased.today)
                self._old[rebased.printed_index] = rebased.today
                self._new[rebased.returned_index] = rebased.merged
        self._section = self._section._replace(keys=keys)

    def list_edits(self) -> Iterator[Edit]:
        old_texts = [self._keys.strip_label(line) if line else "" for line in self._old]
        new_texts, at = [*map(self._keys.strip_label, self._new)], self._section.heading_at
        if self._section.paragraph_id and at < len(self._new) and self._new[at].style == self._section.style:
            old_texts[at] = new_texts[at] = FIELD_LABELS[Target.HEADING]  # a pair, however little they have in common
        pairs, struck = self._split_off_proposal(pair_lines(self._section.keys, self._new_keys, old_texts, new_texts))
        targets = self._list_targets(pairs)
        self._mark_conflicts(pairs, targets)
        self._mark_deleted_decision(pairs, targets)
        for target, group in groupby(range(len(pairs)), targets.__getitem__):
            run = list(group)
            is_line_by_line = all(None not in pairs[position] for position in run)
            for positions in [] if target is None else [[each] for each in run] if is_line_by_line else [run]:
                if edit := self._build_edit(target or Target.PARAGRAPH, pairs, positions):
                    yield edit
        if struck and (edit := self._build_edit(Target.PARAGRAPH, struck, range(len(struck)))):
            yield edit
        yield from self._list_remarks()

    def _split_off_proposal(self, pairs: Sequence[Pair]) -> tuple[list[Pair], list[Pair]]:
        """Set the deleted lines of the proposal apart, so that a sentence in their place joins the text above."""
        others: list[Pair] = []
        struck: list[Pair] = []
        for i, j in pairs:
            old = self._old[i] if i is not None and i in self._proposal else None
            if old and j is None:
                struck.append((i, None))
            elif old and j is not None and _is_sentence_in_place_of(old, self._new[j]):
                struck.append((i, None))
                others.append((None, j))
            else:
                others.append((i, j))
        return others, struck

    def _list_remarks(self) -> Iterator[Edit]:
        """Yield the comments, and the footnotes that the template does not print."""
        paragraph_id = self._section.paragraph_id
        printed_notes = {note for line in self._present.lines for note in line.footnotes}
        # A marking may begin in another §, which may be secret.
        quotable = [
            line.text for line in (*self._returned, *self._untracked) if self._keys.of(line) not in self._secret
        ]
        own_words = fold_line(" ".join(quotable).replace("\t", " "))
        own_words += " " + WRITTEN_ADDRESS.sub("", own_words)
        for index, line in enumerate(self._returned):
            key = self._keys.of(line)
            passage = line.text if (index or paragraph_id) and key not in self._secret else ""
            for remark in line.remarks:
                marked = " ".join(words for words in remark.marked if fold_line(words) in own_words)
                identity = f"remark {key} {remark.author} {fold_line(remark.text)}"
                quote = marked if remark.marked else passage
                yield Edit(
                    paragraph_id, Target.REMARK, remark.text, identity, quote, author=remark.author, remark=remark
                )
            for note in line.footnotes:
                if note not in printed_notes:
                    text = "Fotnot i Word. Protokollet har inga fotnoter, så texten skrivs in för hand."
                    yield Edit(paragraph_id, Target.PARAGRAPH, text, f"footnote {note}", new=note)

    def _list_targets(self, pairs: Sequence[Pair]) -> list[Target | None]:
        """Return the field of each pair, or None where nothing has changed."""
        targets: list[Target | None] = []
        for is_added, group in groupby(range(len(pairs)), lambda position: pairs[position][0] is None):
            run = list(group)
            if is_added:
                is_applied = all(self._is_added_already(self._new[pairs[position][1] or 0]) for position in run)
                targets += [None] * len(run) if is_applied else self._list_added_targets(pairs, run)
                continue
            for i, j in (pairs[position] for position in run):
                is_same = i is None or (j is not None and self._section.keys[i] == self._new_keys[j])
                targets.append(None if is_same else self._find_field(i)[0])
        return targets

    def _is_added_already(self, line: Line) -> bool:
        """Say whether Klubba has got this line since the printing, although it may print "att" in another way."""
        since = [each for each in self._without_proposal if self._keys.of(each) not in self._printed_keys]
        texts = [word_clauses.strip_opening(fold_line(each.text), self._decision_words) for each in (line, *since)]
        return texts[0] in texts[1:]

    def _mark_conflicts(self, pairs: Sequence[Pair], targets: list[Target | None]) -> None:
        """Leave to the secretary the new lines that may be another wording of one that Klubba has changed or added.

        A line that both have changed has no known text to be paired by, so it looks deleted, and its new wording added.
        """
        contested = [
            position
            for position, (i, _) in enumerate(pairs)
            if i is not None and targets[position] and self._section.keys[i] not in self._present_keys
        ]
        for is_changed, group in groupby(range(len(pairs)), lambda position: targets[position] is not None):
            run = list(group)
            is_contested = any(position in contested for position in run) and any(None in pairs[at] for at in run)
            for position in run if is_changed else ():
                i, j = pairs[position]
                is_echo = i is None and j is not None and (contested or self._list_nearest_present([self._new[j]]))
                if is_contested or is_echo:
                    targets[position] = Target.PARAGRAPH

    def _mark_deleted_decision(self, pairs: Sequence[Pair], targets: list[Target | None]) -> None:
        """Leave the att-satser to the secretary if a protected one is deleted, since they may be its new wording."""
        deleted = {position: i for position, (i, j) in enumerate(pairs) if i is not None and j is None}
        for position, i in deleted.items():
            line = self._old[i]
            if line and self._is_lead_in(line):
                if position + 1 in deleted and targets[position + 1] is Target.CLAUSE:
                    targets[position] = Target.CLAUSE  # it goes with its att-satser
            elif self._is_in_decision(i) and targets[position] is not Target.CLAUSE:
                targets[:] = [Target.PARAGRAPH if target is Target.CLAUSE else target for target in targets]

    def _is_lead_in(self, line: Line) -> bool:
        return not word_clauses.strip_lead_in(line.text, self._decision_words)

    def _is_in_decision(self, index: int | None) -> bool:
        line = None if index is None or index in self._proposal else self._old[index]
        is_listed = line is not None and fold_line(line.text) in fold_line(self._present.parts.get("Beslut", ""))
        target = self._find_field(index)[0]
        return target is Target.CLAUSE or (is_listed and target is Target.PARAGRAPH)

    def _list_added_targets(self, pairs: Sequence[Pair], run: Sequence[int]) -> Iterator[Target]:
        """Give added lines to the decision or the running text beside them, but not those of a new §."""
        above, below = (self._find_field(_get_old(pairs, position))[0] for position in (run[0] - 1, run[-1] + 1))
        target = next((each for each in (above, below) if each in _OF_LINES), Target.PARAGRAPH)
        is_first_text = self._is_opening(pairs, run[0] - 1) and self._present.fields.get(Target.BACKGROUND) == []
        target = Target.BACKGROUND if target is Target.PARAGRAPH and is_first_text else target
        neighbours = [_get_old(pairs, run[0] - 1), _get_old(pairs, run[-1] + 1)]
        is_in_decision = any(map(self._is_in_decision, neighbours))
        was_decided = any(map(self._is_in_decision, range(len(self._old))))
        is_undecided = not was_decided and neighbours[0] not in self._proposal and None not in self._old
        may_decide = Target.CLAUSE in self._present.fields and (is_in_decision or is_undecided)
        for index in (pairs[position][1] or 0 for position in run):
            line, previous = self._new[index], self._new[index - 1]
            is_in_decision |= target is Target.CLAUSE
            if self._keys.find_label(line) or (line.is_heading and line.style == self._section.style):
                target, may_decide = Target.PARAGRAPH, False
            elif may_decide and word_clauses.adds_to_decision(
                line, previous, self._decision_words, is_in_decision=is_in_decision
            ):
                target = Target.CLAUSE
            elif target is Target.CLAUSE or word_clauses.is_clause(line) or _DECIDING.match(line.text):
                target, may_decide = Target.PARAGRAPH, False
            yield target

    def _is_opening(self, pairs: Sequence[Pair], position: int) -> bool:
        """Say whether a line is the heading, or one of those that are printed between it and the background."""
        index = _get_old(pairs, position)
        line = None if index is None else self._old[index]
        return line is not None and (index == self._section.heading_at or self._find_part(line.text) in _OPENING_LABELS)

    def _find_field(self, index: int | None) -> tuple[Target, str]:
        """Return the field that a printed line is in today, and the line as the field has it."""
        line = None if index is None else self._old[index]
        if index is None or line is None or index in self._proposal:
            return Target.PARAGRAPH, ""
        text, fields = fold_line(line.text), self._present.fields
        if self._section.paragraph_id and index == self._section.heading_at:
            headings = [
                each for each in fields.get(Target.HEADING, ()) if self._section.keys[index] in self._present_keys
            ]
            return (Target.HEADING, headings[0]) if headings else (Target.PARAGRAPH, "")
        printed = [fold_line(each.text) for each in self._without_proposal]
        for target, own in ((name, each) for name in fields if name is not Target.HEADING for each in fields[name]):
            words = _fold_item(own) if line.label else fold_line(own)
            holders = [each for each in printed if each == words] or [each for each in printed if words in each]
            if holders == [text]:
                return target, own
        return Target.ATTENDANCE if self._find_part(text) in _ATTENDANCE_LABELS else Target.PARAGRAPH, ""

    def _find_part(self, text: str) -> str:
        cells = [cell for cell in fold_line(text).split("\t") if cell]
        if text.startswith(_PRESENTER):
            return _PRESENTER
        labels = (
            label for label, part in self._present.parts.items() if all(cell in fold_line(part) for cell in cells)
        )
        return next(labels, "") if cells else ""

    def _build_edit(self, target: Target, pairs: Sequence[Pair], positions: Sequence[int]) -> Edit | None:
        olds = [i for position in positions if (i := pairs[position][0]) is not None]
        news = [j for position in positions if (j := pairs[position][1]) is not None]
        old_keys, new_keys = [self._section.keys[i] for i in olds], [self._new_keys[j] for j in news]
        is_gone = [key not in self._present_keys for key in old_keys]
        if (
            all(is_gone)
            and (new_keys or not self._has_new_lines())  # or else what was struck out has only been reworded
            and all(key in self._present_keys for key in new_keys)
            and not set(new_keys) & set(self._section.keys)
        ):
            return None  # Klubba already says so
        printed_keys = [self._printed_keys[i] for i in olds]
        returned_keys = [self._keys.of(self._returned[j]) for j in news]
        identity = " ".join([*printed_keys, ">", *returned_keys])
        deletions = [line for line in self._untracked if self._keys.of(line) in printed_keys]
        author = _name_authors([*deletions, *(self._new[j] for j in news)])
        edit = Edit(self._section.paragraph_id, target, "", identity, author=author)
        if any(key in self._secret for key in returned_keys):
            text = "Text ur en paragraf med sekretess har lagts här i Word. Den visas inte och förs inte in."
            return replace(edit, target=Target.PARAGRAPH, text=text)
        new = [self._new[j] for j in news]
        old = [line for i in olds if (line := self._old[i])]
        if any(each in fold_line(_join(old)) and each not in fold_line(_join(new)) for each in self._generated):
            target = Target.ATTENDANCE
        if target in FIELD_LABELS and (texts := self._find_field_texts(target, pairs, positions)):
            edit = replace(edit, field_text="\n".join(self._present.fields[target]))
            return replace(edit, text=f"Ändring i Word: {FIELD_LABELS[target]}.", old=texts[0], new=texts[1])
        nearest = self._list_nearest_present(new) or self._list_present_in_place_of(olds)
        text = self._describe(old, new, has_changed=any(is_gone) or bool(nearest and not olds))
        if len(old) < len(olds) or not olds:
            old = nearest
            text += " Ändringen visas mot dagens text." if old else ""
        target = Target.ATTENDANCE if target is Target.ATTENDANCE or not edit.paragraph_id else Target.PARAGRAPH
        return replace(edit, target=target, text=text, old=_join(old), new=_join(new))

    def _has_new_lines(self) -> bool:
        """Say whether Klubba has a line today that neither the printed nor the returned file has."""
        return not {*self._section.keys, *self._new_keys}.issuperset(self._present_keys)

    def _describe(self, old: Sequence[Line], new: Sequence[Line], *, has_changed: bool) -> str:
        if not self._present.lines:
            return f"Ändring i Word av {self._section.label}, som inte längre finns."
        if self._present.is_attested:
            return "Ändring i Word av en paragraf som redan är justerad. Den kan inte föras in."
        if has_changed and not new:
            return "Text som har ändrats i Klubba sedan filen hämtades är struken i Word."
        if has_changed:
            return "Ändring i Word av text som har ändrats i Klubba sedan filen hämtades."
        if not old and self._keys.find_label(new[0]):
            return "Ny paragraf i Word. Den läggs till i protokollet för hand."
        part = next(filter(None, (self._find_part(line.text) for line in old)), "")
        return f"Ändring i Word{f': {part}' if part else ''}. Den görs för hand i fältet."

    def _list_nearest_present(self, new: Sequence[Line]) -> list[Line]:
        """Return today's lines that have come since the printing and resemble the new ones."""
        return [
            line
            for line, key in zip(self._present.lines, self._present_keys, strict=True)
            if key not in self._section.keys
            and any(measure_likeness(line.text, each.text) >= SAME_LINE for each in new)
        ]

    def _list_present_in_place_of(self, olds: Sequence[int]) -> list[Line]:
        """Return today's lines that stand where these printed ones stood, whose own text is no longer known."""
        changes = SequenceMatcher(None, [*self._section.keys], self._present_keys, autojunk=False).get_opcodes()
        return [
            line
            for _, start, end, first, last in changes
            if any(start <= i < end for i in olds)
            for line in self._present.lines[first:last]
            if self._keys.of(line) not in self._section.keys
        ]

    def _find_field_texts(
        self, target: Target, pairs: Sequence[Pair], positions: Sequence[int]
    ) -> tuple[str, str] | None:
        """Return the field's lines before and after, or None if the change does not keep within the field."""
        run = [pairs[position] for position in positions]
        if target is Target.HEADING and (len(run) > 1 or None in run[0]):
            return None
        if all(i is None for i, _ in run):  # the line beside them says where they go
            if self._find_field(_get_old(pairs, positions[0] - 1))[0] is target:
                run.insert(0, pairs[positions[0] - 1])
            elif self._find_field(_get_old(pairs, positions[-1] + 1))[0] is target:
                run.append(pairs[positions[-1] + 1])
        before, after = [], []
        above = None
        for i, j in run:
            own = self._find_field(i)[1]
            before += [own] if own else []
            if j is None or (target is Target.CLAUSE and self._is_lead_in(self._new[j])):
                continue
            old = None if i is None else self._old[i]
            words = self._strip_frame(target, own, old, self._new[j], above)
            above = old
            after.append(self._read_clause(words, old, self._new[j]) if target is Target.CLAUSE else words)
        if before == after or not all(after) or replace_lines(self._present.fields[target], before, after) is None:
            return None
        return "\n".join(before), "\n".join(after)

    def _read_clause(self, words: str, old: Line | None, new: Line) -> str:
        """Return an att-sats as it is stored; nothing if it has become running text, or belongs to the ruling."""
        clause = word_clauses.strip_opening(words, self._decision_words)
        is_running_text = old and word_clauses.is_clause(old) and clause == words and _is_sentence_in_place_of(old, new)
        return "" if is_running_text or (self._present.has_ruling and word_clauses.reads_as_ruling(clause)) else clause

    def _strip_frame(self, target: Target, own: str, old: Line | None, new: Line, above: Line | None) -> str:
        """Return a line without what the template prints around the field; nothing if that has changed."""
        mark = _format_mark(new, old or above) if target in {Target.BACKGROUND, Target.NOTES} else ""
        if not mark and target in {Target.BACKGROUND, Target.NOTES} and not own.startswith(ITEM):
            new = replace(new, text=keep_typed_minus(new.text))
        if old is None:
            return mark + new.text
        before, found, after = self._keys.strip_label(old).partition(_fold_item(own) if old.label else fold_line(own))
        if not found or not (before or after or target is Target.HEADING):
            return mark + new.text
        text = self._keys.strip_label(new)
        is_framed = text.startswith(before) and text.endswith(after)
        words = text.removeprefix(before).removesuffix(after) if is_framed else ""
        return words and mark + _restore_signs(words, new.text)


def _format_mark(line: Line, printed: Line | None) -> str:
    """Return a list item's label, or ``ITEM`` if it is in the same kind of list as the printed line."""
    if line.label and printed and _classify_list(printed) == _classify_list(line):
        return ITEM
    return format_item(line.label, line.level)


def _classify_list(line: Line) -> tuple[str, int]:
    return re.sub(r"[a-z]+", "a", re.sub(r"\d+", "1", line.label)), line.level


def _is_sentence_in_place_of(old: Line, new: Line) -> bool:
    """Say whether a lead-in or an att-sats is paired with running text, and not with a rewording of itself."""
    if word_clauses.is_clause(new) or not new.text.endswith((".", "!", "?")):
        return False
    return new.style != old.style or measure_likeness(old.text, new.text) < SAME_LINE


def _name_authors(lines: Sequence[Line]) -> str:
    return join_words(list(dict.fromkeys(author for line in lines for author in line.authors)))


def _restore_signs(folded: str, original: str) -> str:
    """Return a folded passage with the dashes and spaces that it has in the original."""
    pattern = "".join(r"\s+" if sign.isspace() else r"\W" if sign == "-" else re.escape(sign) for sign in folded)
    return [folded, *(match[0] for match in re.finditer(pattern, original))][-1]


def _get_old(pairs: Sequence[Pair], position: int) -> int | None:
    return pairs[position][0] if 0 <= position < len(pairs) else None


def _fold_item(line: str) -> str:
    return fold_line(line.removeprefix(ITEM))


def _join(lines: Sequence[Line]) -> str:
    return "\n".join(f"{line.label.strip()} {line.text}".strip() for line in lines)


def replace_lines(lines: Sequence[str], old: Sequence[str], new: Sequence[str]) -> list[str] | None:
    """Return a field's lines with the change, or None unless the old ones stand in it exactly once."""
    if not old:
        return [*lines, *new]
    folded, wanted = [*map(fold_line, lines)], [*map(fold_line, old)]
    starts = [start for start in range(len(lines) + 1) if folded[start : start + len(wanted)] == wanted]
    return [*lines[: starts[0]], *new, *lines[starts[0] + len(old) :]] if len(starts) == 1 else None
