"""Template contexts for minutes and extracts, used by the Word documents and the pages."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, cast

from app.association.organisation.domain import (
    Letterhead,
    build_letterhead,
    format_genitive,
    format_mid_sentence,
)
from app.documents.word import Value, parse_prose, parse_prose_lines
from app.kernel.text.swedish import capfirst, format_day, join_words
from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain import acts, freezing, outcomes, roster, sentences
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, lines_of
from app.meetings.minutes.domain.terms import LISTS, runs, runs_label, signatures_at
from app.meetings.minutes.models import MinutesVersion

Context = dict[str, Value]


def minutes_context(facts: MinutesFacts, association: Letterhead) -> Context:
    """Build the context of the minutes, which is frozen with them and shown on their page."""
    people = roster.roster(facts)
    wanted = freezing.signers(facts)
    meeting = (
        f"{format_genitive(format_mid_sentence(facts.body_name))} sammanträde den "
        f"{facts.hours.dates_in_words}"
    )
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Protokoll",
        "organ": facts.body_name,
        "datum": facts.held_on.isoformat(),
        "sammantradesdatum": facts.hours.dates,
        "dnr": facts.case_number,
        "rubrik": f"Protokoll från {meeting}",
        **add_details({**_rosters(people), "franvarande": _absent(people.absent)}),
        "plats_och_tid": f"{facts.place}, {outcomes.sittings(facts)}",
        "justerare": join_words(person.name for person in facts.attesters),
        "justeringens_plats_och_tid": _attestation_words(facts),
        "justeras_senast": dates_of(facts).last_day.isoformat(),
        "paragrafspann": facts.span,
        "beslut_forst": facts.charter.decision_first,
        "underskrifter": [
            freezing.signature_row(
                one,
                wrote_too=freezing.also_wrote(facts, one),
                spans=freezing.signed_spans(facts, one),
            )
            for one in wanted
        ],
        "signatarer": [{"namn": signer.name, "initialer": ""} for signer in wanted],
        "anslag": {
            "organ": f"{facts.body_name} för {association.name}",
            "sammantradesdatum": facts.hours.dates,
            "paragrafspann": facts.span,
            "anslaget_satts_upp": "",
            "overklagande_sista_dag": "",
            "anslaget_tas_ned": "",
            "forvaras": facts.kept_at,
            "underskrift": "",
        },
        "paragrafer": [_paragraph(facts, one) for one in facts.paragraphs],
        "deltagande": _participation(facts),
    }


def dates_of(facts: MinutesFacts) -> freezing.AttestationDates:
    """Return when the minutes are to be attested, by the association's rules (rule K7)."""
    return freezing.attestation_dates(facts.hours.last_day, facts.charter)


def signed_context(version: MinutesVersion) -> Context:
    """Return the frozen context with each signature's date added, for display only."""
    rows = zip(version.data["underskrifter"], version.signatures, strict=True)
    signed = [{**row, "justerat": one.attested_on.isoformat() if one else ""} for row, one in rows]
    return {**version.data, "underskrifter": signed}


def extract_context(
    frozen: Mapping[str, Any],
    *,
    numbers: Sequence[int],
    pattern: str,
    year: int,
    attested: Sequence[date],
    posted: str,
    certified_by: tuple[str, str],
    town_and_day: str,
) -> Context:
    """Build the context of an extract: some §§ of the frozen minutes and their participants.

    ``frozen`` is the context that the minutes were rendered from, ``attested`` the date of each
    signature in the order of the signers, ``posted`` a sentence about the notice, and
    ``certified_by`` a name and a role.
    """
    chosen = [i for i, one in enumerate(frozen["paragrafer"]) if one["tal"] in set(numbers)]
    rows = [frozen["paragrafer"][i] for i in chosen]
    cases = {row["dnr"] for row in rows if row["dnr"]}
    last = max(attested)
    return {
        **{name: frozen[name] for name in ("forbund", "organ", "datum", "sammantradesdatum")},
        **_took_part(frozen, chosen, pattern, year),
        "dokumenttyp": "Protokollsutdrag",
        "dnr": cases.pop() if len(cases) == 1 else frozen["dnr"],
        "rubrik": frozen["rubrik"].replace("Protokoll från", "Utdrag ur protokoll från", 1),
        "plats_och_tid": frozen["plats_och_tid"],
        "justerare": frozen["justerare"],
        "paragrafspann": runs_label(pattern, runs(sorted(numbers)), year),
        "beslut_forst": frozen["beslut_forst"],
        **signatures_at(frozen, numbers, attested=attested, pattern=pattern, year=year),
        "justerat": f"Protokollet justerades den {format_day(last)}.",
        "anslaget": posted,
        "bestyrkande": {
            "text": "Utdragets överensstämmelse med protokollet intygas.",
            "ort_datum": town_and_day,
            "namn": certified_by[0],
            "roll": certified_by[1],
        },
        "paragrafer": rows,
    }


def _attestation_words(facts: MinutesFacts) -> str:
    """Return "Kansliet, måndagen den 28 november 2016 kl. 13.00", as far as it is agreed."""
    place, day, at = facts.attestation_place, facts.attestation_on, facts.attestation_time
    when = (
        f"{format_day(day, 'EEEE')}en den {format_day(day)}{sentences.at_words(at)}" if day else ""
    )
    return capfirst(", ".join(filter(None, (place, when))))


def add_details(context: Mapping[str, Any]) -> Context:
    """Return the cover's lists of people, adding a line with each person's role and so on."""
    return {
        group: [{**person, "uppgifter": _join_details(person)} for person in context[group]]
        for group in (*LISTS, "franvarande")
        if group in context
    }


def _join_details(person: Mapping[str, str]) -> str:
    role = person.get("titel") or person.get("roll", "")
    if person.get("ersatter"):
        role = f"{role} för {person['ersatter']}"
    return ", ".join(filter(None, (role, person.get("organisation"), person.get("paragrafer"))))


def _rosters(lists: roster.Roster) -> Context:
    groups = (lists.deciding, lists.not_serving, lists.others)
    return {
        name: [_person(name, entry) for entry in group]
        for name, group in zip(LISTS, groups, strict=True)
    }


def _absent(entries: Sequence[roster.RosterLine]) -> list[Value]:
    """Build the cover's list of seat holders who never attended."""
    return [
        {name: value for name, value in _person("franvarande", one).items() if name != "paragrafer"}
        for one in entries
    ]


def _person(group: str, entry: roster.RosterLine) -> Context:
    person: Context = {
        "namn": entry.name,
        "roll": entry.role,
        "organisation": entry.organisation,
        "text": f"{entry.name}, {entry.role}",
        "paragrafer": entry.spans,
    }
    if group == "beslutande":
        person["ersatter"] = ", ".join(" ".join(filter(None, pair)) for pair in entry.replaces)
    if group == "ovriga":
        person |= {"roll": "", "titel": entry.role}
    return person


def _participation(facts: MinutesFacts) -> Context:
    """Record each §'s participants and quorum, so that extracts need only the frozen data."""
    people: list[Context] = []
    places = []
    for one in facts.paragraphs:
        found = _rosters(roster.roster_at(facts, one.place))
        place: Context = {"beslutsforhet": roster.quorum_words(facts.table, one.place)}
        for name in LISTS:
            rows = cast("list[Context]", found[name])
            people += [row for row in rows if row not in people]
            place[name] = [people.index(row) for row in rows]
        places.append(place)
    return {"personer": people, "paragrafer": places}


def _took_part(
    frozen: Mapping[str, Any], chosen: Sequence[int], pattern: str, year: int
) -> Context:
    """Build the three participant lists for an extract, with §§ for those not at all of them."""
    people, places = frozen["deltagande"]["personer"], frozen["deltagande"]["paragrafer"]
    lists: dict[str, list[dict[str, Any]]] = {}
    for name in LISTS:
        seen: list[tuple[dict[str, Any], list[int], list[str]]] = []  # with whole §§ and parts
        for i in chosen:
            for person in (people[at] for at in places[i][name]):
                known = next((one for one in seen if _alike(one[0], person)), None)
                if known is None:
                    known = ({**person}, [], [])
                    seen.append(known)
                row, whole, parts = known
                if len(person["roll"]) > len(row["roll"]):
                    row |= {"roll": person["roll"], "text": person["text"]}
                if person["paragrafer"]:
                    parts.append(person["paragrafer"])
                else:
                    whole.append(frozen["paragrafer"][i]["tal"])
        lists[name] = [
            {**row, "paragrafer": ", ".join([*_spans(whole, pattern, year), *parts])}
            if len(whole) < len(chosen)
            else row
            for row, whole, parts in seen
        ]
    # Anyone who served is listed only as deciding, as on the minutes' front page.
    served = {(row["namn"], row["organisation"]) for row in lists[LISTS[0]]}
    idle = [row for row in lists[LISTS[1]] if (row["namn"], row["organisation"]) not in served]
    return {**lists, LISTS[1]: idle}


def _alike(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Return whether two rows are the same person, differing at most by a role in part of a §."""
    names = ("namn", "organisation", "titel", "ersatter")
    if any(one.get(name) != other.get(name) for name in names):
        return False
    short, long = sorted((one["roll"], other["roll"]), key=len)
    return bool(short == long or (long.startswith(short) and "del av" in long))


def _spans(numbers: Sequence[int], pattern: str, year: int) -> list[str]:
    return [runs_label(pattern, runs(numbers), year)] if numbers else []


def _paragraph(facts: MinutesFacts, one: ParagraphFacts) -> Context:
    charter = facts.charter
    proposal = list_printed_proposal(one)
    is_partial = one.summoned_proposal is None and len(proposal) < len(one.proposal)
    proposal_lead = _DIFFERING_PART if is_partial else _lead(charter.proposal_words)
    return {
        "tal": one.number,
        "nummer": one.label,
        "rubrik": one.heading,
        "dnr": one.case_number,
        "omedelbart_justerad": outcomes.immediate_sentence(one),
        "narvaro": opening_sentences(facts, one.place),
        "jav": list(roster.recusal_sentences(facts, one.place)),
        "bakgrund": parse_prose(one.background),
        "forslag_inledning": proposal_lead if proposal else "",
        "forslag": proposal,
        **acts.deliberation_data(facts, one),
        "beslut_inledning": _lead(charter.decision_words) if one.clauses else "",
        "beslut": list(one.clauses),
        "reservationer_rubrik": acts.reservation_heading(facts, one.place),
        "reservationer": list(acts.reservation_sentences(facts, one.place)),
        "anteckningar": [
            *acts.statement_sentences(facts, one.place),
            *sentences.leaving_sentences(facts, one.place),
            *outcomes.closing_notes(one),
            *parse_prose_lines(one.notes),
        ],
        "bilagor": [
            {
                "nr": str(annex.number),
                "titel": annex.title,
                "text": f"Bilaga {annex.number}, {annex.title}",
            }
            for annex in one.annexes
        ],
        "expedieras": lines_of(one.dispatch_to),
    }


def opening_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a §'s introductory sentences: order, closed doors, attendance, adjournments."""
    return [
        *outcomes.course_sentences(facts, place),
        *sentences.presence_sentences(facts, place),
        *outcomes.break_sentences(facts, place),
    ]


def composed_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the sentences that Klubba generates for a §, to show to the secretary."""
    return [
        *opening_sentences(facts, place),
        *sentences.leaving_sentences(facts, place),
        *roster.recusal_sentences(facts, place),
    ]


_DIFFERING_PART = "Förslaget löd, i den del som skiljer sig från beslutet"


def list_printed_proposal(paragraph: ParagraphFacts) -> list[Value]:
    """Return the proposed att-satser that the decision does not repeat word for word.

    Standing items print none. A proposal that was changed after the summons is printed whole.
    """
    if paragraph.summoned_proposal is not None:
        return [*paragraph.summoned_proposal]
    if not paragraph.clauses or paragraph.standing is not StandingPart.NONE:
        return []
    return [clause for clause in paragraph.proposal if clause not in paragraph.clauses]


def _lead(words: str) -> str:
    """Return the words without the colon that the layout writes."""
    return words.strip().removesuffix(":")
