"""What a document prints beside its prose and figures: pictures, the board, the initiatives."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.register.models import Record
from app.funding.applications.domain.states import DIRECTION_WORDS
from app.funding.applications.models import Application, ApplicationSection
from app.funding.figures.domain.exhibits import Picture, Table
from app.funding.initiatives.domain import InitiativeState, OwnAnswers
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.initiatives.queries import describe_owners
from app.funding.initiatives.queries import names as name_queries
from app.funding.ledger.queries import build_initiative_activity
from app.funding.reports.queries import results, schedules
from app.funding.rulings.queries import open_data
from app.kernel.core.actor import Role
from app.kernel.database import db, secrecy
from app.reporting.annual_report.domain import board, initiatives
from app.reporting.annual_report.models import YearDocument, YearPicture


def get_picture(document: YearDocument, picture_id: int) -> YearPicture:
    """Return a picture of the given document; raises NotFound."""
    return db.or_404(next((picture for picture in document.pictures if picture.id == picture_id), None))


def list_pictures(document: YearDocument, section_id: int | None) -> list[YearPicture]:
    """Return the pictures of a section in order, or without a section that of the cover."""
    return [picture for picture in document.pictures if picture.section_id == section_id]


def to_exhibit(document: YearDocument, picture: YearPicture) -> Picture:
    return Picture(
        picture.file.sha256,
        picture.file.media_type,
        picture.width,
        picture.height,
        picture.alt_text,
        picture.caption,
        f"{document.path}/filer/{picture.file_id}",
    )


def list_member_names(session: Session, year: int) -> tuple[str, ...]:
    """Return the members on the last day of a year."""
    last_day = date(year, 12, 31)
    return tuple(
        member.name
        for member in organisation.list_members(session, last_day)
        if (member.joined_on or date.min) <= last_day
    )


def build_board_table(session: Session, year: int) -> Table | None:
    boards = (body for body in organisation.list_bodies(session) if body.kind is BodyKind.BOARD)
    seats = [seat for body in boards for seat in seat_queries.list_body_seats(session, body_id=body.id)]
    others = seat_queries.list_seats_outside_bodies(session)
    auditors = (seat for seat in others if seat.role is Role.AUDITOR)
    return board.build_board_table(year, map(_to_term, seats), map(_to_term, auditors))


def _to_term(seat: seat_queries.SeatRow) -> board.Term:
    return board.Term(
        seat.person_id,
        seat.name,
        seat.role_word,
        seat.member_organisation or seat.appointed_by,
        seat.valid_from,
        seat.valid_to or date.max,
    )


def list_initiatives(session: Session, last_day: date) -> list[initiatives.InitiativeFacts]:
    """Return facts and texts of uncancelled initiatives in the year up to ``last_day``."""
    running_initiatives = session.scalars(
        select(Initiative)
        .where(Initiative.starts_on <= last_day, Initiative.ends_on >= date(last_day.year, 1, 1))
        .where(Initiative.state != InitiativeState.CANCELLED)
        .options(
            selectinload(Initiative.application),
            joinedload(Initiative.case),
            selectinload(Initiative.extensions).joinedload(InitiativeExtension.application),
        )
    ).all()
    if not running_initiatives:
        return []
    open_ids = set(name_queries.map_public_ids(session).values())
    own_ids = {row.id for row in running_initiatives if row.is_own and row.case}
    open_ids |= own_ids - secrecy.map_grounds(session, Initiative, own_ids).keys()
    marked_ids, marked_case_ids = _list_marked(session)
    describing = {
        row.id: _find_describing_application(row, last_day).id for row in running_initiatives if not row.is_own
    }
    answers = _load_answers(session, describing.values())
    facts = []
    for schedule in schedules.load_schedules(session, running_initiatives):
        initiative = schedule.initiative
        is_marked = initiative.case_id in marked_case_ids or not marked_ids.isdisjoint(initiative.application_ids)
        sections = (
            OwnAnswers(**initiative.own_answers).sections if initiative.is_own else answers[describing[initiative.id]]
        )
        texts = initiatives.collect_texts(sections, _list_accepted_reports(schedule), last_day)
        reported = [schedule.until(last_day)]
        reach = results.describe_reach(reported, last_day.year, last_day)
        unaccepted = results.describe_unaccepted(reported, last_day.year)
        facts.append(
            initiatives.InitiativeFacts(
                initiative.id,
                initiative.name,
                describe_owners(initiative, date(last_day.year, 1, 1), last_day),
                DIRECTION_WORDS[initiative.direction],
                initiative.starts_on,
                initiative.ends_on,
                {} if is_marked else texts,
                is_secret=initiative.id not in open_ids,
                has_secret_papers=is_marked,
                activity=build_initiative_activity(initiative),
                is_own=initiative.is_own,
                participants_note=f"{reach} {unaccepted}".strip(),
            )
        )
    return sorted(facts, key=lambda initiative: (initiative.name.casefold(), initiative.id))


def _list_marked(session: Session) -> tuple[set[int], set[int]]:
    """Return the applications with a marked record in their case or masks in their §, and those cases."""
    rows = session.execute(
        select(Record.case_id, Application.id)
        .outerjoin(Application, Application.case_id == Record.case_id)
        .where(secrecy.is_secret(Record.id))
    ).all()
    applications = {row.id for row in rows if row.id}
    return applications | {*open_data.get_masked_application_ids(session)}, {row.case_id for row in rows}


def _find_describing_application(initiative: Initiative, last_day: date) -> Application:
    """Return the latest whole application that was signed by a day; a short change has no text."""
    full_applications = [
        extension.application
        for extension in initiative.extensions
        if extension.agreement_signed_on <= last_day and extension.application.topic is None
    ]
    return full_applications[-1] if full_applications else initiative.first_application


def _load_answers(session: Session, ids: Iterable[int]) -> dict[int, dict[str, dict[str, Any]]]:
    """Load the initiative and target group sections of applications, by id and key."""
    answers: dict[int, dict[str, dict[str, Any]]] = defaultdict(dict)
    for section in session.scalars(
        select(ApplicationSection)
        .where(ApplicationSection.application_id.in_(list(ids)))
        .where(ApplicationSection.key.in_(["initiative", "target_group"]))
    ):
        answers[section.application_id][section.key] = section.content
    return answers


def _list_accepted_reports(schedule: schedules.Schedule) -> Sequence[initiatives.AcceptedReport]:
    return [
        initiatives.AcceptedReport(schedule.period(number).starts_on, schedule.period(number).ends_on, version.answers)
        for number, version in schedule.accepted.items()
        if version is schedule.sent[number]  # a correction may have removed text, and the board reads the draft
    ]
