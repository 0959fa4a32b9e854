"""The machine's actions that put minutes on the web and take them off."""

from app.decisions.public_minutes import services as public_minutes
from tests.integration.decisions.matters.actions.registry import WRITERS, action, meetings_in
from tests.integration.decisions.matters.actions.writing import post_as_writer
from tests.integration.decisions.matters.checks import YEAR
from tests.integration.decisions.matters.model import BrokenInvariant


@action(3, meetings_in("attested", where=lambda meeting: not meeting.is_public))
def open_previews(office, meeting):
    address = f"/sammantraden/{office.get_meeting(meeting).day.slug}/publicering/forhandsgranska"
    if public_minutes.load_masking_review(office.session, meeting.id).left:
        return  # the page has no button until every finding is decided
    for writer in WRITERS:
        form = office.get_writer(writer).get(address.removesuffix("/forhandsgranska")).form(address)
        office.previews[writer] = (meeting, meeting.withdrawals, address, form)


def _list_publishers(office):
    return [writer for writer, preview in office.previews.items() if not preview[0].is_public]


@action(15, _list_publishers)
def publish(office, writer):
    meeting, withdrawals, address, form = office.previews.pop(writer)
    post_as_writer(office, writer, address, form)
    slug = office.get_meeting(meeting).day.slug
    meeting.is_public = office.visitor.get(f"/protokoll/{YEAR}/{slug}").status_code == 200
    if meeting.is_public and withdrawals != meeting.withdrawals:
        raise BrokenInvariant([("I10", "published from a page older than the withdrawal")])
    office.counts["published"] += meeting.is_public


@action(8, meetings_in("attested", where=lambda meeting: meeting.is_public))
def withdraw_minutes(office, meeting):
    public_minutes.unpublish_meeting(office.session, actor=office.actor, meeting_id=meeting.id, reason="Fel")
    meeting.is_public, meeting.withdrawals = False, meeting.withdrawals + 1
