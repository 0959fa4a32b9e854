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
from app.kernel.database import db, editing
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
from app.meetings.minutes.domain import acts, ballots, options, outcomes, terms
from app.meetings.minutes.domain.decision import decide
from app.meetings.minutes.domain.drafts import RULING_KEY
from app.meetings.minutes.domain.endings import Ending
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    CandidateFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    Option,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
    Thing,
)
from app.meetings.minutes.domain.motions import (
    MOTION_WORDS,
    TAKES_SIDES,
    may_move,
    motion_sentence,
)
from app.meetings.minutes.domain.questions import list_pending
from app.meetings.minutes.forms import NOBODY, named
from app.meetings.minutes.forms.rulings import SETTLING, RulingFields
from app.meetings.minutes.services.rulings import FIELD_PREFIX, find_matter

Sides = tuple[options.Question, Option]
"""A question, and the side that won or that yes stands for."""

_POINT_OF_ORDER = "En ordningsfråga som inte påverkar beslutet, med egna ord"


class AtParagraphForm(Form):
    """A form about a §; ``paragraph`` identifies it, in case the order changes meanwhile."""

    paragraph = WholeNumberField("Paragraf", widget=HiddenInput())

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values as keyword arguments for the services."""
        return self.service_kwargs_except("paragraph")


class ActForm(AtParagraphForm, forms.EditForm):
    """A form for an act at a §, with a content version for detecting edit conflicts."""

    ruling: RulingFields | None = None

    @classmethod
    def filled(
        cls,
        one: ParagraphFacts,
        stored: Thing | None,
        ruling: RulingFields | None = None,
        /,
        **values: Any,
    ) -> Self:
        """Return the form as it was posted, or filled with what is stored and these values."""
        names: Iterable[str] = stored.__match_args__ if stored else ()
        data = {name: getattr(stored, name) for name in names}
        data |= values | (ruling.data if ruling else {})
        version = stored and editing.content_version(stored)
        fields = ruling.fields if ruling else {}
        form = cls.with_fields(fields, data=data, paragraph=one.id, version=version)
        form.prevent_double_submit = stored is None
        return form


class MotionForm(ActForm):
    """Who moves what, and about which parts of the proposal."""

    linked_prefixes = ("kind", "parts", "target", FIELD_PREFIX)

    movers = MultiCheckboxField("Yrkande av", coerce=forms.coerce_id)
    kind = EnumRadioField("Typ av yrkande", MOTION_WORDS, "Välj vad som yrkas.")
    target = SelectField("Bifall till eller avslag på", [Optional()], coerce=forms.coerce_id)
    parts = MultiCheckboxField(
        "Att-satser som yrkandet gäller",
        description="En ändring ersätter dem som du kryssar för. Avslag, återremiss och "
        "bordläggning gäller hela förslaget om du inte kryssar för någon.",
        coerce=int,
    )
    text = LongTextField(
        "Yrkar att",
        limit=2000,
        description="Behövs för ändring och tillägg. Skriv en hel att-sats, eftersom den blir en "
        "del av beslutet om yrkandet vinner.",
    )
    reason = LongTextField("Återremiss: mottagare eller skäl", limit=1000)
    until = DateField("Bordläggning till", description="Lämna tomt för nästa sammanträde.")
    withdrawn = BooleanField("Yrkandet är återtaget")

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, motion: MotionFacts | None) -> Self:
        """Return the form for a motion, or a new one; its current movers stay selectable."""
        parts = one.draft.parts
        replaces_all = motion and motion.kind is terms.MotionKind.AMENDMENT and not motion.keys
        form = cls.filled(
            one,
            motion,
            _ruling_fields(facts, one, motion),
            parts=list(parts if replaces_all else motion.keys if motion else ()),
            target=(motion and motion.target_id) or NOBODY,
            reason=motion.ending.reason if motion and motion.ending else "",
            until=motion.ending.until if motion and motion.ending else None,
        )
        moved = [person for person in facts.attendees if motion and person.id in motion.movers]
        form.movers.choices = named([*may_move(facts.table, one.place), *moved])
        form.parts.choices = {str(key): f"att {text}" for key, text in parts.items()}
        form.target.choices = {str(NOBODY): "Förslaget"} | {
            str(other.id): motion_sentence(facts, one.place, other)
            for other in one.deliberation.standing_motions
            if other != motion and other.kind not in TAKES_SIDES
        }
        return form

    def to_fact(self, motion_id: int) -> MotionFacts:
        """Convert the submitted form to ``MotionFacts``.

        Raises:
            DomainError: on the field of the moved ruling that is wrong.
        """
        keys, ruling = tuple(self.parts.data or ()), None
        amends = self.kind.data is terms.MotionKind.AMENDMENT
        if self.ruling and amends and (ruling := self.ruling.read(self)):
            self.ruling.check(self, ruling)
            keys = (RULING_KEY, *keys)
        return MotionFacts(
            motion_id,
            self.kind.data,
            tuple(self.movers.data or ()),
            self.text.data or "",
            withdrawn=bool(self.withdrawn.data),
            keys=keys,
            target_id=self.target.data or None,
            ruling=ruling,
            ending=Ending(reason=self.reason.data or "", until=self.until.data),
        )


def _ruling_fields(
    facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts | None
) -> RulingFields | None:
    proposed = paragraph.draft.ruling
    matter = find_matter(db.session(), facts.body_id, paragraph.case_id) if proposed else None
    if matter is None:
        return None
    shown = motion.ruling if motion else None
    no_ruling = "Ändras inte" if len(paragraph.draft.parts) > 1 else ""
    return RulingFields(
        matter, facts.held_on, shown, proposed, verdicts=SETTLING, no_ruling=no_ruling
    )


def _list_pairs(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Sides]:
    """Return each question both ways round by its token, those left to put first."""
    ordered = dict.fromkeys([*list_pending(facts, paragraph), *options.list_questions(paragraph)])
    return {
        f"{side.token}-{question.opposite(side).token}": (question, side)
        for question in ordered
        for side in question.sides
        if question != options.POINT_OF_ORDER or side == question.first
    }


def _token(side: Option | None, other: Option | None) -> str | None:
    return f"{side.token}-{other.token}" if side and other else None


class PropositionForm(ActForm):
    """Which question the chair put, and what the chair found."""

    linked_prefixes = ("finding", "asked", "found")
    pairs: Mapping[str, Sides] = MappingProxyType({})

    finding = RadioField("Propositionsordning", [InputRequired("Välj hur frågan ställdes.")])
    asked = TextField(
        "Ordföranden ställer proposition på",
        limit=1000,
        description="Till exempel: förslaget mot yrkandet om en mindre lokal",
    )
    found = TextField(
        "Ordföranden finner att",
        limit=1000,
        description="Står före det som du har valt här ovanför.",
    )

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts, put: PropositionFacts | None) -> Self:
        form = cls.filled(one, put, finding=put and _token(put.winner, put.loser))
        form.pairs = _list_pairs(facts, one)
        form.finding.choices = {
            token: _POINT_OF_ORDER
            if question == options.POINT_OF_ORDER
            else f"Proposition på {options.word_question(facts, one, question)}: "
            f"{options.word_option(facts, one, question, side).found}."
            for token, (question, side) in form.pairs.items()
        }
        return form

    def to_fact(self, proposition_id: int) -> PropositionFacts:
        question, winner = self.pairs[self.finding.data]
        asked, found = self.asked.data or "", self.found.data or ""
        return PropositionFacts(proposition_id, asked, found, winner, question.opposite(winner))


class DissentForm(ActForm):
    """Who dissents, when it was notified, and why."""

    person = RadioField(
        "Reservanter",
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
        """Return the form for a dissent; during the meeting a new one defaults to now."""
        if dissent is None:
            now = clock.local_now().time() if facts.state is MeetingState.IN_SESSION else None
            form = cls.filled(one, None, notified_at=now)
        else:
            motion = dissent.motion_id or NOBODY
            form = cls.filled(one, dissent, person=dissent.attendee_id, motion=motion)
        form.person.choices = named(acts.may_dissent(facts, one.place))
        form.motion.choices = {str(NOBODY): "Inget yrkande"} | {
            str(each.id): motion_sentence(facts, one.place, each)
            for each in one.deliberation.standing_motions
        }
        return form

    def to_fact(self, dissent_id: int) -> DissentFacts:
        """Convert the submitted form to ``DissentFacts``."""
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
        "Typ av anteckning",
        acts.STATEMENT_WORDS,
        "Välj typ av anteckning.",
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
        """Convert the submitted form to ``StatementFacts``."""
        person = self.person.data or None
        return StatementFacts(statement_id, self.kind.data, self.text.data or "", person)


class NotTakingPartForm(AtParagraphForm, forms.InlineConflictForm):
    """Who takes no part in the decision of a §."""

    people = MultiCheckboxField("Deltar inte i beslutet", coerce=forms.coerce_id)

    @classmethod
    def of(cls, facts: MinutesFacts, one: ParagraphFacts) -> Self:
        """Return the form with the serving and the already marked people as choices."""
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
# The form values are Swedish, since the edit conflict page displays them.
_CHOICES = {"ja": terms.Choice.YES, "nej": terms.Choice.NO, "avstår": terms.Choice.ABSTAINS}
_SENT = {choice: word for word, choice in _CHOICES.items()}
_SPARE = 3  # empty rows for candidates
_MOST = 20
_COUNT = [Optional(), NumberRange(min=0, message="Antalet kan inte vara negativt.")]


def way_of(ballot: BallotFacts) -> str:
    """Return the URL slug for how a ballot is held: open, secret or an election."""
    return next(way for way, kept in _WAYS.items() if kept == (ballot.kind, ballot.secret))


class Count(WholeNumberField):
    """How many votes; empty is none yet."""

    def __init__(self, label: str, **kwargs: Any) -> None:
        super().__init__(label, validators=_COUNT, **kwargs)


class VoteField(RadioField):
    """A radio field where no choice means no vote.

    A plain RadioField would fall back to a value stored after the page was opened.
    """

    def process_formdata(self, valuelist: list[Any]) -> None:
        super().process_formdata(valuelist or [""])


class VoteForm(PlainForm):
    """How one person voted; nothing chosen is no vote yet."""

    person = WholeNumberField("Person", widget=HiddenInput())
    choice = VoteField(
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
    inseparable = True
    pairs: Mapping[str, Sides] = MappingProxyType({})

    sides = RadioField("Vad omröstningen gäller", validate_choice=False)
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
    casting = VoteField(
        "Ordförandens utslagsröst",
        choices={sent: ballots.CHOICE_WORDS[_CHOICES[sent]] for sent in ("ja", "nej")},
        validate_choice=False,  # asked for only at a tie, and then by the page once more
    )
    lot_fell_on = SelectField("Lotten föll på", validate_choice=False)
    way, question = OPEN, ""  # set from the URL

    @classmethod
    def of(
        cls,
        facts: MinutesFacts,
        one: ParagraphFacts,
        ballot: BallotFacts,
        stored: BallotFacts | None,
    ) -> Self:
        """Return the form for a ballot, with a row per voter and spare candidate rows."""
        voted = {key: _SENT[choice] for key, choice in ballot.votes}
        people = ballots.entitled(facts, one.place, ballot.question)
        values = asdict(ballot) | {
            "votes": [{"person": p.id, "choice": voted.get(p.id, "")} for p in people],
            "casting": _SENT[ballot.casting] if ballot.casting else "",
            "sides": _token(ballot.yes, ballot.no),
        }
        if ballot.kind is terms.BallotKind.ELECTION and not ballot.candidates:
            values["candidates"] = [{"name": "", "votes": None}] * _SPARE
        form = cls.filled(one, stored, **values)
        form.way, form.question = way_of(ballot), ballot.question
        form.pairs = _list_pairs(facts, one)
        form.sides.choices = {
            token: _describe_sides(facts, one, *sides) for token, sides in form.pairs.items()
        }
        return form

    def all_yes(self) -> None:
        """Set every vote to yes, so that only the other votes need marking."""
        for entry in self.votes:
            entry.form.choice.data = _SENT[terms.Choice.YES]

    def suggest_casting(self, own: terms.Choice | None) -> None:
        """Prefill the casting vote with the chair's own vote (rule F14)."""
        self.casting.data = _SENT[own] if own else ""

    def add_candidates(self) -> None:
        """Append more empty candidate rows."""
        for _ in range(min(_SPARE, _MOST - len(self.candidates))):
            self.candidates.append_entry()

    def to_fact(self, ballot_id: int) -> BallotFacts:
        """Convert the submitted form to ``BallotFacts``."""
        kind, secret = _WAYS[self.way]
        question, yes = self.pairs.get(self.sides.data or "", (None, None))
        return BallotFacts(
            **self.service_kwargs_except(
                "paragraph", "version", "sides", "votes", "casting", "lot_fell_on", "candidates"
            ),
            yes=yes,
            no=question.opposite(yes) if question and yes else None,
            id=ballot_id,
            kind=kind,
            secret=secret,
            question=self.question,
            votes=tuple(
                (row["person"], _CHOICES[row["choice"]])
                for row in self.votes.data
                if row["person"] and row["choice"] in _CHOICES
            ),
            casting=_CHOICES.get(self.casting.data or ""),
            lot_fell_on=self.lot_fell_on.data or "",
            candidates=tuple(
                CandidateFacts(row["name"] or "", row["votes"] or 0) for row in self.candidates.data
            ),
        )


def _describe_sides(
    facts: MinutesFacts, paragraph: ParagraphFacts, question: options.Question, yes: Option
) -> str:
    if question == options.POINT_OF_ORDER:
        return _POINT_OF_ORDER
    first, second = (
        options.word_option(facts, paragraph, question, side).decided
        for side in (yes, question.opposite(yes))
    )
    return f"Ja: {first}. Nej: {second}."


def new_ballot(way: str, like: BallotFacts) -> BallotFacts:
    """Return an empty ballot on another ballot's question; an unknown method means open."""
    kind, secret = _WAYS.get(way, _WAYS[OPEN])
    if kind is terms.BallotKind.ELECTION:
        return BallotFacts(0, kind, secret)
    return BallotFacts(0, kind, secret, like.yes_means, like.no_means, yes=like.yes, no=like.no)


_NEXT = ""


def _day(value: Any) -> date | None:
    """Parse the chosen day; an invalid one counts as none chosen."""
    if isinstance(value, date):
        return value
    try:
        return date.fromisoformat(str(value))
    except ValueError:
        return None


class OutcomeForm(AtParagraphForm, forms.InlineConflictForm):
    """What became of the matter."""

    outcome = RadioField("Vad händer med ärendet?", [InputRequired("Välj ett utfall.")])
    part = MultiCheckboxField(
        "Bara en del av beslutet",
        description="Kryssa för de att-satser som bordläggs eller återremitteras. De andra står "
        "kvar. Utan kryss gäller det hela ärendet.",
        coerce=int,
    )
    meeting = SelectField("Till", [Optional()], coerce=_day)
    until = DateField("Eller en annan dag")
    reason = LongTextField(
        "Mottagare eller skäl",
        limit=1000,
        description="Till exempel: till utvecklingsgruppen för att kostnaderna ska räknas om.",
    )

    @classmethod
    def of(
        cls,
        facts: MinutesFacts,
        paragraph: ParagraphFacts,
        days: Iterable[date],
        *,
        quorum: bool,
        chosen: str = "",
    ) -> OutcomeForm:
        """Return the form with the allowed outcomes (rule F13) and the coming meeting days."""
        planned = list(days)
        until = paragraph.tabled_until
        postponed = decide(facts, paragraph).postponements
        form = cls(
            data={
                "outcome": str(paragraph.outcome),
                "part": list(postponed[0].keys) if postponed else [],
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
        form.part.choices = {str(key): f"att {text}" for key, text in paragraph.draft.parts.items()}
        form.meeting.choices = {_NEXT: "Nästa sammanträde"} | {
            day.isoformat(): f"Sammanträdet {ui.long_date(day)}" for day in planned
        }
        form.meeting.process_data(form.meeting.data)
        return form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The chosen outcome as keyword arguments for the service."""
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
        "Utsedd person",
        "Skriv namnet på den som utses.",
        limit=2000,
        description="Ett namn per rad.",
    )
    office = TextField("Till", "Skriv vad personen utses till, till exempel vice ordförande.")
    first = DateField("Från och med")
    last = DateField("Till och med")
    term = TextField(
        "Eller tiden med egna ord", description="Till exempel: för mandatperioden 2019–2022."
    )
