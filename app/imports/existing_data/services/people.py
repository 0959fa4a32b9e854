"""Import people and seats through the same services as manual entry."""

from collections.abc import Iterator

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services import PersonFacts, person_lookup
from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import members as member_services
from app.association.organisation.services import seats as seat_services
from app.imports.existing_data.domain import mentions, people, terms
from app.imports.existing_data.domain.rows import ImportRow, Question
from app.imports.existing_data.queries import load_import_context
from app.imports.existing_data.services.kind import CreatedIds, Kind, SaveContext
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, format_error


def _build_person_facts(row: ImportRow) -> PersonFacts:
    return PersonFacts(row["given_name"], row["family_name"], row["email"], row["telephone"])


def _resolve_body_name(session: Session, row: ImportRow) -> str | None:
    """Return the seat's body, by default the board or only group; None if it has none."""
    if row["role"] in people.NON_BODY_ROLES:
        return None
    existing = load_import_context(session)
    in_only_group = row["role"] == Role.MEMBER and len(existing.groups) == 1
    default = existing.groups[0] if in_only_group else existing.board
    return mentions.resolve_body_name(row["body"] or default, existing)


def _match_person(session: Session, row: ImportRow) -> person_lookup.Match:
    facts = _build_person_facts(row)
    return person_lookup.match_person(accounts.list_people(session), facts.name, facts.email, row["same_as"])


def _describe_duplicate(saving: SaveContext, row: ImportRow) -> str:
    """Describe the existing person or overlapping seat that the row duplicates, else "".

    A namesake in that seat is enough, since a skipped row grants nothing to anyone.
    """
    session, match = saving.session, _match_person(saving.session, row)
    if not row["role"]:
        return f"{match.person.name} finns redan i personregistret." if match.person else ""
    body, first_day = _resolve_body_name(session, row), row["valid_from"] or clock.today()
    first_day = min(first_day, row["valid_to"] or first_day)
    for person in filter(None, [match.person] if match.is_settled else match.namesakes):
        for seat in seat_queries.list_person_seats(session, person.id):
            last_day = row["valid_to"] or seat.valid_from
            overlaps = first_day <= (seat.valid_to or first_day) and seat.valid_from <= last_day
            if overlaps and seat.body_name == body and (body or seat.role == row["role"]):
                return f"{person.label} är redan {seat.role_word} {seat.span}. Det ändras inte."
    return ""


def _build_namesake_question(saving: SaveContext, row: ImportRow) -> Question | None:
    match = _match_person(saving.session, row)
    if not match.choices:
        return None
    is_answered = match.is_settled or _describe_duplicate(saving, row)
    fault = "" if is_answered else format_error(match.to_error())
    return Question(person_lookup.FIELD, match.choices, fault)


def _save_person_and_seat(saving: SaveContext, row: ImportRow) -> None:
    """Find or create the person and add any seat, creating its body and member too."""
    session, actor = saving.session, saving.actor
    person_id = person_lookup.find_or_create_person(
        session, actor=actor, facts=_build_person_facts(row), answer=row["same_as"]
    )
    if not row["role"]:
        return
    role, body_id = Role(row["role"]), None
    if name := _resolve_body_name(session, row):
        matching_bodies = (body for body in organisation.list_bodies(session) if body.name == name)
        body = next(matching_bodies, None) or member_services.add_body(
            session, actor=actor, name=name, kind=people.guess_body_kind(name)
        )
        body_id = body.id
        if body.kind is BodyKind.PREPARATORY and role is Role.REGULAR:
            role = Role.MEMBER
    values = seat_services.SeatValues(
        person_id,
        role,
        valid_from=row["valid_from"] or clock.today(),
        valid_to=row["valid_to"],
        body_id=body_id,
        member_organisation_id=_find_or_create_member(saving, row["member_organisation"]),
        appointed_by=row.values.get("appointed_by") or "",
        order_of_call=max(row["order_of_call"] or 0, 0),
    )
    try:
        seat_services.add_seat(session, actor=actor, values=values)
    except DomainError as error:
        error.field = error.field and error.field.removesuffix("_id")
        raise


def _find_or_create_member(saving: SaveContext, member_name: str) -> int | None:
    if not member_name:
        return None
    name = mentions.resolve_member_name(member_name, load_import_context(saving.session))
    for member in organisation.list_members(saving.session):
        if member.name == name:
            return member.id
    party = people.guess_party_type(name)
    if party is None:
        raise DomainError("moving_in.no_such_member", field="member_organisation", name=name)
    return member_services.add_member(saving.session, actor=saving.actor, name=name, party_type=party).id


def _list_undo_blockers(session: Session, created_ids: CreatedIds) -> Iterator[str]:
    for name in seat_services.list_used_seat_holders(session, created_ids.get("seat", ())):
        yield f"{name} har kallats, deltagit eller arbetat med stöd av sitt uppdrag."


KIND = Kind(
    name="people",
    label="Personer och uppdrag",
    hint="En lista över styrelsen, med namn, uppdrag, medlem och e-postadress.",
    groups=(people.SEATS, people.VACANT),
    read=people.read_people,
    as_json=people.as_json,
    describe_duplicate=_describe_duplicate,
    save=_save_person_and_seat,
    ask=_build_namesake_question,
    list_undo_obstacles=_list_undo_blockers,
    shown_at="accounts.people",
    command_answers={terms.QUESTION: terms.OPEN_ENDED},
)
