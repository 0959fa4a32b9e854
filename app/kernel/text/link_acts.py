"""The log's sentence about what somebody did through a personal link, without logging in. Pure.

The system is the actor of such an entry, and the log keeps how it knew. A list of events says only who did what.
"""

_OPENING, _ENDING = "registrerade att ", " via sin personliga länk"


def format_sentence(name: str, act: str) -> str:
    """Return the sentence that is stored."""
    return f"{_OPENING}{name} {act}{_ENDING}"


def shorten(actor_name: str, sentence: str) -> tuple[str, str]:
    """Return the actor and sentence to show. An act through a link names its own actor."""
    if sentence.startswith(_OPENING) and sentence.endswith(_ENDING):
        return "", sentence.removeprefix(_OPENING).removesuffix(_ENDING)
    return actor_name, sentence
