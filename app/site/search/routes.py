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
from app.site.public.routes import list_announced_grants
from app.site.search import queries, services
from app.site.search.domain import (
    GROUP_OF,
    GROUPS,
    Group,
    Holder,
    Kind,
    SearchDocument,
    TextPiece,
    build_excerpt,
    find_match_spans,
    highlight_hits,
)
from app.site.search.queries import files, phrases, suggestions

log = logging.getLogger(__name__)

pages = Blueprint("search", __name__)

_MAX_PAGES = 10_000
_TEMPLATE = "site/search/index.html"


class Hit(NamedTuple):
    """A search result row: its type, name and excerpt, with the matches highlighted."""

    kind: str
    href: str
    name: str
    heading: list[TextPiece]
    passage: list[TextPiece]
    document: SearchDocument


@pages.get("/sok")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show the search results that contain every word and that the user may read."""
    session, actor = db.session(), current_actor()
    text = cleaning.clean_query(request.args.get("q"))
    page = min(max(1, request.args.get("sida", 1, type=int)), _MAX_PAGES)
    group = next((candidate for candidate in GROUPS if candidate.key == request.args.get("visa")), None)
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
    words = queries.parse_query(session, text)
    results = queries.search_index(session, actor, words, group.kinds if group else (), page=page)
    counts_by_group = {kind_group: sum(results.numbers[kind] for kind in kind_group.kinds) for kind_group in GROUPS}
    total = counts_by_group[group] if group else results.numbers.total()
    progress = files.get_progress(session) if KEEP_REGISTER.allows(actor) else None
    announced = _search_announced_grants(words) if words and not actor and page == 1 else []
    is_empty = words and not results.numbers and not announced
    url_args: dict[str, Any] = {"q": text, "visa": group.key if group else None}
    return render_template(
        _TEMPLATE,
        text=text,
        has_query=bool(words),
        hits=[_build_hit(kind, document, words) for kind, document in results.hits],
        announced=announced,
        suggestion=suggestions.suggest_query(session, actor, text) if is_empty else None,
        has_several_words=len(words) > 1,
        has_phrase=any(word.phrase for word in words),
        hits_read=phrases.MAX_READ if results.is_partial else None,
        total=total,
        everywhere=results.numbers.total(),
        choices=list(_list_filter_choices(text, group, counts_by_group)),
        newer=url_for("search.index", sida=page - 1, **url_args) if page > 1 else None,
        older=url_for("search.index", sida=page + 1, **url_args) if total > page * queries.PAGE_SIZE else None,
        page=page,
        whole=queries.is_backfill_complete(session),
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


def _search_announced_grants(words: list[WordToken]) -> list[DecisionLine]:
    """List the matching grants that are announced but not yet in published minutes."""
    return [
        line
        for line in list_announced_grants(db.session())
        if all(find_match_spans(f"{line.when} {line.text} {line.note}", [word]) for word in words)
    ]


def _list_filter_choices(
    text: str, chosen: Group | None, counts_by_group: Mapping[Group, int]
) -> Iterator[dict[str, Any]]:
    """Yield the filter links: one for all hits, and one for each group with hits."""
    nonempty_groups = [(group, number) for group, number in counts_by_group.items() if number or group is chosen]
    if len(nonempty_groups) > 1 or chosen:
        for group, number in [(None, sum(counts_by_group.values())), *nonempty_groups]:
            yield {
                "label": group.plural if group else "Allt",
                "count": number,
                "href": url_for("search.index", q=text, visa=group.key if group else None),
                "current": group is chosen,
            }


def _build_hit(kind: Kind, document: SearchDocument, words: list[WordToken]) -> Hit:
    # What the case number or § is stands before the heading; a passage is shown on one line.
    body = " · ".join(" ".join(line.split()) for line in document.text.splitlines() if line.strip())
    if kind is Kind.FILE:  # its lines are those of the page, and often end within a sentence
        body = document.text.replace("\n", " ")
        spans = find_match_spans(document.text, words) or find_match_spans(body, words)
        # A phrase may end in the next passage.
        spans = spans or find_match_spans(body, [word._replace(phrase="") for word in words])[-1:]
    else:
        spans = find_match_spans(body, words)
    excerpt_text = body if spans or not document.note else document.note
    return Hit(
        "Utkast" if document.draft else document.label or GROUP_OF[kind].singular,
        _URL_BUILDERS[kind](document),
        document.name,
        highlight_hits(document.heading, find_match_spans(document.heading, words)),
        build_excerpt(excerpt_text, spans if excerpt_text is body else find_match_spans(excerpt_text, words)),
        document,
    )


def _build_minutes_url(document: SearchDocument) -> str:
    day, name = document.place
    anchor = name.replace("§", "").strip().replace(" ", "-").replace("/", "-")
    return url_for("minutes.read", day=day, _anchor=f"p{anchor}" if anchor else None)


def _build_call_url(document: SearchDocument) -> str:
    can_manage = MANAGE_CALLS.allows(current_actor())
    return url_for("applications.call" if can_manage else "funding.public_call", call_id=document.id)


def _build_agenda_url(document: SearchDocument) -> str:
    day, *item = document.place
    return url_for("meetings.workspace", day=day, _anchor=f"rubrik-{item[0]}" if item else None)


def _build_file_url(document: SearchDocument) -> str:
    match document.place:
        case Holder.RECORD, case_id, serial:
            return url_for("registry.file", case_id=case_id, serial=serial, file_version_id=document.id)
        case Holder.ANNEX, day, number:
            return url_for("meetings.annex", day=day, number=number)
    return url_for("earlier.file", minutes_id=document.place[1], file_version_id=document.id)


_URL_BUILDERS: Mapping[Kind, Callable[[SearchDocument], str]] = {
    Kind.MEETING: lambda document: url_for("meetings.workspace", day=document.place[0]),
    Kind.PARAGRAPH: _build_minutes_url,
    Kind.EARLIER_MEETING: lambda document: url_for("earlier.read", minutes_id=document.id),
    Kind.EARLIER_PARAGRAPH: lambda document: url_for(
        "earlier.read", minutes_id=document.place[0], _anchor=f"p{document.place[1]}"
    ),
    Kind.DELEGATED: lambda document: url_for("delegation.decision", decision_id=document.id),
    Kind.PER_CAPSULAM: lambda document: url_for("per_capsulam.decision", decision_id=document.id),
    Kind.ITEM: _build_agenda_url,
    Kind.SUMMONS: _build_agenda_url,
    Kind.CASE: lambda document: url_for("registry.case", case_id=document.id),
    Kind.RECORD: lambda document: url_for(
        "registry.case", case_id=document.place[0], _anchor=f"handling-{document.place[1]}"
    ),
    Kind.APPLICATION: lambda document: url_for("applications.workspace", application_id=document.id),
    Kind.INITIATIVE: lambda document: url_for("followup.initiative", initiative_id=document.id),
    Kind.REPORT: lambda document: url_for("reports.report", initiative_id=document.place[0], number=document.place[1]),
    Kind.REQUISITION: lambda document: url_for(
        "requisitions.show", initiative_id=document.place[0], number=document.place[1]
    ),
    Kind.CALL: _build_call_url,
    Kind.FILE: _build_file_url,
    Kind.PERSON: lambda document: url_for("accounts.person", person_id=document.id),
    Kind.PUBLISHED: lambda document: url_for(
        "published.newest", year=document.place[0].year, day=document.place[0], _anchor=document.place[1]
    ),
}
