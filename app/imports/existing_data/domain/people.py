"""Parse people and their seats into rows to review, flagging missing facts. Pure.

A person's own facts override those of the heading above, which override the file's defaults.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from app.association.organisation.domain import BodyKind, PartyType
from app.imports.existing_data.domain import mentions, people_lists
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.mentions import MentionKind
from app.imports.existing_data.domain.people_lists import NON_BODY_ROLES, ROLES, Facts, PersonEntry
from app.imports.existing_data.domain.rows import Context, Field, Group, ImportRow, Type, list_included_rows
from app.imports.existing_data.domain.source import Source, comparison_key
from app.kernel.core.actor import Role
from app.kernel.text.cleaning import clean_line, fold_for_search
from app.kernel.text.swedish import format_day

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
        Field("given_name", "Förnamn", required=True),
        Field("family_name", "Efternamn", required=True),
        Field("email", "E-postadress", Type.EMAIL),
        Field("telephone", "Telefon", Type.TELEPHONE),
        *_PLACE,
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

_OPEN_ENDED = {"", "tv", "tillsvidare", "pågående"}


def read_people(source: Source, context: Context, mapper: Mapper) -> Iterator[ImportRow]:
    """Yield a row for each person and each vacant seat."""
    entries, file_defaults = people_lists.read_entries(source, context, mapper)
    name_only_flags = [
        (mentioned.above | mentioned.own_facts).keys() == {MentionKind.NAME} and not mentioned.where
        for mentioned in entries
    ]
    for entry, only_a_name in zip(entries, name_only_flags, strict=True):
        row = _build_person_row(entry, file_defaults, context)
        # A bare name is suspect when the other entries have more facts.
        if only_a_name and not all(name_only_flags):
            row = replace(row, doubts={"": "Det här är kanske inte en person."}, left_out=True)
        yield row


def _build_person_row(entry: PersonEntry, file_defaults: Facts, context: Context) -> ImportRow:
    facts, doubts = file_defaults | entry.above | entry.own_facts, dict(entry.doubts)
    role = facts.get(MentionKind.ROLE, "")
    if role == mentions.SECOND_VICE:
        role, doubts["role"] = Role.REGULAR, "Andre vice ordförande läggs in som ledamot."
    if not role and facts.get(MentionKind.ORDER) and MentionKind.ORDER in entry.own_facts:
        role = Role.SUBSTITUTE
    body = mentions.resolve_body_name(facts.get(MentionKind.BODY, context.board), context)
    group = body if not role and body != context.board else ""  # named, but without a role
    body = "" if role in NON_BODY_ROLES or not role else body
    if group:
        # A term stated once for the file applies only to the board
        facts = entry.above | entry.own_facts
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
        **_parse_term(facts, entry.own_facts, doubts, context if body == context.board else None),
    }
    source_text = "\n".join(entry.read)
    if facts.get(MentionKind.NAME) == mentions.VACANT:
        return ImportRow(VACANT.name, values, source_text, entry.where)
    if not is_split_certain:
        doubts |= dict.fromkeys(("given_name", "family_name"), "Är namnet delat på rätt ställe?")
    if "unsure" in facts:
        doubts[""] = f"Personen står under ”{facts['unsure']}”. Ska personen ha uppdraget nu?"
    if "former" in facts:
        doubts[""] = f"”{facts['former']}”: tas bara med om du väljer det."
    doubts = dict(_list_missing_field_doubts(values, context)) | doubts
    row = ImportRow(SEATS.name, values, source_text, entry.where, doubts, left_out="former" in facts)
    return row if role else _ask_for_role(row, group, context)


def _ask_for_role(row: ImportRow, heading: str, context: Context) -> ImportRow:
    """Suggest a body from the heading and flag the missing role, shared per heading."""
    row = replace(row, extra={"list": heading or context.board, "shared": ["role", "body"]})
    if not heading:
        return row
    is_new = heading not in context.bodies
    body = context.groups[0] if is_new and len(context.groups) == 1 else heading
    doubts = {name: text for name, text in row.doubts.items() if name != "member_organisation"}
    doubts["role"] = (
        "Står inte i filen. Välj Gruppmedlem om personen ingår i gruppen. "
        "Utan uppdrag läggs personen bara in i personregistret."
    )
    if body != heading:
        doubts["body"] = f"Filen nämner {heading}. Är det {body}? Ett annat namn ger ett nytt organ."
    elif is_new:
        doubts["body"] = f"{body} finns inte ännu och läggs till om personen får ett uppdrag."
    return replace(row, values={**row.values, "body": body}, doubts=doubts)


def _parse_term(facts: Facts, own_facts: Facts, doubts: dict[str, str], board: Context | None) -> dict[str, Any]:
    """Return a seat's first and last day, adding to ``doubts`` if only years are given.

    ``board`` is given for a seat in the board.
    """
    days = {kind: facts.get(kind, "") for kind in (MentionKind.FROM, MentionKind.TO)}
    if years := facts.get(MentionKind.YEARS):
        year_bounds = {MentionKind.FROM: years[:4], MentionKind.TO: f"20{years[-2:]}"}
        days = {a: own_facts.get(a) or (MentionKind.YEARS not in own_facts and days[a]) or year_bounds[a] for a in days}
    if board and re.fullmatch(r"(?:19|20)\d\d", days[MentionKind.FROM]):
        days, questions = _fit_board_term(int(days[MentionKind.FROM]), days[MentionKind.TO], board)
        doubts |= questions
    for kind, day in ((MentionKind.FROM, "01-01"), (MentionKind.TO, "12-31")):
        if re.fullmatch(r"\d{4}", days[kind]):
            days[kind] += f"-{day}"
            doubts[kind] = "Bara året står i filen. Kontrollera dagen."
    return {kind: "" if comparison_key(text) in _OPEN_ENDED else text for kind, text in days.items()}


def _fit_board_term(year: int, end: str, context: Context) -> tuple[dict[MentionKind, str], dict[str, str]]:
    """Fit bare years to the association's term of office (rule F11); return days and doubts.

    Before this year's term begins, only the office knows whether the board is in office already.
    """
    first = date.fromisoformat(f"{year}-{context.term_starts}")
    last = first.replace(year=year + context.term_years) - timedelta(days=1)
    setting = f"Enligt Inställningar börjar mandatperioden den {format_day(first, 'd MMMM')}."
    days = {MentionKind.FROM: first.isoformat(), MentionKind.TO: end}
    doubts = {MentionKind.FROM.value: f"Bara året står i filen. {setting} Kontrollera dagen."}
    if end == str(last.year):
        days[MentionKind.TO] = last.isoformat()
        doubts[MentionKind.TO] = "Bara året står i filen. Kontrollera dagen."
    if year == context.today.year and context.today < first:
        days[MentionKind.FROM] = f"år {year}"  # no date, so it has to be answered
        doubts[MentionKind.FROM] = f"Vilken dag börjar uppdraget? {setting} Ändra där om det är fel."
    return days, doubts


def _list_missing_field_doubts(values: dict[str, Any], context: Context) -> Iterator[tuple[str, str]]:
    """Yield a warning for each field that the file lacks, with the consequence."""
    body, member = values["body"], values["member_organisation"]
    if not values["email"]:
        yield "email", "Står inte i filen. Utan adress går det inte att kalla personen med e-post."
    if not values["role"]:
        yield "role", "Står inte i filen. Utan uppdrag läggs personen bara in i personregistret."
        if not member:
            yield "member_organisation", "Behövs för ett uppdrag i styrelsen."
        return
    if not values["valid_from"]:
        yield "valid_from", "Står inte i filen. Lämnas det tomt gäller uppdraget från i dag."
        if not values["valid_to"]:
            yield "valid_to", "Lämnas det tomt gäller uppdraget tills vidare."
    if values["role"] == Role.SUBSTITUTE and not values["order_of_call"]:
        yield "order_of_call", "Ordningen för inkallelse står inte i filen."
    if body == context.board and not member:
        yield ("member_organisation", "Står inte i filen. Ett uppdrag i styrelsen hör till en medlem.")
    if context.members and body and member and member not in context.members:
        new = "ännu och läggs till" if guess_party_type(member) else "i förbundet. Välj i listan"
        yield "member_organisation", f"{member} är inte medlem {new}."
    if context.bodies and body and body not in context.bodies:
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
        return [row.as_json(*names) | {"order_of_call": row["order_of_call"] or 0} for row in sorted_rows]

    return {group.name: list_sorted_json(group) for group in (SEATS, VACANT)}
