"""The line and the link for each decision that the public may see, with its appeal period."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, timedelta
from typing import Any

from flask import url_for
from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionCited
from app.decisions.matters.queries.appeals import map_public_doubts
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.domain import AppealPeriod, DecisionLine
from app.decisions.public_minutes import queries as public_minutes
from app.decisions.public_minutes.queries import NewestRow, PublishedDecision
from app.funding.rulings.domain.open_data import PublicGrant
from app.kernel.core import clock
from app.kernel.core.panels import PanelLink
from app.kernel.http import ui
from app.site.public import domain, queries

_CORRECTED = "Paragrafen har rättats. "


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
