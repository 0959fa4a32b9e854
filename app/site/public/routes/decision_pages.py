"""Public pages of the board's decisions: the start page, by year, and singly."""

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any

from flask import redirect, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.queries import settings as settings_queries
from app.decisions.matters.queries.appeals import map_public_doubts
from app.decisions.notice_board import queries as notice_board
from app.decisions.public_minutes import queries as public_minutes
from app.decisions.public_minutes.domain import masking
from app.decisions.public_minutes.domain.findings import MASK
from app.decisions.public_minutes.domain.public_text import build_anchor
from app.decisions.public_minutes.queries import NewestRow
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse
from app.site.public import domain, queries
from app.site.public.routes import front, pages
from app.site.public.routes.decision_lines import (
    build_decision_lines,
    build_decision_url,
    describe_paragraph_appeal,
    filter_announced_grants,
    find_appeal_period,
    list_paragraph_awards,
    map_appeal_periods,
)

_OVERVIEW = "/oversikt"
_START_PAGE_LINES = 6  # lines on the start page
_START_PAGE_MEETINGS = 4  # Meetings that those lines are taken from
_YEAR = "int(fixed_digits=4)"


@front.get("/")
@requires(PUBLIC)
def start() -> ViewResponse:
    """Show the association's latest decisions; redirect signed-in users to the overview."""
    if current_actor() is not None:
        return redirect(_OVERVIEW, 303)  # type: ignore[return-value]
    session, today = db.session(), clock.today()
    minutes = public_minutes.list_published_minutes(session, today, limit=_START_PAGE_MEETINGS)
    since = min((published.meeting_on for published in minutes), default=date(today.year, 1, 1))
    decision_lines = build_decision_lines(session, today, minutes, queries.list_awards(session, since=since))
    return render_template(
        "site/public/start.html", lines=decision_lines[:_START_PAGE_LINES], **_build_sidebar_context(session, today)
    )


@pages.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show what has been decided in the newest year that has anything to show."""
    session, today = db.session(), clock.today()
    years = _list_decision_years(session, today)
    return _render_year_page(session, today, years, years)


@pages.get(f"/<{_YEAR}:year>")
@requires(PUBLIC)
def of_year(year: int) -> ViewResponse:
    """Show what was decided in a year."""
    session, today = db.session(), clock.today()
    years = _list_decision_years(session, today)
    if year not in years:
        raise NotFound
    return _render_year_page(session, today, [year], years)


def _list_decision_years(session: Session, today: date) -> list[int]:
    """Return the years with published minutes, and this one, where grants may be announced."""
    return sorted({today.year, *public_minutes.list_years(session, today)}, reverse=True)


def _render_year_page(
    session: Session, today: date, candidate_years: Sequence[int], years: Sequence[int]
) -> ViewResponse:
    """Render the first candidate year that has decisions, or else the last one.

    In January, December's decisions can still be appealed.
    """
    for year in candidate_years:
        minutes = public_minutes.list_published_minutes(session, today, year=year)
        awards = queries.list_awards(session, since=date(year, 1, 1), until=date(year, 12, 31))
        between = queries.list_grants_between_meetings(session, since=date(year, 1, 1), until=date(year, 12, 31))
        if minutes or awards or between:
            break
    return render_template(
        "site/public/index.html",
        year=year,
        years=years,
        lines=build_decision_lines(session, today, minutes, awards, between),
        **_build_sidebar_context(session, today),
    )


def _build_sidebar_context(session: Session, today: date) -> dict[str, Any]:
    """Build the sidebar: current notices, meetings, who may appeal, and subscription."""
    members = organisation.list_members(session, today)
    return {
        "notices": [
            (notice.title, url_for("notices.show", posting_id=notice.id), notice.appeal_until)
            for notice in notice_board.list_public_notices(session, today)
        ],
        "meetings": notice_board.list_coming_meetings(session, today),
        "members": members,
        "places": [
            member.name
            for kind in (PartyType.MUNICIPALITY, PartyType.REGION)
            for member in members
            if member.party_type is kind
        ],
        "by_mail": settings_queries.get_charter(session).decisions_by_mail,
        "register_on_web": settings_queries.get_charter(session).register_on_web,
    }


@pages.get("/<day:day>/<place>")
@requires(PUBLIC)
def show(day: date, place: str) -> ViewResponse:
    """Show one public decision with its awards and how and until when to appeal."""
    session, today = db.session(), clock.today()
    rows = queries.list_awards(session, since=day, until=day)
    for minutes in public_minutes.list_published_minutes(session, today, day=day):
        if minutes.meeting_on == day:
            return _render_published_decision(session, minutes, place, rows)
    announced = filter_announced_grants(rows, map_appeal_periods(session, {row.meeting_id for row in rows}))
    if own := [row for row in announced if (row.meeting_on, domain.format_paragraph_slug(row.label)) == (day, place)]:
        row, awards = own[0], [each.award for each in own]  # a § may change several grants
        return _render_decision_page(row, row.label, row.immediate, awards, corrected_at=row.corrected_at)
    # Unpublished: the minutes' own page says since when.
    if public_minutes.map_versions_on_day(session, day, clock.today()):
        return redirect(url_for("published.newest", year=day.year, day=day), 303)  # type: ignore[return-value]
    raise NotFound


def _render_published_decision(
    session: Session, minutes: NewestRow, place: str, rows: Sequence[queries.AwardRow]
) -> ViewResponse:
    for paragraph in minutes.data["paragrafer"]:
        if domain.format_paragraph_slug(paragraph["nummer"]) == place and paragraph["beslut"]:
            break
    else:
        raise NotFound
    corrected = public_minutes.list_corrected_since(session, minutes.minutes_version_id, minutes.published_at)
    return _render_decision_page(
        minutes,
        paragraph["nummer"],
        paragraph["tal"],
        list_paragraph_awards(minutes.meeting_id, paragraph, rows),
        paragraph=paragraph,
        corrected_at=next((at for number, at in corrected if number == paragraph["tal"]), None),
    )


def _render_decision_page(
    meeting_row: NewestRow | queries.AwardRow,
    label: str,
    number: int | None,
    awards: Sequence[domain.Award],
    paragraph: dict[str, Any] | None = None,
    corrected_at: datetime | None = None,
) -> ViewResponse:
    session, today, day = db.session(), clock.today(), meeting_row.meeting_on
    appeal_periods = map_appeal_periods(session, [meeting_row.meeting_id])
    period = find_appeal_period(appeal_periods, meeting_row.meeting_id, number)
    minutes_url = url_for("published.newest", year=day.year, day=day, _anchor=build_anchor(label))
    return render_template(
        "site/public/decision.html",
        title=domain.format_decision_title(paragraph["rubrik"] if paragraph else label, awards),
        day=day,
        body_name=meeting_row.body_name,
        label=label,
        awards=awards,
        paragraph=paragraph,
        reasons=masking.list_mask_explanations({"paragrafer": [paragraph]}) if paragraph else (),
        corrected=corrected_at,
        later=_list_later_decisions(session, meeting_row, paragraph) if paragraph else (),
        minutes=minutes_url if paragraph else "",
        appeal=describe_paragraph_appeal(appeal_periods, meeting_row.meeting_id, number, today),
        in_court=map_public_doubts(session, [meeting_row.meeting_id]).get((meeting_row.meeting_id, label)),
        last_day=period.last_day if period else None,
        today=today,
        appeal_text=settings_queries.get_charter(session).how_to_appeal,
    )


def _list_later_decisions(
    session: Session, meeting_row: NewestRow | queries.AwardRow, paragraph: dict[str, Any]
) -> list[PanelLink]:
    """List what has been decided since in the case of a published §. A masked case number ties it to nothing."""
    case_number = paragraph["dnr"]
    if not case_number or MASK.search(case_number):
        return []
    rows = queries.list_later_paragraphs(session, meeting_row.meeting_id, paragraph["tal"])
    links = [link for row in rows if (link := _link_later_paragraph(session, row, case_number))]
    day_after = meeting_row.meeting_on + timedelta(days=1)
    grants = queries.list_grants_between_meetings(session, since=day_after, until=clock.today())
    return links + [
        PanelLink(
            f"{grant.paragraph_label}, den {ui.long_date(grant.decided_on)}",
            url_for("grants.index", ar=grant.decided_on.year),
        )
        for grant in grants
        if grant.number == case_number
    ]


def _link_later_paragraph(session: Session, row: queries.LaterRow, case_number: str) -> PanelLink | None:
    """Link to a § that can be read. Of another that has changed the matter, only the day is told."""
    text = f"Beslut den {ui.long_date(row.meeting_on)}"
    on_day = public_minutes.list_published_minutes(session, clock.today(), day=row.meeting_on)
    minutes = [published for published in on_day if published.meeting_id == row.meeting_id]
    for _, paragraph, _ in public_minutes.list_decisions(session, minutes):
        if (paragraph["tal"], paragraph["dnr"]) == (row.number, case_number) and not MASK.fullmatch(
            paragraph["rubrik"]
        ):
            return PanelLink(f"{text}, {paragraph['nummer']}", build_decision_url(row.meeting_on, paragraph["nummer"]))
    if minutes or not row.has_ruling:
        return None
    if any(cited.record_id == row.record_id for cited in public_minutes.map_masked_paragraphs(session)):
        return None
    awards = queries.list_awards(session, record_ids=[row.record_id])
    for award in filter_announced_grants(awards, map_appeal_periods(session, [row.meeting_id])):
        return PanelLink(f"{text}, {award.label}", build_decision_url(row.meeting_on, award.label))
    return PanelLink(text, "")
