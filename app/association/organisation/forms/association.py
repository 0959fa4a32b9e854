"""Forms for the association's facts, members, bodies, notice boards, numbers and papers."""

from collections.abc import Iterable, Sequence
from typing import Any, Self

from flask_wtf.file import FileField
from wtforms import BooleanField, RadioField, SelectField
from wtforms.validators import InputRequired, NumberRange, Optional, StopValidation
from wtforms.widgets import TelInput, URLInput

from app.association.organisation.domain.bodies import BODY_WORDS, PARTY_WORDS, BodyKind, PartyType
from app.association.organisation.domain.numbers import HIGHEST, NumberSeries, parse_serial
from app.association.organisation.forms.fields import ADDRESS, create_enum_field, number_or_none
from app.association.organisation.models import MemberOrganisation, NoticeBoard
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.http import forms
from app.kernel.http.forms import (
    DateField,
    EmailField,
    Form,
    InlineConflictForm,
    LongTextField,
    TextField,
    WholeNumberField,
)
from app.kernel.text import parsing


class SetUpAssociationForm(Form):
    """What is known about the legal person."""

    name = TextField("Förbundets namn", "Fyll i förbundets namn.", description="Som det står i förbundsordningen.")
    organisation_number = TextField(
        "Organisationsnummer",
        "Fyll i organisationsnumret.",
        limit=20,
        description="Tio siffror, till exempel 222000-0000.",
    )
    town = TextField("Ort", "Fyll i orten.", limit=100, description="Står i kallelser och protokoll.")
    postal_address = LongTextField("Postadress", plain="address", limit=ADDRESS)
    visiting_address = LongTextField("Besöksadress", plain="address", limit=ADDRESS)
    telephone = TextField("Telefon", limit=50, widget=TelInput())
    email = EmailField("E-postadress")
    web_page = TextField("Webbplats", limit=200, widget=URLInput())


class AssociationForm(SetUpAssociationForm, forms.EditForm):
    """A change of the same facts."""

    text_owner = "association"


class MemberForm(InlineConflictForm):
    """One member organisation."""

    name = TextField("Namn", "Fyll i medlemmens namn.", limit=200)
    party_type = create_enum_field("Typ av medlem", "Välj vilken typ av medlem det är.", PartyType, PARTY_WORDS)
    outside_region = BooleanField(
        "Kommunen ingår inte i någon region",
        description="Gäller Gotland. Kommunen betalar då också regionens del av medlemsbidragen.",
    )
    joined_on = DateField(
        "Medlem från och med",
        description="Lämna tomt om den har varit med från början. Före den dagen har den ingen plats i styrelsen, "
        "och den prövar inte ansvarsfrihet för åren innan.",
    )


class MemberEditForm(MemberForm):
    """One member organisation that may have left."""

    organisation_number = TextField(
        "Organisationsnummer", description="Står i överenskommelser, om ansökan saknar det."
    )
    left_on = DateField("Sista dag som medlem", description="Lämna tomt så länge medlemskapet gäller.")
    email = EmailField(
        "E-postadress",
        description="Hit skickas justerade protokoll. Om den saknas går de till anslagstavlans registrator. "
        "Adressen föreslås också för medlemsbidrag, samråd och årsredovisning.",
    )


class BoardForm(InlineConflictForm):
    """The board: it neither ends nor becomes anything else."""

    name = TextField("Namn", "Fyll i organets namn.", limit=200)


class NewBodyForm(BoardForm):
    """A new body of the association."""

    kind = create_enum_field(
        "Typ av organ",
        "Välj vilken typ av organ det är.",
        BodyKind,
        {kind: word for kind, word in BODY_WORDS.items() if kind is not BodyKind.BOARD},
    )


class BodyForm(NewBodyForm):
    """A body that may have ended."""

    ended_on = DateField("Sista dag", description="Lämna tomt så länge organet finns.")


def _registrar_field() -> EmailField:
    return EmailField(
        "Registratorns e-postadress", description="Hit skickas anslagen som kommunen eller regionen ska sätta upp."
    )


class MemberBoardForm(Form):
    """Which notice board is a member's (rule F7)."""

    board_id = RadioField(
        "Vilken anslagstavla är medlemmens?", [InputRequired("Välj en anslagstavla.")], coerce=forms.coerce_id
    )
    registrar_email = _registrar_field()

    def set_choices(self, boards: Iterable[NoticeBoard]) -> None:
        """Let one of these boards be chosen, or a new one."""
        existing = {str(board.id): f"{board.name} ({board.place})" for board in boards}
        self.board_id.choices = existing | {"0": "Skapa en ny anslagstavla"}


class NewNoticeBoardForm(InlineConflictForm):
    """A board on which the association announces (rule F7)."""

    name = TextField("Namn", "Fyll i anslagstavlans namn.", limit=200)
    place = TextField(
        "Plats",
        "Skriv var anslagstavlan finns.",
        limit=300,
        description="Till exempel Förbundets webbplats eller Kommunhusets entré.",
    )
    digital = BooleanField("Anslagen visas på den här webbplatsen, under Anslagstavlan")
    member_organisation_id = SelectField("Tillhör", [Optional()], coerce=number_or_none)
    registrar_email = _registrar_field()

    def set_choices(self, members: Iterable[MemberOrganisation]) -> None:
        """Let the board belong to one of these members, or to none."""
        names = {str(member.id): member.name for member in members}
        self.member_organisation_id.choices = {"": "Förbundet"} | names


class NoticeBoardForm(NewNoticeBoardForm):
    """A notice board that may be used no longer."""

    ended_on = DateField("Sista dag", description="Lämna tomt så länge anslagstavlan används.")


class Serial(WholeNumberField):
    """The serial of a number, also when it is typed as the papers have it."""

    def __init__(self, label: str, first: Any, year: int | None = None, **kwargs: Any) -> None:
        within = NumberRange(1, HIGHEST, f"Skriv ett nummer från 1 till {HIGHEST}.")
        super().__init__(label, [first, within], **kwargs)
        self.year = year or clock.today().year

    def parse(self, text: str) -> int:
        """Read "57", "§ 57" or "2025-14"."""
        serial = parse_serial(text, self.year)
        if serial is None:
            raise parsing.ParseError(f"Skriv löpnumret för {self.year}, till exempel 57.")
        return serial

    def pre_validate(self, _form: Any) -> None:
        """Stop validating after a parse error, so that only one message is shown."""
        if self.process_errors:
            raise StopValidation


class NextNumbersForm(InlineConflictForm):
    """The next number of each series in a year (rule NUM)."""

    has_independent_values = True
    series: Sequence[NumberSeries] = ()

    @classmethod
    def for_series(cls, next_numbers: Sequence[tuple[NumberSeries, int]], year: int) -> Self:
        """Return the form with a field for each series."""
        fields: dict[str, Any] = {"series": [series for series, _ in next_numbers]}
        for series, _ in next_numbers:
            needed = InputRequired("Skriv ett nummer. En ny serie börjar på 1.")
            fields[series.key] = Serial(series.label, needed, year)
        return cls.with_fields(fields, data={series.key: number for series, number in next_numbers})

    def list_changed(self) -> list[tuple[NumberSeries, int]]:
        """List the numbers the user changed; the other series may have advanced since."""
        submitted = [(series, self[series.key].data) for series in self.series]
        return [(series, number) for series, number in submitted if number != self[series.key].object_data]


class ParagraphPatternForm(Form):
    """How one body's § numbers are written from a year on (rule NUM)."""

    body = SelectField("Organ", coerce=int)
    from_year = WholeNumberField("Från år", [InputRequired("Skriv ett årtal.")])
    pattern = TextField(
        "Format för paragrafnummer",
        "Skriv ett mönster.",
        limit=60,
        description="{nummer} blir löpnumret och {år} året. Till exempel § {nummer}, "
        "§ {nummer}/{år} eller Nvsf {nummer}.",
    )

    @classmethod
    def for_bodies(cls, bodies: Sequence[tuple[int, str]], year: int) -> Self:
        """Return the form with the bodies there are, from next year on."""
        form = cls(data={"from_year": year + 1, "pattern": "§ {nummer}/{år}"})
        form.body.choices = {str(body_id): name for body_id, name in bodies}
        return form


class PapersForm(Form):
    """Files that give the documents the association's look; each page shows its own fields."""

    logotype = FileField("Logotyp", description="PNG eller JPEG. Den står överst på första sidan i alla dokument.")
    letterhead = FileField(
        "Brevmall",
        description="Word (.docx eller .dotx). Sidhuvud, sidfot, teckensnitt, färger och "
        "marginaler följer med, men inte texten på sidan.",
    )
    template = FileField("Er mall", description="Word (.docx eller .dotx).")

    def read_uploads(self, *names: str) -> dict[str, tuple[str, bytes]]:
        """Return the name and content of each uploaded file; add an error if there is none."""
        files = {name: self[name].data for name in names if self[name].data}
        if not files:
            self.add_domain_error(DomainError("documents.no_file", field=names[0]))
        return {name: (file.filename or "", file.read()) for name, file in files.items()}
