"""Finds when confidential text could be read on the web: in minutes, the lists of grants or the register."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.models import Setting
from app.association.register.models import Case, Record
from app.decisions.public_minutes.domain.findings import MASK
from app.decisions.public_minutes.models import PublishedVersion
from app.funding.applications.models import Application
from app.kernel.core import clock
from app.kernel.database import secrecy
from app.kernel.database.secrecy import Ground
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.records.exposure.domain import Period
from app.records.exposure.models import ListedApplication


@dataclass(frozen=True, slots=True)
class Showing:
    """A §'s appearance in one published version of the minutes."""

    version: PublishedVersion
    grounds: frozenset[Ground]  # on which that version is secret
    is_wholly_masked: bool
    has_masks: bool


def list_showings(session: Session, paragraph: Paragraph | None) -> list[Showing]:
    if paragraph is None:
        return []
    grounds = secrecy.map_grounds(session, PublishedVersion)
    versions = select(PublishedVersion).join(MinutesVersion).where(MinutesVersion.meeting_id == paragraph.meeting_id)
    showings = []
    for version in session.scalars(versions.order_by(PublishedVersion.id)):
        version_grounds = frozenset(grounds.get(version.id, ()))
        for text in version.data["paragrafer"]:  # the published §§, each with its number (tal) and heading (rubrik)
            if text["tal"] == paragraph.number:
                is_wholly_masked = bool(MASK.fullmatch(text["rubrik"]))  # its heading is nothing but a mask
                has_masks = bool(MASK.search(json.dumps(text, ensure_ascii=False)))
                showings.append(Showing(version, version_grounds, is_wholly_masked, has_masks))
    return showings


def get_period(version: PublishedVersion, today: date) -> Period:
    """Return when a confidential version was on the web. It is hidden from today at the latest."""
    unpublished_on = clock.local_date(version.unpublished_at) if version.unpublished_at else today
    return Period(clock.local_date(version.published_at), min(unpublished_on, version.unpublish_on or today))


def list_secret_listed_grounds(session: Session) -> dict[int, set[Ground]]:
    """Map decision record ids to grounds, for the confidential applications that release 1.0.0 listed publicly.

    That release hid an application from the public lists of grants only if the mark was on its case. One that is
    confidential on other grounds was therefore shown, if it is among the ``ListedApplication`` rows.
    """
    grounds = secrecy.map_grounds(session, Application)
    statement = (
        select(Application.decision_record_id, Application.id)
        .join(ListedApplication, ListedApplication.application_id == Application.id)
        .where(Application.id.in_(grounds))
    )
    return {
        record_id: set(grounds[application_id])
        for record_id, application_id in session.execute(statement)
        if record_id and all(ground.table != Case.__tablename__ for ground in grounds[application_id])
    }


def get_listing_period(session: Session, record_id: int, showings: Sequence[Showing], today: date) -> Period:
    """Return when a decision was listed: from the last signature until its § was published as masked."""
    signed_on = clock.local_date(session.get_one(Record, record_id).registered_at)
    masked_days = (clock.local_date(showing.version.published_at) for showing in showings if showing.is_wholly_masked)
    return Period(signed_on, min(masked_days, default=today))


def list_public_records(session: Session) -> Sequence[Record]:
    return session.scalars(select(Record).filter_by(is_public=True, erased_at=None).order_by(Record.id)).all()


def find_register_opening(session: Session) -> date | None:
    """Return the day when the register was put on the web, if it is there."""
    setting = session.get(Setting, "register_on_web")
    return clock.local_date(setting.changed_at) if setting and setting.value else None
