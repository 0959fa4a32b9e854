"""Find the header of a list of people by its usual column names. Pure."""

import re
from dataclasses import replace
from itertools import pairwise

from app.imports.existing_data.domain.grant_facts import PARTY_PATTERN
from app.imports.existing_data.domain.headers import TableHeader, build_synonyms, find_header, transpose_if_sideways
from app.imports.existing_data.domain.source import SourceTable, comparison_key
from app.kernel.core.actor import Role

COLUMNS = build_synonyms(
    given="förnamn, tilltalsnamn, first name, fnamn",
    family="efternamn, last name, enamn",
    name="namn, för- och efternamn, fullständigt namn, name, visningsnamn, person, "
    "förtroendevald, representant, kontaktperson",
    email="e-post, e-postadress, e-mail, mejl, mejladress, mail, mailadress, epost*",
    mobile="mobil, mobiltelefon, mobilnummer, mobilnr, mobile, mobil*",
    telephone="telefon, direkt, tel, tfn, telefonnummer, telefonnr, telnr, arbetstelefon, phone, telefon*",
    role="uppdrag, roll, funktion, post, ord/ers, o/e, ordinarie/ersättare, ledamot/ersättare, uppdragstyp",
    title="ytterligare uppdrag, uppdrag, roll, funktion, presidium, befattning, titel, title*",
    note="anmärkning, anm, kommentar, notering, anteckning*, övrigt, status",
    order="ordning, inkallelseordning, inkallandeordning, turordning, inträdesordning, "
    "rangordning, ersättarordning, ersättare nr, ers nr, plats nr, ordningsnummer, prio, "
    "kallas in, inkallas, ordning*",
    number="löpnummer, nr, #, plats, löpnr",
    member="medlem, huvudman, part, medlemsorganisation, förbundsmedlem, representerar, "
    "företräder, utsedd av, vald av, nominerad av, organisation, myndighet, kommun, företag, "
    "company, organization name, uppdragsgivare, arbetsgivare",
    active="aktiv, aktuell, sittande",
    body="organ, grupp, nämnd",
    starts="från och med, fr.o.m., från, start, startdatum, tillträde, vald från, gäller från, "
    "mandat från, mandat fr.o.m., uppdrag från, mandatstart, vald, invald, tillträdde, "
    "från datum, uppdraget börjar, börjar, fr, giltig från, giltig fr.o.m.",
    ends="till och med, t.o.m., till, slut, slutdatum, vald till, gäller till, mandat till, "
    "mandat t.o.m., uppdrag till, mandatslut, end, avgår, avgick, frånträde, till datum, "
    "uppdraget slutar, slutar, giltig till, giltig t.o.m.",
    term="mandatperiod, mandattid, period, mandat, uppdragstid",
    # Called as the roles that they stand for.
    regular="ordinarie ledamot, ordinarie, ledamot, ledamöter, ordinarie ledamöter",
    substitute="ersättare, personlig ersättare, suppleant, suppleanter",
)
SIDES = (Role.REGULAR, Role.SUBSTITUTE)
_NAMING = ("name", "family", *SIDES)


def transpose_people_table(table: SourceTable) -> SourceTable:
    """Transpose a table that has a column for each person or member."""
    has_member_columns = any(sum(map(bool, map(PARTY_PATTERN.fullmatch, line.filled))) > 1 for line in table.lines)
    if has_member_columns:
        return transpose_if_sideways(table, COLUMNS, min_columns=2)
    return transpose_if_sideways(table, {name: words for name, words in COLUMNS.items() if name not in SIDES})


def find_people_header(table: SourceTable) -> TableHeader | None:
    """Find the header of a table that has a column of names."""
    head = find_header(table, COLUMNS)
    if head is None or not head.columns.keys() & set(_NAMING):
        return None
    head = _map_paired_name_columns(head)
    # A row with contact details is a person, even if it says "Ordinarie" and "Tel.".
    return None if re.search(r"@|\d{3}[- ]\d\d|: \w+ [A-ZÅÄÖ]", head.line.text) else head


def _map_paired_name_columns(head: TableHeader) -> TableHeader:
    """Map two name columns by the "Ordinarie" and "Ersättare" headings above them."""
    rows = [*head.above[-1:], head.line, *head.below[:1]]
    for upper, lower in pairwise(rows):
        names = [n for n, cell in enumerate(lower.cells) if comparison_key(cell.text) in {"namn", "förnamn"}]
        upper_header = find_header(SourceTable((upper,)), COLUMNS)
        if len(names) > 1 and upper_header and upper_header.columns.keys() >= {Role.REGULAR, Role.SUBSTITUTE}:
            below = tuple(line for line in head.below if line is not lower)
            above = tuple(line for line in head.above if line is not upper)
            return replace(head, line=lower, columns=upper_header.columns, above=above, below=below)
    return head
