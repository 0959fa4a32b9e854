"""A meeting's progress: its steps, the next step, and what is missing. Pure."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, time
from typing import Any

from app.kernel.text.sensitive import SensitiveFinding, scan_data, secrecy_findings
from app.kernel.text.stepper import Step
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda import domain
from app.meetings.agenda.domain import MeetingEvent, MeetingState
from app.meetings.agenda.domain.agenda import ItemKind

_S, _E = MeetingState, MeetingEvent


# Each step's label, and the event whose date is shown under it once it has happened.
_STEPS: tuple[tuple[str, MeetingEvent | None], ...] = (
    ("Planerat", None),
    ("Dagordning", _E.BEGIN_AGENDA),
    ("Kallelse", _E.SUMMON),
    ("Sammanträde", None),
    ("Protokoll", _E.FREEZE),
    ("Justering", _E.ATTEST),
    ("Anslag", _E.POST),
    ("Klart", _E.FINISH),
)
_AT = {
    _S.PLANNED: 0,
    _S.DRAFTING: 1,
    _S.SUMMONED: 3,
    _S.IN_SESSION: 3,
    _S.MINUTES_DRAFTING: 4,
    _S.FROZEN: 5,
    _S.ATTESTED: 6,
    _S.POSTED: 6,
    _S.FINAL: 8,
}


def steps(
    state: MeetingState,
    *,
    planned_on: date | None,
    held_on: date,
    summons_days: int | None,
    taken: Mapping[MeetingEvent, date],
) -> tuple[Step, ...]:
    """Build the eight steps of the stepper; ``event_days`` has each event's latest date."""
    if state is _S.CANCELLED:
        return _cancelled_steps(planned_on, taken)
    known: dict[str, date | None] = {"Planerat": planned_on, "Sammanträde": held_on}
    at = _AT[state]
    made = []
    for number, (label, event) in enumerate(_STEPS):
        place = "done" if number < at else "current" if number == at else "coming"
        day = known.get(label) or (taken.get(event) if event else None)
        late_day = False
        if label == "Kallelse" and day is None and summons_days is not None:
            day, late_day = domain.last_summons_day(held_on, summons_days), True
        shown = day if place == "done" or late_day or label in known or state is _S.POSTED else None
        made.append(Step(label, place, shown, at_latest=late_day))
    return tuple(made)


def _cancelled_steps(
    planned_on: date | None, taken: Mapping[MeetingEvent, date]
) -> tuple[Step, ...]:
    """Build a cancelled meeting's steps: done up to the cancellation, the rest skipped."""
    days = {label: taken.get(event) if event else None for label, event in _STEPS}
    days["Planerat"] = planned_on
    return tuple(
        Step(label, "done" if days[label] else "skipped", days[label]) for label, _ in _STEPS
    )


@dataclass(frozen=True, slots=True)
class NextStep:
    """The next action on a meeting: its button label, endpoint and explanation."""

    label: str
    endpoint: str
    text: str


_SEE_POSTING = NextStep(
    "Visa anslaget", "publication.board", "Anslaget sitter uppe tills överklagandetiden är slut."
)
_OFFICE_NEXT = {
    _S.PLANNED: NextStep(
        "Skriv dagordningen",
        "meetings.agenda",
        "De fasta ärendena finns redan. Lägg till det som ska tas upp.",
    ),
    _S.DRAFTING: NextStep(
        "Granska och skicka kallelsen",
        "meetings.summons",
        "Läs igenom kallelsen som den kommer att se ut, och skicka den när allt är med.",
    ),
    _S.SUMMONED: NextStep(
        "Öppna sammanträdet",
        "minutes.attendance",
        "Pricka av närvaron när sammanträdet börjar. Protokollet skrivs efter dagordningen.",
    ),
    _S.IN_SESSION: NextStep(
        "Skriv protokollet", "minutes.edit", "Paragraferna är hämtade från dagordningen."
    ),
    _S.MINUTES_DRAFTING: NextStep(
        "Skriv klart protokollet",
        "minutes.edit",
        "När alla paragrafer är klara låses protokollet för justering.",
    ),
    _S.FROZEN: NextStep(
        "Gå till justeringen",
        "signing.attestation",
        "Protokollet är låst och väntar på underskrifter.",
    ),
    _S.ATTESTED: NextStep(
        "Gå till anslagstavlan",
        "publication.board",
        "Protokollet är justerat och ska tillkännages på anslagstavlan.",
    ),
    _S.POSTED: _SEE_POSTING,
}
_READERS_NEXT = {
    _S.SUMMONED: NextStep(
        "Läs handlingarna",
        "reading.papers",
        "Alla ärenden, förslag och bilagor på en sida, som också kan läsas utan nät.",
    ),
    _S.IN_SESSION: NextStep(
        "Läs handlingarna", "reading.papers", "Alla ärenden, förslag och bilagor på en sida."
    ),
    _S.FROZEN: NextStep(
        "Läs protokollet",
        "signing.attestation",
        "Protokollet är låst och väntar på underskrifter.",
    ),
    _S.POSTED: _SEE_POSTING,
}


_SUMMON_AGAIN = NextStep(
    "Granska och skicka kallelsen",
    "meetings.summons",
    "De som fick besked om att sammanträdet är inställt får veta att det hålls när en reviderad "
    "kallelse skickas.",
)


RECORD_HELD = NextStep(
    "Skriv protokollet",
    "minutes.record_held",
    "Dagen har passerat. Registrera att sammanträdet har hållits. Inget skickas.",
)


def awaits_minutes(state: MeetingState, last_day: date, today: date) -> bool:
    """Say whether the meeting's day has passed and nobody has begun its minutes."""
    return state in domain.AGENDA_OPEN and last_day < today


def awaits_record(state: MeetingState, last_day: date, today: date) -> bool:
    """Say whether the meeting's day has passed without a summons in Klubba."""
    return state in domain.UNSENT and last_day < today


LEAD = NextStep(
    "Öppna ordförandeläget",
    "minutes.lead",
    "Ett ärende i taget, med yrkanden och förslag till ordalydelse.",
)


def can_be_led(state: MeetingState, held_on: date, today: date) -> bool:
    """Return whether the meeting is in session, or is summoned for today."""
    return state is _S.IN_SESSION or (state is _S.SUMMONED and held_on == today)


def next_step(state: MeetingState, *, office: bool, called_off: bool = False) -> NextStep | None:
    """Return the meeting's next step, for the office or for a reader.

    ``cancellation_sent`` means that the latest notice sent was a cancellation.
    """
    if called_off and office and state is _S.DRAFTING:
        return _SUMMON_AGAIN
    return (_OFFICE_NEXT if office else _READERS_NEXT).get(state)


@dataclass(frozen=True, slots=True)
class Lack:
    """A missing prerequisite; ``place`` says where: item:<id>, agenda, invitees, summons.

    ``kind`` is missing (must), warning (should) or late.
    """

    text: str
    place: str
    kind: str = "warning"


@dataclass(frozen=True, slots=True)
class ItemFacts:
    """The facts about one agenda item that the checks for missing things need."""

    id: int
    label: str
    kind: ItemKind = ItemKind.DECISION
    has_proposal: bool = True
    fixed: bool = False
    elects: bool = True  # an election names the position to be filled
    numbered: bool = False  # the heading has what looks like a personnummer
    text: str = ""
    has_annex: bool = False


@dataclass(frozen=True, slots=True)
class AgendaFacts:
    """The facts about an upcoming meeting that the checks for missing things need."""

    state: MeetingState
    held_on: date
    today: date
    summons_days: int | None
    starts_at: time
    place: str
    items: Sequence[ItemFacts]
    regulars: int
    without_address: Sequence[tuple[int, str]] = ()  # (person id, name) of those on paper
    changed_since: bool = False
    unsummoned: Sequence[str] = ()  # people convened after the summons was sent


def lacks(facts: AgendaFacts) -> tuple[Lack, ...]:
    """List what is missing before the meeting, most urgent first; nothing once it has begun."""
    if facts.state not in domain.AGENDA_OPEN:
        return ()
    if awaits_record(facts.state, facts.held_on, facts.today):
        return tuple(_regulars(facts))
    late = () if facts.state is _S.SUMMONED else _late(facts, "summons", "")
    return (*late, *_regulars(facts), *_on_paper(facts), *_items(facts), *_changed(facts))


def before_sending(facts: AgendaFacts) -> tuple[Lack, ...]:
    """List what to fix before the summons is sent, most urgent first (rule SUM)."""
    found = (
        *(() if facts.state is _S.SUMMONED else _late(facts, "send", ". Den kan skickas ändå")),
        *_time_and_place(facts),
        *_annexes(facts),
        *_addresses(facts),
        *_regulars(facts),
        *_items(facts),
    )
    return tuple(sorted(found, key=lambda lack: _PRESSING.get(lack.kind, 2)))


def summarize_before_sending(facts: AgendaFacts) -> tuple[Lack, ...]:
    """Like ``check_before_sending``, with one line for all decisions that lack a proposal."""
    bare = [
        item for item in facts.items if item.kind is ItemKind.DECISION and not item.has_proposal
    ]
    if not bare:
        return before_sending(facts)
    items = [replace(item, has_proposal=True) if item in bare else item for item in facts.items]
    text = f"Ärende {join_words(item.label for item in bare)} har inget förslag till beslut"
    return (*before_sending(replace(facts, items=items)), Lack(text, f"item:{bare[0].id}"))


def _late(facts: AgendaFacts, place: str, more: str) -> Iterator[Lack]:
    """Yield a finding if the summons is late (rule SUM)."""
    days = facts.summons_days
    if days is not None and domain.summons_is_late(facts.held_on, facts.today, days):
        day = domain.last_summons_day(facts.held_on, days).isoformat()
        yield Lack(f"Kallelsen skulle ha skickats senast {day}{more}", place, "late")


def _regulars(facts: AgendaFacts) -> Iterator[Lack]:
    if not facts.regulars:
        yield Lack("Ingen ledamot har ett uppdrag den dagen", "seats", "missing")


def _on_paper(facts: AgendaFacts) -> Iterator[Lack]:
    if number := len(facts.without_address):
        who = pluralize(number, "En person", "personer")
        yield Lack(f"{who} saknar e-postadress och får kallelsen på papper", "invitees")


def _items(facts: AgendaFacts) -> Iterator[Lack]:
    if not facts.items:
        yield Lack("Dagordningen är tom", "agenda", "missing")
    elif all(item.fixed for item in facts.items):
        yield Lack("Dagordningen har bara de fasta ärendena", "agenda")
    for item in facts.items:
        what, place = f"Ärende {item.label}", f"item:{item.id}"
        if item.numbered:
            text = f"{what} ser ut att ha ett personnummer i rubriken. Skriv om den"
            yield Lack(text, place)
        if item.kind is ItemKind.DECISION and not item.has_proposal:
            yield Lack(f"{what} har inget förslag till beslut", place)
        if item.kind is ItemKind.ELECTION and not (item.elects or item.has_proposal):
            yield Lack(f"{what} säger inte vad valet gäller", place)


def _changed(facts: AgendaFacts) -> Iterator[Lack]:
    if facts.state is not _S.SUMMONED:
        return
    new = facts.unsummoned
    if new:
        who = new[0] if len(new) == 1 else f"{len(new)} personer"
        text = f"{who} har inte fått någon kallelse. Skicka en reviderad kallelse"
        yield Lack(text, "summons")
    elif facts.changed_since:
        text = "Något har ändrats sedan kallelsen skickades. Skicka en reviderad kallelse"
        yield Lack(text, "summons")


_NAMES_AN_ANNEX = re.compile(
    r"\b(?:bilaga|bilagan|bilagor|bilagorna|bifogas|bifogad|bifogat)\b", re.IGNORECASE
)
_MIDNIGHT = time(0)
_PRESSING = {"missing": 0, "late": 1}


def _time_and_place(facts: AgendaFacts) -> Iterator[Lack]:
    if not facts.place.strip():
        yield Lack("Platsen är inte ifylld", "edit", "missing")
    if facts.starts_at == _MIDNIGHT:
        yield Lack("Klockslaget är inte ifyllt", "edit", "missing")


def _annexes(facts: AgendaFacts) -> Iterator[Lack]:
    for item in facts.items:
        if not item.has_annex and _NAMES_AN_ANNEX.search(item.text):
            text = f"Ärende {item.label} nämner en bilaga, men ingen fil är tillagd"
            yield Lack(text, f"annexes:{item.id}")


def _addresses(facts: AgendaFacts) -> Iterator[Lack]:
    for person_id, name in facts.without_address:
        text = f"{name} saknar e-postadress och får kallelsen på papper"
        yield Lack(text, f"person:{person_id}")


_NO_TEXT = {"id", "sekretess", "sha256", "dnr", "bilagor"}


def annex_files(papers: Iterable[Any]) -> dict[str, str]:
    """Return each annex's display name ("Bilaga 1, title") by the SHA-256 of its file."""
    return {paper.sha256: f"Bilaga {paper.number}, {paper.title}" for paper in papers}


def finds_in_summons(context: Mapping[str, Any]) -> Iterator[SensitiveFinding]:
    """Yield the secrecy marks and personnummer found in a summons context."""
    for item in context.get("arenden", ()):
        place, where = f"agenda_item:{item['id']}", f"Ärende {item['nr']}"
        yield from secrecy_findings(item.get("sekretess", ""), place=place, where=where)
        texts = {name: value for name, value in item.items() if name not in _NO_TEXT}
        yield from scan_data(texts, place=place, where=where)
        yield from _of_annexes(item["bilagor"])
    yield from _of_annexes(context.get("ovriga_bilagor", ()))


def _of_annexes(papers: Any) -> Iterator[SensitiveFinding]:
    for paper in papers:
        place, where = f"file:{paper.get('sha256', '')}", f"Bilaga {paper['nr']}"
        yield from secrecy_findings(paper.get("sekretess", ""), place=place, where=where)
        yield from scan_data(paper["titel"], place=place, where=f"{where}, namnet")
