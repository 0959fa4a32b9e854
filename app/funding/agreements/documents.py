"""Template data for the agreement's Word document."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy.orm import Session

from app.documents.word import parse_prose
from app.funding.agreements import domain
from app.funding.applications import queries
from app.funding.applications.documents import Context, head
from app.funding.applications.domain.budget import ApplicationBudget
from app.funding.applications.domain.changes import Topic
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import format_amounts_by_year, format_comparison, format_period
from app.kernel.core import money
from app.kernel.text.swedish import format_day, join_words


def agreement_context(
    session: Session,
    application: Application,
    terms: domain.Terms,
    granted: Mapping[int, int],
    moved: Mapping[tuple[str, int], int],
) -> Context:
    """Build the data for the OVERENSKOMMELSE template; input amounts are öre.

    ``moved`` holds the amounts that the office has moved between costs since the change was begun.
    """
    answers = queries.answers(session, application.id)
    organisation = answers.get("organisation", {})
    heading = f"Överenskommelse om insatsen {application.name}"
    top = head(session, "Överenskommelse", heading, application.case_number)
    table = ruling_queries.comparison(session, application)
    nothing = dict.fromkeys(("ar", "kostnad", "dag"), "–")
    nothing_new = nothing | {"belopp": "Inga medel" if table else "Inga nya medel"}
    correction = ruling_queries.get_correction(session, application.id)
    cancels = application.topic is Topic.CANCEL
    return {
        **top,
        "huvudman": {
            "namn": application.organisation,
            "orgnr": application.organisation_number,
            "adress": organisation.get("postal_address") or "",
        },
        "insats": application.name,
        "inriktning": application.direction_words,
        "period": "Genomförs inte" if cancels else format_period(application),
        "beslutet": _decision(application) + (f" ({correction})" if correction else ""),
        "beviljat": money.format_kronor(sum(granted.values())),
        "beviljat_per_ar": format_amounts_by_year(granted) or [nothing_new],
        "budgeten_visar_aren": bool(granted) and _sum_by_year(terms.budget) == dict(granted),
        "forlanger": _follows(session, application) + _moves(moved),
        "andring": format_comparison(table),
        "mal": []
        if cancels
        else [_goal(one) for one in answers.get("goals", {}).get("goals") or ()],
        "budget": _budget_rows(terms.budget) or [nothing_new],
        "rapporter": [
            {"dag": one.due_on.isoformat(), "slag": "Slutrapport" if one.final else "Lägesrapport"}
            for one in terms.reports
        ]
        or [
            {
                "dag": "–",
                "slag": "Inga rapporter" if table else "Som i den tidigare överenskommelsen",
            }
        ],
        "utbetalningar": [
            {"dag": one.due_on.isoformat(), "belopp": money.format_kronor(one.ore)}
            for one in terms.payments
        ]
        or [nothing_new],
        "utbetalningar_summa": money.format_kronor(sum(one.ore for one in terms.payments)),
        "villkor": parse_prose(terms.terms, pasted=True),
        "underskrifter": [
            {"part": top["forbund"]["namn"], "ort_datum": "", "namn": terms.our_signatory},
            {"part": application.organisation, "ort_datum": "", "namn": terms.owner_signatory},
        ],
    }


def _follows(session: Session, application: Application) -> str:
    """Describe the agreement that this one changes or replaces, citing its decisions."""
    earlier = queries.chain(session, application)[:0:-1]
    if not earlier:
        return ""
    cited = join_words(map(_decision, earlier))
    does = "ersätter" if application.topic else "ändrar"
    return f"Överenskommelsen om insatsen {earlier[-1].name} enligt {cited}, som den {does}."


def _decision(application: Application) -> str:
    """Format the decision's § label, with its date when that is known."""
    label, decided_on = application.paragraph_label, application.decided_on
    return f"{label} den {format_day(decided_on)}" if decided_on else label


def _moves(moved: Mapping[tuple[str, int], int]) -> str:
    """Describe the amounts that the office has moved between costs; empty if none."""
    told = join_words(
        f"{money.format_kronor(abs(ore))} {'till' if ore > 0 else 'från'} {text} {year}"
        for (text, year), ore in sorted(moved.items(), key=lambda one: (one[0][1], one[1]))
    )
    return (
        f" Budgeten har också med det som kansliet har flyttat under tiden: {told}."
        if moved
        else ""
    )


def _goal(answer: Mapping[str, Any]) -> dict[str, str]:
    return {
        "mal": answer.get("goal") or "",
        "indikator": answer.get("indicator") or "",
        "varde": answer.get("target") or "",
    }


def _budget_rows(budget: ApplicationBudget) -> list[dict[str, str]]:
    rows: list[dict[str, str]] = []
    for year in sorted(budget.periods):
        costs = [cost for cost in budget.costs if cost.amounts.get(year)]
        rows += [
            {
                "ar": year,
                "kostnad": cost.words,
                "belopp": money.format_kronor(cost.amounts[year]),
            }
            for cost in costs
        ]
        if len(costs) != 1:
            total = money.format_kronor(sum(cost.amounts[year] for cost in costs))
            rows.append({"ar": "", "kostnad": f"Summa {year}", "belopp": total})
    return rows


def _sum_by_year(budget: ApplicationBudget) -> dict[int, int]:
    totals = {
        int(year): sum(cost.amounts.get(year, 0) for cost in budget.costs)
        for year in budget.periods
    }
    return {year: ore for year, ore in totals.items() if ore}
