"""Pages of the year's money, and what they have in common."""

from collections.abc import Callable
from typing import Any

from flask import flash, url_for

from app.budget import queries
from app.budget.forms import ActForm
from app.budget.policies import HANDLE_BUDGET
from app.figures.domain.exhibits import Table
from app.figures.services import as_workbook
from app.kernel import db
from app.kernel.authz import acting
from app.kernel.spreadsheets import XLSX
from app.kernel.web import Answer, download

BOTH = ("GET", "POST")


def of_year(endpoint: str, year: int) -> dict[str, Any]:
    """Return what every page of a year has: the other years, and whether the reader may act."""
    years = queries.years(db.session(), queries.known_year(year))
    tabs = [
        {"label": one, "href": url_for(endpoint, year=one), "current": one == year} for one in years
    ]
    return {"year": year, "years": tabs, "handles": acting().may(HANDLE_BUDGET)}


def press(
    done: str, service: Callable[..., object], *, versioned: bool = True, **given: Any
) -> None:
    """Do what a button asks for, and have the next page say how it went."""
    form = ActForm()
    version = {"version": form.seen} if versioned else {}
    if form.does(service, actor=acting(), **version, **given):
        flash(done, "success")
    for _, refusal in form.summary_errors:
        flash(refusal, "error")


def as_excel(title: str, *tables: Table) -> Answer:
    """Give tables as a workbook."""
    return download(as_workbook(title, tables), filename=f"{title}.xlsx", media_type=XLSX)
