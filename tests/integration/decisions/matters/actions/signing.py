"""The machine's actions that lock, sign and correct minutes."""

from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import immediately
from tests.factories.decisions import countersign_correction, propose_correction
from tests.integration.decisions.matters import model
from tests.integration.decisions.matters.actions.deciding import confirm
from tests.integration.decisions.matters.actions.registry import (
    PERCENTS,
    WRITING,
    action,
    meetings_in,
    open_paragraphs,
    paragraphs,
)
from tests.integration.decisions.matters.model import BrokenInvariant, Grant


@action(14, meetings_in(*WRITING, where=lambda meeting: not meeting.is_blocked))
def lock(office, meeting):
    meeting.is_blocked = True
    minutes_lock.freeze_minutes(office.session, without_unsaved=True, **office.about_meeting(meeting))
    meeting.is_blocked = False
    _check_reconsidered(office, [p for p in office.paragraphs if p.meeting is meeting and not p.at_once])


def _check_reconsidered(office, locked):
    if any(model.is_overturned_by_fall(office.paragraphs, paragraph) for paragraph in locked):
        raise BrokenInvariant([("I18", "a proposal fell, and the § changes the earlier decision")])


@action(4, meetings_in("frozen"))
def unlock(office, meeting):
    minutes_lock.unlock_minutes(office.session, reason="Ett skrivfel", **office.about_meeting(meeting))


def _sign(office, meeting, paragraph_id=None):
    version = minutes.find_current_version(office.session, meeting.id, paragraph_id)
    try:
        for person_id in meeting.signers:
            immediately.sign(office.session, version, office.users[person_id])
    except DomainError as error:
        raise AssertionError("what is locked cannot be signed") from error


@action(40, meetings_in("frozen"))
def sign(office, meeting):
    _sign(office, meeting)


@action(5, open_paragraphs())
def lock_at_once(office, paragraph):
    minutes_lock.declare_immediate(office.session, **office.about_paragraph(paragraph))
    confirm(office, paragraph)
    paragraph.meeting.is_blocked = True
    minutes_lock.freeze_immediate(office.session, **office.about_paragraph(paragraph))
    paragraph.at_once, paragraph.meeting.is_blocked = "locked", False
    _check_reconsidered(office, [paragraph])


@action(8, paragraphs(lambda paragraph: paragraph.at_once == "locked"))
def unlock_at_once(office, paragraph):
    minutes_lock.unlock_immediate(office.session, reason="Ett skrivfel", **office.about_paragraph(paragraph))
    paragraph.at_once = ""


@action(40, paragraphs(lambda paragraph: paragraph.at_once == "locked"))
def sign_at_once(office, paragraph):
    _sign(office, paragraph.meeting, paragraph.id)
    paragraph.at_once = "signed"


@action(9, paragraphs(lambda p: p.is_signed and isinstance(p.verdict, Grant)), percent=PERCENTS)
def correct(office, paragraph, percent):
    grant, ruling = office.build_ruling(paragraph.case, percent)
    where = (office.get_meeting(paragraph.meeting), office.session.get_one(Paragraph, paragraph.id).number)
    sha256 = propose_correction(office.session, office.world, *where, ruling)
    before = paragraph.corrected or paragraph.verdict
    if not paragraph.case.is_budget and office.get_application(paragraph.case).granted_ore != before.total:
        raise BrokenInvariant([("I11", f"one person changed {before} to {grant}")])
    countersign_correction(office.session, office.world, *where, sha256)
    if not paragraph.may_be_corrected_to(grant):
        raise BrokenInvariant([("I11", f"a rättelse changed {paragraph.verdict} to {grant}")])
    paragraph.corrected = grant
