"""Forms of goals, gender measures, good examples and SCB's file."""

from collections.abc import Mapping, Sequence
from typing import Any, Self

from flask_wtf.file import FileField, FileRequired
from wtforms import RadioField, SelectField
from wtforms.validators import InputRequired, Optional

from app.kernel.http.forms import (
    EditForm,
    Form,
    LongTextField,
    PrintedTextField,
    RichTextField,
    TextField,
    VersionForm,
    WholeNumberField,
    coerce_id,
)
from app.reporting.goals.domain import gender_index, goals
from app.reporting.goals.domain.examples import PARTS

_PROSE_LIMIT = 20_000  # characters
INTRO = "inledning"


def _group_choices(yardsticks: Mapping[str, goals.Yardstick]) -> dict[str, Any]:
    """Return select choices grouped by origin, after an empty choice."""
    choices: dict[str, Any] = {"": "Välj"}
    for yardstick in yardsticks.values():
        choices.setdefault(yardstick.origin, {})[yardstick.key] = yardstick.name
    return choices


class OrderedForm(EditForm):
    """A form for a row with a position in a list; a new row is added last."""

    place = SelectField("Plats i ordningen", coerce=coerce_id, validate_choice=False)

    @classmethod
    def for_row(cls, rows: Sequence[object], row: object, **initial_values: Any) -> Self:
        """Build a row's form, with a ``place`` field only if it is one of several ``rows``."""
        form = cls(obj=row, place=rows.index(row) + 1 if row in rows else None, **initial_values)
        if row not in rows or len(rows) == 1:
            del form.place
        else:
            form.place.choices = {str(position): str(position) for position in range(1, len(rows) + 1)}
        return form


class StartForm(Form):
    """What a year begins with."""

    start = RadioField("Börja med", [InputRequired("Välj vad året ska börja med.")])


class IntroForm(EditForm):
    """The introduction of the socialt bokslut."""

    text_owner = "goal_year"
    text = RichTextField("Inledning", limit=_PROSE_LIMIT)


class PictureForm(Form):
    """A new picture in the socialt bokslut."""

    file = FileField(
        "Bild",
        [FileRequired("Välj en bild.")],
        description="JPEG eller PNG, högst 25 MB. Bilden förminskas, och uppgifter om plats och kamera tas bort.",
        render_kw={"accept": "image/jpeg,image/png"},
    )
    place = SelectField("Avsnitt", default=INTRO)
    alt_text = TextField(
        "Alternativtext",
        "Beskriv vad bilden visar.",
        limit=300,
        description="Vad bilden visar, för den som inte ser den. Läses upp av skärmläsare.",
    )
    caption = TextField("Bildtext", limit=300, description="Skrivs ut. Ange gärna fotografen.")


class AreaForm(OrderedForm):
    """A goal area."""

    text_owner = "goal_area"
    name = TextField("Namn", "Skriv vad målområdet heter.", limit=80)
    text = RichTextField(
        "Text i det sociala bokslutet",
        limit=_PROSE_LIMIT,
        description="Står före områdets mål. Resultaten skriver Klubba ut i en tabell.",
    )


class GoalForm(OrderedForm):
    """A goal, what it is measured by, and its target."""

    text = TextField("Mål", "Skriv målet.", description="Till exempel: Deltagarna går vidare till arbete.")
    area_id = SelectField("Målområde", coerce=coerce_id)
    measure = SelectField(
        "Mäts med",
        [InputRequired("Välj vad målet mäts med.")],
        description="Klubba räknar fram resultatet, utom för måtten under Registreras.",
    )
    bound = RadioField(
        "Resultatet ska vara",
        choices={bound_option.value: label for bound_option, label in goals.BOUND_LABELS.items()},
        default=goals.Bound.AT_LEAST.value,
    )
    target = WholeNumberField(
        "Målvärde", description="Procent för en andel, annars ett antal. Lämna tomt för ja eller nej."
    )

    def offer(self, yardsticks: Mapping[str, goals.Yardstick]) -> None:
        """Set the measures that can be chosen."""
        self._yardsticks, self.measure.choices = yardsticks, _group_choices(yardsticks)
        if self.bound.data == goals.Bound.YES:
            self.bound.data = goals.Bound.AT_LEAST.value

    def aim(self) -> goals.Aim:
        """Build the entered goal; raises DomainError if the target does not suit the measure."""
        yardstick = self._yardsticks[self.measure.data]
        return goals.build_aim(self.text.data or "", yardstick, goals.Bound(self.bound.data), self.target.data)


class ResultForm(EditForm):
    """How a goal came out."""

    text_owner = "year_goal"
    result: Any = TextField("Resultat", limit=120)
    comment = PrintedTextField(
        "Kommentar", plain="cell", limit=1000, description="Behövs när målet inte är uppnått eller inte går att bedöma."
    )


class YesForm(ResultForm):
    """How a goal came out that is answered by yes or no."""

    result = RadioField("Är målet uppnått?", [Optional()], choices={"Ja": "Ja", "Nej": "Nej", "": "Vet inte ännu"})


class MeasureForm(EditForm):
    """A measure of the gender index."""

    name = TextField("Mått", "Skriv vad som jämförs.", limit=160, description="Till exempel: Styrelsen.")
    source = SelectField(
        "Typ av jämförelse",
        [InputRequired("Välj vad som jämförs.")],
        description="För en enkätfråga jämförs kvinnors och mäns andel höga svar.",
    )
    women = WholeNumberField("Kvinnor")
    women_whole = WholeNumberField("Av antal kvinnor som svarade")
    men = WholeNumberField("Män")
    men_whole = WholeNumberField("Av antal män som svarade")

    def offer(self, sources: Mapping[str, goals.Yardstick]) -> None:
        """Set the sources that can be chosen."""
        self.source.choices = _group_choices(sources)

    def validate(self, extra_validators: Any = None) -> bool:
        """Also reject percentages, which a whole-number field would accept (rule SHARE)."""
        is_valid = bool(super().validate(extra_validators))
        for field in (self[name] for name in gender_index.COUNT_FIELDS):
            if any(sign in "".join(field.raw_data or ()).lower() for sign in ("%", "procent")):
                field.errors, is_valid = ["Skriv antal personer. Procenten räknas fram."], False
        return is_valid

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's values, with the counts collected under ``numbers``."""
        kwargs = super().service_kwargs
        numbers = {name: kwargs.pop(name) for name in gender_index.COUNT_FIELDS}
        return kwargs | {"numbers": numbers}


class ReopenForm(Form):
    """Why a final year is opened."""

    reason = TextField("Skäl för upplåsningen", "Ange varför uppföljningen låses upp.", limit=200)


class ExampleForm(EditForm):
    """A good example."""

    text_owner = "good_example"
    heading = TextField(PARTS["heading"], "Skriv en rubrik.", limit=120)
    situation = PrintedTextField(PARTS["situation"], "Skriv hur läget var.", plain="statement", limit=2000)
    together = PrintedTextField(
        PARTS["together"], "Skriv vad parterna gjorde tillsammans.", plain="statement", limit=2000
    )
    changed = PrintedTextField(PARTS["changed"], "Skriv vad som förändrades.", plain="statement", limit=2000)

    @property
    def texts(self) -> dict[str, str]:
        """Return the heading and the three parts."""
        return {name: self[name].data or "" for name in PARTS}


class AnswerForm(VersionForm):
    """The second person's answer."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    recognisable = RadioField(
        "Kan någon kännas igen?",
        [InputRequired("Svara ja eller nej.")],
        choices={"ja": "Ja, exemplet behöver skrivas om", "nej": "Nej, exemplet får visas"},
        description="Tänk på en granne, en släkting eller en tidigare arbetskamrat som läser.",
    )
    remark = LongTextField(
        "Kommentar",
        plain="reason",
        limit=1000,
        description="Behövs när du svarar ja, och när du svarar nej trots att Klubba har markerat ord.",
    )


class FileForm(Form):
    """A file from Statistikdatabasen."""

    file = FileField("Fil från SCB", [FileRequired("Välj en fil.")], description="Excel eller csv, högst 5 MB.")
