"""Forms of the budget, the contributions and samråd; most get their fields from rows or members."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from werkzeug.datastructures import MultiDict
from wtforms import BooleanField, Field, HiddenField, RadioField, SelectField
from wtforms.validators import InputRequired

from app.finance.books.domain.lines import BookLine
from app.finance.budget.domain import SENTENCES, contribution_shares, pasted_budget, plan
from app.finance.budget.domain.consultation import STANCE_LABELS, Answer, Stance
from app.finance.budget.domain.contribution_shares import BASIS_LABELS, Basis, Member, MemberShare, Request
from app.funding.ledger.domain.activities import label_activities
from app.funding.payments.domain.requests import GIROS
from app.kernel.core import clock, money
from app.kernel.http.forms import (
    ConfirmForm,
    DateField,
    EditForm,
    EmailField,
    Form,
    InlineConflictForm,
    LongTextField,
    MoneyField,
    PrintedTextField,
    TextField,
    ValidationError,
    VersionForm,
    coerce_id,
)
from app.kernel.text import parsing

type FormData = MultiDict[str, str] | None
_MESSAGE_LIMIT, _LONG_TEXT_LIMIT = 2000, 10_000  # characters
_NAME_LIMIT = 120
_DUPLICATE_ROW_MESSAGE = "Raden ”{row}” finns redan. Skriv beloppen där, eller välj ett annat namn."


class BudgetForm(EditForm):
    """The amounts of a draft: its rows, and some empty ones to name."""

    text_owner = "budget"
    linked_prefixes = ("new-", "own-")

    comment = PrintedTextField(
        "Kommentar till styrelsen",
        plain="statement",
        limit=_LONG_TEXT_LIMIT,
        description="Vad budgeten bygger på, eller varför den revideras. Står i dokumentet.",
    )
    pasted = LongTextField(
        "Rader från Excel",
        plain="rows",
        description="Kopiera tabellen med namnen och rubrikraden. Summarader hoppas över.",
    )
    whole = BooleanField("Tabellen är hela budgeten: töm de rader som inte finns med", default=True)

    stated = HiddenField()  # the result that a pasted table says it has, in öre

    items: Sequence[plan.BudgetItem]
    lines: Mapping[str, BookLine]
    # The numbers of the rows for new items.
    extra: range
    planned: Sequence[plan.BudgetItem]

    def _read_yearly_amounts(self, field_names: Iterable[str]) -> tuple[int, ...]:
        return tuple(self[name].data or 0 for name in field_names)

    def read_draft(self) -> dict[str, Any]:
        """Return the entered amounts, reserved rows and comment; set errors on bad new rows."""
        amounts = {item: self._read_yearly_amounts(map(item.field, plan.YEAR_OFFSETS)) for item in self.items}
        reserved = [item.name for item in self.planned if self[f"own-{item.key}"].data]
        items_by_choice = {_choice_value(item): item for item in self.items if item.name}
        for prefix in (f"new-{number}" for number in self.extra):
            yearly_amounts = self._read_yearly_amounts(f"{prefix}-{year_offset}" for year_offset in plan.YEAR_OFFSETS)
            name_field, line_field = self[f"{prefix}-name"], self[f"{prefix}-line"]
            item = plan.BudgetItem(line_field.data or "", name_field.data or "")
            if not any(yearly_amounts):
                continue
            if existing_item := items_by_choice.get(item.line):
                amounts[existing_item] = tuple(map(sum, zip(amounts[existing_item], yearly_amounts, strict=True)))
            elif not item.name:
                name_field.errors = ["Skriv vad den nya raden heter."]
            elif not item.line:
                line_field.errors = [SENTENCES["budget.no_line"].format(row=item.name)]
            elif any(_have_same_label(item, other) for other in amounts):
                name_field.errors = [_DUPLICATE_ROW_MESSAGE.format(row=item.name)]
            else:
                amounts[item] = yearly_amounts
                reserved += [item.name] * self[f"{prefix}-own"].data
        return {"amounts": amounts, "reserved": reserved, "comment": self.comment.data or ""}

    def merge_pasted(self, formdata: MultiDict[str, str], pasted: pasted_budget.PastedTable) -> Any:
        """Merge pasted rows into the form data, first clearing it if ``whole`` is set.

        Unknown names become new rows, and so does each row with a name that several have.
        """
        merged, items_by_name = (MultiDict(formdata), pasted_budget.map_items_by_name(self.items, self.lines))
        merged["pasted"] = ""
        year_offsets = {year_offset for pasted_row in pasted.rows for year_offset in pasted_row.amounts}
        merged["stated"] = str(pasted.result) if self.whole.data and pasted.result is not None else ""
        if self.whole.data:
            for name in (item.field(year_offset) for item in self.items for year_offset in year_offsets):
                merged[name] = ""
        next_row_number = max((number + 1 for number in self.extra if merged.get(f"new-{number}-name")), default=0)
        ore_by_field: dict[str, int] = {}
        new_row_prefixes: dict[object, str] = {}
        shared_names = pasted_budget.find_shared_names(self.items, self.lines)
        for position, row in enumerate(pasted.rows):
            item = None if row.odd else items_by_name.get(plan.fold_name(row.label))
            guessed_item = pasted_budget.guess_budget_item(row, self.items, self.lines)
            row_key: object = (row.label, row.odd)
            if plan.fold_name(row.label) in shared_names:
                item, guessed_item, row_key = None, None, position
            if item is None and guessed_item and plan.is_contribution(guessed_item.line):
                item = guessed_item  # a member has one row, whatever it is called
            if item is None and row_key not in new_row_prefixes:
                prefix = new_row_prefixes[row_key] = f"new-{next_row_number}"
                next_row_number += 1
                merged[f"{prefix}-name"] = row.label
                merged[f"{prefix}-line"] = _choice_value(guessed_item) if guessed_item else ""
            for year_offset, ore in row.amounts.items():
                name = item.field(year_offset) if item else f"{new_row_prefixes[row_key]}-{year_offset}"
                ore_by_field[name] = ore_by_field.get(name, 0) + abs(ore)
                merged[name] = money.format_kronor(ore_by_field[name], unit=False) if ore_by_field[name] else ""
        return merged


def _have_same_label(item: plan.BudgetItem, other: plan.BudgetItem) -> bool:
    """Say whether a reader could not tell two rows apart."""
    is_same_group = item.line == other.line or (item.is_initiative and other.is_initiative)
    return is_same_group and plan.fold_name(item.name) == plan.fold_name(other.name)


def _choice_value(item: plan.BudgetItem) -> str:
    """Return the select value for a line, or for an initiative on it."""
    return f"{item.line}:{item.key}" if item.name else item.line


def _label_initiative(item: plan.BudgetItem, initiatives: Iterable[plan.BudgetItem]) -> str:
    """Name an initiative in the list of rows, telling it from any other with its name."""
    namesakes = (other.activity for other in initiatives if other.activity and other.name == item.name)
    labels = label_activities(namesakes)
    return f"Insatsen {labels[item.activity] if item.activity and len(labels) > 1 else item.name}"


def _validate_whole_kronor(_form: Form, field: Field) -> None:
    if field.data and (field.data < 0 or field.data % 100):
        raise ValidationError("Skriv hela kronor utan minustecken, också för en kostnad.")


class _AmountCellField(MoneyField):
    """An amount in a table. Its errors are shown above the form, so they include its label."""

    def post_validate(self, form: Any, validation_stopped: bool) -> None:  # noqa: ARG002, FBT001
        """Prefix each error message with the row and the year."""
        self.errors = [f"{self.label.text}: {message}" for message in self.errors]


def _build_amount_field(label: str, ore: int = 0) -> Field:
    return _AmountCellField(label, [_validate_whole_kronor], default=ore or None)


def build_budget_form(
    year: int,
    amounts: plan.Amounts,
    lines: Mapping[str, BookLine],
    formdata: FormData,
    new_row_count: int,
    reserved: Collection[str],
    **data: Any,
) -> BudgetForm:
    """Build the budget form with a row for each of ``amounts``, plus empty new rows."""
    submitted_numbers = [coerce_id(name.split("-")[1]) for name in formdata or () if name.startswith("new-")]
    new_row_numbers = range(min(max(submitted_numbers, default=-1) + 1 + new_row_count, plan.MAX_ROWS))
    fields = {
        item.field(year_offset): _build_amount_field(f"{item.label(lines)} {year + year_offset}", years[year_offset])
        for item, years in amounts.items()
        for year_offset in plan.YEAR_OFFSETS
    }
    choices = {"": "Välj rad"} | {key: line.name for key, line in lines.items()}
    initiatives = [item for item in amounts if item.is_initiative]
    choices |= {_choice_value(item): _label_initiative(item, initiatives) for item in initiatives}
    planned = [item for item in initiatives if item.is_planned]
    for item in planned:
        fields[f"own-{item.key}"] = BooleanField(item.name, default=item.name in reserved)
    for number in new_row_numbers:
        fields[f"new-{number}-own"] = BooleanField("En insats utan ansökan")
        fields[f"new-{number}-name"] = TextField(f"Namn på ny rad {number + 1}", limit=_NAME_LIMIT)
        fields[f"new-{number}-line"] = SelectField("Hör till", choices=choices, default="")
        fields |= {
            f"new-{number}-{year_offset}": _build_amount_field(f"Ny rad {number + 1}, {year + year_offset}")
            for year_offset in plan.YEAR_OFFSETS
        }
    form = BudgetForm.with_fields(fields, formdata, **data)
    form.items, form.lines, form.extra, form.planned = (list(amounts), lines, new_row_numbers, planned)
    return form


class TieForm(InlineConflictForm):
    """Selects the granted or booked initiative that a budget row is the same as."""

    same_as = SelectField("Är samma insats som", default="")
    is_standing = BooleanField("Gör den importerade insatsen stående")


class StandingForm(Form):
    """Makes a row a standing initiative. Only an own project needs an owner."""

    owner = SelectField("Insatsägare", [InputRequired("Välj den medlem som driver insatsen.")], default="")


class ForecastForm(InlineConflictForm):
    """The office's own forecast for a row."""

    ore = MoneyField("Prognos för hela året", description="Utan minustecken. Lämna tomt, så räknar Klubba.")
    why = TextField("Underlag för prognosen", limit=_MESSAGE_LIMIT, description="Syns för styrelsen och revisorerna.")


class ProposeForm(VersionForm):
    """Which meeting decides."""

    meeting = RadioField("Sammanträde", [InputRequired("Välj ett sammanträde.")], coerce=coerce_id)


class DecisionForm(VersionForm):
    """A decision that was taken outside Klubba."""

    day = DateField("Beslutsdatum", "Ange dagen då styrelsen beslutade.")
    reference = TextField("Paragraf", "Skriv var budgeten beslutades, till exempel § 45.", limit=_NAME_LIMIT)


class KeyForm(InlineConflictForm):
    """A year's total contribution, and the distribution key for members who share a part."""

    total = MoneyField(
        "Bidragen sammanlagt",
        [InputRequired("Ange medlemmarnas sammanlagda bidrag.")],
        description="Från alla medlemmar för hela året, alltså dubbelt så mycket som statens del.",
    )
    basis = RadioField(
        "Nyckeln anges i", choices={str(key): label for key, label in BASIS_LABELS.items()}, default=Basis.PER_CENT
    )
    linked_prefixes = ("basis", "key-")
    members: Sequence[Member]

    def keys(self) -> dict[int, int]:
        """Parse the entered keys by member id, setting errors on fields that cannot be read."""
        keys_by_member = {}
        for member in (candidate for candidate in self.members if self[f"key-{candidate.id}"].data):
            field = self[f"key-{member.id}"]
            try:
                keys_by_member[member.id] = contribution_shares.parse_key(field.data, Basis(self.basis.data))
            except parsing.ParseError as error:
                field.errors = [f"{member.name}: {error}"]
        return keys_by_member


def build_key_form(members: Sequence[Member], key_texts: Mapping[int, str], **data: Any) -> KeyForm:
    """Return the form with a field for each member that needs a key."""
    fields = {
        f"key-{member.id}": TextField(
            member.name, f"Skriv nyckeltalet för {member.name}.", default=key_texts.get(member.id)
        )
        for member in members
    }
    return KeyForm.with_fields(fields | {"members": members}, **data)


class RequestForm(VersionForm):
    """The amount requested from each member, the due date and the account."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    due_on = DateField("Sista dag att betala", "Ange sista dag att betala.")
    giro_kind = RadioField("Förbundets konto", choices={giro_kind: giro_kind for giro_kind in GIROS})
    giro = TextField("Kontonummer", "Skriv förbundets bankgiro eller plusgiro.", limit=_NAME_LIMIT)
    message = PrintedTextField("Egen text i begäran", plain="message", limit=_MESSAGE_LIMIT)

    def build_request(self, shares: Iterable[MemberShare]) -> Request:
        """Build the payment request, leaving out members without an amount."""
        amounts_by_member = {
            share.member_id: (ore, self[f"email-{share.member_id}"].data or "")
            for share in shares
            if (ore := self[f"ore-{share.member_id}"].data)
        }
        account = self.giro_kind.data, self.giro.data or ""
        return Request(amounts_by_member, self.due_on.data, *account, self.message.data or "")


def build_request_form(
    shares: Iterable[MemberShare], emails: Mapping[int, str], instalment_count: int, **data: Any
) -> RequestForm:
    """Build the request form, prefilled with each member's next instalment."""
    fields: dict[str, Field] = {}
    for share in shares:
        fields[f"ore-{share.member_id}"] = MoneyField("Belopp", default=share.next_instalment(instalment_count) or None)
        fields[f"email-{share.member_id}"] = EmailField("E-post", default=emails.get(share.member_id))
    return RequestForm.with_fields(fields, **data)


class ReceiveForm(VersionForm):
    """A received payment."""

    ore = MoneyField("Inbetalt belopp", [InputRequired("Skriv hur mycket som har kommit in.")])
    day = DateField("Betalningsdatum", "Ange dagen då beloppet kom in.")


class DecidedForm(InlineConflictForm):
    """The contribution that a member has decided on itself."""

    decided = MoneyField("Beslutat belopp", [InputRequired("Skriv vad medlemmen bidrar med.")])
    reference = TextField("Medlemmens beslut", description="Till exempel Kommunfullmäktige § 112.")


class SendOutForm(ConfirmForm):
    """Sends the budget proposal to every member."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    whole = BooleanField("Skicka hela Verksamhetsplan och budget, inte bara budgeten", default=True)
    due_on = DateField("Sista dag att svara", "Ange sista dag att svara.")
    message = LongTextField(
        "Meddelande till medlemmarna",
        plain="message",
        limit=_MESSAGE_LIMIT,
        description="Till exempel tid och plats, om ni också träffas.",
    )
    members: Sequence[Member]

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's values, with the e-mail addresses collected by member id."""
        kwargs = super().service_kwargs
        emails = {member.id: kwargs.pop(f"email-{member.id}") for member in self.members}
        return kwargs | {"emails": emails}


def build_send_out_form(members: Iterable[Member], emails: Mapping[int, str], **data: Any) -> SendOutForm:
    """Build the form with an e-mail field for each member."""
    fields = {f"email-{member.id}": EmailField(member.name, default=emails.get(member.id)) for member in members}
    return SendOutForm.with_fields(fields | {"members": members}, **data)


class AddressForm(VersionForm):
    """The e-mail address for a reminder or a new link."""

    email = EmailField("E-post", "Skriv adressen som e-postmeddelandet ska gå till.")


class AnswerForm(InlineConflictForm):
    """A member's view, submitted through its link."""

    text_owner = "member_view"
    stance = RadioField(
        "Svar", [InputRequired("Välj ett svar.")], choices={str(key): label for key, label in STANCE_LABELS.items()}
    )
    text = LongTextField(
        "Synpunkter",
        plain="statement",
        limit=_LONG_TEXT_LIMIT,
        description="Svaret går till styrelsen och är allmän handling.",
    )
    answered_by = TextField("Namn och befattning", "Skriv vem som svarar för medlemmen.", limit=_NAME_LIMIT)

    @property
    def answer(self) -> Answer:
        day = self["answered_on"].data if "answered_on" in self else clock.today()
        return Answer(Stance(self.stance.data), self.text.data or "", self.answered_by.data or "", day)


class TypedAnswerForm(AnswerForm):
    """A member's view that came by post or at a meeting, entered by the office."""

    answered_on = DateField("Datum då svaret kom", "Ange dagen då svaret kom.")
