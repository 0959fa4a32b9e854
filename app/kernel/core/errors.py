"""Domain exceptions, and the registry of Swedish messages that users see for them."""

from collections.abc import Iterable, Mapping


class DomainError(Exception):
    """A business rule refused the operation.

    ``code`` is stable and is the key of a message in a package's ``SENTENCES``. ``field`` is the
    form field to show the message next to, if any. ``details`` fill the message's placeholders.
    """

    def __init__(self, code: str, *, field: str | None = None, **details: object) -> None:
        super().__init__(code)
        self.code = code
        self.field = field
        self.details = details


class LimitReached(DomainError):  # noqa: N818 -- an expected outcome, like NotFound
    """A rate limit was reached. Becomes a 429; docs/reference/limits.md lists the limits."""


class NotFound(Exception):  # noqa: N818 -- an expected outcome, not a failure
    """The resource does not exist, or this user may not see it. Becomes a 404.

    The message, if any, tells a user who used to have access why it is gone and whom to ask.
    """


WHOLE_VALUE_LABEL = "Uppgifter som sparas tillsammans"  # heads both versions of amounts and rows


class EditConflict(DomainError):  # noqa: N818 -- an expected outcome, like NotFound
    """Another user saved first. Carries both versions of the text, so that neither is lost.

    ``fields`` holds (form field name, Swedish label, mine, theirs); an entry without a field name
    is read-only. ``version`` is the version that the other user saved.
    """

    def __init__(
        self,
        fields: Iterable[tuple[str, str, str, str]],
        *,
        version: int,
        other_person: str = "",
        other_time: object = None,
    ) -> None:
        super().__init__("edit.conflict")
        self.fields = tuple(fields)
        self.version: int | str = version  # a form may replace it with its own version token
        # The version token to submit to keep their texts and save the rest of my changes.
        self.keep_theirs_version = ""
        self.other_person = other_person
        self.other_time = other_time


_sentences: dict[str, str] = {
    "edit.conflict": "Någon annan har sparat en ändring. Jämför texterna och välj vad som ska gälla.",
    "limit.reached": "{what} Försök igen {when}, eller kontakta förbundets kansli.",
    "transition.not_allowed": ("Det går inte med nuvarande status. Ladda om sidan för att se aktuella uppgifter."),
    "transition.blocked": "Åtgärden kan inte utföras ännu: {reasons}",
}


def register_messages(messages: Mapping[str, str]) -> None:
    """Register a package's messages. Raises ValueError if a code already has a different one."""
    for code, message in messages.items():
        if _sentences.get(code, message) != message:
            raise ValueError(f"two sentences for {code}")
        _sentences[code] = message


def known_codes() -> frozenset[str]:
    return frozenset(_sentences)


def format_error(error: DomainError) -> str:
    """The Swedish message for the error. ``reasons`` are codes too, and are looked up in turn."""
    details = dict(error.details)
    if isinstance(details.get("reasons"), (list, tuple)):
        details["reasons"] = " ".join(format_reasons(error))
    return _sentences[error.code].format_map(details)


def format_reasons(error: DomainError) -> list[str]:
    """One Swedish message per reason, for pages that list them."""
    reasons = error.details.get("reasons")
    if isinstance(reasons, (list, tuple)):
        return [_sentences.get(str(reason), str(reason)) for reason in reasons]
    return [format_error(error)]
