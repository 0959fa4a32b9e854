"""The demonstration's reports: all are accepted but the latest, which waits for the office."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from app.devtools.demo import frozen_on
from app.funding.figures.domain.goals import meets_target
from app.funding.preparation.queries import list_groups
from app.funding.reports import services
from app.funding.reports.domain.questions import Sheet
from app.funding.reports.queries import access, schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Actor

_TEXTS = {
    "happened": "Två grupper har startat. Parterna har träffats varje månad och gått igenom kön.",
    "obstacles": "Det har varit svårt att hitta platser för arbetsträning.",
    "ahead": "Vi besöker fler arbetsgivare och tar in en ny grupp.",
    "learned": "En gemensam plan från första mötet har kortat väntan mellan parternas insatser.",
    "taken_over": "Kommunen tar över gruppverksamheten. De gemensamma mötena fortsätter.",
}
_ENDED = {"work": (4, 3), "studies": (3, 2), "other_lasting": (3, 3), "health": (1, 1), "back_to_referrer": (2, 1)}


def invented(sheet: Sheet, more: int = 0) -> dict[str, Any]:
    """Invent report answers that add up: 31 new, 23 ended, plus ``more`` women."""
    answers: dict[str, Any] = {**_TEXTS, "attended": 64 + more}
    answers |= {"new-women": 18 + more, "new-men": 13, "ended-women": 13 + more, "ended-men": 10}
    answers |= {"from-af": 8, "from-fk": 6, "from-municipality": 12 + more, "from-region": 5}
    for key, (women, men) in _ENDED.items():
        answers |= {f"why-{key}-women": women, f"why-{key}-men": men}
    answers["why-other_lasting-women"] += more
    for key, goal in sheet.goals.items():
        if sheet.individual and "arbete eller studier" in goal["goal"]:
            answers[f"{key}-measure"] = "work"
        else:
            answers[f"{key}-result"] = f"15 av {20 + more % 2 * 4} svarande"
        result = replace(sheet, answers=answers).result(key)
        missed = meets_target(goal.get("target") or "", result)
        missed = bool(more % 2) if missed is None else not missed
        answers[f"{key}-verdict"] = "missed" if missed else "reached"
        answers[f"{key}-comment"] = "Många behöver längre tid än vi räknade med." if missed else ""
    for name, line in sheet.lines.items():
        months = 12 if line.year < sheet.year or sheet.period.final else sheet.period.ends_on.month
        answers[name] = line.ore * months // 1200 * 100
        if sheet.closed.covers(line.year):
            answers[name] = sheet.used_before.get((line.text, line.year), 0)
    answers["forecast"] = sum(grant_line.ore for grant_line in sheet.granted if grant_line.year == sheet.forecast_year)
    return answers


def play_reports(session: Session, owner: Actor, office: Actor, today: date) -> None:
    """Submit the reports that are past due, and accept all but the latest."""
    due = [
        (schedule.initiative, [due_period for due_period in schedule.periods if due_period.due_on < today])
        for schedule in schedules.list_schedules(session)
        if not schedule.initiative.moved_in
    ]
    due = sorted((entry for entry in due if entry[1]), key=lambda entry: entry[1][-1].due_on, reverse=True)
    for index, (initiative, periods) in enumerate(due):
        author = owner if owner.person_id in access.load_writer_access(session, initiative).owner_side else office
        initiative.following_body = list_groups(session)[0]
        for period in periods:
            sheet = build_sheet(session, schedules.get_schedule(session, initiative), period.number)
            report_args: dict[str, Any] = {"initiative": initiative, "number": period.number}
            with frozen_on(period.due_on - timedelta(days=2)):
                row = services.save_report(
                    session, actor=author, version=0, answers=invented(sheet, 3 * index), **report_args
                )
                services.send_report(session, actor=author, version=row.version_id, **report_args)
            if index or period is not periods[-1]:
                with frozen_on(period.due_on):
                    services.accept_report(session, actor=office, version=row.version_id, **report_args)
