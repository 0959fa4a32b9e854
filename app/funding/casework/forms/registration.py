"""The forms in which the office types the main facts of an application that came as a file or by e-mail.

``NewApplicationForm`` is for a new initiative, and ``ExtensionForm`` for more time or money for a running one. Both are
also used to correct the facts later.
"""

from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import Any, Self

from flask import request
from wtforms import BooleanField, Field, RadioField, SelectField
from wtforms.validators import Optional

from app.funding.applications.domain import grant_changes, states
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.error_messages import AnswersRefused
from app.funding.applications.domain.form import BUDGET, IN_SHORT, PURPOSES, Content
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.applications.forms import NumbersForm
from app.funding.applications.models import Application
from app.funding.casework.domain.registration import Destination, GivenPosition, GivenProposal, Registration, Routing
from app.funding.casework.services.received_files import Received
from app.funding.rulings.domain.ruling import GRANTING, REASONED
from app.funding.rulings.queries import find_applied_end
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http import forms
from app.kernel.http.forms import DateField, MoneyField, TextField, ValidationError, coerce_id

_YEARS_BACK, _YEARS_AHEAD = 2, 12
_YEARS_SHOWN = 2  # before the period is typed


class RegistrationForm(NumbersForm):
    """The arrival, a position that a group has taken, and the next step. Subclasses add the answers."""

    main_file = SelectField("Fil som är ansökan", coerce=coerce_id)
    other_files = forms.MultiCheckboxField(
        "Filer som hör till ansökan", coerce=coerce_id, description="Gruppen, styrelsen och sökanden kan läsa dem."
    )
    starts_on = DateField("Startdatum", "Fyll i insatsens startdatum.")
    ends_on = DateField("Slutdatum", "Fyll i insatsens slutdatum.")
    received_on = DateField("Ankomstdatum", "Fyll i vilken dag handlingen kom in.")
    call_id = SelectField("Utlysning", coerce=coerce_id, default=0)
    late_reason = TextField("Skäl att ta emot den efter sista dagen")
    provision = TextField("Sekretessbestämmelse", description="Fyller du i en bestämmelse markeras hela ärendet.")
    sends_receipt = BooleanField("Skicka kvitto till sökanden med e-post")
    replaces_file = BooleanField("Filen ersätter den som är ansökan", description="Den tidigare finns kvar i diariet.")
    # Asked when an amount or the file is corrected after a group has met: which did the group go by?
    group_saw = SelectField(
        "Gruppen utgick från",
        choices={"": "Välj", "right": "Det som är rätt", "wrong": "Det som var felregistrerat"},
        default="",
    )
    version = forms.VersionField()  # the number of the submission that is amended

    # The position that a preparatory group has already taken, if any.
    stance = SelectField(
        "Gruppens ställningstagande",
        choices={"": "Inget ännu"} | {str(key): word for key, word in states.STANCE_WORDS.items()},
        default="",
    )
    position_body_id = SelectField("Grupp som har tagit ställning", coerce=coerce_id)
    taken_on = DateField("Mötesdatum")
    ore = MoneyField("Tillstyrkt belopp")
    text = forms.ProseField("Gruppens skäl", description="Behövs om gruppen inte tillstyrker hela ansökan.")

    # The next step: a preparatory group, or a meeting of the board.
    body_id = SelectField("Grupp", coerce=coerce_id)
    meets_on = DateField("Gruppens möte", looks_ahead=True)
    meeting_only = BooleanField("Gruppen tar ställning på sitt möte, utan skriftliga yttranden")
    meeting_id = SelectField("Sammanträde", coerce=coerce_id)
    writes_proposal = BooleanField("Skriv ett annat förslag på nästa sida")
    proposal = RadioField(
        "Förslag till beslut",
        choices={
            str(DecisionKind.GRANT): "Bevilja hela det sökta beloppet",
            str(DecisionKind.GRANT_IN_PART): "Bevilja delvis",
            str(DecisionKind.REJECT): "Avslå",
            "": "Annat förslag, som skrivs på nästa sida. Det skrivna står då kvar tills du tar bort det",
        },
        validators=[Optional()],
    )
    conditions = TextField("Villkor", limit=4000, description="Står i beslutet och i överenskommelsen.")
    reasons = TextField(
        "Skäl", limit=4000, description="Behövs vid avslag. Står i att-satsen och i beslutsmeddelandet."
    )

    clause_positions = forms.MultiCheckboxField("Att-satser som gäller insatsen", coerce=int)  # of a signed §

    # A form with a long text must either keep the text that it replaces, or give the reason why it does not.
    keeps_no_wordings = "every version of the facts is kept as a submission"
    choice_field = "proposal"
    used_with = MappingProxyType({"conditions": GRANTING, "reasons": REASONED})
    years: range  # those that have fields for amounts
    extends_id: int | None = None  # the granted application that this one would change
    stored: Content = MappingProxyType({})  # the answers that are amended

    def offer(
        self, received: Received, *, calls: Mapping[int, str], groups: Mapping[int, str], meetings: Mapping[int, str]
    ) -> None:
        """Set the choices of the lists. If there are several files or groups, none is preselected."""
        # ``received.files`` are the documents, followed by the e-mail's own text. That can only be the main file.
        names = {number: file.filename for number, file in enumerate(received.files, start=1)} or {1: "Ingen fil"}
        _set_choices(self.main_file, {0: "Välj fil", **names} if len(received.documents) > 1 else names)
        self.other_files.choices = list(names.items())[: len(received.documents)]
        _set_choices(self.call_id, {0: "Ingen utlysning", **calls})
        _set_choices(self.meeting_id, {**meetings, 0: "Ett senare sammanträde"})
        for field in (self.body_id, self.position_body_id):
            _set_choices(field, groups if len(groups) == 1 else {0: "Välj grupp", **groups})
        if not self.is_submitted():
            self.received_on.data = received.arrived_on
            self.other_files.data = list(names)[: len(received.documents)]

    @property
    def destination(self) -> Destination:
        return next((each for each in Destination if each == request.form.get("do")), Destination.NONE)

    def validate_main_file(self, field: Field) -> None:
        if not field.data:
            raise ValidationError("Välj vilken fil som är ansökan.")

    def validate_ends_on(self, field: Field) -> None:
        if field.data and field.data.year > self.years[-1]:
            raise ValidationError(
                f"Belopp kan anges till och med {self.years[-1]}. Ange ett slutdatum senast det året."
            )

    def validate_body_id(self, field: Field) -> None:
        if self.destination is Destination.GROUP and not field.data:
            raise ValidationError("Välj vilken grupp som ska bereda ansökan.")

    def validate_position_body_id(self, field: Field) -> None:
        if self.stance.data and not field.data:
            raise ValidationError("Välj vilken grupp som har tagit ställning.")

    def validate_stance(self, field: Field) -> None:
        if not field.data and (self.taken_on.data or self.text.data):
            raise ValidationError("Välj gruppens ställningstagande, eller ta bort mötesdatum och skäl.")

    def validate_taken_on(self, field: Field) -> None:
        if field.data and field.data > clock.today():
            raise ValidationError("Mötet har inte varit ännu. Ange den dag då gruppen tog ställning.")

    def add_domain_error(self, error: DomainError) -> None:
        """Show each refused answer at its field. ``_refused`` makes the page ask about a suspected personnummer."""
        if not isinstance(error, AnswersRefused):
            if error.field == "kind" and self.proposal.data:  # the ruling's kind, and not the application's
                error.field = "proposal"
            super().add_domain_error(error)
            return
        for fault in error.faults:
            self._refused = self._refused or fault.code.endswith(".personal_number")
            # A fault's path is (page, answer). Each field is named after its answer, except the organisation's name.
            name = "organisation" if fault.path == ("organisation", "name") else fault.path[1]
            if name in self:
                self[name].errors = [*self[name].errors, fault.text]
            else:
                self.general_errors.append(fault.text)

    def list_amount_fields(self, year: int) -> list[Field]:
        return [field for field in self if field.name.startswith(f"ore_{year}")]

    @property
    def shown_years(self) -> Collection[int]:
        """The period's years, and any other that has an amount. A script updates this while the user types."""
        first = (self.starts_on.data or clock.today()).year
        last = self.ends_on.data.year if self.ends_on.data else first + _YEARS_SHOWN - 1
        filled = {year for year in self.years for field in self.list_amount_fields(year) if field.data or field.errors}
        return {*range(first, last + 1), *filled}

    def to_answers(self) -> Content:
        raise NotImplementedError

    def to_registration(self) -> Registration:
        return Registration(
            answers=self.to_answers(),
            received_on=db.require(self.received_on.data),
            file_numbers=(self.main_file.data, *(self.other_files.data or ())),
            extends_id=self.extends_id,
            call_id=self.call_id.data or None,
            late_reason=self.late_reason.data or "",
            provision=self.provision.data or "",
            what_number=self.what_number.data or "",  # explains a number that only looks like a personnummer
            sends_receipt=self.sends_receipt.data,
            replaces_file=self.replaces_file.data,
            is_known_to_groups={"right": True, "wrong": False}.get(self.group_saw.data),
        )

    def to_routing(self) -> Routing:
        position = None
        if self.stance.data:
            position = GivenPosition(
                self.position_body_id.data,
                self.taken_on.data,
                Stance(self.stance.data),
                self.ore.data,
                self.text.data or "",
            )
        proposal = None
        if self.proposal.data:
            years = {year: ore for year in self.years if (ore := self[f"proposed_{year}"].data)}
            conditions = (self.conditions.data,) if self.conditions.data else ()
            proposal = GivenProposal(DecisionKind(self.proposal.data), years, self.reasons.data or "", conditions)
        meeting_id = self.meeting_id.data or None
        return self.to_dataclass(
            Routing, destination=self.destination, position=position, proposal=proposal, meeting_id=meeting_id
        )


def _build_proposal_fields(years: range) -> dict[str, Any]:
    return {f"proposed_{year}": MoneyField(f"Föreslaget belopp {year}") for year in years}


def _set_choices(field: SelectField, labels: Mapping[int, str]) -> None:
    """Set a list's choices, and select the first unless a value was submitted."""
    field.choices = list(labels.items())
    if not field.raw_data:
        field.data = next(iter(labels))


class NewApplicationForm(RegistrationForm):
    """The facts that lists, the decision and the agreement need."""

    organisation = TextField("Sökande", "Fyll i vilken organisation som söker.")
    organisation_number = TextField("Organisationsnummer")
    contact_name = TextField("Kontaktperson")
    contact_email = forms.EmailField("E-postadress")
    signatory = TextField("Behörig firmatecknare", description="Namn och titel på den som undertecknar.")
    name = TextField("Insatsens namn", "Fyll i insatsens namn.")
    in_short = TextField(IN_SHORT.label, limit=IN_SHORT.limit)
    kind = SelectField(
        "Ansökan gäller",
        choices={str(kind): word for kind, word in states.KIND_WORDS.items() if kind not in states.INHERITING},
        default="new",
    )
    direction = forms.EnumRadioField("Inriktning", states.DIRECTION_WORDS, "Välj insatsens inriktning.")
    # Not asked for, since the file states the purpose. It is shown only so that a stored value can be corrected.
    purposes = forms.MultiCheckboxField("Syfte enligt 7 § lagen om finansiell samordning", choices=PURPOSES)

    @classmethod
    def for_received(cls, received: Received) -> Self:
        sender = received.sender
        initial = {"contact_name": sender.plain_name, "contact_email": sender.email} if sender else {}
        return cls._build(initial, clock.today().year)

    @classmethod
    def for_application(cls, application: Application, answers: Content) -> Self:
        people = answers.get("contacts", {}).get("people") or ()
        first_by_role = {person.get("role"): person for person in reversed(people)}
        initial = {**answers.get("initiative", {}), **answers.get("purpose", {})}
        for name in ("organisation", "organisation_number", "starts_on", "direction"):
            initial[name] = getattr(application, name)
        initial["ends_on"] = find_applied_end(application)
        initial |= {f"contact_{name}": value for name, value in first_by_role.get("contact", {}).items()}
        initial["signatory"] = first_by_role.get("signatory", {}).get("name")
        initial |= {f"ore_{year}": ore for year, ore in read_budget(answers.get(BUDGET)).applied.items()}
        form = cls._build(initial, clock.local_date(application.created_at).year)
        form.stored = answers
        return form

    @classmethod
    def _build(cls, initial: Mapping[str, Any], this_year: int) -> Self:
        years = range(this_year - _YEARS_BACK, this_year + _YEARS_AHEAD + 1)
        fields = {f"ore_{year}": MoneyField(f"Sökt belopp {year}") for year in years}
        form = cls.with_fields(fields | _build_proposal_fields(years), data=initial)
        form.years = years
        return form

    def to_answers(self) -> Content:
        """Stored answers and people that the form has no fields for are kept."""
        typed = {
            "contact": {"name": self.contact_name.data, "email": self.contact_email.data},
            "signatory": {"name": self.signatory.data},
        }
        # The typed values update the first stored person of each role, or else add a person.
        stored_people = self.stored.get("contacts", {}).get("people") or ()
        people = [person | typed.pop(person.get("role"), {}) for person in stored_people]
        people += [{"role": role, **person} for role, person in typed.items()]
        people = [person for person in people if person.get("name") or person.get("email")]
        initiative = {
            name: str(self[name].data or "")
            for name in ("name", "in_short", "kind", "direction", "starts_on", "ends_on")
        }
        applied = {str(year): ore for year in self.years if (ore := self[f"ore_{year}"].data)}
        pages: Content = {
            "organisation": {"name": self.organisation.data, "organisation_number": self.organisation_number.data},
            "contacts": {"people": people},
            "initiative": initiative,
            "purpose": {"purposes": self.purposes.data},
            BUDGET: {"applied": applied},
        }
        return {key: {**self.stored.get(key, {}), **answers} for key, answers in pages.items()}


class NameForm(forms.Form):
    """The name of an application whose other answers are the applicant's own."""

    name = TextField("Insatsens namn", "Fyll i insatsens namn.", limit=200)


class ExtensionForm(RegistrationForm):
    """A running grant's period and amounts, to be changed into those that are applied for."""

    reason = TextField("Skäl för ändringen, i en mening")
    new_cost = TextField("Namn på ny kostnad", description="Bara om medel ska gå till något nytt.")

    change: grant_changes.Change

    @classmethod
    def for_grant(
        cls, application_id: int, grant: grant_changes.Grant, *, begun: bool, answers: Content | None = None
    ) -> Self:
        """Build the form with a field for each cost and year, filled from the grant or the ``answers`` to amend."""
        change = grant_changes.Change(grant_changes.Topic.TIME, grant, begun)
        # A grant that has begun keeps its start date. The page hides that field, so it is replaced by an optional one.
        fields: dict[str, Any] = {"starts_on": DateField("Startdatum")} if begun else {}
        for row, cost in enumerate([*grant.texts, "Ny kostnad"], start=1):
            for year in change.years:
                fields[grant_changes.get_amount_field_name(year, row)] = MoneyField(f"{cost}, {year}")
        initial = {
            "starts_on": grant.starts_on,
            "ends_on": grant.ends_on,
            **grant_changes.build_initial_amounts(change),
        }
        if answers:
            requested = grant_changes.compute_requested_grant(
                grant_changes.Change(grant_changes.Topic.MONEY, grant, begun), answers
            )
            initial = {**answers[grant_changes.CHANGE], **answers[grant_changes.AMOUNTS]}
            new_cost = initial.get(f"text_{len(change.rows) + 1}")
            initial |= {"starts_on": requested.starts_on, "ends_on": requested.ends_on, "new_cost": new_cost}
        form = cls.with_fields(fields | _build_proposal_fields(change.years), data=initial)
        form.years, form.change, form.extends_id = change.years, change, application_id
        return form

    def to_answers(self) -> Content:
        answers = {"reason": self.reason.data}
        if self.ends_on.data != self.change.before.ends_on:
            answers["ends_on"] = str(self.ends_on.data)
        if not self.change.begun and self.starts_on.data != self.change.before.starts_on:
            answers["starts_on"] = str(self.starts_on.data)
        amounts = {field.name: field.data for year in self.years for field in self.list_amount_fields(year)}
        amounts[f"text_{len(self.change.rows) + 1}"] = self.new_cost.data
        return {
            grant_changes.CHANGE: answers,
            grant_changes.AMOUNTS: {name: value for name, value in amounts.items() if value},
        }
