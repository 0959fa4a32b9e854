"""Forms of what happened at a §: motions, ballots, dissents, statements, its outcome."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import asdict
from datetime import date
from types import MappingProxyType
from typing import Any, Self

from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms import Form as PlainForm
from wtforms.validators import InputRequired, NumberRange, Optional
from wtforms.widgets import HiddenInput

from app.kernel.core import clock
from app.kernel.database import editing
from app.kernel.http import forms, ui
from app.kernel.http.forms import (
    DateField,
    EnumRadioField,
    Form,
    LongTextField,
    MultiCheckboxField,
    TextField,
    TimeField,
    WholeNumberField,
)
from app.meetings.agenda.domain import MeetingState
from app.meetings.minutes.domain import acts, ballots, outcomes, terms
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    CandidateFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
    Thing,
)
from app.meetings.minutes.domain.motions import MOTION_WORDS, may_move, motion_sentence, offered
from app.meetings.minutes.forms import NOBODY, named

_OWN = "egen"


class AtParagraphForm(Form):
    """A form about a §; ``paragraph`` says which, should the order change meanwhile."""

    paragraph = WholeNumberField("Paragraf", widget=HiddenInput())

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return what was typed, as the services want it."""
        return self.service_kwargs_except("paragraph")


class ActForm(AtParagraphForm, forms.EditForm):
    """A form about something that happened at a §, with a mark of how it was shown."""

    @classmethod
    def filled(cls, one: ParagraphFacts, stored: Thing | None, **values: Any) -> Self:
        """Return the form as it was posted, or filled with what is stored and these values."""
        data = {**(asdict(stored) if stored else {}), **values}
        form = cls(data=data, paragraph=one.id, version=stored and editing.content_version(stored))
        form.prevent_double_submit = stored is None
        return form


class MotionForm(ActForm):
    """Who moves what."""

    movers = MultiCheckboxField("Vem yrkar", coerce=forms.coerce_id)
    kind = EnumRadioField("Vad som yrkas", MOTION_WORDS, "Välj vad som yrkas.")
    text = LongTextField(
        "Yrkar att",
        limit=2000,
        description=(
            "Behövs för ändring och tillägg. Skriv en hel att-sats, eftersom den kan bli beslutet: "
            "bevilja insatsen 400 000 kr för 2027. Lämnas tomt för de vanliga orden."
        ),
    )
    withdrawn = BooleanField("Yrkandet är återtaget")

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, motion: MotionFacts | None) -> Self:
        """Return the form of a motion, or an empty one; who has moved it can still be chosen."""
        form, people = cls.filled(one, motion), may_move(facts.table, one.place)
        moved = [person for person in facts.attendees if motion and person.id in motion.movers]
        form.movers.choices = named([*people, *moved])
        return form

    def to_fact(self, motion_id: int) -> MotionFacts:
        """Return what was typed, as the services want it."""
        movers = tuple(self.movers.data or ())
        withdrawn = bool(self.withdrawn.data)
        return MotionFacts(motion_id, self.kind.data, movers, self.text.data or "", withdrawn)


class PropositionForm(ActForm):
    """How the chair put the question: one of the usual ways, or in own words."""

    usual = RadioField("Så här ställde ordföranden frågan", [Optional()])
    asked = TextField(
        "Ordföranden ställer proposition på",
        limit=1000,
        description="Till exempel: bifall respektive avslag",
    )
    found = TextField(
        "Ordföranden finner att",
        limit=1000,
        description="Till exempel: styrelsen bifaller förslaget",
    )

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, put: PropositionFacts | None) -> Self:
        """Return the form of a question; a new one offers the usual ways and findings."""
        form, usual = cls.filled(one, put), () if put else offered(facts, one.place)
        # By its words, not its place: a motion may be written in while somebody chooses.
        form.pairs = {
            f"Proposition på {each.asked}: {found}.": (each.asked, found)
            for each in usual
            for found in each.findings
        }
        form.usual.choices = {each: each for each in form.pairs} | {_OWN: "Med egna ord, se nedan"}
        for field in (form.usual, form.asked, form.found):  # one way or the other is needed
            field.flags.optional = False
        if not form.is_submitted():
            form.usual.data = _OWN if put or not form.pairs else None
        return form

    pairs: Mapping[str, tuple[str, str]] = MappingProxyType({})

    def to_fact(self, proposition_id: int) -> PropositionFacts:
        """Return what was chosen or typed; own words go before a choice."""
        asked, found = self.asked.data or "", self.found.data or ""
        if not (asked or found):
            asked, found = self.pairs.get(self.usual.data or "", ("", ""))
        return PropositionFacts(proposition_id, asked, found)


class DissentForm(ActForm):
    """Who dissents, when it was notified, and why."""

    person = RadioField(
        "Vem reserverar sig",
        [InputRequired("Välj vem som reserverar sig.")],
        coerce=forms.coerce_id,
    )
    motion = SelectField("Till förmån för", [Optional()], coerce=forms.coerce_id)
    notified_at = TimeField(
        "Anmäldes kl.",
        "Skriv när reservationen anmäldes.",
        description="Reservationen anmäls innan sammanträdet avslutas.",
    )
    motivation = LongTextField(
        "Skriftlig motivering", description="Får lämnas fram till justeringen."
    )

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, dissent: DissentFacts | None) -> Self:
        """Return the form of a dissent; a new one is notified now, while the meeting goes on."""
        if dissent is None:
            now = clock.local_now().time() if facts.state is MeetingState.IN_SESSION else None
            form = cls.filled(one, None, notified_at=now)
        else:
            motion = dissent.motion_id or NOBODY
            form = cls.filled(one, dissent, person=dissent.attendee_id, motion=motion)
        form.person.choices = named(acts.may_dissent(facts, one.place))
        form.motion.choices = {str(NOBODY): "Inget yrkande"} | {
            str(each.id): motion_sentence(facts, each) for each in one.deliberation.standing_motions
        }
        return form

    def to_fact(self, dissent_id: int) -> DissentFacts:
        """Return what was typed, as the services want it."""
        return DissentFacts(
            id=dissent_id,
            attendee_id=self.person.data,
            notified_at=self.notified_at.data,
            motion_id=self.motion.data or None,
            motivation=self.motivation.data or "",
        )


class StatementForm(ActForm):
    """A särskilt yttrande or a note for the minutes."""

    kind = EnumRadioField(
        "Vad det är",
        acts.STATEMENT_WORDS,
        "Välj vad det är.",
        default=terms.StatementKind.PARTICULAR,
    )
    person = SelectField("Av", [Optional()], coerce=forms.coerce_id)
    text = LongTextField(
        "Text", description="Skriv texten, eller till exempel bilaga 7 när den är bilagd."
    )

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, stored: StatementFacts | None) -> Self:
        """Return the form of a statement, or an empty one."""
        form = cls.filled(one, stored, person=stored and (stored.attendee_id or NOBODY))
        nobody = "Ingen särskild, antecknas till protokollet"
        form.person.choices = named(facts.table.present(one.place), nobody)
        return form

    def to_fact(self, statement_id: int) -> StatementFacts:
        """Return what was typed, as the services want it."""
        person = self.person.data or None
        return StatementFacts(statement_id, self.kind.data, self.text.data or "", person)


class NotTakingPartForm(AtParagraphForm, forms.InlineConflictForm):
    """Who takes no part in the decision of a §."""

    people = MultiCheckboxField("Deltar inte i beslutet", coerce=forms.coerce_id)

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts) -> Self:
        """Return the form with those who serve, and those who are marked already."""
        marked = one.deliberation.not_taking_part
        form = cls(data={"paragraph": one.id, "people": list(marked)})
        serving = [service.person for service in facts.table.serving(one.place)]
        form.people.choices = named([*serving, *(p for p in facts.attendees if p.id in marked)])
        return form


OPEN, SECRET, SLIPS, SHOWN = "oppen", "sluten", "val", "oppet-val"
WAY_WORDS = {
    OPEN: "Öppen omröstning",
    SECRET: "Sluten omröstning",
    SLIPS: "Val med slutna sedlar",
    SHOWN: "Öppet val",
}
_WAYS = {
    OPEN: (terms.BallotKind.QUESTION, False),
    SECRET: (terms.BallotKind.QUESTION, True),
    SLIPS: (terms.BallotKind.ELECTION, True),
    SHOWN: (terms.BallotKind.ELECTION, False),
}
# What is sent is Swedish, since the page that shows two ballots side by side shows it.
_CHOICES = {"ja": terms.Choice.YES, "nej": terms.Choice.NO, "avstår": terms.Choice.ABSTAINS}
_SENT = {choice: word for word, choice in _CHOICES.items()}
_SPARE = 3  # empty rows for candidates
_MOST = 20
_COUNT = [Optional(), NumberRange(min=0, message="Antalet kan inte vara negativt.")]


def way_of(ballot: BallotFacts) -> str:
    """Return how a ballot is held: what its address says."""
    return next(way for way, kept in _WAYS.items() if kept == (ballot.kind, ballot.secret))


class Count(WholeNumberField):
    """How many votes; empty is none yet."""

    def __init__(self, label: str, **kwargs: Any) -> None:
        super().__init__(label, validators=_COUNT, **kwargs)


class VoteForm(PlainForm):
    """How one person voted; nothing chosen is no vote yet."""

    person = WholeNumberField("Person", widget=HiddenInput())
    choice = RadioField(
        "Röst",
        [Optional()],
        choices={sent: ballots.CHOICE_WORDS[choice] for sent, choice in _CHOICES.items()},
    )


class CandidateRow(PlainForm):
    """Somebody who got votes."""

    name = TextField("Kandidat", limit=200)
    votes = Count("Röster")

    def __init__(self, *args: Any, **values: Any) -> None:
        super().__init__(*args, **values)
        for field in (self.name, self.votes):  # a row is left empty as a whole
            field.flags.optional = False


class BallotForm(ActForm):
    """A whole ballot."""

    service_lists_conflicts = True  # its rows know people by their ids only
    yes_means = TextField("Ja-röst innebär", limit=500)
    no_means = TextField("Nej-röst innebär", limit=500)
    majority = SelectField(
        "Majoritet",
        choices={str(one): words for one, words in ballots.MAJORITY_WORDS.items()},
        coerce=terms.Majority,
        default=terms.Majority.SIMPLE,
    )
    votes = FieldList(FormField(VoteForm), "Röster")
    yes_count = Count("Ja-röster")
    no_count = Count("Nej-röster")
    abstain_count = Count("Avstår eller blank")
    candidates = FieldList(FormField(CandidateRow), "Kandidater", max_entries=_MOST)
    casting = RadioField(
        "Ordförandens utslagsröst",
        choices={sent: ballots.CHOICE_WORDS[_CHOICES[sent]] for sent in ("ja", "nej")},
        validate_choice=False,  # asked for only at a tie, and then by the page once more
    )
    lot_fell_on = SelectField("Lotten föll på", validate_choice=False)
    way, question = OPEN, ""  # as the address says

    @classmethod
    def of(
        cls,
        facts: MinutesFacts,
        one: ParagraphFacts,
        ballot: BallotFacts,
        stored: BallotFacts | None,
    ) -> Self:
        """Return the form of a ballot: a row for everybody who votes, and spare candidates."""
        voted = {key: _SENT[choice] for key, choice in ballot.votes}
        people = ballots.entitled(facts, one.place, ballot.question)
        values = asdict(ballot) | {
            "votes": [{"person": p.id, "choice": voted.get(p.id, "")} for p in people],
            "casting": _SENT[ballot.casting] if ballot.casting else "",
        }
        if ballot.kind is terms.BallotKind.ELECTION and not ballot.candidates:
            values["candidates"] = [{"name": "", "votes": None}] * _SPARE
        form = cls.filled(one, stored, **values)
        form.way, form.question = way_of(ballot), ballot.question
        for field in (form.yes_means, form.no_means):  # needed in a question, absent in an election
            field.flags.optional = False
        return form

    def all_yes(self) -> None:
        """Let everybody vote yes, so that only the others are left to mark."""
        for entry in self.votes:
            entry.form.choice.data = _SENT[terms.Choice.YES]

    def suggest_casting(self, own: terms.Choice | None) -> None:
        """Let the chair's own vote be what the casting vote begins as (rule F14)."""
        self.casting.data = _SENT[own] if own else ""

    def add_candidates(self) -> None:
        """Give more empty rows for candidates."""
        for _ in range(min(_SPARE, _MOST - len(self.candidates))):
            self.candidates.append_entry()

    def to_fact(self, ballot_id: int) -> BallotFacts:
        """Return what was typed, as the services want it."""
        kind, secret = _WAYS[self.way]
        return BallotFacts(
            **self.service_kwargs_except(
                "paragraph", "version", "votes", "casting", "lot_fell_on", "candidates"
            ),
            id=ballot_id,
            kind=kind,
            secret=secret,
            question=self.question,
            votes=tuple(
                (row["person"], _CHOICES[row["choice"]])
                for row in self.votes.data
                if row["person"] and row["choice"]
            ),
            casting=_CHOICES.get(self.casting.data or ""),
            lot_fell_on=self.lot_fell_on.data or "",
            candidates=tuple(
                CandidateFacts(row["name"] or "", row["votes"] or 0) for row in self.candidates.data
            ),
        )


def new_ballot(way: str, yes_means: str, no_means: str) -> BallotFacts:
    """Return a ballot that nobody has voted in, held in a way; an unknown way is open."""
    kind, secret = _WAYS.get(way, _WAYS[OPEN])
    if kind is terms.BallotKind.ELECTION:
        return BallotFacts(0, kind=kind, secret=secret)
    return BallotFacts(0, kind=kind, secret=secret, yes_means=yes_means, no_means=no_means)


_NEXT = ""


def _day(value: Any) -> date | None:
    """Read the chosen day; a broken one counts as none chosen."""
    if isinstance(value, date):
        return value
    try:
        return date.fromisoformat(str(value))
    except ValueError:
        return None


def _on_one_line(text: Any) -> str:
    """Return an att-sats as a value that a browser sends back unchanged."""
    return " ".join(str(text).split())


class OutcomeForm(AtParagraphForm, forms.InlineConflictForm):
    """What became of the matter."""

    outcome = RadioField("Vad händer med ärendet?", [InputRequired("Välj ett utfall.")])
    part = MultiCheckboxField(
        "Bara en del av beslutet",
        description="Kryssa för de att-satser som bordläggs eller återremitteras. De andra står "
        "kvar. Utan kryss gäller det hela ärendet.",
        coerce=_on_one_line,
    )
    meeting = SelectField("Till", [Optional()], coerce=_day)
    until = DateField("Eller en annan dag")
    reason = LongTextField(
        "Till vem eller varför",
        limit=1000,
        description="Till exempel: till utvecklingsgruppen för att kostnaderna ska räknas om.",
    )

    @classmethod
    def of(
        cls, paragraph: ParagraphFacts, days: Iterable[date], *, quorum: bool, chosen: str = ""
    ) -> OutcomeForm:
        """Return the form with what is offered (rule F13) and the days of the coming meetings."""
        planned = list(days)
        until = paragraph.tabled_until
        about = outcomes.matters(paragraph.clauses)
        form = cls(
            data={
                "outcome": str(paragraph.outcome),
                "part": outcomes.put_off_already(about),
                "meeting": until if until in planned else None,
                "until": None if until in planned else until,
                "reason": paragraph.outcome_reason,
                "paragraph": paragraph.id,
            }
        )
        if chosen and not form.is_submitted():
            form.outcome.data = chosen
        offered = {*outcomes.outcomes_offered(quorum=quorum), paragraph.outcome}
        form.outcome.choices = {
            str(one): word for one, word in outcomes.OUTCOME_WORDS.items() if one in offered
        }
        form.part.choices = {_on_one_line(text): f"att {text}" for text in about}
        form.meeting.choices = {_NEXT: "Nästa sammanträde"} | {
            day.isoformat(): f"Sammanträdet {ui.long_date(day)}" for day in planned
        }
        form.meeting.process_data(form.meeting.data)
        return form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return what was chosen, as the services want it."""
        return {
            "outcome": terms.Outcome(self.outcome.data),
            "reason": self.reason.data or "",
            "part": self.part.data or (),
            "until": self.until.data or self.meeting.data,
        }


class AdjournmentForm(AtParagraphForm):
    """When the meeting paused."""

    starts_at = TimeField("Ajourneras kl.", "Skriv när sammanträdet ajourneras.")
    ends_at = TimeField("Återupptas kl.", "Skriv när sammanträdet återupptas.")


class ElectionForm(AtParagraphForm):
    """Who is elected, to what, for which term."""

    people = LongTextField(
        "Vem utses", "Skriv namnet på den som utses.", limit=2000, description="Ett namn per rad."
    )
    office = TextField("Till", "Skriv vad personen utses till, till exempel vice ordförande.")
    first = DateField("Från och med")
    last = DateField("Till och med")
    term = TextField(
        "Eller tiden med egna ord", description="Till exempel: för mandatperioden 2019–2022."
    )
