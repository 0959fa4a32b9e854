"""Base forms that the other application forms build on."""

from collections.abc import Callable
from typing import Any, Concatenate

from sqlalchemy.orm import Session

from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import Colleague, approve_false_positives
from app.kernel.core.errors import DomainError
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import EmailField, Form, TextField


class NamedForm(Form):
    """A person's name and e-mail address."""

    given_name = TextField("Förnamn", "Fyll i förnamnet.", limit=100)
    family_name = TextField("Efternamn", "Fyll i efternamnet.", limit=100)
    email = EmailField("E-postadress", "Fyll i e-postadressen.", limit=200)

    @property
    def who(self) -> tuple[str, str, str]:
        """The given name, family name and e-mail address."""
        return self.given_name.data or "", self.family_name.data or "", self.email.data or ""

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return the person as a ``colleague``."""
        part = WriterPart(self["part"].data) if "part" in self else WriterPart.SUBMIT
        return {"colleague": Colleague(*self.who, part)}

    @property
    def mailed(self) -> str:
        """The flash message to show once the person has been e-mailed."""
        return f"{self.given_name.data} {self.family_name.data} får ett e-postmeddelande nu."


_TECHNICAL = ("csrf_token", "version", "what_number")


class NumbersForm(Form):
    """A form that asks for an explanation when its text seems to contain a personnummer.

    ``form_for`` shows the question inside the form.
    """

    where = "texten"
    """What the form writes, as the log names it."""

    what_number = TextField(
        "Är numret något annat än ett personnummer? Skriv vad det är",
        limit=200,
        description="Till exempel: vårt diarienummer. Det står i loggen. Lämna annars tomt och ta "
        "bort numret ur texten.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.what_number.flags.optional = False
        self._refused = False

    @property
    def asks_what_number(self) -> bool:
        """Whether the page must show the question about the number."""
        return self._refused or bool(self.what_number.data)

    def add_domain_error(self, error: DomainError) -> None:
        """Add the error to the form, and note if it concerns a personnummer."""
        self._refused = self._refused or error.code.endswith(".personal_number")
        super().add_domain_error(error)

    def with_number_explanation[**P, T](
        self, place: str, service: Callable[Concatenate[Session, P], T]
    ) -> Callable[Concatenate[Session, P], T]:
        """Wrap a service so that the number's explanation is saved first, in its transaction."""

        def run_with_explanation(session: Session, /, *args: P.args, **kwargs: P.kwargs) -> T:
            reason = self.what_number.data or ""
            approve_false_positives(
                session, actor=require_actor(), place=place, where=self.where, texts=self.texts(), reason=reason
            )
            return service(session, *args, **kwargs)

        return run_with_explanation

    def save_on_submit[T](
        self, service: Callable[..., T], application: Application, /, **extra_kwargs: Any
    ) -> T | None:
        """On a valid submit, run the service for the application and return its result."""
        if not self.validate_on_submit():
            return None
        wrapped_service = self.with_number_explanation(get_screening_place(application), service)
        return self.run_for_result(
            wrapped_service, actor=require_actor(), application_id=application.id, **self.service_kwargs | extra_kwargs
        )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The field values by name, without the explanation of the number."""
        return {name: value for name, value in super().service_kwargs.items() if name != "what_number"}

    def texts(self) -> dict[str, Any]:
        """Return the field values that may contain a personnummer."""
        return {name: value for name, value in self.data.items() if name not in _TECHNICAL}
