"""How a decision is shown to the public: headline, awards and appeal period. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import Any, NamedTuple

from app.decisions.matters.domain import DoubtKind
from app.decisions.notice_board.domain import AppealPeriod, DecisionLine
from app.decisions.public_minutes.domain.findings import MASK
from app.decisions.public_minutes.domain.public_text import build_anchor, build_search_text
from app.funding.applications.domain.states import GRANTED, INHERITING, ApplicationOutcome
from app.funding.rulings.domain import open_data
from app.kernel.core.limits import DAY, Limit
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import capfirst

CONFIRMATION_LINK_LIFETIME = timedelta(days=3)
"""How long the link in the first letter can be used; then the address is forgotten."""
REQUEST_WINDOW = timedelta(hours=1)
MAX_REQUESTS_PER_NETWORK = 10
FOLLOWS_PER_NETWORK = Limit("follow", 40, DAY, "För många adresser har anmälts från ditt nätverk i dag.")
FOLLOWS_IN_ALL = Limit("follows", 300, DAY, "Ovanligt många adresser har anmälts i dag.")
FOLLOWS_PER_EMAIL = Limit("follow-email", 5, DAY, "")  # Never shown to the user

SENTENCES: Mapping[str, str] = {
    "decisions.by_mail_off": "Förbundet skickar inte beslut med e-post.",
    "decisions.asked_too_often": (
        "För många adresser har anmälts från ditt nätverk den senaste timmen. Försök igen om en stund."
    ),
}


class Award(NamedTuple):
    """The outcome of one application in a §."""

    name: str
    organisation: str
    outcome: ApplicationOutcome
    granted_ore: int
    applied_ore: int
    summary: str = ""  # of what was granted, in the applicant's words
    change: str = ""  # what it changes in an earlier grant: "Avslut i förtid"
    reasons: str = ""  # for a rejection
    is_corrected: bool = False
    is_board_initiated: bool = False  # nobody has applied, so nobody gets a yes or a no

    @property
    def headline(self) -> str:
        """The outcome as a headline, such as "Växtplats får 450 000 kr"; may be ""."""
        change_suffix = f" till {self.change.lower()}" if self.change else ""
        if self.is_board_initiated and self.granted_ore <= 0:
            return f"{self.name}: {self.change.lower()}" if self.outcome in GRANTED else ""
        if self.outcome not in GRANTED:
            return f"{self.name} får nej{change_suffix}"
        if self.granted_ore <= 0:
            partly = "delvis " if self.outcome is ApplicationOutcome.GRANTED_IN_PART else ""
            return f"{self.name} får {partly}ja{change_suffix}" if change_suffix else ""
        applied_suffix = f" av sökta {format_kronor(self.applied_ore)}" if self.applied_ore > self.granted_ore else ""
        return f"{self.name} får {format_kronor(self.granted_ore)}{applied_suffix}"


def build_award(grant: open_data.PublicGrant) -> Award:
    """Return a published grant as an award."""
    is_change = grant.topic or grant.kind in INHERITING
    granted, applied = grant.granted_ore or 0, grant.applied_ore or 0
    outcome = ApplicationOutcome.GRANTED_IN_PART if granted < applied else ApplicationOutcome.GRANTED
    change = grant.kind_word if is_change else ""
    award = Award(grant.name, grant.applicant, outcome, granted, applied, grant.summary, change)
    return award._replace(is_board_initiated=grant.is_board_initiated)


def filter_disclosed_awards(paragraph: Mapping[str, Any], awards: Iterable[Award]) -> list[Award]:
    """Keep only the award details that the published § itself discloses (rule GDPR).

    The application still holds what was masked in the §, and that must not leak.
    """
    text = _collapse_whitespace(build_search_text(paragraph))

    def discloses_amount(ore: int) -> bool:
        return not MASK.search(text) or open_data.is_amount_in_text(ore, text)

    return [
        award._replace(
            summary=award.summary if _collapse_whitespace(award.summary) in text else "",
            reasons=award.reasons if _collapse_whitespace(award.reasons).casefold() in text.casefold() else "",
            applied_ore=award.applied_ore if discloses_amount(award.applied_ore) else 0,
        )
        for award in awards
        if _collapse_whitespace(award.name) in text
        and _collapse_whitespace(award.organisation) in text
        and discloses_amount(award.granted_ore)
    ]


def _collapse_whitespace(text: str) -> str:
    return " ".join(text.split())


_MAX_NOTE_LENGTH = 170  # letters: two lines on a wide page


def format_decision_title(heading: str, awards: Sequence[Award]) -> str:
    """Return the award's headline if the § is about one application, else its heading."""
    return (awards[0].headline if len(awards) == 1 else "") or heading


def format_decision_note(clauses: Sequence[str], awards: Sequence[Award]) -> str:
    """Return the text under the title: applicant and summary or reasons, else the clauses."""
    if len(awards) != 1 or not awards[0].headline:
        return _shorten_sentence("; ".join(clauses))
    reasons = awards[0].reasons
    rest = _shorten_sentence(f"Motivering: {reasons}" if reasons else awards[0].summary)
    return " ".join(filter(None, [f"{awards[0].organisation}.", rest]))


def _shorten_sentence(text: str) -> str:
    """Return a text as a sentence, cut between two words when it is long."""
    text = text.strip().rstrip(".")
    if len(text) > _MAX_NOTE_LENGTH:
        text = f"{text[:_MAX_NOTE_LENGTH].rpartition(' ')[0].rstrip(',;')} …"
    elif text:
        text += "."
    return capfirst(text)


class Appeal(NamedTuple):
    """Until when a decision can be appealed, in words, with its mark."""

    state: str = ""
    kind: str = ""


def describe_appeal(period: AppealPeriod | None, today: date, *, last_day_text: str) -> Appeal:
    """Describe the state of the appeal period (rule K20).

    Nothing is known about minutes that were announced before they were imported.
    """
    if period is None:
        return Appeal()
    last_day = period.last_day
    if last_day is None and period.restarts:
        return Appeal("Tiden att överklaga börjar om", "warning")
    if last_day is None:
        return Appeal("Kan överklagas, sista dag är inte bestämd", "current")
    if last_day < today:
        return Appeal("Tiden att överklaga är slut")
    if last_day == today:
        return Appeal("Sista dagen att överklaga är i dag", "warning")
    return Appeal(f"Kan överklagas till {last_day_text}", "current")


_COURT_STATES: Mapping[str, str] = {DoubtKind.ANNULLED: "Upphävt av domstol", DoubtKind.STAYED: "Får inte verkställas"}


def add_court_word(line: DecisionLine, court_status: str, sentence: str) -> DecisionLine:
    """Begin the line of an appealed decision with that. A stay or an annulment replaces the time to appeal."""
    line = replace(line, note=f"{sentence} {line.note}".strip())
    return replace(line, state=_COURT_STATES[court_status], kind="warning") if court_status in _COURT_STATES else line


def format_paragraph_slug(label: str) -> str:
    """Return a §'s URL slug: "62" for "§ 62", "63-2026" for "§ 63/2026"."""
    return build_anchor(label).removeprefix("p-")
