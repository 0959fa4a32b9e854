"""The annex numbers in the §§ that may lead a reader to the wrong document (ADR 64)."""

from collections.abc import Iterator, Mapping, Sequence

from sqlalchemy.orm import Session

from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain.mentions import Wording, find_mentions
from app.meetings.agenda.domain.references import CitingText, Remark, Tie
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.agenda import load_agenda
from app.meetings.agenda.queries.answers import map_accepted_remarks
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem


def warn_of_references(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    """Warn of numbers that are not a §'s own annexes, and of what was doubtful on the agenda and not answered.

    No annex gets another number once the minutes are begun, so a § stores no references.
    """
    citing = [p for p in paragraphs if p.immediate_version is None and find_mentions(_get_wording(p))]
    items = load_agenda(session, facts.meeting_id) if citing else ()
    accepted = map_accepted_remarks(session, facts.meeting_id, items)
    warnings: list[Problem] = []
    for paragraph in citing:
        warnings += _check_paragraph(paragraph, list(_iter_source_items(facts, paragraph, items)), accepted)
    return warnings


def _get_wording(paragraph: ParagraphFacts) -> Wording:
    return Wording(paragraph.background, paragraph.clauses, (paragraph.heading, paragraph.notes))


def _iter_source_items(facts: MinutesFacts, paragraph: ParagraphFacts, items: Sequence[ItemRow]) -> Iterator[ItemRow]:
    """Yield the §'s item, and those under it that became part of its text."""
    with_paragraph = {other.agenda_item_id for other in facts.paragraphs}
    parents = {item_id: other.agenda_item_id for other in facts.paragraphs for item_id, _ in other.sub_items}
    owner_id = 0
    for item in items:
        if item.id in with_paragraph or not item.subordinate:
            owner_id = item.id
        if parents.get(item.id, owner_id) == paragraph.agenda_item_id:
            yield item


def _iter_misleading_numbers(items: Sequence[ItemRow]) -> Iterator[int]:
    """Yield the numbers that may name another of the item's annexes than the writer meant."""
    for item in items:
        for _, reference, is_warning in item.remarks:
            if is_warning and (reference.tie is Tie.REMOVED or reference.number in item.numbering.values()):
                yield reference.number


def _check_paragraph(
    paragraph: ParagraphFacts, items: Sequence[ItemRow], accepted: Mapping[int, list[Remark]]
) -> Iterator[Problem]:
    numbering = {annex.id: annex.number for annex in paragraph.annexes}
    numbering |= {annex.id: annex.number for item in items for annex in item.annexes}
    known = [reference for item in items for reference in item.references]
    remarks = CitingText.read(_get_wording(paragraph), known, numbering).list_remarks(numbering)
    own = f"Ärendet har bilaga {join_words(map(str, sorted(numbering.values())))}." if numbering else ""
    in_clauses = {mention.context for mention in find_mentions(Wording("", paragraph.clauses))}
    answered = {(each.mention.number, each.mention.context) for item in items for each in accepted[item.id]}
    settled_numbers = set(numbering.values()) - set(_iter_misleading_numbers(items))
    for remark in remarks:
        number = remark.mention.number
        if remark.is_warning and number not in settled_numbers and (number, remark.mention.context) not in answered:
            settled_numbers.add(number)  # one question for each number
            sentence = f"texten {remark.text}: ”{remark.mention.quote}”. {own or 'Ärendet har inga bilagor.'}"
            yield paragraph.warning("annex_in_clause" if remark.mention.context in in_clauses else "annex", sentence)
