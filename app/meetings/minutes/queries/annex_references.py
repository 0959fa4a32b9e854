"""The annex numbers in the §§ that may lead a reader to the wrong document (ADR 64)."""

from collections.abc import Iterator, Sequence

from sqlalchemy.orm import Session

from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain.annexes.annex_mentions import Wording, find_mentions
from app.meetings.agenda.domain.annexes.annex_references import CitingText, Tie
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem


def warn_of_references(session: Session, facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts]) -> list[Problem]:
    """Warn of numbers that are not a §'s own annexes, unless the agenda has already asked about them.

    No annex gets another number once the minutes are begun, so a § stores no references.
    """
    citing = [p for p in paragraphs if p.immediate_version is None and find_mentions(_get_wording(p))]
    items = load_agenda(session, facts.meeting_id) if citing else ()
    warnings: list[Problem] = []
    for paragraph in citing:
        warnings += _check_paragraph(paragraph, list(_iter_source_items(facts, paragraph, items)))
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


def _check_paragraph(paragraph: ParagraphFacts, items: Sequence[ItemRow]) -> Iterator[Problem]:
    numbering = {annex.id: annex.number for annex in paragraph.annexes}
    numbering |= {annex.id: annex.number for item in items for annex in item.annexes}
    known = [reference for item in items for reference in item.references]
    remarks = CitingText.read(_get_wording(paragraph), known, numbering).list_remarks(numbering)
    own = f"Ärendet har bilaga {join_words(map(str, sorted(numbering.values())))}." if numbering else ""
    in_clauses = {mention.context for mention in find_mentions(Wording("", paragraph.clauses))}
    doubts = [remark for item in items for remark in item.remarks if remark.is_warning]
    # An att-sats that cites a removed annex would decide on the wrong document, so that is asked again.
    wrong = [each for each in doubts if each.reference.tie is Tie.REMOVED and each.mention.context in in_clauses]
    asked = {(each.mention.number, each.mention.context) for each in doubts if each not in wrong}
    settled_numbers = set(numbering.values()) - {each.reference.number for each in wrong}
    for remark in remarks:
        number = remark.mention.number
        if remark.is_warning and number not in settled_numbers and (number, remark.mention.context) not in asked:
            settled_numbers.add(number)  # one question for each number
            sentence = f"texten {remark.text}: ”{remark.mention.quote}”. {own or 'Ärendet har inga bilagor.'}"
            yield paragraph.warning("annex_in_clause" if remark.mention.context in in_clauses else "annex", sentence)
