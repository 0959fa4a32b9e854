"""What keeps a report from being sent, and what its reader should notice. Pure."""

from collections.abc import Iterator, Mapping
from datetime import date
from itertools import accumulate
from typing import Any

from app.figures.domain import GENDERS, Measure, ongoing, total
from app.figures.domain.goals import Verdict, reaches
from app.figures.domain.showing import number
from app.kernel.errors import DomainError, sentence
from app.kernel.money import kronor
from app.reports.domain.sheet import Sheet, Sort


def faults(sheet: Sheet) -> list[DomainError]:
    """Return everything that is wrong or missing, each on its field, in the order of the page."""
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
    """Tell a table that was forgotten from a period when nobody began."""
    if not any(name.startswith(("new-", "volume")) for name in sheet.answers):
        yield DomainError("report.nobody", field="new-women")


def _flow(sheet: Sheet) -> Iterator[DomainError]:
    """Let nobody end who was not there, now or in a later report (rule FLOW)."""
    rows = sheet.rows
    for at, (gender, who) in enumerate(GENDERS.items()):
        left, ended, field = rows["ongoing"][at], rows["ended"][at], f"ended-{gender}"
        lowest = min(accumulate((ongoing(one, gender) for one in sheet.later), initial=left))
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
        f"Det fattas {whole - parts}. Använd Okänd om ni inte vet."
        if parts < whole
        else f"Det är {parts - whole} för många."
    )
    return {"whole": number(whole), "parts": number(parts), "advice": advice}


def _reasons(sheet: Sheet) -> Iterator[DomainError]:
    """Let the reasons add up to those who ended, gender by gender (rule ENDS)."""
    for at, (gender, who) in enumerate(GENDERS.items()):
        whole, parts = sheet.rows["ended"][at], sheet.rows["reasons"][at]
        if whole != parts:
            field = f"why-{sheet.reasons[0].key}-{gender}"
            yield DomainError("report.reasons", field=field, who=who, **_apart(whole, parts))


def _referrers(sheet: Sheet) -> Iterator[DomainError]:
    """Let the referrals add up to the new (rule ENDS)."""
    whole, parts = sum(sheet.rows["new"]), total(sheet.counts, Measure.REFERRED)
    if whole != parts:
        field = f"from-{sheet.referrers[0].key}"
        yield DomainError("report.referrers", field=field, **_apart(whole, parts))


def _goal(sheet: Sheet, key: str) -> Iterator[DomainError]:
    """Ask for a result and a verdict, and for words when the goal is not met (rule GOAL)."""
    goal, result = sheet.outcome(key), sheet.result(key)
    about = {
        "number": list(sheet.goals).index(key) + 1,
        "result": goal.result,
        "target": goal.target,
    }
    if result.fault:
        yield DomainError(result.fault, field=f"{key}-result", **about)
    elif not goal.result and goal.verdict is not Verdict.OPEN:
        yield DomainError("goal.no_result", field=f"{key}-result", **about)
    if goal.verdict is None:
        yield DomainError("goal.no_verdict", field=f"{key}-verdict", **about)
    elif goal.verdict is Verdict.MISSED and not goal.comment:
        yield DomainError("goal.no_comment", field=f"{key}-comment", **about)
    elif (
        goal.verdict is Verdict.REACHED
        and not goal.comment
        and reaches(goal.target, result) is False
    ):
        yield DomainError("goal.disagrees", field=f"{key}-verdict", **about)


def _forecast(sheet: Sheet) -> Iterator[DomainError]:
    year = sheet.forecast_year
    used = sum(sheet.count(name) for name, line in sheet.lines.items() if line.year == year)
    if "forecast" in sheet.questions and sheet.answers.get("forecast", used) < used:
        yield DomainError("report.forecast", field="forecast", year=year, used=kronor(used))


def money_remarks(sheet: Sheet) -> Iterator[str]:
    """Yield what may be true but is worth a second look."""
    for name, line in sheet.lines.items():
        before = sheet.used_before.get((line.text, line.year), 0)
        if (over := sheet.count(name) - line.ore) > 0:
            yield f"{line.text} {line.year}: {kronor(over)} mer än beviljat är använt."
        if sheet.answers.get(name, before) < before:
            yield (
                f"{line.text} {line.year}: beloppet är lägre än förra rapportens {kronor(before)}. "
                "Det ska gälla hela året hittills."
            )


def remarks(sheet: Sheet, today: date) -> list[str]:
    """Return what whoever sends or accepts the report should see first."""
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


def told(sheet: Sheet, unread: Mapping[str, str]) -> dict[str, str]:
    """Return the sums and sentences that stand in the form while it is written, by place.

    ``unread`` says by field why what was typed could not be read.
    """
    found: dict[str, str] = {}
    for name, row in sheet.rows.items():
        found |= {f"{name}-{gender}": number(n) for gender, n in zip(GENDERS, row, strict=True)}
        found[name] = number(sum(row))
    found["referred"] = number(total(sheet.counts, Measure.REFERRED))
    found["used"] = kronor(total(sheet.counts, Measure.USED))
    checks = {"flow": _flow(sheet), "reasons": _reasons(sheet), "referrers": _referrers(sheet)}
    checks["forecast"] = _forecast(sheet)
    for key in sheet.goals:
        result = sheet.result(key)
        found[key] = f"Resultat: {result.words}" if result.value is not None else ""
        checks[key] = (one for one in _goal(sheet, key) if one.code not in _NOT_YET)
    found |= {f"{name}-wrong": "\n".join(map(sentence, wrong)) for name, wrong in checks.items()}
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
    """Return what differs from an earlier version: the question, then and now."""
    goals = {key: f"Mål {at}: " for at, key in enumerate(sheet.goals, start=1)}
    return [
        (goals.get(name.rpartition("-")[0], "") + one.label, then or "–", now or "–")
        for name, one in sheet.questions.items()
        if (then := one.show(before.get(name))) != (now := one.show(sheet.answers.get(name)))
        and (before.get(name) or sheet.answers.get(name))  # empty is nought
    ]
