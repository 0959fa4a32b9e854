"""The page where the office says which number comes next in each series (rule NUM)."""

from itertools import groupby

from flask import request

from app.association.organisation import queries, routes
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION, SEE_ASSOCIATION
from app.association.organisation.forms.association import NextNumbersForm
from app.association.organisation.services import numbering
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import audit_log, counters, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect, year_tabs

_PAGE = "/forbundet/nummer"


@routes.pages.get(_PAGE)
@requires(SEE_ASSOCIATION)
def next_numbers() -> ViewResponse:
    """Show the next number of every series in a year."""
    return _render_next_numbers(_build_form())


@routes.pages.post(_PAGE)
@requires(MANAGE_ASSOCIATION)
def set_next_numbers() -> ViewResponse:
    """Save the next numbers that were changed."""
    form = _build_form()
    if form.validate_on_submit() and form.run_service(
        numbering.set_next_numbers, actor=require_actor(), next_numbers=form.list_changed()
    ):
        new_numbers = [series.format_number(number) for series, number in form.list_changed()]
        message = f"Nästa nummer blir {', '.join(new_numbers)}." if new_numbers else "Inget nummer är ändrat."
        return flash_and_redirect(message, "association.next_numbers", ar=_get_year_or_404())
    return _render_next_numbers(form)


def _get_selectable_years() -> range:
    """Return last, this and next year.

    Last year's minutes may still be unwritten, and a series may continue over New Year.
    """
    return range(clock.today().year - 1, clock.today().year + 2)


def _get_year_or_404() -> int:
    year = request.args.get("ar", clock.today().year, type=int)
    if year not in _get_selectable_years():
        raise NotFound
    return year


def _build_form() -> NextNumbersForm:
    session = db.session()
    all_series = numbering.list_number_series(session, _get_year_or_404())
    return NextNumbersForm.for_series(
        [(series, counters.get_last(session, series.counter) + 1) for series in all_series], _get_year_or_404()
    )


def _render_next_numbers(form: NextNumbersForm) -> ViewResponse:
    session, year = db.session(), _get_year_or_404()
    entries = audit_log.list_entries(session, queries.get_association(session))
    return form.render(
        "association/organisation/next_numbers.html",
        year=year,
        years=year_tabs(_get_selectable_years(), year, ".next_numbers", "ar"),
        groups=[
            (heading, [(series, counters.get(session, series.counter)) for series in group])
            for heading, group in groupby(form.series, key=lambda series: series.numbered)
        ],
        entries=[entry for entry in entries if entry.action == "association.next_number"],
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
    )
