"""The Bokföring pages: importing a file, a year's figures, and hand-entered key figures."""

import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.finance.activities.queries import read_activities
from app.finance.books import domain, forms, queries, services
from app.finance.books.domain import (
    KEEP_BOOKS,
    SEE_BOOKS,
    WAITING,
    BookState,
    checks,
    outcome,
    showing,
)
from app.finance.books.domain.lines import (
    EQUITY_BROUGHT,
    LINE_PREFIX,
    SECTION_WORDS,
    StatementSection,
)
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
_TOO_LARGE = domain.SENTENCES["books.too_large"]


@pages.get("")
@requires(SEE_BOOKS)
def index() -> ViewResponse:
    """List the imported files, with an upload form for the office."""
    return _index(forms.FileForm())


@pages.post("")
@requires(KEEP_BOOKS)
@too_large_message(_TOO_LARGE)
def bring() -> ViewResponse:
    """Import an uploaded bookkeeping file. Nothing is stored if it is rejected."""
    form = forms.FileForm()
    if form.validate_on_submit():
        with form.catch_domain_errors():
            file = form.file.data
            brought = services.read(file.filename, file.read(), keep=form.keep.data)
            with db.transaction() as session:
                book = services.add(session, actor=require_actor(), brought=brought)
            if same := queries.same_in_use(db.session(), book):
                flash(f"Samma fil är redan inläst, och används som {same.called}.", "warning")
            return _onwards(book)
    return _index(form)


def _index(form: forms.FileForm) -> ViewResponse:
    books = queries.books(db.session())
    used = [one for one in books if one.state is BookState.IN_USE]
    return form.render(
        "finance/books/index.html",
        waiting=[_listed(one, one.place) for one in books if one.state in WAITING],
        used=[
            _listed(one, url_for(".year", year=day.year, till=day))
            for day, one in sorted(((b.ends_on, b) for b in used if b.ends_on), reverse=True)
        ],
        replaced=[_listed(one, one.place) for one in books if one.state is BookState.REPLACED],
        most=MAX_UPLOAD_SIZE,
        too_large=_TOO_LARGE,
    )


def _listed(book: Book, href: str) -> dict[str, str]:
    return {
        "href": href,
        "text": outcome.period_words(book.ends_on) if book.ends_on else "År inte angivet",
        "note": f"{book.filename}, inläst {format_day(book.read_on)} av {book.read_by}",
        "kind": book.tag[0],
        "state": book.tag[1] if book.state in WAITING else "",  # the heading says it of the others
    }


def _onwards(book: Book) -> ViewResponse:
    """Redirect to the book's next import step: period, placement or overview."""
    step = ".period" if book.ends_on is None else ".place" if book.new else ".show"
    return redirect_to(step, book_id=book.id)


@pages.route(f"{_FILE}/period", methods=GET_POST)
@requires(KEEP_BOOKS)
def period(book_id: int) -> ViewResponse:
    """Confirm that a file is the association's books, and the date that they end on."""
    book = queries.book(db.session(), book_id)
    if book.state not in WAITING:
        return redirect_to(".show", book_id=book_id)
    form = forms.PeriodForm(book)
    if form.run_on_submit(services.confirm, book=book):
        return _onwards(book)
    return form.render(
        "finance/books/period.html",
        book=book,
        likely=checks.likely_end(book.parsed),
        shows_end=checks.shows_end(book.parsed),
        stranger=queries.stranger(db.session(), book),
    )


@pages.route(f"{_FILE}/konton", methods=GET_POST)
@requires(KEEP_BOOKS)
def place(book_id: int) -> ViewResponse:
    """Show and save the form that places a book's accounts and objects on report lines."""
    session = db.session()
    book = queries.book(session, book_id)
    if book.ends_on is None:
        return _onwards(book)
    stored = queries.read_places(session, book)
    placed_on = (place.activity for place in stored.values() if place.activity)
    choices = label_activities([*queries.list_choices(session, book), *placed_on])
    places = queries.suggestions(session, book) | stored
    form = forms.placing_form(book, places, queries.lines(session), choices)
    sent = form.validate_on_submit()
    others = (
        form.run_for_result(services.place, actor=require_actor(), book=book, **form.service_kwargs)
        if sent
        else None
    )
    if others is not None:
        if others:
            also = join_words(sorted({one.called for one in others}))
            flash(f"Kopplingen är ändrad också i {also}.", "info")
        if left := len(book.unplaced):
            flash(f"Sparat. {pluralize(left, 'Ett konto', 'konton')} saknar ännu rad.", "warning")
        else:
            flash("Kopplingen är sparad.", "success")
        return _onwards(book)
    return form.render(
        "finance/books/place.html",
        book=book,
        exact=showing.exact,
        better_places=queries.list_better_places(session, book),
    )


@pages.get(_FILE)
@requires(SEE_BOOKS)
def show(book_id: int) -> ViewResponse:
    """Show an imported file's statements, warnings and history."""
    session = db.session()
    book, lines = queries.book(session, book_id), queries.lines(session)
    activities = read_activities(session)
    both = (queries.of_book(book, lines, activities, before=before) for before in (False, True))
    years = list(filter(None, both))
    former = queries.in_use_to(session, book.ends_on)
    return render_template(
        "finance/books/show.html",
        book=book,
        form=VersionForm(version=book.version_id),
        tables=[] if book.unplaced else showing.by_line(years, lines, lambda _year, _key: ""),
        former=former if former is not book else None,
        consequences=list(_describe_consequences(book)),
        breaks=queries.breaks_of(session, book),
        stranger=queries.stranger(session, book),
        chart=domain.CHART_WORDS[book.chart],
        standing=checks.STANDING_WORDS[checks.standing(book.parsed.years[book.year_index])],
        events=audit_log.list_entries(session, book),
    )


def _describe_consequences(book: Book) -> Iterator[str]:
    """Yield warnings about the side effects of putting a book into use."""
    if book.state is BookState.IN_USE or book.ends_on is None:
        return
    session, year, parsed = db.session(), book.ends_on.year, book.parsed
    yield from checks.list_period_doubts(parsed, book.year_index, book.ends_on)
    for title in filter(None, services.book_users(session, book.ends_on)):
        yield (
            f"{title} är låst och bygger på de belopp som används nu. Dokumentet ändras inte, men "
            "Klubba visar var den nya filen avviker från det."
        )
    outcomes = queries.outcomes(session, [year - 1, year])
    if current := outcomes.get(year):
        other = queries.book(session, current.book_id)
        if current.compared:
            yield f"Filen ersätter jämförelsetalen för hela {year} ur {other.filename}."
        elif current.ends_on > book.ends_on:
            yield f"{other.filename} går till {current.ends_on} och förblir årets senaste fil."
        elif parsed.made_on and other.parsed.made_on and parsed.made_on < other.parsed.made_on:
            yield (
                f"Filen skapades {parsed.made_on} och är äldre än {other.filename} "
                f"({other.parsed.made_on}), som används nu."
            )
    previous, former = outcomes.get(year - 1), queries.in_use_to(session, book.ends_on)
    if previous and former and previous.book_id == former.id and not book.previous_year_confirmed:
        yield (
            f"Beloppen för {year - 1} kommer ur jämförelsetalen i {former.filename}, och används "
            "inte längre när den filen ersätts."
        )


@pages.get(f"{_FILE}/fil")
@requires(domain.FETCH_FILE)
def original(book_id: int) -> ViewResponse:
    """Download the original uploaded file."""
    book = queries.book(db.session(), book_id)
    content = zlib.decompress(db.or_404(book.packed))
    return web.download(content, filename=book.filename, media_type="application/octet-stream")


def _did(act: Callable[..., Any], book_id: int) -> Book:
    """Run a service on a book with the submitted version, and return the book."""
    book, form = queries.book(db.session(), book_id), VersionForm()
    with db.transaction() as session:
        act(session, actor=require_actor(), book=book, version=form.expected_version)
    return book


@pages.post(f"{_FILE}/anvand")
@requires(KEEP_BOOKS)
def use(book_id: int) -> ViewResponse:
    """Put a book into use."""
    book = _did(services.use, book_id)
    day = db.or_404(book.ends_on)
    return flash_and_redirect(
        f"{capfirst(book.called)} används nu.", ".year", year=day.year, till=day
    )


@pages.post(f"{_FILE}/jamforelsetal")
@requires(KEEP_BOOKS)
def confirm_previous_year(book_id: int) -> ViewResponse:
    """Save whether the file's comparison figures cover the whole previous year."""
    confirmed = request.form.get("confirmed") == "y"
    _did(partial(services.confirm_previous_year, confirmed=confirmed), book_id)
    return flash_and_redirect("Svaret om jämförelsetalen är sparat.", ".show", book_id=book_id)


@pages.post(f"{_FILE}/sluta-anvanda")
@requires(KEEP_BOOKS)
def withdraw(book_id: int) -> ViewResponse:
    """Take a book out of use."""
    _did(services.withdraw, book_id)
    return flash_and_redirect("Filen används inte längre.", ".show", book_id=book_id)


@pages.post(f"{_FILE}/gallra")
@requires(KEEP_BOOKS)
def forget(book_id: int) -> ViewResponse:
    """Delete the original file but keep its balances."""
    _did(services.forget_file, book_id)
    return flash_and_redirect(
        "Själva filen är gallrad. Saldona finns kvar.", ".show", book_id=book_id
    )


@pages.post(f"{_FILE}/ta-bort")
@requires(KEEP_BOOKS)
def remove(book_id: int) -> ViewResponse:
    """Remove a file that is not used."""
    return flash_and_redirect(f"{_did(services.remove, book_id).filename} är borttagen.", ".index")


_YEAR = "/<int(min=2000, max=2100):year>"


@dataclass(frozen=True, slots=True)
class _Shown:
    """The selected outcome and its comparison (``years``), and all the year's outcomes."""

    years: list[outcome.BookOutcome]
    others: list[outcome.BookOutcome]

    @classmethod
    def of(cls, year: int) -> "_Shown":
        """Select a year's outcome by the ``till`` argument, and one to compare it with."""
        known = queries.periods(db.session(), [year - 1, year])
        own = {str(day): one for day, one in known.items() if day.year == year}
        found = own.get(request.args.get("till", "")) or next(reversed(own.values()), None)
        if found is None:
            return cls([], [])
        # Compare a part-year with the same part of last year, if there is such a book.
        before = [one for day, one in known.items() if day.year < year]
        same = [one for one in before if one.ends_on.month == found.ends_on.month]
        return cls([found, *(same or before)[-1:]], list(own.values()))


def _path(endpoint: str, of: outcome.BookOutcome, **values: Any) -> str:
    """Build the URL of a year page for the period that an outcome covers."""
    return url_for(endpoint, year=of.year, till=None if of.whole_year else of.ends_on, **values)


def _tables(shown: _Shown) -> list[Table]:
    session, booked = db.session(), shown.years[0]
    tables = showing.by_line(
        shown.years, queries.lines(session), lambda of, key: _path(".line", of, key=key)
    )
    initiatives = ledger_queries.reconcile(session, booked).table()
    return [*tables, *filter(None, [initiatives])]


@pages.get(_YEAR)
@requires(SEE_BOOKS)
def year(year: int) -> ViewResponse:
    """Show the year line by line; ``till`` picks one of its part-year books."""
    session, shown = db.session(), _Shown.of(year)
    waiting = queries.waiting(session, year)
    if not shown.years:
        following = queries.outcome(session, year + 1)
        source = (
            queries.book(session, following.book_id)
            if following and not following.compared
            else None
        )
        return render_template(
            "finance/books/no_year.html",
            year=year,
            waiting=waiting,
            unconfirmed=source if source and source.has_previous_year else None,
        )
    found = shown.years[0]
    book = queries.book(session, found.book_id)
    return render_template(
        "finance/books/year.html",
        found=found,
        period=outcome.period_words(found.ends_on),
        book=book,
        waiting=waiting,
        tables=_tables(shown),
        breaks=[] if found.compared else queries.breaks_of(session, book),
        periods=[
            {
                "label": outcome.period_words(one.ends_on),
                "href": url_for(".year", year=year, till=one.ends_on),
                "current": one is found,
            }
            for one in shown.others
        ],
        excel=_path(".workbook", found),
    )


@pages.get(f"{_YEAR}/bokforing.xlsx")
@requires(SEE_BOOKS)
def workbook(year: int) -> ViewResponse:
    """Download the year's tables and every account's placement as an Excel file."""
    shown = _Shown.of(year)
    found = db.or_404(next(iter(shown.years), None))
    title = f"Bokföring {outcome.period_words(found.ends_on)}"
    tables = [*_tables(shown), showing.every_account(found)]
    return download_xlsx(render_workbook(title, tables), title)


@pages.get(f"{_YEAR}/rader/<key>")
@requires(SEE_BOOKS)
def line(year: int, key: str) -> ViewResponse:
    """Show the accounts behind a line, or behind all lines of a section."""
    found = queries.lines(db.session()).get(key.removeprefix(LINE_PREFIX))
    if found and key not in SECTION_WORDS:
        return _behind(
            year, found.name, lambda one: one.line == found, equity=key == EQUITY_BROUGHT
        )
    if key not in SECTION_WORDS:
        raise NotFound
    section = StatementSection(key)
    name = (
        "Eget kapital före årets resultat"
        if section is StatementSection.EQUITY
        else SECTION_WORDS[section]
    )
    return _behind(
        year, name, lambda one: one.line.section is section, equity=key == StatementSection.EQUITY
    )


@pages.get(f"{_YEAR}/insatser/<int:initiative_id>")
@requires(SEE_BOOKS)
def initiative(year: int, initiative_id: int) -> ViewResponse:
    """Show the accounts behind what is booked on an initiative."""
    activity = build_initiative_activity(
        initiative_queries.get_initiative(db.session(), initiative_id)
    )
    return _behind(year, activity.name, lambda post: post.purpose == activity)


@pages.get(f"{_YEAR}/projekt/<int:project_id>")
@requires(SEE_BOOKS)
def project(year: int, project_id: int) -> ViewResponse:
    """Show the accounts behind what is booked on an own project."""
    activity = db.or_404(read_activities(db.session()).resolve(project_id, year))
    return _behind(year, activity.name, lambda post: post.purpose == activity)


def _behind(
    year: int, name: str, wanted: Callable[[outcome.AccountPost], bool], *, equity: bool = False
) -> ViewResponse:
    shown = _Shown.of(year)
    if not shown.years:
        return render_template(
            "finance/books/no_year.html", year=year, waiting=None, unconfirmed=None
        )
    found = shown.years[0]
    return render_template(
        "finance/books/behind.html",
        name=name,
        period=outcome.period_words(found.ends_on),
        book=queries.book(db.session(), found.book_id),
        accounts=showing.accounts("Konton", shown.years, wanted, equity=equity),
        back=_path(".year", found),
        excel=_path(".workbook", found),
    )


_OVERVIEW = 5  # years


@pages.route("/egna-rader", methods=GET_POST)
@requires(KEEP_BOOKS)
def own_lines() -> ViewResponse:
    """List the association's own lines, and add one."""
    form = forms.LineForm()
    if form.run_on_submit(services.add_line):
        return flash_and_redirect("Raden är tillagd. Nu kan konton kopplas till den.", ".own_lines")
    rows = queries.own_lines(db.session())
    return form.render("finance/books/own_lines.html", rows=rows, sections=SECTION_WORDS)


@pages.route("/egna-rader/<int:line_id>", methods=GET_POST)
@requires(KEEP_BOOKS)
def own_line(line_id: int) -> ViewResponse:
    """Rename one of the association's own lines."""
    row = queries.own_line(db.session(), line_id)
    form = forms.NameForm(obj=row)
    if form.run_on_submit(services.rename_line, row=row):
        return flash_and_redirect("Namnet är sparat.", ".own_lines")
    return form.render("finance/books/own_line.html", row=row)


@pages.post("/egna-rader/<int:line_id>/ta-bort")
@requires(KEEP_BOOKS)
def remove_line(line_id: int) -> ViewResponse:
    """Remove one of the association's own lines, if it is unused."""
    with db.transaction() as session:
        services.remove_line(session, actor=require_actor(), row=queries.own_line(session, line_id))
    return flash_and_redirect("Raden är borttagen.", ".own_lines")


@pages.get("/nyckeltal")
@requires(SEE_BOOKS)
def key_figures() -> ViewResponse:
    """List the key figures of the years that a multi-year overview may need."""
    session, this = db.session(), clock.today().year
    booked, typed = queries.first_years(session)
    first = min((booked or this) - _OVERVIEW + 1, typed or this, this - _OVERVIEW - 1)
    years = queries.key_figures(session, range(this, max(first, checks.FIRST_YEAR) - 1, -1))
    return render_template(
        "finance/books/key_figures.html", years=years.values(), this=this, printed=showing.printed
    )


@pages.route("/nyckeltal/<int:year>", methods=GET_POST)
@requires(KEEP_BOOKS)
def type_year(year: int) -> ViewResponse:
    """Enter a year's key figures by hand; only the employee count if the year has books."""
    if not checks.FIRST_YEAR <= year <= clock.today().year:
        raise NotFound
    session = db.session()
    row = queries.typed_year(session, year)
    booked = queries.key_figures(session, [year])[year].booked
    form = forms.TypedYearForm(obj=row, version=row.version_id if row else 0)
    for name in services.TYPED_WORDS.keys() - {"staff"} if booked else ():
        del form[name]
    if form.run_on_submit(services.type_year, year=year):
        return flash_and_redirect(f"Nyckeltalen för {year} är sparade.", ".key_figures")
    events = audit_log.list_entries(session, row) if row else ()
    return form.render("finance/books/type_year.html", year=year, booked=booked, events=events)
