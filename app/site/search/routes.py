"""The search page. It is public: each user finds only what they may read."""

import logging
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from http import HTTPStatus
from typing import Any, NamedTuple

from flask import Blueprint, jsonify, render_template, request, url_for
from sqlalchemy.exc import OperationalError

from app.association.accounts.domain.permissions import SEE_PEOPLE
from app.association.organisation.queries import get_board
from app.association.organisation.queries.seats import list_seats_on
from app.association.register.domain.permissions import KEEP_REGISTER
from app.decisions.governing.domain import READ_GOVERNING
from app.decisions.notice_board.domain import DecisionLine
from app.funding.applications.policies import MANAGE_CALLS
from app.kernel.core import clock
from app.kernel.core.errors import LimitReached, format_error
from app.kernel.database import db, engines
from app.kernel.health import locks
from app.kernel.http import rate_limits
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse
from app.kernel.text import cleaning
from app.kernel.text.search_keys import WordToken, tokenize
from app.site.navigation.routes import Link, find_links, get_index
from app.site.public.routes.decision_lines import list_announced_grants
from app.site.search import services
from app.site.search.domain import (
    GROUP_OF,
    GROUPS,
    LINE_SEPARATOR,
    NAMED_KINDS,
    Group,
    Holder,
    Kind,
    SearchDocument,
    TextPiece,
    build_excerpt,
    find_excerpt_spans,
    find_match_spans,
    highlight_hits,
    is_mentioned,
    is_named_by,
    list_phrases,
    list_words_in_heading,
)
from app.site.search.queries import files, phrases, suggestions
from app.site.search.queries.results import (
    PAGE_SIZE,
    is_backfill_complete,
    list_by_heading,
    list_stale,
    parse_query,
    search_index,
)

log = logging.getLogger(__name__)

pages = Blueprint("search", __name__)

_MAX_PAGES = 10_000
_MAX_NAMES_ABOVE_PAGES, _MAX_NAMES_SUGGESTED = 2, 4
_MAX_PAGES_ABOVE_CONTENT = 2
_NAMES_READ = 6  # a hit on a name ranks above one in a text
_TEMPLATE = "site/search/index.html"

Documents = list[tuple[Kind, SearchDocument]]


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
    if text and actor and list_stale(session):  # only drafts are stale
        is_behind = not _refresh_index()
        session = db.session()
    words = parse_query(session, text)
    results = search_index(session, actor, words, group.kinds if group else (), page=page)
    counts_by_group = {kind_group: sum(results.numbers[kind] for kind in kind_group.kinds) for kind_group in GROUPS}
    total = counts_by_group[group] if group else results.numbers.total()
    progress = files.get_progress(session) if KEEP_REGISTER.allows(actor) else None
    announced = _search_announced_grants(words) if words and not actor and page == 1 else []
    has_content = bool(results.numbers or announced)
    named_hits, links, hits = Documents(), list[Link](), results.hits
    if page == 1 and not group:
        named_hits, links, hits = _arrange_first_page(text, words, hits, has_content=has_content)
        links = _find_colleagues(words) + links
    may_be_misspelt = not links or (all(link.is_partial for link in links) and get_index().list_unknown_words(text))
    is_unanswered = words and not has_content and may_be_misspelt
    url_args: dict[str, Any] = {"q": text, "visa": group.key if group else None}
    return render_template(
        _TEMPLATE,
        text=text,
        has_query=bool(words),
        named_hits=[_build_hit(kind, document, words) for kind, document in named_hits],
        links=links,
        hits=[_build_hit(kind, document, words) for kind, document in hits],
        announced=announced,
        suggestion=suggestions.suggest_query(session, actor, text) if is_unanswered else None,
        has_several_words=len(words) > 1,
        has_phrase=any(word.phrase for word in words),
        hits_read=phrases.MAX_READ if results.is_partial else None,
        total=max(total, len(named_hits) + len(hits)),  # what is named need not have every word
        everywhere=results.numbers.total(),
        choices=list(_list_filter_choices(text, group, counts_by_group)),
        newer=url_for("search.index", sida=page - 1, **url_args) if page > 1 else None,
        older=url_for("search.index", sida=page + 1, **url_args) if total > page * PAGE_SIZE else None,
        page=page,
        whole=is_backfill_complete(session),
        is_behind=is_behind,
        progress=progress,
        incomplete=files.list_incomplete(session) if progress and not words else [],
    )


@pages.get("/sok/forslag")
@requires(PUBLIC)
def suggest() -> ViewResponse:
    """Suggest names, pages and help for a search that is being typed."""
    try:
        rate_limits.count_request(rate_limits.SUGGESTIONS)
    except LimitReached:
        return "", HTTPStatus.TOO_MANY_REQUESTS
    session, actor = db.session(), current_actor()
    text = cleaning.clean_query(request.args.get("q"))
    words = parse_query(session, text) if actor else []  # the public finds none of the named kinds
    names = [
        Link(GROUP_OF[kind].singular, f"{document.name} {document.heading}".strip(), _URL_BUILDERS[kind](document))
        for kind, document in search_index(session, actor, words, NAMED_KINDS, page_size=_NAMES_READ).hits
        if all(find_match_spans(f"{document.name} {document.heading}", [word]) for word in words)
    ]
    names += _find_colleagues(words)
    links = names[:_MAX_NAMES_SUGGESTED] + find_links(text, has_content=bool(names), is_unfinished=True)
    return jsonify(suggestions=[{"kind": link.kind, "title": link.title, "href": link.href} for link in links])


def _find_colleagues(words: list[WordToken]) -> list[Link]:
    """Find names in the list of the board, for those who may read it but not the register of people."""
    session, actor = db.session(), current_actor()
    if not words or SEE_PEOPLE.allows(actor) or not READ_GOVERNING.allows(actor):
        return []
    href = url_for("governing.index", _anchor="styrelsen")
    return [
        Link("Person", seat.name, href, f"{seat.role_word.capitalize()}, {seat.member_organisation}")
        for seat in list_seats_on(session, body_id=get_board(session).id, day=clock.today())
        if all(find_match_spans(seat.name, [word]) for word in words)
    ]


def _arrange_first_page(
    text: str, words: list[WordToken], hits: Documents, *, has_content: bool
) -> tuple[Documents, list[Link], Documents]:
    """Return the named things, the pages and the other hits. Names come first, unless a page has exactly that title."""
    links = find_links(text, has_content=has_content)
    names = Documents()
    if not any(link.title.lower() == text.lower() for link in links):
        names = [(kind, document) for kind, document in hits if is_named_by(kind, document, words)]
        names = names or _list_mentioned(text, words, has_hits=has_content)
        if names and all(link.is_partial for link in links):
            links = find_links(_remove_name(text, names[0][1]), has_content=True) or links
    if links:
        names = names[:_MAX_NAMES_ABOVE_PAGES]
    name_keys = {(kind, document.id) for kind, document in names}
    others = [(kind, document) for kind, document in hits if (kind, document.id) not in name_keys]
    if has_content:
        links = links[:_MAX_PAGES_ABOVE_CONTENT]
    return (names, links, others) if links else ([], [], names + others)


def _list_mentioned(text: str, words: list[WordToken], *, has_hits: bool) -> Documents:
    """List what a search names beside other words, as in "Wallmark telefon": those with most of its words."""
    actor = current_actor()
    if not actor or len(words) <= 1 or list_phrases(words):
        return []
    rare_words = list(tokenize(" ".join(get_index().list_unknown_words(text))))
    by_word_count: dict[int, Documents] = defaultdict(list)
    for kind, document in list_by_heading(db.session(), actor, words):
        if is_mentioned(kind, document, words, rare_words, has_hits=has_hits):
            by_word_count[len(list_words_in_heading(document, words))].append((kind, document))
    return by_word_count[max(by_word_count, default=0)][:_MAX_NAMES_ABOVE_PAGES]


def _remove_name(text: str, document: SearchDocument) -> str:
    """Return the errand that is left of a search without the words of a thing's name."""
    for word in reversed(list_words_in_heading(document, tokenize(text))):
        text = text[: word.start] + text[word.end :]
    return text.strip()


def _refresh_index() -> bool:
    """Reindex stale entries; return False if a full disk or busy database prevents it."""
    db.close_session()  # it would go on reading the index as it was
    try:
        if engines.sqlite_path(db.engine()) and locks.is_database_locked():  # answers sooner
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
    body = LINE_SEPARATOR.join(" ".join(line.split()) for line in document.text.splitlines() if line.strip())
    if kind is Kind.FILE:  # its lines are those of the page, and often end within a sentence
        body = document.text.replace("\n", " ")
        spans = find_match_spans(document.text, words) or find_match_spans(body, words)
        # A phrase may end in the next passage.
        spans = spans or find_match_spans(body, [word._replace(phrase="") for word in words])[-1:]
    else:
        spans = find_excerpt_spans(body, words)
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
    Kind.GOVERNING: lambda document: url_for("governing.show", document_id=document.id),
    Kind.GROUP_MEETING: lambda document: url_for("applications.group_meeting", meeting_id=document.id),
    Kind.DUTY: lambda document: url_for("own_duties.show", duty_id=document.id),
    Kind.CALL: _build_call_url,
    Kind.FILE: _build_file_url,
    Kind.PERSON: lambda document: url_for("accounts.person", person_id=document.id),
    Kind.PUBLISHED: lambda document: url_for(
        "published.newest", year=document.place[0].year, day=document.place[0], _anchor=document.place[1]
    ),
}
