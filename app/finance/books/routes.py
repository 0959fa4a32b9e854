"""The Bokföring pages: importing a file, a year's figures, and hand-entered key figures."""

import zlib
from collections.abc import Callable, Iterator
from datetime import date
from functools import partial
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.finance.activities.queries import read_activities
from app.finance.books import forms, queries, services
from app.finance.books.domain import book_tables, checks, error_messages, outcome
from app.finance.books.domain.lines import EQUITY_BROUGHT, LINE_PREFIX, SECTION_LABELS, StatementSection
from app.finance.books.domain.states import CHART_LABELS, FETCH_FILE, KEEP_BOOKS, PENDING_STATES, SEE_BOOKS, BookState
from app.finance.books.models import Book
from app.finance.ledger import queries as ledger_queries
from app.funding.figures.domain.exhibits import Table
from app.funding.figures.services import render_workbook
from app.funding.initiatives import queries as initiative_queries
from app.funding.ledger.domain.activities import label_activities
from app.funding.ledger.queries import build_initiative_activity
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import audit_log, db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
    too_large_message,
)
from app.kernel.text.swedish import capfirst, format_day, join_words, pluralize

pages = Blueprint("books", __name__, url_prefix="/bokforing")


_FILE = "/filer/<int:book_id>"
_TOO_LARGE = error_messages.SENTENCES["books.too_large"]


@pages.get("")
@requires(SEE_BOOKS)
def index() -> ViewResponse:
    """List the imported files, with an upload form for the office."""
    return _render_index(forms.FileForm())


@pages.post("")
@requires(KEEP_BOOKS)
@too_large_message(_TOO_LARGE)
def bring() -> ViewResponse:
    """Import an uploaded bookkeeping file. Nothing is stored if it is rejected."""
    form = forms.FileForm()
    if form.validate_on_submit():
        with form.catch_domain_errors():
            file = form.file.data
            uploaded = form.run_unlocked(services.parse_upload, file.filename, file.read(), keep=form.keep.data)
            with db.transaction() as session:
                book = services.add_book(session, actor=require_actor(), upload=uploaded)
            if duplicate := queries.find_duplicate_in_use(db.session(), book):
                flash(f"Samma fil är redan inläst, och används som {duplicate.display_name}.", "warning")
            return _redirect_to_next_step(book)
    return _render_index(form)


def _render_index(form: forms.FileForm) -> ViewResponse:
    books = queries.list_books(db.session())
    books_in_use = [book for book in books if book.state is BookState.IN_USE]
    return form.render(
        "finance/books/index.html",
        waiting=[_build_list_row(book, book.place) for book in books if book.state in PENDING_STATES],
        used=[
            _build_list_row(book, url_for(".year", year=day.year, till=day))
            for day, book in sorted(((book.ends_on, book) for book in books_in_use if book.ends_on), reverse=True)
        ],
        replaced=[_build_list_row(book, book.place) for book in books if book.state is BookState.REPLACED],
        most=MAX_UPLOAD_SIZE,
        too_large=_TOO_LARGE,
    )


def _build_list_row(book: Book, href: str) -> dict[str, str]:
    return {
        "href": href,
        "text": outcome.format_period(book.ends_on) if book.ends_on else "År inte angivet",
        "note": f"{book.filename}, inläst {format_day(book.read_on)} av {book.read_by}",
        "kind": book.tag[0],
        # For the other states, the list's heading shows it.
        "state": book.tag[1] if book.state in PENDING_STATES else "",
    }


def _redirect_to_next_step(book: Book) -> ViewResponse:
    """Redirect to the book's next import step: period, placement or overview."""
    endpoint = ".period" if book.ends_on is None else ".place" if book.new else ".show"
    return redirect_to(endpoint, book_id=book.id)


@pages.route(f"{_FILE}/period", methods=GET_POST)
@requires(KEEP_BOOKS)
def period(book_id: int) -> ViewResponse:
    """Confirm that a file is the association's books, and the date that they end on."""
    book = queries.get_book(db.session(), book_id)
    if book.state not in PENDING_STATES:
        return redirect_to(".show", book_id=book_id)
    form = forms.PeriodForm(book)
    if form.run_on_submit(services.confirm_period, book=book):
        return _redirect_to_next_step(book)
    return form.render(
        "finance/books/period.html",
        book=book,
        likely=checks.estimate_end_date(book.parsed),
        shows_end=checks.has_end_date_hint(book.parsed),
        is_of_other_organisation=queries.has_other_organisation_number(db.session(), book),
    )


@pages.route(f"{_FILE}/konton", methods=GET_POST)
@requires(KEEP_BOOKS)
def place(book_id: int) -> ViewResponse:
    """Show and save the form that places a book's accounts and objects on report lines."""
    session = db.session()
    book = queries.get_book(session, book_id)
    if book.ends_on is None:
        return _redirect_to_next_step(book)
    saved_placements = queries.load_placements(session, book)
    placed_activities = (place.activity for place in saved_placements.values() if place.activity)
    choices = label_activities([*queries.list_activity_choices(session, book), *placed_activities])
    placements = queries.suggest_placements(session, book) | saved_placements
    form = forms.build_placing_form(book, placements, queries.load_lines(session), choices)
    changed_books = None
    if form.validate_on_submit():
        changed_books = form.run_for_result(
            services.place_accounts, actor=require_actor(), book=book, **form.service_kwargs
        )
    if changed_books is not None:
        if changed_books:
            book_names = join_words(sorted({other_book.display_name for other_book in changed_books}))
            flash(f"Kopplingen är ändrad också i {book_names}.", "info")
        if unplaced_count := len(book.unplaced):
            flash(f"Sparat. {pluralize(unplaced_count, 'Ett konto', 'konton')} saknar ännu rad.", "warning")
        else:
            flash("Kopplingen är sparad.", "success")
        return _redirect_to_next_step(book)
    return form.render(
        "finance/books/place.html",
        book=book,
        exact=book_tables.format_exact_amount,
        better_places=queries.list_placement_suggestions(session, book),
    )


@pages.get(_FILE)
@requires(SEE_BOOKS)
def show(book_id: int) -> ViewResponse:
    """Show an imported file's statements, warnings and history."""
    session = db.session()
    book, lines = queries.get_book(session, book_id), queries.load_lines(session)
    activities = read_activities(session)
    outcomes = (queries.compute_book_outcome(book, lines, activities, before=before) for before in (False, True))
    years = list(filter(None, outcomes))
    book_in_use = queries.find_book_in_use_ending_on(session, book.ends_on)
    return render_template(
        "finance/books/show.html",
        book=book,
        form=VersionForm(version=book.version_id),
        tables=[] if book.unplaced else book_tables.build_statement_tables(years, lines, lambda _year, _key: ""),
        former=book_in_use if book_in_use is not book else None,
        consequences=list(_describe_consequences(book)),
        breaks=queries.list_opening_gaps_for_book(session, book),
        is_of_other_organisation=queries.has_other_organisation_number(session, book),
        chart=CHART_LABELS[book.chart],
        balance_label=checks.YEAR_BALANCE_LABELS[checks.classify_balance(book.parsed.years[book.year_index])],
        events=audit_log.list_entries(session, book),
    )


def _describe_consequences(book: Book) -> Iterator[str]:
    """Yield warnings about an unused book's period and what using it would affect."""
    if book.state is BookState.IN_USE or book.ends_on is None:
        return
    session, year, parsed = db.session(), book.ends_on.year, book.parsed
    yield from checks.list_period_warnings(parsed, book.year_index, book.ends_on)
    if title := services.book_users(session, book.ends_on):
        yield (
            f"{title} är låst och bygger på de belopp som används nu. Dokumentet ändras inte, men "
            "Klubba visar var den nya filen avviker från det."
        )
    outcomes = queries.map_outcomes_by_year(session, [year - 1, year])
    if current := outcomes.get(year):
        current_book = queries.get_book(session, current.book_id)
        if current.compared:
            yield f"Filen ersätter jämförelsetalen för hela {year} ur {current_book.filename}."
        elif current.ends_on > book.ends_on:
            yield (f"{current_book.filename} går till {current.ends_on} och förblir årets senaste fil.")
        elif parsed.made_on and current_book.parsed.made_on and parsed.made_on < current_book.parsed.made_on:
            yield (
                f"Filen skapades {parsed.made_on} och är äldre än {current_book.filename} "
                f"({current_book.parsed.made_on}), som används nu."
            )
    previous, book_in_use = (outcomes.get(year - 1), queries.find_book_in_use_ending_on(session, book.ends_on))
    if previous and book_in_use and previous.book_id == book_in_use.id and not book.previous_year_confirmed:
        yield (
            f"Beloppen för {year - 1} kommer ur jämförelsetalen i {book_in_use.filename}, och används "
            "inte längre när den filen ersätts."
        )


@pages.get(f"{_FILE}/fil")
@requires(FETCH_FILE)
def original(book_id: int) -> ViewResponse:
    """Download the original uploaded file."""
    book = queries.get_book(db.session(), book_id)
    content = zlib.decompress(db.or_404(book.packed))
    return web.download(content, filename=book.filename, media_type="application/octet-stream")


def _run_book_service(service: Callable[..., Any], book_id: int) -> Book:
    """Run a service on a book with the submitted version, and return the book."""
    book, form = queries.get_book(db.session(), book_id), VersionForm()
    with db.transaction() as session:
        service(session, actor=require_actor(), book=book, version=form.expected_version)
    return book


@pages.post(f"{_FILE}/anvand")
@requires(KEEP_BOOKS)
def use(book_id: int) -> ViewResponse:
    """Put a book into use."""
    book = _run_book_service(services.use_book, book_id)
    day = db.require(book.ends_on)
    return flash_and_redirect(f"{capfirst(book.display_name)} används nu.", ".year", year=day.year, till=day)


@pages.post(f"{_FILE}/jamforelsetal")
@requires(KEEP_BOOKS)
def confirm_previous_year(book_id: int) -> ViewResponse:
    """Save whether the file's comparison figures cover the whole previous year."""
    confirmed = request.form.get("confirmed") == "y"
    _run_book_service(partial(services.confirm_previous_year, confirmed=confirmed), book_id)
    return flash_and_redirect("Svaret om jämförelsetalen är sparat.", ".show", book_id=book_id)


@pages.post(f"{_FILE}/sluta-anvanda")
@requires(KEEP_BOOKS)
def withdraw(book_id: int) -> ViewResponse:
    """Take a book out of use."""
    _run_book_service(services.withdraw_book, book_id)
    return flash_and_redirect("Filen används inte längre.", ".show", book_id=book_id)


@pages.post(f"{_FILE}/gallra")
@requires(KEEP_BOOKS)
def forget(book_id: int) -> ViewResponse:
    """Delete the original file but keep its balances."""
    _run_book_service(services.delete_original_file, book_id)
    return flash_and_redirect("Själva filen är gallrad. Saldona finns kvar.", ".show", book_id=book_id)


@pages.post(f"{_FILE}/ta-bort")
@requires(KEEP_BOOKS)
def remove(book_id: int) -> ViewResponse:
    """Remove a file that is not used."""
    return flash_and_redirect(f"{_run_book_service(services.remove_book, book_id).filename} är borttagen.", ".index")


_YEAR = "/<int(min=2000, max=2100):year>"


def _select_outcomes(year: int) -> list[outcome.BookOutcome]:
    """Select a year's outcome by the ``till`` argument, and one to compare it with; none without books."""
    outcomes_by_end = queries.map_outcomes_by_end_date(db.session(), [year - 1, year])
    this_year = {str(day): booked for day, booked in outcomes_by_end.items() if day.year == year}
    selected = this_year.get(request.args.get("till", "")) or next(reversed(this_year.values()), None)
    if selected is None:
        return []
    # Compare a part-year with the same part of last year, if there is such a book.
    last_year = [booked for day, booked in outcomes_by_end.items() if day.year < year]
    same_period = [booked for booked in last_year if booked.ends_on.month == selected.ends_on.month]
    return [selected, *(same_period or last_year)[-1:]]


def _outcome_url(endpoint: str, book_outcome: outcome.BookOutcome, **values: Any) -> str:
    """Build the URL of a year page for the period that an outcome covers."""
    return url_for(
        endpoint, year=book_outcome.year, till=None if book_outcome.whole_year else book_outcome.ends_on, **values
    )


def _build_year_tables(outcomes: list[outcome.BookOutcome]) -> list[Table]:
    session, book_outcome = db.session(), outcomes[0]
    tables = book_tables.build_statement_tables(
        outcomes,
        queries.load_lines(session),
        lambda column_outcome, key: _outcome_url(".line", column_outcome, key=key),
    )
    initiatives_table = ledger_queries.reconcile(session, book_outcome).table()
    return [*tables, *filter(None, [initiatives_table])]


@pages.get(_YEAR)
@requires(SEE_BOOKS)
def year(year: int) -> ViewResponse:
    """Show the year line by line; ``till`` picks one of its part-year books."""
    session, outcomes = db.session(), _select_outcomes(year)
    pending_book = queries.find_pending_book(session, year)
    if not outcomes:
        next_outcome = queries.find_outcome(session, year + 1)
        source_book = (
            queries.get_book(session, next_outcome.book_id) if next_outcome and not next_outcome.compared else None
        )
        return render_template(
            "finance/books/no_year.html",
            year=year,
            waiting=pending_book,
            unconfirmed=source_book if source_book and source_book.has_previous_year else None,
        )
    book_outcome = outcomes[0]
    book = queries.get_book(session, book_outcome.book_id)
    return render_template(
        "finance/books/year.html",
        outcome=book_outcome,
        period=outcome.format_period(book_outcome.ends_on),
        book=book,
        waiting=pending_book,
        tables=_build_year_tables(outcomes),
        breaks=[] if book_outcome.compared else queries.list_opening_gaps_for_book(session, book),
        periods=[
            {
                "label": outcome.format_period(day),
                "href": url_for(".year", year=year, till=day),
                "current": day == book_outcome.ends_on,
            }
            for day in queries.map_outcomes_by_end_date(session, [year])
        ],
        excel=_outcome_url(".workbook", book_outcome),
    )


@pages.get(f"{_YEAR}/bokforing.xlsx")
@requires(SEE_BOOKS)
def workbook(year: int) -> ViewResponse:
    """Download the year's tables and every account's placement as an Excel file."""
    outcomes = _select_outcomes(year)
    book_outcome = db.or_404(next(iter(outcomes), None))
    title = f"Bokföring {outcome.format_period(book_outcome.ends_on)}"
    tables = [*_build_year_tables(outcomes), book_tables.build_posts_table(book_outcome)]
    return download_xlsx(render_workbook(title, tables), title)


@pages.get(f"{_YEAR}/rader/<key>")
@requires(SEE_BOOKS)
def line(year: int, key: str) -> ViewResponse:
    """Show the accounts behind a line, or behind all lines of a section."""
    book_line = queries.load_lines(db.session()).get(key.removeprefix(LINE_PREFIX))
    if book_line and key not in SECTION_LABELS:
        return _render_accounts_page(
            year, book_line.name, lambda post: post.line == book_line, equity=key == EQUITY_BROUGHT
        )
    if key not in SECTION_LABELS:
        raise NotFound
    section = StatementSection(key)
    name = "Eget kapital före årets resultat" if section is StatementSection.EQUITY else SECTION_LABELS[section]
    return _render_accounts_page(
        year, name, lambda post: post.line.section is section, equity=key == StatementSection.EQUITY
    )


@pages.get(f"{_YEAR}/insatser/<int:initiative_id>")
@requires(SEE_BOOKS)
def initiative(year: int, initiative_id: int) -> ViewResponse:
    """Show the accounts behind what is booked on an initiative."""
    activity = build_initiative_activity(initiative_queries.get_initiative(db.session(), initiative_id))
    return _render_accounts_page(year, activity.name, lambda post: post.purpose == activity)


@pages.get(f"{_YEAR}/projekt/<int:project_id>")
@requires(SEE_BOOKS)
def project(year: int, project_id: int) -> ViewResponse:
    """Show the accounts behind what is booked on an own project."""
    activity = db.or_404(read_activities(db.session()).resolve(project_id, year))
    return _render_accounts_page(year, activity.name, lambda post: post.purpose == activity)


def _render_accounts_page(
    year: int, name: str, include_post: Callable[[outcome.AccountPost], bool], *, equity: bool = False
) -> ViewResponse:
    outcomes = _select_outcomes(year)
    if not outcomes:
        return render_template("finance/books/no_year.html", year=year, waiting=None, unconfirmed=None)
    book_outcome = outcomes[0]
    return render_template(
        "finance/books/behind.html",
        name=name,
        period=outcome.format_period(book_outcome.ends_on),
        book=queries.get_book(db.session(), book_outcome.book_id),
        accounts=book_tables.build_accounts_table("Konton", outcomes, include_post, equity=equity),
        back=_outcome_url(".year", book_outcome),
        excel=_outcome_url(".workbook", book_outcome),
    )


_OVERVIEW_YEARS = 5  # years


@pages.route("/egna-rader", methods=GET_POST)
@requires(KEEP_BOOKS)
def own_lines() -> ViewResponse:
    """List the association's own lines, and add one."""
    form = forms.LineForm()
    if form.run_on_submit(services.add_line):
        return flash_and_redirect("Raden är tillagd. Nu kan konton kopplas till den.", ".own_lines")
    rows = queries.list_own_lines(db.session())
    return form.render("finance/books/own_lines.html", rows=rows, sections=SECTION_LABELS)


@pages.route("/egna-rader/<int:line_id>", methods=GET_POST)
@requires(KEEP_BOOKS)
def own_line(line_id: int) -> ViewResponse:
    """Rename one of the association's own lines."""
    row = queries.get_own_line(db.session(), line_id)
    form = forms.NameForm(obj=row)
    if form.run_on_submit(services.rename_line, own_line=row):
        return flash_and_redirect("Namnet är sparat.", ".own_lines")
    return form.render("finance/books/own_line.html", row=row)


@pages.post("/egna-rader/<int:line_id>/ta-bort")
@requires(KEEP_BOOKS)
def remove_line(line_id: int) -> ViewResponse:
    """Remove one of the association's own lines, if it is unused."""
    with db.transaction() as session:
        services.remove_line(session, actor=require_actor(), row=queries.get_own_line(session, line_id))
    return flash_and_redirect("Raden är borttagen.", ".own_lines")


@pages.get("/nyckeltal")
@requires(SEE_BOOKS)
def key_figures() -> ViewResponse:
    """List the key figures of the years that a multi-year overview may need."""
    session, current_year = db.session(), clock.today().year
    first_booked_year, first_typed_year = queries.find_first_years(session)
    first_year = min(
        (first_booked_year or current_year) - _OVERVIEW_YEARS + 1,
        first_typed_year or current_year,
        current_year - _OVERVIEW_YEARS - 1,
    )
    figures_by_year = queries.map_key_figures_by_year(
        session, range(current_year, max(first_year, checks.FIRST_YEAR) - 1, -1)
    )
    return render_template(
        "finance/books/key_figures.html",
        years=figures_by_year.values(),
        this=current_year,
        printed=book_tables.kronor_cell,
    )


@pages.route("/nyckeltal/<int:year>", methods=GET_POST)
@requires(KEEP_BOOKS)
def type_year(year: int) -> ViewResponse:
    """Enter a year's key figures by hand; only the employee count if the year has books."""
    if not checks.FIRST_YEAR <= year <= clock.today().year:
        raise NotFound
    session = db.session()
    row = queries.find_typed_year(session, year)
    is_booked = queries.map_key_figures_by_year(session, [year])[year].booked
    form = forms.TypedYearForm(obj=row, version=row.version_id if row else 0)
    for name in services.KEY_FIGURE_LABELS.keys() - {"staff"} if is_booked else ():
        del form[name]
    if form.run_on_submit(services.save_key_figures, year=year):
        return flash_and_redirect(f"Nyckeltalen för {year} är sparade.", ".key_figures")
    events = audit_log.list_entries(session, row) if row else ()
    return form.render("finance/books/type_year.html", year=year, booked=is_booked, events=events)


@pages.route("/panter", methods=GET_POST)
@requires(KEEP_BOOKS)
def contingencies() -> ViewResponse:
    """Enter the pledges and contingent liabilities of the day ``till``, by default the last year end."""
    today = clock.today()
    day = request.args.get("till", type=date.fromisoformat) if "till" in request.args else date(today.year - 1, 12, 31)
    if day is None or not date(checks.FIRST_YEAR - 1, 12, 31) <= day <= today:
        raise NotFound
    latest = queries.find_latest_contingency_record(db.session(), day)
    is_entered = latest is not None and latest.day == day
    form = forms.ContingenciesForm(obj=latest, version=latest.version_id if latest and is_entered else 0)
    year = day.year + (request.args.get("ar") == str(day.year + 1))  # whose statements led here
    if form.run_on_submit(services.save_contingencies, day=day):
        message = f"Panter och ansvarsförbindelser den {format_day(day)} är sparade."
        return flash_and_redirect(message, "statements.year", year=year)
    return form.render(
        "finance/books/contingencies.html",
        day=format_day(day),
        copied_from=format_day(latest.day) if latest and not is_entered else "",
        year=year,
    )
