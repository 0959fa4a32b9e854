"""Sets up the association, and changes its facts and settings."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace

from sqlalchemy.orm import Session

from app.association.accounts.services import PersonFacts, create_first_login
from app.association.organisation import models, queries
from app.association.organisation.domain import settings
from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.association.organisation.domain.charter import Charter, diff_from_defaults
from app.association.organisation.domain.numbers import Numbered
from app.association.organisation.domain.seats import normalize_organisation_number
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.board_size import follow_setting
from app.association.organisation.services.members import add_body, add_member
from app.association.organisation.services.notice_boards import add_notice_board
from app.association.organisation.services.numbering import (
    check_default_pattern_change,
    list_number_series,
    set_next_numbers,
)
from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.register.domain.case_numbers import check_case_pattern
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts

_record_audit = audit_log.Recorder("association")


@dataclass(frozen=True, slots=True)
class AssociationFacts:
    """The association's name, number and contact details. Addresses are lines of text."""

    name: str
    organisation_number: str
    town: str
    postal_address: str = ""
    visiting_address: str = ""
    telephone: str = ""
    email: str = ""
    web_page: str = ""


_LABELS = {
    "name": "Namn",
    "organisation_number": "Organisationsnummer",
    "town": "Ort",
    "postal_address": "Postadress",
    "visiting_address": "Besöksadress",
    "telephone": "Telefon",
    "email": "E-postadress",
    "web_page": "Webbplats",
}


def set_up(
    session: Session,
    *,
    facts: AssociationFacts,
    members: Sequence[tuple[str, PartyType]],
    board_name: str,
    director: PersonFacts,
    password: str,
    next_numbers: Mapping[Numbered, int] | None = None,
    appeal_court: str = "",
) -> models.Association:
    """Create the association, its members, board and director's login, atomically.

    Notice boards are made too: the association's digital one, and one for each kommun and region
    (rule F7). ``next_numbers`` says where this year's number series, such as that of the §§, continue.

    Raises:
        DomainError: there is an association already, a bad organisation number, the same member
            twice, no e-mail address, or a weak password.
    """
    if queries.find_association(session) is not None:
        raise DomainError("association.exists")
    association = models.Association(**asdict(_normalize_facts(facts)), shows_first_steps=True)
    session.add(association)
    user = create_first_login(session, facts=director, password=password)
    actor = Actor(user.id, user.person_id, director.name)
    _record_audit(session, actor, association, "set_up", f"skapade {facts.name}")
    # A new association lets the summoned read a meeting's documents by a personal link, without logging in. The
    # setting's default is off, so that an upgrade does not turn this on for an existing association.
    session.merge(models.Setting(name="papers_by_link", value=True, changed_at=clock.now()))
    if appeal_court:
        session.merge(models.Setting(name="appeal_court", value=appeal_court, changed_at=clock.now()))
    for name, party_type in members:
        add_member(session, actor=actor, name=name, party_type=party_type)
    add_body(session, actor=actor, name=board_name, kind=BodyKind.BOARD)
    add_notice_board(session, actor=actor, name="Digital anslagstavla", place="Förbundets webbplats", digital=True)
    values = SeatValues(user.person_id, Role.DIRECTOR, valid_from=clock.today())
    add_seat(session, actor=actor, values=values)
    numbers_by_kind = next_numbers or {}
    series = list_number_series(session, clock.today().year)
    series_numbers = [(entry, numbers_by_kind[entry.numbered]) for entry in series if entry.numbered in numbers_by_kind]
    set_next_numbers(session, actor=actor, next_numbers=series_numbers)
    return association


def _normalize_facts(facts: AssociationFacts) -> AssociationFacts:
    return replace(facts, organisation_number=normalize_organisation_number(facts.organisation_number))


def edit_association(session: Session, *, actor: Actor, version: int, facts: AssociationFacts) -> None:
    """Change the association's facts.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: the organisation number's check digit is wrong.
    """
    facts = _normalize_facts(facts)
    association = queries.get_association(session)
    changes = edit_conflicts.save(session, association, asdict(facts), version=version, labels=_LABELS)
    if changes is not None:
        _record_audit(session, actor, association, "edit", "ändrade förbundets uppgifter", **changes)


def change_settings(session: Session, *, actor: Actor | None, charter: Charter) -> None:
    """Save the association's settings; only those that differ from defaults are stored.

    Raises:
        DomainError: a setting is invalid; the error names its field.
    """
    settings.check_charter(charter, settings_queries.get_charter(session))
    check_default_pattern_change(session, charter)
    check_case_pattern(charter.case_pattern)
    changes = list(settings.describe_changes(settings_queries.get_charter(session), charter))
    if not changes:
        return
    follow_setting(session, charter)  # records a changed number of seats on the board
    overrides = diff_from_defaults(charter)
    for row in settings_queries.list_stored_settings(session):
        if row.name not in overrides:
            session.delete(row)
        elif row.value == overrides[row.name]:
            del overrides[row.name]  # unchanged, so it is not saved again and keeps its ``changed_at``
    for name, value in overrides.items():
        session.merge(models.Setting(name=name, value=value, changed_at=clock.now()))
    association = queries.get_association(session)
    for sentence, replaced in changes:
        _record_audit(session, actor, association, "settings", sentence, replaced=replaced)


def get_association_name(session: Session) -> str:
    """Return the association's name, or an empty string before it is set up."""
    head = queries.find_page_head(session)
    return head.name if head else ""
