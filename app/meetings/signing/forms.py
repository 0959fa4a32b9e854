"""Forms that sign frozen minutes, register what was signed on paper, and unlock."""

from typing import TYPE_CHECKING, Any, Self

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, HiddenField
from wtforms.validators import InputRequired

from app.kernel.http.forms import (
    DateField,
    Form,
    LongTextField,
    MultiCheckboxField,
    ReauthForm,
    RequiredPasswordField,
    TextField,
)

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion


class UnlockForm(Form):
    """Open frozen minutes again."""

    reason = LongTextField(
        "Varför behöver protokollet låsas upp?",
        "Skriv varför protokollet låses upp. Skälet sparas i historiken.",
        plain="reason",
        limit=1000,
    )


class ApproveForm(ReauthForm):
    """Signs in Klubba the exact document that the page shows, after re-authentication."""

    sha256 = HiddenField()


class FirstApproveForm(Form):
    """Sign in the tool for the first time, and add an authenticator app with the same code."""

    sha256 = HiddenField()
    password = RequiredPasswordField("Ditt lösenord", "Fyll i ditt lösenord.")
    code = TextField(
        "Kod från autentiseringsappen",
        "Skriv de sex siffror som autentiseringsappen visar.",
        limit=20,
        description="Sex siffror. De byts varje halv minut.",
    )

    def __init__(self, *args: Any, has_fresh_login: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if has_fresh_login:
            del self.password


class _FileForm(Form):
    """A form whose ``file`` the services take as a name and bytes."""

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values, with the file's name and bytes, as keyword arguments."""
        kwargs = self.service_kwargs_except("checked")
        file = kwargs.pop("file", None)
        return kwargs | ({"filename": file.filename, "content": file.read()} if file else {})


class PaperForm(_FileForm):
    """Register what one or several have signed on paper."""

    sha256 = HiddenField()
    person_ids = MultiCheckboxField(
        "Vilka har undertecknat?",
        [InputRequired("Välj minst en person som har undertecknat.")],
        coerce=int,
        description="Välj flera om deras underskrifter finns på samma skannade sidor.",
    )
    attested_on = DateField("Datum på underskriften", "Ange den dag då sidan undertecknades.")
    file = FileField(
        "Skannad undertecknad sida",
        [FileRequired("Välj den skannade sidan.")],
        description="PDF eller bild. Originalet förvaras hos förbundet.",
    )

    checked = BooleanField(
        "Jag har kontrollerat att filen visar rätt underskrifter",
        description="Behövs när ingen annan underskrift väntas. Då blir det slutligt och kan inte "
        "låsas upp, och anslaget skickas ut samma dag.",
    )

    def choose_from(self, version: MinutesVersion) -> Self:
        """Set the choices to the signers who have not signed yet."""
        self.person_ids.choices = {str(signer.person_id): signer.name for signer in version.waiting}
        return self

    def choose_everybody(self, version: MinutesVersion) -> None:
        """Select all remaining signers and tick the check; the page says that it is final."""
        self.person_ids.data = [signer.person_id for signer in version.waiting]
        self.person_ids.raw_data = [str(signer.person_id) for signer in version.waiting]
        self.checked.data = True


class SignedForm(_FileForm):
    """The PDF that came back from a signing service."""

    file = FileField(
        "Den undertecknade PDF:en",
        [FileRequired("Välj den undertecknade PDF:en.")],
        description="Så som ni fick den från tjänsten, med de sidor som den har lagt till.",
    )


class AcceptForm(PaperForm):
    """Whose signatures a signed PDF shows, after somebody has read it."""

    file = None
    attested_on = DateField("Datum", "Ange den dag då den sista undertecknade.")
    checked = BooleanField(
        "Jag har läst det som är tillagt, och det visar att de har undertecknat",
        [InputRequired("Läs filen och kryssa i rutan.")],
        description="När ingen annan underskrift väntas blir det slutligt och kan inte låsas upp, "
        "och anslaget skickas ut samma dag.",
    )


class ReplaceForm(_FileForm):
    """Another scan instead of a wrong one."""

    file = FileField(
        "Rätt skannad sida",
        [FileRequired("Välj den skannade sidan.")],
        description="PDF eller bild. Den förra filen finns kvar här.",
    )
    reason = LongTextField("Varför byts filen?", "Skriv varför filen byts.", plain="reason", limit=1000)
