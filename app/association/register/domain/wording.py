"""How typed words stand in a generated decision, now and in earlier releases. Pure."""

import re
from collections.abc import Iterable, Sequence
from itertools import groupby

from app.kernel.text.clauses import CONDITION_LABEL, REASONS_LABEL, format_labelled, is_labelled
from app.kernel.text.cleaning import BULLET
from app.kernel.text.swedish import join_words

PARTIAL_GRANT_LEAD = "delvis bevilja ansökan från "
REJECTION_LEAD = "avslå ansökan"
_CONDITION_LEAD_IN_RELEASE_4 = "beslutet gäller på villkor att "
_CONDITION_LEAD_IN_RELEASE_2 = "som villkor ange att "
PARTIAL_REJECTIONS = ("och i övrigt avslå den", "i övrigt avslå ansökan")
"""How a partial grant rejects the rest: of a new application, and of a change."""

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
_NO_SUBJECTS = frozenset({"Att", "Efter", "För", "I", "Innan", "När", "Om", "På", "Till", "Vid"})
_DECIDING_SUBJECT = re.compile(
    r"(?:Styrelsen|Förbundsstyrelsen|Förbundet|Samordningsförbundet|Presidiet|Arbetsutskottet|Utskottet|Mötet|Vi) \w"
)
_SEVERAL = re.compile(r"[.!?]\s+\S|\n")
_NUMBERED = re.compile(r"(?:\d{1,2}[.)]|[a-z]\))\s")


def format_as_subclause(sentence: str) -> str:
    """Return a sentence as part of another one: no leading "att", no full stop, small first."""
    text = re.sub(r"^att\s+", "", " ".join(sentence.split()), flags=re.IGNORECASE).rstrip(".")
    first_word = text.split(" ", 1)[0]
    return text[:1].lower() + text[1:] if _STARTERS.fullmatch(first_word) else text


def is_whole_sentence(clause: str) -> bool:
    """Return whether a clause was typed as a sentence of its own, which reads wrongly after "att".

    "Styrelsen antar planen." is one. "Anta planen." and "Kumlinge kommun får bidraget" are not.
    """
    text = " ".join(clause.split())
    first_word = text.split(" ", 1)[0]
    if _DECIDING_SUBJECT.match(text):
        return True
    return text.endswith(".") and first_word not in _NO_SUBJECTS and bool(_STARTERS.fullmatch(first_word))


def format_reasons_paragraph(reasons: str) -> str:
    """Format free-text reasons as the decision's paragraph Skäl (rule A5). A single line is no list."""
    return format_labelled(REASONS_LABEL, _run_together(reasons) if "\n" in reasons.strip() else reasons)


def states_reasons(clauses: Iterable[str], reasons: str) -> bool:
    """Tell whether a decision has its reasons, as their own paragraph or inside an att-sats."""
    decided = " ".join(" ".join(clauses).split()).casefold()
    return any(format_as_subclause(text).casefold() in decided for text in (reasons, _run_together(reasons)))


def format_reasons_clause(reasons: str) -> str:
    """Format free-text reasons as 1.0.0 ended an att-sats with them."""
    return _format_verbatim_reasons(_run_together(reasons))


def _run_together(reasons: str) -> str:
    lines = filter(None, map(str.strip, reasons.splitlines()))
    runs = groupby(lines, lambda line: bool(BULLET.match(line) or _NUMBERED.match(line)))
    return " ".join(_join_list(list(run)) if is_list else " ".join(run) for is_list, run in runs)


def _format_verbatim_reasons(reasons: str) -> str:
    return f"med följande motivering: {' '.join(reasons.split())}".rstrip(".")


def _join_list(lines: Sequence[str]) -> str:
    """Run a list into a sentence, since the reasons are one paragraph: "hyra, resor och mat."."""
    items = [line[bullet.end() :] if (bullet := BULLET.match(line)) else line for line in lines]
    if all(item.endswith((".", "!", "?", ",", ";", ":", " och", " eller", " samt")) for item in items[:-1]):
        text = " ".join(items)  # the writer has joined them
    else:
        items = [item.rstrip(",;") for item in items]
        text = "; ".join(items) if any(re.search(r", | och | eller ", item) for item in items) else join_words(items)
    return text if text.endswith((".", "!", "?")) else f"{text}."


def format_advice(board: str, clauses: Sequence[str]) -> tuple[str, ...]:
    """Word att-satser as the advice of a body that only prepares."""
    return tuple(clause if is_labelled(clause) else f"föreslå {board} att {clause}" for clause in clauses)


def list_wordings(generated: Sequence[str], reasons: str = "") -> list[tuple[str, ...]]:
    """List generated att-satser as they are worded now and were in earlier releases, the newest first."""
    wordings = (
        tuple(generated),
        word_as_release_4(generated),
        word_as_release_3(generated, reasons),
        word_as_release_2(generated, reasons),
    )
    return list(dict.fromkeys(wordings))


def word_as_release_4(generated: Sequence[str]) -> tuple[str, ...]:
    """Return generated att-satser as 1.0.0 worded them.

    Each condition was an att-sats, the reasons ended the one that rejects, and "delvis" was "till en del".
    """
    reasons = next((text.removeprefix(REASONS_LABEL) for text in generated if text.startswith(REASONS_LABEL)), "")
    return tuple(_word_clause_as_release_4(text, reasons) for text in generated if not text.startswith(REASONS_LABEL))


def _word_clause_as_release_4(clause: str, reasons: str) -> str:
    if clause.startswith(CONDITION_LABEL):
        return _CONDITION_LEAD_IN_RELEASE_4 + format_as_subclause(clause.removeprefix(CONDITION_LABEL))
    if clause.startswith(PARTIAL_GRANT_LEAD):
        clause = " till en del, med högst ".join(clause.removeprefix("delvis ").rsplit(", med högst ", 1))
    is_rejection = clause.startswith(REJECTION_LEAD) or clause.endswith(PARTIAL_REJECTIONS)
    return f"{clause} {format_reasons_clause(reasons)}" if reasons and is_rejection else clause


def word_as_release_3(generated: Sequence[str], reasons: str = "") -> tuple[str, ...]:
    """Return generated att-satser as 0.3.0 worded them.

    A partial grant had neither its reasons nor its only year, and a rejection kept the bullets of its reasons.
    """
    return tuple(_word_clause_as_release_3(clause, reasons) for clause in word_as_release_4(generated))


def _word_clause_as_release_3(clause: str, reasons: str) -> str:
    ending = f" {format_reasons_clause(reasons)}"
    bare = clause.removesuffix(ending)
    if bare.endswith(PARTIAL_REJECTIONS):
        return _ONLY_YEAR.sub("", bare)
    return f"{bare} {_format_verbatim_reasons(reasons)}" if clause.endswith(ending) else clause


def word_as_release_2(generated: Sequence[str], reasons: str = "") -> tuple[str, ...]:
    """Return generated att-satser as 0.1.0 and 0.2.0 worded them, to recognise stored ones."""
    return tuple(_word_clause_as_release_2(clause, reasons) for clause in word_as_release_3(generated, reasons))


def _word_clause_as_release_2(clause: str, reasons: str) -> str:
    if clause.startswith(_CONDITION_LEAD_IN_RELEASE_4):
        return _CONDITION_LEAD_IN_RELEASE_2 + clause.removeprefix(_CONDITION_LEAD_IN_RELEASE_4)
    ending = _format_verbatim_reasons(reasons)
    if clause.endswith(ending) and not _SEVERAL.search(reasons.strip()):
        return f"{clause.removesuffix(ending)}med motiveringen att {format_as_subclause(reasons)}"
    return clause
