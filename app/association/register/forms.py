"""Forms of the register."""

from collections.abc import Collection, Mapping, Sequence
from textwrap import shorten
from typing import Any, Self

from wtforms import BooleanField, RadioField, SearchField, SelectField
from wtforms.validators import DataRequired, ValidationError

from app.association.register.domain import records
from app.association.register.domain.records import CaseState, RecordDirection, RecordFacts
from app.association.register.models import Case, Record
from app.association.register.queries import CaseChoice, CaseFilter
from app.kernel.core import clock
from app.kernel.database.edit_conflicts import content_version
from app.kernel.http.forms import ConfirmForm, DateField, EditForm, Form, InlineConflictForm, TextField, UploadsField
from app.kernel.http.widgets import LongSelect
from app.kernel.text import cleaning

_LABEL_WIDTH = 100
_UNCHOSEN = 0  # in the place of a case's id

_LATE = "late"
_NOBODY = {"": "Ingen ännu"}


def _parse_optional_int(text: Any) -> int | None:
    """Read a choice that is a number, or nothing."""
    return int(text) if str(text).isdigit() and len(str(text)) < 10 else None  # noqa: PLR2004 -- an id or a year


class FilterForm(Form):
    """What the list of cases is narrowed to; sent by GET, so it never fails."""

    OF_MEETINGS = "meetings"

    text = SearchField("Sök i diariet", filters=[cleaning.clean_query])
    year = SelectField("År", coerce=_parse_optional_int, validate_choice=False)
    state = SelectField(
        "Status",
        choices={
            "": "Alla",
            **{str(state): word for state, word in records.STATE_WORDS.items()},
            _LATE: "Sent registrerade",
            OF_MEETINGS: "Mötesärenden",
        },
        validate_choice=False,
    )

    @classmethod
    def from_query(cls, query: Any, years: Sequence[int]) -> Self:
        """Build the form from the query string, offering the years that have cases."""
        form = cls(query, meta={"csrf": False})
        form.year.choices = {"": "Alla år"} | {str(year): str(year) for year in years}
        return form

    def to_filter(self) -> CaseFilter:
        """Return what to look for; what cannot be understood is left out."""
        year = self.year.data if self.year.data and 1900 < self.year.data < 3000 else None  # noqa: PLR2004 -- centuries that a register can hold
        state = CaseState(self.state.data) if self.state.data in set(CaseState) else None
        is_late, of_meetings = self.state.data == _LATE, self.state.data == self.OF_MEETINGS
        return CaseFilter(self.text.data or "", year, state, late=is_late, of_meetings=of_meetings)


class CaseForm(EditForm):
    """A case: what it is about, with whom, and who is responsible."""

    heading = TextField(
        "Ärendemening",
        "Fyll i en ärendemening: vad ärendet gäller, i en rad.",
        description="Skriv kort vad ärendet gäller. Ta inte med personuppgifter eller något "
        "som kan omfattas av sekretess.",
    )
    counterpart = TextField("Avsändare eller mottagare", description="Den som ärendet rör, om någon.")
    responsible_id = SelectField("Ansvarig", coerce=_parse_optional_int)

    @classmethod
    def for_case(cls, case: Case | None, people: Mapping[int, str]) -> Self:
        """Return the form, filled from the case when there is one; ``people`` are {id: name}."""
        form = cls(obj=case)
        if case is not None and case.responsible is not None:
            people = {**people, case.responsible.id: case.responsible.name}
        form.responsible_id.choices = _NOBODY | {str(person_id): name for person_id, name in people.items()}
        return form


class RecordFactsForm(Form):
    """A record's statutory facts."""

    direction = RadioField(
        "Vilken typ av handling är det?",
        choices={str(value): word for value, word in records.DIRECTION_WORDS.items()},
        default=str(RecordDirection.IN),
    )
    dated = DateField("Datum", "Fyll i den dag då handlingen kom in, skickades eller upprättades.")
    counterpart = TextField(
        "Avsändare eller mottagare",
        description="Vem handlingen kom från eller skickades till. Behövs inte för en upprättad handling.",
    )
    content = TextField(
        "Innehåll",
        "Fyll i kort vad handlingen gäller.",
        description="Skriv kort vad handlingen gäller, utan uppgifter som kan omfattas av sekretess.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # Who the other party is may be left out only for what is made inside.
        self.counterpart.flags.optional = False

    def to_facts(self) -> RecordFacts:
        return self.to_dataclass(RecordFacts, direction=RecordDirection(self.direction.data))


class CorrectRecordForm(RecordFactsForm, ConfirmForm):
    """A record's current facts; rejected if somebody else has changed them meanwhile."""

    approves_title = BooleanField(
        "Den rättade beskrivningen får visas för alla",
        description="Annars anges bara handlingens nummer i det publika diariet, i kallelser och i protokoll.",
    )

    @classmethod
    def for_record(cls, record: Record) -> Self:
        facts = (record.direction, record.dated, record.counterpart, record.content)
        return cls(obj=record, version=content_version(facts))


class RecordForm(RecordFactsForm):
    """A new record with its files."""

    prevent_double_submit = True
    file = UploadsField("Filer", description="Alla filtyper. De sparas som de kom. Högst 25 MB.")

    @classmethod
    def for_today(cls) -> Self:
        """Return the form with today as the day."""
        form = cls()
        form.file.flags.optional = True
        if not form.is_submitted():
            form.dated.data = clock.today()
        return form

    def read_uploads(self) -> list[tuple[str, bytes]]:
        """Return the name and the bytes of every chosen file."""
        chosen = [file for file in self.file.data or [] if getattr(file, "filename", "")]
        return [(file.filename, file.read()) for file in chosen]


def _group_cases(cases: Sequence[CaseChoice], blank: str) -> dict[str, Any]:
    """Return the choices of a list of cases, in groups."""
    choices: dict[str, Any] = {"": blank}
    for state, group in ((CaseState.OPEN, "Pågående ärenden"), (CaseState.CLOSED, "Avslutade ärenden")):
        if members := [case for case in cases if case.state is state]:
            choices[group] = {str(c.id): _label_case(c) for c in members}
    return choices


def _label_case(case: CaseChoice) -> str:
    label = f"{case.number} {case.heading}"
    return shorten(label, _LABEL_WIDTH, placeholder=" …") if len(label) > _LABEL_WIDTH else label


class FilingForm(RecordFactsForm):
    """A proposed record, and the case to register it in."""

    case_id = SelectField("Ärende", coerce=_parse_optional_int, widget=LongSelect())
    without_mark = BooleanField("Diarieför utan att sekretessmarkeringen följer med")
    provision = TextField("Bestämmelse", description=records.PROVISION_HELP)
    deed = RadioField("Är meddelandet ett svar som ska registreras?", default="", validate_choice=False)

    @classmethod
    def proposing(
        cls,
        values: Mapping[str, Any],
        cases: Sequence[CaseChoice],
        among: Collection[int],
        follow_ups: Mapping[str, str],
    ) -> Self:
        """With cases to choose ``among``, none is chosen, and they stand first."""
        form = cls(data={**values, "case_id": _UNCHOSEN} if among else values)
        likely = {str(case.id): _label_case(case) for case in cases if case.id in among}
        question = {str(_UNCHOSEN): "Välj ärende", **likely} if among else {}
        form.case_id.choices = question | _group_cases([case for case in cases if case.id not in among], "Nytt ärende")
        form.case_id.flags.optional = False
        form.deed.choices = {"": "Nej, bara diarieför", **follow_ups}
        return form

    def validate_case_id(self, field: SelectField) -> None:
        if field.data == _UNCHOSEN:
            raise ValidationError("Välj ett ärende, eller Nytt ärende.")


class OtherCaseForm(Form):
    """The case to move a record to, or to refer to."""

    case_id = SelectField("Ärende", [DataRequired("Välj ett ärende.")], coerce=_parse_optional_int, widget=LongSelect())

    @classmethod
    def among(cls, cases: Sequence[CaseChoice], *, but: int) -> Self:
        form = cls()
        form.case_id.choices = _group_cases([case for case in cases if case.id != but], "Välj ett ärende")
        return form


class MarkForm(InlineConflictForm):
    """A confidentiality mark: provision, day, authority (rule O3)."""

    provision = TextField(
        "Bestämmelse", "Ange vilken bestämmelse som sekretessen stöder sig på.", description=records.PROVISION_HELP
    )
    authority = TextField(
        "Myndighet",
        "Ange vilken myndighet som har gjort anteckningen.",
        description="Den myndighet som gör anteckningen, oftast förbundet självt.",
    )
    marked_on = DateField("Datum", "Fyll i den dag då anteckningen görs.")
    unpublish = BooleanField("Avpublicera protokollen tills de har prövats och maskats")

    @classmethod
    def for_marked(cls, marked: Case | Record, authority: str) -> Self:
        """Return the form, filled from an earlier mark or with what is usual."""
        names = ("provision", "authority", "marked_on")
        form = cls(data={name: getattr(marked, f"confidentiality_{name}") for name in names})
        if not form.is_submitted():
            form.authority.data = form.authority.data or authority
            form.marked_on.data = form.marked_on.data or clock.today()
            form.unpublish.data = not marked.confidentiality_provision
        return form
