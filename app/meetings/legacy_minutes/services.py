"""Importing earlier minutes: the file goes in the register, its text in rows beside it."""

from collections import Counter
from collections.abc import Sequence
from itertools import count

from sqlalchemy.orm import Session

from app.association.organisation import domain
from app.association.organisation import queries as organisation
from app.association.register import queries as register
from app.association.register import services as register_services
from app.association.register.domain import Confidentiality
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import audit_log
from app.kernel.text import sensitive
from app.kernel.text.swedish import capfirst
from app.meetings.legacy_minutes import queries
from app.meetings.legacy_minutes.domain import (
    MARKED_AS_READ,
    NO_HEADING,
    OWN_CASE,
    EarlierFacts,
    EarlierParagraphFacts,
    masked,
    span,
    split_decision,
)
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph


def _same(session: Session, body_id: int, facts: EarlierFacts) -> EarlierMinutes | None:
    """Find already imported minutes of the same meeting: same day, unless no § is shared."""
    numbers = {one.number for one in facts.paragraphs}
    for found in queries.of_day(session, body_id, facts.held_on):
        there = {one.number for one in found.paragraphs}
        if numbers & there or not (numbers and there):
            return found
    return None


def _check(facts: EarlierFacts) -> None:
    if facts.held_on > clock.today():
        raise DomainError("earlier.not_held", field="held_on", day=facts.held_on)
    for number, times in Counter(one.number for one in facts.paragraphs).items():
        if times > 1:
            raise DomainError("earlier.number_twice", number=number, day=facts.held_on)


def keep(
    session: Session,
    *,
    actor: Actor | None,
    body_id: int,
    facts: EarlierFacts,
    filename: str,
    content: bytes,
) -> EarlierMinutes:
    """Register a minutes file unchanged, and store the text extracted from it.

    Another file of the same meeting, such as the signed copy, is registered beside the first, and
    adds only the §§ that the first lacks.

    Raises:
        DomainError: for a day to come, a § that stands twice, an empty or too large file.
    """
    _check(facts)
    minutes = _same(session, body_id, facts) or _read_out(session, actor, body_id, facts)
    numbers = {paragraph.number for paragraph in minutes.paragraphs}
    minutes.paragraphs += [
        _create_paragraph(p.kept) for p in facts.paragraphs if p.number not in numbers
    ]
    _register(session, actor, minutes, facts, sensitive.mask_personal_numbers(filename), content)
    return minutes


def _read_out(
    session: Session, actor: Actor | None, body_id: int, facts: EarlierFacts
) -> EarlierMinutes:
    # The number is outside the series: the office's own register may come in later.
    first = f"{OWN_CASE}{facts.held_on}"
    names = (f"{first} ({number})" if number > 1 else first for number in count(1))
    body = organisation.get_body(session, body_id)
    case = register_services.adopt_case(
        session,
        actor=actor,
        number=next(name for name in names if register.find_case(session, name) is None),
        heading=capfirst(f"{domain.format_genitive(body.name)} sammanträde {facts.held_on}"),
        opened_on=facts.held_on,
    )
    register_services.close_case(session, actor=actor, case_id=case.id)
    minutes = EarlierMinutes(
        body_id=body_id,
        case_id=case.id,
        held_on=facts.held_on,
        opened_at=facts.opened_at,
        closed_at=facts.closed_at,
        place=masked(facts.place),
        attendance=[],
        attested_on=facts.attested_on,
        posted_on=facts.posted_on,
        outside={"withheld": True} if facts.withheld else masked(facts.outside),
    )
    session.add(minutes)
    sentence = f"importerade protokollet från {facts.held_on}"
    audit_log.record(session, actor=actor, action="earlier.kept", subject=case, sentence=sentence)
    return minutes


def _register(
    session: Session,
    actor: Actor | None,
    minutes: EarlierMinutes,
    facts: EarlierFacts,
    filename: str,
    content: bytes,
) -> None:
    title = f"Protokoll {facts.held_on} {span(one.number for one in facts.paragraphs)}".strip()
    file = files.store(
        session,
        actor=actor,
        kind="handling",
        title=title,
        filename=filename,
        media_type=files.detect_incoming_type(filename, content),
        content=content,
    )
    record = register_services.register_record(
        session,
        actor=actor,
        case_id=minutes.case_id,
        content=title,
        dated=facts.held_on,
        file_version_ids=[file.id],
        moved_in=True,
    )
    secret = {one.number for one in facts.paragraphs if one.withheld}
    secret |= {one.number for one in minutes.paragraphs if one.withheld}
    if secret or facts.withheld or minutes.outside.get("withheld"):
        numbers = f", § {', '.join(map(str, sorted(secret)))}" if secret else ""
        provision = MARKED_AS_READ + numbers
        mark = Confidentiality(provision, organisation.get_association(session).name, clock.today())
        register_services.mark_case(
            session, actor=actor, case_id=minutes.case_id, serial=record.serial, mark=mark
        )


def _create_paragraph(facts: EarlierParagraphFacts) -> EarlierParagraph:
    paragraph = EarlierParagraph(
        number=facts.number,
        heading=masked(facts.heading),
        case_number=masked(facts.case_number),
        blocks=masked(facts.blocks),
        withheld=facts.withheld,
    )
    _set_decision(paragraph, facts.decision, confirmed=facts.confirmed)
    return paragraph


def _set_decision(paragraph: EarlierParagraph, lines: Sequence[str], *, confirmed: bool) -> None:
    if confirmed and not lines:
        raise DomainError("earlier.no_decision", field="decision", number=paragraph.number)
    clauses, paragraph.plain = split_decision(lines if confirmed else ())
    paragraph.clauses, paragraph.confirmed = masked(clauses), confirmed
    paragraph.suggestion = [] if confirmed else masked(lines)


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
    paragraph.heading, paragraph.case_number = masked(heading) or NO_HEADING, masked(case_number)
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
