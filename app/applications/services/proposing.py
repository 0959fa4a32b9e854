"""The office's proposal to the board, and the way to and from an agenda."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.applications import domain, notifications, queries
from app.applications.domain import ApplicationEvent, ApplicationState, Stage, changing, granting
from app.applications.domain.granting import Ruling
from app.applications.domain.tailoring import Start
from app.applications.models import Application, ApplicationDecision, GrantLine
from app.applications.queries import afterwards as afterwards_queries
from app.applications.queries import deciding, preparing
from app.applications.queries.changing import comparison
from app.applications.services import IN_DECISION, advance, lettering, note, refuse_personal_numbers
from app.kernel import clock, editing, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.words import day_words
from app.registry import services as registry
from app.registry.domain import AgendaMatter, MatterPaper, MeetingAhead

PROPOSABLE = (domain.PENDING - {ApplicationState.SUBMITTED}) | {ApplicationState.ON_AGENDA}


def save_proposal(
    session: Session, *, actor: Actor, application_id: int, version: int, wanted: Ruling
) -> ApplicationDecision:
    """Write what the office proposes; amounts are öre by (year, line of what is applied for).

    What has been put on an agenda already is not touched: put it there again.

    Raises:
        DomainError: on the field that is wrong (rules PART, A5, F3, F4); ``board.no_proposal_now``.
        EditConflict: when somebody else saved another proposal since ``version``.
    """
    application = queries.application(session, application_id)
    if application.state not in PROPOSABLE:
        raise DomainError("board.no_proposal_now")

    ruling = checked(session, application, wanted)
    row = write_ruling(session, actor, application, Stage.PROPOSAL, ruling, version)
    texts = list(composed(session, application, ruling))
    note(session, actor, application, "proposed", "skrev förslaget till beslut", clauses=texts)
    return row


def checked(session: Session, application: Application, wanted: Ruling) -> Ruling:
    """Return the ruling without what its kind has no use for, or refuse it.

    What looks like a personnummer is stopped, since it will be public (rule F4), and only what
    serves a purpose in 7 § of the law is granted (rule F3).

    Raises:
        DomainError: on the field that is wrong (rules PART, A5, F3, F4).
    """
    lines = deciding.lines_of(session, application.id)
    ruling = granting.tidied(wanted, lines)
    granting.check_ruling(ruling, lines)
    if ruling.table_to:
        day = deciding.board_day(session, application.id) or clock.today()
        if ruling.table_to <= day:
            raise DomainError("grant.table_to_passed", field="table_to", day=day_words(day))
    attested = bool(application.topic and deciding.waiting_paragraph(session, application))
    ruling = granting.with_end(ruling, deciding.matter_of(application), attested=attested)
    refuse_personal_numbers(
        session,
        notifications.letter_place(application),
        IN_DECISION,
        reasons=ruling.reasons,
        conditions="\n".join(ruling.conditions),
        refer_to=ruling.refer_to,
    )
    purpose = queries.answers(session, application.id).get("purpose", {})
    # A short change keeps the purpose, which for a grant from before the move was tried then.
    tried = application.topic and deciding.chain(session, application)[-1].moved_in
    if ruling.kind in granting.GRANTING and not (purpose.get("purposes") or tried):
        raise DomainError("grant.no_purpose", field="kind")
    return ruling


def write_ruling(
    session: Session,
    actor: Actor | None,
    application: Application,
    stage: Stage,
    ruling: Ruling,
    version: int,
) -> ApplicationDecision:
    """Keep a ruling as the proposal or decision of the present round; rows are reused.

    Raises:
        EditConflict: when the stored one is another than ``version`` was.
    """
    number = deciding.current_round(session, application.id)
    row = deciding.ruling_row(session, application.id, stage, number)
    if row is None:
        row = ApplicationDecision(application_id=application.id, round=number, stage=stage)
        session.add(row)
    elif (stored := deciding.ruling_of(row)) != ruling:
        mine, theirs = (
            "\n".join(f"att {one}" for one in composed(session, application, words))
            for words in (ruling, stored)
        )
        fields = [("", "Förslag eller beslut", mine, theirs)]
        editing.ensure_current(session, row, version=version, fields=fields)
    row.kind, row.reasons = ruling.kind, ruling.reasons
    row.conditions = "\n".join(ruling.conditions)
    row.refer_to, row.table_to, row.ends_on = ruling.refer_to, ruling.table_to, ruling.ends_on
    row.written_at = clock.now()
    row.written_by = actor.name if actor else history.SYSTEM
    texts = {line.position: line.text for line in deciding.lines_of(session, application.id)}
    row.lines = []
    session.flush()  # the old rows leave before the new ones take their places
    row.lines = [
        GrantLine(year=year, position=position, text=texts.get(position, ""), ore=ore)
        for (year, position), ore in sorted(ruling.amounts.items())
    ]
    session.flush()
    return row


def composed(session: Session, application: Application, ruling: Ruling) -> tuple[str, ...]:
    """Return the att-satser of a ruling, without the word "att"."""
    matter = deciding.matter_of(application)
    return granting.clauses(ruling, matter, deciding.lines_of(session, application.id))


def meetings_ahead(session: Session) -> tuple[MeetingAhead, ...]:
    """Return the meetings whose agenda can still be written, nearest first."""
    answers = registry.meetings_ahead(session, clock.today())
    return tuple(meeting for answer in answers for meeting in answer)


def put_on_agenda(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    meeting_id: int,
    background: str = "",
    presenter: str = "",
    papers: Sequence[MatterPaper] = (),
) -> ApplicationDecision:
    """Put the case with its proposal on a meeting's agenda, or write its item there anew.

    Raises:
        DomainError: on ``meeting_id``; what the application's machine says no to, above all that
            there is no proposal or that a completion is waited for; ``board.elsewhere``;
            ``board.proposal_outdated`` when a completion has lowered what is applied for.
    """
    application = queries.application(session, application_id)
    row = deciding.proposal(session, application.id)
    placed = application.state is ApplicationState.ON_AGENDA
    if not placed:
        waits = queries.access(session, application).completion_open
        facts = domain.ApplicationFacts(completion_open=waits, proposal_made=row is not None)
        domain.APPLICATION_MACHINE.next(application.state, ApplicationEvent.PUT_ON_AGENDA, facts)
    meeting = next((m for m in meetings_ahead(session) if m.meeting_id == meeting_id), None)
    if meeting is None:
        raise DomainError("board.no_such_meeting", field="meeting_id")
    if row is None:
        raise DomainError("application.no_proposal")
    applied = granting.in_full(deciding.lines_of(session, application.id))
    if not application.topic and sum(one.ore for one in row.lines) > sum(applied.values()):
        raise DomainError("board.proposal_outdated")
    matter = AgendaMatter(
        case_id=deciding.case_id_of(application),
        heading=f"{application.about}, {application.name}",
        background=background.strip(),
        presenter=presenter.strip(),
        clauses=composed(session, application, deciding.ruling_of(row)),
        papers=tuple(papers),
    )
    registry.matter_placed(session, actor, meeting.meeting_id, matter)
    row.meeting_on = meeting.held_on
    if not placed:
        _advance_on(session, actor, application, meeting.held_on)
    return row


def _advance_on(
    session: Session, actor: Actor | None, application: Application, held_on: date
) -> None:
    """Say that the case is on an agenda; what is waited for was looked at before it was put there.

    A cancelled meeting that is held after all has it again whatever is waited for.
    """
    sentence = f"lade ärendet på dagordningen den {held_on.isoformat()}"
    event = ApplicationEvent.PUT_ON_AGENDA
    advance(session, actor, application, event, sentence, proposal_made=True, completion_open=False)


def standing_on(session: Session, application: Application) -> tuple[MeetingAhead, ...]:
    """Return the meetings on whose agenda the case stands, the latest first."""
    if application.case_id is None:
        return ()
    answers = registry.matter_meetings(session, application.case_id)
    return tuple(meeting for answer in answers for meeting in answer)


def meeting_has_begun(session: Session, application: Application) -> bool:
    """Say whether the case stands on an agenda that can no longer be written."""
    ahead = {one.meeting_id for one in meetings_ahead(session)}
    standing = {one.meeting_id for one in standing_on(session, application)}
    return bool(standing) and not standing & ahead


def take_off_agenda(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Take the case off the agenda that it was put on; it is ready for the board again.

    Raises:
        DomainError: ``board.not_on_agenda``, or ``board.meeting_begun``: then the § decides.
    """
    application = queries.application(session, application_id)
    if application.state is not ApplicationState.ON_AGENDA:
        raise DomainError("board.not_on_agenda")
    if not any(registry.matter_taken_off(session, actor, deciding.case_id_of(application))):
        raise DomainError("board.meeting_begun")
    return application


def lost(session: Session, actor: Actor | None, case_id: int) -> None:
    """Make an application ready for the board again when its case has left the agenda.

    Nothing happens to one that is not on an agenda, or whose § has come back already.
    """
    application = queries.application_of_case(session, case_id)
    if application is None or application.state is not ApplicationState.ON_AGENDA:
        return
    if deciding.waiting_paragraph(session, application) is not None:
        return
    row = deciding.proposal(session, application.id)
    if row is not None:
        row.meeting_on = None
    sentence = "tog ärendet från dagordningen; det är åter klart för styrelsen"
    advance(session, actor, application, ApplicationEvent.TAKE_OFF_AGENDA, sentence)


def moved(session: Session, case_id: int, held_on: date) -> None:
    """Let the day that an application comes up follow its meeting."""
    application = queries.application_of_case(session, case_id)
    row = deciding.proposal(session, application.id) if application else None
    if row is not None:
        row.meeting_on = held_on


def regained(session: Session, actor: Actor | None, case_id: int, held_on: date) -> bool:
    """Put an application back on the agenda of a cancelled meeting that is held after all.

    Answers False when it has gone another way since: it is on another agenda, or decided.
    """
    application = queries.application_of_case(session, case_id)
    if application is None:
        return True
    row = deciding.proposal(session, application.id)
    if application.state is not ApplicationState.READY_FOR_BOARD or row is None:
        return False
    row.meeting_on = held_on
    _advance_on(session, actor, application, held_on)
    return True


def brief_paper(session: Session, actor: Actor, application: Application) -> MatterPaper:
    """Make the brief, and return it as a paper to the meeting."""
    made = lettering.make_brief(session, actor=actor, application_id=application.id)
    return MatterPaper("Beredningsunderlag", made.id)


def application_paper(session: Session, application: Application) -> tuple[MatterPaper, ...]:
    """Return the application as it was last submitted, as papers to the meeting.

    Where the attached file is the application, the few typed answers are only its cover.
    """
    found = []
    for sent in queries.submissions(session, application.id)[:1]:
        found.append(MatterPaper(f"Ansökan, {application.name}", sent.file_version_id))
        if sent.form.start is Start.FILE:
            found += [
                MatterPaper(f"{application.name}: {one.title}", one.file_version_id)
                for one in queries.files_sent(session, sent)
            ]
    return tuple(found)


def background(session: Session, application: Application) -> str:
    """Return what stands above the proposal on the agenda, to begin from."""
    answers = queries.answers(session, application.id)
    found = preparing.standing(session, application.id)
    table = comparison(session, application)
    parts = (
        granting.asked(deciding.matter_of(application), application.applied_ore),
        f"Ansökan innebär följande.\n\n{changing.as_text(table)}"
        if table
        else answers.get("initiative", {}).get("summary"),
        found.sentence if found else "",
    )
    return "\n\n".join(filter(None, parts))


def waiting(session: Session) -> tuple[AgendaMatter, ...]:
    """Return the cases of the applications that are ready for the board, the oldest first."""
    return tuple(
        AgendaMatter(
            case_id=row.case_id,
            heading=row.heading,
            lacks="" if row.proposed else "Förslag saknas",
        )
        for row in afterwards_queries.ready(session)
    )


def call_up(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put a waiting application on a meeting's agenda with its brief, and say whether it waited.

    Raises:
        DomainError: what :func:`proposing.put_on_agenda` raises, above all ``board.no_proposal``.
    """
    application = queries.application_of_case(session, case_id)
    if application is None or application.state is not ApplicationState.READY_FOR_BOARD:
        return False
    put_on_agenda(
        session,
        actor=actor,
        application_id=application.id,
        meeting_id=meeting_id,
        background=background(session, application),
        papers=(brief_paper(session, actor, application), *application_paper(session, application)),
    )
    return True
