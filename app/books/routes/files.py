"""A file's way in: dropped, said what it is of, placed, and taken into use."""

import zlib
from collections.abc import Callable
from typing import Any

from flask import flash, render_template, url_for

from app.books import forms, queries, routes, services
from app.books.domain import CHART_WORDS, SENTENCES, WAITING, BookState, checks, outcome, showing
from app.books.models import Book
from app.books.policies import FETCH_FILE, KEEP_BOOKS, SEE_BOOKS
from app.documents.domain import MAX_UPLOAD
from app.kernel import db, history
from app.kernel.authz import acting, requires
from app.kernel.web import Answer, download, says_when_too_large, see_done, see_other
from app.kernel.words import capfirst, counted, day_words

_FILE = "/filer/<int:book_id>"
_TOO_LARGE = SENTENCES["books.too_large"]


@routes.pages.get("")
@requires(SEE_BOOKS)
def index() -> Answer:
    """List the files, and offer the office to read in one more."""
    return _index(forms.FileForm())


@routes.pages.post("")
@requires(KEEP_BOOKS)
@says_when_too_large(_TOO_LARGE)
def bring() -> Answer:
    """Read a file; nothing is kept of one that is refused."""
    form = forms.FileForm()
    if form.validate_on_submit():
        with form.refusals():
            file = form.file.data
            brought = services.read(file.filename, file.read(), keep=form.keep.data)
            with db.transaction() as session:
                book = services.add(session, actor=acting(), brought=brought)
            if same := queries.same_in_use(db.session(), book):
                flash(f"Samma fil är redan inläst, och används som {same.called}.", "warning")
            return _onwards(book)
    return _index(form)


def _index(form: forms.FileForm) -> Answer:
    books = queries.books(db.session())
    used = [one for one in books if one.state is BookState.IN_USE]
    return form.rendered(
        "books/index.html",
        waiting=[_listed(one, one.place) for one in books if one.state in WAITING],
        used=[
            _listed(one, url_for(".year", year=day.year, till=day))
            for day, one in sorted(((b.ends_on, b) for b in used if b.ends_on), reverse=True)
        ],
        replaced=[_listed(one, one.place) for one in books if one.state is BookState.REPLACED],
        most=MAX_UPLOAD,
        too_large=_TOO_LARGE,
    )


def _listed(book: Book, href: str) -> dict[str, str]:
    return {
        "href": href,
        "text": outcome.period_words(book.ends_on) if book.ends_on else "År inte angivet",
        "note": f"{book.filename}, inläst {day_words(book.read_on)} av {book.read_by}",
        "kind": book.tag[0],
        "state": book.tag[1] if book.state in WAITING else "",  # the heading says it of the others
    }


def _onwards(book: Book) -> Answer:
    """Lead to the step that the book has come to."""
    step = ".period" if book.ends_on is None else ".place" if book.new else ".show"
    return see_other(step, book_id=book.id)


@routes.pages.route(f"{_FILE}/period", methods=["GET", "POST"])
@requires(KEEP_BOOKS)
def period(book_id: int) -> Answer:
    """Ask whether these are the association's books, and how far they reach."""
    book = queries.book(db.session(), book_id)
    if book.state not in WAITING:
        return see_other(".show", book_id=book_id)
    form = forms.PeriodForm(book)
    if form.validate_on_submit() and form.does(
        services.confirm, actor=acting(), book=book, version=_version(form), period=form.period()
    ):
        return _onwards(book)
    return form.rendered(
        "books/period.html",
        book=book,
        likely=checks.likely_end(book.ledger),
        stranger=queries.stranger(db.session(), book),
    )


def _version(form: forms.ActForm) -> int:
    return form.version.data or 0


@routes.pages.route(f"{_FILE}/konton", methods=["GET", "POST"])
@requires(KEEP_BOOKS)
def place(book_id: int) -> Answer:
    """Ask where the new accounts and objects belong, and let the others be moved."""
    session = db.session()
    book = queries.book(session, book_id)
    if book.ends_on is None:
        return _onwards(book)
    planned = services.planned(session, book)
    form = forms.placing_form(
        book,
        queries.suggestions(session, book, planned),
        queries.PlaceNames.of(session),
        queries.initiatives_near(session, book),
        planned,
    )
    if form.validate_on_submit() and form.does(
        services.place,
        actor=acting(),
        book=book,
        version=_version(form),
        places=form.places(),
        everywhere=form.everywhere.data,
    ):
        if left := len(book.unplaced):
            flash(f"Sparat. {counted(left, 'Ett konto', 'konton')} saknar ännu rad.", "warning")
        else:
            flash("Placeringen är sparad.", "success")
        return _onwards(book)
    return form.rendered("books/place.html", book=book, exact=showing.exact)


@routes.pages.get(_FILE)
@requires(SEE_BOOKS)
def show(book_id: int) -> Answer:
    """Show what a file gives, before it is used and after."""
    session = db.session()
    book, lines = queries.book(session, book_id), queries.lines(session)
    years = [
        one for before in (False, True) if (one := queries.of_book(book, lines, before=before))
    ]
    former = queries.in_use_to(session, book.ends_on)
    return render_template(
        "books/show.html",
        book=book,
        form=forms.ActForm(version=book.version_id),
        tables=[] if book.unplaced else showing.by_line(years, lines, lambda _year, _key: ""),
        former=former if former is not book else None,
        breaks=queries.breaks_of(session, book),
        stranger=queries.stranger(session, book),
        chart=CHART_WORDS[book.chart],
        standing=checks.STANDING_WORDS[checks.standing(book.ledger.years[book.year_index])],
        events=history.events(session, book),
    )


@routes.pages.get(f"{_FILE}/fil")
@requires(FETCH_FILE)
def original(book_id: int) -> Answer:
    """Give the file as it came."""
    book = queries.book(db.session(), book_id)
    content = zlib.decompress(db.required(book.packed))
    return download(content, filename=book.filename, media_type="application/octet-stream")


def _did(act: Callable[..., Any], book_id: int) -> Book:
    book, form = queries.book(db.session(), book_id), forms.ActForm()
    with db.transaction() as session:
        act(session, actor=acting(), book=book, version=_version(form))
    return book


@routes.pages.post(f"{_FILE}/anvand")
@requires(KEEP_BOOKS)
def use(book_id: int) -> Answer:
    """Take a book into use."""
    book = _did(services.use, book_id)
    day = db.required(book.ends_on)
    return see_done(f"{capfirst(book.called)} används nu.", ".year", year=day.year, till=day)


@routes.pages.post(f"{_FILE}/sluta-anvanda")
@requires(KEEP_BOOKS)
def withdraw(book_id: int) -> Answer:
    """Take a book out of use."""
    _did(services.withdraw, book_id)
    return see_done("Filen används inte längre.", ".show", book_id=book_id)


@routes.pages.post(f"{_FILE}/gallra")
@requires(KEEP_BOOKS)
def forget(book_id: int) -> Answer:
    """Remove the file itself, and keep its balances."""
    _did(services.forget_file, book_id)
    return see_done("Själva filen är gallrad. Saldona finns kvar.", ".show", book_id=book_id)


@routes.pages.post(f"{_FILE}/ta-bort")
@requires(KEEP_BOOKS)
def remove(book_id: int) -> Answer:
    """Remove a file that is not used."""
    return see_done(f"{_did(services.remove, book_id).filename} är borttagen.", ".index")
