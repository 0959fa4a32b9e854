"""Word the audit log entry for an action that a person took through a personal link, without logging in. Pure.

The entry's actor is the system, and it reads "registrerade att NAME ACTION via sin personliga länk". A list of events
shows only "NAME ACTION".
"""

_OPENING, _ENDING = "registrerade att ", " via sin personliga länk"


def format_sentence(name: str, act: str) -> str:
    """Return the sentence that is stored."""
    return f"{_OPENING}{name} {act}{_ENDING}"


def shorten(actor_name: str, sentence: str) -> tuple[str, str]:
    """Return an entry's actor and sentence for a list of events. An action through a link gives ("", "NAME ACTION")."""
    if sentence.startswith(_OPENING) and sentence.endswith(_ENDING):
        return "", sentence.removeprefix(_OPENING).removesuffix(_ENDING)
    return actor_name, sentence
