"""What becomes of a matter at a § (rule F13), and the course of the meeting. Pure."""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta

from app.association.register.domain import PutOff
from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain import Hours, minutes_after
from app.meetings.minutes.domain.facts import Break, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Outcome, Problem

OUTCOME_WORDS = {
    Outcome.NONE: "Inget särskilt",
    Outcome.DECIDED: "Beslut i sak",
    Outcome.TABLED: "Bordläggs",
    Outcome.REFERRED_BACK: "Återremitteras",
    Outcome.WITHDRAWN: "Utgår",
    Outcome.FILED: "Läggs till handlingarna",
    Outcome.NOTED: "Informationen antecknas",
}
# What a body without quorum may still do with a matter (rule F13).
_WITHOUT_QUORUM = frozenset({Outcome.NONE, Outcome.TABLED, Outcome.NOTED})
RETURNS = frozenset({Outcome.TABLED, Outcome.REFERRED_BACK})

WITHDRAWN_SENTENCE = "Ärendet utgår."
IMMEDIATE_CLAUSE = "förklara paragrafen omedelbart justerad"
OWN_DOCUMENT = "i ett eget dokument"  # what the minutes say of a § attested by itself
_FILED_CLAUSE = "lägga redovisningen till handlingarna"
_NOTED_CLAUSE = "anteckna informationen till protokollet"
_SAYS = {
    Outcome.TABLED: re.compile(r"bordlägga\b", re.IGNORECASE),
    Outcome.REFERRED_BACK: re.compile(r"återremittera\b", re.IGNORECASE),
}
_NEXT = "nästa sammanträde"
_PART = " i den del som gäller att "  # after the usual words: what alone is put off
_USUAL = re.compile(
    rf"(?:bordlägga ärendet|återremittera ärendet|{_FILED_CLAUSE}|{_NOTED_CLAUSE})", re.IGNORECASE
)
_MONTHS = tuple(format_day(date(2017, month, 1), "MMMM") for month in range(1, 13))
_DAY = re.compile(rf"\bden (\d{{1,2}}) ({'|'.join(_MONTHS)}) (\d{{4}})\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Ending:
    """What became of a matter, with what a referral back is for or the day it is tabled until."""

    outcome: Outcome = Outcome.NONE
    reason: str = ""
    until: date | None = None
    at_meeting: bool = True  # the day is that of a meeting


def outcomes_offered(*, quorum: bool) -> tuple[Outcome, ...]:
    """Return what may become of a matter; without quorum only what is no decision (rule F13)."""
    return tuple(one for one in OUTCOME_WORDS if quorum or one in _WITHOUT_QUORUM)


def outcome_clause(ending: Ending) -> str:
    """Return the usual att-sats without "att", or nothing when the outcome has none."""
    if ending.outcome is Outcome.TABLED:
        return f"bordlägga ärendet till {_until(ending)}"
    if ending.outcome is Outcome.REFERRED_BACK:
        return f"återremittera ärendet {purpose(ending.reason)}".rstrip()
    return {Outcome.FILED: _FILED_CLAUSE, Outcome.NOTED: _NOTED_CLAUSE}.get(ending.outcome, "")


def _until(ending: Ending) -> str:
    if ending.until is None:
        return _NEXT
    day = f"den {format_day(ending.until)}"
    return f"sammanträdet {day}" if ending.at_meeting else day


def purpose(reason: str) -> str:
    """Return to whom and what for, as the end of a sentence: "för att kostnaderna räknas om"."""
    text = re.sub(r"^att\s+", "", " ".join(reason.split()), flags=re.IGNORECASE).rstrip(".")
    if not text or re.match(r"(?:till|för)\s", text, re.IGNORECASE):
        return text[:1].lower() + text[1:]
    return f"för att {text}"


def clauses_after(
    ending: Ending,
    clauses: Sequence[str],
    proposal: Sequence[str] = (),
    part: Sequence[str] | None = None,
) -> tuple[str, ...]:
    """Return the decision once an outcome has been chosen; what else it says is kept.

    A matter that is tabled or referred back is not decided, and one that is taken off has no
    decision at all: their att-sats takes the place of the proposal. ``part`` names the att-satser
    that alone are put off; None finds them in the words, none at all is the whole matter. When a
    matter is decided after all, the ``proposal`` comes back if nothing else is left.
    """
    if ending.outcome is Outcome.WITHDRAWN:
        return ()
    own = outcome_clause(ending)
    if ending.outcome in RETURNS:
        return _put_off(ending, clauses, put_off_already(clauses) if part is None else part)
    texts = [put_off_text(text) or text for text in clauses]
    # To take note may be what was proposed, and then it stands beside what was added.
    stays = [own] if own else [text for text in proposal if not ending_in([text])]
    kept = [text for text in texts if not _USUAL.match(text) or text in stays]
    return with_clause(kept, own) if own else tuple(kept or proposal)


def with_clause(clauses: Sequence[str], clause: str) -> tuple[str, ...]:
    """Return a decision that has an att-sats, last but for that on attestation at once (IMM)."""
    at = clauses.index(IMMEDIATE_CLAUSE) if IMMEDIATE_CLAUSE in clauses else len(clauses)
    return tuple(clauses) if clause in clauses else (*clauses[:at], clause, *clauses[at:])


def matters(clauses: Iterable[str]) -> list[str]:
    """Return the att-satser that are about the matter, and not about how the § is attested."""
    return [text for text in clauses if text != IMMEDIATE_CLAUSE]


def put_off_already(clauses: Iterable[str]) -> list[str]:
    """Return the att-satser that table or refer back something beside others that decide."""
    about = matters(clauses)
    found = [text for text in about if ending_in([text])]
    return found if len(about) > 1 else []


def put_off_text(clause: str) -> str:
    """Return what was proposed, from an att-sats that puts off that part alone."""
    return clause.partition(_PART)[2] if ending_in([clause]) else ""


def _put_off(ending: Ending, clauses: Sequence[str], part: Sequence[str]) -> tuple[str, ...]:
    about = matters(clauses)
    wanted = {" ".join(text.split()) for text in part}
    chosen = {text for text in about if " ".join(text.split()) in wanted}
    if not chosen or (len(chosen) == len(about) and not put_off_already(about)):
        return (outcome_clause(ending), *(text for text in clauses if text == IMMEDIATE_CLAUSE))
    return tuple(
        _put_off_one(ending, text) if text in chosen else _left(ending, text) for text in clauses
    )


def _put_off_one(ending: Ending, text: str) -> str:
    """Return an att-sats that puts off what another proposed; own words for it stay."""
    own, said = outcome_clause(ending), ending_in([text])
    if said is None or put_off_text(text):
        return f"{own}{_PART}{put_off_text(text) or text}"
    return text if said.outcome is ending.outcome and not _USUAL.match(text) else own


def _left(ending: Ending, text: str) -> str:
    """Return an att-sats that was not chosen: decided again, unless put off in another way."""
    said = ending_in([text])
    again = said is not None and said.outcome is ending.outcome
    return (put_off_text(text) or text) if again else text


@dataclass(frozen=True, slots=True)
class Returning:
    """What comes back to a meeting from a §, with the proposals that are left to decide."""

    ending: Ending
    clauses: tuple[str, ...] = ()
    partly: bool = False


def returning(paragraph: ParagraphFacts) -> tuple[Returning, ...]:
    """Return what was tabled or referred back at a §: the matter, or the parts of it.

    What is referred back as a whole gets a new proposal; a part must say what it is about.
    """
    if paragraph.outcome not in RETURNS:
        return ()
    whole = Ending(
        paragraph.outcome, paragraph.outcome_reason, paragraph.tabled_until, at_meeting=False
    )
    parts = put_off_already(paragraph.clauses)
    if not parts:
        tabled = paragraph.outcome is Outcome.TABLED
        return (Returning(whole, paragraph.proposal if tabled else ()),)
    found: dict[Ending, list[str]] = {}
    for text in parts:
        said = ending_in([text]) or whole
        same = said.outcome is whole.outcome and said.until in {None, whole.until}
        found.setdefault(whole if same else replace(said, at_meeting=False), []).append(text)
    return tuple(
        Returning(ending, _left_to_decide(paragraph, texts), partly=True)
        for ending, texts in found.items()
    )


def put_off_whole(paragraph: ParagraphFacts) -> PutOff | None:
    """Return how a § puts off its matter, when outcome and decision both say that and no more."""
    about = matters(paragraph.clauses)
    said = ending_in(about) if len(about) == 1 and not put_off_text(about[0]) else None
    if said is None or said.outcome is not paragraph.outcome:
        return None
    tabled = said.outcome is Outcome.TABLED
    return PutOff(tabled, said.until, said.reason) if tabled or said.reason else None


def treated(paragraph: ParagraphFacts, name: str) -> bool:
    """Say whether what is called ``name`` was settled at a §, though a part was put off there."""
    if paragraph.outcome not in RETURNS:
        return paragraph.outcome is not Outcome.WITHDRAWN
    parts = put_off_already(paragraph.clauses)
    some = 0 < len(parts) < len(matters(paragraph.clauses))
    return some and not any(name in text for text in parts)


def _left_to_decide(paragraph: ParagraphFacts, texts: Sequence[str]) -> tuple[str, ...]:
    """Return what these att-satser put off; own words for it leave all that was not decided."""
    named = tuple(filter(None, map(put_off_text, texts)))
    if len(named) == len(texts):
        return named
    settled = {put_off_text(text) or text for text in paragraph.clauses} - set(named)
    return tuple(dict.fromkeys([*named, *(t for t in paragraph.proposal if t not in settled)]))


def ending_in(clauses: Iterable[str]) -> Ending | None:
    """Return what a decision says becomes of the matter, or None when it says neither.

    Read from the words "bordlägga" and "återremittera" first in an att-sats.
    """
    for text in clauses:
        for outcome, sign in _SAYS.items():
            if sign.match(text.strip()):
                rest = re.sub(r"^\S+(?:\s+ärendet)?\s*", "", text.strip().partition(_PART)[0])
                tabled = outcome is Outcome.TABLED
                return Ending(outcome, "" if tabled else rest, _day_in(rest) if tabled else None)
    return None


def _day_in(text: str) -> date | None:
    """Return the day that is named; one that does not exist is none."""
    found = _DAY.search(text)
    if found is None:
        return None
    try:
        return date(int(found[3]), _MONTHS.index(found[2].lower()) + 1, int(found[1]))
    except ValueError:
        return None


def course_words(paragraph: ParagraphFacts) -> str:
    """Return what became of the matter at a §, and of its parts, in sentences for the page."""
    back = returning(paragraph)
    if back:
        return " ".join(ending_words(one.ending, partly=one.partly) for one in back)
    return ending_words(Ending(paragraph.outcome))


def ending_words(ending: Ending, *, partly: bool = False) -> str:
    """Return the outcome in a sentence for the page: "Ärendet bordläggs till …"."""
    what = "En del av ärendet" if partly else "Ärendet"
    words = {
        Outcome.TABLED: f"{what} bordläggs till {_until(ending)}.",
        Outcome.REFERRED_BACK: f"{what} återremitteras {purpose(ending.reason)}".rstrip() + ".",
        Outcome.WITHDRAWN: WITHDRAWN_SENTENCE,
        Outcome.FILED: "Redovisningen läggs till handlingarna.",
        Outcome.NOTED: "Informationen antecknas till protokollet.",
        Outcome.DECIDED: "Ärendet avgörs.",
    }
    return words.get(ending.outcome, "")


def closing_notes(paragraph: ParagraphFacts) -> list[str]:
    """Return what the minutes say of a matter that was taken off the agenda."""
    return [WITHDRAWN_SENTENCE] if paragraph.outcome is Outcome.WITHDRAWN else []


def immediate_sentence(paragraph: ParagraphFacts) -> str:
    """Return the sentence of a § that is attested at once, or nothing (rule IMM).

    Once everybody has signed it, it refers to the own document by its day.
    """
    if not paragraph.at_once:
        return ""
    said = "Paragrafen justeras omedelbart."
    if paragraph.immediate_version is None or paragraph.immediate_version.attested_on is None:
        return said
    day = format_day(paragraph.immediate_version.attested_on)
    return f"{said} Den justerades den {day} {OWN_DOCUMENT}."


def outcome_problems(paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Point out an outcome without day or reason, or one that the decision does not say."""
    said = ending_in(paragraph.clauses)
    spoken = {one.outcome for text in paragraph.clauses if (one := ending_in([text]))}
    until_next = any(_NEXT in text for text in paragraph.clauses)
    if paragraph.outcome is Outcome.TABLED and paragraph.tabled_until is None and not until_next:
        yield paragraph.warning(
            "tabled_no_day",
            "ärendet bordläggs utan att det framgår till när. Ange dagen under Utfall.",
        )
    if paragraph.outcome is Outcome.REFERRED_BACK and not paragraph.outcome_reason:
        yield paragraph.warning(
            "referred_no_reason",
            "det framgår inte varför ärendet återremitteras. Ange det under Utfall.",
        )
    if paragraph.outcome in RETURNS and paragraph.outcome not in spoken:
        word = OUTCOME_WORDS[paragraph.outcome].lower()
        yield paragraph.warning(
            "outcome_not_said", f"utfallet är att ärendet {word}, men beslutet säger något annat."
        )
    if said is not None and paragraph.outcome not in RETURNS:
        word = OUTCOME_WORDS[said.outcome].lower()
        yield paragraph.warning(
            "outcome_missing",
            f"ärendet {word} enligt beslutet. Ange det också under Utfall, så att ärendet kommer "
            "tillbaka.",
        )
    if paragraph.outcome is Outcome.WITHDRAWN and paragraph.clauses:
        yield paragraph.warning("withdrawn_decides", "ärendet utgår men har ett beslut.")
    if paragraph.at_once and IMMEDIATE_CLAUSE not in paragraph.clauses:
        yield paragraph.warning(
            "immediate_not_said", "paragrafen justeras omedelbart, men beslutet säger det inte."
        )


CLOSED_DOORS = "Ärendet behandlas inom stängda dörrar."


def course_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return what is told first of all at a §: another order than the agenda's, closed doors."""
    doors = [CLOSED_DOORS] if facts.at(place).behind_closed_doors else []
    return [*_order(facts, place), *doors]


def break_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the adjournments that came at a §."""
    told = [one for one in facts.breaks if one.place == place]
    if not facts.hours.several_days:
        told.sort(key=lambda one: minutes_after(facts.hours.starts_at, one.starts_at) or 0)
    return [f"Sammanträdet ajourneras {break_words(one)}." for one in told]


def break_words(one: Break) -> str:
    """Return "kl. 11.30–12.30", or "kl. 16.00 till nästa dag kl. 09.00"."""
    joint = " till nästa dag kl. " if one.over_night else "–"
    return f"kl. {format_time(one.starts_at)}{joint}{format_time(one.ends_at)}"


def sittings(facts: MinutesFacts) -> str:
    """Return when the meeting was held, each day by itself when it paused over every night."""
    hours = facts.hours
    nights = [one for one in facts.breaks if one.over_night]
    if not hours.several_days or len(nights) != (hours.last_day - hours.held_on).days:
        return hours.text
    nights.sort(key=lambda one: (one.place, one.id))
    starts = [hours.starts_at, *(one.ends_at for one in nights)]
    ends = [*(one.starts_at for one in nights), hours.ends_at]
    days = [hours.held_on + timedelta(days=day) for day in range(len(starts))]
    return join_words(
        [
            f"den {format_day(day, 'd MMMM')} kl. {format_time(start)}–{format_time(end)}"
            for day, start, end in zip(days, starts, ends, strict=True)
        ]
    )


def _order(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Tell of an item that was taken up before or after its turn on the agenda."""
    one = facts.at(place)
    summoned = [p for p in facts.paragraphs if p.agenda_position is not None and not p.added]
    in_turn = _in_turn(summoned)
    if one not in summoned or one in in_turn:
        return
    later = [p for p in in_turn if p.place > place and _at(p) < _at(one)]
    earlier = [p for p in in_turn if p.place < place and _at(p) > _at(one)]
    words = f"Ärende {one.agenda_number} på dagordningen behandlas"
    if later:
        yield f"{words} före ärende {later[0].agenda_number}."
    else:  # since the row is the longest, it is one or the other
        yield f"{words} efter ärende {earlier[-1].agenda_number}."


def _at(paragraph: ParagraphFacts) -> int:
    return paragraph.agenda_position or 0


def _in_turn(paragraphs: Sequence[ParagraphFacts]) -> list[ParagraphFacts]:
    """Return the longest row of §§ that kept the agenda's order; the others were taken out of it.

    Of two such rows the one with the earlier items: an item is said to come before its turn
    rather than another one after.
    """
    ends: list[int] = []  # the last position of the best row of each length
    found: list[list[ParagraphFacts]] = []
    for one in paragraphs:
        length = bisect_right(ends, _at(one))
        row = [*(found[length - 1] if length else ()), one]
        ends[length:] = [_at(one), *ends[length + 1 :]]
        found[length:] = [row, *found[length + 1 :]]
    return found[-1] if found else []


def break_fault(hours: Hours, one: Break, *, ended: bool, others: Sequence[Break] = ()) -> str:
    """Return the code of what is wrong with an adjournment, or nothing.

    It ends after it began, lies within the ``hours`` of the meeting, whose end counts once it has
    ``ended``, and is not told twice. Over several days a time by itself does not say on which.
    """
    if hours.several_days and one.starts_at != one.ends_at:
        return ""
    span = _span(hours, one)
    if span is None and not one.over_night:
        return "break.before_opening"
    if span is None or span[1] <= span[0]:
        return "break.backwards"
    if ended and span[1] > hours.minutes:
        return "break.after_closing"
    taken = [other for other in (_span(hours, each) for each in others) if other]
    twice = any(span[0] < end and start < span[1] for start, end in taken)
    return "break.overlaps" if twice else ""


def _span(hours: Hours, one: Break) -> tuple[int, int] | None:
    """Return how long after the opening an adjournment began and ended; None when before it."""
    first = minutes_after(hours.starts_at, one.starts_at)
    last = minutes_after(hours.starts_at, one.ends_at)
    return None if first is None or last is None else (first, last)


def break_problems(facts: MinutesFacts, place: int) -> Iterator[Problem]:
    """Refuse an adjournment that lies outside the meeting's times, since they were changed."""
    for one in facts.breaks:
        if one.place == place and break_fault(facts.hours, one, ended=facts.closed_at is not None):
            sentence = f"ajourneringen {break_words(one)} ligger utanför sammanträdets tid."
            yield facts.at(place).problem(
                "break_outside", f"{sentence} Rätta ajourneringen eller tiden."
            )
