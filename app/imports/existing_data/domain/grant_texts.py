"""Granted initiatives in running text: a paragraph each, or a name with lines below it. Pure."""

import re
from collections.abc import Iterator

from app.imports.existing_data.domain import flow, grant_facts, grant_words, times
from app.imports.existing_data.domain.grant_columns import COLUMNS
from app.imports.existing_data.domain.grant_facts import PARTY_PATTERN, GrantFacts
from app.imports.existing_data.domain.origins import from_passage
from app.imports.existing_data.domain.source import Source, SourceParagraph, SourceTable, comparison_key

_LABELS = {comparison_key(word): name for name, words in COLUMNS.items() for word in words}
_LABELLED = re.compile(r"([^:\t]{1,30})[:\t]\s*(.*)", re.DOTALL)
_CONTINUATION_PATTERN = re.compile(
    r"(?:bevilja|beslut|dnr|ordförandebeslut|delegation|styrelsens? (?:\d|beslut\b)"
    r"|insatsen [a-zåäö]|den |\d|§)",
    re.IGNORECASE,
)
_TITLE = re.compile(r"insatser|förteckning|sammanställning|samordningsförbund|^sid", re.IGNORECASE)
_SUM = re.compile(r"(?:summa|totalt|sammanlagt|s:a)\b", re.IGNORECASE)
_NEXT_LABEL = re.compile(r"[.,;] (?=(?:\w*[äÄ]gare|Huvudman|Period|Start\w*|Slut\w*|Beviljat|Belopp|Beslut):)")
_BULLET = re.compile(r"^(?:[-•*·]|\d\d?[.)])\s+")
_ENDS = (
    r"(?=[,;:(\t\n]|\.(?:\s|$)| - |$| (?:drivs|driver|ansvarar|äger|ägs"
    r"|har|bevilja\w*|fick|får|är|pågår|pågick|löper"
    r"|som|med|hos|under|från|mellan|för (?:tiden|perioden|år)"
    r"|och (?:pågår|löper|har|får|fick|bevilja\w*))\b|(?: för)? \d)"
)
_NAME = re.compile(rf"(.+?){_ENDS}")
_NAMED_INITIATIVE_PATTERN = re.compile(rf"\b(?i:insatsen|projektet|förstudien) (?:[”\"]([^”\"]+)|([A-ZÅÄÖ].*?){_ENDS})")
_OWNER_PATTERN = re.compile(
    rf"\b(?i:(?:\w*ägare|huvudman)(?: är|:)?|drivs av|ägs av|hos) ([A-ZÅÄÖ].*?){_ENDS}"
    r"|\bmed ([A-ZÅÄÖ][^,.]*?) som (?:\w*ägare|huvudman)"
)
_OTHERS_MONEY = re.compile(r"(?i)(?:\w*(?:med|egen)finans|utbetal|förbruk|sökt|utfall)[\w ]*:")
_NOT_COUNTED = re.compile(
    r"(?:per |/ ?|i |varje )(?:mån|kvartal|termin|halvår|deltag|plats)\w*|respektive|lika mycket"
    r"|\b(?:en|ett|halv|två|tre|fyra|fem) (?:halv )?(?:miljon|hundratusen)\w*",
    re.IGNORECASE,
)
_LONGEST_NAME = 80
_FIELDS = ("name", "owner", "starts_on", "ends_on", "decided_on", "paragraph", "delegated", "case", "direction")


def read_grant_texts(source: Source) -> Iterator[GrantFacts]:
    """Yield each initiative with an amount, flagging those not clearly granted."""
    is_list_of_grants = grant_words.says_granted(source.text.partition("\n")[0])
    for lines in filter(_contains_amount, _group_lines_by_initiative(source)):
        facts = _parse_facts(lines)
        origins = from_passage(facts.read)
        facts.origins = dict.fromkeys(_FIELDS, origins)
        facts.amount_origins = {year: origins for year, _ in facts.amounts}
        if grant_words.says_not_granted(facts.read):
            facts.omitted = "Texten tyder på att beloppet inte är beviljat."
        elif not grant_words.says_granted(f"{facts.read} {'beviljat' * is_list_of_grants}"):
            facts.doubt = facts.doubt or "Det framgår inte säkert att beloppet är beviljat."
        yield facts


def _contains_amount(lines: list[str]) -> bool:
    return grant_facts.contains_amount(times.normalize_text(" ".join(lines)))


def _list_lines(source: Source) -> Iterator[str]:
    """Yield the paragraphs whole; a table of labels and values reads as lines of both."""
    reflowed = flow.reflow_paragraphs(flow.strip_email_wrapping(source), lambda line, _: re.search(r"\d\.$", line))
    for block in reflowed.blocks:
        if not isinstance(block, SourceParagraph):
            yield from _flatten_table(block)
        else:
            yield from _BULLET.sub("", _NEXT_LABEL.sub("\n", block.text)).split("\n")


def _flatten_table(table: SourceTable) -> Iterator[str]:
    """Yield each table row as a line, or each amount with the year of its column."""
    head, *below = table.lines
    years = [n for n, cell in enumerate(head.cells) if times.YEAR.fullmatch(cell.text)]
    if not years or not below or len(head.filled) > len(years) + 2:
        yield from ("\t".join(line.filled) for line in table.lines)
        return
    for line in below:
        label = "" if 0 in years else line.at(0).text
        unit = grant_facts.find_amount_unit(label, head.text) or "kr"
        for year, text in ((head.at(n).text, line.at(n).text) for n in years):
            if text[:1].isdigit():
                yield f"{year}: {label} {text} {unit if text[-1].isdigit() else ''}"


def _split_label(line: str) -> tuple[str, str]:
    """Split a line such as "Ägare: Björkå kommun" into the field name and its value."""
    match = _LABELLED.fullmatch(line)
    name = _LABELS.get(comparison_key(times.YEAR.sub("", match[1])), "") if match else ""
    return (name, match[2]) if match and name else ("", line)


def _group_lines_by_initiative(source: Source) -> list[list[str]]:
    groups: list[list[str]] = [[]]
    for line in filter(None, map(str.strip, _list_lines(source))):
        flat, label = times.normalize_text(line), _split_label(line)[0]
        has_no_facts = grant_facts.find_first_fact_index(flat) == len(flat)
        title = has_no_facts and not label and _TITLE.search(line)
        if title or _SUM.match(line) or (_OTHERS_MONEY.match(line) and _contains_amount(groups[-1])):
            continue
        is_a_name = has_no_facts and len(line) < _LONGEST_NAME and not line.endswith(".")
        has_amount = _contains_amount(groups[-1])
        may_start_group = not label and not _CONTINUATION_PATTERN.match(flat) and not PARTY_PATTERN.fullmatch(line)
        name_match = has_amount and grant_facts.contains_amount(flat) and _NAMED_INITIATIVE_PATTERN.search(flat)
        names_other_initiative = name_match and (name_match[1] or name_match[2]) not in " ".join(groups[-1])
        starts_group = may_start_group and (is_a_name or (has_amount and not has_no_facts))
        if label == "name" or names_other_initiative or starts_group:
            groups.append([])
        if groups[-1] or not has_no_facts or is_a_name or label:
            groups[-1].append(line)
    return groups


def _parse_facts(lines: list[str]) -> GrantFacts:
    facts, unlabelled_lines = GrantFacts(read="\n".join(lines)), []
    for line in lines:
        label, value = _split_label(line)
        if label in {"name", "owner", "direction"}:
            setattr(facts, label, value.rstrip("."))
        elif label in {"starts_on", "ends_on"}:
            setattr(facts, label, times.parse_period_bound(times.normalize_text(value), last=label == "ends_on"))
        else:
            unlabelled_lines.append(times.normalize_text(line))
    text = "\n".join(unlabelled_lines)
    _extract_name_and_owner(facts, text)
    text = text.replace(times.normalize_text(facts.name), "", 1)  # a year in its name is none of the money's
    text = grant_facts.extract_period(facts, grant_facts.extract_decision(facts, text))
    facts.amounts = grant_facts.parse_yearly_amounts(grant_facts.extract_decision_date(facts, text), facts.years)
    if match := _NOT_COUNTED.search(" ".join(text.split())):
        facts.doubt = f"Det står ”{match[0]}”. Räkna själv ut vad som gäller för varje år."
    elif grant_facts.has_prose_between_amounts(text):
        facts.doubt = "Texten nämner flera belopp. Ta bara med dem som förbundet har beviljat."
    return facts


def _extract_name_and_owner(facts: GrantFacts, text: str) -> None:
    """Store name and owner in ``facts``: as the sentence states them, else from its start."""
    lead = text[: grant_facts.find_first_fact_index(text)]
    parts = [part.strip('”" .:') for part in re.split(r"[,;()\t\n]|[.:] | - ", lead)]
    parts = [
        part for part in parts if part and not _CONTINUATION_PATTERN.match(part) and comparison_key(part) not in _LABELS
    ]
    name_match = _NAMED_INITIATIVE_PATTERN.search(text)
    owner_match = _OWNER_PATTERN.search(text)
    party = PARTY_PATTERN.search(text)
    if parts and PARTY_PATTERN.fullmatch(parts[0]):
        parts[:2] = parts[1::-1]
    name = parts[0] if parts else ""
    if name_match and not text.startswith(f"{name}\n"):
        name = name_match[1] or name_match[2]
    elif not re.match(rf"{re.escape(name)}(?:[,\t\n]| \(| - |$)", text) or _OWNER_PATTERN.search(name):
        name = match[1] if (match := _NAME.match(name)) else name
    facts.name = facts.name or name
    second_part = parts[1] if parts[1:] and parts[1][0].isupper() and not name_match else ""
    second_part = match[1] if (match := _NAME.match(second_part)) else second_part
    stated_owner = (owner_match[1] or owner_match[2]) if owner_match else ""
    facts.owner = facts.owner or stated_owner or second_part or (party[0] if party else "")
