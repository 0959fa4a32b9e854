"""Explain a failed installation check to the office, in plain Swedish: what stops working, rather than why. Pure."""

from typing import NamedTuple


class MailFault(NamedTuple):
    """Why e-mail does not work, and what follows from it."""

    heading: str
    effect: str


NO_MAIL_SERVER = MailFault("Ingen e-postserver är inställd", "Kallelser och annan e-post når ingen.")
NO_PUBLIC_ADDRESS = MailFault(
    "Klubba har ingen publik adress",
    "Mottagarna kan inte öppna länkarna i e-posten, och allmänheten når inte anslagstavlan.",
)

_NO_MAIL = "E-post från Klubba kommer inte fram just nu."
_OUT_OF_REACH = "Andra kan ha svårt att nå Klubba. Ett anslag som allmänheten inte når startar ingen överklagandetid."
# By the check's name and its severity. These replace the check's own sentence, which is written for an operator.
EFFECTS = {
    ("Adress", "varning"): _OUT_OF_REACH,
    ("Adress", "stopp"): _OUT_OF_REACH,
    ("E-post", "varning"): _NO_MAIL,
    ("E-post", "stopp"): _NO_MAIL,
    ("Inställningar", "varning"): "Klubba är inte färdigt inställt.",
    ("Inställningar", "stopp"): "Klubba är inte färdigt inställt.",
    ("LibreOffice", "varning"): "Vissa bilagor kan inte göras om till PDF. Spara dem som PDF själv så länge.",
    ("LibreOffice", "stopp"): "Klubba kan inte göra PDF:er. Du kan hämta dokumenten som Word så länge.",
    ("Sandlåda", "stopp"): "Klubba kan inte göra PDF:er eller läsa skannade sidor.",
    ("Skannade sidor", "varning"): "Texten i skannade handlingar går inte att söka i.",
    ("Teckensnitt", "varning"): "Rader och sidor kan brytas på andra ställen i PDF än i Word.",
}


def describe_effect(part: str, state: str, sentence: str) -> str:
    """Return the effect of the check named ``part`` failing with severity ``state``, or else its own ``sentence``."""
    return EFFECTS.get((part, state), sentence)
