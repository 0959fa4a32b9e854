"""Keeping earlier minutes: the file in the register, and what it says beside it."""

from collections import Counter
from dataclasses import asdict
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
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text import sensitive
from app.kernel.text.swedish import capfirst
from app.meetings.legacy_minutes import queries
from app.meetings.legacy_minutes.domain import MARKED_AS_READ, OWN_CASE, EarlierFacts, masked, span
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph


def _same(session: Session, body_id: int, facts: EarlierFacts) -> EarlierMinutes | None:
    """Return the minutes that are here of the same meeting: that day's, unless no § is shared."""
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
    """Register a file as it came, and keep what it says.

    Another file of the same meeting, such as the signed copy, is laid beside the first.

    Raises:
        DomainError: for a day to come, a § that stands twice, an empty or too large file.
    """
    _check(facts)
    minutes = _same(session, body_id, facts) or _read_out(session, actor, body_id, facts)
    _register(session, actor, minutes, facts, sensitive.mask_personal_numbers(filename), content)
    return minutes


def _read_out(
    session: Session, actor: Actor | None, body_id: int, facts: EarlierFacts
) -> EarlierMinutes:
    # The number is outside the series: the office's own register may come in later.
    first = f"{OWN_CASE}{facts.held_on}"
    names = (f"{first} ({number})" if number > 1 else first for number in count(1))
    body = organisation.body(session, body_id)
    case = register_services.adopt_case(
        session,
        actor=actor,
        number=next(name for name in names if register.find_case(session, name) is None),
        heading=capfirst(f"{domain.whose(body.name)} sammanträde {facts.held_on}"),
        opened_on=facts.held_on,
    )
    register_services.close_case(session, actor=actor, case_id=case.id)
    paragraphs = [EarlierParagraph(**masked(asdict(one.kept))) for one in facts.paragraphs]
    told = masked(asdict(facts)) | {"paragraphs": paragraphs}
    minutes = EarlierMinutes(body_id=body_id, case_id=case.id, **told)
    session.add(minutes)
    sentence = f"flyttade in protokollet från {facts.held_on}"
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
    if secret:
        provision = f"{MARKED_AS_READ}, § {', '.join(map(str, sorted(secret)))}"
        mark = Confidentiality(provision, organisation.get_association(session).name, clock.today())
        register_services.mark_case(
            session, actor=actor, case_id=minutes.case_id, serial=record.serial, mark=mark
        )
