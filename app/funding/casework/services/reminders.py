"""What applicants and preparatory groups still owe, with their reminder e-mails."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.services import Awaited, ReminderEmail
from app.funding.applications import notifications, queries, services
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Application, CompletionRequest
from app.funding.applications.notifications import build_application_path, build_application_url
from app.funding.applying.services.completions import build_email_content
from app.funding.casework.queries import reminders
from app.funding.preparation.queries.summonses import find_summons
from app.funding.preparation.services.opinions import opinion_requests
from app.kernel.core import clock
from app.kernel.mail.templates import Email, render_email
from app.kernel.text.swedish import join_words

if TYPE_CHECKING:
    from app.funding.agreements.models import Agreement


_DRAFT_DAYS = (-7, -2)
_AGREEMENT_DAYS = (0, 14)


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the outstanding completions, opinions, drafts and signatures to remind about."""
    return [
        *_iter_awaited_completions(session),
        *_iter_awaited_opinions(session),
        *_iter_awaited_drafts(session, today),
        *_iter_awaited_signatures(session),
    ]


def _get_display_name(application: Application) -> str:
    return application.name or "utan namn"


def _build_reminder(
    session: Session, application: Application, email: Email, *, recipients: Iterable[tuple[str, str]] | None = None
) -> ReminderEmail:
    """Build a reminder e-mail, masking personnummer since nobody reviews it before sending."""
    if recipients is None:
        recipients = (
            (recipient.name, recipient.email) for recipient in notifications.list_recipients(session, application)
        )
    text = services.mask_personal_numbers(session, email.text, place=notifications.get_screening_place(application))
    return ReminderEmail(list(recipients), replace(email, text=text))


def _iter_awaited_completions(session: Session) -> Iterator[Awaited]:
    for completion in reminders.list_open_completion_requests(session):
        yield Awaited(
            subject=completion,
            filed_under=completion.application,
            title=_get_display_name(completion.application),
            thing="kompletteringen",
            who=completion.application.organisation,
            since=clock.local_date(completion.sent_at),
            due_on=completion.due_on,
            place=build_application_path(completion.application, f"/komplettering/{completion.number}"),
            build_email=partial(_build_completion_reminder, session, completion),
        )


def _build_completion_reminder(session: Session, completion: CompletionRequest, today: date) -> ReminderEmail:
    application = completion.application
    email = render_email(
        "funding/casework/email/completion_reminder.txt",
        name=_get_display_name(application),
        request=build_email_content(completion),
        is_late=today > completion.due_on,
    )
    return _build_reminder(session, application, email)


def _iter_awaited_opinions(session: Session) -> Iterator[Awaited]:
    """Yield a meeting's rounds as one, when they have a deadline, missing opinions and no position (rule PREP)."""
    for batch in opinion_requests.list_batches(session):
        for due_on in sorted({round_.by_when for round_ in batch.rounds if round_.by_when}):
            due_rounds = [round_ for round_ in batch.rounds if round_.by_when == due_on]
            missing = [
                (round_, opinion)
                for round_ in due_rounds
                for opinion in round_.opinions
                if opinion.state is OpinionState.OPEN and round_.position is None
            ]
            if not missing:
                continue
            waiting = replace(batch, rounds=list(dict.fromkeys(round_ for round_, _ in missing)))
            meeting = batch.first.meeting
            summons = find_summons(session, meeting.id) if meeting and meeting.calendar_sequence else None
            asked_at = max(due_rounds[-1].assigned_at, summons.sent_at) if summons else due_rounds[-1].assigned_at
            yield Awaited(
                subject=due_rounds[0],  # answered or not, so that an answer does not restart the reminders
                title=join_words(_get_display_name(round_.application) for round_ in waiting.rounds),
                thing="yttrandena" if len(waiting.rounds) > 1 else "yttrandet",
                who=", ".join(dict.fromkeys(opinion.organisation for _, opinion in missing)),
                since=clock.local_date(asked_at),
                due_on=due_on,
                place=build_application_path(waiting.first.application, "/beredning"),
                build_email=partial(_build_opinion_reminder, session, waiting, due_on),
            )


def _build_opinion_reminder(
    session: Session, batch: opinion_requests.Batch, due_on: date, today: date
) -> ReminderEmail:
    """Build the reminder to members who have not answered, each with her own list and link."""
    email = render_email(
        "funding/casework/email/opinion_reminder.txt",
        names=[_get_display_name(round_.application) for round_ in batch.rounds],
        group=batch.first.group,
        due_on=due_on,
        is_late=today > due_on,
    )
    addressees = opinion_requests.list_addressees(session, batch)
    people = [(addressee.seat.name, addressee.seat.email) for addressee in addressees]
    return replace(
        _build_reminder(session, batch.first.application, email, recipients=people),
        issue_personal=lambda: {
            a.seat.email.lower(): opinion_requests.build_personal_part(session, batch, a) for a in addressees
        },
    )


def _iter_awaited_drafts(session: Session, today: date) -> Iterator[Awaited]:
    for draft, last_day in reminders.list_closing_drafts(session, today):
        yield Awaited(
            subject=draft,
            title=_get_display_name(draft),
            thing="att skicka in ansökan",
            who=draft.organisation or "Den sökande",
            since=clock.local_date(draft.created_at),
            due_on=last_day,
            days=_DRAFT_DAYS,
            build_email=partial(_build_draft_reminder, session, draft, last_day),
        )


def _build_draft_reminder(session: Session, draft: Application, last_day: date, _today: date) -> ReminderEmail:
    email = render_email(
        "funding/casework/email/draft_reminder.txt",
        name=_get_display_name(draft),
        last_day=last_day,
        link=build_application_url(draft),
    )
    writers = [
        (collaborator.person.name, collaborator.person.email or "")
        for collaborator in queries.list_collaborators(session, draft.id)
        if collaborator.part in {WriterPart.SUBMIT, WriterPart.WRITE}
    ]
    return _build_reminder(session, draft, email, recipients=writers)


def _iter_awaited_signatures(session: Session) -> Iterator[Awaited]:
    """Yield the agreements that the owner must sign before the initiative begins (rule AGR)."""
    for agreement, offered_on, due_on in reminders.list_unsigned_agreements(session):
        yield Awaited(
            subject=agreement,
            filed_under=agreement.application,
            title=_get_display_name(agreement.application),
            thing="att underteckna överenskommelsen",
            who=agreement.application.organisation,
            since=offered_on,
            due_on=due_on,
            days=_AGREEMENT_DAYS,
            place=build_application_path(agreement.application, "/overenskommelse"),
            build_email=partial(_build_agreement_reminder, session, agreement, offered_on),
        )


def _build_agreement_reminder(session: Session, agreement: Agreement, offered_on: date, _today: date) -> ReminderEmail:
    application, file = agreement.application, agreement.file_version
    attachments = notifications.screen_attachment(session, application, file) if file and not file.is_erased else []
    email = render_email(
        "funding/casework/email/agreement_reminder.txt",
        name=_get_display_name(application),
        offered_on=offered_on,
        link=build_application_url(application, "/overenskommelse/las"),
        attachments=attachments,
    )
    return replace(_build_reminder(session, application, email), attachments=attachments)
