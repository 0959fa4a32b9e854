"""A meeting's states, its hours, and the error messages of its rules. Pure."""

import re
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Any

from app.kernel.core.clock import STOCKHOLM
from app.kernel.core.errors import DomainError
from app.kernel.core.panels import PanelLink
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, StandingPart, WaitingReason
from app.meetings.agenda.domain.meeting.not_held import NOT_HELD_WORD, NotHeldCause


class MeetingState(StrEnum):
    """Where a meeting is in its life, in order."""

    PLANNED = "planned"
    DRAFTING = "drafting"
    SUMMONED = "summoned"
    IN_SESSION = "in_session"
    MINUTES_DRAFTING = "minutes_drafting"
    FROZEN = "frozen"
    ATTESTED = "attested"
    POSTED = "posted"
    FINAL = "final"
    CANCELLED = "cancelled"


class MeetingEvent(StrEnum):
    """What can happen to a meeting."""

    BEGIN_AGENDA = "begin_agenda"
    SUMMON = "summon"
    OPEN = "open"
    RECORD_HELD = "record_held"
    CLOSE = "close"
    FREEZE = "freeze"
    UNLOCK = "unlock"
    ATTEST = "attest"
    POST = "post"
    FINISH = "finish"
    CANCEL = "cancel"
    REINSTATE = "reinstate"
    TAKE_BACK_OPENING = "take_back_opening"
    TAKE_BACK_RECORD = "take_back_record"  # of a meeting that was opened without a summons
    RECORD_NOT_HELD = "record_not_held"
    UNDO_NOT_HELD = "undo_not_held"  # while the summons still stands; else it is reinstated


class InviteeOffice(StrEnum):
    """The office because of which somebody is summoned. The values are those of ``Role``."""

    DIRECTOR = "director"
    ADMINISTRATOR = "administrator"


class InviteePart(StrEnum):
    """The column of the summons that lists an invitee from outside the body."""

    OTHER = "other"
    FOR_INFORMATION = "for_information"


class ReplyAnswer(StrEnum):
    """What somebody answers to a summons."""

    ATTENDS = "attends"
    DISTANCE = "distance"
    ABSENT = "absent"


ANSWER_WORDS = {
    ReplyAnswer.ATTENDS: "Kommer",
    ReplyAnswer.DISTANCE: "Deltar på distans",
    ReplyAnswer.ABSENT: "Kan inte komma",
}


class SummonsKind(StrEnum):
    """A first sending, a later one that shows what changed, or a cancellation."""

    FIRST = "first"
    REVISED = "revised"
    CANCELLATION = "cancellation"


STATE_WORDS = {
    MeetingState.PLANNED: "Planerat",
    MeetingState.DRAFTING: "Dagordning skrivs",
    MeetingState.SUMMONED: "Kallelse skickad",
    MeetingState.IN_SESSION: "Sammanträdet pågår",
    MeetingState.MINUTES_DRAFTING: "Protokoll skrivs",
    MeetingState.FROZEN: "Justering pågår",
    MeetingState.ATTESTED: "Justerat",
    MeetingState.POSTED: "Anslag uppsatt",
    MeetingState.FINAL: "Klart",
    MeetingState.CANCELLED: "Inställt",
}


def describe_state(state: MeetingState, not_held_cause: NotHeldCause | None) -> str:
    """Return the word for a meeting's state."""
    return NOT_HELD_WORD if not_held_cause else STATE_WORDS[state]


SUMMONS_WORDS = {
    SummonsKind.FIRST: "Kallelse",
    SummonsKind.REVISED: "Reviderad kallelse",
    SummonsKind.CANCELLATION: "Besked om inställt sammanträde",
}


@dataclass(frozen=True, slots=True)
class MeetingFacts:
    """The facts that the guards of the meeting's state machine check."""

    items: int = 0
    recipients: int = 0


def _check_has_items(facts: MeetingFacts) -> str | None:
    return None if facts.items else "meeting.no_items"


def _check_has_recipients(facts: MeetingFacts) -> str | None:
    return None if facts.recipients else "meeting.no_recipients"


_S, _E = MeetingState, MeetingEvent
_SUMMON_GUARDS = (_check_has_items, _check_has_recipients)

MEETING_MACHINE: StateMachine[MeetingState, MeetingEvent, MeetingFacts] = StateMachine(
    "meeting",
    _S.PLANNED,
    [
        Transition(_S.PLANNED, _E.BEGIN_AGENDA, _S.DRAFTING),
        Transition(_S.DRAFTING, _E.SUMMON, _S.SUMMONED, _SUMMON_GUARDS),
        Transition(_S.SUMMONED, _E.SUMMON, _S.SUMMONED, _SUMMON_GUARDS),
        Transition(_S.SUMMONED, _E.OPEN, _S.IN_SESSION),
        Transition(_S.DRAFTING, _E.RECORD_HELD, _S.IN_SESSION),
        Transition(_S.IN_SESSION, _E.CLOSE, _S.MINUTES_DRAFTING),
        Transition(_S.MINUTES_DRAFTING, _E.FREEZE, _S.FROZEN),
        Transition(_S.FROZEN, _E.UNLOCK, _S.MINUTES_DRAFTING),
        Transition(_S.FROZEN, _E.ATTEST, _S.ATTESTED),
        Transition(_S.ATTESTED, _E.POST, _S.POSTED),
        Transition(_S.POSTED, _E.FINISH, _S.FINAL),
        Transition(_S.PLANNED, _E.CANCEL, _S.CANCELLED),
        Transition(_S.DRAFTING, _E.CANCEL, _S.CANCELLED),
        Transition(_S.SUMMONED, _E.CANCEL, _S.CANCELLED),
        Transition(_S.CANCELLED, _E.REINSTATE, _S.DRAFTING),
        Transition(_S.IN_SESSION, _E.TAKE_BACK_OPENING, _S.SUMMONED),
        Transition(_S.MINUTES_DRAFTING, _E.TAKE_BACK_OPENING, _S.SUMMONED),
        Transition(_S.IN_SESSION, _E.TAKE_BACK_RECORD, _S.DRAFTING),
        Transition(_S.MINUTES_DRAFTING, _E.TAKE_BACK_RECORD, _S.DRAFTING),
        Transition(_S.PLANNED, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.DRAFTING, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.SUMMONED, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.IN_SESSION, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.MINUTES_DRAFTING, _E.RECORD_NOT_HELD, _S.CANCELLED),
        Transition(_S.CANCELLED, _E.UNDO_NOT_HELD, _S.SUMMONED),
    ],
    final={_S.FINAL: "A slip gets a rättelse, and anything else a new decision."},
)

UNSENT = frozenset({_S.PLANNED, _S.DRAFTING})
AGENDA_OPEN = UNSENT | {_S.SUMMONED}
NOT_OVER = AGENDA_OPEN | {_S.IN_SESSION}
OPENED = frozenset(_S) - AGENDA_OPEN - {_S.CANCELLED}
FINISHED = frozenset({_S.POSTED, _S.FINAL, _S.CANCELLED})

SENTENCES = {
    "meeting.ends_before_start": (
        "Sluttiden ligger före starttiden. Ange en senare sluttid. Slutar sammanträdet en annan dag, fyll i den dagen."
    ),
    "meeting.ends_another_time": ("Ange en dag efter den då sammanträdet börjar, högst två veckor senare."),
    "meeting.same_day": ("Det finns redan ett sammanträde den dagen. Välj en annan dag eller andra klockslag."),
    "meeting.no_items": "Dagordningen är tom. Lägg till minst ett ärende.",
    "meeting.no_recipients": "Ingen är sammankallad. Lägg in ledamöter under Förbundet.",
    "meeting.annexes_closed": (
        "Sammanträdet har börjat. Välj Rätta bilagorna vid paragrafen i protokollet, och lås först upp det om det är "
        "låst. Efter justeringen kan en bilaga bara återkallas, under Utskickade bilagor."
    ),
    "meeting.agenda_closed": "Sammanträdet har börjat. Nya ärenden läggs till i protokollet.",
    "meeting.was_not_held": "Sammanträdet kunde inte hållas. Välj Ångra registreringen på sammanträdets sida.",
    "meeting.no_place": "Fyll i var sammanträdet hålls.",
    "meeting.remote_without_link": "Ange länken. Har du den inte än väntar du med att markera Alla deltar på distans.",
    "meeting.link_unreadable": ("Länken går inte att öppna. Klistra in hela adressen, den börjar med https."),
    "meeting.no_reason": ("Skriv varför sammanträdet ställs in. Skälet står i meddelandet till alla."),
    "meeting.short_notice": (
        "Det är mindre än {days} dagar till den nya dagen, som är kallelsetiden enligt arbetsordningen. Välj en "
        "senare dag, eller kryssa för att beskedet ändå ska skickas. Att det är sent antecknas i händelserna."
    ),
    "meeting.needs_notes": "Presidiet för anteckningar. Välj Håll mötet med anteckningar på sammanträdets sida.",
    "meeting.started": "Sammanträdet har börjat. Rätta dagen eller ångra öppnandet på sammanträdets sida.",
    "agenda.already_linked": "Ärendet gäller redan något annat. Lägg till ett nytt ärende på dagordningen.",
    "agenda.has_ruling": (
        "Punkten har ett förslag till beslut om en ansökan, en budget eller ett av årets dokument, "
        "så det här går inte att ändra. Ta bort punkten om ärendet inte ska avgöras."
    ),
    "agenda.proposal_outdated": (
        "Ärendet har ändrats, och förslaget till beslut stämmer inte längre. Se över förslaget, och lägg "
        "ärendet på dagordningen från dess egen sida."
    ),
    "agenda.matter_elsewhere": (
        "Ärendet står på en annan dagordning, är avgjort eller bereds på nytt. Lägg det på "
        "dagordningen från ärendets egen sida."
    ),
    "agenda.annex_gone": "Bilagan finns inte längre i ärendet. Välj en annan bilaga eller ändra texten.",
    "agenda.offer_gone": "Dokumentet föreslås inte längre som bilaga. Ladda om sidan.",
    "agenda.cannot_close": "Ärendet har ett förslag till beslut eller är en fast punkt, och kan inte bli avslutningen.",
    "agenda.has_close": "Dagordningen har redan en avslutning.",
    "agenda.heading_closes": "Rubriken anger att sammanträdet avslutas. Ändra rubriken först.",
    "agenda.no_heading": "Fyll i ärendets rubrik.",
    "agenda.author_without_login": ("Någon av dem saknar konto. Bjud in personen först, under Personer."),
    "agenda.minutes": "Skriv hur många minuter ärendet tar, högst 1440.",
    "agenda.election_count": "Skriv hur många som ska väljas, minst 1.",
    "agenda.item_unknown": "Ärendet finns inte längre på dagordningen. Ladda om sidan.",
    "agenda.order_unknown": "Dagordningen har ändrats av någon annan. Ladda om sidan.",
    "waiting.no_heading": "Skriv vad ärendet gäller.",
    "waiting.gone": "Ärendet är redan upptaget eller struket. Ladda om sidan.",
    "waiting.not_cancelled": "Sammanträdet är inte inställt, så ärendena står kvar på dagordningen.",
    "waiting.no_reason": "Skriv varför ärendet stryks.",
    "waiting.must_notify": ("Beslutet ska anmälas för styrelsen och kan inte strykas. Ta upp det på dagordningen."),
    "reply.closed": "Det går inte längre att svara på kallelsen. Kontakta kansliet i stället.",
    "reply.moved": ("Sammanträdet flyttas till en annan tid. Vänta på besked om den nya tiden och svara då."),
    "reply.not_called": ("Du är inte längre kallad till sammanträdet. Hör av dig till kansliet om det är fel."),
    "reply.unknown": (
        "Länken gäller inte. Öppna den i det senaste meddelandet om sammanträdet, eller logga in och svara där."
    ),
    "reply.too_many": "För många försök har gjorts. Vänta en kvart och öppna länken igen.",
    "summons.packet_secret": (
        "Handlingspaketet kan inte bifogas, eftersom något i handlingarna är sekretessmarkerat "
        "eller behöver prövas innan det skickas med vanlig e-post."
    ),
    "summons.packet_large": ("Handlingspaketet kan inte bifogas. Bilagorna är {size}, och gränsen är 10 MB."),
    "summons.late": (
        "Kallelsen skulle ha skickats senast den {last_day}, {days} dagar före sammanträdet. "
        "Kryssa för att den ändå ska skickas. Att den är sen antecknas i händelserna."
    ),
    "summons.nothing_changed": (
        "Inget har ändrats sedan kallelsen skickades. Ändra något först, eller ladda ned den kallelse som gäller."
    ),
}


def last_summons_day(meeting_day: date, summons_days: int) -> date:
    """Return the last day on which the summons is in time (rule SUM)."""
    return meeting_day - timedelta(days=summons_days)


def is_agenda_shared(state: MeetingState, calendar_sequence: int) -> bool:
    """Return whether people outside the office may read the agenda (rule O5).

    An unsent or cancelled meeting's agenda is shared only if a summons was sent earlier.
    """
    if state in UNSENT | {MeetingState.CANCELLED}:
        return calendar_sequence > 0  # a cancellation followed a summons, which is still read
    return True


def validate_digital_link(link: str) -> str:
    """Return the link; raises DomainError on ``digital_link`` unless it is a web URL."""
    if link and not re.fullmatch(r"https?://[^\s<>\"]+", link):
        raise DomainError("meeting.link_unreadable", field="digital_link")
    return link


def is_summons_late(meeting_day: date, sent_day: date, summons_days: int) -> bool:
    """Return whether a summons sent on ``sent_day`` misses the notice period (rule SUM)."""
    return sent_day > last_summons_day(meeting_day, summons_days)


_MINUTES_PER_DAY = 24 * 60
# An end time before the start time means the next day, if it is at most this much later.
_MAX_OVERNIGHT_MINUTES = 12 * 60
_MAX_MEETING_LENGTH = timedelta(days=14)


def minutes_between(first: time, later: time) -> int | None:
    """Return the minutes from one time to a later one, or None if it is not later.

    A time past midnight counts as later when it is at most twelve hours away.
    """
    minutes = (later.hour - first.hour) * 60 + later.minute - first.minute
    if minutes >= 0:
        return minutes
    return minutes + _MINUTES_PER_DAY if minutes + _MINUTES_PER_DAY <= _MAX_OVERNIGHT_MINUTES else None


@dataclass(frozen=True, slots=True)
class Hours:
    """The start and end of a meeting; ``ends_on`` is None when it ends the same day."""

    held_on: date
    starts_at: time
    ends_at: time
    ends_on: date | None = None
    resumes_at: time | None = None  # on ``ends_on``, of a meeting that is adjourned to that day

    @property
    def as_planned(self) -> dict[str, Any]:
        """The values that a meeting or a day of a plan is made from."""
        return {"held_on": self.held_on, "starts_at": self.starts_at, "ends_at": self.ends_at, "ends_on": self.ends_on}

    @classmethod
    def of(cls, held_on: date, starts_at: time, ends_at: time, ends_on: date | None = None) -> Hours:
        """Build validated hours from user input; "18.00–01.30" ends the next day.

        Raises:
            DomainError: on ``ends_at`` or ``ends_on`` when they end before they begin.
        """
        if ends_on is not None and not held_on <= ends_on <= held_on + _MAX_MEETING_LENGTH:
            raise DomainError("meeting.ends_another_time", field="ends_on")
        if ends_on in {None, held_on}:
            if ends_at == starts_at or minutes_between(starts_at, ends_at) is None:
                raise DomainError("meeting.ends_before_start", field="ends_at")
            ends_on = held_on + timedelta(days=1) if ends_at < starts_at else None
        return cls(held_on, starts_at, ends_at, ends_on)

    def with_actual_times(self, opened_at: time | None, closed_at: time | None, closed_on: date | None) -> Hours:
        """Return the actual hours, using the planned start or end where none is recorded."""
        starts_at = opened_at or self.starts_at
        if closed_at is None:
            return Hours(self.held_on, starts_at, self.ends_at, self.ends_on)
        return Hours(self.held_on, starts_at, closed_at, closed_on)

    @property
    def last_day(self) -> date:
        """The date on which the meeting ends."""
        return self.ends_on or self.held_on

    @property
    def several_days(self) -> bool:
        """Whether the meeting spans several days, rather than just running past midnight."""
        if self.ends_on is None:
            return False
        is_overnight = self.ends_at < self.starts_at and minutes_between(self.starts_at, self.ends_at)
        return not is_overnight or self.ends_on != self.held_on + timedelta(days=1)

    @property
    def other_day(self) -> date | None:
        """The end date of a meeting that spans several days, else None."""
        return self.ends_on if self.several_days else None

    @property
    def dates(self) -> str:
        """Return "2017-02-24", or "2017-02-24–2017-02-25" when it goes on for days."""
        first, last = self.held_on.isoformat(), self.last_day.isoformat()
        return f"{first}–{last}" if self.several_days else first

    @property
    def dates_in_words(self) -> str:
        """Return "24 februari 2017", or "24–25 februari 2017" when it goes on for days."""
        last = format_day(self.last_day)
        if not self.several_days:
            return format_day(self.held_on)
        same_year_and_month = (self.held_on.year == self.last_day.year, self.held_on.month == self.last_day.month)
        pattern = "d" if all(same_year_and_month) else "d MMMM" if same_year_and_month[0] else "d MMMM y"
        return f"{format_day(self.held_on, pattern)}–{last}"

    @property
    def minutes(self) -> int:
        """The length of the meeting in minutes."""
        return int((self.ends - self.begins).total_seconds() // 60)

    def ends_after(self, now: datetime) -> bool:
        """Return whether the meeting ends after ``now``, given in Swedish local time."""
        return self.ends > now

    def until(self, now: datetime) -> Hours:
        """Return the hours cut short at ``now``, if that is before the planned end."""
        moment = now.replace(second=0, microsecond=0)
        if moment <= self.begins or self.begins < self.ends <= moment:
            return self
        ends_on = moment.date() if moment.date() != self.held_on else None
        return Hours(self.held_on, self.starts_at, moment.time(), ends_on)

    def overlaps(self, other: Hours) -> bool:
        """Return whether the two meetings overlap in time."""
        return self.begins < other.ends and other.begins < self.ends

    @property
    def begins(self) -> datetime:
        """The start as a datetime in Swedish time."""
        return datetime.combine(self.held_on, self.starts_at, STOCKHOLM)

    @property
    def ends(self) -> datetime:
        """The end as a datetime in Swedish time."""
        return datetime.combine(self.last_day, self.ends_at, STOCKHOLM)

    @property
    def text(self) -> str:
        """Return "kl. 09.00–15.00", with the day when it ends on another."""
        if self.resumes_at is not None:
            day = format_day(self.last_day, "EEEE 'den' d MMMM")
            return f"kl. {self.starts_at:%H.%M}, återupptas {day} kl. {self.resumes_at:%H.%M}"
        if self.several_days:
            day = format_day(self.last_day, "EEEE 'den' d MMMM")
            return f"kl. {self.starts_at:%H.%M} till {day} kl. {self.ends_at:%H.%M}"
        span = f"kl. {self.starts_at:%H.%M}–{self.ends_at:%H.%M}"
        return f"{span} nästa dag" if self.ends_on else span

    def get_resumption_day(self, today: date) -> date | None:
        """Return the day that the meeting is adjourned to, once its first day has passed."""
        return self.ends_on if self.resumes_at is not None and self.held_on < today else None

    def get_next_day(self, today: date) -> date:
        """Return the first day of the sitting that goes on or comes next."""
        return self.get_resumption_day(today) or self.held_on

    def describe_next(self, today: date) -> str:
        """Return the hours that go with :meth:`get_next_day`."""
        if self.get_resumption_day(today) is None:
            return self.text
        return f"kl. {self.resumes_at:%H.%M}, fortsättning från den {format_day(self.held_on, 'd MMMM')}"


def format_day_with_weekday(day: date) -> str:
    """Return "fredag den 24 februari 2017"."""
    return format_day(day, "EEEE 'den' d MMMM y")


@dataclass(frozen=True, slots=True)
class AnnexOffer:
    """A stored document that can become an annex to an item, in exactly this version."""

    item_id: int
    title: str
    file_version_id: int
    secrecy: str = ""  # the provision that may apply, else empty

    @property
    def key(self) -> str:
        return f"{self.item_id}:{self.file_version_id}"


@dataclass(frozen=True, slots=True)
class PanelLack:
    """A missing prerequisite reported by another package.

    ``kind`` is missing, warning or late.
    """

    text: str
    href: str
    kind: str = "missing"


@dataclass(frozen=True, slots=True)
class Panel:
    """A panel that another package adds to the meeting's page.

    ``next_label`` and ``next_text``, when set, replace the label of the next-step button and the
    text beside it.
    """

    heading: str = ""
    links: tuple[PanelLink, ...] = ()
    lacks: tuple[PanelLack, ...] = ()
    next_text: str = ""
    next_label: str = ""
    notice: str = ""  # what has happened to the meeting, for every reader
    remaining_tasks: tuple[PanelLink, ...] = ()  # for a reader whose seat has ended


@dataclass(frozen=True, slots=True)
class PaperPanel:
    """A panel that another package adds beside the summons: links and one action."""

    heading: str
    links: tuple[PanelLink, ...] = ()
    act_label: str = ""
    act_href: str = ""  # the URL that the action posts to
