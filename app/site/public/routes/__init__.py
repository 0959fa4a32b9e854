"""Public pages of the board's decisions: the start page, by year, and singly."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from flask import Blueprint, redirect, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import PartyType
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain import DecisionCited
from app.decisions.matters.queries.appeals import map_public_doubts
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.domain import AppealPeriod, DecisionLine
from app.decisions.public_minutes import queries as public_minutes
from app.decisions.public_minutes.domain import MASK, build_anchor, masking
from app.decisions.public_minutes.queries import NewestRow, PublishedDecision
from app.funding.rulings.domain.open_data import PublicGrant
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse
from app.site.public import domain, queries

# Two, so that the menu does not mark "Beslut" on the start page.
front = Blueprint("front", __name__)
_CORRECTED = "Paragrafen har rättats. "

pages = Blueprint("decisions", __name__, url_prefix="/beslut")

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


def map_notice_links(session: Session, posting_ids: Collection[int]) -> dict[int, PanelLink]:
    """Map each posting to the public link for its § or its whole minutes."""
    rows = queries.list_notice_subjects(session, posting_ids, clock.today())
    unpublished = [row.meeting_on for row in rows if row.immediate and not row.published]
    granted = queries.list_awards(session, since=min(unpublished)) if unpublished else []
    announced_keys = {(row.meeting_id, row.label) for row in granted if row.public_immediately}
    links_by_posting_id = {}
    for row in rows:
        if row.immediate and (row.published or (row.meeting_id, row.paragraphs) in announced_keys):
            links_by_posting_id[row.posting_id] = PanelLink(
                "Läs beslutet", build_decision_url(row.meeting_on, row.paragraphs)
            )
        elif row.published:
            url = url_for("published.newest", year=row.meeting_on.year, day=row.meeting_on)
            links_by_posting_id[row.posting_id] = PanelLink("Läs protokollet", url)
    return links_by_posting_id


def list_notice_decisions(session: Session, posting_id: int) -> tuple[DecisionLine, ...]:
    """Return the published decisions that a notice is about, a line each."""
    today = clock.today()
    row = next(iter(queries.list_notice_subjects(session, [posting_id], today)), None)
    if row is None:
        return ()
    minutes = [
        published
        for published in public_minutes.list_published_minutes(session, today, day=row.meeting_on)
        if published.meeting_id == row.meeting_id
    ]
    meeting_lines = _build_meeting_lines(session, row.meeting_id, row.meeting_on, minutes)
    paragraph_url = build_decision_url(row.meeting_on, row.paragraphs) if row.immediate else ""
    return tuple(line for line in meeting_lines if not paragraph_url or line.href == paragraph_url)


def list_minutes_decisions(session: Session, minutes: NewestRow) -> tuple[DecisionLine, ...]:
    """Return the decisions in published minutes, a line each."""
    return tuple(_build_meeting_lines(session, minutes.meeting_id, minutes.meeting_on, [minutes]))


def _build_meeting_lines(
    session: Session, meeting_id: int, day: date, minutes: Sequence[NewestRow]
) -> list[DecisionLine]:
    """Build the decision lines of one meeting, excluding others held the same day."""
    awards = queries.list_awards(session, since=day, until=day)
    meeting_awards = [award for award in awards if award.meeting_id == meeting_id]
    return build_decision_lines(session, clock.today(), minutes, meeting_awards)


def list_announced_grants(session: Session) -> list[DecisionLine]:
    """List the last year's grants that are announced but not in published minutes."""
    today = clock.today()
    return build_decision_lines(session, today, (), queries.list_awards(session, since=today - timedelta(days=366)))


def map_announced_grant_urls(session: Session, cited: Collection[DecisionCited]) -> dict[DecisionCited, str]:
    """Map cited grants whose minutes are not yet published to their public URLs."""
    rows = queries.list_awards(session, record_ids={citation.record_id for citation in cited}) if cited else []
    appeal_periods = map_appeal_periods(session, {row.meeting_id for row in rows})
    return {
        key: build_decision_url(row.meeting_on, row.label)
        for row in filter_announced_grants(rows, appeal_periods)
        if (key := DecisionCited(row.record_id, row.label)) in cited
    }


AppealPeriods = Mapping[tuple[int, int | None], AppealPeriod]


def map_appeal_periods(session: Session, meeting_ids: Collection[int]) -> AppealPeriods:
    """Map (meeting id, number of an immediately attested § or None) to its appeal period."""
    rows = notice_board.list_public_appeal_periods(session, meeting_ids)
    return {(row.meeting_id, row.number): row.period for row in rows}


def find_appeal_period(appeal_periods: AppealPeriods, meeting_id: int, number: int | None) -> AppealPeriod | None:
    """Find a §'s appeal period; its own notice takes precedence over that of the minutes."""
    return appeal_periods.get((meeting_id, number), appeal_periods.get((meeting_id, None)))


def describe_paragraph_appeal(
    appeal_periods: AppealPeriods, meeting_id: int, number: int | None, today: date
) -> domain.Appeal:
    """Return until when a § can be appealed, in words."""
    period = find_appeal_period(appeal_periods, meeting_id, number)
    last_day_text = ui.long_date(period.last_day if period else None)
    return domain.describe_appeal(period, today, last_day_text=last_day_text)


def filter_announced_grants(rows: Iterable[queries.AwardRow], appeal_periods: AppealPeriods) -> list[queries.AwardRow]:
    """Return the grants whose notice has gone up before any minutes were published."""
    return [row for row in rows if row.public_immediately and (row.meeting_id, row.immediate) in appeal_periods]


def build_decision_lines(
    session: Session,
    today: date,
    minutes: Sequence[NewestRow],
    awards: Sequence[queries.AwardRow],
    between: Sequence[PublicGrant] = (),
) -> list[DecisionLine]:
    """Return a line for each decision, the latest meeting first and then in the order of the §§."""
    meeting_ids = {published.meeting_id for published in minutes} | {award.meeting_id for award in awards}
    appeal_periods = map_appeal_periods(session, meeting_ids)
    appealed_ids = public_minutes.filter_appealed_meetings(session, {published.meeting_id for published in minutes})
    doubts = map_public_doubts(session, appealed_ids | {award.meeting_id for award in awards if award.has_appeals})

    def tell_of_court(line: DecisionLine, meeting_id: int, label: str) -> DecisionLine:
        doubt = doubts.get((meeting_id, label))
        return domain.add_court_word(line, doubt.kind, doubt.public_sentence) if doubt else line

    sortable_lines = []
    for decision in public_minutes.list_decisions(session, minutes):
        meeting, paragraph, _ = decision
        line = _build_decision_line(decision, awards, appeal_periods, today)
        line = tell_of_court(line, meeting.meeting_id, paragraph["nummer"])
        sortable_lines.append((meeting.meeting_on, meeting.meeting_id, paragraph["tal"], line))
    for row in filter_announced_grants(awards, appeal_periods):
        line = tell_of_court(_build_grant_line(row, appeal_periods, today), row.meeting_id, row.label)
        sortable_lines.append((row.meeting_on, row.meeting_id, row.immediate or 0, line))
    sortable_lines += [(grant.decided_on, 0, 0, other) for grant in between if (other := _build_between_line(grant))]
    sortable_lines.sort(key=lambda entry: (-entry[0].toordinal(), -entry[1], entry[2]))
    return [line for *_, line in sortable_lines]


def _build_decision_line(
    decision: PublishedDecision, awards: Iterable[queries.AwardRow], appeal_periods: AppealPeriods, today: date
) -> DecisionLine:
    minutes, paragraph, clauses = decision
    paragraph_awards = list_paragraph_awards(minutes.meeting_id, paragraph, awards)
    correction_note = _CORRECTED if any(award.is_corrected for award in paragraph_awards) else ""
    if paragraph.get("rattelser"):
        correction_note = "Paragrafen har rättats, läs rättelsen. "
    return DecisionLine(
        when=f"{ui.iso_date(minutes.meeting_on)} {paragraph['nummer']}",
        text=domain.format_decision_title(paragraph["rubrik"], paragraph_awards),
        href=build_decision_url(minutes.meeting_on, paragraph["nummer"]),
        note=correction_note + domain.format_decision_note(clauses, paragraph_awards),
        **describe_paragraph_appeal(appeal_periods, minutes.meeting_id, paragraph["tal"], today)._asdict(),
    )


def list_paragraph_awards(
    meeting_id: int, paragraph: dict[str, Any], rows: Iterable[queries.AwardRow]
) -> list[domain.Award]:
    """List the awards of a published §, limited to what the § itself discloses."""
    paragraph_key = (meeting_id, paragraph["nummer"])
    return domain.filter_disclosed_awards(
        paragraph, [row.award for row in rows if (row.meeting_id, row.label) == paragraph_key]
    )


def _build_grant_line(row: queries.AwardRow, appeal_periods: AppealPeriods, today: date) -> DecisionLine:
    return DecisionLine(
        when=f"{ui.iso_date(row.meeting_on)} {row.label}",
        text=row.award.headline,
        href=build_decision_url(row.meeting_on, row.label),
        note=(_CORRECTED if row.corrected_at else "") + domain.format_decision_note((), [row.award]),
        **describe_paragraph_appeal(appeal_periods, row.meeting_id, row.immediate, today)._asdict(),
    )


def _build_between_line(grant: PublicGrant) -> DecisionLine | None:
    """Return the line of a grant that no minutes hold; it leads to the list of grants."""
    award = domain.build_award(grant)
    if grant.declined_on or not award.headline:
        return None
    line = DecisionLine(
        when=ui.iso_date(grant.decided_on),
        text=award.headline,
        href=url_for("grants.index", ar=grant.decided_on.year),
        note=f"{grant.paragraph_label}. {domain.format_decision_note((), [award])}",
    )
    return domain.add_court_word(line, grant.court_status, grant.court_sentence)


def build_decision_url(day: date, label: str) -> str:
    return url_for("decisions.show", day=day, place=domain.format_paragraph_slug(label))
