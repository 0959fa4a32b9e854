"""The template context for the document of a decision per capsulam."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import describe_assurance
from app.association.organisation.queries import settings as settings_queries
from app.decisions.per_capsulam import queries
from app.decisions.per_capsulam.domain import FORM_WORDS, MATTER_WORDS, FormAnswer, describe_votes
from app.decisions.per_capsulam.models import PerCapsulamAnswer, PerCapsulamDecision
from app.documents.word import parse_prose
from app.kernel.core import clock
from app.kernel.http import ui
from app.kernel.text.swedish import format_datetime
from app.meetings.minutes.domain.attendance.attendance_sentences import BY_THE_REGISTER, describe_vacant_seats

_FORM = (
    "Beslutet är fattat per capsulam: {who} har svarat för sig, utan sammanträde."
    " Formen saknar stöd i lagen om finansiell samordning. Alla har godtagit den."
)


def build_decision_context(
    session: Session, question: PerCapsulamDecision, *, won: bool, roles: Mapping[int, str]
) -> dict[str, Any]:
    """Return what follows the head of the document, in the vocabulary of PER_CAPSULAM.

    ``roles`` are the regulars' on the day of the decision, by person: a chair may be new.
    """
    charter = settings_queries.get_charter(session)
    answers = queries.list_counted_answers(question)
    respondents, voters_label = "varje ordinarie ledamot", "ordinarie ledamöter"
    if any(voter.serves for voter in question.holders):
        respondents, voters_label = (f"{respondents}, eller en ersättare på ledig plats,", "tillfrågade")
    size = settings_queries.count_board_seats(session, clock.today())
    vacant = size.seats - len(answers)
    source = "" if size.is_confirmed else BY_THE_REGISTER
    vacancy_text = f" {question.body.name} hade {describe_vacant_seats(vacant)}{source}." if vacant > 0 else ""
    sent_at = question.sent_at or clock.now()
    return {
        "dokumenttyp": "Beslut per capsulam",
        "skickad": ui.long_date(sent_at),
        "svarstid": ui.long_date(question.deadline),
        "formen": _FORM.format(who=respondents),
        "skal": parse_prose(question.reason),
        "bakgrund": parse_prose(question.background),
        "forslag_inledning": charter.proposal_words,
        "forslag": list(question.clauses),
        "handlingar": [{"titel": paper.title, "fingeravtryck": paper.file_version.sha256} for paper in question.papers],
        "svar": [_format_answer(answer, roles) for answer in question.counted],
        "yttranden": [f"{answer.voter.name}: {answer.statement}" for answer in question.counted if answer.statement],
        "utfall": (
            f"Alla {len(answers)} {voters_label} har svarat och godtagit formen. "
            "I saken svarade de "
            f"{describe_votes(answers)}.{_describe_successions(question)}{vacancy_text}"
        ),
        "beslut_inledning": charter.decision_words if won else "Förslaget har fallit.",
        "att": list(question.clauses) if won else [],
        "fingeravtryck": question.frozen_sha256,
    }


def _describe_successions(question: PerCapsulamDecision) -> str:
    """Return sentences to append on who succeeded a departed voter, and which answers lapsed."""
    sentences = [
        f" {voter.name} svarade i stället för {predecessor.name}, vars uppdrag hade upphört."
        for voter in question.holders
        if (predecessor := voter.successor_of)
    ]
    sentences += [
        f" Svaret från {answer.voter.name}, som lämnade uppdraget dessförinnan, räknas inte."
        for answer in question.answers
        if answer not in question.counted
    ]
    return "".join(sentences)


def _format_answer(answer: PerCapsulamAnswer, roles: Mapping[int, str]) -> dict[str, str]:
    return {
        "namn": f"{answer.voter.name}, {roles.get(answer.voter.person_id, answer.voter.role)}",
        "medlem": answer.voter.member,
        "form": "Ja" if answer.form is FormAnswer.YES else FORM_WORDS[answer.form],
        "sak": MATTER_WORDS[answer.matter] if answer.matter else "–",
        "tid": f"{format_datetime(answer.answered_at)}, {describe_assurance(answer.assurance)}",
    }
