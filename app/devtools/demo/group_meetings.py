"""The groups' meetings in the demonstration: LSG's past one with notes and its summoned one, and today's."""

from collections.abc import Iterable
from datetime import date, time, timedelta

from sqlalchemy import select

from app.devtools import seed_people
from app.devtools.demo import frozen_on
from app.devtools.demo.people import Cast
from app.devtools.demo.plans import OFFICE_ROOM
from app.devtools.seed_files import one_page_pdf
from app.funding.applications.models import GroupMeeting
from app.funding.preparation.domain import Occasion
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.services.group_meeting import meetings, send_summons, summons_content
from app.kernel.core.days import working_day_on_or_before

_OCCASION = Occasion(time(9), time(11, 30), OFFICE_ROOM, "https://mote.klubba.example/lsg")
_AFTER_THE_BOARD = Occasion(time(15, 30), time(17), OFFICE_ROOM, "")
_NOTES = {
    "Kön till samverkansteamen": "Väntetiden har gått ned från nio veckor till sex. Gruppen följer upp den nästa gång.",
    "Kunskapsdag om unga": "Alla parter vill skicka handläggare. Förbundschefen tar förslaget till styrelsen.",
}
_NEXT_POINTS = ("Kön till samverkansteamen", "Nytt från parterna")


def play_group_meetings(cast: Cast, today: date) -> None:
    """Hold a meeting four weeks back and send its notes, then summon the next one, which is already planned."""
    body_id = cast.groups["lsg"].id
    held_on = working_day_on_or_before(today - timedelta(days=27))
    with frozen_on(held_on - timedelta(days=7)):
        past = meetings.create_meeting(**cast.office, body_id=body_id, held_on=held_on)
        _summon(cast, past, _NOTES)
    with frozen_on(held_on, 13):
        meetings.save_meeting(
            **cast.office,
            meeting_id=past.id,
            version=past.version_id,
            place=past.place,
            present="\n".join(cast.people[seed.key].name for seed in seed_people.LSG),
            notes={point: _NOTES[point.heading] for point in summons_queries.list_points(cast.session, past.id)},
        )
        send_summons.send_notes(**cast.office, meeting_id=past.id)
    coming = select(GroupMeeting).where(GroupMeeting.body_id == body_id, GroupMeeting.held_on > today)
    with frozen_on(working_day_on_or_before(today - timedelta(days=3))):
        _summon(cast, cast.session.scalars(coming).one(), _NEXT_POINTS)


def plan_todays_meeting(cast: Cast, today: date) -> None:
    todays = select(GroupMeeting).filter_by(held_on=today, body=cast.groups["development"])
    meeting = cast.session.scalars(todays).one()
    with frozen_on(today - timedelta(days=14)):
        summons_content.save_plan(
            **cast.office, meeting=meeting, version=meeting.version_id, occasion=_AFTER_THE_BOARD, headings={}
        )


def _summon(cast: Cast, meeting: GroupMeeting, headings: Iterable[str]) -> None:
    summons_content.save_plan(
        **cast.office, meeting=meeting, version=meeting.version_id, occasion=_OCCASION, headings={}
    )
    summons_content.add_points(**cast.office, meeting=meeting, headings=headings)
    point = summons_queries.list_points(cast.session, meeting.id)[0]
    summons_content.add_file(**cast.office, point=point, filename="Väntetider.pdf", content=one_page_pdf("Väntetider"))
    send_summons.send_summons(**cast.office, meeting_id=meeting.id)
