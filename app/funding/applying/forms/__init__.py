"""Forms of the applicant's side: beginning, colleagues, attachments, sending, changes."""

from collections.abc import Iterable, Mapping
from pathlib import PurePath
from typing import Any, Self

from flask_wtf.file import FileField
from wtforms import BooleanField, RadioField, SelectField
from wtforms.validators import InputRequired

from app.documents.files.domain import ACCEPT, ALLOWED_TYPES_TEXT
from app.funding.applications.domain import call_form
from app.funding.applications.domain.access import PART_WORDS, WriterPart
from app.funding.applications.domain.grant_changes import TOPIC_WORDS, Topic
from app.funding.applications.domain.opinions import CHANNEL_WORDS, Channel
from app.funding.applications.domain.states import INHERITING, KIND_WORDS
from app.funding.applications.forms import NamedForm, NumbersForm
from app.funding.applications.models import Call
from app.funding.applying.services.submissions import WithdrawalReport
from app.kernel.database import db
from app.kernel.http import forms
from app.kernel.http.forms import (
    DateField,
    Form,
    LongTextField,
    TextField,
    UploadsField,
    ValidationError,
    VersionForm,
    coerce_id,
)

_NO_CALL = "0"


class StartForm(Form):
    """What is applied for, and in which call."""

    kind = RadioField("Ansökan gäller", [InputRequired("Välj vad ansökan gäller.")])
    call_id = SelectField("Utlysning", coerce=coerce_id)

    @classmethod
    def with_choices(
        cls, calls: Iterable[Call], *, inherits: bool, without_call: bool, chosen_call_id: int = 0
    ) -> Self:
        """Build the form with its kinds and calls; an extension or change needs no call."""
        form = cls(data={"call_id": chosen_call_id})
        form.kind.choices = {str(kind): label for kind, label in KIND_WORDS.items() if (kind in INHERITING) is inherits}
        no_call_choice = {_NO_CALL: "Ingen utlysning"} if without_call else {}
        form.call_id.choices = no_call_choice | {str(call.id): call.title for call in calls}
        return form


class ColleagueForm(NamedForm):
    """A colleague and what she or he may do."""

    part = RadioField(
        "Uppgift",
        [InputRequired("Välj vad kollegan ska kunna göra.")],
        choices={str(part): words for part, words in PART_WORDS.items()},
        default=str(WriterPart.WRITE),
        description=("Om ansökan beviljas kan alla som skriver också skicka in rapporter och rekvisitioner."),
    )


class OwnNameForm(Form):
    """The name of somebody who accepts an invitation and has no login."""

    given_name = TextField("Förnamn", "Fyll i ditt förnamn.", limit=100)
    family_name = TextField("Efternamn", "Fyll i ditt efternamn.", limit=100)


class PartForm(Form):
    """What one colleague may do."""

    part = SelectField("Uppgift", choices={str(part): words for part, words in PART_WORDS.items()})


class SubmitForm(VersionForm):
    """The final confirmation before an application is submitted."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    confirmed = BooleanField("Jag har läst igenom ansökan och får skicka in den för organisationen")
    unchanged = BooleanField("Skicka in ansökan fast ingenting är ändrat")

    @classmethod
    def for_version(cls, version: int, *, changes_nothing: bool) -> Self:
        """Build the form for a draft version, with an extra checkbox if it changes nothing."""
        form = cls(version=version)
        if not changes_nothing:
            del form.unchanged
        return form

    def validate_unchanged(self, field: BooleanField) -> None:
        """Require confirmation to submit an application that changes nothing."""
        if not field.data:
            raise ValidationError(
                "Ansökan är identisk med den som redan är beviljad. Ändra det som ska bli "
                "annorlunda, eller kryssa i rutan."
            )

    def validate_confirmed(self, field: BooleanField) -> None:
        """Require the confirmation checkbox."""
        if not field.data:
            raise ValidationError("Kryssa i rutan när du har läst igenom ansökan.")


class PaperForm(SubmitForm):
    """The submit form for an application that came on paper or by e-mail."""

    received_on = DateField("Kom in", "Fyll i vilken dag ansökan kom in.")
    scan = FileField("Inkommen ansökan", description=f"Den inskannade filen: {ALLOWED_TYPES_TEXT}.")
    late_reason = LongTextField(
        "Skäl att ta emot den efter sista dagen",
        plain="reason",
        limit=2000,
        description="Fyll bara i om ansökan kom in för sent.",
    )
    confirmed = BooleanField("Svaren är registrerade så som de står i ansökan")


class WithdrawForm(Form):
    """The reason for withdrawing an application."""

    reason = LongTextField("Skäl", plain="reason", limit=2000)


class ReportedWithdrawalForm(WithdrawForm):
    """A withdrawal that reached the office outside Klubba."""

    received_via = RadioField(
        "Inlämningssätt",
        [InputRequired("Välj hur återtagandet kom in.")],
        choices={str(channel): words.capitalize() for channel, words in CHANNEL_WORDS.items()},
    )
    received_on = DateField("Kom in", "Fyll i vilken dag återtagandet kom in.")

    @property
    def service_kwargs(self) -> dict[str, Any]:
        report = WithdrawalReport(Channel(self.received_via.data), db.require(self.received_on.data))
        return {"reason": self.reason.data or "", "reported": report}


class SectionCommentForm(NumbersForm):
    """A comment to the other writers; it is never submitted with the application."""

    where = "kommentaren"

    text = LongTextField(
        "Ny kommentar",
        "Skriv en kommentar innan du sparar.",
        plain="message",
        id="remark",
        limit=2_000,
        description="Läses bara av er som skriver ansökan.",
    )


class AttachmentForm(NumbersForm):
    """Files to attach; a title shared by several files is prefixed to each file's name."""

    where = "bilagans namn"

    file = UploadsField(
        "Filer",
        [InputRequired("Välj minst en fil.")],
        description=f"{ALLOWED_TYPES_TEXT}. Högst 25 MB åt gången.",
        render_kw={"accept": ACCEPT, "multiple": True},
    )
    wanted = SelectField("Typ av bilaga")
    title = TextField(
        "Titel",
        limit=200,
        description="Beskriv filen. Lämnas den tom används filens namn, och väljer du flera står titeln före namnen.",
    )

    @classmethod
    def for_requested(cls, attachments: Iterable[call_form.CustomQuestion]) -> Self:
        """Build the form, with a choice among the requested attachments if there are any."""
        form = cls()
        names = [attachment.label for attachment in attachments]
        if names:
            form.wanted.choices = {name: name for name in names} | {"": "Något annat"}
        else:
            del form.wanted
        return form

    def build_title(self, filename: str) -> str:
        """Return the title for one uploaded file; empty when its file name will do."""
        if "wanted" in self and self.wanted.data:
            return str(self.wanted.data)
        title = self.title.data or ""
        is_shared = title and len(self.file.data) > 1
        return f"{title}, {PurePath(filename).stem.replace('_', ' ')}" if is_shared else title

    def texts(self) -> dict[str, Any]:
        """Return the title and the file names, which are screened for personnummer."""
        names = [upload.filename for upload in self.file.data or ()]
        return {"title": self.title.data, "file": names}


_MAX_TEXT_LENGTH = 4000


WHOLE_FORM = "whole"


class TopicForm(forms.Form):
    """What shall change in an initiative."""

    topic = RadioField("Vad gäller ansökan?", [InputRequired("Välj vad ansökan gäller.")])

    @classmethod
    def with_choices(cls, *, begun: bool, on_paper: bool = False) -> TopicForm:
        """Build the form; an initiative that has ``begun`` can end early but not be cancelled."""
        form = cls()
        topics = {str(topic): label for topic, label in TOPIC_WORDS.items() if not begun or topic != Topic.CANCEL}
        topics[WHOLE_FORM] = "Nytt innehåll, som andra mål eller en annan målgrupp"
        if on_paper and not form.is_submitted():  # the office registers these from the file
            del topics[Topic.TIME], topics[Topic.MONEY]
        form.topic.choices = topics
        return form


class DeclineForm(NumbersForm):
    """The applicant's reason for declining a grant."""

    where = "avståendet"

    reason = forms.ProseField("Skäl", "Skriv skälet till avståendet.", limit=_MAX_TEXT_LENGTH)


class ContactForm(NamedForm):
    """The new contact for an application, and whom they replace."""

    leaving = SelectField(
        "Ersätter",
        [InputRequired("Välj vem som ersätts.")],
        coerce=lambda value: None if value in {"", None} else int(value),
    )
    without_login = BooleanField(
        "Bjud inte in till något konto", description="Kontakten får handlingarna med e-post, men kan inte logga in."
    )

    @classmethod
    def with_choices(cls, name_by_id: Mapping[int, str], **initial: Any) -> Self:
        """Build the form with the people who can be replaced."""
        form = cls(data=initial)
        unanswered = [("", "Välj")] if name_by_id else []
        form.leaving.choices = [*unanswered, *name_by_id.items(), (0, "Ingen, alla är kvar")]
        return form
