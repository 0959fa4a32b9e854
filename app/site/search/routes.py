"""The search page. It is public: each user finds only what they may read."""

import logging
from collections.abc import Callable, Iterator, Mapping
from http import HTTPStatus
from typing import Any, NamedTuple

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.exc import OperationalError

from app.association.register.domain import KEEP_REGISTER
from app.decisions.notice_board.domain import DecisionLine
from app.funding.applications.policies import MANAGE_CALLS
from app.kernel.core.errors import LimitReached, format_error
from app.kernel.database import db
from app.kernel.health import locks
from app.kernel.http import rate_limits
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse
from app.kernel.text import cleaning
from app.kernel.text.lemmas import WordToken
from app.site.public.routes import announced_grants
from app.site.search import queries, services
from app.site.search.domain import (
    GROUP_OF,
    GROUPS,
    Group,
    Holder,
    Kind,
    Piece,
    Told,
    marked,
    passage,
)
from app.site.search.queries import files

log = logging.getLogger(__name__)

pages = Blueprint("search", __name__)

_MOST_PAGES = 10_000
_TEMPLATE = "site/search/index.html"


class Hit(NamedTuple):
    """A search result row: its type, name and excerpt, with the matches highlighted."""

    kind: str
    href: str
    name: str
    heading: list[Piece]
    passage: list[Piece]
    told: Told


@pages.get("/sok")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show the search results that contain every word and that the user may read."""
    session, actor = db.session(), current_actor()
    text = cleaning.clean_query(request.args.get("q"))
    page = min(max(1, request.args.get("sida", 1, type=int)), _MOST_PAGES)
    group = next((one for one in GROUPS if one.key == request.args.get("visa")), None)
    if text:
        try:
            rate_limits.count_request(rate_limits.SEARCHES)
        except LimitReached as error:
            page_with_words = render_template(_TEMPLATE, text=text, refusal=format_error(error))
            return page_with_words, HTTPStatus.TOO_MANY_REQUESTS
    is_behind = False
    if text and actor and queries.list_stale(session):  # only drafts are stale
        is_behind = not _refresh_index()
        session = db.session()
    words = queries.wanted(session, text)
    found = queries.find(session, actor, words, group.kinds if group else (), page=page)
    numbers = {one: sum(found.numbers[kind] for kind in one.kinds) for one in GROUPS}
    total = numbers[group] if group else found.numbers.total()
    progress = files.get_progress(session) if KEEP_REGISTER.allows(actor) else None
    here: dict[str, Any] = {"q": text, "visa": group.key if group else None}
    return render_template(
        _TEMPLATE,
        text=text,
        asked=bool(words),
        hits=[_hit(kind, told, words) for kind, told in found.hits],
        announced=_announced(words) if words and not actor and page == 1 else [],
        total=total,
        everywhere=found.numbers.total(),
        choices=list(_choices(text, group, numbers)),
        newer=url_for("search.index", sida=page - 1, **here) if page > 1 else None,
        older=url_for("search.index", sida=page + 1, **here)
        if total > page * queries.PAGE
        else None,
        page=page,
        whole=queries.whole(session),
        is_behind=is_behind,
        progress=progress,
        incomplete=files.list_incomplete(session) if progress and not words else [],
    )


def _refresh_index() -> bool:
    """Reindex stale entries; return False if a full disk or busy database prevents it."""
    db.close_session()  # it would go on reading the index as it was
    try:
        if db.sqlite_path(db.engine()) and locks.is_database_locked():  # answers sooner
            return False
        services.refresh_stale()
    except OperationalError:
        log.warning("Sökningen kunde inte ta med det som senast skrevs i ett protokoll.")
        return False
    return True


def _announced(words: list[WordToken]) -> list[DecisionLine]:
    """List the matching grants that are announced but not yet in published minutes."""
    return [
        line
        for line in announced_grants(db.session())
        if all(queries.spans(f"{line.when} {line.text} {line.note}", [word]) for word in words)
    ]


def _choices(
    text: str, chosen: Group | None, numbers: Mapping[Group, int]
) -> Iterator[dict[str, Any]]:
    """Yield the filter links: one for all hits, and one for each group with hits."""
    some = [(one, number) for one, number in numbers.items() if number or one is chosen]
    if len(some) > 1 or chosen:
        for one, number in [(None, sum(numbers.values())), *some]:
            yield {
                "label": one.many if one else "Allt",
                "count": number,
                "href": url_for("search.index", q=text, visa=one.key if one else None),
                "current": one is chosen,
            }


def _hit(kind: Kind, told: Told, words: list[WordToken]) -> Hit:
    # What the case number or § is stands before the heading; a passage is shown on one line.
    body = " · ".join(" ".join(line.split()) for line in told.text.splitlines() if line.strip())
    if kind is Kind.FILE:  # its lines are those of the page, and often end within a sentence
        body = told.text.replace("\n", " ")
        spans = queries.spans(told.text, words) or queries.spans(body, words)
    else:
        spans = queries.spans(body, words)
    shown = body if spans or not told.note else told.note
    return Hit(
        "Utkast" if told.draft else told.label or GROUP_OF[kind].one,
        _ADDRESSES[kind](told),
        told.name,
        marked(told.heading, queries.spans(told.heading, words)),
        passage(shown, spans if shown is body else queries.spans(shown, words)),
        told,
    )


def _minutes(told: Told) -> str:
    day, name = told.place
    anchor = name.replace("§", "").strip().replace(" ", "-").replace("/", "-")
    return url_for("minutes.read", day=day, _anchor=f"p{anchor}" if anchor else None)


def _call(told: Told) -> str:
    writes = MANAGE_CALLS.allows(current_actor())
    return url_for("applications.call" if writes else "funding.public_call", call_id=told.id)


def _agenda(told: Told) -> str:
    day, *item = told.place
    return url_for("meetings.workspace", day=day, _anchor=f"rubrik-{item[0]}" if item else None)


def _file(told: Told) -> str:
    match told.place:
        case Holder.RECORD, case_id, serial:
            return url_for("registry.file", case_id=case_id, serial=serial, file_version_id=told.id)
        case Holder.ANNEX, day, number:
            return url_for("meetings.annex", day=day, number=number)
    return url_for("earlier.file", minutes_id=told.place[1], file_version_id=told.id)


_ADDRESSES: Mapping[Kind, Callable[[Told], str]] = {
    Kind.MEETING: lambda told: url_for("meetings.workspace", day=told.place[0]),
    Kind.PARAGRAPH: _minutes,
    Kind.EARLIER_MEETING: lambda told: url_for("earlier.read", minutes_id=told.id),
    Kind.EARLIER_PARAGRAPH: lambda told: url_for(
        "earlier.read", minutes_id=told.place[0], _anchor=f"p{told.place[1]}"
    ),
    Kind.DELEGATED: lambda told: url_for("delegation.decision", decision_id=told.id),
    Kind.PER_CAPSULAM: lambda told: url_for("per_capsulam.decision", decision_id=told.id),
    Kind.ITEM: _agenda,
    Kind.SUMMONS: _agenda,
    Kind.CASE: lambda told: url_for("registry.case", case_id=told.id),
    Kind.RECORD: lambda told: url_for(
        "registry.case", case_id=told.place[0], _anchor=f"handling-{told.place[1]}"
    ),
    Kind.APPLICATION: lambda told: url_for("applications.workspace", application_id=told.id),
    Kind.INITIATIVE: lambda told: url_for("followup.initiative", initiative_id=told.id),
    Kind.REPORT: lambda told: url_for(
        "reports.report", initiative_id=told.place[0], number=told.place[1]
    ),
    Kind.REQUISITION: lambda told: url_for(
        "requisitions.show", initiative_id=told.place[0], number=told.place[1]
    ),
    Kind.CALL: _call,
    Kind.FILE: _file,
    Kind.PERSON: lambda told: url_for("accounts.person", person_id=told.id),
    Kind.PUBLISHED: lambda told: url_for(
        "published.newest", year=told.place[0].year, day=told.place[0], _anchor=told.place[1]
    ),
}
