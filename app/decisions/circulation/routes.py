"""The rows that send the signed minutes, on the page after the meeting."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import check_before_send
from app.decisions.after_meeting.domain import Action, Row, Topic, Wanted, describe_mail
from app.decisions.circulation import domain, queries, services
from app.decisions.circulation.domain import Audience, Delivery, Recipient
from app.decisions.circulation.services import SignedMinutes
from app.kernel.core.actor import Actor
from app.kernel.database import edit_conflicts
from app.kernel.http import ui
from app.kernel.mail import outbox
from app.kernel.mail.statuses import explain_word_files
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda.domain.meeting.states import MeetingState

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_HOW = {
    Delivery.ATTACHED: "",
    Delivery.AFTER_LOGIN: " Det innehåller känsliga uppgifter och bifogas inte, utan läses efter inloggning."
    " Den som saknar konto får en länk för att välja ett lösenord.",
    Delivery.PUBLISHED: " De får en länk till det publicerade, maskade protokollet.",
}


def list_rows(session: Session, meeting: Meeting, actor: Actor, wanted: Wanted) -> Iterator[Row]:
    if not wanted.has_topic(Topic.MINUTES):
        return
    minutes = services.find_signed_minutes(session, meeting) if actor.may(domain.CIRCULATE_MINUTES, meeting) else None
    if minutes is None:
        return
    messages = queries.list_messages(session, minutes.circulations)
    for audience in minutes.recipients:
        unsent = minutes.list_unsent(audience)
        reachable = [recipient for recipient in unsent if recipient.email]
        on_paper = _describe_paper_copies(session, minutes, audience)
        if reachable:
            yield _build_unsent_row(session, actor, minutes, audience, reachable, on_paper)
        sent = [circulation for circulation in minutes.circulations if circulation.audience is audience]
        if sent:
            sent_ids = {circulation.id for circulation in sent}
            own_messages = [message for message in messages if message.subject_id in sent_ids]
            statuses = [outbox.get_status(message) for message in own_messages]
            mark, word, is_done = describe_mail(statuses)
            remarks = f"{on_paper} {explain_word_files(statuses)}".rstrip()
            count = pluralize(len(own_messages), "en mottagare", "mottagare") if own_messages else ""
            yield Row(
                f"minutes-{audience}{'-sent' if reachable else ''}",
                Topic.MINUTES,
                _build_title(minutes, audience),
                note=f"{ui.date_and_time(sent[-1].sent_at)}: {count}".removesuffix(": ") + (remarks and f".{remarks}"),
                state=word,
                mark=mark,
                is_done=is_done,
                actions=() if is_done else [Action("Visa e-post som inte kom fram", url_for("letters.index"))],
            )
    if meeting.state is not MeetingState.FINAL:
        yield from _list_unreachable_members(minutes)


def _build_title(minutes: SignedMinutes, audience: Audience) -> str:
    return f"Protokollet till {minutes.name_audience(audience)}"


def _describe_paper_copies(session: Session, minutes: SignedMinutes, audience: Audience) -> str:
    """Name the people to whom the e-mail does not give the minutes."""
    people = {row.person_id: row for row in minutes.recipients[audience] if row.person_id}
    note = ""
    if names := [row.name for row in people.values() if not row.email]:
        note += f" {join_words(names)} saknar e-postadress och behöver få det på papper."
    if minutes.get_delivery(audience) is Delivery.AFTER_LOGIN and (
        locked_out := check_before_send(session, people, with_entry_links=True).locked_out
    ):
        note += f" {join_words(locked_out)} kan inte logga in och behöver få det på papper."
    return note


def _build_unsent_row(
    session: Session,
    actor: Actor,
    minutes: SignedMinutes,
    audience: Audience,
    recipients: Sequence[Recipient],
    on_paper: str,
) -> Row:
    meeting, delivery = minutes.meeting, minutes.get_delivery(audience)
    key, title = f"minutes-{audience}", _build_title(minutes, audience)
    if is_correction := minutes.has_sent_uncorrected(audience):
        title = f"Det rättade protokollet till {minutes.name_audience(audience)}"
    if obstacle := minutes.get_obstacle(audience):
        return Row(key, Topic.MINUTES, title, domain.SENTENCES[obstacle], "Inte skickat")
    names = (f"{row.name} ({row.email})" if row.member_id else row.name for row in recipients)
    note = f"Till {join_words(names)}.{_HOW[delivery]}{on_paper}"
    return Row(
        key,
        Topic.MINUTES,
        title,
        note,
        actions=[Action("Läs protokollet", url_for("minutes.read", day=meeting.day))],
        run=lambda _: services.send_minutes(session, actor=actor, meeting_id=meeting.id, audience=audience),
        version=edit_conflicts.content_version([recipients, delivery, len(minutes.corrections)]),
        # Old minutes have probably gone another way.
        is_ticked=is_correction or meeting.state is not MeetingState.FINAL,
    )


def _list_unreachable_members(minutes: SignedMinutes) -> Iterator[Row]:
    members = [member for member in minutes.list_unsent(Audience.MEMBERS) if not member.email]
    if members:
        yield Row(
            "minutes-no-address",
            Topic.MINUTES,
            f"Protokollet till {join_words(member.name for member in members)}",
            "E-postadress saknas.",
            "Inte skickat",
            actions=[Action("Ange medlemmarnas adresser", url_for("association.member_addresses"))],
        )
