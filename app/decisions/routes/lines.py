"""Decisions as lines that lead to them, from published minutes and from grants just announced."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from typing import Any

from flask import url_for
from sqlalchemy.orm import Session

from app.decisions import domain
from app.decisions.queries import AwardRow
from app.disclosure.domain import matters
from app.disclosure.queries import NewestRow
from app.kernel import ui
from app.publication import queries as publication
from app.publication.domain import DecisionLine

Ends = Mapping[tuple[int, int | None], date | None]


def ends_of(session: Session, meetings: Collection[int]) -> Ends:
    """Return the last day to appeal by meeting, and by the number of a § attested at once."""
    rows = publication.last_days(session, meetings)
    return {(row.meeting_id, row.number): row.last_day for row in rows}


def last_day_of(ends: Ends, meeting_id: int, number: int | None) -> date | None:
    """Return the last day to appeal a §: its own notice goes before that of the minutes."""
    return ends.get((meeting_id, number), ends.get((meeting_id, None)))


def appeal_of(ends: Ends, meeting_id: int, number: int | None, today: date) -> domain.Appeal:
    """Return until when a § can be appealed, in words."""
    last_day = last_day_of(ends, meeting_id, number)
    posted = (meeting_id, number) in ends or (meeting_id, None) in ends
    return domain.appeal(last_day, today, posted=posted, written=ui.day_and_month(last_day))


def announced(rows: Iterable[AwardRow], ends: Ends) -> list[AwardRow]:
    """Return the grants whose notice has gone up before any minutes were published."""
    return [row for row in rows if row.told_alone and (row.meeting_id, row.alone) in ends]


def lines(
    session: Session, today: date, minutes: Sequence[NewestRow], awards: Sequence[AwardRow]
) -> list[DecisionLine]:
    """Return a line for each decision, the latest meeting first and then in the order of the §§."""
    meetings = {one.meeting_id for one in minutes} | {one.meeting_id for one in awards}
    ends = ends_of(session, meetings)
    found = [
        (one.meeting_on, one.meeting_id, paragraph["tal"], line)
        for one in minutes
        for paragraph in one.data["paragrafer"]
        if (line := _published(one, paragraph, awards, ends, today))
    ]
    found += [
        (row.meeting_on, row.meeting_id, row.alone or 0, _granted(row, ends, today))
        for row in announced(awards, ends)
    ]
    found.sort(key=lambda one: (-one[0].toordinal(), -one[1], one[2]))
    return [line for *_, line in found]


def _published(
    minutes: NewestRow,
    paragraph: dict[str, Any],
    awards: Iterable[AwardRow],
    ends: Ends,
    today: date,
) -> DecisionLine | None:
    decided = matters(paragraph)
    if not decided:
        return None
    own = awards_in(minutes.meeting_id, paragraph, awards)
    return DecisionLine(
        when=_when(minutes.meeting_on, paragraph["nummer"], today),
        text=domain.title_of(paragraph["rubrik"], own),
        href=address_of(minutes.meeting_on, paragraph["nummer"]),
        note=domain.note_of(decided, own),
        **appeal_of(ends, minutes.meeting_id, paragraph["tal"], today)._asdict(),
    )


def awards_in(
    meeting_id: int, paragraph: dict[str, Any], rows: Iterable[AwardRow]
) -> list[domain.Award]:
    """Return what a published § made of applications, as far as it tells of them itself."""
    here = (meeting_id, paragraph["nummer"])
    return domain.awards_in(
        paragraph, [row.award for row in rows if (row.meeting_id, row.label) == here]
    )


def _granted(row: AwardRow, ends: Ends, today: date) -> DecisionLine:
    return DecisionLine(
        when=_when(row.meeting_on, row.label, today),
        text=row.award.headline,
        href=address_of(row.meeting_on, row.label),
        note=domain.note_of((), [row.award]),
        **appeal_of(ends, row.meeting_id, row.alone, today)._asdict(),
    )


def _when(day: date, label: str, today: date) -> str:
    """Return "18 dec § 62", with the year when it is another."""
    year = f" {day.year}" if day.year != today.year else ""
    return f"{ui.day_and_month(day)}{year} {label}"


def address_of(day: date, label: str) -> str:
    """Return the address of one decision."""
    return url_for("decisions.show", day=day, place=domain.place_of(label))
