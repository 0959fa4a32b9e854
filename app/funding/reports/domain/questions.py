"""One report's questions, the figures that its answers give, and their validation. Pure."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import Enum, auto
from functools import cached_property
from hashlib import sha256
from itertools import accumulate, product
from typing import Any

from app.funding.agreements.domain.terms import GrantedLine
from app.funding.figures.domain import goals as goal_rules
from app.funding.figures.domain import measures
from app.funding.figures.domain.goals import GoalResult, GoalVerdict, JudgedGoal
from app.funding.figures.domain.measures import BreakdownChoice, FigureCount, Gender, Listing, Measure
from app.funding.figures.domain.small_groups import format_count
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.carry_over import share_unused
from app.funding.reports.domain.acceptance import ReportedCosts
from app.funding.reports.domain.periods import Period
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor
from app.kernel.text.rich.stored_text import read_value


class AnswerType(Enum):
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
    sort: AnswerType = AnswerType.COUNT
    required: bool = False
    choices: Mapping[str, str] = field(default_factory=dict)

    def format_answer(self, value: Any) -> str:
        """Return an answer as a person would type or choose it."""
        if value is None:
            return ""
        if self.sort is AnswerType.MONEY:
            return format_kronor(value, unit=False)
        return self.choices.get(value, str(value))


_HAPPENED = {
    "happened": Question("Vad har hänt under perioden?", AnswerType.TEXT, required=True),
    "obstacles": Question("Vilka hinder har ni mött?", AnswerType.TEXT),
}
_PROGRESS = {**_HAPPENED, "ahead": Question("Vad händer härnäst?", AnswerType.TEXT)}
_FINAL = {
    **_HAPPENED,
    "learned": Question("Vad har insatsen lett till som helhet?", AnswerType.TEXT, required=True),
    "taken_over": Question("Vad tar parterna över?", AnswerType.TEXT, required=True),
}
_HOW_MEASURED = Question(
    "Hur mäts det?",
    AnswerType.MEASURE,
    choices={
        "": "Vi skriver resultatet själva",
        goal_rules.THINGS: "Annat än personer, som vi räknar själva",
        **goal_rules.COMPUTED,
    },
)
_WHAT_IS_COUNTED = Question(
    "Räknar målet annat än personer?",
    AnswerType.MEASURE,
    choices={"": "Nej", goal_rules.THINGS: "Ja, till exempel kurser eller möten"},
)


def _hash_key(*texts: object) -> str:
    """Key a goal or line by its text, since a decision may reorder them under a draft."""
    return sha256(repr(texts).encode()).hexdigest()[:8]


def name_used_field(text: str, year: int) -> str:
    return f"used-{_hash_key(text)}-{year}"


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
    last_year: int = date.max.year  # of an initiative that was ended early
    years: Sequence[int] = ()  # that a cost can be stated for, with or without money of their own
    carrying_years: Collection[int] = ()  # whose unused money follows into the next
    carried: Mapping[tuple[str, int], int] = field(default_factory=dict)  # what that has added to ``granted`` so far
    claimed_unused: Mapping[int, int] = field(default_factory=dict)  # by year; it is repaid, and so not carried
    years_moved_from: Collection[int] = ()
    corrected: Mapping[tuple[str, int], int] = field(default_factory=dict)  # costs, since the previous report
    closed: ReportedCosts = field(default_factory=lambda: ReportedCosts({}, {}))  # what a new report may not change

    @property
    def year(self) -> int:
        """Return the year that its participants are counted to."""
        return self.period.ends_on.year

    @cached_property
    def before(self) -> list[FigureCount]:
        """Return the figures of all earlier reports."""
        return [count for report in self.earlier for count in report]

    def _list_asked_choices(self, listing: Listing) -> list[BreakdownChoice]:
        """Return the breakdowns of the year, and those that were answered before they ended."""
        answered = {name.split("-")[1] for name, answer in self.answers.items() if answer and "-" in name}
        return [
            choice
            for choice in self.choices
            if choice.listing is listing and (choice.is_asked_in(self.year) or choice.key in answered)
        ]

    @cached_property
    def reasons(self) -> list[BreakdownChoice]:
        """Return the reasons to end that it asks about."""
        return self._list_asked_choices(Listing.REASON)

    @cached_property
    def referrers(self) -> list[BreakdownChoice]:
        """Return the referrers that it asks about."""
        return self._list_asked_choices(Listing.REFERRER)

    @cached_property
    def goals(self) -> dict[str, Mapping[str, Any]]:
        """The agreement's goals, keyed by the prefix of their field names."""
        return {
            f"goal-{_hash_key(goal['goal'], goal.get('indicator'), goal.get('target'))}": goal
            for goal in self.agreed_goals
            if goal.get("goal")
        }

    @cached_property
    def used_before(self) -> dict[tuple[str, int], int]:
        """The öre used per (cost, year) according to the previous report."""
        return {**map_used_by_line(self.earlier[-1]), **self.corrected} if self.earlier else {}

    @cached_property
    def lines(self) -> dict[str, GrantedLine]:
        """The budget lines to report on, by field name. After an early end, no later year is asked about anew."""
        sent = map_used_by_line(self.sent)
        return {
            name: line
            for name, line in self._covered_lines.items()
            if line.year <= self.last_year or sent.get((line.text, line.year))
        }

    @cached_property
    def _covered_lines(self) -> dict[str, GrantedLine]:
        """The budget lines that the report gives an amount, including emptied ones once used."""
        granted = {key: 0 for key, ore in (*self.used_before.items(), *map_used_by_line(self.sent).items()) if ore}
        granted |= {(line.text, line.year): line.ore for line in self.granted}
        funded_years = {line.year for line in self.granted}
        for year, line in product(self.years, self.granted):
            if year not in funded_years or (year - 1 in self.carrying_years and line.year < year):
                granted.setdefault((line.text, year), 0)
        return {
            name_used_field(text, year): GrantedLine(text, year, ore)
            for (text, year), ore in sorted(granted.items(), key=lambda item: item[0][1])
            if year <= self.year or self.period.final
        }

    @property
    def forecast_year(self) -> int:
        """The period's last year, or the next one if it ends on 31 December."""
        return self.year + (self.period.ends_on == date(self.year, 12, 31))

    @property
    def agreed_ore(self) -> int:
        """The öre agreed for the lines to report on."""
        return sum(line.ore for line in self.lines.values())

    @property
    def forecast_year_ore(self) -> int:
        """The öre that may be used in the year of the forecast."""
        return sum(line.ore for line in self.granted if line.year == self.forecast_year)

    @property
    def texts(self) -> Mapping[str, Question]:
        """The free-text questions by field name, for a final or a progress report."""
        return _FINAL if self.period.final else _PROGRESS

    @cached_property
    def questions(self) -> dict[str, Question]:
        """Return every field by its name."""
        question_by_name = dict(self._iter_participant_questions()) | dict(self._iter_goal_questions())
        for name, line in self.lines.items():
            question_by_name[name] = Question(f"Använt: {line.text} {line.year}", AnswerType.MONEY, required=True)
        year = self.forecast_year
        if not self.period.final and any(granted_line.year == year for granted_line in self.granted):
            question_by_name["forecast"] = Question(f"Prognos för hela {year}", AnswerType.MONEY, required=True)
        question_by_name |= self.texts
        if not self.period.unsent:
            question_by_name["reason"] = Question("Vad är ändrat, och varför?", AnswerType.LINE, required=True)
        return question_by_name

    def _iter_participant_questions(self) -> Iterator[tuple[str, Question]]:
        if not self.individual:
            yield "attended", Question(measures.MEASURE_WORDS[Measure.ATTENDED])
            return
        rows = {} if self.earlier else {"carried": "Pågående vid periodens början"}
        rows |= {"new": "Nya", "ended": "Avslutade"}
        rows |= {f"why-{choice.key}": choice.name for choice in self.reasons}
        for row, label in rows.items():
            for gender, gender_label in measures.GENDERS.items():
                yield f"{row}-{gender}", Question(f"{label}, {gender_label.lower()}")
        for choice in self.referrers:
            yield f"from-{choice.key}", Question(choice.name)
        yield "volume", Question(measures.MEASURE_WORDS[Measure.VOLUME])
        yield "own_total", Question("Deltagare under perioden enligt er egen lista")
        yield "own_ongoing", Question("Pågående vid periodens slut enligt er egen lista")

    def _iter_goal_questions(self) -> Iterator[tuple[str, Question]]:
        verdicts = {verdict.value: label for verdict, label in goal_rules.VERDICT_WORDS.items()}
        if self.period.final:
            del verdicts[GoalVerdict.OPEN]  # rule GOAL
        for key in self.goals:
            yield f"{key}-measure", _HOW_MEASURED if self.individual else _WHAT_IS_COUNTED
            yield f"{key}-result", Question("Resultat sedan starten", AnswerType.LINE)
            yield f"{key}-verdict", Question("Bedömning", AnswerType.VERDICT, choices=verdicts)
            yield f"{key}-comment", Question("Kommentar", AnswerType.TEXT)

    @property
    def suggestions(self) -> dict[str, str]:
        """The first report's initial answers: a suggested measure for each goal."""
        return {
            f"{key}-measure": measure
            for key, goal in self.goals.items()
            if self.individual and (measure := goal_rules.suggest_measure(goal.get("indicator") or ""))
        }

    def carry_over_answers(self, previous: Mapping[str, Any], until: date) -> dict[str, Any]:
        """Return the answers copied from the previous report: measures and finished years."""
        names = [f"{key}-measure" for key in self.goals]
        names += [name for name, line in self.lines.items() if date(line.year, 12, 31) <= until]
        answers = {**previous, **{name_used_field(*line): ore for line, ore in self.corrected.items()}}
        return {name: answers[name] for name in names if name in answers}

    def count(self, name: str) -> int:
        """Return a numeric answer; an empty field is zero."""
        return self.answers.get(name) or 0

    def text(self, name: str) -> str:
        """Return a text answer; empty if it is not answered."""
        return read_value(self.answers, name) or ""

    def row(self, name: str) -> list[int]:
        """Return a row's numeric answers, one per gender."""
        return [self.count(f"{name}-{gender}") for gender in measures.GENDERS]

    @cached_property
    def rows(self) -> dict[str, list[int]]:
        """Return every row about participants by gender, typed or computed (rule FLOW)."""
        new, ended = self.row("new"), self.row("ended")
        opening = (
            [measures.count_ongoing(self.before, gender) for gender in measures.GENDERS]
            if self.earlier
            else self.row("carried")
        )
        reasons = {f"why-{choice.key}": self.row(f"why-{choice.key}") for choice in self.reasons}
        return {
            "carried": opening,
            "new": new,
            "ended": ended,
            "ongoing": [
                carried_count + new_count - ended_count
                for carried_count, new_count, ended_count in zip(opening, new, ended, strict=True)
            ],
            **reasons,
            "reasons": [sum(column) for column in zip(*reasons.values(), strict=True)],
        }

    @cached_property
    def counts(self) -> list[FigureCount]:
        """Return the answers as figures; those who ended are counted once, by reason."""
        figure_by_field = {kind.value: (kind, Gender.ALL, "") for kind in (Measure.VOLUME, Measure.ATTENDED)}
        for gender in measures.GENDERS:
            figure_by_field |= {f"{kind}-{gender}": (kind, gender, "") for kind in (Measure.CARRIED, Measure.NEW)}
            figure_by_field |= {
                f"why-{choice.key}-{gender}": (Measure.ENDED, gender, choice.key) for choice in self.reasons
            }
        figure_by_field |= {
            f"from-{choice.key}": (Measure.REFERRED, Gender.ALL, choice.key) for choice in self.referrers
        }
        participant_counts = [
            FigureCount(measure, self.period.starts_on, self.period.ends_on, value, gender, breakdown)
            for name, (measure, gender, breakdown) in figure_by_field.items()
            if name in self.questions and (value := self.count(name))
        ]
        money_by_field = {name: (Measure.USED, line.year, line.text) for name, line in self._covered_lines.items()}
        money_by_field["forecast"] = (Measure.FORECAST, self.forecast_year, "")
        return participant_counts + [
            FigureCount(measure, date(year, 1, 1), date(year, 12, 31), ore, breakdown=text)
            for name, (measure, year, text) in money_by_field.items()
            if name in self.questions or measure is Measure.USED
            for ore in [self.count(name) if name in self.questions else 0]
        ]

    def result(self, key: str) -> GoalResult:
        """Return a goal's result, computed from the figures or parsed from its text."""
        if (measure := self.text(f"{key}-measure")) in goal_rules.COMPUTED:
            return goal_rules.compute_result(measure, [*self.before, *self.counts], self.choices)
        return goal_rules.parse_result(self.text(f"{key}-result"))

    def outcome(self, key: str) -> JudgedGoal:
        """Return a goal with its reported result, verdict and comment."""
        goal, result, verdict = self.goals[key], self.result(key), self.text(f"{key}-verdict")
        return JudgedGoal(
            text=goal["goal"],
            indicator=goal.get("indicator") or "",
            target=goal.get("target") or "",
            measure=self.text(f"{key}-measure"),
            result=goal_rules.format_result(goal.get("target") or "", result),
            value=result.value,
            whole=result.whole,
            verdict=GoalVerdict(verdict) if verdict in self.questions[f"{key}-verdict"].choices else None,
            comment=self.text(f"{key}-comment"),
        )


def map_used_by_line(counts: Sequence[FigureCount]) -> dict[tuple[str, int], int]:
    """Return the öre that one report states as used so far, by granted line and year."""
    return {(count.breakdown, count.ends_on.year): count.value for count in counts if count.measure is Measure.USED}


def check_report(sheet: Sheet) -> list[DomainError]:
    """Return all of a report's errors, each with its field, in page order."""
    participant_errors = [
        *_check_new_answered(sheet),
        *_check_flow(sheet),
        *_check_reasons(sheet),
        *_check_referrers(sheet),
    ]
    return [
        *(participant_errors if sheet.individual else ()),
        *(error for key in sheet.goals for error in _check_goal(sheet, key)),
        *_check_closed_years(sheet),
        *_check_forecast(sheet),
        *(
            DomainError(
                "report.no_amount" if question.sort is AnswerType.MONEY else "report.unanswered",
                field=name,
                label=question.label,
            )
            for name, question in sheet.questions.items()
            if question.required and name not in sheet.answers
        ),
    ]


def _check_new_answered(sheet: Sheet) -> Iterator[DomainError]:
    """Require an answer on new participants, to tell a forgotten table from zero."""
    if not any(name.startswith(("new-", "volume")) for name in sheet.answers):
        yield DomainError("report.nobody", field="new-women")


def _check_flow(sheet: Sheet) -> Iterator[DomainError]:
    """Check that no more end than were there, and the owner's own totals (rule FLOW).

    Later reports are checked too, since a correction changes their opening numbers.
    """
    rows = sheet.rows
    for index, (gender, gender_label) in enumerate(measures.GENDERS.items()):
        ongoing, ended, field = rows["ongoing"][index], rows["ended"][index], f"ended-{gender}"
        lowest = min(
            accumulate((measures.count_ongoing(later_counts, gender) for later_counts in sheet.later), initial=ongoing)
        )
        if ongoing < 0:
            yield DomainError("report.flow", field=field, who=gender_label, ended=ended, there=ongoing + ended)
        elif lowest < 0:
            yield DomainError("report.flow_later", field=field, who=gender_label, lacking=-lowest)
    total = sum(rows["carried"]) + sum(rows["new"]) + sheet.count("volume")
    if (own_count := sheet.answers.get("own_total", total)) != total:
        yield DomainError("report.own_total", field="own_total", counted=total, own=own_count)
    ongoing = sum(rows["ongoing"])
    if (own_count := sheet.answers.get("own_ongoing", ongoing)) != ongoing:
        yield DomainError("report.own_ongoing", field="own_ongoing", counted=ongoing, own=own_count)


def _describe_mismatch(whole: int, parts: int) -> dict[str, str]:
    advice = (
        f"Det saknas {whole - parts}. Använd Okänd om ni inte vet."
        if parts < whole
        else f"Det är {parts - whole} för många."
    )
    return {"whole": format_count(whole), "parts": format_count(parts), "advice": advice}


def _check_reasons(sheet: Sheet) -> Iterator[DomainError]:
    """Check that the reasons add up to those who ended, per gender (rule ENDS)."""
    for index, (gender, gender_label) in enumerate(measures.GENDERS.items()):
        whole, parts = sheet.rows["ended"][index], sheet.rows["reasons"][index]
        if whole != parts:
            field = f"why-{sheet.reasons[0].key}-{gender}"
            yield DomainError("report.reasons", field=field, who=gender_label, **_describe_mismatch(whole, parts))


def _check_referrers(sheet: Sheet) -> Iterator[DomainError]:
    """Check that the referrals add up to the new participants (rule ENDS)."""
    whole, parts = sum(sheet.rows["new"]), measures.sum_figures(sheet.counts, Measure.REFERRED)
    if whole != parts:
        field = f"from-{sheet.referrers[0].key}"
        yield DomainError("report.referrers", field=field, **_describe_mismatch(whole, parts))


def _check_goal(sheet: Sheet, key: str) -> Iterator[DomainError]:
    """Require a goal's result and verdict, and a comment when it is not met (rule GOAL)."""
    goal, result = sheet.outcome(key), sheet.result(key)
    details = {"number": list(sheet.goals).index(key) + 1, "result": goal.result, "target": goal.target}
    if result.fault:
        yield DomainError(result.fault, field=f"{key}-result", **details)
    elif not goal.result and goal.verdict is not GoalVerdict.OPEN:
        yield DomainError("goal.no_result", field=f"{key}-result", **details)
    if goal.verdict is None:
        yield DomainError("goal.no_verdict", field=f"{key}-verdict", **details)
    elif goal.verdict is GoalVerdict.MISSED and not goal.comment:
        yield DomainError("goal.no_comment", field=f"{key}-comment", **details)
    elif (
        goal.verdict is GoalVerdict.REACHED
        and not goal.comment
        and goal_rules.meets_target(goal.target, result) is False
    ):
        yield DomainError("goal.disagrees", field=f"{key}-verdict", **details)


def _check_closed_years(sheet: Sheet) -> Iterator[DomainError]:
    """Yield an error for each cost that a new report changes in a year that an earlier one has covered."""
    costs = {(line.text, line.year): sheet.answers[name] for name, line in sheet.lines.items() if name in sheet.answers}
    for text, year in sheet.closed.list_restated(costs, sheet.last_year):
        used = format_kronor(sheet.used_before.get((text, year), 0))
        yield DomainError("report.closed_year", field=name_used_field(text, year), cost=text, year=year, used=used)


def _check_forecast(sheet: Sheet) -> Iterator[DomainError]:
    """Yield an error if the forecast is below what is already used that year."""
    year = sheet.forecast_year
    used_ore = sum(sheet.count(name) for name, line in sheet.lines.items() if line.year == year)
    if "forecast" in sheet.questions and sheet.answers.get("forecast", used_ore) < used_ore:
        yield DomainError("report.forecast", field="forecast", year=year, used=format_kronor(used_ore))


def _project_remaining(sheet: Sheet) -> dict[tuple[str, int], int]:
    """Return the öre that each (cost, year) has left once the report is accepted; negative if it is overspent.

    Accepting a report computes the carry-over anew, so the present one is undone first.
    """
    remaining = {}
    for name, line in sheet.lines.items():
        budget = line.ore - sheet.carried.get((line.text, line.year), 0)
        remaining[line.text, line.year] = budget - sheet.count(name)
    for year in sheet.carrying_years:
        unused = {Key(*line): ore for line, ore in remaining.items() if line[1] == year}
        carried = -sum(ore for (_, carried_year), ore in sheet.carried.items() if carried_year <= year)
        for key, ore in share_unused(unused, claimed=sheet.claimed_unused.get(year, 0), carried=carried).items():
            if (key.text, year + 1) in remaining:
                remaining[key] -= ore
                remaining[key.text, year + 1] += ore
    return remaining


def sum_unused(sheet: Sheet) -> int:
    """Sum the öre that the budget lines have left. A line that is overspent takes nothing from the others."""
    return sum(ore for ore in _project_remaining(sheet).values() if ore > 0)


def iter_money_warnings(sheet: Sheet) -> Iterator[str]:
    """Yield warnings for amounts above the grant, or below the previous report's."""
    remaining = _project_remaining(sheet)
    for name, line in sheet.lines.items():
        previous_ore = sheet.used_before.get((line.text, line.year), 0)
        carried = sheet.carried.get((line.text, line.year), 0)
        excess = -remaining[line.text, line.year]
        if excess > 0:
            yield f"{line.text} {line.year}: {format_kronor(excess)} mer än beviljat är använt."
            if line.year in sheet.years_moved_from:
                yield f"Medel har flyttats från {line.year}. Styrelsen kan flytta tillbaka dem efter en ansökan."
        elif carried < 0 and sheet.count(name) > line.ore:
            yield f"{line.text} {line.year}: överföringen till {line.year + 1} minskar när rapporten godkänns."
        if sheet.answers.get(name, previous_ore) < previous_ore:
            yield (
                f"{line.text} {line.year}: beloppet är lägre än förra "
                f"rapportens {format_kronor(previous_ore)}. "
                "Det ska gälla hela året hittills."
            )


def list_report_warnings(sheet: Sheet, today: date) -> list[str]:
    """List the warnings that the sender or reviewer of a report should see first."""
    still_ongoing = sum(sheet.rows["ongoing"]) if sheet.period.final else 0
    warnings = [
        "Rapporten är skriven innan perioden var slut." if today < sheet.period.ends_on else "",
        f"{format_count(still_ongoing)} deltagare står som pågående när insatsen slutar." if still_ongoing else "",
    ]
    return [*filter(None, warnings), *iter_money_warnings(sheet)]


_NOT_YET = {"goal.no_result", "goal.no_verdict"}
_TABLES = {"flow": ("carried-", "new-", "ended-"), "reasons": ("why-",), "referrers": ("from-",), "used": ("used-",)}


def build_live_texts(sheet: Sheet, parse_errors: Mapping[str, str]) -> dict[str, str]:
    """Build the sums and messages that update in the form as it is typed, by slot.

    ``parse_errors`` says, by field, why the input could not be parsed.
    """
    text_by_slot: dict[str, str] = {}
    for name, row in sheet.rows.items():
        text_by_slot |= {
            f"{name}-{gender}": format_count(count) for gender, count in zip(measures.GENDERS, row, strict=True)
        }
        text_by_slot[name] = format_count(sum(row))
    text_by_slot["referred"] = format_count(measures.sum_figures(sheet.counts, Measure.REFERRED))
    text_by_slot["used"] = format_kronor(measures.sum_figures(sheet.counts, Measure.USED))
    checks = {"flow": _check_flow(sheet), "reasons": _check_reasons(sheet), "referrers": _check_referrers(sheet)}
    checks["forecast"] = _check_forecast(sheet)
    for key in sheet.goals:
        result = sheet.result(key)
        text_by_slot[key] = f"Resultat: {result.words}" if result.value is not None else ""
        checks[key] = (error for error in _check_goal(sheet, key) if error.code not in _NOT_YET)
    text_by_slot |= {f"{name}-wrong": "\n".join(map(format_error, errors)) for name, errors in checks.items()}
    text_by_slot["used-wrong"] = "\n".join(
        [*map(format_error, _check_closed_years(sheet)), *iter_money_warnings(sheet)]
    )
    for table, rows in _TABLES.items():
        messages = [
            f"{sheet.questions[name].label}: {reason}" for name, reason in parse_errors.items() if name.startswith(rows)
        ]
        text_by_slot[f"{table}-wrong"] = "\n".join(messages) or text_by_slot[f"{table}-wrong"]
    for name, row_name in (("reasons", "ended"), ("referrers", "new")):
        adds_up = any(sheet.rows[row_name]) and not text_by_slot[f"{name}-wrong"]
        text_by_slot[f"{name}-right"] = "Summan stämmer." if adds_up else ""
    return text_by_slot


def list_changed_answers(sheet: Sheet, before: Mapping[str, Any]) -> list[tuple[str, str, str]]:
    """List (question, old, new) for each answer that differs from an earlier version."""
    goal_prefixes = {key: f"Mål {goal_number}: " for goal_number, key in enumerate(sheet.goals, start=1)}
    return [
        (goal_prefixes.get(name.rpartition("-")[0], "") + question.label, old_text or "–", new_text or "–")
        for name, question in sheet.questions.items()
        if (old_text := question.format_answer(before.get(name)))
        != (new_text := question.format_answer(sheet.answers.get(name)))
        and (before.get(name) or sheet.answers.get(name))  # Empty equals zero.
    ]
