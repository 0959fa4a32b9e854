"""What is written to the board and about its decision: the brief, and the letters."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.applications import domain, notifications, queries
from app.applications.documents import Context
from app.applications.documents import board as papers
from app.applications.domain import ApplicationEvent, ApplicationState, DecisionKind, calls
from app.applications.domain.granting import GRANTING, Ruling, clauses, in_full, inside
from app.applications.models import Application, ApplicationDecision, DecisionLetter
from app.applications.queries import deciding, preparing
from app.applications.queries import frame as frame_queries
from app.applications.services import advance, note, put_in_case
from app.documents import kinds
from app.documents import services as documents
from app.kernel import clock
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.words import counted
from app.registry import services as registry
from app.registry.domain import RecordDirection

if TYPE_CHECKING:
    from app.documents.models import FileVersion

_REFUSED = {DecisionKind.REJECT, DecisionKind.GRANT_IN_PART}


def official_letter(session: Session, application: Application) -> Context:
    """Return the office's letter to the board as it stands now; nothing is kept.

    Raises:
        DomainError: ``application.no_proposal``.
    """
    row = deciding.proposal(session, application.id)
    if row is None:
        raise DomainError("application.no_proposal")
    ruling = deciding.ruling_of(row)
    years = frame_queries.room(session, application=application, ruling=ruling)
    return papers.official_letter_context(session, application, ruling, frame=years)


def letter(session: Session, application: Application) -> tuple[ApplicationDecision, Context]:
    """Return the latest decision in effect and its letter: as sent, or as it would be now.

    Raises:
        DomainError: ``agreement.nothing_decided`` before a § has been attested (rule DEC).
    """
    found = deciding.effect(session, application.id)
    if found is None:
        raise DomainError("agreement.nothing_decided")
    row, paragraph = found
    sent = deciding.letter(session, row.id)
    if sent is not None and sent.file_version.data is not None:
        return row, sent.file_version.data
    last_day = next(filter(None, registry.appeal_ends(session, paragraph.record_id)), None)
    context = papers.letter_context(session, application, row, paragraph, appeal_ends=last_day)
    return row, context


def _gist(context: Context, row: ApplicationDecision) -> str:
    """Return what was decided and why, for those who do not open the document."""
    decided = "\n".join(f"att {clause}" for clause in context["beslut"])
    reasons = deciding.ruling_of(row).reasons
    why = f"Skäl\n{reasons}\n\n" if reasons and inside(reasons) not in decided else ""
    return f"Beslut\n{decided}\n\n{why}Beslutsmeddelandet är bifogat som Word-dokument."


def send_letter(session: Session, *, actor: Actor, application_id: int) -> DecisionLetter:
    """Freeze the letter, register it as outgoing and mail it to those on the applicant's side.

    What was rejected ends with its letter.

    Raises:
        DomainError: ``agreement.nothing_decided``; ``agreement.letter_sent`` the second time.
    """
    application = queries.application(session, application_id)
    row, context = letter(session, application)
    if deciding.letter(session, row.id) is not None:
        raise DomainError("agreement.letter_sent")
    file = documents.make(
        session,
        kinds.BESLUTSMEDDELANDE,
        context,
        actor=actor,
        filename=papers.board_filename(context),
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
    sentence = (
        f"skickade beslutsmeddelandet till {counted(count, 'en person', 'personer')}"
        if count
        else "registrerade beslutsmeddelandet, som skickas på papper"
    )
    note(session, actor, application, "letter_sent", sentence)
    if row.kind is DecisionKind.REJECT and application.state is ApplicationState.DECIDED:
        sentence = "avslutade ärendet sedan avslaget har meddelats"
        advance(session, actor, application, ApplicationEvent.CLOSE, sentence)
    return made


_DECIDED = frozenset({ApplicationState.DECIDED, ApplicationState.CLOSED})


def brief(session: Session, application: Application) -> Context:
    """Return the data of the brief as things stand now, or as the board had it when it decided.

    The frame shows what the proposed grant would take, or a grant in full when none is proposed
    (rule FRAME).
    """
    if application.state in _DECIDED:
        stored = preparing.stored_brief(session, application.case_id or 0)
        if stored is not None and stored.data:
            return stored.data
    lines = deciding.lines_of(session, application.id)
    row = deciding.proposal(session, application.id)
    proposed = deciding.ruling_of(row) if row else None
    grants = proposed if proposed and proposed.kind in GRANTING else None
    asked = grants or Ruling(DecisionKind.GRANT, in_full(lines))
    known = frame_queries.room(session, application=application, ruling=asked)
    takes = counted = frame_queries.takes(session, application, asked)
    if application.state is ApplicationState.ON_AGENDA:
        counted = takes if grants else {}
    elif application.state not in domain.PENDING:
        takes = counted = deciding.granted_by_year(session, [application.id])
    matter = deciding.matter_of(application)
    return papers.brief_context(
        session,
        application,
        frame=calls.with_and_without(known, takes=takes, counted=counted)
        if any(year.frame is not None for year in known)
        else (),
        clauses=clauses(proposed, matter, lines) if proposed else (),
    )


def make_brief(session: Session, *, actor: Actor, application_id: int) -> FileVersion:
    """Make the brief in Word and register it in the case: the annex that the board gets.

    The same content is not made twice: then the stored version is returned. A later one is a new
    version of the same document.

    Raises:
        DomainError: ``preparation.no_case`` before the application has a case.
    """
    application = queries.application(session, application_id)
    if application.case_id is None:
        raise DomainError("preparation.no_case")
    context = brief(session, application)
    earlier = preparing.stored_brief(session, application.case_id)
    if earlier is not None and earlier.data == context:
        return earlier
    made = documents.make(
        session,
        kinds.BEREDNINGSUNDERLAG,
        context,
        actor=actor,
        filename=papers.brief_filename(application),
        after=earlier,
    )
    registry.register_record(
        session,
        actor=actor,
        case_id=application.case_id,
        content=f"Beredningsunderlag, {application.name}",
        file_version_ids=[made.id],
    )
    note(session, actor, application, "brief", "gjorde beredningsunderlaget till styrelsen")
    return made
