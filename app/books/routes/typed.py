"""What the office writes itself: lines of its own, and key figures of years without books."""

from flask import render_template

from app.books import forms, queries, routes, services
from app.books.domain.checks import FIRST_YEAR
from app.books.domain.lines import NOTES, SECTION_WORDS, Section
from app.books.domain.showing import printed
from app.books.policies import KEEP_BOOKS, SEE_BOOKS
from app.kernel import clock, db, history
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer, see_done

_OVERVIEW = 5  # years


@routes.pages.route("/egna-rader", methods=["GET", "POST"])
@requires(KEEP_BOOKS)
def own_lines() -> Answer:
    """List the association's own lines, and add one."""
    form = forms.LineForm()
    if form.validate_on_submit() and form.does(
        services.add_line,
        actor=acting(),
        name=form.name.data or "",
        section=Section(form.section.data),
    ):
        return see_done("Raden är tillagd. Nu kan konton placeras på den.", ".own_lines")
    rows = queries.own_lines(db.session())
    return form.rendered("books/own_lines.html", rows=rows, notes=NOTES, sections=SECTION_WORDS)


@routes.pages.route("/egna-rader/<int:line_id>", methods=["GET", "POST"])
@requires(KEEP_BOOKS)
def own_line(line_id: int) -> Answer:
    """Give an own line another name."""
    row = queries.own_line(db.session(), line_id)
    form = forms.NameForm(obj=row)
    if form.validate_on_submit() and form.does(
        services.rename_line, actor=acting(), row=row, name=form.name.data or ""
    ):
        return see_done("Namnet är sparat.", ".own_lines")
    return form.rendered("books/own_line.html", row=row)


@routes.pages.post("/egna-rader/<int:line_id>/ta-bort")
@requires(KEEP_BOOKS)
def remove_line(line_id: int) -> Answer:
    """Remove an own line on which nothing stands."""
    with db.transaction() as session:
        services.remove_line(session, actor=acting(), row=queries.own_line(session, line_id))
    return see_done("Raden är borttagen.", ".own_lines")


@routes.pages.get("/nyckeltal")
@requires(SEE_BOOKS)
def key_figures() -> Answer:
    """List the years that an overview may reach back to."""
    session, this = db.session(), clock.today().year
    booked, typed = queries.first_years(session)
    first = min((booked or this) - _OVERVIEW + 1, typed or this, this - _OVERVIEW - 1)
    years = queries.key_figures(session, range(this, max(first, FIRST_YEAR) - 1, -1))
    return render_template(
        "books/key_figures.html", years=years.values(), this=this, printed=printed
    )


@routes.pages.route("/nyckeltal/<int:year>", methods=["GET", "POST"])
@requires(KEEP_BOOKS)
def type_year(year: int) -> Answer:
    """Type a year's key figures; of a year with books only the employees."""
    if not FIRST_YEAR <= year <= clock.today().year:
        raise NotFound
    session = db.session()
    row, booked = (
        queries.typed_year(session, year),
        queries.key_figures(session, [year])[year].booked,
    )
    form = forms.TypedYearForm(obj=row, version=row.version_id if row else 0)
    for name in services.TYPED_WORDS.keys() - {"staff"} if booked else ():
        del form[name]
    if form.validate_on_submit() and form.does(
        services.type_year,
        actor=acting(),
        year=year,
        version=form.version.data or 0,
        figures=form.figures(),
    ):
        return see_done(f"Nyckeltalen för {year} är sparade.", ".key_figures")
    events = history.events(session, row) if row else ()
    return form.rendered("books/type_year.html", year=year, booked=booked, events=events)
