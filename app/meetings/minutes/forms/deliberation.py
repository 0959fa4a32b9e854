"""Forms of what happened at a §: motions, ballots, dissents, statements, its outcome."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict
from datetime import date
from types import MappingProxyType
from typing import Any, Self

from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms import Form as PlainForm
from wtforms.validators import InputRequired, NumberRange, Optional
from wtforms.widgets import HiddenInput

from app.association.organisation.domain.offices import Office
from app.association.register.domain.rulings import MatterStage
from app.kernel.database import db, edit_conflicts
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
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.decision import outcomes
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import (
    ActFacts,
    BallotFacts,
    CandidateFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    Option,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
)
from app.meetings.minutes.domain.voting import ballot_results, majorities, question_wording, reservations
from app.meetings.minutes.domain.voting.motions import MOTION_WORDS, TAKES_SIDES, list_possible_movers, motion_sentence
from app.meetings.minutes.domain.voting.proposition_text import name_question
from app.meetings.minutes.domain.voting.question_results import list_answers, list_pending
from app.meetings.minutes.domain.voting.statements import STATEMENT_WORDS
from app.meetings.minutes.forms import NOBODY, build_person_choices
from app.meetings.minutes.forms.rulings import SETTLING, RulingFields
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX, find_matter

Sides = tuple[question_wording.Question, Option]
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
        cls, paragraph: ParagraphFacts, stored: ActFacts | None, ruling: RulingFields | None = None, /, **values: Any
    ) -> Self:
        """Return the form as it was posted, or filled with what is stored and these values."""
        field_names: Iterable[str] = stored.__match_args__ if stored else ()
        data = {name: getattr(stored, name) for name in field_names}
        data |= values | (ruling.data if ruling else {})
        version = stored and edit_conflicts.content_version(stored)
        fields = ruling.fields if ruling else {}
        form = cls.with_fields(
            fields, data=data, paragraph=paragraph.id, version=version, owner_id=stored and stored.id
        )
        form.prevent_double_submit = stored is None
        return form


class MotionForm(ActForm):
    """Who moves what, and about which parts of the proposal."""

    text_owner = "motion"
    linked_prefixes = ("kind", "parts", "target", "is_condition", FIELD_PREFIX)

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
        plain="clause",
        limit=2000,
        description="Behövs för ändring och tillägg. Skriv en hel att-sats, eftersom den blir en "
        "del av beslutet om yrkandet vinner.",
    )
    reason = LongTextField("Återremiss: mottagare eller skäl", plain="reason", limit=1000)
    until = DateField("Bordläggning till", description="Lämna tomt för nästa sammanträde.")
    is_condition = BooleanField(
        "Tillägget är ett villkor", description="Det förs då in bland beslutets villkor och i överenskommelsen."
    )
    is_fallback = BooleanField("Yrkandet gäller i andra hand")
    withdrawn = BooleanField("Yrkandet är återtaget")
    all_keys: tuple[int, ...] = ()

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts | None) -> Self:
        """Return the form for a motion, or a new one; its current movers stay selectable."""
        parts = paragraph.draft.parts
        replaces_all = motion and motion.kind is terms.MotionKind.AMENDMENT and not motion.keys
        form = cls.filled(
            paragraph,
            motion,
            _build_ruling_fields(facts, paragraph, motion),
            parts=list(parts if replaces_all else motion.keys if motion else ()),
            is_condition=bool(motion and motion.kind is terms.MotionKind.ADDITION and motion.ruling),
            target=(motion and motion.target_id) or NOBODY,
            reason=motion.ending.reason if motion and motion.ending else "",
            until=motion.ending.until if motion and motion.ending else None,
        )
        current_movers = [person for person in facts.attendees if motion and person.id in motion.movers]
        form.movers.choices = build_person_choices(
            [*list_possible_movers(facts.table, paragraph.place), *current_movers]
        )
        form.all_keys = tuple(parts)
        form.parts.choices = {str(key): f"att {text}" for key, text in parts.items()}
        form.target.choices = {str(NOBODY): "Förslaget"} | {
            str(other.id): motion_sentence(facts, paragraph.place, other)
            for other in paragraph.deliberation.active_motions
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
            # Without a proposed ruling to take the place of, it replaces everything that the § proposes.
            keys = (RULING_KEY, *keys) if self.ruling.proposed else self.all_keys
        adds_condition = self.kind.data is terms.MotionKind.ADDITION and self.is_condition.data
        if self.ruling and self.ruling.takes_conditions and adds_condition and self.text.data:
            ruling = self.ruling.build_conditions(self.text.data)
        return MotionFacts(
            motion_id,
            self.kind.data,
            tuple(self.movers.data or ()),
            self.text.data or "",
            withdrawn=bool(self.withdrawn.data),
            is_fallback=bool(self.is_fallback.data),
            keys=keys,
            target_id=self.target.data or None,
            ruling=ruling,
            ending=Ending(reason=self.reason.data or "", until=self.until.data),
        )


def _build_ruling_fields(
    facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts | None
) -> RulingFields | None:
    """Return the fields for a motion's own ruling; None if the § has no ruling to propose or to reconsider."""
    proposed = paragraph.draft.ruling
    matter = find_matter(db.session(), facts.body_id, paragraph.case_id)
    if matter is None or not (proposed or matter.stage is MatterStage.DECIDED):
        return None
    moved_ruling = motion.ruling if motion and motion.kind is terms.MotionKind.AMENDMENT else None
    no_ruling = "Ändras inte" if len(paragraph.draft.parts) > 1 or not proposed else ""
    base = None if proposed else matter.find_latest_ruling()
    return RulingFields(matter, facts.held_on, moved_ruling, proposed, base, verdicts=SETTLING, no_ruling=no_ruling)


def _map_sides_by_token(
    facts: MinutesFacts, paragraph: ParagraphFacts, act: PropositionFacts | BallotFacts | None
) -> dict[str, Sides]:
    """Return each question both ways round by its token, those left to put first."""
    possible = dict.fromkeys([*list_pending(facts, paragraph), *question_wording.list_questions(paragraph)])
    ordered = filter(None, (name_question(facts, paragraph, question, act) for question in possible))
    return {
        f"{side.token}-{question.opposite(side).token}": (question, side)
        for question in ordered
        for side in question.sides
        if question != question_wording.POINT_OF_ORDER or side == question.first
    }


def _mark_main(question: question_wording.Question) -> str:
    """Tell the main question from the one about the amendment that it names."""
    return "Huvudfrågan. " if question.amended_by else ""


def _build_sides_token(side: Option | None, other: Option | None) -> str | None:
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
    found = TextField("Ordföranden finner att", limit=1000, description="Står före det som du har valt här ovanför.")

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts, proposition: PropositionFacts | None) -> Self:
        form = cls.filled(
            paragraph, proposition, finding=proposition and _build_sides_token(proposition.winner, proposition.loser)
        )
        form.pairs = _map_sides_by_token(facts, paragraph, proposition)
        form.finding.choices = {
            token: _POINT_OF_ORDER
            if question == question_wording.POINT_OF_ORDER
            else f"{_mark_main(question)}Proposition på {question_wording.word_question(facts, paragraph, question)}: "
            f"{question_wording.word_option(facts, paragraph, question, side).finding}."
            for token, (question, side) in form.pairs.items()
        }
        return form

    def to_fact(self, proposition_id: int) -> PropositionFacts:
        question, winner = self.pairs[self.finding.data]
        question_text, finding_text = self.asked.data or "", self.found.data or ""
        return PropositionFacts(proposition_id, question_text, finding_text, winner, question.opposite(winner))


_FOR_PROPOSAL = -1  # no motion has this id


def _coerce_favoured(value: Any) -> int:
    return _FOR_PROPOSAL if str(value) == str(_FOR_PROPOSAL) else forms.coerce_id(value)


def _find_outvoted(facts: MinutesFacts, paragraph: ParagraphFacts) -> int | None:
    """Return the choice under "Till förmån för" that lost, if a single vote decided the §."""
    answers = list_answers(facts, paragraph)
    if len(answers) != 1 or not paragraph.deliberation.ballots:
        return None
    lost = answers[0].loser
    if lost == question_wording.REJECTION:  # this side names no motion
        rejections = (each for each in paragraph.deliberation.active_motions if each.kind is terms.MotionKind.REJECTION)
        return next((motion.id for motion in rejections), None)
    return _FOR_PROPOSAL if lost == question_wording.PROPOSAL else lost.motion_id


class DissentForm(ActForm):
    """Who dissents, and why."""

    text_owner = "dissent"
    person = MultiCheckboxField("Reservanter", [InputRequired("Välj vem som reserverar sig.")], coerce=forms.coerce_id)
    motion = SelectField("Till förmån för", [Optional()], coerce=_coerce_favoured)
    motivation = LongTextField(
        "Skriftlig motivering", plain="statement", description="Får lämnas fram till justeringen."
    )

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts, dissent: DissentFacts | None) -> Self:
        """Return the form for a dissent. A new one is prefilled in favour of what lost the vote."""
        if dissent is None:
            form = cls.filled(paragraph, None, motion=_find_outvoted(facts, paragraph))
        else:
            motion_id = _FOR_PROPOSAL if dissent.is_for_proposal else dissent.motion_id or NOBODY
            form = cls.filled(paragraph, dissent, person=[dissent.attendee_id], motion=motion_id)
        form.person.choices = build_person_choices(reservations.list_possible_dissenters(facts, paragraph.place))
        has_proposal = paragraph.proposal or paragraph.draft.parts or (dissent and dissent.is_for_proposal)
        proposal = {str(_FOR_PROPOSAL): "Förslaget"} if has_proposal else {}
        form.motion.choices = {str(NOBODY): "Inget yrkande", **proposal} | {
            str(standing_motion.id): motion_sentence(facts, paragraph.place, standing_motion)
            for standing_motion in paragraph.deliberation.active_motions
        }
        return form

    def to_facts(self, stored: DissentFacts | None) -> list[DissentFacts]:
        """Return a dissent for each ticked person. ``stored`` stays its owner's, or else goes to the first."""
        person_ids = sorted(self.person.data or (), key=lambda each: not stored or each != stored.attendee_id)
        return [
            DissentFacts(
                id=stored.id if stored and person_id == person_ids[0] else 0,
                attendee_id=person_id,
                motion_id=None if self.motion.data == _FOR_PROPOSAL else self.motion.data or None,
                is_for_proposal=self.motion.data == _FOR_PROPOSAL,
                motivation=self.motivation.data or "",
            )
            for person_id in person_ids
        ]


class StatementForm(ActForm):
    """A särskilt yttrande or a note for the minutes."""

    text_owner = "statement"
    kind = EnumRadioField(
        "Typ av anteckning", STATEMENT_WORDS, "Välj typ av anteckning.", default=terms.StatementKind.PARTICULAR
    )
    person = SelectField("Av", [Optional()], coerce=forms.coerce_id)
    text = LongTextField(
        "Text", plain="statement", description="Skriv texten, eller till exempel bilaga 7 när den är bilagd."
    )

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts, stored: StatementFacts | None) -> Self:
        """Return the form of a statement, or an empty one."""
        form = cls.filled(paragraph, stored, person=stored and (stored.attendee_id or NOBODY))
        nobody = "Ingen särskild, antecknas till protokollet"
        form.person.choices = build_person_choices(facts.table.present(paragraph.place), nobody)
        return form

    def to_fact(self, statement_id: int) -> StatementFacts:
        """Convert the submitted form to ``StatementFacts``."""
        person = self.person.data or None
        return StatementFacts(statement_id, self.kind.data, self.text.data or "", person)


class NotTakingPartForm(AtParagraphForm, forms.InlineConflictForm):
    """Who takes no part in the decision of a §."""

    people = MultiCheckboxField("Deltar inte i beslutet", coerce=forms.coerce_id)

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts) -> Self:
        """Return the form with the serving and the already marked people as choices."""
        marked_ids = paragraph.deliberation.not_taking_part
        form = cls(data={"paragraph": paragraph.id, "people": list(marked_ids)})
        serving = [service.person for service in facts.table.serving(paragraph.place)]
        form.people.choices = build_person_choices([*serving, *(p for p in facts.attendees if p.id in marked_ids)])
        return form


OPEN, SECRET, SECRET_ELECTION, OPEN_ELECTION = "oppen", "sluten", "val", "oppet-val"
BALLOT_METHOD_LABELS = {
    OPEN: "Öppen omröstning",
    SECRET: "Sluten omröstning",
    SECRET_ELECTION: "Val med slutna sedlar",
    OPEN_ELECTION: "Öppet val",
}
_BALLOT_METHODS = {
    OPEN: (terms.BallotKind.QUESTION, False),
    SECRET: (terms.BallotKind.QUESTION, True),
    SECRET_ELECTION: (terms.BallotKind.ELECTION, True),
    OPEN_ELECTION: (terms.BallotKind.ELECTION, False),
}
# The form values are Swedish, since the edit conflict page displays them.
_CHOICES = {"ja": terms.Choice.YES, "nej": terms.Choice.NO, "avstår": terms.Choice.ABSTAINS}
_FORM_VALUES = {choice: word for word, choice in _CHOICES.items()}
_SPARE_CANDIDATE_ROWS = 3  # empty rows for candidates
_MAX_CANDIDATES = 20
_COUNT_VALIDATORS = [Optional(), NumberRange(min=0, message="Antalet kan inte vara negativt.")]


def get_ballot_method(ballot: BallotFacts) -> str:
    """Return the URL slug for how a ballot is held: open, secret or an election."""
    return next(
        method
        for method, kind_and_secrecy in _BALLOT_METHODS.items()
        if kind_and_secrecy == (ballot.kind, ballot.secret)
    )


class Count(WholeNumberField):
    """How many votes; empty is none yet."""

    def __init__(self, label: str, **kwargs: Any) -> None:
        super().__init__(label, validators=_COUNT_VALIDATORS, **kwargs)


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
        "Röst", [Optional()], choices={sent: ballot_results.CHOICE_WORDS[choice] for sent, choice in _CHOICES.items()}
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

    # The service describes edit conflicts, since the form's rows have only ids for people.
    service_lists_conflicts = True
    inseparable = True
    pairs: Mapping[str, Sides] = MappingProxyType({})

    side_words: Mapping[str, str] = MappingProxyType({})

    sides = RadioField("Vad omröstningen gäller", validate_choice=False)
    finding = RadioField(
        "Proposition före omröstningen",
        [Optional()],
        choices={
            "ja": "Ordföranden fann att ja-sidan hade vunnit",
            "nej": "Ordföranden fann att nej-sidan hade vunnit",
            "": "Anteckna ingen proposition",
        },
    )
    yes_means = TextField("Ja-röst innebär", limit=500)
    no_means = TextField("Nej-röst innebär", limit=500)
    majority = SelectField(
        "Majoritet",
        choices={str(majority_kind): words for majority_kind, words in ballot_results.MAJORITY_WORDS.items()},
        coerce=terms.Majority,
        default=terms.Majority.SIMPLE,
    )
    votes = FieldList(FormField(VoteForm), "Röster")
    yes_count = Count("Ja-röster")
    no_count = Count("Nej-röster")
    abstain_count = Count("Avstår eller blank")
    candidates = FieldList(FormField(CandidateRow), "Kandidater", max_entries=_MAX_CANDIDATES)
    casting = VoteField(
        "Ordförandens utslagsröst",
        choices={sent: ballot_results.CHOICE_WORDS[_CHOICES[sent]] for sent in ("ja", "nej")},
        validate_choice=False,  # asked for only at a tie, and then by the page once more
    )
    lot_fell_on = SelectField("Lotten föll på", validate_choice=False)
    way, question = OPEN, ""  # set from the URL

    @classmethod
    def of(
        cls, facts: MinutesFacts, paragraph: ParagraphFacts, ballot: BallotFacts, stored: BallotFacts | None
    ) -> Self:
        """Return the form for a ballot, with a row per voter and spare candidate rows."""
        votes_by_id = {attendee_id: _FORM_VALUES[choice] for attendee_id, choice in ballot.votes}
        voters = majorities.list_ballot_voters(facts, paragraph.place, ballot)
        values = asdict(ballot) | {
            "votes": [{"person": p.id, "choice": votes_by_id.get(p.id, "")} for p in voters],
            "casting": _FORM_VALUES[ballot.casting] if ballot.casting else "",
            "sides": _build_sides_token(ballot.yes, ballot.no),
        }
        if ballot.kind is terms.BallotKind.ELECTION and not ballot.candidates:
            values["candidates"] = [{"name": "", "votes": None}] * _SPARE_CANDIDATE_ROWS
        # Only a § with two proposals has a single question, so that the vote shows what the chair put.
        is_first = not paragraph.deliberation.in_turn and ballot.kind is terms.BallotKind.QUESTION
        offers_finding = is_first and len(list_pending(facts, paragraph)) == 1
        form = cls.filled(paragraph, stored, finding="ja", **values)
        if not offers_finding:
            del form.finding
        form.way, form.question = get_ballot_method(ballot), ballot.question
        form.pairs = _map_sides_by_token(facts, paragraph, stored)
        form.side_words = {token: _describe_sides(facts, paragraph, *sides) for token, sides in form.pairs.items()}
        form.sides.choices = dict(form.side_words)
        return form

    def split_sides(self) -> tuple[RadioField, RadioField]:
        """Return the field in two parts: the two ways round of the chosen question, and the other questions."""
        chosen = self.pairs.get(self.sides.data or "") or next(iter(self.pairs.values()))
        tokens = {token for token, (question, _) in self.pairs.items() if question == chosen[0]}
        likely = self._build_part_of_sides(self.sides.id, tokens)
        likely.errors = self.sides.errors
        return likely, self._build_part_of_sides("other-sides", self.pairs.keys() - tokens)

    def _build_part_of_sides(self, field_id: str, tokens: set[str]) -> RadioField:
        part = RadioField(self.sides.label.text, id=field_id, name=self.sides.name, _form=self)
        part.choices = {token: words for token, words in self.side_words.items() if token in tokens}
        part.data = self.sides.data
        return part

    def set_all_yes(self) -> None:
        """Set every vote to yes, so that only the other votes need marking."""
        for entry in self.votes:
            entry.form.choice.data = _FORM_VALUES[terms.Choice.YES]

    def suggest_casting(self, chair_vote: terms.Choice | None) -> None:
        """Prefill the casting vote with the chair's own vote (rule F14)."""
        self.casting.data = _FORM_VALUES[chair_vote] if chair_vote else ""

    def add_candidates(self) -> None:
        """Append more empty candidate rows."""
        for _ in range(min(_SPARE_CANDIDATE_ROWS, _MAX_CANDIDATES - len(self.candidates))):
            self.candidates.append_entry()

    def to_proposition(self) -> PropositionFacts | None:
        """Return the proposition that the form records before the ballot, if any."""
        question, yes = self.pairs.get(self.sides.data or "", (None, None))
        if not (question and yes and self.data.get("finding")) or question == question_wording.POINT_OF_ORDER:
            return None
        winner = yes if self.finding.data == "ja" else question.opposite(yes)
        return PropositionFacts(0, "", "", winner, question.opposite(winner))

    def to_fact(self, ballot_id: int) -> BallotFacts:
        """Convert the submitted form to ``BallotFacts``."""
        kind, secret = _BALLOT_METHODS[self.way]
        question, yes = self.pairs.get(self.sides.data or "", (None, None))
        return BallotFacts(
            **self.service_kwargs_except(
                "paragraph", "version", "sides", "finding", "votes", "casting", "lot_fell_on", "candidates"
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
            candidates=tuple(CandidateFacts(row["name"] or "", row["votes"] or 0) for row in self.candidates.data),
        )


def _describe_sides(
    facts: MinutesFacts, paragraph: ParagraphFacts, question: question_wording.Question, yes: Option
) -> str:
    if question == question_wording.POINT_OF_ORDER:
        return _POINT_OF_ORDER
    first, second = (
        question_wording.word_option(facts, paragraph, question, side).decided for side in (yes, question.opposite(yes))
    )
    return f"{_mark_main(question)}Ja: {first}. Nej: {second}."


def new_ballot(method: str, template: BallotFacts) -> BallotFacts:
    """Return an empty ballot on another ballot's question; an unknown method means open."""
    kind, secret = _BALLOT_METHODS.get(method, _BALLOT_METHODS[OPEN])
    if kind is terms.BallotKind.ELECTION:
        return BallotFacts(0, kind, secret)
    return BallotFacts(0, kind, secret, template.yes_means, template.no_means, yes=template.yes, no=template.no)


_NEXT_MEETING = ""


def _coerce_day(value: Any) -> date | None:
    """Parse the chosen day; an invalid one counts as none chosen."""
    if isinstance(value, date):
        return value
    try:
        return date.fromisoformat(str(value))
    except ValueError:
        return None


class OutcomeForm(AtParagraphForm, forms.InlineConflictForm):
    """What became of the matter."""

    text_owner = "paragraph"
    choice_field = "outcome"
    used_with = MappingProxyType({"reason": {terms.Outcome.REFERRED_BACK}, "until": {terms.Outcome.TABLED}})
    outcome = RadioField("Vad händer med ärendet?", [InputRequired("Välj ett utfall.")])
    part = MultiCheckboxField(
        "Bara en del av beslutet",
        description="Kryssa för de att-satser som bordläggs eller återremitteras. De andra står "
        "kvar. Utan kryss gäller det hela ärendet.",
        coerce=int,
    )
    meeting = SelectField("Till", [Optional()], coerce=_coerce_day)
    until = DateField("Eller en annan dag")
    reason = LongTextField(
        "Mottagare eller skäl",
        plain="reason",
        limit=1000,
        description="Krävs vid återremiss. Till exempel: till utvecklingsgruppen för att kostnaderna ska räknas om.",
    )

    @classmethod
    def of(
        cls, facts: MinutesFacts, paragraph: ParagraphFacts, days: Iterable[date], *, quorum: bool, chosen: str = ""
    ) -> OutcomeForm:
        """Return the form with the allowed outcomes (rule F13) and the coming meeting days."""
        meeting_days = list(days)
        until = paragraph.tabled_until
        postponements = compute_decision(facts, paragraph).postponements
        form = cls(
            data={
                "outcome": str(paragraph.outcome),
                "part": list(postponements[0].keys) if postponements else [],
                "meeting": until if until in meeting_days else None,
                "until": None if until in meeting_days else until,
                "reason": paragraph.outcome_reason,
                "paragraph": paragraph.id,
            },
            owner_id=paragraph.id,
            owner_part="outcome",
        )
        if chosen and not form.is_submitted():
            form.outcome.data = chosen
        offered = {*outcomes.list_allowed_outcomes(has_quorum=quorum), paragraph.outcome}
        form.outcome.choices = {
            str(outcome): word for outcome, word in outcomes.OUTCOME_WORDS.items() if outcome in offered
        }
        form.part.choices = {str(key): f"att {text}" for key, text in paragraph.draft.parts.items()}
        form.meeting.choices = {_NEXT_MEETING: "Nästa sammanträde"} | {
            day.isoformat(): f"Sammanträdet {ui.long_date(day)}" for day in meeting_days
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
    """Who is elected, to what, for which term: a ledamot to one of the board's offices, or else in words."""

    board_office = RadioField(
        "Valet gäller",
        choices={**{str(office): f"Styrelsens {office.word}" for office in Office}, "": "Något annat"},
        default="",
    )
    attendance_id = SelectField("Ledamot", coerce=forms.coerce_id, default=0, validate_choice=False)
    people = LongTextField("Utsedd person", plain="list", limit=2000, description="Ett namn per rad.")
    office = TextField("Till")
    first = DateField("Från och med")
    last = DateField("Till och med")
    term = TextField("Eller tiden med egna ord", description="Till exempel: för mandatperioden 2019–2022.")

    def offer(self, eligible: Mapping[int, str]) -> None:
        self.attendance_id.choices = {"0": "Välj en ledamot"} | {str(key): name for key, name in eligible.items()}
        self.people.flags.optional = False
        self.office.flags.optional = False
