"""Forms of a request for a public record."""

from types import MappingProxyType

from wtforms import RadioField, SearchField, SelectField
from wtforms.validators import InputRequired, Optional

from app.association.register.domain.records import PROVISION_HELP
from app.kernel.core import clock
from app.kernel.http.forms import (
    ApprovalReasonField,
    DateField,
    EmailField,
    EnumRadioField,
    Form,
    LongTextField,
    MultiCheckboxField,
    TextField,
    UploadsField,
    coerce_id,
)
from app.kernel.text import cleaning
from app.records.record_requests import domain
from app.records.record_requests.domain import Upload

NEW_DELEGATION = "new"
_TEXT_LIMIT = 4000
_PROVISION_HELP = (
    f"{PROVISION_HELP} För det som inte finns eller inte är allmän handling: 2 kap. 4 § tryckfrihetsförordningen."
)


def read_uploads(field: UploadsField) -> list[Upload]:
    return [Upload(file.filename, file.read()) for file in field.data or () if file.filename]


class RequestForm(Form):
    prevent_double_submit = True
    subject = LongTextField("Vad begärs?", "Skriv vad som begärs.", plain="statement", limit=_TEXT_LIMIT)
    received_on = DateField("Inkom", "Fyll i när begäran kom in.", default=clock.today)
    name = TextField("Namn", description="Bara om personen själv har uppgett det.")
    email = EmailField("E-postadress")
    reply_note = TextField("Annat sätt att svara", description="Till exempel en postadress, eller ”hämtar själv”.")
    file = UploadsField("Begäran som fil", [Optional()])


class SearchForm(Form):
    text = SearchField("Sök på ord eller nummer", filters=[cleaning.clean_query])


class RecordsForm(Form):
    record_ids = MultiCheckboxField("Träffar i diariet", coerce=coerce_id, validate_choice=False)


class _DeliveryForm(Form):
    prevent_double_submit = True
    delivery = EnumRadioField("Hur lämnas det?", domain.DELIVERY_LABELS, "Välj hur det lämnas.")
    email = EmailField("E-postadress")


class AnswerForm(_DeliveryForm):
    choice_field = "outcome"
    used_with = MappingProxyType({"provision": {outcome for outcome in domain.Outcome if outcome.withholds}})
    outcome = EnumRadioField("Svar", domain.ANSWER_LABELS, "Välj ett svar.")
    record_ids = MultiCheckboxField("Handlingar som lämnas ut i sin helhet", coerce=coerce_id)
    file = UploadsField(
        "Andra filer att lämna ut",
        [Optional()],
        description="Dina egna maskade kopior, eller handlingar som inte finns i diariet.",
    )
    provision = TextField("Bestämmelse", description=f"Behövs när allt inte lämnas ut. {_PROVISION_HELP}")
    message = LongTextField("Meddelande", plain="message", limit=_TEXT_LIMIT)
    release_reason = ApprovalReasonField()


class DecisionForm(_DeliveryForm):
    decision_key = RadioField("Beslut", [InputRequired("Välj ett beslut.")])
    decided_on = DateField("Beslutsdatum", "Fyll i beslutsdatum.", default=clock.today)
    decided_by_id = SelectField("Beslutsfattare", coerce=coerce_id)
    ground = TextField("Stöd för beslutet", description="Till exempel Delegationsordningen 2.4.")
    provision = TextField("Bestämmelse", "Ange bestämmelsen.", description=_PROVISION_HELP)
    reasons = LongTextField(
        "Skäl",
        "Skriv skälen för beslutet.",
        plain="reason",
        limit=_TEXT_LIMIT,
        description="Förklara varför bestämmelsen gäller här, utan att röja det som är hemligt.",
    )
    court = SelectField(
        "Domstol",
        [InputRequired("Välj kammarrätt.")],
        choices={"": "Välj kammarrätt"} | {court: court for court in domain.COURTS},
        description="Den kammarrätt som förbundets säte hör till.",
    )


class AppealForm(Form):
    received_on = DateField("Inkom", "Fyll i när överklagandet kom in.", default=clock.today)
    file = UploadsField("Överklagandet som fil", [Optional()])
