"""Forms of the budget, the contributions and samråd; most get their fields from rows or members."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, TypeAlias

from werkzeug.datastructures import MultiDict
from wtforms import BooleanField, Field, HiddenField, RadioField, SelectField
from wtforms.validators import InputRequired

from app.finance.books.domain.lines import BookLine
from app.finance.budget.domain import SENTENCES, pasting, plan, sharing
from app.finance.budget.domain.consulting import STANCE_WORDS, Answer, Stance
from app.finance.budget.domain.sharing import BASIS_WORDS, Basis, Member, MemberShare, Request
from app.funding.payments.domain import GIROS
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

Sent: TypeAlias = "MultiDict[str, str] | None"
_MESSAGE, _VIEW = 2000, 10_000  # characters
_NAME = 120
_TWICE = "Raden ”{row}” finns redan. Skriv beloppen där, eller välj ett annat namn."


class BudgetForm(EditForm):
    """The amounts of a draft: its rows, and some empty ones to name."""

    linked_prefixes = ("new-", "own-")

    comment = PrintedTextField(
        "Kommentar till styrelsen",
        limit=_VIEW,
        description="Vad budgeten bygger på, eller varför den revideras. Står i dokumentet.",
    )
    pasted = LongTextField(
        "Rader från Excel",
        description="Kopiera tabellen med namnen och rubrikraden. Summarader hoppas över.",
    )
    whole = BooleanField("Tabellen är hela budgeten: töm de rader som inte finns med", default=True)

    stated = HiddenField()  # the result that a pasted table says it has, in öre

    items: Sequence[plan.BudgetItem]
    lines: Mapping[str, BookLine]
    extra: range
    planned: Sequence[plan.BudgetItem]

    def _years(self, names: Iterable[str]) -> tuple[int, ...]:
        return tuple(self[name].data or 0 for name in names)

    def typed(self) -> dict[str, Any]:
        """Return the entered amounts, reserved rows and comment; set errors on bad new rows."""
        found = {item: self._years(map(item.field, plan.YEARS)) for item in self.items}
        reserved = [item.name for item in self.planned if self[f"own-{item.key}"].data]
        there = {_choice(item): item for item in self.items if item.name}
        for row in (f"new-{number}" for number in self.extra):
            years = self._years(f"{row}-{at}" for at in plan.YEARS)
            name, line = self[f"{row}-name"], self[f"{row}-line"]
            item = plan.BudgetItem(line.data or "", name.data or "")
            if not any(years):
                continue
            if known := there.get(item.line):
                found[known] = tuple(map(sum, zip(found[known], years, strict=True)))
            elif not item.name:
                name.errors = ["Skriv vad den nya raden heter."]
            elif not item.line:
                line.errors = [SENTENCES["budget.no_line"].format(row=item.name)]
            elif any(_look_alike(item, other) for other in found):
                name.errors = [_TWICE.format(row=item.name)]
            else:
                found[item] = years
                reserved += [item.name] * self[f"{row}-own"].data
        return {"amounts": found, "reserved": reserved, "comment": self.comment.data or ""}

    def with_pasted(self, sent: MultiDict[str, str], pasted: pasting.Pasted) -> Any:
        """Merge pasted rows into the submitted form data; unknown names become new rows."""
        typed, known = MultiDict(sent), pasting.names(self.items, self.lines)
        typed["pasted"], years = "", {at for one in pasted.rows for at in one.amounts}
        typed["stated"] = (
            str(pasted.result) if self.whole.data and pasted.result is not None else ""
        )
        if self.whole.data:
            for name in (item.field(at) for item in self.items for at in years):
                typed[name] = ""
        free = max((at + 1 for at in self.extra if typed.get(f"new-{at}-name")), default=0)
        sums: dict[str, int] = {}
        rows: dict[tuple[str, bool], str] = {}
        for row in pasted.rows:
            item = None if row.odd else known.get(plan.folded(row.label))
            likely = pasting.likely(row, self.items, self.lines)
            if item is None and likely and plan.is_contribution(likely.line):
                item = likely  # a member has one row, whatever it is called
            if item is None and (row.label, row.odd) not in rows:
                new = rows[row.label, row.odd] = f"new-{free}"
                free += 1
                typed[f"{new}-name"] = row.label
                typed[f"{new}-line"] = _choice(likely) if likely else ""
            for at, ore in row.amounts.items():
                name = item.field(at) if item else f"{rows[row.label, row.odd]}-{at}"
                sums[name] = sums.get(name, 0) + abs(ore)
                typed[name] = money.format_kronor(sums[name], unit=False) if sums[name] else ""
        return typed


def _look_alike(item: plan.BudgetItem, other: plan.BudgetItem) -> bool:
    """Say whether a reader could not tell two rows apart."""
    is_same_group = item.line == other.line or (item.is_initiative and other.is_initiative)
    return is_same_group and plan.folded(item.name) == plan.folded(other.name)


def _choice(item: plan.BudgetItem) -> str:
    """Return the select value for a line, or for an initiative on it."""
    return f"{item.line}:{item.key}" if item.name else item.line


def _whole_kronor(_form: Form, field: Field) -> None:
    if field.data and (field.data < 0 or field.data % 100):
        raise ValidationError("Skriv hela kronor utan minustecken, också för en kostnad.")


class _Amount(MoneyField):
    """An amount in a table. Its errors are shown above the form, so they include its label."""

    def post_validate(self, form: Any, validation_stopped: bool) -> None:  # noqa: ARG002, FBT001
        """Prefix each error message with the row and the year."""
        self.errors = [f"{self.label.text}: {one}" for one in self.errors]


def _cell(label: str, ore: int = 0) -> Field:
    return _Amount(label, [_whole_kronor], default=ore or None)


def budget_form(
    year: int,
    amounts: plan.Amounts,
    lines: Mapping[str, BookLine],
    sent: Sent,
    more: int,
    reserved: Collection[str],
    **data: Any,
) -> BudgetForm:
    """Build the budget form with a row for each of ``amounts``, plus empty new rows."""
    numbers = [coerce_id(name.split("-")[1]) for name in sent or () if name.startswith("new-")]
    extra = range(min(max(numbers, default=-1) + 1 + more, plan.MOST_ROWS))
    fields = {
        item.field(at): _cell(f"{item.label(lines)} {year + at}", years[at])
        for item, years in amounts.items()
        for at in plan.YEARS
    }
    choices = {"": "Välj rad"} | {key: one.name for key, one in lines.items()}
    named = [item for item in amounts if item.is_initiative]
    choices |= {_choice(item): f"Insatsen {item.name}" for item in named}
    planned = [item for item in named if item.is_planned]
    for item in planned:
        fields[f"own-{item.key}"] = BooleanField(item.name, default=item.name in reserved)
    for number in extra:
        fields[f"new-{number}-own"] = BooleanField("En insats utan ansökan")
        fields[f"new-{number}-name"] = TextField(f"Namn på ny rad {number + 1}", limit=_NAME)
        fields[f"new-{number}-line"] = SelectField("Hör till", choices=choices, default="")
        fields |= {
            f"new-{number}-{at}": _cell(f"Ny rad {number + 1}, {year + at}") for at in plan.YEARS
        }
    form = BudgetForm.with_fields(fields, sent, **data)
    form.items, form.lines, form.extra, form.planned = list(amounts), lines, extra, planned
    return form


class TieForm(InlineConflictForm):
    """Selects the granted or booked initiative that a budget row is the same as."""

    same_as = SelectField("Är samma insats som", default="")


class ForecastForm(InlineConflictForm):
    """The office's own forecast for a row."""

    ore = MoneyField(
        "Prognos för hela året", description="Utan minustecken. Lämna tomt, så räknar Klubba."
    )
    why = TextField(
        "Underlag för prognosen", limit=_MESSAGE, description="Syns för styrelsen och revisorerna."
    )


class ProposeForm(VersionForm):
    """Which meeting decides."""

    meeting = RadioField("Sammanträde", [InputRequired("Välj ett sammanträde.")], coerce=coerce_id)


class DecisionForm(VersionForm):
    """A decision that was taken outside Klubba."""

    day = DateField("Beslutsdatum", "Ange dagen då styrelsen beslutade.")
    reference = TextField(
        "Paragraf", "Skriv var budgeten beslutades, till exempel § 45.", limit=_NAME
    )


class KeyForm(InlineConflictForm):
    """A year's total contribution, and the distribution key for members who share a part."""

    total = MoneyField(
        "Bidragen sammanlagt",
        [InputRequired("Ange medlemmarnas sammanlagda bidrag.")],
        description="Från alla medlemmar för hela året, alltså dubbelt så mycket som statens del.",
    )
    basis = RadioField(
        "Nyckeln anges i",
        choices={str(key): word for key, word in BASIS_WORDS.items()},
        default=Basis.PER_CENT,
    )
    linked_prefixes = ("basis", "key-")
    members: Sequence[Member]

    def keys(self) -> dict[int, int]:
        """Parse the entered keys by member id, setting errors on fields that cannot be read."""
        found = {}
        for member in (one for one in self.members if self[f"key-{one.id}"].data):
            field = self[f"key-{member.id}"]
            try:
                found[member.id] = sharing.read_key(field.data, Basis(self.basis.data))
            except parsing.ParseError as error:
                field.errors = [f"{member.name}: {error}"]
        return found


def key_form(members: Sequence[Member], typed: Mapping[int, str], **data: Any) -> KeyForm:
    """Return the form with a field for each member that needs a key."""
    fields = {
        f"key-{one.id}": TextField(
            one.name, f"Skriv nyckeltalet för {one.name}.", default=typed.get(one.id)
        )
        for one in members
    }
    return KeyForm.with_fields(fields | {"members": members}, **data)


class RequestForm(VersionForm):
    """The amount requested from each member, the due date and the account."""

    due_on = DateField("Sista dag att betala", "Ange sista dag att betala.")
    giro_kind = RadioField("Förbundets konto", choices={one: one for one in GIROS})
    giro = TextField("Kontonummer", "Skriv förbundets bankgiro eller plusgiro.", limit=_NAME)
    message = PrintedTextField("Egen text i begäran", limit=_MESSAGE)

    def asking(self, standings: Iterable[MemberShare]) -> Request:
        """Build the payment request, leaving out members without an amount."""
        asked = {
            one.member_id: (ore, self[f"email-{one.member_id}"].data or "")
            for one in standings
            if (ore := self[f"ore-{one.member_id}"].data)
        }
        account = self.giro_kind.data, self.giro.data or ""
        return Request(asked, self.due_on.data, *account, self.message.data or "")


def request_form(
    standings: Iterable[MemberShare], emails: Mapping[int, str], parts: int, **data: Any
) -> RequestForm:
    """Build the request form, prefilled with each member's next instalment."""
    fields: dict[str, Field] = {}
    for one in standings:
        fields[f"ore-{one.member_id}"] = MoneyField("Belopp", default=one.part(parts) or None)
        fields[f"email-{one.member_id}"] = EmailField("E-post", default=emails.get(one.member_id))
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

    whole = BooleanField("Skicka hela Verksamhetsplan och budget, inte bara budgeten", default=True)
    due_on = DateField("Sista dag att svara", "Ange sista dag att svara.")
    message = LongTextField(
        "Meddelande till medlemmarna",
        limit=_MESSAGE,
        description="Till exempel tid och plats, om ni också träffas.",
    )
    members: Sequence[Member]

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's values, with the e-mail addresses collected by member id."""
        found = super().service_kwargs
        emails = {one.id: found.pop(f"email-{one.id}") for one in self.members}
        return found | {"emails": emails}


def send_out_form(members: Iterable[Member], emails: Mapping[int, str], **data: Any) -> SendOutForm:
    """Build the form with an e-mail field for each member."""
    fields = {f"email-{m.id}": EmailField(m.name, default=emails.get(m.id)) for m in members}
    return SendOutForm.with_fields(fields | {"members": members}, **data)


class AddressForm(VersionForm):
    """The e-mail address for a reminder or a new link."""

    email = EmailField("E-post", "Skriv adressen som e-postmeddelandet ska gå till.")


class AnswerForm(InlineConflictForm):
    """A member's view, submitted through its link."""

    stance = RadioField(
        "Svar",
        [InputRequired("Välj ett svar.")],
        choices={str(key): word for key, word in STANCE_WORDS.items()},
    )
    text = LongTextField(
        "Synpunkter", limit=_VIEW, description="Svaret går till styrelsen och är allmän handling."
    )
    answered_by = TextField(
        "Namn och befattning", "Skriv vem som svarar för medlemmen.", limit=_NAME
    )

    @property
    def answer(self) -> Answer:
        day = self["answered_on"].data if "answered_on" in self else clock.today()
        return Answer(
            Stance(self.stance.data), self.text.data or "", self.answered_by.data or "", day
        )


class TypedAnswerForm(AnswerForm):
    """A member's view that came by post or at a meeting, entered by the office."""

    answered_on = DateField("Datum då svaret kom", "Ange dagen då svaret kom.")
