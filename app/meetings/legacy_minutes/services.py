"""Importing earlier minutes: the file goes in the register, its text in rows beside it."""

from collections import Counter
from collections.abc import Sequence
from itertools import count

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import bodies
from app.association.register import queries as register
from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import audit_log
from app.kernel.text import sensitive_content
from app.kernel.text.swedish import capfirst
from app.meetings.agenda.services.items.agenda import syncing_previous_minutes
from app.meetings.legacy_minutes import queries
from app.meetings.legacy_minutes.domain import (
    MARKED_AS_READ,
    NO_HEADING,
    OWN_CASE,
    EarlierFacts,
    EarlierParagraphFacts,
    format_paragraph_range,
    mask_nested,
    split_decision,
)
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph


def _find_same_meeting(session: Session, body_id: int, facts: EarlierFacts) -> EarlierMinutes | None:
    """Find already imported minutes of the same meeting: same day, unless no § is shared."""
    numbers = {paragraph.number for paragraph in facts.paragraphs}
    for minutes in queries.list_minutes_on_day(session, body_id, facts.held_on):
        stored_numbers = {paragraph.number for paragraph in minutes.paragraphs}
        if numbers & stored_numbers or not (numbers and stored_numbers):
            return minutes
    return None


def _validate_facts(facts: EarlierFacts) -> None:
    """Refuse minutes with a future date, or with a § number that occurs twice."""
    if facts.held_on > clock.today():
        raise DomainError("earlier.not_held", field="held_on", day=facts.held_on)
    for number, occurrences in Counter(paragraph.number for paragraph in facts.paragraphs).items():
        if occurrences > 1:
            raise DomainError("earlier.number_twice", number=number, day=facts.held_on)


def import_minutes(
    session: Session, *, actor: Actor | None, body_id: int, facts: EarlierFacts, filename: str, content: bytes
) -> EarlierMinutes:
    """Register a minutes file unchanged, and store the text extracted from it.

    Another file of the same meeting, such as the signed copy, is registered beside the first, and
    adds only the §§ that the first lacks.

    Raises:
        DomainError: for a day to come, a § that stands twice, an empty or too large file.
    """
    _validate_facts(facts)
    with syncing_previous_minutes(session, actor=actor, body_id=body_id):
        minutes = _find_same_meeting(session, body_id, facts) or _create_minutes(session, actor, body_id, facts)
    numbers = {paragraph.number for paragraph in minutes.paragraphs}
    minutes.paragraphs += [_create_paragraph(p.kept) for p in facts.paragraphs if p.number not in numbers]
    _register_file(session, actor, minutes, facts, sensitive_content.mask_personal_numbers(filename), content)
    return minutes


def _create_minutes(session: Session, actor: Actor | None, body_id: int, facts: EarlierFacts) -> EarlierMinutes:
    """Create the imported minutes' row and a closed case for their files, and log it."""
    # The number is outside the series: the office's own register may come in later.
    base_number = f"{OWN_CASE}{facts.held_on}"
    case_numbers = (f"{base_number} ({number})" if number > 1 else base_number for number in count(1))
    body = organisation.get_body(session, body_id)
    case = register_cases.adopt_case(
        session,
        actor=actor,
        number=next(case_number for case_number in case_numbers if register.find_case(session, case_number) is None),
        heading=capfirst(f"{bodies.format_genitive(body.name)} sammanträde {facts.held_on}"),
        opened_on=facts.held_on,
    )
    register_cases.close_case(session, actor=actor, case_id=case.id)
    minutes = EarlierMinutes(
        body_id=body_id,
        case_id=case.id,
        held_on=facts.held_on,
        opened_at=facts.opened_at,
        closed_at=facts.closed_at,
        place=mask_nested(facts.place),
        attendance=[],
        attested_on=facts.attested_on,
        posted_on=facts.posted_on,
        outside={"withheld": True} if facts.withheld else mask_nested(facts.outside),
    )
    session.add(minutes)
    sentence = f"importerade protokollet från {facts.held_on}"
    audit_log.record(session, actor=actor, action="earlier.kept", subject=case, sentence=sentence)
    return minutes


def _register_file(
    session: Session, actor: Actor | None, minutes: EarlierMinutes, facts: EarlierFacts, filename: str, content: bytes
) -> None:
    """Store and register the file, and mark it as secret if anything in it is withheld."""
    numbers = format_paragraph_range(paragraph.number for paragraph in facts.paragraphs)
    title = f"Protokoll {facts.held_on} {numbers}".strip()
    file = files.store(
        session,
        actor=actor,
        kind="handling",
        title=title,
        filename=filename,
        media_type=files.detect_incoming_type(filename, content),
        content=content,
    )
    record = register_records.register_record(
        session,
        actor=actor,
        case_id=minutes.case_id,
        content=title,
        dated=facts.held_on,
        file_version_ids=[file.id],
        moved_in=True,
    )
    secret_numbers = {paragraph.number for paragraph in facts.paragraphs if paragraph.withheld}
    secret_numbers |= {paragraph.number for paragraph in minutes.paragraphs if paragraph.withheld}
    if secret_numbers or facts.withheld or minutes.outside.get("withheld"):
        numbers = f", § {', '.join(map(str, sorted(secret_numbers)))}" if secret_numbers else ""
        provision = MARKED_AS_READ + numbers
        mark = Confidentiality(provision, organisation.get_association(session).name, clock.today())
        register_marks.mark_case(session, actor=actor, case_id=minutes.case_id, serial=record.serial, mark=mark)


def _create_paragraph(facts: EarlierParagraphFacts) -> EarlierParagraph:
    """Build an imported § with every personnummer masked."""
    paragraph = EarlierParagraph(
        number=facts.number,
        heading=mask_nested(facts.heading),
        case_number=mask_nested(facts.case_number),
        blocks=mask_nested(facts.blocks),
        withheld=facts.withheld,
    )
    _set_decision(paragraph, facts.decision, confirmed=facts.confirmed)
    return paragraph


def _set_decision(paragraph: EarlierParagraph, lines: Sequence[str], *, confirmed: bool) -> None:
    """Store the masked lines as the decision if confirmed, else as a suggestion."""
    if confirmed and not lines:
        raise DomainError("earlier.no_decision", field="decision", number=paragraph.number)
    clauses, paragraph.plain = split_decision(lines if confirmed else ())
    paragraph.clauses, paragraph.confirmed = mask_nested(clauses), confirmed
    paragraph.suggestion = [] if confirmed else mask_nested(lines)


def correct_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    minutes_id: int,
    number: int,
    heading: str,
    case_number: str,
    decision: Sequence[str],
    confirmed: bool,
    version: int,
) -> None:
    """Confirm, correct or withdraw what is shown as a §'s decision. Its text never changes."""
    paragraph = queries.get_open_paragraph(session, minutes_id, number)
    if version != paragraph.version:
        raise EditConflict((), version=paragraph.version)
    minutes, was_confirmed = paragraph.minutes, paragraph.confirmed
    if paragraph.clauses and not was_confirmed:
        # Earlier releases cut these lines out of the text, so this is their only copy.
        paragraph.blocks = [{"text": line, "bold": False} for line in paragraph.decision_lines]
    paragraph.heading, paragraph.case_number = (mask_nested(heading) or NO_HEADING, mask_nested(case_number))
    _set_decision(paragraph, decision, confirmed=confirmed)
    if paragraph.version == version:
        return
    verb = "rättade"
    if confirmed != was_confirmed:
        verb = "bekräftade beslutet i" if confirmed else "tog bort beslutsmarkeringen i"
    audit_log.record(
        session,
        actor=actor,
        action="earlier.corrected",
        subject=minutes.case,
        sentence=f"{verb} § {number} i protokollet från {minutes.held_on}",
    )
