"""Build an application's dated history, for agenda items, briefs and the preparatory groups' pages.

Its events are the groups' positions, the applicant's completions and the board's referrals back (återremisser).
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from itertools import dropwhile, pairwise

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.association.register.models import Record
from app.funding.applications.domain.grant_changes import describe_applied_amount
from app.funding.applications.domain.opinions import describe_past_position
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application, CompletionRequest, Preparation
from app.funding.rulings.domain.clauses import format_referral_purpose
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.kernel.core import clock
from app.kernel.database import secrecy
from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class Event:
    """One step in the history. ``sentence`` quotes nobody, so it can go on an agenda. ``detail`` gives the reasons."""

    day: date
    entered_at: datetime
    sentence: str
    detail: str = ""
    round: Preparation | None = None  # the group's preparation that the event ends; None for a completion or referral
    is_referral: bool = False

    @property
    def dated_sentence(self) -> str:
        return f"{format_day(self.day)}: {self.sentence}"


@dataclass(frozen=True, slots=True)
class History:
    """An application's rounds of preparation and its events, the earliest first."""

    rounds: Sequence[Preparation]
    events: Sequence[Event]

    @property
    def is_plain(self) -> bool:
        """Whether all events belong to the latest round, so that the history adds nothing."""
        return all(event.round in self.rounds[-1:] for event in self.events)

    @property
    def last_referral(self) -> Event | None:
        return next((event for event in reversed(self.events) if event.is_referral), None)

    def summarize(self) -> list[str]:
        """Return the paragraphs for an agenda item. Completions before the first position or referral are left out."""
        events = list(dropwhile(lambda event: not (event.round or event.is_referral), self.events))
        if History(self.rounds, events).is_plain:
            return [round_.sentence for round_ in self.rounds[-1:]]
        paragraphs = [event.dated_sentence for event in events]
        latest_by_group = {round_.body_id: round_ for round_ in self.rounds if round_.position}
        outdated = [round_ for round_ in latest_by_group.values() if round_.is_outdated]
        return paragraphs + [round_.describe_unseen_version() for round_ in outdated]


def load_history(session: Session, application: Application) -> History:
    return map_histories(session, [application])[application.id]


def map_histories(session: Session, applications: Collection[Application]) -> dict[int, History]:
    """Return the whole history of each application, by id. The caller decides who may read the positions."""
    ids = [application.id for application in applications]
    if not ids:
        return {}
    all_rounds = session.scalars(
        select(Preparation)
        .where(Preparation.application_id.in_(ids))
        .options(joinedload(Preparation.body), joinedload(Preparation.meeting))
        .order_by(Preparation.id)
    ).all()
    other_events = [*_iter_completions(session, applications), *_iter_referrals(session, ids)]
    histories = {}
    for application_id in ids:
        rounds = [round_ for round_ in all_rounds if round_.application_id == application_id]
        events = [event for owner_id, event in other_events if owner_id == application_id]
        events += _iter_positions(rounds)
        events.sort(key=lambda event: (event.day, event.entered_at))
        histories[application_id] = History(rounds, events)
    return histories


def _iter_positions(rounds: Sequence[Preparation]) -> Iterator[Event]:
    for round_ in rounds:
        if round_.position and round_.position_at:
            day = min(clock.local_date(round_.position_at), round_.meets_on or date.max)
            sentence = describe_past_position(round_.group, round_.position, round_.position_ore, round_.seen_ore)
            yield Event(day, round_.position_at, sentence, round_.reasons, round_)
        elif round_ is not rounds[-1] and round_.closed_at and round_.opinion_givers:
            sentence = (
                f"Beredningen i {round_.group} avslutades utan ställningstagande. "
                f"Skriftliga yttranden: {round_.stance_counts}."
            )
            yield Event(clock.local_date(round_.closed_at), round_.closed_at, sentence, round=round_)


def _iter_completions(session: Session, applications: Collection[Application]) -> Iterator[tuple[int, Event]]:
    """Yield (application id, event) for each new version of an application that is worth mentioning."""
    completed = {application.id: application for application in applications if len(application.submissions) > 1}
    if not completed:
        return
    requests = session.scalars(select(CompletionRequest).where(CompletionRequest.application_id.in_(completed)))
    requested_versions = {(request.application_id, request.answer_number) for request in requests}
    for application in completed.values():
        for before, after in pairwise(application.submissions):
            if (application.id, after.number) not in requested_versions and before.sha256 == after.sha256:
                continue  # nothing changed: an e-mail was mistaken for the answer to a request for completion
            if after.is_correction and before.applied_years == after.applied_years:
                continue  # the office corrected something other than an amount
            if all(version.is_known_to_groups for version in application.submissions[1 : after.number]):
                continue  # the groups knew the right amount all along
            sentence = "Kansliet rättade en felregistrering." if after.is_correction else "Ansökan kompletterades."
            amount = "Det registrerade beloppet" if after.is_correction else "Det sökta beloppet"
            if before.applied_ore != after.applied_ore:
                old = describe_applied_amount(before.applied_ore)
                new = describe_applied_amount(after.applied_ore)
                sentence += f" {amount} ändrades från {old} till {new}."
            elif before.applied_years != after.applied_years:
                sentence += " Fördelningen mellan åren ändrades."
            yield application.id, Event(after.arrived_on, after.submitted_at, sentence)


def _iter_referrals(session: Session, application_ids: Collection[int]) -> Iterator[tuple[int, Event]]:
    rows = session.execute(
        select(ApplicationDecision, RecordedDecision)
        .join(RecordedDecision, RecordedDecision.record_id == ApplicationDecision.record_id)
        .where(ApplicationDecision.application_id.in_(application_ids))
        .where(ApplicationDecision.kind == DecisionKind.REFER_BACK)
    ).all()
    secret_record_ids = secrecy.map_grounds(session, Record, [paragraph.record_id for _, paragraph in rows])
    for decision, paragraph in rows:
        sentence = f"{paragraph.body_name} återremitterade ärendet ({paragraph.paragraph_label})."
        purpose = ""
        if paragraph.record_id in secret_record_ids:
            purpose = "Syftet återges inte här, eftersom paragrafen har en sekretessmarkering."
        elif decision.refer_to:
            purpose = f"Ärendet återremitterades {format_referral_purpose(decision.refer_to)}."
        event = Event(paragraph.meeting_on, paragraph.recorded_at, sentence, purpose, is_referral=True)
        yield decision.application_id, event
