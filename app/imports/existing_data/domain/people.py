"""Parse people and their seats into rows to review, flagging missing facts. Pure.

A person's own facts override those of the heading above, which override the file's defaults.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.imports.existing_data.domain import mentions, people_lists, terms
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.mentions import MentionKind
from app.imports.existing_data.domain.origins import NOT_IN_FILE, Origins, get_origins
from app.imports.existing_data.domain.people_lists import NON_BODY_ROLES, ROLES, Facts, PersonEntry
from app.imports.existing_data.domain.rows import Context, Field, Group, ImportRow, Type, list_included_rows
from app.imports.existing_data.domain.source import Source, comparison_key
from app.kernel.core.actor import Role
from app.kernel.text.cleaning import clean_line, fold_for_search

_PLACE = (
    Field("body", "Organ", suggests="bodies"),
    Field("role", "Uppdrag", Type.CHOICE, choices=ROLES),
    Field("member_organisation", "Medlem", suggests="members"),
    Field("order_of_call", "Ordning", Type.WHOLE),
)
SEATS = Group(
    "seats",
    "Personer",
    (
        Field("given_name", "Förnamn", required=True, copied=True),
        Field("family_name", "Efternamn", required=True, copied=True),
        Field("email", "E-postadress", Type.EMAIL),
        Field("telephone", "Telefon", Type.TELEPHONE),
        *_PLACE,
        Field("appointed_by", "Utsedd av"),
        Field("valid_from", "Från och med", Type.DAY, shared=True),
        Field("valid_to", "Till och med", Type.DAY, shared=True),
        Field("same_as", "Vilken person gäller det?", Type.ANSWER),
    ),
    title=("given_name", "family_name"),
)
VACANT = Group(
    "vacant",
    "Vakanta platser",
    _PLACE,
    title=("member_organisation",),
    saved=False,
    note="Platsen är vakant, så ingen person läggs in.",
)

SENTENCES = {
    "moving_in.no_such_member": (
        "{name} finns inte bland förbundets medlemmar. Välj en medlem i listan, eller skriv "
        "kommunens eller regionens hela namn."
    )
}

_NEW_GROUP, _NO_GROUP = "new", "none"
_APPOINTED_BY = {comparison_key(heading) for heading in ("utsedd av", "vald av")}
_NO_EMAIL = "Utan adress går det inte att kalla personen med e-post."


def read_people(source: Source, context: Context, mapper: Mapper) -> list[ImportRow]:
    """Return a row for each person and each vacant seat."""
    entries, file_defaults = people_lists.read_entries(source, context, mapper)
    name_only_flags = [
        (mentioned.above | mentioned.own_facts).keys() == {MentionKind.NAME} and not mentioned.where
        for mentioned in entries
    ]
    groups = _map_groups(entries, context, mapper)
    rows = []
    for entry, only_a_name in zip(entries, name_only_flags, strict=True):
        row = _build_person_row(entry, file_defaults, groups, context, mapper)
        # A bare name is suspect when the other entries have more facts.
        if only_a_name and not all(name_only_flags):
            row = replace(row, doubts={"": "Det här är kanske inte en person."}, left_out=True)
        rows.append(row)
    return _drop_shared_doubts(rows, mapper)


def _drop_shared_doubts(rows: Sequence[ImportRow], mapper: Mapper) -> list[ImportRow]:
    """Drop the doubts about what the file gives for nobody. Missing addresses get one remark."""
    seats = [row for row in rows if row.group == SEATS.name]
    absent = {name for name in ("email", "order_of_call") if not any(row[name] for row in seats)}
    if seats and "email" in absent:
        mapper.remarks.append(f"Filen har inga e-postadresser. {_NO_EMAIL}")
    return [row.without_doubts(absent) for row in rows]


def _map_groups(entries: Sequence[PersonEntry], context: Context, mapper: Mapper) -> dict[str, str]:
    """Return the association's group for each one that the file lists people in without a role.

    A group gives access to applications, so an unknown name is never taken for an existing group.
    """
    groups = {}
    for facts in (entry.above | entry.own_facts for entry in entries):
        name = mentions.resolve_body_name(facts.get(MentionKind.BODY, context.board), context)
        if facts.get(MentionKind.ROLE) or name == context.board:
            continue
        if name in context.groups:
            groups[name] = name
        elif name not in context.bodies and guess_body_kind(name) is BodyKind.PREPARATORY:
            options = {group: group for group in context.groups}
            options |= {_NEW_GROUP: "En ny grupp", _NO_GROUP: "Ingen grupp, bara personregistret"}
            answer = mapper.ask("Grupp", name, options, "" if context.groups else _NEW_GROUP, required=True)
            groups[name] = {_NEW_GROUP: name, _NO_GROUP: ""}.get(answer, answer)
    return groups


def _build_person_row(
    entry: PersonEntry, file_defaults: Facts, groups: Mapping[str, str], context: Context, mapper: Mapper
) -> ImportRow:
    stated = people_lists.merge_facts(entry.own_facts, entry.above)
    facts, doubts = file_defaults | stated, dict(entry.doubts)
    role = facts.get(MentionKind.ROLE, "")
    if not role and facts.get(MentionKind.ORDER) and MentionKind.ORDER in entry.own_facts:
        role = Role.SUBSTITUTE
    body = mentions.resolve_body_name(facts.get(MentionKind.BODY, context.board), context)
    heading = body if not role and body != context.board else ""  # named, but without a role
    if heading:
        facts = stated  # A term stated once for the file applies only to the board
    if groups.get(heading) and people_lists.UNDER_OTHER_HEADING not in facts:
        role = Role.MEMBER
    body = "" if role in NON_BODY_ROLES or not role else groups.get(body) or body
    is_board_seat = body == context.board and "former" not in facts and facts.get(MentionKind.NAME) != mentions.VACANT
    member = mentions.resolve_member_name(clean_line(fold_for_search(facts.get(MentionKind.MEMBER, ""))), context)
    email = facts.get(MentionKind.EMAIL, "")
    given_name, family_name, is_split_certain = mentions.split_name(clean_line(facts.get(MentionKind.NAME, "")), email)
    values: dict[str, Any] = {
        "given_name": given_name,
        "family_name": family_name,
        "email": email,
        "telephone": facts.get(MentionKind.TELEPHONE, ""),
        "body": body,
        "role": role,
        "member_organisation": "" if role in NON_BODY_ROLES else member,
        "order_of_call": facts.get(MentionKind.ORDER) if role == Role.SUBSTITUTE else None,
        **terms.read_term(
            facts, entry.own_facts, context, mapper, in_board=body == context.board, may_ask=is_board_seat
        ),
    }
    appointed_by = _find_appointer(facts, mapper) if role == Role.AUDITOR else ""
    values["appointed_by"] = appointed_by and member
    source_text = "\n".join(entry.read)
    if facts.get(MentionKind.NAME) == mentions.VACANT:
        return ImportRow(VACANT.name, values, source_text, entry.where, origins={"": get_origins(*facts.values())})
    if not is_split_certain:
        doubts |= dict.fromkeys(("given_name", "family_name"), "Är namnet delat på rätt ställe?")
    if "unsure" in facts:
        doubts[""] = f"Personen står under ”{facts['unsure']}”. Ska personen ha uppdraget nu?"
    if "former" in facts:
        doubts[""] = f"”{facts['former']}”: tas bara med om du väljer det."
    doubts = dict(_list_missing_field_doubts(values, context, is_asked_about=body in groups.values())) | doubts
    origins = {**_list_origins(facts), "appointed_by": get_origins(appointed_by)}
    row = ImportRow(SEATS.name, values, source_text, entry.where, doubts, left_out="former" in facts, origins=origins)
    return row if role else _ask_for_role(row, heading, context, is_asked_about=groups.get(heading) == "")


def _find_appointer(facts: Facts, mapper: Mapper) -> str:
    """Return who appointed a person without a member's seat. Under any other heading it may be an employer."""
    member = facts.get(MentionKind.MEMBER, "")
    headings = {comparison_key(mapper.column_names.get(origin.cell.origin, "")) for origin in get_origins(member)}
    return member if headings & _APPOINTED_BY else ""


def _list_origins(facts: Facts) -> Origins:
    """Name the origin of each value. Most kinds of mention are called as their field."""
    origins = {field.name: get_origins(facts.get(field.name)) for field in SEATS.fields}
    origins["given_name"] = origins["family_name"] = get_origins(facts.get(MentionKind.NAME))
    origins["role"] = origins["role"] or origins["order_of_call"] or origins["body"]
    origins["body"] = origins["body"] or NOT_IN_FILE
    for name in ("valid_from", "valid_to"):
        origins[name] = origins[name] + get_origins(facts.get(MentionKind.YEARS)) or NOT_IN_FILE
    if terms.is_open_ended(facts.get(MentionKind.TO, "")):
        origins["role"] += origins["valid_to"]  # "Tills vidare" gives no day, but is said of the seat
    return origins


def _ask_for_role(row: ImportRow, heading: str, context: Context, *, is_asked_about: bool) -> ImportRow:
    """Flag the missing role, shared per heading, unless the heading itself is asked about."""
    row = replace(row, extra={"list": heading or context.board, "shared": ["role", "body"]})
    if not heading:
        return row
    answered = {"member_organisation", "role"} if is_asked_about else {"member_organisation"}
    return replace(row, values={**row.values, "body": heading}).without_doubts(answered)


def _list_missing_field_doubts(
    values: dict[str, Any], context: Context, *, is_asked_about: bool
) -> Iterator[tuple[str, str]]:
    """Yield a warning for each field that the file lacks, and for a new body that no question names."""
    body, member = values["body"], values["member_organisation"]
    if not values["email"]:
        yield "email", f"Står inte i filen. {_NO_EMAIL}"
    if not values["role"]:
        yield "role", "Står inte i filen. Utan uppdrag läggs personen bara in i personregistret."
        if not member:
            yield "member_organisation", "Behövs för ett uppdrag i styrelsen."
        return
    if values["role"] == Role.SUBSTITUTE and not values["order_of_call"]:
        yield "order_of_call", "Ordningen för inkallelse står inte i filen."
    if body == context.board and not member:
        yield ("member_organisation", "Står inte i filen. Ett uppdrag i styrelsen hör till en medlem.")
    if context.members and body and member and member not in context.members:
        new = "ännu och läggs till" if guess_party_type(member) else "i förbundet. Välj i listan"
        yield "member_organisation", f"{member} är inte medlem {new}."
    if context.bodies and body and body not in context.bodies and not is_asked_about:
        yield "body", f"{body} finns inte ännu och läggs till som organ."


def guess_party_type(member: str) -> PartyType | None:
    """Guess a member's party type from its name."""
    words = {
        "arbetsförmedling": PartyType.STATE_AF,
        "försäkringskassa": PartyType.STATE_FK,
        r"region|landsting": PartyType.REGION,
        r" (kommun|stad)$": PartyType.MUNICIPALITY,
    }
    return next((party for word, party in words.items() if re.search(word, member.lower())), None)


def guess_body_kind(body: str) -> BodyKind:
    """Guess the kind of a body other than the board from its name."""
    words = {"presidi": BodyKind.PRESIDIUM, "utskott": BodyKind.COMMITTEE}
    return next((kind for word, kind in words.items() if word in body.lower()), BodyKind.PREPARATORY)


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return the seats in the order of rank and call, and the vacant ones."""
    rank = [*ROLES, None]

    def list_sorted_json(group: Group) -> list[dict[str, Any]]:
        sorted_rows = sorted(
            list_included_rows(rows, group.name), key=lambda row: (rank.index(row["role"]), row["order_of_call"] or 0)
        )
        names = [field.name for field in group.fields if field.type is not Type.ANSWER]
        return [
            row.as_json(*(name for name in names if name != "appointed_by" or row[name]))
            | {"order_of_call": row["order_of_call"] or 0}
            for row in sorted_rows
        ]

    return {group.name: list_sorted_json(group) for group in (SEATS, VACANT)}
