"""Forms of what happened at a §: motions, ballots, dissents, statements, its outcome."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from types import MappingProxyType
from typing import Any

from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField, SelectMultipleField
from wtforms import Form as PlainForm
from wtforms.validators import InputRequired, NumberRange, Optional
from wtforms.widgets import CheckboxInput, HiddenInput, ListWidget

from app.kernel.forms import Clock, Day, Form, LongText, Text, Version, Whole, chosen_id
from app.kernel.ui import long_date
from app.minutes.domain import acts, ballots, outcomes, terms
from app.minutes.domain.facts import (
    BallotFacts,
    CandidateFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
)
from app.minutes.domain.motions import MOTION_WORDS, Suggestion, motion_sentence
from app.minutes.domain.presence import Attendee

NOBODY = 0
_OWN = "egen"


class People(SelectMultipleField):
    """Several people of the roster, as checkboxes."""

    widget = ListWidget(prefix_label=False)
    option_widget = CheckboxInput()

    def __init__(self, label: str, **kwargs: Any) -> None:
        super().__init__(label, coerce=chosen_id, **kwargs)


def named(people: Iterable[Attendee]) -> dict[str, str]:
    """Return people as choices."""
    return {str(person.id): person.name for person in people}


class ActForm(Form):
    """What every form about a § holds: which §, should the order change, and what was shown."""

    paragraph = Whole("Paragraf", widget=HiddenInput())
    version = Version()

    @classmethod
    def filled(cls, one: ParagraphFacts, version: int, values: Mapping[str, Any]) -> Any:
        """Return the form as it was posted, or filled with these values."""
        form = cls(data={**values, "version": version})
        if not form.is_submitted():
            form.paragraph.data = one.id
        return form


class MotionForm(ActForm):
    """Who moves what."""

    movers = People("Vem yrkar")
    kind = RadioField(
        "Vad som yrkas",
        [InputRequired("Välj vad som yrkas.")],
        choices={str(kind): word for kind, word in MOTION_WORDS.items()},
        coerce=terms.MotionKind,
    )
    text = LongText(
        "Yrkar att",
        limit=2000,
        description=(
            "Behövs för ändring och tillägg, till exempel: beloppet ändras till 400 000 kr. Lämnas "
            "tomt för de vanliga orden."
        ),
    )
    withdrawn = BooleanField("Yrkandet är återtaget")

    @classmethod
    def of(
        cls,
        one: ParagraphFacts,
        people: Iterable[Attendee],
        motion: MotionFacts | None,
        version: int,
    ) -> MotionForm:
        """Return the form of a motion, or an empty one."""
        values: dict[str, Any] = {}
        if motion is not None:
            values = {name: getattr(motion, name) for name in ("kind", "text", "withdrawn")}
            values["movers"] = list(motion.movers)
        form: MotionForm = cls.filled(one, version, values)
        form.movers.choices = named(people)
        return form

    def to_fact(self, motion_id: int) -> MotionFacts:
        """Return what was typed, as the services want it."""
        movers = tuple(self.movers.data or ())
        withdrawn = bool(self.withdrawn.data)
        return MotionFacts(motion_id, self.kind.data, movers, self.text.data or "", withdrawn)


class PropositionForm(ActForm):
    """How the chair put the question: one of the usual ways, or in own words."""

    usual = RadioField("Så här ställde ordföranden frågan", [Optional()])
    asked = Text(
        "Ordföranden ställer proposition på",
        limit=1000,
        description="Till exempel: bifall respektive avslag",
    )
    found = Text(
        "Ordföranden finner att",
        limit=1000,
        description="Till exempel: styrelsen bifaller förslaget",
    )

    @classmethod
    def of(
        cls,
        one: ParagraphFacts,
        questions: Iterable[Suggestion],
        put: PropositionFacts | None,
        version: int,
    ) -> PropositionForm:
        """Return the form of a question; a new one offers the usual ways and findings."""
        values = {} if put is None else {"asked": put.asked, "found": put.found}
        form: PropositionForm = cls.filled(one, version, values)
        usual = () if put else questions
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
        "Vem reserverar sig", [InputRequired("Välj vem som reserverar sig.")], coerce=chosen_id
    )
    motion = SelectField("Till förmån för", [Optional()], coerce=chosen_id)
    notified_at = Clock(
        "Anmäldes kl.",
        "Skriv när reservationen anmäldes.",
        description="Reservationen anmäls innan sammanträdet avslutas.",
    )
    motivation = LongText("Skriftlig motivering", description="Får lämnas fram till justeringen.")

    @classmethod
    def of(
        cls,
        facts: MinutesFacts,
        one: ParagraphFacts,
        people: Iterable[Attendee],
        dissent: DissentFacts | None,
        version: int,
        *,
        now: Any = None,
    ) -> DissentForm:
        """Return the form of a dissent, or an empty one notified ``now``."""
        values: dict[str, Any] = {"notified_at": now}
        if dissent is not None:
            values = {
                "person": dissent.attendee_id,
                "motion": dissent.motion_id or NOBODY,
                "notified_at": dissent.notified_at,
                "motivation": dissent.motivation,
            }
        form: DissentForm = cls.filled(one, version, values)
        form.person.choices = named(people)
        motions = one.deliberation.standing_motions
        form.motion.choices = {str(NOBODY): "Inget yrkande"} | {
            str(motion.id): motion_sentence(facts, motion) for motion in motions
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

    kind = RadioField(
        "Vad det är",
        [InputRequired("Välj vad det är.")],
        choices={str(kind): word for kind, word in acts.STATEMENT_WORDS.items()},
        coerce=terms.StatementKind,
        default=terms.StatementKind.PARTICULAR,
    )
    person = SelectField("Av", [Optional()], coerce=chosen_id)
    text = LongText(
        "Text", description="Skriv texten, eller till exempel bilaga 7 när den är bilagd."
    )

    @classmethod
    def of(
        cls,
        one: ParagraphFacts,
        people: Iterable[Attendee],
        statement: StatementFacts | None,
        version: int,
    ) -> StatementForm:
        """Return the form of a statement, or an empty one."""
        values: dict[str, Any] = {}
        if statement is not None:
            person = statement.attendee_id or NOBODY
            values = {"kind": statement.kind, "text": statement.text, "person": person}
        form: StatementForm = cls.filled(one, version, values)
        form.person.choices = {str(NOBODY): "Ingen särskild, antecknas till protokollet"} | named(
            people
        )
        return form

    def to_fact(self, statement_id: int) -> StatementFacts:
        """Return what was typed, as the services want it."""
        person = self.person.data or None
        return StatementFacts(statement_id, self.kind.data, self.text.data or "", person)


class NotTakingPartForm(ActForm):
    """Who takes no part in the decision of a §."""

    people = People("Deltar inte i beslutet")

    @classmethod
    def of(cls, one: ParagraphFacts, people: Iterable[Attendee]) -> NotTakingPartForm:
        """Return the form with those who are marked already."""
        marked = list(one.deliberation.not_taking_part)
        form: NotTakingPartForm = cls.filled(one, 0, {"people": marked})
        form.people.choices = named(people)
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


class Count(Whole):
    """How many votes; empty is none yet."""

    def __init__(self, label: str, **kwargs: Any) -> None:
        super().__init__(label, validators=_COUNT, **kwargs)


class VoteRow(PlainForm):
    """How one person voted; nothing chosen is no vote yet."""

    person = Whole("Person", widget=HiddenInput())
    choice = RadioField(
        "Röst",
        [Optional()],
        choices={sent: ballots.CHOICE_WORDS[choice] for sent, choice in _CHOICES.items()},
    )


class CandidateRow(PlainForm):
    """Somebody who got votes."""

    name = Text("Kandidat", limit=200)
    votes = Count("Röster")

    def __init__(self, *args: Any, **values: Any) -> None:
        super().__init__(*args, **values)
        for field in (self.name, self.votes):  # a row is left empty as a whole
            field.flags.optional = False


class BallotForm(ActForm):
    """A whole ballot."""

    yes_means = Text("Ja-röst innebär", limit=500)
    no_means = Text("Nej-röst innebär", limit=500)
    majority = SelectField(
        "Majoritet",
        choices={str(one): words for one, words in ballots.MAJORITY_WORDS.items()},
        coerce=terms.Majority,
        default=terms.Majority.SIMPLE,
    )
    votes = FieldList(FormField(VoteRow))
    yes_count = Count("Ja-röster")
    no_count = Count("Nej-röster")
    abstain_count = Count("Avstår eller blank")
    candidates = FieldList(FormField(CandidateRow), max_entries=_MOST)
    casting = RadioField(
        "Ordförandens utslagsröst",
        choices={sent: ballots.CHOICE_WORDS[_CHOICES[sent]] for sent in ("ja", "nej")},
        validate_choice=False,  # asked for only at a tie, and then by the page once more
    )
    lot_fell_on = SelectField("Lotten föll på", validate_choice=False)
    way = OPEN

    @classmethod
    def of(
        cls,
        one: ParagraphFacts,
        people: Iterable[Attendee],
        ballot: BallotFacts,
        version: int,
        tied: Sequence[str] = (),
    ) -> BallotForm:
        """Return the form of a ballot: a row for everybody who votes, and spare candidates."""
        voted = dict(ballot.votes)
        form: BallotForm = cls.filled(
            one,
            version,
            {
                "yes_means": ballot.yes_means,
                "no_means": ballot.no_means,
                "majority": ballot.majority,
                "votes": [
                    {"person": person.id, "choice": _SENT.get(voted.get(person.id, ""), "")}  # type: ignore[call-overload]  # nobody has voted ""
                    for person in people
                ],
                "yes_count": ballot.yes_count,
                "no_count": ballot.no_count,
                "abstain_count": ballot.abstain_count,
                "candidates": _rows(ballot),
                "casting": _SENT.get(ballot.casting, "") if ballot.casting else "",
                "lot_fell_on": ballot.lot_fell_on,
            },
        )
        form.way = way_of(ballot)
        for field in (form.yes_means, form.no_means):  # needed in a question, absent in an election
            field.flags.optional = False
        form.lot_fell_on.choices = {"": "Inte lottat än"} | {name: name for name in tied}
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
        casting = _CHOICES.get(self.casting.data or "")
        return BallotFacts(
            id=ballot_id,
            kind=kind,
            secret=secret,
            yes_means=self.yes_means.data or "",
            no_means=self.no_means.data or "",
            majority=self.majority.data,
            votes=tuple(
                (row["person"], _CHOICES[row["choice"]])
                for row in self.votes.data
                if row["person"] and row["choice"]
            ),
            yes_count=self.yes_count.data,
            no_count=self.no_count.data,
            abstain_count=self.abstain_count.data,
            casting=casting,
            lot_fell_on=self.lot_fell_on.data or "",
            candidates=tuple(
                CandidateFacts(row["name"] or "", row["votes"] or 0) for row in self.candidates.data
            ),
        )


def _rows(ballot: BallotFacts) -> list[dict[str, Any]]:
    if ballot.kind is not terms.BallotKind.ELECTION:
        return []
    rows: list[dict[str, Any]] = [
        {"name": one.name, "votes": one.votes} for one in ballot.candidates
    ]
    spare: list[dict[str, Any]] = [{"name": "", "votes": None} for _ in range(_SPARE)]
    return rows or spare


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


class OutcomeForm(Form):
    """What became of the matter; ``paragraph`` says which § it is, should the order change."""

    outcome = RadioField("Vad händer med ärendet?", [InputRequired("Välj ett utfall.")])
    part = SelectMultipleField(
        "Bara en del av beslutet",
        description="Kryssa för de att-satser som bordläggs eller återremitteras. De andra står "
        "kvar. Utan kryss gäller det hela ärendet.",
        coerce=_on_one_line,
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )
    meeting = SelectField("Till", [Optional()], coerce=_day)
    until = Day("Eller en annan dag")
    reason = LongText(
        "Till vem eller varför",
        limit=1000,
        description="Till exempel: till utvecklingsgruppen för att kostnaderna ska räknas om.",
    )
    paragraph = Whole("Paragraf", widget=HiddenInput())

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
                "outcome": chosen or str(paragraph.outcome),
                "part": outcomes.put_off_already(about),
                "meeting": until if until in planned else None,
                "until": None if until in planned else until,
                "reason": paragraph.outcome_reason,
                "paragraph": paragraph.id,
            }
        )
        offered = {*outcomes.outcomes_offered(quorum=quorum), paragraph.outcome}
        form.outcome.choices = {
            str(one): word for one, word in outcomes.OUTCOME_WORDS.items() if one in offered
        }
        form.part.choices = {_on_one_line(text): f"att {text}" for text in about}
        form.meeting.choices = {_NEXT: "Nästa sammanträde"} | {
            day.isoformat(): f"Sammanträdet {long_date(day)}" for day in planned
        }
        form.meeting.process_data(form.meeting.data)
        return form

    def to_values(self) -> dict[str, Any]:
        """Return what was chosen, as the services want it."""
        return {
            "outcome": terms.Outcome(self.outcome.data),
            "reason": self.reason.data or "",
            "part": self.part.data or (),
            "until": self.until.data or self.meeting.data,
        }


class AdjournmentForm(Form):
    """When the meeting paused."""

    starts_at = Clock("Ajourneras kl.", "Skriv när sammanträdet ajourneras.")
    ends_at = Clock("Återupptas kl.", "Skriv när sammanträdet återupptas.")
    paragraph = Whole("Paragraf", widget=HiddenInput())

    @classmethod
    def of(cls, paragraph: ParagraphFacts) -> AdjournmentForm:
        """Return the form of a §."""
        return cls(data={"paragraph": paragraph.id})


class ElectionForm(Form):
    """Who is elected, to what, for which term."""

    people = LongText(
        "Vem utses", "Skriv namnet på den som utses.", limit=2000, description="Ett namn per rad."
    )
    office = Text("Till", "Skriv vad personen utses till, till exempel vice ordförande.")
    first = Day("Från och med")
    last = Day("Till och med")
    term = Text(
        "Eller tiden med egna ord", description="Till exempel: för mandatperioden 2019–2022."
    )
    paragraph = Whole("Paragraf", widget=HiddenInput())

    @classmethod
    def of(cls, paragraph: ParagraphFacts, office: str, term: str) -> ElectionForm:
        """Return the form with what the agenda says about the election."""
        return cls(data={"office": office, "term": term, "paragraph": paragraph.id})

    @property
    def names(self) -> list[str]:
        """Return the names as typed, one a line."""
        return (self.people.data or "").splitlines()
