"""The letter that tells the applicant what the board decided."""

from __future__ import annotations

from sqlalchemy.orm import Session

from app.association.register.domain import RecordDirection
from app.association.register.domain.wording import inside
from app.decisions.notice_board import services as notice_board
from app.documents import kinds
from app.documents.files import services as files
from app.funding.applications import documents as application_documents
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import advance, note, put_in_case
from app.funding.rulings import documents as papers
from app.funding.rulings import queries
from app.funding.rulings.models import ApplicationDecision, DecisionLetter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.text.swedish import pluralize

_REFUSED = {DecisionKind.REJECT, DecisionKind.GRANT_IN_PART}


def letter(session: Session, application: Application) -> tuple[ApplicationDecision, Context]:
    """Return the latest decision in effect and its letter: as sent, or as it would be now.

    Raises:
        DomainError: ``agreement.nothing_decided`` before a § has been attested (rule DEC).
    """
    found = queries.effect(session, application.id)
    if found is None:
        raise DomainError("agreement.nothing_decided")
    row, paragraph = found
    sent = queries.letter(session, row.id)
    if sent is not None and sent.file_version.data is not None:
        return row, sent.file_version.data
    last_day = notice_board.find_last_day_to_appeal(session, paragraph.record_id)
    context = papers.letter_context(session, application, row, paragraph, appeal_ends=last_day)
    return row, context


def _gist(context: Context, row: ApplicationDecision) -> str:
    """Return what was decided and why, for those who do not open the document."""
    decided = "\n".join(f"att {clause}" for clause in context["beslut"])
    reasons = queries.ruling_of(row).reasons
    is_quoted = inside(reasons).casefold() in decided.casefold()
    why = "" if is_quoted else f"Skäl\n{reasons}\n\n"
    return f"Beslut\n{decided}\n\n{why}Beslutsmeddelandet är bifogat som Word-dokument."


def send_letter(session: Session, *, actor: Actor, application_id: int) -> DecisionLetter:
    """Freeze the letter, register it as outgoing and mail it to those on the applicant's side.

    What was rejected ends with its letter.

    Raises:
        DomainError: ``agreement.nothing_decided``; ``agreement.letter_sent`` the second time.
    """
    application = application_queries.application(session, application_id)
    row, context = letter(session, application)
    if queries.letter(session, row.id) is not None:
        raise DomainError("agreement.letter_sent")
    file = files.render_and_store(
        session,
        kinds.BESLUTSMEDDELANDE,
        context,
        actor=actor,
        filename=application_documents.board_filename(context),
        title=f"Beslutsmeddelande, {application.name}",
    )
    people = notifications.recipients(session, application)
    text = (
        f"{context['inledning']} Beslutet fattades {context['beslutet']}.\n\n"
        f"Ärende {context['dnr']}: {notifications.link_to(application)}"
    )
    appeal = context["overklagande"] if row.kind in _REFUSED else ""  # rule A5
    count = notifications.mail(
        session,
        application,
        f"Beslut om er ansökan {application.title}",
        text,
        to=people,
        file=file,
        attached=_gist(context, row),
        last=appeal and f"Så överklagar man\n{appeal}",
    )
    made = DecisionLetter(
        decision_id=row.id,
        file_version_id=file.id,
        sent_at=clock.now(),
        sent_to=", ".join(dict.fromkeys(one.email for one in people if one.email)),
    )
    session.add(made)
    content = f"Beslutsmeddelande, {context['beslutet']}"
    put_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    verb = "skickade" if settings().smtp_host else "registrerade"
    sentence = (
        f"{verb} beslutsmeddelandet till {pluralize(count, 'en person', 'personer')}"
        if count
        else "registrerade beslutsmeddelandet, som skickas på papper"
    )
    note(session, actor, application, "letter_sent", sentence)
    if row.kind is DecisionKind.REJECT and application.state is ApplicationState.DECIDED:
        sentence = "avslutade ärendet sedan avslaget har meddelats"
        advance(session, actor, application, ApplicationEvent.CLOSE, sentence)
    return made
