"""The outcomes of comparing a signed document's scan with the text that was locked for signing, and their wording."""

from dataclasses import dataclass
from enum import StrEnum


class Outcome(StrEnum):
    SAME = "same"
    DIFFERS = "differs"
    PARTLY = "partly"  # no difference in what could be read
    NOT_COMPARED = "not_compared"


@dataclass(frozen=True, slots=True)
class Difference:
    """Words that differ, with the words around them. Either side may be empty."""

    place: str  # "§ 54", or a heading
    locked: str  # the words in the locked text
    paper: str  # the words in the scan
    before: str = ""
    after: str = ""


@dataclass(frozen=True, slots=True)
class Passage:
    """Text that was retyped from a § of signed minutes, or with the number 0 from their first page."""

    paragraph: int
    text: str
    is_decision: bool = False


@dataclass(frozen=True, slots=True)
class Comparison:
    outcome: Outcome
    differences: tuple[Difference, ...] = ()
    paragraphs: tuple[int, ...] = ()  # the §§ that differ


def describe_outcome(outcome: Outcome, paragraphs: tuple[int, ...] = (), confirmed_by: str = "") -> str:
    """Describe an outcome in Swedish, without claiming more than the comparison can show."""
    sign = "§" if len(paragraphs) == 1 else "§§"
    where = f" i {sign} {', '.join(map(str, paragraphs))}" if paragraphs else ""
    confirmation = f" {confirmed_by} har läst dem och registrerat underskriften ändå." if confirmed_by else ""
    return {
        Outcome.SAME: "Klubba har jämfört orden på papperet med den låsta texten och fann ingen skillnad i dem. "
        "Överstrykningar och ändringar för hand kan ändå finnas.",
        Outcome.DIFFERS: f"Klubba fann skillnader mellan den skannade texten och den låsta{where}.{confirmation}",
        Outcome.PARTLY: "Klubba har bara kunnat jämföra en del av orden på papperet med den låsta texten, "
        "och fann ingen skillnad där. Övriga ord, belopp och tecken kan skilja sig.",
        Outcome.NOT_COMPARED: "Klubba har inte jämfört papperet med den låsta texten.",
    }[outcome]


SENTENCES = {
    "signed_paper.differs": "Filen skiljer sig från den låsta texten. Inget är registrerat. "
    "Välj en annan fil, eller bekräfta skillnaderna.",
    "signed_paper.illegible": "Klubba kan inte läsa filen. Jämför själv texterna nedan med den, och bekräfta det.",
    "signed_paper.unfinished": "Klubba kunde inte läsa hela filen.",
    "signed_paper.changed": "Dokumentet ändrades medan filen jämfördes. Ladda om sidan och välj filen igen.",
}
