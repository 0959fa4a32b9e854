"""How typed words join a generated att-sats, now and in earlier releases. Pure."""

import re
from collections.abc import Sequence

CONDITION_LEAD = "beslutet gäller på villkor att "
_CONDITION_LEAD_IN_RELEASE_2 = "som villkor ange att "
PARTIAL_REJECTIONS = ("och i övrigt avslå den", "i övrigt avslå ansökan")
"""How a partial grant rejects the rest: of a new application, and of a change. The reasons follow."""

ONLY_YEAR_LEAD = ", varav hela beloppet avser "
_ONLY_YEAR = re.compile(rf"{ONLY_YEAR_LEAD}\d{{4}}(?=, {PARTIAL_REJECTIONS[0]}$)")

# Common first words that are not names, and so are lower-cased inside another sentence.
_STARTERS = re.compile(
    "Ansökan|Beloppet|Budgeten|De|Deltagarna|Den|Det|Ekonomin|Ett|En|Flera|Förbundet|"
    "Förbundets|Huvudmannen|I|Ingen|Insatsen|Insatsens|Kostnaderna|Medel|Medlen|Målgruppen|"
    "Pengarna|På|Ramen|Sökanden|Styrelsen|Underlaget|Utvärderingen|Vid|Årets|Överenskommelse|"
    "Överenskommelsen|Redovisning|Redovisningen|Rapport|Rapportering|Resultatet|Resultaten|"
    "Lägesrapport|Slutrapport|Minst|Ny|Nya|Nytt|Högst|Alla|Behovet|Frågan|Frågor|Ärendet|"
    "Till|För|Efter|Innan|När|Om|Att"
)
_SEVERAL = re.compile(r"[.!?]\s+\S|\n")


def format_as_subclause(sentence: str) -> str:
    """Return a sentence as part of another one: no leading "att", no full stop, small first."""
    text = re.sub(r"^att\s+", "", " ".join(sentence.split()), flags=re.IGNORECASE).rstrip(".")
    first_word = text.split(" ", 1)[0]
    return text[:1].lower() + text[1:] if _STARTERS.fullmatch(first_word) else text


def format_reasons_clause(reasons: str) -> str:
    """Format free-text reasons as the ending of an att-sats (rule A5)."""
    return f"med följande motivering: {' '.join(reasons.split())}".rstrip(".")


def format_advice(board: str, clauses: Sequence[str]) -> tuple[str, ...]:
    """Word att-satser as the advice of a body that only prepares."""
    return tuple(f"föreslå {board} att {clause}" for clause in clauses)


def list_wordings(generated: Sequence[str], reasons: str = "") -> list[tuple[str, ...]]:
    """List generated att-satser as they are worded now and were in earlier releases, the newest first."""
    wordings = (tuple(generated), word_as_release_3(generated, reasons), word_as_release_2(generated, reasons))
    return list(dict.fromkeys(wordings))


def word_as_release_3(generated: Sequence[str], reasons: str = "") -> tuple[str, ...]:
    """Return generated att-satser as release 3 worded them: a partial grant without its reasons and only year."""
    return tuple(_word_clause_as_release_3(clause, reasons) for clause in generated)


def _word_clause_as_release_3(clause: str, reasons: str) -> str:
    bare = clause.removesuffix(f" {format_reasons_clause(reasons)}")
    return _ONLY_YEAR.sub("", bare) if bare.endswith(PARTIAL_REJECTIONS) else clause


def word_as_release_2(generated: Sequence[str], reasons: str = "") -> tuple[str, ...]:
    """Return generated att-satser as releases 1 and 2 worded them, to recognise stored ones."""
    return tuple(_word_clause_as_release_2(clause, reasons) for clause in word_as_release_3(generated, reasons))


def _word_clause_as_release_2(clause: str, reasons: str) -> str:
    if clause.startswith(CONDITION_LEAD):
        return _CONDITION_LEAD_IN_RELEASE_2 + clause.removeprefix(CONDITION_LEAD)
    ending = format_reasons_clause(reasons)
    if clause.endswith(ending) and not _SEVERAL.search(reasons.strip()):
        return f"{clause.removesuffix(ending)}med motiveringen att {format_as_subclause(reasons)}"
    return clause
