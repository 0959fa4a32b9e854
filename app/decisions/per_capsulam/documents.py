"""The template context for the document of a decision per capsulam."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.domain import describe_assurance
from app.association.organisation import queries as organisation_queries
from app.decisions.per_capsulam import queries
from app.decisions.per_capsulam.domain import FORM_WORDS, MATTER_WORDS, FormAnswer, votes_words
from app.decisions.per_capsulam.models import PerCapsulamAnswer, PerCapsulamDecision
from app.documents.word import parse_prose
from app.kernel.core import clock
from app.kernel.http import ui
from app.kernel.text.swedish import format_datetime
from app.meetings.minutes.domain.sentences import describe_vacant_seats

_FORM = (
    "Beslutet är fattat per capsulam: {who} har svarat för sig, utan sammanträde."
    " Formen saknar stöd i lagen om finansiell samordning. Alla har godtagit den."
)


def decision_context(
    session: Session, found: PerCapsulamDecision, *, won: bool, roles: Mapping[int, str]
) -> dict[str, Any]:
    """Return what follows the head of the document, in the vocabulary of PER_CAPSULAM.

    ``roles`` are the regulars' on the day of the decision, by person: a chair may be new.
    """
    charter = organisation_queries.get_charter(session)
    answers = queries.answers_of(found)
    who, all_of_them = "varje ordinarie ledamot", "ordinarie ledamöter"
    if any(voter.serves for voter in found.holders):
        who, all_of_them = f"{who}, eller en ersättare på ledig plats,", "tillfrågade"
    vacant = charter.board_seats - len(answers)
    empty = f" {found.body.name} hade {describe_vacant_seats(vacant)}." if vacant > 0 else ""
    sent = found.sent_at or clock.now()
    return {
        "dokumenttyp": "Beslut per capsulam",
        "skickad": ui.long_date(sent),
        "svarstid": ui.long_date(found.deadline),
        "formen": _FORM.format(who=who),
        "skal": parse_prose(found.reason),
        "bakgrund": parse_prose(found.background),
        "forslag_inledning": charter.proposal_words,
        "forslag": list(found.clauses),
        "handlingar": [
            {"titel": one.title, "fingeravtryck": one.file_version.sha256} for one in found.papers
        ],
        "svar": [_answer(one, roles) for one in found.counted],
        "yttranden": [
            f"{one.voter.name}: {one.statement}" for one in found.counted if one.statement
        ],
        "utfall": (
            f"Alla {len(answers)} {all_of_them} har svarat och godtagit formen. "
            f"I saken svarade de {votes_words(answers)}.{_changed(found)}{empty}"
        ),
        "beslut_inledning": charter.decision_words if won else "Förslaget har fallit.",
        "att": list(found.clauses) if won else [],
        "fingeravtryck": found.frozen_sha256,
    }


def _changed(found: PerCapsulamDecision) -> str:
    """Describe who answered in another's place, and whose answer therefore does not count."""
    told = [
        f" {voter.name} svarade i stället för {before.name}, vars uppdrag hade upphört."
        for voter in found.holders
        if (before := voter.successor_of)
    ]
    told += [
        f" Svaret från {one.voter.name}, som lämnade uppdraget dessförinnan, räknas inte."
        for one in found.answers
        if one not in found.counted
    ]
    return "".join(told)


def _answer(one: PerCapsulamAnswer, roles: Mapping[int, str]) -> dict[str, str]:
    return {
        "namn": f"{one.voter.name}, {roles.get(one.voter.person_id, one.voter.role)}",
        "medlem": one.voter.member,
        "form": "Ja" if one.form is FormAnswer.YES else FORM_WORDS[one.form],
        "sak": MATTER_WORDS[one.matter] if one.matter else "–",
        "tid": f"{format_datetime(one.answered_at)}, {describe_assurance(one.assurance)}",
    }
