"""Template contexts for minutes and extracts, used by the Word documents and the pages."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, cast

from app.association.organisation.domain.bodies import format_genitive, format_mid_sentence
from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
from app.documents.kinds.layout import describe_person
from app.documents.signed_papers.domain import Passage
from app.documents.word import Value, parse_prose, parse_prose_lines
from app.kernel.text.swedish import capfirst, format_day, join_words
from app.meetings.corrections.domain.correction import list_paragraph_texts
from app.meetings.minutes.domain.attendance import attendance_lists, attendance_sentences, recusal_text
from app.meetings.minutes.domain.decision import outcomes, quick_outcomes
from app.meetings.minutes.domain.decision.printed_proposal import list_printed_proposal
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, split_nonblank_lines
from app.meetings.minutes.domain.lifecycle import adjournment_days, breaks
from app.meetings.minutes.domain.signatures import signing_deadline
from app.meetings.minutes.domain.signatures.signers import (
    build_signature_row,
    format_signed_spans,
    is_chair_and_secretary,
    list_signers,
)
from app.meetings.minutes.domain.terms import ROSTER_KEYS, build_extract_signatures, format_runs_label, group_into_runs
from app.meetings.minutes.domain.voting import deliberation_context, reservations, statements
from app.meetings.minutes.models import MinutesVersion

Context = dict[str, Value]
_RETYPED_PARTS = ("nummer", "rubrik", "bakgrund", "beslut", "anteckningar")  # Klubba words the others by itself
_STOCK_SENTENCES = {quick_outcomes.NO_INFORMATION, quick_outcomes.NO_OTHER_QUESTIONS, quick_outcomes.ROLL_CALL}


def build_minutes_context(facts: MinutesFacts, association: Letterhead) -> Context:
    """Build the context of the minutes, which is frozen with them and shown on their page."""
    lists = attendance_lists.build_roster(facts)
    signers = list_signers(facts)
    days = adjournment_days.format_dates_in_words(facts)
    meeting_name = f"{format_genitive(format_mid_sentence(facts.body_name))} sammanträde {days}"
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Protokoll",
        "organ": facts.body_name,
        "datum": facts.held_on.isoformat(),
        "sammantradesdatum": adjournment_days.format_dates(facts),
        "dnr": facts.case_number,
        "rubrik": f"Protokoll från {meeting_name}",
        **add_person_details({**_build_roster_lists(lists), "franvarande": _build_absent_list(lists.absent)}),
        "plats_och_tid": f"{facts.place}, {breaks.format_sitting_hours(facts)}",
        "justerare": join_words(person.name for person in facts.attesters),
        "justeringens_plats_och_tid": _describe_attestation_place(facts),
        "justeras_senast": compute_attestation_dates(facts).last_day.isoformat(),
        "paragrafspann": facts.span,
        "beslut_forst": facts.charter.decision_first,
        "underskrifter": [
            build_signature_row(
                signer, wrote_too=is_chair_and_secretary(facts, signer), spans=format_signed_spans(facts, signer)
            )
            for signer in signers
        ],
        "signatarer": [{"namn": signer.name, "initialer": ""} for signer in signers],
        "anslag": {
            "organ": f"{facts.body_name} för {association.name}",
            "sammantradesdatum": adjournment_days.format_dates(facts),
            "paragrafspann": facts.span,
            "anslaget_satts_upp": "",
            "overklagande_sista_dag": "",
            "anslaget_tas_ned": "",
            "forvaras": facts.kept_at,
            "underskrift": "",
        },
        "paragrafer": [_build_paragraph_context(facts, paragraph) for paragraph in facts.paragraphs],
        "deltagande": _build_participation(facts),
    }


def compute_attestation_dates(facts: MinutesFacts) -> signing_deadline.AttestationDates:
    """Return when the minutes are to be attested, by the association's rules (rule K7)."""
    return signing_deadline.attestation_dates(facts.hours.last_day, facts.charter)


def build_signed_context(version: MinutesVersion) -> Context:
    """Return the frozen context with each signature's date added, for display only."""
    rows = zip(version.data["underskrifter"], version.signatures, strict=True)
    signature_rows = [
        {**row, "justerat": signature.attested_on.isoformat() if signature else ""} for row, signature in rows
    ]
    return {**version.data, "underskrifter": signature_rows}


def build_extract_context(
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
    chosen_indexes = [i for i, paragraph in enumerate(frozen["paragrafer"]) if paragraph["tal"] in set(numbers)]
    rows = [frozen["paragrafer"][i] for i in chosen_indexes]
    case_numbers = {row["dnr"] for row in rows if row["dnr"]}
    last_attested_on = max(attested)
    return {
        **{name: frozen[name] for name in ("forbund", "organ", "datum", "sammantradesdatum")},
        **adjournment_days.build_days_of_paragraphs(frozen, chosen_indexes),
        **_build_extract_participants(frozen, chosen_indexes, pattern, year),
        "dokumenttyp": "Protokollsutdrag",
        "dnr": case_numbers.pop() if len(case_numbers) == 1 else frozen["dnr"],
        "rubrik": frozen["rubrik"].replace("Protokoll från", "Utdrag ur protokoll från", 1),
        "plats_och_tid": frozen["plats_och_tid"],
        "justerare": frozen["justerare"],
        "paragrafspann": format_runs_label(pattern, group_into_runs(sorted(numbers)), year),
        "beslut_forst": frozen["beslut_forst"],
        **build_extract_signatures(frozen, numbers, attested=attested, pattern=pattern, year=year),
        "justerat": f"Protokollet justerades den {format_day(last_attested_on)}.",
        "anslaget": posted,
        "bestyrkande": {
            "text": "Utdragets överensstämmelse med protokollet intygas.",
            "ort_datum": town_and_day,
            "namn": certified_by[0],
            "roll": certified_by[1],
        },
        "paragrafer": rows,
    }


def _describe_attestation_place(facts: MinutesFacts) -> str:
    """Return "Kansliet, måndagen den 28 november 2016 kl. 13.00", as far as it is agreed."""
    place, day, clock_time = facts.attestation_place, facts.attestation_on, facts.attestation_time
    when = (
        f"{format_day(day, 'EEEE')}en den {format_day(day)}{attendance_sentences.format_time_suffix(clock_time)}"
        if day
        else ""
    )
    return capfirst(", ".join(filter(None, (place, when))))


def add_person_details(context: Mapping[str, Any]) -> Context:
    """Return the cover's lists of people, adding a line with each person's role and so on."""
    return {
        group: [{**person, "uppgifter": describe_person(person)} for person in context[group]]
        for group in (*ROSTER_KEYS, "franvarande")
        if group in context
    }


def _build_roster_lists(lists: attendance_lists.Roster) -> Context:
    groups = (lists.deciding, lists.not_serving, lists.others)
    return {
        name: [_build_person_context(name, entry) for entry in group]
        for name, group in zip(ROSTER_KEYS, groups, strict=True)
    }


def _build_absent_list(entries: Sequence[attendance_lists.RosterLine]) -> list[Value]:
    """Build the cover's list of seat holders who never attended."""
    return [
        {name: value for name, value in _build_person_context("franvarande", entry).items() if name != "paragrafer"}
        for entry in entries
    ]


def _build_person_context(group: str, entry: attendance_lists.RosterLine) -> Context:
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


def _build_participation(facts: MinutesFacts) -> Context:
    """Record each §'s participants and quorum, so that extracts need only the frozen data."""
    people: list[Context] = []
    participations = []
    for paragraph in facts.paragraphs:
        lists = _build_roster_lists(attendance_lists.build_roster_at(facts, paragraph.place))
        participation: Context = {"beslutsforhet": attendance_lists.describe_quorum(facts.table, paragraph.place)}
        for name in ROSTER_KEYS:
            rows = cast("list[Context]", lists[name])
            people += [row for row in rows if row not in people]
            participation[name] = [people.index(row) for row in rows]
        if facts.day_breaks:
            participation["dag"] = facts.day_of(paragraph.place).isoformat()
        participations.append(participation)
    return {"personer": people, "paragrafer": participations}


def _build_extract_participants(
    frozen: Mapping[str, Any], chosen_indexes: Sequence[int], pattern: str, year: int
) -> Context:
    """Build the three participant lists for an extract, with §§ for those not at all of them."""
    people, places = frozen["deltagande"]["personer"], frozen["deltagande"]["paragrafer"]
    lists: dict[str, list[dict[str, Any]]] = {}
    for name in ROSTER_KEYS:
        entries: list[tuple[dict[str, Any], list[int], list[str]]] = []  # with whole §§ and parts
        for i in chosen_indexes:
            for person in (people[person_index] for person_index in places[i][name]):
                entry = next((candidate for candidate in entries if _is_same_person(candidate[0], person)), None)
                if entry is None:
                    entry = ({**person}, [], [])
                    entries.append(entry)
                row, whole_numbers, parts = entry
                if len(person["roll"]) > len(row["roll"]):
                    row |= {"roll": person["roll"], "text": person["text"]}
                if person["paragrafer"]:
                    parts.append(person["paragrafer"])
                else:
                    whole_numbers.append(frozen["paragrafer"][i]["tal"])
        lists[name] = [
            {**row, "paragrafer": ", ".join([*_format_spans(whole_numbers, pattern, year), *parts])}
            if len(whole_numbers) < len(chosen_indexes)
            else row
            for row, whole_numbers, parts in entries
        ]
    # Anyone who served is in both lists only if the minutes' front page has them so, which those of 1.0.0 have not.
    served = {(row["namn"], row["organisation"]) for row in lists[ROSTER_KEYS[0]]}
    served -= {(row["namn"], row["organisation"]) for row in frozen[ROSTER_KEYS[1]]}
    not_serving = [row for row in lists[ROSTER_KEYS[1]] if (row["namn"], row["organisation"]) not in served]
    return {**lists, ROSTER_KEYS[1]: not_serving}


def _is_same_person(row: Mapping[str, Any], other_row: Mapping[str, Any]) -> bool:
    """Return whether two rows are the same person, differing at most by a role in part of a §."""
    identity_keys = ("namn", "organisation", "titel", "ersatter")
    if any(row.get(name) != other_row.get(name) for name in identity_keys):
        return False
    short, long = sorted((row["roll"], other_row["roll"]), key=len)
    return bool(short == long or (long.startswith(short) and "del av" in long))


def _format_spans(numbers: Sequence[int], pattern: str, year: int) -> list[str]:
    return [format_runs_label(pattern, group_into_runs(numbers), year)] if numbers else []


def _build_paragraph_context(facts: MinutesFacts, paragraph: ParagraphFacts) -> Context:
    charter = facts.charter
    proposal = list_printed_proposal(paragraph)
    is_partial = paragraph.summoned_proposal is None and len(proposal) < len(paragraph.proposal)
    proposal_lead = _DIFFERING_PART if is_partial else _strip_colon(charter.proposal_words)
    return {
        "tal": paragraph.number,
        "nummer": paragraph.label,
        "rubrik": paragraph.heading,
        "dnr": paragraph.case_number,
        "omedelbart_justerad": outcomes.immediate_sentence(paragraph),
        "narvaro": opening_sentences(facts, paragraph.place),
        "jav": list(recusal_text.recusal_sentences(facts, paragraph.place)),
        "bakgrund": parse_prose(paragraph.background),
        "forslag_inledning": proposal_lead if proposal else "",
        "forslag": list(proposal),
        **deliberation_context.build_deliberation_context(facts, paragraph),
        "beslut_inledning": _strip_colon(charter.decision_words) if paragraph.clauses else "",
        "beslut": list(paragraph.clauses),
        "reservationer_rubrik": reservations.reservation_heading(facts, paragraph.place),
        "reservationer": list(reservations.reservation_sentences(facts, paragraph.place)),
        "anteckningar": [
            *filter(None, [paragraph.draft.upholding]),
            *statements.statement_sentences(facts, paragraph.place),
            *attendance_sentences.leaving_sentences(facts, paragraph.place),
            *outcomes.closing_notes(paragraph, is_never_reached=facts.is_never_reached(paragraph.place)),
            *parse_prose_lines(paragraph.notes),
        ],
        "bilagor": [
            {
                "nr": str(annex.number),
                "titel": annex.printed_title,
                "text": f"Bilaga {annex.number}, {annex.printed_title}",
            }
            for annex in paragraph.annexes
        ],
        "expedieras": split_nonblank_lines(paragraph.dispatch_to),
    }


def opening_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a §'s introductory sentences: order, closed doors, attendance, adjournments."""
    return [
        *adjournment_days.day_sentences(facts, place),
        *outcomes.course_sentences(facts, place),
        *attendance_sentences.presence_sentences(facts, place),
        *breaks.break_sentences(facts, place),
        *_describe_presenter(facts.at(place)),
    ]


def _describe_presenter(paragraph: ParagraphFacts) -> list[str]:
    is_presented = paragraph.presented_by and paragraph.outcome not in UNDECIDED
    return [f"Föredragande: {paragraph.presented_by.rstrip('.')}."] if is_presented else []


def list_generated_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the sentences that Klubba generates for a §, to show to the secretary."""
    return [
        *opening_sentences(facts, place),
        *attendance_sentences.leaving_sentences(facts, place),
        *recusal_text.recusal_sentences(facts, place),
    ]


_DIFFERING_PART = "Förslaget löd, i den del som skiljer sig från beslutet"


def _strip_colon(lead_in: str) -> str:
    """Return the words without the colon that the layout writes."""
    return lead_in.strip().removesuffix(":")


def list_retyped_passages(frozen: Mapping[str, Any]) -> list[Passage]:
    """List what the signed minutes must say if a transcript is true: who decided, and the texts of each §."""
    passages = [Passage(0, person["namn"]) for person in frozen["beslutande"]]
    for row in frozen["paragrafer"]:
        for key in _RETYPED_PARTS:
            texts = [text for text in list_paragraph_texts({key: row.get(key)}) if text not in _STOCK_SENTENCES]
            passages += [Passage(row["tal"], text, is_decision=key == "beslut") for text in texts]
    return passages
