"""Values and rules for registering an application that came as a file or by e-mail. Pure.

The office types its main facts (``Registration``) and chooses its next step (``Routing``).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.form import BUDGET, Content
from app.funding.applications.domain.grant_changes import AMOUNTS, CHANGE, EXTENDING_TOPICS, Change, Grant, Topic
from app.funding.applications.domain.states import DecisionKind, Stance
from app.kernel.core.errors import DomainError

SENTENCES = {
    "registering.no_file": "Välj filen med ansökan.",
    "registering.one_message": "Välj ett e-postmeddelande i taget, utan andra filer.",
    "registering.gone": "Filen finns inte kvar. Välj den igen.",
    "registering.nothing_usable": (
        "Meddelandet har ingen text eller bilaga som Klubba kan läsa. Spara ansökan som PDF och välj den filen."
    ),
    "registering.done": "Filen är redan registrerad i ansökan {number}.",
    "registering.late": "Utlysningens sista dag hade passerat. Skriv varför ansökan ändå tas emot.",
    "registering.marked": "Filen hör till något som har sekretessmarkering. Ange bestämmelsen också för ansökan.",
    "registering.after_meeting": "Ansökan måste ha kommit in senast på sammanträdesdagen, {day}.",
    "registering.nothing_changed": "Ange ett annat slutdatum eller andra belopp än de som gäller nu.",
    "registering.new_cost": (
        "En ny kostnad får antingen ytterligare medel, eller medel från en annan kostnad samma år. "
        "I det senare fallet kan tiden och årets summa inte ändras samtidigt."
    ),
    "registering.new_start": "Startdatumet kan inte flyttas samtidigt med den här ändringen.",
    "registering.closed": "Ansökan är återtagen eller avskriven. Återuppta den först, om den ska prövas.",
    "registering.decided": (
        "Uppgiften ingår i ett beslut som är låst eller fattat. Är protokollet fel låser du upp det, eller gör en "
        "rättelse om det är justerat. Annars behövs ett nytt beslut, eller en ansökan om ändring från insatsens sida."
    ),
    "registering.file_too_late": (
        "Styrelsen har behandlat ansökan med de filer som den har. Diarieför den nya filen som en handling i ärendet."
    ),
    "registering.sent_in_klubba": "Ansökan skickades in i Klubba {day}, så den dagen gäller. Ange den.",
    "registering.arrived_later": "Ansökan kompletterades, bereddes eller avgjordes {day}. Ange senast den dagen.",
    "registering.unsent": "En komplettering är påbörjad. Registrera den eller återkalla begäran innan du rättar.",
    "registering.stale": "Uppgifterna har ändrats sedan du öppnade sidan. Välj Avbryt och börja om.",
    "registering.unchanged": "Ingen uppgift är ändrad.",
    "registering.before_application": "Kompletteringen kan inte ha kommit före ansökan, som kom in {day}.",
    "registering.other_topic": (
        "Uppgifterna gör ansökan till ett annat slags ändring, till exempel ytterligare medel i stället för mer tid. "
        "Avskriv ansökan och registrera den på nytt."
    ),
    "registering.group_saw": "Ansökan har redan beretts. Ange vad gruppen utgick från.",
    "registering.proposal": "Förslaget till beslut stämmer inte med de nya uppgifterna. Ändra förslaget först. {fault}",
    "registering.part": (
        "Ange belopp som är högst de sökta för varje år. Ska ett belopp delas mellan kostnader väljer du Annat förslag."
    ),
    "registering.same_group": "Gruppen har redan tagit ställning. Välj en annan grupp, eller välj dagordningen.",
}


@dataclass(frozen=True, slots=True)
class Registration:
    """The typed facts. ``answers`` fill the form "Ansökan som bilaga", or a change to the grant ``extends_id``."""

    answers: Content
    received_on: date
    file_numbers: tuple[int, ...]  # from 1; the application first, and then its attachments
    extends_id: int | None = None
    call_id: int | None = None
    late_reason: str = ""  # why it is accepted after the call's last day
    provision: str = ""  # the legal ground, if the case is to be marked as confidential
    what_number: str = ""  # explains a number that only looks like a personnummer
    sends_receipt: bool = False
    is_correction: bool = False  # ``received_on`` is then the application's own day, and a file replaces its file
    replaces_file: bool = False  # in a completion: whether its first file becomes the application
    is_known_to_groups: bool | None = None  # in a correction: whether the groups had the right amount, if asked


class Destination(StrEnum):
    """The application's next step, as the value of the clicked button."""

    NONE = "register"
    GROUP = "group"
    AGENDA = "agenda"
    DELEGATE = "delegate"


@dataclass(frozen=True, slots=True)
class GivenPosition:
    """A position that a group took before the application was registered."""

    body_id: int
    taken_on: date | None
    stance: Stance
    ore: int | None
    text: str


@dataclass(frozen=True, slots=True)
class GivenProposal:
    """The decision that the office proposes in place of an agenda item's typed proposal."""

    kind: DecisionKind
    years: Mapping[int, int]  # the öre of a partial grant
    reasons: str
    conditions: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Routing:
    """The application's next step, with the details that the chosen destination needs."""

    destination: Destination
    position: GivenPosition | None = None
    body_id: int | None = None  # the group that is to prepare it
    meets_on: date | None = None
    meeting_only: bool = False  # the group decides at its meeting, without written opinions
    meeting_id: int | None = None
    writes_proposal: bool = False  # the office writes its own proposal, instead of one to grant in full
    item_id: int | None = None  # an existing agenda item to link it to
    proposal: GivenProposal | None = None  # for that item; without it, the office writes one on the next page
    paragraph_id: int | None = None  # an existing § to link it to


def choose_topic(before: Grant, answers: Content) -> Topic:
    """Name a change after what its new period and amounts do, and refuse those that no single topic covers."""
    after = grant_changes.compute_requested_grant(Change(Topic.MONEY, before), answers)
    topic = _name_difference(before, after)
    if topic not in {Topic.MONEY, Topic.LINES} and set(after.texts) - set(before.texts):
        raise DomainError("registering.new_cost", field="new_cost")
    if topic not in EXTENDING_TOPICS and after.starts_on != before.starts_on:
        raise DomainError("registering.new_start", field="starts_on")
    for year, ore in grant_changes.sum_by_year(grant_changes.compute_difference(before, after)).items():
        if topic is Topic.END and ore > 0 and year > after.ends_on.year:
            raise DomainError("grant.after_shortened_end", field="ends_on", year=year)
    return topic


def _name_difference(before: Grant, after: Grant) -> Topic:
    difference = grant_changes.compute_difference(before, after)
    if after.total > before.total:
        return Topic.MONEY
    if after.ends_on < before.ends_on:
        return Topic.END
    if after.total < before.total:
        return Topic.REDUCTION
    if after.ends_on > before.ends_on:
        return Topic.TIME
    if not difference:
        raise DomainError("registering.nothing_changed")
    return Topic.YEARS if grant_changes.sum_by_year(difference) else Topic.LINES


def read_decided_facts(answers: Content) -> dict[str, object]:
    """Return the answers that a decision rests on, such as applicant, amounts and period, by form field."""
    initiative = {**answers.get("initiative", {}), **answers.get(CHANGE, {})}
    facts = {name: initiative.get(name) for name in ("starts_on", "ends_on", "kind", "reason")}
    facts |= {f"ore_{year}": ore for year, ore in read_budget(answers.get(BUDGET)).applied.items()}
    facts |= answers.get(AMOUNTS, {})
    facts["organisation"] = answers.get("organisation", {}).get("name")
    facts["purposes"] = sorted(answers.get("purpose", {}).get("purposes") or ())
    return {name: value for name, value in facts.items() if value}
