"""Template data for the agreement's Word document."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.grant_terms import PAYMENT_WORDS, PaymentRhythm
from app.association.organisation.queries import get_member_number
from app.association.organisation.queries.settings import get_charter
from app.funding.agreements.domain.conditions import join_with_terms
from app.funding.agreements.domain.earlier_grants import remove_generated_payments
from app.funding.agreements.domain.opening_sentences import Undertaking
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.domain.terms import Terms
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import drafts, list_imported_report_days, map_imported_payments
from app.funding.agreements.queries.annex import cite_application
from app.funding.applications import queries
from app.funding.applications.documents import Context, build_header, find_contact
from app.funding.applications.domain.budget import ApplicationBudget
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import (
    format_amounts_by_year,
    format_comparison,
    format_period_in_words,
    get_office_signatory,
)
from app.kernel.core import clock, money
from app.kernel.text.swedish import join_words


def get_agreement_context(session: Session, application: Application, agreement: Agreement | None) -> Context:
    """Return the agreement's template data: as offered, or as the draft reads now."""
    if agreement and agreement.state is not AgreementState.DRAFT:
        if agreement.file_version and agreement.file_version.data:
            return agreement.file_version.data
        # Agreed outside Klubba, which knows its figures but not its wording.
        return _build_facts(session, application, drafts.read_terms(agreement)) | {"utbetalningsvillkor": ""}
    return build_agreement_context(session, application, drafts.get_draft_terms(session, application, agreement))


def build_agreement_context(session: Session, application: Application, terms: Terms) -> Context:
    """Build the data for the OVERENSKOMMELSE template from the terms and the ruling in effect."""
    facts = _build_facts(session, application, terms)
    is_cancellation = application.topic is Topic.CANCEL
    undertaking = Undertaking(
        application.name,
        sum(drafts.sum_granted_by_year(session, application).values()),
        application.starts_on,
        application.ends_on,
        restates=application.topic is not None,
        continues=application.extends_id is not None and application.topic is None,
        cancels=is_cancellation,
        has_application=not application.is_board_initiated,
        owner_from=application.owner_from,
    )
    return facts | {
        "kontakter": _build_contacts(session, application, facts["forbund"]),
        "atagande": undertaking.blocks,
        "allmanna_villkor": {} if is_cancellation else build_general_clauses(get_charter(session)),
        "bilaga": _describe_annex(session, application),
    }


def _build_contacts(session: Session, application: Application, association: Mapping[str, str]) -> dict[str, str]:
    """Name each party's contact in lines."""
    ours = get_office_signatory(session, application)
    theirs = find_contact(session, application)
    return {
        "forbund": _format_contact(ours["namn"], ours["roll"], association["epost"], association["telefon"]),
        "huvudman": _format_contact(*(theirs.get(key) or "" for key in ("name", "title", "email", "telephone"))),
    }


def _format_contact(name: str, title: str, email: str, telephone: str) -> str:
    return "\n".join(filter(None, (", ".join(filter(None, (name, title))), email, telephone)))


def build_general_clauses(charter: Charter) -> dict[str, str]:
    return {
        "ansvar": charter.clauses_duties,
        "redovisning": charter.clauses_reporting,
        "utbetalning": charter.clauses_payment,
        "insyn": charter.clauses_audit,
        "andring": charter.clauses_changes and f"{charter.clauses_changes}\n{_describe_moves(charter.move_percent)}",
        "aterbetalning": charter.clauses_repayment,
        "avslut": charter.clauses_ending,
        "giltighet": charter.clauses_validity,
    }


def _describe_moves(percent: int) -> str:
    """Word rule MOVE from its setting, so that the two cannot differ."""
    if not percent:
        return "Att flytta medel mellan kostnader kräver en ansökan."
    return (
        f"Förbundets kansli kan medge att sammanlagt högst {percent} procent av ett års belopp flyttas mellan "
        "kostnader under samma år. Större omfördelningar kräver en ansökan."
    )


def _describe_annex(session: Session, application: Application) -> str:
    """Name the version of the application that is the annex, and those of the applications that it builds on."""
    own, *earlier = (cite_application(session, each) for each in queries.list_application_chain(session, application))
    lines = [f"Bilaga 1 är {own}, med de bilagor som hör till den."] if own else []
    if any(earlier) and application.topic is not Topic.CANCEL:
        lines.append(f"I det som inte har ändrats gäller också {join_words(filter(None, reversed(earlier)))}.")
    return "\n".join(lines)


def _build_facts(session: Session, application: Application, terms: Terms) -> Context:
    granted = drafts.sum_granted_by_year(session, application)
    moved = drafts.get_moves_since_change(session, application)
    answers = queries.get_answers(session, application.id)
    organisation = answers.get("organisation", {})
    heading = f"Överenskommelse om insatsen {application.name}"
    header = build_header(session, "Överenskommelse", heading, application.case_number)
    association = header["forbund"]  # the address follows the name, and need not repeat it
    address = association["postadress"].removeprefix(f"{association['namn']}\n")
    comparison = ruling_queries.build_comparison(session, application)
    blank_row = dict.fromkeys(("ar", "kostnad", "dag"), "–")
    no_funds_row = blank_row | {"belopp": "Inga medel" if comparison else "Inga nya medel"}
    delegate = ruling_queries.find_delegate(session, application.decision_record_id)
    remark = ruling_queries.get_correction(session, application.id) or delegate
    in_effect = None if delegate else ruling_queries.find_decision_with_paragraph(session, application.id)
    body = f"{in_effect[1].body_name}, " if in_effect and in_effect[1].body_name else ""
    is_cancellation = application.topic is Topic.CANCEL
    return {
        **header,
        "forbund": association | {"postadress": address},
        "huvudman": {
            "namn": application.organisation,
            "orgnr": application.organisation_number or get_member_number(session, application.organisation),
            "adress": organisation.get("postal_address") or "",
        },
        "insats": application.name,
        "inriktning": application.direction_words,
        "period": "Genomförs inte" if is_cancellation else format_period_in_words(application),
        "beslutet": body + drafts.cite_decision(application) + (f" ({remark})" if remark else ""),
        "beviljat": money.format_kronor(sum(granted.values())),
        "beviljat_per_ar": format_amounts_by_year(granted) or [no_funds_row],
        "budgeten_visar_aren": bool(granted) and _sum_by_year(terms.budget) == granted,
        "forlanger": _describe_earlier_agreement(session, application) + _describe_budget_moves(moved),
        "andring": format_comparison(comparison),
        "mal": []
        if is_cancellation
        else [_build_goal_row(goal) for goal in answers.get("goals", {}).get("goals") or ()],
        "budget": _build_budget_rows(terms.budget) or [no_funds_row],
        "rapporter": _build_report_rows(session, application, terms)
        or [{"dag": "–", "slag": "Inga rapporter" if comparison else "Som i den tidigare överenskommelsen"}],
        "utbetalningsvillkor": _describe_payment(drafts.find_plan_rhythm(session, application, terms))
        if terms.payments
        else "",
        "utbetalningar": _build_payment_rows(session, application, terms) or [no_funds_row],
        "utbetalningar_summa": money.format_kronor(terms.planned_ore),
        "villkor": join_with_terms(drafts.get_conditions(session, application), terms.terms),
        "underskrifter": [
            {"part": header["forbund"]["namn"], "ort_datum": "", "namn": terms.our_signatory},
            {"part": application.organisation, "ort_datum": "", "namn": terms.owner_signatory},
        ],
    }


def _build_report_rows(session: Session, application: Application, terms: Terms) -> list[Context]:
    """Build a row per report, except for the past dates that an import generated."""
    left_out = {day for day in list_imported_report_days(session, application) if day <= clock.today()}
    return [
        {"dag": report.due_on.isoformat(), "slag": "Slutrapport" if report.final else "Lägesrapport"}
        for report in terms.reports
        if report.final or report.due_on not in left_out
    ]


def _build_payment_rows(session: Session, application: Application, terms: Terms) -> list[Context]:
    """Build a row per payment. An imported grant's money gets one row without a date, since its plan is unknown."""
    repeats_earlier_plan = application.moved_in or application.topic
    generated = map_imported_payments(session, application) if repeats_earlier_plan else {}
    if terms.payments_chosen:  # by saving the plan, a person has chosen its coming dates
        generated = {day: ore for day, ore in generated.items() if day <= clock.today()}
    dated = remove_generated_payments(terms.payments, generated) if generated else terms.payments
    rows: list[Context] = []
    if undated_ore := terms.planned_ore - sum(payment.ore for payment in dated):
        rows.append({"dag": "Som tidigare överenskommet", "belopp": money.format_kronor(undated_ore)})
    rows += [{"dag": payment.due_on.isoformat(), "belopp": money.format_kronor(payment.ore)} for payment in dated]
    return rows


def _describe_payment(rhythm: PaymentRhythm | None) -> str:
    when = f" {PAYMENT_WORDS[rhythm].lower()}," if rhythm else ""
    return f"Medlen betalas ut{when} efter rekvisition från insatsägaren.\nInsatsägaren anger kontot i rekvisitionen."


def _describe_earlier_agreement(session: Session, application: Application) -> str:
    """Describe the agreement that this one changes or replaces, citing its decisions."""
    earlier_applications = queries.list_application_chain(session, application)[:0:-1]
    if not earlier_applications:
        return ""
    cited_decisions = join_words(map(drafts.cite_decision, earlier_applications))
    verb = "ersätter" if application.topic else "ändrar"
    return f"Överenskommelsen om insatsen {earlier_applications[-1].name} enligt {cited_decisions}, som den {verb}."


def _describe_budget_moves(moved: Mapping[tuple[str, int], int]) -> str:
    """Describe the amounts that the office has moved between costs; empty if none."""
    move_list = join_words(
        f"{money.format_kronor(abs(ore))} {'till' if ore > 0 else 'från'} {text} {year}"
        for (text, year), ore in sorted(moved.items(), key=lambda move: (move[0][1], move[1]))
    )
    return f" Budgeten har också med det som kansliet har flyttat under tiden: {move_list}." if moved else ""


def _build_goal_row(answer: Mapping[str, Any]) -> dict[str, str]:
    return {
        "mal": answer.get("goal") or "",
        "indikator": answer.get("indicator") or "",
        "varde": answer.get("target") or "",
    }


def _build_budget_rows(budget: ApplicationBudget) -> list[Context]:
    """Build a row per year and cost, plus a total unless the year has just one cost."""
    rows: list[Context] = []
    for year in sorted(budget.periods):
        costs = [cost for cost in budget.costs if cost.amounts.get(year)]
        rows += [
            {"ar": year, "kostnad": cost.words, "belopp": money.format_kronor(cost.amounts[year])} for cost in costs
        ]
        if len(costs) != 1:
            total = money.format_kronor(sum(cost.amounts[year] for cost in costs))
            rows.append({"ar": "", "kostnad": f"Summa {year}", "belopp": total, "summa": True})
    return rows


def _sum_by_year(budget: ApplicationBudget) -> dict[int, int]:
    return {int(year): ore for year, ore in budget.by_period().items() if ore}
