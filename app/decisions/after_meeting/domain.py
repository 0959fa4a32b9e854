"""The rows of the page after a meeting, and which of them a press carries out. Pure."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from typing import Any

from app.kernel.core.actor import is_office, permission
from app.kernel.core.todo import Task
from app.kernel.mail.statuses import UNDELIVERED_STATES, DeliveryStatus, MailState
from app.kernel.text.margin_notes import Note
from app.kernel.text.swedish import format_day, join_words, pluralize


class Topic(StrEnum):
    """What a row is about. Rows are shown and carried out in this order.

    Notices come first, since a decision letter states the last day to appeal once it is known.
    """

    NOTICE = "anslag"
    OFFICES = "uppdrag efter val"
    LETTER = "beslutsmeddelanden"
    AGREEMENT = "överenskommelser"
    EXTRACT = "protokollsutdrag"
    MINUTES = "utskick av protokollet"
    PUBLICATION = "publicering"


# One row of a topic, and several.
_COUNTED_WORDS = {
    Topic.NOTICE: ("ett anslag", "anslag"),
    Topic.OFFICES: ("ett uppdrag efter val", "uppdrag efter val"),
    Topic.LETTER: ("ett beslutsmeddelande", "beslutsmeddelanden"),
    Topic.AGREEMENT: ("en överenskommelse", "överenskommelser"),
    Topic.EXTRACT: ("ett protokollsutdrag", "protokollsutdrag"),
    Topic.MINUTES: ("ett utskick av protokollet", "utskick av protokollet"),
    Topic.PUBLICATION: ("en publicering", "publiceringar"),
}
_SINGULAR = {Topic.LETTER: "beslutsmeddelande", Topic.AGREEMENT: "överenskommelse"}


def _name_topic(topic: Topic, count: int) -> str:
    return _SINGULAR.get(topic, topic.value) if count == 1 else topic.value


def join_topics(topics: Iterable[Topic]) -> str:
    """Name the topics of some rows, each once."""
    return join_words(_name_topic(topic, count) for topic, count in Counter(topics).items())


class Stage(StrEnum):
    READY = "ready"  # the press can do it
    WAITING = "waiting"  # somebody has to choose, look or mend; the note says what
    DONE = "done"


class Question(StrEnum):
    """The field that a ready row has."""

    POSTED_ON = "posted_on"
    OWN_LINES = "own_lines"


@dataclass(frozen=True, slots=True)
class Action:
    """A link of a row, or a button that posts to ``href``."""

    label: str
    href: str
    is_post: bool = False


@dataclass(frozen=True, slots=True)
class Preview:
    """A row's document: a template, the data that it gets as ``d``, and the notes in its margin."""

    label: str
    template: str
    data: Mapping[str, Any]
    notes: Sequence[Note] = ()
    subject: str = ""
    holding_note: Note | None = None  # the question that the row waits for

    @property
    def has_open_notes(self) -> bool:
        return any(note.is_open for note in self.notes)


@dataclass(frozen=True, slots=True)
class Row:
    """One thing that follows from the minutes. Its ``key`` is the same at every stage.

    A row is ready if it has ``run``, which is given the answer to ``question``. ``version`` covers all that the row
    shows. ``needs`` is the key of a row that has to be done first.
    """

    key: str
    topic: Topic
    title: str
    note: str = ""
    state: str = ""  # the word and the icon of status_tag
    mark: str = "missing"
    is_done: bool = False
    actions: Sequence[Action] = ()
    preview: Preview | None = None
    run: Callable[[Any], object] | None = None
    version: int = 0
    question: Question | None = None
    is_ticked: bool = True
    needs: str = ""

    @property
    def stage(self) -> Stage:
        if self.is_done:
            return Stage.DONE
        return Stage.READY if self.run else Stage.WAITING

    @property
    def choice(self) -> str:
        """The value of the row's checkbox."""
        return f"{self.key}:{self.version}"

    @property
    def field_name(self) -> str:
        return f"{self.key}-{self.question}"


@dataclass(frozen=True, slots=True)
class Wanted:
    """The rows that a package is asked for; all, if none is named. It may give more, but others wait meanwhile."""

    rows: Sequence[Row] = ()

    def has_topic(self, *topics: Topic) -> bool:
        return not self.rows or any(row.topic in topics for row in self.rows)

    def has_key(self, *keys: str) -> bool:
        return not self.rows or any(row.key in keys for row in self.rows)


def sort_rows(rows: Iterable[Row]) -> list[Row]:
    order = list(Topic)
    return sorted(rows, key=lambda row: order.index(row.topic))


def choose_shown_row(rows: Sequence[Row], key: str = "") -> Row | None:
    """Return the row whose document is the page: the one asked for, else the first with open notes, else the first."""
    readable = [row for row in rows if row.preview]
    asked_for = [row for row in readable if row.key == key]
    questioned = [row for row in readable if row.preview and row.preview.has_open_notes]
    return next(iter(asked_for + questioned + readable), None)


def keep_choices(rows: Sequence[Row], choices: Collection[str]) -> list[str]:
    """Return the ticks that stand when the page is shown again. A changed row keeps its tick only by default."""
    ticked_keys = {choice.partition(":")[0] for choice in choices}
    return [row.choice for row in rows if row.choice in choices or (row.key in ticked_keys and row.is_ticked)]


def describe_mail(statuses: Sequence[DeliveryStatus]) -> tuple[str, str, bool]:
    """Return the icon and word of the e-mail that has fared worst, and whether the office is done with them all."""
    failed = [status for status in statuses if status.state in UNDELIVERED_STATES]
    unsent = [status for status in statuses if status.state is not MailState.SENT]
    worst = next(iter(failed + unsent), DeliveryStatus(MailState.SENT))
    return worst.mark, worst.word, not failed


ALREADY_DONE = "Det var redan gjort."
CHANGED = "Uppgifterna har ändrats sedan du öppnade sidan. Läs raden igen."
NEEDS_EARLIER = "Beslutsmeddelandet måste skickas först."
NEEDS_CHOICE = "Det behöver prövas först. Skälet står på raden."
NOT_TICKED = "Raden var inte markerad."
GONE = "Raden finns inte längre på sidan."
REASONS = (ALREADY_DONE, CHANGED, NEEDS_EARLIER, NEEDS_CHOICE, NOT_TICKED, GONE)

ORDINARY_ROWS = 12  # a press of no more is one transaction
ROWS_PER_TURN = 8  # at most, of a larger one
ROWS_PER_REQUEST = 30


@dataclass(frozen=True, slots=True)
class Plan:
    """What a press does, and the rows that it leaves, each with the reason."""

    to_run: list[Row]
    left: list[tuple[Row, str]]


def plan_press(rows: Sequence[Row], choices: Iterable[str]) -> Plan:
    """Choose among the rows as they are now. ``choices`` were ticked on a page that may be old."""
    ticked = set(choices)
    ticked_keys = {choice.partition(":")[0] for choice in ticked}
    undone_keys = {row.key for row in rows if not row.is_done}
    plan = Plan([], [])
    for row in sort_rows(rows):
        if row.key not in ticked_keys:
            reason = NOT_TICKED if row.stage is Stage.READY and row.is_ticked else ""
        elif row.stage is not Stage.READY:
            reason = ALREADY_DONE if row.is_done else NEEDS_CHOICE
        elif row.choice not in ticked:
            reason = CHANGED
        elif row.needs in undone_keys:
            reason = NEEDS_EARLIER
        else:
            plan.to_run.append(row)
            undone_keys.remove(row.key)
            continue
        if reason:
            plan.left.append((row, reason))
    return plan


@dataclass(slots=True)
class Press:
    """How far a press has come. ``done`` and ``left`` include its earlier requests, which know only the topics."""

    pending: list[Row]
    done: list[Topic] = field(default_factory=list)
    left: list[tuple[Topic, str]] = field(default_factory=list)
    done_keys: set[str] = field(default_factory=set)  # in this request
    left_rows: list[tuple[Row, str]] = field(default_factory=list)  # in this request
    turn_size: int = 1

    def name_left(self, reason: str) -> str:
        """Name what was left for a reason, so that it is told from what was done.

        Only the minutes' rows are named by title. The others' can be secret, and the message travels in a cookie.
        """
        titles = [row.title for row, why in self.left_rows if why == reason and row.topic is Topic.MINUTES]
        names: list[str] = []
        for topic, count in Counter(topic for topic, why in self.left if why == reason).items():
            if topic not in self.done:
                names.append(_name_topic(topic, count))
            elif topic is Topic.MINUTES and len(titles) == count:
                names += [title[:1].lower() + title[1:] for title in titles]
            else:
                names.append(pluralize(count, *_COUNTED_WORDS[topic]))
        return join_words(names)

    def record(self, turn: Plan) -> None:
        """Note a committed turn. The next builds one row more than this had time for, so a slow server builds few."""
        self.done += [row.topic for row in turn.to_run]
        self.done_keys |= {row.key for row in turn.to_run}
        self.left += [(row.topic, reason) for row, reason in turn.left]
        self.left_rows += turn.left
        settled_keys = self.done_keys | {row.key for row, _ in turn.left}
        self.pending = [row for row in self.pending if row.key not in settled_keys]
        self.turn_size = min(ROWS_PER_TURN, len(turn.to_run) + 1)


def plan_turn(rows: Sequence[Row], seen: Sequence[Row]) -> Plan:
    """Plan for the rows that the person has ``seen`` and ticked, by what ``rows`` say of them now."""
    plan = plan_press(rows, [row.choice for row in seen])
    keys = {row.key for row in rows}
    left = [(row, reason) for row, reason in plan.left if reason != NOT_TICKED]
    return Plan(plan.to_run, left + [(row, GONE) for row in seen if row.key not in keys])


def count_deferrable(pending: Sequence[Row], answered_keys: Collection[str]) -> int:
    """Return how many of the last rows may wait for another request. Typed answers never do: it may not come."""
    answered = [position for position, row in enumerate(pending, 1) if row.key in answered_keys]
    return max(0, len(pending) - max([ROWS_PER_REQUEST, *answered]))


def build_task(text: str, href: str, day: date, topic: Topic, due: date | None = None, rule: str = "") -> Task:
    """Build a task that leads to a meeting's page. Several of them are listed as one."""
    return Task(text, href, due, rule, whole=f"Slutför sammanträdet den {format_day(day)}", part=topic)


# Press the page's button. Each row also needs its own permission.
CARRY_OUT = permission("after.carry_out", is_office)
