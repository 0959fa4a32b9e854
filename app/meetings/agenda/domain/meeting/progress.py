"""A meeting's progress: the next step, and what is missing. Pure."""

import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, time
from typing import Any

from app.kernel.text.sensitive_content import MASKED, SensitiveFinding, SensitiveKind, scan_data, secrecy_findings
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda.domain.annexes.annex_references import Remark
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.domain.summons import deadline

_S = MeetingState


@dataclass(frozen=True, slots=True)
class NextStep:
    """The next action on a meeting: its button label, endpoint and explanation."""

    label: str
    endpoint: str
    text: str


_SEE_POSTING = NextStep("Visa anslaget", "after.index", "Anslaget sitter uppe tills överklagandetiden är slut.")
_OFFICE_NEXT = {
    _S.PLANNED: NextStep(
        "Skriv dagordningen", "meetings.agenda", "De fasta ärendena finns redan. Lägg till det som ska tas upp."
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
    _S.IN_SESSION: NextStep("Skriv protokollet", "minutes.edit", "Paragraferna är hämtade från dagordningen."),
    _S.MINUTES_DRAFTING: NextStep(
        "Skriv klart protokollet", "minutes.edit", "När alla paragrafer är klara låses protokollet för justering."
    ),
    _S.FROZEN: NextStep(
        "Gå till justeringen", "signing.attestation", "Protokollet är låst och väntar på underskrifter."
    ),
    _S.ATTESTED: NextStep(
        "Anslå och expediera", "after.index", "Protokollet är justerat och ska tillkännages på anslagstavlan."
    ),
    _S.POSTED: _SEE_POSTING,
}
_READERS_NEXT = {
    _S.SUMMONED: NextStep(
        "Läs handlingarna",
        "reading.papers",
        "Alla ärenden, förslag och bilagor på en sida, som också kan läsas utan nät.",
    ),
    _S.IN_SESSION: NextStep("Läs handlingarna", "reading.papers", "Alla ärenden, förslag och bilagor på en sida."),
    _S.FROZEN: NextStep("Läs protokollet", "signing.attestation", "Protokollet är låst och väntar på underskrifter."),
    _S.POSTED: _SEE_POSTING,
}


_SUMMON_AGAIN = NextStep(
    "Granska och skicka kallelsen",
    "meetings.summons",
    "De som fick besked om att sammanträdet är inställt får veta att det hålls när en reviderad kallelse skickas.",
)


RECORD_HELD = NextStep(
    "Skriv protokollet",
    "minutes.record_held",
    "Dagen har passerat. Registrera att sammanträdet har hållits. Inget skickas.",
)


def awaits_minutes(state: MeetingState, last_day: date, today: date) -> bool:
    """Say whether the meeting's day has passed and nobody has begun its minutes."""
    return state in AGENDA_OPEN and last_day < today


def awaits_record(state: MeetingState, last_day: date, today: date) -> bool:
    """Return whether the meeting's last day has passed while its summons is unsent."""
    return state in UNSENT and last_day < today


LEAD_MEETING = NextStep(
    "Öppna ordförandeläget", "minutes.lead", "Ett ärende i taget, med yrkanden och förslag till ordalydelse."
)


def can_be_led(state: MeetingState, held_on: date, today: date) -> bool:
    """Return whether the meeting is in session, or is summoned for today."""
    return state is _S.IN_SESSION or (state is _S.SUMMONED and held_on == today)


def next_step(state: MeetingState, *, is_office: bool, cancellation_sent: bool = False) -> NextStep | None:
    """Return the meeting's next step, for the office or for a reader.

    ``cancellation_sent`` means that the latest notice sent was a cancellation.
    """
    if cancellation_sent and is_office and state is _S.DRAFTING:
        return _SUMMON_AGAIN
    return (_OFFICE_NEXT if is_office else _READERS_NEXT).get(state)


@dataclass(frozen=True, slots=True)
class Lack:
    """A missing prerequisite; ``place`` says where it is fixed, such as item:<id>, agenda or invitees.

    ``kind`` is missing (must), warning (should), late, coming or info.
    ``topic`` tells it from others at the same place.
    An answer holds while ``basis`` is the same, or without one the text.
    """

    text: str
    place: str
    kind: str = "warning"
    topic: str = field(default="1", compare=False)
    basis: str = field(default="", compare=False)

    @property
    def key(self) -> str:
        return f"{self.place}:{self.topic}"


@dataclass(frozen=True, slots=True)
class ItemFacts:
    """The facts about one agenda item that the checks for missing things need."""

    id: int
    label: str
    kind: ItemKind = ItemKind.DECISION
    has_proposal: bool = True
    fixed: bool = False
    numbered: bool = False  # the heading has what looks like a personnummer
    text: str = ""
    has_annex: bool = False
    has_references: bool = False
    remarks: Sequence[Remark] = ()  # on the annex numbers in the text
    namesakes: Sequence[tuple[int, int]] = ()  # the numbers of two annexes with the same filename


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
    # The number of regular members who hold a seat on the day of the meeting.
    regulars: int
    without_address: Sequence[tuple[int, str]] = ()  # (person id, name) of those on paper
    changed_since: bool = False
    unsummoned: Sequence[str] = ()  # people convened after the summons was sent
    answered: Container[str] = ()  # the keys of the lacks that the office has accepted


def check_before_meeting(facts: AgendaFacts) -> tuple[Lack, ...]:
    """List what is missing before the meeting, most urgent first; nothing once it has begun."""
    if facts.state not in AGENDA_OPEN:
        return ()
    if awaits_record(facts.state, facts.held_on, facts.today):
        return tuple(_check_has_regulars(facts))
    late = () if facts.state is _S.SUMMONED else _check_summons_deadline(facts, "summons", "")
    findings = (
        *late,
        *_check_has_regulars(facts),
        *_check_paper_recipients(facts),
        *_check_items(facts),
        *_check_changes_since_summons(facts),
    )
    return tuple(_drop_answered(facts, findings))


def _drop_answered(facts: AgendaFacts, lacks: Iterable[Lack]) -> list[Lack]:
    return [lack for lack in lacks if lack.key not in facts.answered]


def check_before_sending(facts: AgendaFacts) -> tuple[Lack, ...]:
    """List what to fix before the summons is sent, most urgent first (rule SUM)."""
    findings = (
        *(() if facts.state is _S.SUMMONED else _check_summons_deadline(facts, "send", ". Den kan skickas ändå")),
        *_check_time_and_place(facts),
        *_check_mentioned_annexes(facts),
        *_check_email_addresses(facts),
        *_check_has_regulars(facts),
        *_check_items(facts),
    )
    return tuple(sorted(_drop_answered(facts, findings), key=lambda lack: _URGENCY_BY_KIND.get(lack.kind, 2)))


def summarize_before_sending(facts: AgendaFacts) -> tuple[Lack, ...]:
    """Like ``check_before_sending``, with a line for the decisions that lack a proposal. Only the agenda shows that."""
    items = [item for item in facts.items if item.kind is ItemKind.DECISION and not item.has_proposal]
    if not items or facts.state is _S.SUMMONED:
        return check_before_sending(facts)
    text = f"Ärende {join_words(item.label for item in items)} har inget förslag till beslut"
    return (*check_before_sending(facts), Lack(text, f"item:{items[0].id}"))


def _check_summons_deadline(facts: AgendaFacts, place: str, suffix: str) -> Iterator[Lack]:
    """Yield a finding if the summons is late (rule SUM)."""
    days = facts.summons_days
    if days is not None and deadline.is_summons_late(facts.held_on, facts.today, days):
        day = deadline.last_summons_day(facts.held_on, days).isoformat()
        yield Lack(f"Kallelsen skulle ha skickats senast {day}{suffix}", place, "late")


def _check_has_regulars(facts: AgendaFacts) -> Iterator[Lack]:
    if not facts.regulars:
        yield Lack("Ingen ledamot har ett uppdrag den dagen", "seats", "missing")


def _check_paper_recipients(facts: AgendaFacts) -> Iterator[Lack]:
    """Yield one finding with the number of people who have no e-mail address."""
    if count := len(facts.without_address):
        subject = pluralize(count, "En person", "personer")
        yield Lack(f"{subject} saknar e-postadress och får kallelsen på papper", "invitees", "info")


def _check_items(facts: AgendaFacts) -> Iterator[Lack]:
    """Yield findings on a bare agenda and on personnummer in headings."""
    if not facts.items:
        yield Lack("Dagordningen är tom", "agenda", "missing")
    elif facts.state is not _S.SUMMONED and all(item.fixed for item in facts.items):
        yield Lack("Dagordningen har bara de fasta ärendena", "agenda", "coming")
    for item in facts.items:
        if item.numbered:
            text = f"Ärende {item.label} ser ut att ha ett personnummer i rubriken. Skriv om den"
            yield Lack(text, f"item:{item.id}", topic="personal_number")


def _check_changes_since_summons(facts: AgendaFacts) -> Iterator[Lack]:
    """Yield a finding if someone is unsummoned or the summons is out of date."""
    if facts.state is not _S.SUMMONED:
        return
    unsummoned = facts.unsummoned
    if unsummoned:
        subject = unsummoned[0] if len(unsummoned) == 1 else f"{len(unsummoned)} personer"
        text = f"{subject} har inte fått någon kallelse. Skicka en reviderad kallelse"
        yield Lack(text, "summons")
    elif facts.changed_since:
        text = "Något har ändrats sedan kallelsen skickades. Skicka en reviderad kallelse"
        yield Lack(text, "summons")


_NAMES_AN_ANNEX = re.compile(r"\b(?:bilaga|bilagan|bilagor|bilagorna|bifogas|bifogad|bifogat)\b", re.IGNORECASE)
_MIDNIGHT = time(0)
_URGENCY_BY_KIND = {"missing": 0, "late": 1}


def _check_time_and_place(facts: AgendaFacts) -> Iterator[Lack]:
    if not facts.place.strip():
        yield Lack("Platsen är inte ifylld", "edit", "missing")
    if facts.starts_at == _MIDNIGHT:
        yield Lack("Klockslaget är inte ifyllt", "edit", "missing", topic="time")


def _check_mentioned_annexes(facts: AgendaFacts) -> Iterator[Lack]:
    """Yield a finding for each item whose text has a doubtful annex number, or mentions an annex that it lacks.

    Two annexes with the same filename give one too.
    """
    for item in facts.items:
        for number, later in item.namesakes:
            text = (
                f"Bilaga {number} och {later} i ärende {item.label} har samma filnamn. Ska den nya ersätta den förra?"
            )
            yield Lack(text, f"item:{item.id}", topic=f"namesake-{number}")
        if doubts := _list_doubtful_references(item):
            yield from doubts
        elif not (item.has_annex or item.has_references) and _NAMES_AN_ANNEX.search(item.text):
            text = f"Ärende {item.label} nämner en bilaga, men ingen fil är tillagd"
            yield Lack(text, f"annexes:{item.id}", basis=item.text)


def list_renumbered_references(facts: AgendaFacts) -> list[Lack]:
    """List the numbers that Klubba has changed in the items' texts, so that none is changed unseen."""
    lacks = []
    for item in facts.items:
        texts = dict.fromkeys(remark.text for remark in item.remarks if not remark.is_warning)
        lacks += [Lack(f"Ärende {item.label} {text}", f"item:{item.id}", "info") for text in texts]
    return lacks


def has_open_doubt(facts: AgendaFacts, item: ItemFacts) -> bool:
    return bool(_drop_answered(facts, _list_doubtful_references(item)))


def _list_doubtful_references(item: ItemFacts) -> list[Lack]:
    """Return one question for each doubtful annex number in an item."""
    by_number: dict[int, list[Remark]] = {}
    for remark in item.remarks:
        if remark.is_warning:
            by_number.setdefault(remark.reference.number, []).append(remark)
    questions = []
    for number, alike in by_number.items():
        text, basis = f"Ärende {item.label} {alike[0].text}", " ".join(remark.reference.key for remark in alike)
        questions.append(Lack(text, f"item:{item.id}", topic=f"annex-{number}", basis=basis))
    return questions


def _check_email_addresses(facts: AgendaFacts) -> Iterator[Lack]:
    """Yield one finding for each person who has no e-mail address."""
    for person_id, name in facts.without_address:
        text = f"{name} saknar e-postadress och får kallelsen på papper"
        yield Lack(text, f"person:{person_id}", "info")


_UNSCANNED_KEYS = {"id", "sekretess", "sha256", "dnr", "bilagor"}


def map_annex_names_by_sha256(annexes: Iterable[Any]) -> dict[str, str]:
    """Return each annex's display name ("Bilaga 1, title") by the SHA-256 of its file."""
    return {annex.sha256: f"Bilaga {annex.number}, {annex.title}" for annex in annexes}


def scan_summons(context: Mapping[str, Any]) -> Iterator[SensitiveFinding]:
    """Yield the secrecy marks and personnummer found in a summons context."""
    for item in context.get("arenden", ()):
        place, where = f"agenda_item:{item['id']}", f"Ärende {item['nr']}"
        yield from secrecy_findings(item.get("sekretess", ""), place=place, where=where)
        texts = {name: value for name, value in item.items() if name not in _UNSCANNED_KEYS}
        yield from scan_data(texts, place=place, where=where)
        if MASKED in item["rubrik"]:  # a name stands beside it
            yield SensitiveFinding(SensitiveKind.PERSONAL_NUMBER, place, where, MASKED)
        yield from _scan_annexes(item["bilagor"])
    yield from _scan_annexes(context.get("ovriga_bilagor", ()))


def _scan_annexes(annexes: Any) -> Iterator[SensitiveFinding]:
    """Yield the annexes' secrecy marks and any personnummer in their titles."""
    for annex in annexes:
        place, where = f"file:{annex.get('sha256', '')}", f"Bilaga {annex['nr']}"
        yield from secrecy_findings(annex.get("sekretess", ""), place=place, where=where)
        yield from scan_data(annex["titel"], place=place, where=f"{where}, namnet")
