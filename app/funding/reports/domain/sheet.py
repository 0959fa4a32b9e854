"""One report's questions, the figures that its answers give, and their validation. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import Enum, auto
from functools import cached_property
from hashlib import sha256
from itertools import accumulate
from typing import Any

from app.funding.agreements.domain import GrantedLine
from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, FigureCount, Gender, Listing, Measure
from app.funding.figures.domain import goals as judging
from app.funding.figures.domain.goals import GoalResult, GoalVerdict, JudgedGoal
from app.funding.figures.domain.showing import number
from app.funding.reports.domain import Period
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor


class Sort(Enum):
    """The type of answer that a report question takes."""

    COUNT = auto()
    MONEY = auto()
    LINE = auto()
    TEXT = auto()
    MEASURE = auto()
    VERDICT = auto()


@dataclass(frozen=True, slots=True)
class Question:
    """One field of the report."""

    label: str
    sort: Sort = Sort.COUNT
    required: bool = False
    choices: Mapping[str, str] = field(default_factory=dict)

    def show(self, value: Any) -> str:
        """Return an answer as a person would type or choose it."""
        if value is None:
            return ""
        if self.sort is Sort.MONEY:
            return format_kronor(value, unit=False)
        return self.choices.get(value, str(value))


_HAPPENED = {
    "happened": Question("Vad har hänt under perioden?", Sort.TEXT, required=True),
    "obstacles": Question("Vilka hinder har ni mött?", Sort.TEXT),
}
_PROGRESS = {**_HAPPENED, "ahead": Question("Vad händer härnäst?", Sort.TEXT)}
_FINAL = {
    **_HAPPENED,
    "learned": Question("Vad har insatsen lett till som helhet?", Sort.TEXT, required=True),
    "taken_over": Question("Vad tar parterna över?", Sort.TEXT, required=True),
}


def _key(*texts: object) -> str:
    """Key a goal or line by its text, since a decision may reorder them under a draft."""
    return sha256(repr(texts).encode()).hexdigest()[:8]


def is_prose(name: str) -> bool:
    """Say whether a field holds what the owner has written in words."""
    return name in _PROGRESS or name in _FINAL or name.endswith(("-result", "-comment"))


@dataclass(frozen=True)
class Sheet:
    """A report's answers with their context; ``earlier`` and ``later`` are figures by report."""

    period: Period
    individual: bool
    choices: Sequence[BreakdownChoice]
    agreed_goals: Sequence[Mapping[str, Any]] = ()
    granted: Sequence[GrantedLine] = ()
    earlier: Sequence[Sequence[FigureCount]] = ()
    later: Sequence[Sequence[FigureCount]] = ()
    since: date | None = None  # when the figures begin, if earlier reports were made elsewhere
    sent: Sequence[FigureCount] = ()  # its own version before a correction
    answers: Mapping[str, Any] = field(default_factory=dict)

    @property
    def year(self) -> int:
        """Return the year that its participants are counted to."""
        return self.period.ends_on.year

    @cached_property
    def before(self) -> list[FigureCount]:
        """Return the figures of all earlier reports."""
        return [one for report in self.earlier for one in report]

    def _asked(self, listing: Listing) -> list[BreakdownChoice]:
        """Return the breakdowns of the year, and those that were answered before they ended."""
        answered = {name.split("-")[1] for name, n in self.answers.items() if n and "-" in name}
        return [
            one
            for one in self.choices
            if one.listing is listing and (one.is_asked_in(self.year) or one.key in answered)
        ]

    @cached_property
    def reasons(self) -> list[BreakdownChoice]:
        """Return the reasons to end that it asks about."""
        return self._asked(Listing.REASON)

    @cached_property
    def referrers(self) -> list[BreakdownChoice]:
        """Return the referrers that it asks about."""
        return self._asked(Listing.REFERRER)

    @cached_property
    def goals(self) -> dict[str, Mapping[str, Any]]:
        """Return the agreement's goals by the beginning of their fields' names."""
        return {
            f"goal-{_key(one['goal'], one.get('indicator'), one.get('target'))}": one
            for one in self.agreed_goals
            if one.get("goal")
        }

    @cached_property
    def used_before(self) -> dict[tuple[str, int], int]:
        """Return what the report before said was used."""
        return used(self.earlier[-1]) if self.earlier else {}

    @cached_property
    def lines(self) -> dict[str, GrantedLine]:
        """Return the lines so far by field; one that money was used on stays when it is moved."""
        granted = {
            key: 0 for key, ore in (*self.used_before.items(), *used(self.sent).items()) if ore
        }
        granted |= {(one.text, one.year): one.ore for one in self.granted}
        return {
            f"used-{_key(text)}-{year}": GrantedLine(text, year, ore)
            for (text, year), ore in sorted(granted.items(), key=lambda item: item[0][1])
            if year <= self.year or self.period.final
        }

    @property
    def forecast_year(self) -> int:
        """Return the year that is not over when the period is."""
        return self.year + (self.period.ends_on == date(self.year, 12, 31))

    @property
    def texts(self) -> Mapping[str, Question]:
        """Return what is answered in running text."""
        return _FINAL if self.period.final else _PROGRESS

    @cached_property
    def questions(self) -> dict[str, Question]:
        """Return every field by its name."""
        found = dict(self._about_participants()) | dict(self._about_goals())
        for name, line in self.lines.items():
            found[name] = Question(f"Använt: {line.text} {line.year}", Sort.MONEY, required=True)
        year = self.forecast_year
        if not self.period.final and any(one.year == year for one in self.granted):
            found["forecast"] = Question(f"Prognos för hela {year}", Sort.MONEY, required=True)
        found |= self.texts
        if not self.period.unsent:
            found["reason"] = Question("Vad är ändrat, och varför?", Sort.LINE, required=True)
        return found

    def _about_participants(self) -> Iterator[tuple[str, Question]]:
        if not self.individual:
            yield "attended", Question(domain.MEASURE_WORDS[Measure.ATTENDED])
            return
        rows = {} if self.earlier else {"carried": "Pågående vid periodens början"}
        rows |= {"new": "Nya", "ended": "Avslutade"}
        rows |= {f"why-{one.key}": one.name for one in self.reasons}
        for row, label in rows.items():
            for gender, word in domain.GENDERS.items():
                yield f"{row}-{gender}", Question(f"{label}, {word.lower()}")
        for one in self.referrers:
            yield f"from-{one.key}", Question(one.name)
        yield "volume", Question(domain.MEASURE_WORDS[Measure.VOLUME])
        yield "own_total", Question("Deltagare under perioden enligt er egen lista")
        yield "own_ongoing", Question("Pågående vid periodens slut enligt er egen lista")

    def _about_goals(self) -> Iterator[tuple[str, Question]]:
        verdicts = {one.value: word for one, word in judging.VERDICT_WORDS.items()}
        if self.period.final:
            del verdicts[GoalVerdict.OPEN]  # rule GOAL
        measures = {"": "Vi skriver resultatet själva", **judging.COMPUTED}
        for key in self.goals:
            if self.individual:
                yield f"{key}-measure", Question("Hur mäts det?", Sort.MEASURE, choices=measures)
            yield f"{key}-result", Question("Resultat sedan starten", Sort.LINE)
            yield f"{key}-verdict", Question("Bedömning", Sort.VERDICT, choices=verdicts)
            yield f"{key}-comment", Question("Kommentar", Sort.TEXT)

    @property
    def suggestions(self) -> dict[str, str]:
        """Return what the first report begins with: the measures that its goals name."""
        return {
            f"{key}-measure": measure
            for key, goal in self.goals.items()
            if self.individual and (measure := judging.suggested(goal.get("indicator") or ""))
        }

    def carried_over(self, previous: Mapping[str, Any], until: date) -> dict[str, Any]:
        """Return the answers copied from the previous report: measures and finished years."""
        names = [f"{key}-measure" for key in self.goals]
        names += [name for name, line in self.lines.items() if date(line.year, 12, 31) <= until]
        return {name: previous[name] for name in names if name in previous}

    def count(self, name: str) -> int:
        """Return a numeric answer; an empty field is zero."""
        return self.answers.get(name) or 0

    def text(self, name: str) -> str:
        """Return a text that is answered."""
        return self.answers.get(name) or ""

    def row(self, name: str) -> list[int]:
        """Return a row of fields, gender by gender."""
        return [self.count(f"{name}-{gender}") for gender in domain.GENDERS]

    @cached_property
    def rows(self) -> dict[str, list[int]]:
        """Return every row about participants by gender, typed or computed (rule FLOW)."""
        new, ended = self.row("new"), self.row("ended")
        opening = (
            [domain.ongoing(self.before, one) for one in domain.GENDERS]
            if self.earlier
            else self.row("carried")
        )
        reasons = {f"why-{one.key}": self.row(f"why-{one.key}") for one in self.reasons}
        return {
            "carried": opening,
            "new": new,
            "ended": ended,
            "ongoing": [a + b - c for a, b, c in zip(opening, new, ended, strict=True)],
            **reasons,
            "reasons": [sum(column) for column in zip(*reasons.values(), strict=True)],
        }

    @cached_property
    def counts(self) -> list[FigureCount]:
        """Return the answers as figures; those who ended are counted once, by reason."""
        named = {one.value: (one, Gender.ALL, "") for one in (Measure.VOLUME, Measure.ATTENDED)}
        for gender in domain.GENDERS:
            named |= {
                f"{one}-{gender}": (one, gender, "") for one in (Measure.CARRIED, Measure.NEW)
            }
            named |= {f"why-{r.key}-{gender}": (Measure.ENDED, gender, r.key) for r in self.reasons}
        named |= {f"from-{r.key}": (Measure.REFERRED, Gender.ALL, r.key) for r in self.referrers}
        found = [
            FigureCount(
                measure, self.period.starts_on, self.period.ends_on, value, gender, breakdown
            )
            for name, (measure, gender, breakdown) in named.items()
            if name in self.questions and (value := self.count(name))
        ]
        money = {name: (Measure.USED, one.year, one.text) for name, one in self.lines.items()}
        money["forecast"] = (Measure.FORECAST, self.forecast_year, "")
        return found + [
            FigureCount(
                measure, date(year, 1, 1), date(year, 12, 31), self.count(name), breakdown=text
            )
            for name, (measure, year, text) in money.items()
            if name in self.questions
        ]

    def result(self, key: str) -> GoalResult:
        """Return a goal's result since the start."""
        if measure := self.text(f"{key}-measure"):
            return judging.computed(measure, [*self.before, *self.counts], self.choices)
        return judging.typed(self.text(f"{key}-result"))

    def outcome(self, key: str) -> JudgedGoal:
        """Return a goal with its reported result, verdict and comment."""
        goal, result, verdict = self.goals[key], self.result(key), self.text(f"{key}-verdict")
        return JudgedGoal(
            text=goal["goal"],
            indicator=goal.get("indicator") or "",
            target=goal.get("target") or "",
            measure=self.text(f"{key}-measure"),
            result=result.words,
            value=result.value,
            whole=result.whole,
            verdict=GoalVerdict(verdict)
            if verdict in self.questions[f"{key}-verdict"].choices
            else None,
            comment=self.text(f"{key}-comment"),
        )


def used(counts: Sequence[FigureCount]) -> dict[tuple[str, int], int]:
    """Return the öre that one report states as used so far, by granted line and year."""
    return {(c.breakdown, c.ends_on.year): c.value for c in counts if c.measure is Measure.USED}


def faults(sheet: Sheet) -> list[DomainError]:
    """Return all of a report's errors, each with its field, in page order."""
    counted = [*_nobody(sheet), *_flow(sheet), *_reasons(sheet), *_referrers(sheet)]
    return [
        *(counted if sheet.individual else ()),
        *(one for key in sheet.goals for one in _goal(sheet, key)),
        *_forecast(sheet),
        *(
            DomainError(
                "report.no_amount" if one.sort is Sort.MONEY else "report.unanswered",
                field=name,
                label=one.label,
            )
            for name, one in sheet.questions.items()
            if one.required and name not in sheet.answers
        ),
    ]


def _nobody(sheet: Sheet) -> Iterator[DomainError]:
    """Require an answer on new participants, to tell a forgotten table from zero."""
    if not any(name.startswith(("new-", "volume")) for name in sheet.answers):
        yield DomainError("report.nobody", field="new-women")


def _flow(sheet: Sheet) -> Iterator[DomainError]:
    """Check that no more end than were there, now or in a later report (rule FLOW)."""
    rows = sheet.rows
    for at, (gender, who) in enumerate(domain.GENDERS.items()):
        left, ended, field = rows["ongoing"][at], rows["ended"][at], f"ended-{gender}"
        lowest = min(accumulate((domain.ongoing(one, gender) for one in sheet.later), initial=left))
        if left < 0:
            yield DomainError("report.flow", field=field, who=who, ended=ended, there=left + ended)
        elif lowest < 0:
            yield DomainError("report.flow_later", field=field, who=who, lacking=-lowest)
    there = sum(rows["carried"]) + sum(rows["new"]) + sheet.count("volume")
    if (own := sheet.answers.get("own_total", there)) != there:
        yield DomainError("report.own_total", field="own_total", counted=there, own=own)
    left = sum(rows["ongoing"])
    if (own := sheet.answers.get("own_ongoing", left)) != left:
        yield DomainError("report.own_ongoing", field="own_ongoing", counted=left, own=own)


def _apart(whole: int, parts: int) -> dict[str, str]:
    advice = (
        f"Det saknas {whole - parts}. Använd Okänd om ni inte vet."
        if parts < whole
        else f"Det är {parts - whole} för många."
    )
    return {"whole": number(whole), "parts": number(parts), "advice": advice}


def _reasons(sheet: Sheet) -> Iterator[DomainError]:
    """Check that the reasons add up to those who ended, per gender (rule ENDS)."""
    for at, (gender, who) in enumerate(domain.GENDERS.items()):
        whole, parts = sheet.rows["ended"][at], sheet.rows["reasons"][at]
        if whole != parts:
            field = f"why-{sheet.reasons[0].key}-{gender}"
            yield DomainError("report.reasons", field=field, who=who, **_apart(whole, parts))


def _referrers(sheet: Sheet) -> Iterator[DomainError]:
    """Check that the referrals add up to the new participants (rule ENDS)."""
    whole, parts = sum(sheet.rows["new"]), domain.total(sheet.counts, Measure.REFERRED)
    if whole != parts:
        field = f"from-{sheet.referrers[0].key}"
        yield DomainError("report.referrers", field=field, **_apart(whole, parts))


def _goal(sheet: Sheet, key: str) -> Iterator[DomainError]:
    """Require a goal's result and verdict, and a comment when it is not met (rule GOAL)."""
    goal, result = sheet.outcome(key), sheet.result(key)
    about = {
        "number": list(sheet.goals).index(key) + 1,
        "result": goal.result,
        "target": goal.target,
    }
    if result.fault:
        yield DomainError(result.fault, field=f"{key}-result", **about)
    elif not goal.result and goal.verdict is not GoalVerdict.OPEN:
        yield DomainError("goal.no_result", field=f"{key}-result", **about)
    if goal.verdict is None:
        yield DomainError("goal.no_verdict", field=f"{key}-verdict", **about)
    elif goal.verdict is GoalVerdict.MISSED and not goal.comment:
        yield DomainError("goal.no_comment", field=f"{key}-comment", **about)
    elif (
        goal.verdict is GoalVerdict.REACHED
        and not goal.comment
        and judging.reaches(goal.target, result) is False
    ):
        yield DomainError("goal.disagrees", field=f"{key}-verdict", **about)


def _forecast(sheet: Sheet) -> Iterator[DomainError]:
    year = sheet.forecast_year
    used = sum(sheet.count(name) for name, line in sheet.lines.items() if line.year == year)
    if "forecast" in sheet.questions and sheet.answers.get("forecast", used) < used:
        yield DomainError("report.forecast", field="forecast", year=year, used=format_kronor(used))


def money_remarks(sheet: Sheet) -> Iterator[str]:
    """Yield warnings for amounts above the grant, or below the previous report's."""
    for name, line in sheet.lines.items():
        before = sheet.used_before.get((line.text, line.year), 0)
        if (over := sheet.count(name) - line.ore) > 0:
            yield f"{line.text} {line.year}: {format_kronor(over)} mer än beviljat är använt."
        if sheet.answers.get(name, before) < before:
            yield (
                f"{line.text} {line.year}: beloppet är lägre än förra "
                f"rapportens {format_kronor(before)}. "
                "Det ska gälla hela året hittills."
            )


def remarks(sheet: Sheet, today: date) -> list[str]:
    """List the warnings that the sender or reviewer of a report should see first."""
    left = sum(sheet.rows["ongoing"]) if sheet.period.final else 0
    found = [
        "Rapporten är skriven innan perioden var slut." if today < sheet.period.ends_on else "",
        f"{number(left)} deltagare står som pågående när insatsen slutar." if left else "",
    ]
    return [*filter(None, found), *money_remarks(sheet)]


_NOT_YET = {"goal.no_result", "goal.no_verdict"}
_TABLES = {
    "flow": ("carried-", "new-", "ended-"),
    "reasons": ("why-",),
    "referrers": ("from-",),
    "used": ("used-",),
}


def live_texts(sheet: Sheet, unread: Mapping[str, str]) -> dict[str, str]:
    """Build the sums and messages that update in the form as it is typed, by slot.

    ``parse_errors`` says, by field, why the input could not be parsed.
    """
    found: dict[str, str] = {}
    for name, row in sheet.rows.items():
        found |= {
            f"{name}-{gender}": number(n) for gender, n in zip(domain.GENDERS, row, strict=True)
        }
        found[name] = number(sum(row))
    found["referred"] = number(domain.total(sheet.counts, Measure.REFERRED))
    found["used"] = format_kronor(domain.total(sheet.counts, Measure.USED))
    checks = {"flow": _flow(sheet), "reasons": _reasons(sheet), "referrers": _referrers(sheet)}
    checks["forecast"] = _forecast(sheet)
    for key in sheet.goals:
        result = sheet.result(key)
        found[key] = f"Resultat: {result.words}" if result.value is not None else ""
        checks[key] = (one for one in _goal(sheet, key) if one.code not in _NOT_YET)
    found |= {
        f"{name}-wrong": "\n".join(map(format_error, wrong)) for name, wrong in checks.items()
    }
    found["used-wrong"] = "\n".join(money_remarks(sheet))
    for table, rows in _TABLES.items():
        said = [
            f"{sheet.questions[name].label}: {why}"
            for name, why in unread.items()
            if name.startswith(rows)
        ]
        found[f"{table}-wrong"] = "\n".join(said) or found[f"{table}-wrong"]
    for name, row_name in (("reasons", "ended"), ("referrers", "new")):
        adds_up = any(sheet.rows[row_name]) and not found[f"{name}-wrong"]
        found[f"{name}-right"] = "Summan stämmer." if adds_up else ""
    return found


def changes(sheet: Sheet, before: Mapping[str, Any]) -> list[tuple[str, str, str]]:
    """List (question, old, new) for each answer that differs from an earlier version."""
    goals = {key: f"Mål {at}: " for at, key in enumerate(sheet.goals, start=1)}
    return [
        (goals.get(name.rpartition("-")[0], "") + one.label, then or "–", now or "–")
        for name, one in sheet.questions.items()
        if (then := one.show(before.get(name))) != (now := one.show(sheet.answers.get(name)))
        and (before.get(name) or sheet.answers.get(name))  # Empty equals zero.
    ]
