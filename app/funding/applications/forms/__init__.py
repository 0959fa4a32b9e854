"""Forms of applications; here, those that others build on."""

from collections.abc import Callable
from typing import Any, Concatenate, ParamSpec, TypeVar

from sqlalchemy.orm import Session

from app.funding.applications.domain import WriterPart
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import Colleague, explain
from app.kernel.core.errors import DomainError
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import EmailField, Form, TextField

P = ParamSpec("P")


T = TypeVar("T")


class NamedForm(Form):
    """Somebody by name and e-mail address."""

    given_name = TextField("Förnamn", "Fyll i förnamnet.", limit=100)
    family_name = TextField("Efternamn", "Fyll i efternamnet.", limit=100)
    email = EmailField("E-postadress", "Fyll i e-postadressen.", limit=200)

    @property
    def who(self) -> tuple[str, str, str]:
        """Return what was typed."""
        return self.given_name.data or "", self.family_name.data or "", self.email.data or ""

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return the person as a ``colleague``."""
        part = WriterPart(self["part"].data) if "part" in self else WriterPart.SUBMIT
        return {"colleague": Colleague(*self.who, part)}

    @property
    def mailed(self) -> str:
        """Return what is said once the person has been mailed."""
        return f"{self.given_name.data} {self.family_name.data} får ett e-postmeddelande nu."


_TECHNICAL = ("csrf_token", "version", "what_number")


class NumbersForm(Form):
    """A form that asks what a number is when its text has been refused for it.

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
        """Say whether the page has to ask."""
        return self._refused or bool(self.what_number.data)

    def add_domain_error(self, error: DomainError) -> None:
        """Put the error's sentences on the form, and remember what to ask."""
        self._refused = self._refused or error.code.endswith(".personal_number")
        super().add_domain_error(error)

    def explaining(
        self, place: str, act: Callable[Concatenate[Session, P], T]
    ) -> Callable[Concatenate[Session, P], T]:
        """Return the act with what was answered kept before it, in the same transaction."""

        def explained(session: Session, /, *args: P.args, **given: P.kwargs) -> T:
            reason = self.what_number.data or ""
            explain(
                session,
                actor=require_actor(),
                place=place,
                where=self.where,
                texts=self.texts(),
                reason=reason,
            )
            return act(session, *args, **given)

        return explained

    def saves(self, act: Callable[..., T], application: Application, /, **more: Any) -> T | None:
        """Return what a service makes of a text about an application, once it is sent and right."""
        if not self.validate_on_submit():
            return None
        explained = self.explaining(get_screening_place(application), act)
        return self.run_for_result(
            explained,
            actor=require_actor(),
            application_id=application.id,
            **self.service_kwargs | more,
        )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return what is filled in by name, without the answer about a number."""
        return {
            name: value for name, value in super().service_kwargs.items() if name != "what_number"
        }

    def texts(self) -> dict[str, Any]:
        """Return what may hold a number."""
        return {name: value for name, value in self.data.items() if name not in _TECHNICAL}
