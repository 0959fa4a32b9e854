"""The notice board's dates: posting deadline, appeal period and gaps in display. Pure."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta

from app.association.organisation.domain.bodies import format_genitive, format_mid_sentence
from app.kernel.core import clock, days
from app.kernel.text.swedish import format_datetime, format_day, pluralize

BOARD_PATH = "/anslagstavla"
APPEAL_DAYS = 21
POSTING_DAYS = 2
REGISTRAR_WARNING = timedelta(days=5)  # long enough to include a working day at Easter
NOTABLE_PAUSE = timedelta(minutes=15)  # pauses at least this long are listed individually

SENTENCES = {
    "posting.before_attestation": (
        "Anslaget kan inte ha satts upp före den {day}, då protokollet blev justerat. Kontrollera datumet."
    ),
    "posting.nothing_posted": "Justeringen är inte anslagen på alla anslagstavlor ännu.",
    "posting.in_future": "Datumet ligger i framtiden. Ange det datum då det gjordes.",
    "posting.already_up": "Anslaget sitter redan uppe på {board}.",
    "posting.no_such_board": "Förbundet anslår inte på den anslagstavlan.",
    "posting.digital_today": (
        "Den digitala anslagstavlan visar anslaget från och med i dag. Det kan inte sättas upp för en annan dag."
    ),
    "posting.not_asked": (
        "Frågan om anslaget visades är redan besvarad, eller behövs inte längre. Läs på sidan vad som gäller."
    ),
    "posting.not_broken": "Anslaget har visats hela tiden och behöver inte sättas upp på nytt.",
    "posting.before_earlier": "Datumet hör till det tidigare anslaget. Ange den dag då det nya sattes upp.",
    "posting.not_early": "Anslaget togs inte ned för tidigt, eller har redan ersatts.",
    "posting.fixed_day": "Dagen kan bara rättas för ett gällande anslag som någon har registrerat för hand.",
    "posting.same_day": "Det är den dag som redan är registrerad. Ange den dag då anslaget sattes upp.",
    "posting.already_down": "Anslaget är redan nedtaget.",
    "posting.nothing_to_confirm": "Anslagen är redan bekräftade, eller så har överklagandetiden inte gått ut.",
    "posting.no_registrar": ("Registratorns e-postadress saknas för {board}. Ange den under Förbundet."),
}

# Stands in place of the last day to appeal while there is none.
LAST_DAY_PENDING = "Bestäms när justeringen är anslagen hos varje kommun och region i förbundet"
TAKE_DOWN_PENDING = "Dagen efter sista dag för överklagande"


@dataclass(frozen=True, slots=True)
class Period:
    """The days of one notice: put up, last day to appeal, taken down."""

    posted_on: date
    last_day: date
    take_down_on: date


@dataclass(frozen=True, slots=True)
class NoticeFacts:
    """What the appeal period needs to know of one notice on one board."""

    last_day: date
    reachable: bool = True
    broken: bool = False
    taken_down: bool = False
    down_on: date | None = None
    at_member: bool = False
    posting_id: int = 0


@dataclass(frozen=True, slots=True)
class AppealPeriod:
    """Until when attested minutes can be appealed; ``last_day`` is None while nobody can tell."""

    last_day: date | None = None
    restarts: bool = False  # a broken notice waits to be put up anew
    by_members: bool = False  # it is counted from the members' boards
    early_ids: tuple[int, ...] = ()  # the postings that came down before the period was over

    def last_day_up(self, own_last_day: date) -> date | None:
        """Return the last day that a notice must be up; None means until further notice (rule K20).

        All boards share the last day to appeal. Notices from before rule F7 keep their own.
        """
        if not self.by_members:
            return own_last_day
        if self.last_day is None:
            return None
        return max(self.last_day, own_last_day)  # an unreachable notice does not count, and may be the latest

    def take_down_day(self, own_last_day: date) -> date | None:
        last_day = self.last_day_up(own_last_day)
        return last_day + timedelta(days=1) if last_day else None

    def day_on_notice(self, own_last_day: date, *, reachable: bool) -> date | None:
        """Return a notice's printed appeal deadline: its own, or the common one (F7).

        A reachable notice from before rule F7 keeps its own.
        """
        return own_last_day if reachable and not self.by_members else self.last_day


@dataclass(frozen=True, slots=True)
class DecisionLine:
    """One published decision as the public meets it: a line that leads to it."""

    when: str  # "18 dec § 62"
    text: str
    href: str
    note: str = ""
    state: str = ""  # until when it can be appealed, with its mark
    kind: str = ""


@dataclass(frozen=True, slots=True)
class Span:
    """A period during which the notice board was continuously seen.

    ``longest_pause`` is the longest time between two checks inside it.
    """

    first_seen_at: datetime
    last_seen_at: datetime
    longest_pause: timedelta = timedelta(0)


@dataclass(frozen=True, slots=True)
class Pause:
    """A time during which nobody saw the notice."""

    begins: datetime
    ends: datetime

    @property
    def length(self) -> timedelta:
        """Return how long it was."""
        return self.ends - self.begins


@dataclass(frozen=True, slots=True)
class DisplayRecord:
    """How a notice was displayed: on how many of its days it was seen, and the longest pause."""

    days: int
    days_seen: int
    longest: timedelta
    pauses: tuple[Pause, ...]  # between the spans, in order of time

    @property
    def notable(self) -> list[Pause]:
        """The pauses long enough to be listed individually."""
        return [pause for pause in self.pauses if pause.length >= NOTABLE_PAUSE]

    @property
    def sentence(self) -> str:
        """Return "Visad 22 dagar av 22, längsta uppehåll 4 minuter."."""
        days = pluralize(self.days_seen, "1 dag", "dagar")
        return f"Visad {days} av {self.days}, längsta uppehåll {format_duration(self.longest)}."


def format_notice_title(body_name: str, meeting_on: date, *, immediate: str = "") -> str:
    """Return "Styrelsens protokoll den 18 november 2016 är justerat".

    ``immediate`` is the § of one attested at once: "§ 62 i styrelsens protokoll den … är omedelbart
    justerad" (rule IMM).
    """
    day = format_day(meeting_on)
    if not immediate:
        return f"{format_genitive(body_name)} protokoll den {day} är justerat"
    lower = format_genitive(format_mid_sentence(body_name))
    return f"{immediate} i {lower} protokoll den {day} är omedelbart justerad"


def last_day_to_appeal(posted_on: date) -> date:
    """Return the last day of the appeal period (rule K20, KL 13:5 and lagen 1930:173).

    Three weeks from the day of posting, moved past Saturdays, Sundays and public holidays.
    """
    return days.working_day_on_or_after(posted_on + timedelta(days=APPEAL_DAYS))


def compute_period(posted_on: date) -> Period:
    """Return the days of a notice that is put up on a day; taken down the day after (K20)."""
    last_day = last_day_to_appeal(posted_on)
    return Period(posted_on, last_day, last_day + timedelta(days=1))


def compute_appeal_period(
    notices: Iterable[NoticeFacts], *, by_members: bool, awaits_member: bool, today: date
) -> AppealPeriod:
    """Return until when minutes can be appealed, from all their notices (rules F7, K20).

    Minutes that the members announce have no last day until all of them have, and then the latest.
    Of other minutes it is the first day that has not passed, which is in time by every count.

    The period expires only if the notice is up throughout (KL 13:5), so there is no last day after a
    member's notice has come down early. No statute requires the association's own, which is only reported.
    """
    counted = [notice for notice in notices if notice.reachable]
    last_days = sorted(notice.last_day for notice in counted if not notice.broken)
    restarts = any(notice.broken and not notice.taken_down for notice in counted)
    running = [day for day in last_days if day >= today]
    if running and not by_members:
        return AppealPeriod(running[0], restarts)
    complete = last_days and not restarts and not awaits_member
    last_day = last_days[-1] if complete else None
    if not by_members:
        return AppealPeriod(last_day, restarts)
    early = [notice for notice in counted if _came_down_early(notice, last_day)]
    if any(notice.at_member for notice in early):
        last_day = None
    return AppealPeriod(last_day, restarts, by_members, tuple(notice.posting_id for notice in early))


def _came_down_early(notice: NoticeFacts, last_day: date | None) -> bool:
    if notice.broken or notice.down_on is None:
        return False
    return last_day is None or notice.down_on <= last_day


def must_notify_registrar(notified: date | None, last_day: date | None, today: date) -> bool:
    """Say whether the day that a registrar was given must be replaced. None means until further notice.

    A notice that stays up too long does no harm, so a day that moves earlier needs no e-mail.
    """
    if notified is None:
        return last_day is not None
    if last_day is None:
        return abs(notified - today) <= REGISTRAR_WARNING
    return notified < last_day and today <= last_day


def describe_instruction(last_day: date | None, today: date) -> str:
    """Return the registrar's instruction: "ska vara uppe tills vidare", until a day, or "kan tas ned"."""
    if last_day is None:
        return "ska vara uppe tills vidare"
    return "kan tas ned" if last_day < today else f"ska vara uppe till och med den {format_day(last_day)}"


def compute_posting_deadline(attested_on: date) -> date:
    """Return the last day for putting the notice up (rule K19, KL 6:35 and lagen 1930:173).

    The second day after, moved past days off.
    """
    return days.working_day_on_or_after(attested_on + timedelta(days=POSTING_DAYS))


def start_of_day(day: date) -> datetime:
    """Return the moment when a Swedish day begins, in UTC.

    Python subtracts two times in the same zone by wall clock, which is an hour off across a
    daylight saving change.
    """
    return datetime.combine(day, time.min, clock.STOCKHOLM).astimezone(UTC)


def compute_display_record(spans: Iterable[Span], *, posted_at: datetime, until: datetime) -> DisplayRecord:
    """Compute how a notice was displayed from its posting until a moment (rule K20).

    ``spans`` are when the board was seen, in order of time. A pause inside a span counts as long as
    the span's longest, even if it was before the posting, so that pauses are never understated.
    """
    relevant_spans = _filter_spans(spans, posted_at, until)
    pauses = tuple(_iter_pauses(relevant_spans, posted_at, until))
    days = list(_iter_local_days(posted_at, until))
    lengths = [pause.length for pause in pauses] + [span.longest_pause for span in relevant_spans]
    return DisplayRecord(
        days=len(days),
        days_seen=sum(any(_overlaps(span, *day) for span in relevant_spans) for day in days),
        longest=max(lengths, default=timedelta(0)),
        pauses=pauses,
    )


def _filter_spans(spans: Iterable[Span], posted_at: datetime, until: datetime) -> list[Span]:
    return [span for span in spans if span.last_seen_at >= posted_at and span.first_seen_at < until]


def _iter_pauses(spans: Iterable[Span], posted_at: datetime, until: datetime) -> Iterator[Pause]:
    last = posted_at
    for span in spans:
        if span.first_seen_at > last:
            yield Pause(last, span.first_seen_at)
        last = max(last, span.last_seen_at)
    if until > last:
        yield Pause(last, until)


def _iter_local_days(posted_at: datetime, until: datetime) -> Iterator[tuple[datetime, datetime]]:
    """Return the parts of Swedish days between two moments."""
    begins = posted_at
    while begins < until:
        ends = start_of_day(clock.local_date(begins) + timedelta(days=1))
        yield begins, min(ends, until)
        begins = ends


def _overlaps(span: Span, begins: datetime, ends: datetime) -> bool:
    return span.first_seen_at < ends and span.last_seen_at >= begins


def format_duration(length: timedelta) -> str:
    """Return "under en minut", "4 minuter", "3 timmar 20 minuter" or "2 dygn 3 timmar"."""
    minutes = int(length.total_seconds()) // 60
    days, hours, minutes = minutes // 1440, minutes // 60 % 24, minutes % 60
    parts = [
        f"{days} dygn" if days else "",
        pluralize(hours, "1 timme", "timmar") if hours else "",
        pluralize(minutes, "1 minut", "minuter") if minutes and not days else "",
    ]
    return " ".join(filter(None, parts)) or "under en minut"


def describe_pauses(pauses: Iterable[Pause]) -> str:
    """Return "mellan 2016-12-01 kl. 02.00 och 2016-12-02 kl. 05.20", and so on for each."""
    return " samt ".join(
        f"mellan {format_datetime(pause.begins)} och {format_datetime(pause.ends)}" for pause in pauses
    )


def find_display_gaps(
    spans: Iterable[Span], vouched: Iterable[Pause] = (), *, posted_at: datetime, until: datetime, tolerance: timedelta
) -> tuple[Pause, ...]:
    """Find the gaps beyond the tolerance when a notice is not known to be displayed (K20).

    ``spans`` are when the board was seen, ``vouched`` when somebody vouches for it; ``until`` is
    now, or the moment when the notice comes down.
    """
    covered = [*spans, *(Span(pause.begins, pause.ends) for pause in vouched)]
    covered.sort(key=lambda span: span.first_seen_at)
    pauses = _iter_pauses(_filter_spans(covered, posted_at, until), posted_at, until)
    return tuple(pause for pause in pauses if pause.length > tolerance)
