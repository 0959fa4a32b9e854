"""The parts of a meeting's pages that are rendered once for each version of what they show.

The same facts always give the same HTML, and most readers of a meeting read what somebody has
read, so a part is taken from memory when its arguments are those of an earlier one.
"""

from collections.abc import Callable, Mapping, Sequence
from datetime import date, datetime, time
from functools import lru_cache
from typing import Any

from flask import current_app
from markupsafe import Markup

from app.kernel import clock, ui
from app.kernel.words import counted
from app.meetings import domain
from app.meetings.domain import KIND_WORDS, SUMMONS_WORDS, Answer, MeetingEvent, MeetingState
from app.meetings.domain.replying import answer_words
from app.meetings.queries import Convened, Convenee, ItemRow, StoryRow, SummonsRow
from app.meetings.routes.words import delivered, delivery

REMEMBERED = 128  # parts of each kind, some 10 to 50 kB each


def _part(name: str) -> Callable[..., Markup]:
    template = current_app.jinja_env.get_template("meetings/_workspace_parts.html")
    macro: Callable[..., Markup] = getattr(template.module, name)
    return macro


@lru_cache(maxsize=REMEMBERED)
def agenda_part(
    items: tuple[ItemRow, ...],
    day: date,
    starts_at: time,
    *,
    editable: bool,
    register: bool,
    marks: tuple[str, ...] = (),
) -> Markup:
    """Return the agenda with proposals, annexes, planned times and what came after the summons.

    ``marks`` has one for each item; without them those that no summons has are marked.
    """
    texts = [item.blocks for item in items]
    times = times_of(items, starts_at)
    sent = any(item.sent_as for item in items)
    marks = marks or tuple(
        "Tillagt efter kallelsen" if sent and not item.sent_as else "" for item in items
    )
    return _part("agenda")(items, texts, day, KIND_WORDS, editable, times, marks, register)


def times_of(items: Sequence[ItemRow], starts_at: time) -> list[str]:
    """Return when each item is thought to come up; a summons has said it already."""
    planned = domain.starting_times(starts_at, [item.details.planned_minutes for item in items])
    return [item.at or at for item, at in zip(items, planned, strict=True)]


@lru_cache(maxsize=REMEMBERED)
def people_part(called: Convened, answers: tuple[tuple[int, Answer | None], ...] = ()) -> Markup:
    """Return who is called, with what each has answered."""
    said = dict(answers)
    columns = (
        ("Ledamöter", called.regulars),
        ("Ersättare", called.substitutes),
        ("Övriga", called.others),
        ("För kännedom", called.for_information),
    )
    groups = [
        (heading, [_person(p, said) for p in people]) for heading, people in columns if people
    ]
    return _part("people")(groups)


def _person(called: Convenee, said: Mapping[int, Answer | None]) -> dict[str, str]:
    note = ", ".join(filter(None, (called.role, called.organisation)))
    person = {"name": called.name, "note": note}
    if called.person_id in said:
        person["kind"], person["state"], _ = answer_words(said[called.person_id])
    return person


@lru_cache(maxsize=REMEMBERED)
def sendings_part(summonses: tuple[SummonsRow, ...], day: date) -> Markup:
    """Return what has been sent, and how far each mail has come."""
    return _part("sendings")([_sending(sent) for sent in summonses], day)


def _sending(sent: SummonsRow) -> dict[str, Any]:
    return {
        "word": SUMMONS_WORDS[sent.kind],
        "version": sent.version,
        "document": sent.file_version_id is not None,
        "sent_at": sent.sent_at,
        "sent_by": sent.sent_by,
        "late": sent.late,
        "count": counted(len(sent.recipients), "en person", "personer"),
        "delivered": delivered(sent.recipients),
        "recipients": [
            {"name": r.name, "note": r.email, "kind": mark, "state": word}
            for r in sent.recipients
            for mark, word in (delivery(r),)
        ],
    }


@lru_cache(maxsize=REMEMBERED)
def events_part(events: tuple[StoryRow, ...], *, everything: bool) -> Markup:
    """Return what has happened; what was done to a draft only to those who may read it."""
    shown = [e for e in events if everything or e.action.startswith("meeting.")]
    rows = [
        {
            "when": ui.moment(event.at),
            "iso": event.at.isoformat(),
            "who": event.who,
            "text": event.sentence,
        }
        for event in shown
    ]
    return _part("events")(rows)


@lru_cache(maxsize=REMEMBERED)
def steps_part(
    state: MeetingState,
    planned_on: date,
    held_on: date,
    days: int | None,
    taken: tuple[tuple[MeetingEvent, datetime], ...],
) -> Markup:
    """Return the stepper with the days of what has been done and of what comes."""
    made = domain.steps(
        state,
        planned_on=planned_on,
        held_on=held_on,
        summons_days=days,
        taken={event: clock.day_of(at) for event, at in taken},
    )
    return _part("steps")(
        [
            {
                "label": step.label,
                "state": step.state,
                "date": ("senast " if step.at_latest else "") + ui.day_and_month(step.day),
            }
            for step in made
        ]
    )
