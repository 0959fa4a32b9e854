"""Sample URLs for the books: a file, its year, and the accounts behind a line."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.finance.activities.queries import list_projects
from app.finance.books.models import Book, OwnLine
from app.funding.initiatives.models import Initiative


def _sample_books(session: Session) -> list[dict[str, Any]]:
    return [{"book_id": book_id} for book_id in session.scalars(select(Book.id).order_by(Book.id).limit(1))]


def _sample_years(session: Session) -> list[dict[str, Any]]:
    first = session.scalars(select(Book.ends_on).order_by(Book.id)).first()
    return [{"year": first.year if first else 2024}]  # what an earlier release stored has no books


def _sample_lines(session: Session) -> list[dict[str, Any]]:
    return [{**_sample_years(session)[0], "key": key} for key in ("structural", "equity")]


def _sample_initiatives(session: Session) -> list[dict[str, Any]]:
    initiative_id = session.scalars(select(Initiative.id).order_by(Initiative.id)).first()
    return [{**_sample_years(session)[0], "initiative_id": initiative_id}]


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **dict.fromkeys(("books.show", "books.period", "books.place", "books.original"), _sample_books),
    **dict.fromkeys(("books.year", "books.workbook", "books.type_year"), _sample_years),
    "books.line": _sample_lines,
    "statements.accounts": lambda session: [{**_sample_years(session)[0], "key": "bidrag"}],
    "books.initiative": _sample_initiatives,
    "books.project": lambda session: [
        year | {"project_id": project.project_id}
        for year in _sample_years(session)[:1]
        for project in list_projects(session)[:1]
    ],
    "books.own_line": lambda session: [
        {"line_id": line_id} for line_id in session.scalars(select(OwnLine.id).limit(1))
    ],
}
