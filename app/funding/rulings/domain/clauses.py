"""The att-satser and other Swedish sentences that state a ruling on an application. Pure."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from app.association.register.domain.wording import (
    ONLY_YEAR_LEAD,
    PARTIAL_GRANT_LEAD,
    PARTIAL_REJECTIONS,
    REJECTION_LEAD,
    format_as_subclause,
    format_reasons_paragraph,
)
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.grant_changes import Change, Grant, Topic
from app.funding.applications.domain.states import ApplicationKind, ApplicationOutcome, DecisionKind
from app.funding.rulings.domain.ruling import (
    DECISION_WORDS,
    GRANTING,
    REASONED,
    AppliedLine,
    Ruling,
    Subject,
    compute_grant_after,
)
from app.kernel.core import money
from app.kernel.core.money import format_kronor
from app.kernel.text.clauses import CONDITION_LABEL, format_labelled
from app.kernel.text.swedish import format_day, join_words


def build_clauses(ruling: Ruling, subject: Subject, lines: Sequence[AppliedLine] = ()) -> tuple[str, ...]:
    """Word a ruling for the agenda and the minutes: its att-satser, then the paragraphs Skäl and Villkor."""
    has_reasons = ruling.reasons.strip() and ruling.kind in REASONED
    reasons = [format_reasons_paragraph(ruling.reasons)] if has_reasons else []
    conditions = [format_labelled(CONDITION_LABEL, text) for text in ruling.conditions if ruling.kind in GRANTING]
    subject = replace(
        subject,
        organisation=ruling.organisation or subject.organisation,
        starts_on=ruling.starts_on or subject.starts_on,
    )
    start = [f"insatsen ska börja den {format_day(ruling.starts_on)}"] if ruling.starts_on else []
    return (*_build_att_clauses(ruling, subject, lines), *start, *reasons, *conditions)


def _build_att_clauses(ruling: Ruling, subject: Subject, lines: Sequence[AppliedLine]) -> tuple[str, ...]:
    if ruling.kind is DecisionKind.TABLE:
        when = f"sammanträdet den {format_day(ruling.table_to)}" if ruling.table_to else "nästa sammanträde"
        return (f"bordlägga ärendet till {when}",)
    if ruling.kind is DecisionKind.REFER_BACK:
        return (f"återremittera ärendet {format_referral_purpose(ruling.refer_to)}",)
    if ruling.kind is DecisionKind.REJECT:
        subject_word = grant_changes.get_subject_word(subject.change.topic if subject.change else None)
        lead = "avslå förslaget" if subject.is_board_initiated else f"{REJECTION_LEAD} från {subject.applicant}"
        return (f"{lead} om {subject_word} av insatsen {subject.name}",)
    if subject.change:
        after = compute_grant_after(subject.change, subject, ruling, lines)
        in_part = ruling.kind is DecisionKind.GRANT_IN_PART or ruling.ends_on
        rejection = [PARTIAL_REJECTIONS[1]] if in_part and not subject.is_board_initiated else []
        return (*iter_change_clauses(subject.change, after, subject.name), *rejection)
    return tuple(_iter_grant_clauses(ruling, subject, lines))


def iter_change_clauses(change: Change, after: Grant, name: str) -> Iterable[str]:
    """Yield self-contained att-satser for a change, each giving the old and new terms."""
    before, subject = change.before, f"insatsen {name}"
    if change.topic is Topic.CANCEL:
        first = format_day(before.starts_on)
        yield f"godkänna att {subject}, som skulle ha börjat den {first}, ställs in"
    if after.owner_words != before.owner_words:
        since = f" från och med den {format_day(after.owner_from)}" if after.owner_from else ""
        yield f"godkänna {after.owner_words} som huvudman för {subject}{since} i stället för {before.owner_words}"
    yield from _iter_date_change_clauses(before, after, subject)
    increase = after.total - before.total
    if increase > 0:
        yield f"bevilja {after.owner} ytterligare högst {format_kronor(increase)} för {subject}"
    if (moved := grant_changes.compute_difference(before, after)) and after.lines:
        yield f"ändra beloppen för {subject}: " + join_words(
            f"{text} {year} från {format_kronor(before.amounts.get((text, year), 0))} till "
            f"{format_kronor(after.amounts.get((text, year), 0))}"
            for text, year in moved
        )
    yield from _iter_unspent_money_clauses(change, after)
    if increase < 0:
        yield f"återföra {format_kronor(-increase)} till ramen för insatser"
    if increase:
        sums = f"från {format_kronor(before.total)} till {format_kronor(after.total)}"
        yield f"det sammanlagda beviljade beloppet därmed ändras {sums}"
    else:
        yield f"det sammanlagda beviljade beloppet, {format_kronor(before.total)}, är oförändrat"


def _iter_unspent_money_clauses(change: Change, after: Grant) -> Iterable[str]:
    if change.carries_from is None:  # an older change keeps the wording that it was decided with
        return
    by_year = grant_changes.sum_by_year(grant_changes.compute_difference(change.before, after)).values()
    if by_year and min(by_year) < 0 < max(by_year) and after.starts_on == change.before.starts_on:
        yield "utbetalda men oförbrukade medel som flyttas till ett annat år räknas som förskott för det året"
    for year in grant_changes.list_carrying_years(change, after):
        yield f"medel som är oförbrukade den 31 december {year} förs över till {year + 1}, även om de är utbetalda"


def _iter_date_change_clauses(before: Grant, after: Grant, subject: str) -> Iterable[str]:
    if after.starts_on != before.starts_on:
        days = f"från den {format_day(before.starts_on)} till den {format_day(after.starts_on)}"
        yield f"flytta starten för {subject} {days}"
    days = f"den {format_day(after.ends_on)} i stället för den {format_day(before.ends_on)}"
    if after.ends_on > before.ends_on:
        yield f"förlänga {subject} så att den slutar {days}"
    elif after.ends_on < before.ends_on:
        yield f"avsluta {subject} i förtid, {days}"


def _iter_grant_clauses(ruling: Ruling, subject: Subject, lines: Sequence[AppliedLine]) -> Iterable[str]:
    granted = replace(subject, ends_on=ruling.ends_on or subject.ends_on)
    if subject.kind is ApplicationKind.EXTENSION and granted.ends_on:
        yield f"förlänga insatsen {subject.name} till och med den {format_day(granted.ends_on)}"
    elif subject.kind is ApplicationKind.CHANGE:
        yield f"godkänna den sökta ändringen av insatsen {subject.name}"
    if ruling.kind is DecisionKind.GRANT_IN_PART and not subject.is_board_initiated:
        yield (
            f"{PARTIAL_GRANT_LEAD}{subject.organisation} om medfinansiering av insatsen {subject.name}, med högst "
            f"{format_kronor(ruling.total)}{_format_period(granted)}{_format_yearly_split(ruling)}"
            f"{_format_only_year(ruling, granted)}, {PARTIAL_REJECTIONS[0]}"
        )
    elif ruling.total:
        amount = f"medfinansiering med högst {format_kronor(ruling.total)}"
        yield (
            f"bevilja {subject.organisation} {amount} för insatsen {subject.name}"
            f"{_format_period(granted)}{_format_yearly_split(ruling)}"
        )
    yield from _iter_shortening_clauses(ruling, subject)
    if ruling.divides_amount:
        texts = {line.position: line.text for line in lines}
        shares = [f"{texts.get(position, '')} med {format_kronor(ore)}" for position, ore in ruling.by_line.items()]
        yield f"fördela beloppet på {join_words(shares)}"


def _iter_shortening_clauses(ruling: Ruling, subject: Subject) -> Iterable[str]:
    if ruling.ends_on and subject.ends_on and ruling.ends_on < subject.ends_on:
        clause = f"insatsen ska pågå till och med den {format_day(ruling.ends_on)}"
        if not subject.is_board_initiated:
            clause += f", i stället för till och med den {format_day(subject.ends_on)} som ansökan gäller"
        yield clause


def _format_only_year(ruling: Ruling, subject: Subject) -> str:
    """Name the one year that gets money, unless the period has said it."""
    years = set(ruling.by_year)
    period = {day.year for day in (subject.starts_on, subject.ends_on) if day}
    is_said = subject.starts_on and subject.ends_on and years == period
    return f"{ONLY_YEAR_LEAD}{years.pop()}" if len(years) == 1 and not is_said else ""


def format_referral_purpose(refer_to: str) -> str:
    """Return the words that follow "återremittera ärendet"."""
    purpose = format_as_subclause(refer_to)
    return purpose if purpose.startswith(("till ", "för ")) else f"för att {purpose}"


def describe_application(subject: Subject, applied_ore: int) -> str:
    """Describe in one Swedish sentence who applies for what."""
    if subject.change:
        adds_time = bool(subject.ends_on and subject.ends_on > subject.change.before.ends_on)
        topic_text = grant_changes.get_topic_words(subject.change.topic, adds_time=adds_time).lower()
        if subject.is_board_initiated:
            return f"Ärendet gäller {topic_text} för insatsen {subject.name}, som {subject.applicant} är huvudman för."
        return f"{subject.applicant}, huvudman för insatsen {subject.name}, ansöker om {topic_text}."
    amount = f"{format_kronor(applied_ore)} i medfinansiering" if applied_ore else "beslut"
    if subject.is_board_initiated:
        period = _format_period(subject)
        return f"Ärendet gäller {amount} till {subject.organisation} för insatsen {subject.name}{period}."
    if subject.kind is ApplicationKind.EXTENSION and subject.ends_on:
        amount_suffix = f" och om {amount}" if applied_ore else ""
        return (
            f"{subject.organisation} ansöker om förlängning av insatsen {subject.name} till och med "
            f"den {format_day(subject.ends_on)}{amount_suffix}."
        )
    if subject.kind is ApplicationKind.CHANGE and not applied_ore:
        return f"{subject.organisation} ansöker om ändring av insatsen {subject.name}."
    return f"{subject.organisation} ansöker om {amount} för insatsen {subject.name}{_format_period(subject)}."


def _format_period(subject: Subject) -> str:
    if subject.starts_on is None or subject.ends_on is None:
        return ""
    first_year, last_year = subject.starts_on.year, subject.ends_on.year
    return f" under {first_year}" if first_year == last_year else f" under perioden {first_year}–{last_year}"


def _format_yearly_split(ruling: Ruling) -> str:
    years = ruling.by_year
    if len(years) < 2:  # noqa: PLR2004 -- one amount needs no sharing out
        return ""
    return ", fördelat med " + join_words(f"{format_kronor(ore)} {year}" for year, ore in years.items())


OUTCOME_SENTENCES = {
    ApplicationOutcome.GRANTED: "{body} har beslutat att bevilja er ansökan.",
    ApplicationOutcome.GRANTED_IN_PART: ("{body} har beslutat att delvis bevilja er ansökan."),
    ApplicationOutcome.REJECTED: "{body} har beslutat att avslå er ansökan.",
}
BOARD_INITIATED_SENTENCE = "{body} har fattat beslut om insatsen."


def summarize_ruling(ruling: Ruling) -> str:
    """Summarise a ruling in one line: "Bevilja delvis, 300 000 kr"."""
    amount = f", {money.format_kronor(ruling.total)}" if ruling.total else ""
    return f"{DECISION_WORDS[ruling.kind]}{amount}"
