"""Public pages of the board's decisions: the start page, by year, and singly."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from flask import Blueprint, redirect, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import PartyType
from app.association.register.domain import DecisionCited
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.domain import AppealPeriod, DecisionLine
from app.decisions.public_minutes import queries as public_minutes
from app.decisions.public_minutes.domain import build_anchor, masking
from app.decisions.public_minutes.queries import NewestRow, PublishedDecision
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse
from app.site.public import domain, queries

# Two, so that the menu does not mark "Beslut" on the start page.
front = Blueprint("front", __name__)
pages = Blueprint("decisions", __name__, url_prefix="/beslut")

_OVERVIEW = "/oversikt"
_LATEST = 6  # lines on the start page
_MEETINGS = 4  # that they are taken from
_YEAR = "int(fixed_digits=4)"


@front.get("/")
@requires(PUBLIC)
def start() -> ViewResponse:
    """Show the association's latest decisions; redirect signed-in users to the overview."""
    if current_actor() is not None:
        return redirect(_OVERVIEW, 303)  # type: ignore[return-value]
    session, today = db.session(), clock.today()
    minutes = public_minutes.list_published_minutes(session, today, limit=_MEETINGS)
    since = min((one.meeting_on for one in minutes), default=date(today.year, 1, 1))
    found = lines(session, today, minutes, queries.awards(session, since=since))
    return render_template(
        "site/public/start.html", lines=found[:_LATEST], **_beside(session, today)
    )


@pages.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show what has been decided in the newest year that has anything to show."""
    session, today = db.session(), clock.today()
    years = _years(session, today)
    return _year(session, today, years, years)


@pages.get(f"/<{_YEAR}:year>")
@requires(PUBLIC)
def of_year(year: int) -> ViewResponse:
    """Show what was decided in a year."""
    session, today = db.session(), clock.today()
    years = _years(session, today)
    if year not in years:
        raise NotFound
    return _year(session, today, [year], years)


def _years(session: Session, today: date) -> list[int]:
    """Return the years with published minutes, and this one, where grants may be announced."""
    return sorted({today.year, *public_minutes.list_years(session, today)}, reverse=True)


def _year(
    session: Session, today: date, among: Sequence[int], years: Sequence[int]
) -> ViewResponse:
    """Render the first of the years that has decisions: in January, December's are appealable."""
    for year in among:
        minutes = public_minutes.list_published_minutes(session, today, year=year)
        awards = queries.awards(session, since=date(year, 1, 1), until=date(year, 12, 31))
        if minutes or awards:
            break
    return render_template(
        "site/public/index.html",
        year=year,
        years=years,
        lines=lines(session, today, minutes, awards),
        **_beside(session, today),
    )


def _beside(session: Session, today: date) -> dict[str, Any]:
    """Build the sidebar: current notices, meetings, who may appeal, and subscription."""
    members = organisation.list_members(session, today)
    return {
        "notices": [
            (one.title, url_for("notices.show", posting_id=one.id), one.appeal_until)
            for one in notice_board.list_public_notices(session, today)
        ],
        "meetings": notice_board.list_coming_meetings(session, today),
        "members": members,
        "places": [
            one.name
            for kind in (PartyType.MUNICIPALITY, PartyType.REGION)
            for one in members
            if one.party_type is kind
        ],
        "by_mail": organisation.get_charter(session).decisions_by_mail,
        "register_on_web": organisation.get_charter(session).register_on_web,
    }


@pages.get("/<day:day>/<place>")
@requires(PUBLIC)
def show(day: date, place: str) -> ViewResponse:
    """Show one public decision with its awards and how and until when to appeal."""
    session, today = db.session(), clock.today()
    rows = queries.awards(session, since=day, until=day)
    minutes = next(
        (
            one
            for one in public_minutes.list_published_minutes(session, today, day=day)
            if one.meeting_on == day
        ),
        None,
    )
    if minutes is not None:
        return _published(session, minutes, place, rows)
    for row in announced(rows, ends_of(session, {row.meeting_id for row in rows})):
        if (row.meeting_on, domain.place_of(row.label)) == (day, place):
            return _page(row, row.label, row.immediate, [row.award])
    # Unpublished: the minutes' own page says since when.
    if public_minutes.list_versions_on_day(session, day):
        return redirect(url_for("published.newest", year=day.year, day=day), 303)  # type: ignore[return-value]
    raise NotFound


def _published(
    session: Session, minutes: NewestRow, place: str, rows: Sequence[queries.AwardRow]
) -> ViewResponse:
    for paragraph in minutes.data["paragrafer"]:
        if domain.place_of(paragraph["nummer"]) == place and paragraph["beslut"]:
            break
    else:
        raise NotFound
    corrected = public_minutes.list_corrected_since(
        session, minutes.minutes_version_id, minutes.published_at
    )
    return _page(
        minutes,
        paragraph["nummer"],
        paragraph["tal"],
        awards_in(minutes.meeting_id, paragraph, rows),
        paragraph=paragraph,
        corrected=next((at for number, at in corrected if number == paragraph["tal"]), None),
    )


def _page(
    met: NewestRow | queries.AwardRow,
    label: str,
    number: int | None,
    awards: Sequence[domain.Award],
    paragraph: dict[str, Any] | None = None,
    corrected: datetime | None = None,
) -> ViewResponse:
    session, today, day = db.session(), clock.today(), met.meeting_on
    ends = ends_of(session, [met.meeting_id])
    period = period_of(ends, met.meeting_id, number)
    whole = url_for("published.newest", year=day.year, day=day, _anchor=build_anchor(label))
    return render_template(
        "site/public/decision.html",
        title=domain.title_of(paragraph["rubrik"] if paragraph else label, awards),
        day=day,
        body_name=met.body_name,
        label=label,
        awards=awards,
        paragraph=paragraph,
        reasons=masking.list_mask_explanations({"paragrafer": [paragraph]}) if paragraph else (),
        corrected=corrected,
        minutes=whole if paragraph else "",
        appeal=appeal_of(ends, met.meeting_id, number, today),
        last_day=period.last_day if period else None,
        today=today,
        how=organisation.get_charter(session).how_to_appeal,
    )


def read_at(session: Session, postings: Collection[int]) -> dict[int, PanelLink]:
    """Map each posting to the public link for its § or its whole minutes."""
    rows = queries.noticed(session, postings, clock.today())
    unpublished = [row.meeting_on for row in rows if row.immediate and not row.published]
    granted = queries.awards(session, since=min(unpublished)) if unpublished else []
    known = {(row.meeting_id, row.label) for row in granted if row.public_immediately}
    found = {}
    for row in rows:
        if row.immediate and (row.published or (row.meeting_id, row.paragraphs) in known):
            found[row.posting_id] = PanelLink(
                "Läs beslutet", address_of(row.meeting_on, row.paragraphs)
            )
        elif row.published:
            address = url_for("published.newest", year=row.meeting_on.year, day=row.meeting_on)
            found[row.posting_id] = PanelLink("Läs protokollet", address)
    return found


def decided_at(session: Session, posting_id: int) -> tuple[DecisionLine, ...]:
    """Return the published decisions that a notice is about, a line each."""
    today = clock.today()
    row = next(iter(queries.noticed(session, [posting_id], today)), None)
    if row is None:
        return ()
    minutes = [
        one
        for one in public_minutes.list_published_minutes(session, today, day=row.meeting_on)
        if one.meeting_id == row.meeting_id
    ]
    found = _lines_of(session, row.meeting_id, row.meeting_on, minutes)
    immediate = address_of(row.meeting_on, row.paragraphs) if row.immediate else ""
    return tuple(line for line in found if not immediate or line.href == immediate)


def decided_in(session: Session, minutes: NewestRow) -> tuple[DecisionLine, ...]:
    """Return the decisions in published minutes, a line each."""
    return tuple(_lines_of(session, minutes.meeting_id, minutes.meeting_on, [minutes]))


def _lines_of(
    session: Session, meeting_id: int, day: date, minutes: Sequence[NewestRow]
) -> list[DecisionLine]:
    """Build the decision lines of one meeting, excluding others held the same day."""
    awards = queries.awards(session, since=day, until=day)
    own = [one for one in awards if one.meeting_id == meeting_id]
    return lines(session, clock.today(), minutes, own)


def announced_grants(session: Session) -> list[DecisionLine]:
    """List the last year's grants that are announced but not in published minutes."""
    today = clock.today()
    return lines(session, today, (), queries.awards(session, since=today - timedelta(days=366)))


def granted_pages(session: Session, cited: Collection[DecisionCited]) -> dict[DecisionCited, str]:
    """Map cited grants whose minutes are not yet published to their public URLs."""
    rows = queries.awards(session, records={one.record_id for one in cited}) if cited else []
    ends = ends_of(session, {row.meeting_id for row in rows})
    return {
        key: address_of(row.meeting_on, row.label)
        for row in announced(rows, ends)
        if (key := DecisionCited(row.record_id, row.label)) in cited
    }


Ends = Mapping[tuple[int, int | None], AppealPeriod]


def ends_of(session: Session, meetings: Collection[int]) -> Ends:
    """Map (meeting id, number of an immediately attested § or None) to its appeal period."""
    rows = notice_board.list_public_appeal_periods(session, meetings)
    return {(row.meeting_id, row.number): row.period for row in rows}


def period_of(ends: Ends, meeting_id: int, number: int | None) -> AppealPeriod | None:
    """Find a §'s appeal period; its own notice takes precedence over that of the minutes."""
    return ends.get((meeting_id, number), ends.get((meeting_id, None)))


def appeal_of(ends: Ends, meeting_id: int, number: int | None, today: date) -> domain.Appeal:
    """Return until when a § can be appealed, in words."""
    period = period_of(ends, meeting_id, number)
    written = ui.day_and_month(period.last_day if period else None)
    return domain.appeal(period, today, written=written)


def announced(rows: Iterable[queries.AwardRow], ends: Ends) -> list[queries.AwardRow]:
    """Return the grants whose notice has gone up before any minutes were published."""
    return [
        row for row in rows if row.public_immediately and (row.meeting_id, row.immediate) in ends
    ]


def lines(
    session: Session, today: date, minutes: Sequence[NewestRow], awards: Sequence[queries.AwardRow]
) -> list[DecisionLine]:
    """Return a line for each decision, the latest meeting first and then in the order of the §§."""
    meetings = {one.meeting_id for one in minutes} | {one.meeting_id for one in awards}
    ends = ends_of(session, meetings)
    found = [
        (
            decision.minutes.meeting_on,
            decision.minutes.meeting_id,
            decision.paragraph["tal"],
            _line(decision, awards, ends, today),
        )
        for decision in public_minutes.list_decisions(session, minutes)
    ]
    found += [
        (row.meeting_on, row.meeting_id, row.immediate or 0, _granted(row, ends, today))
        for row in announced(awards, ends)
    ]
    found.sort(key=lambda one: (-one[0].toordinal(), -one[1], one[2]))
    return [line for *_, line in found]


def _line(
    decision: PublishedDecision, awards: Iterable[queries.AwardRow], ends: Ends, today: date
) -> DecisionLine:
    minutes, paragraph, decided = decision
    own = awards_in(minutes.meeting_id, paragraph, awards)
    corrected = "Paragrafen har rättats, läs rättelsen. " if paragraph.get("rattelser") else ""
    return DecisionLine(
        when=_when(minutes.meeting_on, paragraph["nummer"], today),
        text=domain.title_of(paragraph["rubrik"], own),
        href=address_of(minutes.meeting_on, paragraph["nummer"]),
        note=corrected + domain.note_of(decided, own),
        **appeal_of(ends, minutes.meeting_id, paragraph["tal"], today)._asdict(),
    )


def awards_in(
    meeting_id: int, paragraph: dict[str, Any], rows: Iterable[queries.AwardRow]
) -> list[domain.Award]:
    """List the awards of a published §, limited to what the § itself discloses."""
    here = (meeting_id, paragraph["nummer"])
    return domain.awards_in(
        paragraph, [row.award for row in rows if (row.meeting_id, row.label) == here]
    )


def _granted(row: queries.AwardRow, ends: Ends, today: date) -> DecisionLine:
    return DecisionLine(
        when=_when(row.meeting_on, row.label, today),
        text=row.award.headline,
        href=address_of(row.meeting_on, row.label),
        note=domain.note_of((), [row.award]),
        **appeal_of(ends, row.meeting_id, row.immediate, today)._asdict(),
    )


def _when(day: date, label: str, today: date) -> str:
    """Return "18 dec § 62", with the year when it is another."""
    year = f" {day.year}" if day.year != today.year else ""
    return f"{ui.day_and_month(day)}{year} {label}"


def address_of(day: date, label: str) -> str:
    return url_for("decisions.show", day=day, place=domain.place_of(label))
