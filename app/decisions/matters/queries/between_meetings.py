"""What has been asked or decided about a case between meetings."""

from collections.abc import Collection
from datetime import date
from itertools import pairwise
from typing import NamedTuple

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from app.association.register.models import Case, RecordFile
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.models import SignedRuling
from app.decisions.per_capsulam.domain import PcState
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import format_day

_UNLISTED = (PcState.DRAFT, PcState.WITHDRAWN)
_ONLY_TEXT = "Beslutet finns bara som text och har inte avgjort ärendet i Klubba."
_HAS_RULING = exists().where(
    RecordFile.file_version_id == DelegatedDecision.file_version_id, SignedRuling.record_id == RecordFile.record_id
)


class Note(NamedTuple):
    """A question per capsulam or a delegate's decision, and a sentence on what came of it."""

    is_question: bool
    id: int
    sentence: str


def is_being_asked(session: Session, case_id: int) -> bool:
    """Tell whether a question that may settle the case's matter awaits answers."""
    open_questions = select(PerCapsulamDecision.id).filter_by(case_id=case_id, state=PcState.ASKED, leaves_matter=False)
    return session.scalar(select(open_questions.exists())) is True


def list_notes(session: Session, case_id: int) -> list[Note]:
    """List the sent questions and the delegates' decisions in a case that put no ruling into effect."""
    return [
        *(
            Note(True, row.id, _describe_question(row))
            for row in execute(session, _select_questions(case_id=case_id)).scalars()
            if not (row.carried and row.ruling)
        ),
        *(
            Note(
                False, row.id, f"{row.label}, ”{row.heading}”, fattades den {format_day(row.decided_on)}. {_ONLY_TEXT}"
            )
            for row in execute(session, _select_texts(case_id=case_id)).scalars()
        ),
    ]


@prepared
def _select_questions(*, case_id: int) -> Statement:
    questions = select(PerCapsulamDecision).filter_by(case_id=case_id).order_by(PerCapsulamDecision.id)
    return questions.where(PerCapsulamDecision.state.not_in(_UNLISTED))


@prepared
def _select_texts(*, case_id: int) -> Statement:
    texts = select(DelegatedDecision).filter_by(case_id=case_id).order_by(DelegatedDecision.id)
    return texts.where(~_HAS_RULING, ~DelegatedDecision.replacement.has())


def map_corrections(session: Session, decisions: Collection[DelegatedDecision]) -> dict[int, DelegatedDecision]:
    """Map the id of each corrected decision to the one that has replaced it, or that has the next ruling."""
    with_ruling = map_ruling_decisions(session, *{decision.case_id for decision in decisions}).values()
    replaced = {decision.id: decision.replacement for decision in decisions if decision.replacement}
    return replaced | {
        earlier.id: later for earlier, later in pairwise(with_ruling) if earlier.case_id == later.case_id
    }


def map_ruling_decisions(session: Session, *case_ids: int) -> dict[int, DelegatedDecision]:
    """Map the record of each delegate's ruling to its decision, case by case and the earliest first."""
    statement = (
        select(SignedRuling.record_id, DelegatedDecision)
        .join(RecordFile, RecordFile.record_id == SignedRuling.record_id)
        .join(DelegatedDecision, DelegatedDecision.file_version_id == RecordFile.file_version_id)
        .where(SignedRuling.case_id.in_(case_ids))
        .order_by(SignedRuling.case_id, SignedRuling.id)
    )
    return {row.record_id: row.DelegatedDecision for row in session.execute(statement)}


def describe_mentions(session: Session, case_id: int, name: str, since: date) -> list[str]:
    """Point out what has been asked or decided in words alone in other cases, and uses a matter's name.

    A name may be there by chance, so this only warns.
    """
    questions = select(PerCapsulamDecision).where(
        PerCapsulamDecision.state.not_in(_UNLISTED), PerCapsulamDecision.deadline >= since
    )
    texts = select(DelegatedDecision).where(DelegatedDecision.decided_on >= since, ~_HAS_RULING)
    rows: list[tuple[str, PerCapsulamDecision | DelegatedDecision]] = [
        ("Frågan per capsulam", row) for row in session.scalars(questions.order_by("id")) if not row.ruling
    ]
    rows += [(row.label, row) for row in session.scalars(texts.order_by("id"))]
    return [
        f"{label} ”{row.heading}” nämner {name}, men hör till ett annat ärende i diariet och avgör inte det här."
        for label, row in rows
        if row.case_id != case_id and name.casefold() in " ".join([row.heading, *row.clauses]).casefold()
    ]


def map_settled(session: Session, case_numbers: Collection[str]) -> dict[str, str]:
    """Say, by case number, which decision between meetings has settled each case's matter."""
    delegated = select(Case.number, DelegatedDecision).join(DelegatedDecision.case).where(_HAS_RULING)
    questions = select(Case.number, PerCapsulamDecision).join(Case, Case.id == PerCapsulamDecision.case_id)
    is_wanted = Case.number.in_(case_numbers)
    carried = [
        (number, row) for number, row in session.execute(questions.where(is_wanted)) if row.carried and row.ruling
    ]
    return {
        number: f"Ärendet avgjordes den {format_day(row.decided_on)} genom {row.label} och utgår från dagordningen."
        for number, row in (*session.execute(delegated.where(is_wanted)), *carried)
    }


def _describe_question(question: PerCapsulamDecision) -> str:
    name = f"Frågan per capsulam ”{question.heading}”"
    if question.state is PcState.ASKED:
        return f"{name} väntar på styrelsens svar till och med den {format_day(question.deadline)}."
    if question.decided_on is None:
        return f"{name} avslutades utan beslut."
    day = format_day(question.decided_on)
    if not question.carried:
        return f"Styrelsen röstade ned förslaget i {question.label}, ”{question.heading}”, den {day}."
    return f"{question.label}, ”{question.heading}”, beslutades den {day}. {_ONLY_TEXT}"
