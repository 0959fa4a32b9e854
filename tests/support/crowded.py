"""The demonstration's association with everything under way at once, for the tests that visit every page (ADR 88)."""

import tomllib
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app import create_app
from app.decisions.extracts import queries as extracts_queries
from app.decisions.extracts import services as extracts
from app.decisions.extracts.domain import DeliveryMethod
from app.devtools.demo import frozen_on, group_meetings, loading, people
from app.devtools.demo.afterwards import get_last_attestation_day, get_paragraph
from app.devtools.demo.plans import ITEMS, read_meetings
from app.devtools.demo.play import Player
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.database import db
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import freezing

_SEED = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
MEETINGS = read_meetings(_SEED)
# What each recipient of the plan of meetings gets; the one who is not named here still waits.
_SENT: dict[str, tuple[DeliveryMethod, str]] = {
    "Norsjö kommun": (DeliveryMethod.MAIL, "osten@klubba.example"),
    "Region Västerbotten": (DeliveryMethod.MAIL, "karin@klubba.example"),
    "Förbundets revisorer": (DeliveryMethod.LETTER, "Förbundets revisorer, Skellefteå kommun, 931 85 Skellefteå"),
    "Samverkansteamet i Norsjö": (DeliveryMethod.LETTER, "Samverkansteamet, Storgatan 67, 935 81 Norsjö"),
}
_POSTED = "Förbundets revisorer"


def load(session: Session, *, summons_groups: bool = False) -> None:
    player = Player(people.load_association(session))
    parts: list[loading.Part] = [
        *loading.list_meeting_parts(player, MEETINGS),
        partial(_send_extracts, player),
        partial(_attest_immediately, player),
        *loading.list_office_parts(player, consulted_on=player.today - timedelta(days=16)),
    ]
    if summons_groups:
        parts.append(partial(group_meetings.play_group_meetings, player.cast, player.today))
    loading.play_parts(player, parts)


def _send_extracts(player: Player) -> None:
    """Send extracts of the meeting plan by e-mail and post; one letter stays unposted."""
    session = player.session
    meeting = session.scalars(select(Meeting).filter_by(state=MeetingState.ATTESTED)).one()
    numbers = [
        row.number
        for row in minutes.list_paragraphs(session, meeting.id)
        if row.number is not None and row.heading == _SEED["items"]["meeting_plan"]["heading"]
    ]
    with frozen_on(get_last_attestation_day(player, meeting), 13):
        extracts.send_extracts(
            **player.cast.office,
            meeting_id=meeting.id,
            numbers=numbers,
            choices=[
                extracts.Choice((line.id,), *_SENT[line.name])
                for line in extracts_queries.list_recipients(session, meeting.id)
                if line.name in _SENT
            ],
        )
        player.mark_emails_sent()
        for line in extracts_queries.list_recipients(session, meeting.id):
            if line.name == _POSTED and line.dispatch_id is not None:
                extracts.register_posted(
                    **player.cast.office, meeting_id=meeting.id, dispatch_id=line.dispatch_id, posted_on=clock.today()
                )


def _attest_immediately(player: Player) -> None:
    """Let the decision that an applicant waits for be signed at once, posted and sent by itself."""
    session = player.session
    meeting, paragraph = get_paragraph(
        session,
        Paragraph.heading == f"Ansökan om medfinansiering, {ITEMS['vaxtplats'].heading}",
        MeetingState.MINUTES_DRAFTING,
    )
    with frozen_on(meeting.held_on, 14):
        paragraph_args: dict[str, Any] = {**player.cast.on(meeting), "paragraph_id": paragraph.id}
        freezing.declare_immediate(**paragraph_args)
        version = freezing.freeze_immediate(**paragraph_args)
        for signer in version.signers:
            player.sign(version, signer.person_id)
    with frozen_on(meeting.held_on + timedelta(days=1)):
        player.post(meeting, paragraph.id)
        letters.send_letter(**player.cast.about(player.desk.made["vaxtplats"]))
        player.mark_emails_sent()


if __name__ == "__main__":  # what a release stores
    with create_app().app_context(), db.new_transaction() as writing:
        load(writing, summons_groups=True)
