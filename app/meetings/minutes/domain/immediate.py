"""Immediate attestation of a single §: its signers, checks and document (rule IMM). Pure.

The § is exactly the same as in the minutes; its document adds who took part in it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from app.kernel.text.swedish import format_time
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.freezing import SignerFacts, paragraph_problems, signature_row
from app.meetings.minutes.domain.presence import Attendee, recused
from app.meetings.minutes.domain.roster import out_at
from app.meetings.minutes.domain.terms import CAPACITY_WORDS, LISTS, Problem, SignerRole

KIND_HEADING = "Omedelbart justerad paragraf"

# The fields of a § and their names on the page. The sentence on immediate attestation is left out,
# since it gets its date only in the whole minutes.
_FIELDS = {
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


def signers_at(facts: MinutesFacts, place: int) -> list[SignerFacts]:
    """List the signers of a § attested alone: chair, secretary, attesters (rules IMM, ATT).

    An attester who was recused from the § does not sign it. A person with two roles signs once.
    """
    table = facts.table
    attesting = [person for person in facts.attesters if not recused(person, place)]
    wanted: list[tuple[Attendee | None, SignerRole]] = [
        *((table.chair(place, one), SignerRole.CHAIR) for one in table.asked(place)),
        *((table.secretary(place, one), SignerRole.SECRETARY) for one in table.asked(place)),
        *((person, SignerRole.ATTESTER) for person in attesting),
    ]
    found: dict[int, SignerFacts] = {}
    for person, role in wanted:
        if person is not None:
            one = SignerFacts(person.person_id, person.name, role)
            found.setdefault(person.person_id, one)
    return list(found.values())


def immediate_problems(facts: MinutesFacts, one: ParagraphFacts) -> list[Problem]:
    """Return what is missing before a § can be frozen by itself (rules IMM, K6, ATT)."""
    found = []
    if not one.at_once:
        found.append(
            one.problem("not_declared", "paragrafen är inte förklarad omedelbart justerad.")
        )
    if not facts.attesters:
        what = "Välj den som utsågs på sammanträdet, så att paragrafen kan justeras."
        found.append(Problem("immediate.no_attester", None, f"Ingen justerare är vald. {what}"))
    return [*found, *paragraph_problems(facts, one)]


def differences(frozen: Mapping[str, Any], now: Mapping[str, Any], place: int) -> list[str]:
    """Name in Swedish the parts of a § that have changed since it was frozen alone (rule IMM).

    ``frozen`` is the context of its own document, and ``current`` that of the whole minutes, where
    the § is at ``place`` (from 1).
    """
    was, becomes = frozen["paragrafer"][0], now["paragrafer"][place - 1]
    found = [word for name, word in _FIELDS.items() if was[name] != becomes[name]]
    if _took_part(frozen, 1) != _took_part(now, place):
        found.append("vilka som deltog eller vad de heter i personregistret")
    return list(dict.fromkeys(found))


def named(facts: MinutesFacts, names: Mapping[int, str]) -> MinutesFacts:
    """Return the minutes with other names for some people, by person id."""
    people = (replace(one, name=names.get(one.person_id, one.name)) for one in facts.attendees)
    return replace(facts, attendees=tuple(people))


def _took_part(data: Mapping[str, Any], place: int) -> list[object]:
    """Return a §'s participants, their roles and its quorum from a context, for comparing."""
    people, there = data["deltagande"]["personer"], data["deltagande"]["paragrafer"][place - 1]
    rows = [(row["namn"], row["text"], row.get("ersatter", "")) for row in people]
    names = [[rows[at] for at in there[name]] for name in LISTS]
    return [*names, there["beslutsforhet"]]


def whole_problems(facts: MinutesFacts, differing: Mapping[int, Sequence[str]]) -> list[Problem]:
    """List the problems that immediately attested §§ cause for the whole minutes (rule IMM).

    ``differing`` has, by the id of a § that is frozen alone, the parts that have changed since.
    """
    return [found for one in facts.paragraphs for found in _whole(one, differing.get(one.id, ()))]


def _whole(one: ParagraphFacts, differing: Sequence[str]) -> Iterator[Problem]:
    if one.at_once and one.immediate_version is None:
        yield one.warning(
            "immediate_not_frozen",
            "paragrafen ska justeras omedelbart men är inte låst för det. Lås den "
            "först om den ska justeras för sig.",
        )
    if one.immediate_version is not None and one.immediate_version.attested_on is None:
        yield one.problem(
            "immediate_not_attested",
            "paragrafen är låst för omedelbar justering, men alla har inte justerat "
            "den. Vänta tills de har gjort det, eller lås upp den.",
        )
    if differing:
        yield one.problem(
            "immediate_differs",
            "paragrafen är omedelbart justerad och ska lyda likadant i protokollet, "
            f"men {', '.join(differing)} skiljer sig. Återställ det som har ändrats.",
        )


_MINUTES_FROM = "Protokoll från"

_KEPT = ("forbund", "organ", "datum", "dnr", "sammantradesdatum", "justerare", "beslut_forst")


def immediate_data(
    facts: MinutesFacts, one: ParagraphFacts, whole: Mapping[str, Any]
) -> dict[str, Any]:
    """Build the context of a single §'s document from that of the whole minutes."""
    people, there = _there(whole, one.place)
    signing = signers_at(facts, one.place)
    return {
        **{name: whole[name] for name in _KEPT},
        **{name: [people[at] for at in there[name]] for name in LISTS},
        "dokumenttyp": KIND_HEADING,
        "rubrik": whole["rubrik"].replace(
            _MINUTES_FROM, f"Omedelbart justerad {one.label} från", 1
        ),
        "protokollets_rubrik": whole["rubrik"],
        "inledning": f"{one.label} justeras omedelbart och för sig. Protokollet från sammanträdet "
        "hänvisar till paragrafen, som behåller sitt nummer.",
        "plats_och_tid": _place_and_time(facts, whole),
        "beslutsforhet": there["beslutsforhet"],
        "javiga": _recused(facts, one.place),
        "paragrafspann": one.label,
        "underskrifter": [
            signature_row(each, wrote_too=_wrote_too(facts, one, each)) for each in signing
        ],
        "signatarer": [{"namn": signer.name, "initialer": ""} for signer in signing],
        "anslag": {**whole["anslag"], "paragrafspann": one.label},
        "paragrafer": [whole["paragrafer"][one.place - 1]],
        "deltagande": {"personer": people, "paragrafer": [there]},
    }


def _wrote_too(facts: MinutesFacts, one: ParagraphFacts, signer: SignerFacts) -> bool:
    wrote = facts.table.secretary(one.place)
    both = wrote is not None and wrote.person_id == signer.person_id
    return both and signer.role is not SignerRole.SECRETARY


def _there(whole: Mapping[str, Any], place: int) -> tuple[list[Mapping[str, Any]], dict[str, Any]]:
    """Return a §'s participants, and their indexes in each of the three lists."""
    taking_part = whole["deltagande"]
    there = taking_part["paragrafer"][place - 1]
    wanted = [at for name in LISTS for at in there[name]]
    people = [taking_part["personer"][at] for at in wanted]
    lists = {name: [wanted.index(at) for at in there[name]] for name in LISTS}
    return people, {"beslutsforhet": there["beslutsforhet"], **lists}


def _place_and_time(facts: MinutesFacts, whole: Mapping[str, Any]) -> str:
    """Return where and when; a meeting that still goes on has no end yet."""
    if facts.closed_at is not None:
        return str(whole["plats_och_tid"])
    return f"{facts.place}, öppnat kl. {format_time(facts.opened_at or facts.starts_at)}"


def _recused(facts: MinutesFacts, place: int) -> list[dict[str, str]]:
    """Build a document row for each person who was recused from the §."""
    return [
        {
            "namn": person.name,
            "roll": CAPACITY_WORDS[person.capacity],
            "organisation": person.where,
            "text": f"{person.name}, {CAPACITY_WORDS[person.capacity]}{where and f',{where}'}",
        }
        for person, where in out_at(facts, place)
    ]
