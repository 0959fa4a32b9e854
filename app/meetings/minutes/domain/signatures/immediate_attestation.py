"""Immediate attestation of a single §: its signers, checks and document (rule IMM). Pure.

The § is exactly the same as in the minutes; its document adds who took part in it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from app.kernel.text.swedish import format_time
from app.meetings.minutes.domain.attendance.attendance_sentences import BY_THE_REGISTER
from app.meetings.minutes.domain.attendance.recusal_text import list_recused_at
from app.meetings.minutes.domain.decision.outcomes import ATTESTED_AT_ONCE
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.lifecycle.adjournment_days import build_days_of_paragraphs, format_moment
from app.meetings.minutes.domain.locking.freeze_checks import paragraph_problems, warn_of_changed_duties
from app.meetings.minutes.domain.signatures.signers import SignerFacts, build_signature_row, with_stand_ins
from app.meetings.minutes.domain.signatures.substitute_signers import check_paragraph_stand_ins
from app.meetings.minutes.domain.terms import CAPACITY_WORDS, ROSTER_KEYS, Problem, SignerRole
from app.meetings.minutes.domain.voting.vote_checks import warn_of_missing_propositions

KIND_HEADING = "Omedelbart justerad paragraf"

# The fields of a § and their names on the page. The sentence on immediate attestation is left out,
# since it gets its date only in the whole minutes.
_COMPARED_FIELDS = {
    "tal": "numret",
    "nummer": "numret",
    "rubrik": "rubriken",
    "dnr": "diarienumret",
    "narvaro": "det som står om närvaron",
    "jav": "jävet",
    "bakgrund": "bakgrunden",
    "forslag_inledning": "förslaget",
    "forslag": "förslaget",
    "yrkanden": "yrkandena",
    "propositionsordning": "propositionsordningen",
    "omrostningar": "omröstningen",
    "beslut_inledning": "beslutet",
    "beslut": "beslutet",
    "reservationer_rubrik": "reservationerna",
    "reservationer": "reservationerna",
    "anteckningar": "anteckningarna",
    "bilagor": "bilagorna",
    "expedieras": "vilka beslutet expedieras till",
}


def list_paragraph_signers(facts: MinutesFacts, place: int) -> list[SignerFacts]:
    """List those who are to sign a § attested alone: the appointed signers, or their stand-ins."""
    return with_stand_ins(facts, list_appointed_paragraph_signers(facts, place))


def list_appointed_paragraph_signers(facts: MinutesFacts, place: int) -> list[SignerFacts]:
    """List the signers of a § attested alone: chair, secretary, attesters (rules IMM, ATT).

    An attester who was recused from the § does not sign it. A person with two roles signs once.
    """
    table = facts.table
    candidates = [(table.chair(place, question), SignerRole.CHAIR) for question in table.questions_at(place)]
    candidates += [(table.secretary(place, question), SignerRole.SECRETARY) for question in table.questions_at(place)]
    candidates += [(person, SignerRole.ATTESTER) for person in facts.attesters_at(place)]
    signers_by_id: dict[int, SignerFacts] = {}
    for person, role in candidates:
        if person is not None:
            signers_by_id.setdefault(person.person_id, SignerFacts(person.person_id, person.name, role))
    return list(signers_by_id.values())


def immediate_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Problem]:
    """Return what is missing before a § can be frozen by itself (rules IMM, K6, ATT)."""
    problems = []
    if not paragraph.at_once:
        problems.append(paragraph.problem("not_declared", "paragrafen är inte förklarad omedelbart justerad."))
    if not facts.attesters:
        advice = "Välj den som utsågs på sammanträdet, så att paragrafen kan justeras."
        problems.append(Problem("immediate.no_attester", None, f"Ingen justerare är vald. {advice}"))
    signers = list_appointed_paragraph_signers(facts, paragraph.place)
    problems += check_paragraph_stand_ins(facts, signers, paragraph.place)
    problems += warn_of_missing_propositions(facts, paragraph)
    return [*problems, *warn_of_changed_duties(facts), *paragraph_problems(facts, paragraph)]


def list_changes_since_frozen(frozen: Mapping[str, Any], current: Mapping[str, Any], place: int) -> list[str]:
    """Name in Swedish the parts of a § that have changed since it was frozen alone (rule IMM).

    ``frozen`` is the context of its own document, and ``current`` that of the whole minutes, where
    the § is at ``place`` (from 1).
    """
    frozen_paragraph, current_paragraph = frozen["paragrafer"][0], current["paragrafer"][place - 1]
    changed_names = [
        word for name, word in _COMPARED_FIELDS.items() if frozen_paragraph[name] != current_paragraph[name]
    ]
    if _extract_participation(frozen, 1) != _extract_participation(current, place):
        changed_names.append("vilka som deltog eller vad de heter i personregistret")
    return list(dict.fromkeys(changed_names))


def with_attendee_names(facts: MinutesFacts, names: Mapping[int, str]) -> MinutesFacts:
    """Return the minutes with other names for some people, by person id."""
    people = (replace(attendee, name=names.get(attendee.person_id, attendee.name)) for attendee in facts.attendees)
    return replace(facts, attendees=tuple(people))


def with_frozen_seats(facts: MinutesFacts, frozen: Mapping[str, Any]) -> MinutesFacts:
    """Return the minutes with the number of seats that a § was frozen with. Only its document holds that."""
    _serving, _of, seats = frozen["deltagande"]["paragrafer"][0]["beslutsforhet"].partition(",")[0].split()
    is_proposed = any(BY_THE_REGISTER in sentence for sentence in frozen["paragrafer"][0]["narvaro"])
    return replace(facts, seats=int(seats), seats_are_proposed=is_proposed)


def _extract_participation(context: Mapping[str, Any], place: int) -> list[object]:
    """Return a §'s participants, their roles and its quorum from a context, for comparing."""
    people, participation = (context["deltagande"]["personer"], context["deltagande"]["paragrafer"][place - 1])
    rows = [(row["namn"], row["text"], row.get("ersatter", "")) for row in people]
    names = [[rows[index] for index in participation[name]] for name in ROSTER_KEYS]
    return [*names, participation["beslutsforhet"]]


def check_immediate_paragraphs(facts: MinutesFacts, differing: Mapping[int, Sequence[str]]) -> list[Problem]:
    """List the problems that immediately attested §§ cause for the whole minutes (rule IMM).

    ``differing`` has, by the id of a § that is frozen alone, the parts that have changed since.
    """
    problems: list[Problem] = []
    for paragraph in facts.paragraphs:
        problems += _check_immediate_paragraph(paragraph, differing.get(paragraph.id, ()))
    return problems


def _check_immediate_paragraph(paragraph: ParagraphFacts, differing: Sequence[str]) -> Iterator[Problem]:
    """Report a § for immediate attestation that is not locked, not signed, or changed."""
    if paragraph.at_once and paragraph.immediate_version is None:
        yield paragraph.warning(
            "immediate_not_frozen",
            "paragrafen ska justeras omedelbart men är inte låst för det. Lås den först om den ska justeras för sig. "
            "Annars justeras den med resten av protokollet, och det står inte att den justeras omedelbart.",
        )
    if paragraph.immediate_version is not None and paragraph.immediate_version.attested_on is None:
        yield paragraph.problem(
            "immediate_not_attested",
            "paragrafen är låst för omedelbar justering, men alla har inte justerat "
            "den. Vänta tills de har gjort det, eller lås upp den.",
        )
    if differing:
        yield paragraph.problem(
            "immediate_differs",
            "paragrafen är omedelbart justerad och ska lyda likadant i protokollet, "
            f"men {', '.join(differing)} skiljer sig. Återställ det som har ändrats.",
        )


_MINUTES_FROM = "Protokoll från"

_COPIED_KEYS = ("forbund", "organ", "datum", "dnr", "sammantradesdatum", "justerare", "beslut_forst")


def build_immediate_context(
    facts: MinutesFacts, paragraph: ParagraphFacts, minutes_context: Mapping[str, Any]
) -> dict[str, Any]:
    """Build the context of a single §'s document from that of the whole minutes."""
    people, participation = _extract_participants(minutes_context, paragraph.place)
    signers = list_paragraph_signers(facts, paragraph.place)
    marks = [mark for mark in minutes_context.get("sekretess", ()) if mark["nummer"] == paragraph.label]
    return {
        **{name: minutes_context[name] for name in _COPIED_KEYS},
        **({"sekretess": marks} if marks else {}),
        **build_days_of_paragraphs(minutes_context, [paragraph.place - 1]),
        **{name: [people[index] for index in participation[name]] for name in ROSTER_KEYS},
        "dokumenttyp": KIND_HEADING,
        "rubrik": minutes_context["rubrik"].replace(_MINUTES_FROM, f"Omedelbart justerad {paragraph.label} från", 1),
        "protokollets_rubrik": minutes_context["rubrik"],
        "inledning": f"{paragraph.label} justeras omedelbart och för sig. "
        "Protokollet från sammanträdet "
        "hänvisar till paragrafen, som behåller sitt nummer.",
        "plats_och_tid": _format_place_and_time(facts, minutes_context),
        "beslutsforhet": participation["beslutsforhet"],
        "javiga": _build_recused_rows(facts, paragraph.place),
        "paragrafspann": paragraph.label,
        "underskrifter": [
            build_signature_row(signer, wrote_too=_also_took_minutes(facts, paragraph, signer)) for signer in signers
        ],
        "signatarer": [{"namn": signer.name, "initialer": ""} for signer in signers],
        "anslag": {**minutes_context["anslag"], "paragrafspann": paragraph.label},
        "paragrafer": [{**minutes_context["paragrafer"][paragraph.place - 1], "omedelbart_justerad": ATTESTED_AT_ONCE}],
        "deltagande": {"personer": people, "paragrafer": [participation]},
    }


def _also_took_minutes(facts: MinutesFacts, paragraph: ParagraphFacts, signer: SignerFacts) -> bool:
    secretary = facts.table.secretary(paragraph.place)
    is_secretary = secretary is not None and secretary.person_id == signer.person_id
    return is_secretary and signer.role is not SignerRole.SECRETARY


def _extract_participants(
    minutes_context: Mapping[str, Any], place: int
) -> tuple[list[Mapping[str, Any]], dict[str, Any]]:
    """Return a §'s participants, and their indexes in each of the three lists."""
    participation = minutes_context["deltagande"]
    paragraph_participation = participation["paragrafer"][place - 1]
    person_indexes = [index for name in ROSTER_KEYS for index in paragraph_participation[name]]
    people = [participation["personer"][index] for index in person_indexes]
    lists = {name: [person_indexes.index(index) for index in paragraph_participation[name]] for name in ROSTER_KEYS}
    return people, {"beslutsforhet": paragraph_participation["beslutsforhet"], **lists}


def _format_place_and_time(facts: MinutesFacts, minutes_context: Mapping[str, Any]) -> str:
    """Return where and when; a meeting that still goes on has no end yet."""
    if facts.closed_at is not None:
        return str(minutes_context["plats_och_tid"])
    opened_at = facts.opened_at or facts.starts_at
    opened = format_moment(facts.held_on, opened_at) if facts.day_breaks else f"kl. {format_time(opened_at)}"
    return f"{facts.place}, öppnat {opened}"


def _build_recused_rows(facts: MinutesFacts, place: int) -> list[dict[str, str]]:
    """Build a document row for each person who was recused from the §."""
    return [
        {
            "namn": person.name,
            "roll": CAPACITY_WORDS[person.capacity],
            "organisation": person.where,
            "text": f"{person.name}, {CAPACITY_WORDS[person.capacity]}{where and f',{where}'}",
        }
        for person, where in list_recused_at(facts, place)
    ]
