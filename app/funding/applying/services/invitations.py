"""Inviting a colleague to an application. Nothing is created until the invitation is accepted."""

import secrets
from functools import partial

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts import services as people
from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.domain.names import normalize_email
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind, replace_token
from app.funding.applications import queries as application_queries
from app.funding.applications import services as applications
from app.funding.applications.domain.access import PART_WORDS
from app.funding.applications.services import Colleague, record_audit
from app.funding.applying import queries
from app.funding.applying.domain import invitations as rules
from app.funding.applying.domain.invitations import InvitationState
from app.funding.applying.models import ColleagueInvitation
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.settings import absolute_url
from app.kernel.database import db
from app.kernel.mail import outbox
from app.kernel.mail.templates import queue_rendered, render_email

PATH = "/svara/medverka"  # the proxy does not log /svara/ (docs/operations/security.md)
_TOKEN_BYTES = 32  # the length that the outbox recognises and encrypts

# Goes to any address, so it holds nothing that an applicant has typed.


def invite(session: Session, *, actor: Actor, application_id: int, colleague: Colleague) -> ColleagueInvitation:
    """Create an invitation, and e-mail it unless to the office or a closed login.

    The inviter sees the same result whoever owns the address, unless they are already a
    collaborator.

    Raises:
        DomainError: a limit is reached; on ``email`` when it is empty or invited already.
    """
    application = application_queries.get_application_for_update(session, application_id)
    email = normalize_email(colleague.email)
    _validate_new_invitation(session, actor, application_id, email)
    token = secrets.token_urlsafe(_TOKEN_BYTES)
    invitation = ColleagueInvitation(
        application_id=application_id,
        given_name=colleague.given_name.strip(),
        family_name=colleague.family_name.strip(),
        email=email,
        part=colleague.part,
        token_hash=hash_token(token),
        invited_by_id=actor.person_id,
        created_at=clock.now(),
    )
    session.add(invitation)
    session.flush()
    log_text = f"bjöd in en kollega: {PART_WORDS[colleague.part].lower()}"
    record_audit(session, actor, application, "invite_colleague", log_text)
    user = accounts.find_user_by_email(session, email)
    if not (user and user.closed_at) and not applications.is_office_address(session, email):
        _send_invitation(session, invitation, token)
    return invitation


def _validate_new_invitation(session: Session, actor: Actor, application_id: int, email: str) -> None:
    """Refuse an empty, collaborating or already invited address, or a reached limit."""
    if not email:
        raise DomainError("application.collaborator_email_missing", field="email")
    for collaborator in application_queries.list_collaborators(session, application_id):
        if normalize_email(collaborator.person.email) == email:
            name = collaborator.person.name
            raise DomainError("application.already_collaborator", field="email", name=name)
    invitations = queries.list_invitations(session, application_id)
    waiting = [row.email for row in invitations if row.state is InvitationState.WAITING]
    if email in waiting:
        raise DomainError("invitation.already_waiting", field="email")
    inviters = queries.list_recent_inviters(session)
    rules.require_within_limits(
        waiting=len(waiting),
        by_login=inviters.count(actor.person_id),
        by_everybody=len(inviters),
        is_office=is_office(actor, None),
    )


def _send_invitation(session: Session, invitation: ColleagueInvitation, token: str) -> None:
    association = accounts.get_sender_name(session)
    email = render_email(
        "funding/applying/email/colleague_invitation.txt",
        association=association,
        inviter=invitation.invited_by,
        link=absolute_url(f"{PATH}/{token}"),
        last_day=clock.local_date(invitation.created_at + rules.LIFETIME),
    )
    queue_rendered(
        session,
        email,
        sender=association,
        address=invitation.email,
        subject_type=ColleagueInvitation.__tablename__,
        subject_id=invitation.id,
    )


def withdraw_invitation(session: Session, *, actor: Actor, application_id: int, invitation_id: int) -> None:
    """Withdraw and log a waiting invitation; do nothing if it is no longer waiting."""
    invitation = session.get(ColleagueInvitation, invitation_id, with_for_update=True)
    if invitation is None or invitation.application_id != application_id:
        raise NotFound
    if invitation.state is InvitationState.WAITING:
        invitation.state = InvitationState.WITHDRAWN
        record_audit(session, actor, invitation.application, "withdraw_invitation", "återkallade en inbjudan")


def get_open_invitation(session: Session, token: str) -> ColleagueInvitation:
    """Return the open invitation for a token; ``invitation.unusable`` does not say why not."""
    invitation = queries.find_open_invitation(session, hash_token(token))
    if invitation is None:
        raise DomainError("invitation.unusable")
    return invitation


def decline_invitation(session: Session, *, token: str) -> None:
    get_open_invitation(session, token).state = InvitationState.DECLINED


def accept_invitation(session: Session, *, actor: Actor, invitation: ColleagueInvitation) -> None:
    """Join the application as the signed-in owner of the invited address.

    Raises:
        DomainError: ``invitation.other_login``, ``invitation.office``.
    """
    user = accounts.find_user_by_email(session, invitation.email)
    if user is None or user.id != actor.user_id:
        raise DomainError("invitation.other_login")
    if applications.is_office_address(session, invitation.email):
        raise DomainError("invitation.office")
    invitation.state = InvitationState.ACCEPTED
    application = application_queries.get_application_for_update(session, invitation.application_id)
    if actor.person_id not in application_queries.get_collaborator_ids(session, application.id):
        applications.ensure_applicant_seat(session, actor, actor.person_id)
        applications.add_collaborator(session, actor, application, user.person, invitation.part)


def accept_signed_in(session: Session, *, actor: Actor, token: str) -> None:
    accept_invitation(session, actor=actor, invitation=get_open_invitation(session, token))


def accept_with_new_login(session: Session, *, token: str, given_name: str, family_name: str) -> str:
    """Create the login and join the application; return the link where a password is chosen.

    Raises:
        DomainError: as ``accept_invitation`` and ``find_or_create_colleague``.
    """
    invitation = get_open_invitation(session, token)
    colleague = Colleague(given_name, family_name, invitation.email)
    person = applications.find_or_create_colleague(session, None, colleague, self_service=True)
    if person.user is not None and person.user.is_activated:
        raise DomainError("invitation.other_login")  # the link never replaces a password
    link = people.invite(session, actor=None, person_id=person.id, email=invitation.email)
    user = db.require(accounts.find_user_by_email(session, invitation.email))
    accept_invitation(session, actor=Actor(user.id, person.id, person.name), invitation=invitation)
    return link


def delete_old_invitations(session: Session) -> None:
    """Delete old invitations and their e-mails: they hold outsiders' names and addresses."""
    is_old = ColleagueInvitation.created_at < clock.now() - rules.RETENTION
    session.execute(delete(ColleagueInvitation).where(is_old))
    outbox.delete_orphans(
        session, subject_type=ColleagueInvitation.__tablename__, existing_ids=select(ColleagueInvitation.id)
    )


def list_link_kinds() -> list[LinkKind]:
    return [
        LinkKind(
            LinkShape(f"{PATH}/<token>"),
            "för att medverka i en ansökan",
            _find_invitee,
            _find_joined_page,
            advice="Annars kan den som bjöd in dig göra det igen.",
        )
    ]


def _find_invitee(session: Session, token: str) -> Holder | None:
    invitation = queries.find_open_invitation(session, hash_token(token))
    return Holder("", invitation.email, invitation, partial(replace_token, PATH, invitation)) if invitation else None


def _find_joined_page(session: Session, token: str, _actor: Actor | None) -> str:
    application_id = queries.find_joined_application_id(session, hash_token(token))
    return f"/ansokningar/{application_id}" if application_id else ""
