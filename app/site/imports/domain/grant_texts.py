"""Granted initiatives in running text: a paragraph each, or a name with lines below it. Pure."""

import re
from collections.abc import Iterator

from app.site.imports.domain import flow, grant_facts, grant_words, times
from app.site.imports.domain.grant_columns import COLUMNS
from app.site.imports.domain.grant_facts import A_PARTY, Facts
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.source import Source, SourceParagraph, SourceTable, key

_LABELS = {key(word): name for name, words in COLUMNS.items() for word in words}
_LABELLED = re.compile(r"([^:\t]{1,30})[:\t]\s*(.*)", re.DOTALL)
_GOES_ON = re.compile(
    r"(?:bevilja|beslut|dnr|ordförandebeslut|delegation|styrelsens? (?:\d|beslut\b)"
    r"|insatsen [a-zåäö]|den |\d|§)",
    re.IGNORECASE,
)
_TITLE = re.compile(r"insatser|förteckning|sammanställning|samordningsförbund|^sid", re.IGNORECASE)
_SUM = re.compile(r"(?:summa|totalt|sammanlagt|s:a)\b", re.IGNORECASE)
_NEXT_LABEL = re.compile(
    r"[.,;] (?=(?:\w*[äÄ]gare|Huvudman|Period|Start\w*|Slut\w*|Beviljat|Belopp|Beslut):)"
)
_BULLET = re.compile(r"^(?:[-•*·]|\d\d?[.)])\s+")
_ENDS = (
    r"(?=[,;:(\t\n]|\.(?:\s|$)| - |$| (?:drivs|driver|ansvarar|äger|ägs"
    r"|har|bevilja\w*|fick|får|är|pågår|pågick|löper"
    r"|som|med|hos|under|från|mellan|för (?:tiden|perioden|år)"
    r"|och (?:pågår|löper|har|får|fick|bevilja\w*))\b|(?: för)? \d)"
)
_NAME = re.compile(rf"(.+?){_ENDS}")
_CALLED = re.compile(
    rf"\b(?i:insatsen|projektet|förstudien) (?:[”\"]([^”\"]+)|([A-ZÅÄÖ].*?){_ENDS})"
)
_OWNED = re.compile(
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


def read(source: Source, mapper: Mapper) -> Iterator[Facts]:
    """Yield each initiative that the text names with an amount."""
    is_list_of_grants = grant_words.says_granted(source.text.partition("\n")[0])
    for lines in filter(_has_a_grant, _chunks(source)):
        facts = _facts(lines)
        mapper.use_text(facts.read)
        if grant_words.says_only_no(facts.read):
            facts.omitted = "Texten tyder på att beloppet inte är beviljat."
        elif not grant_words.says_granted(f"{facts.read} {'beviljat' * is_list_of_grants}"):
            facts.doubt = facts.doubt or "Det framgår inte säkert att beloppet är beviljat."
        yield facts


def _has_a_grant(lines: list[str]) -> bool:
    return grant_facts.has_money(times.flat(" ".join(lines)))


def _lines(source: Source) -> Iterator[str]:
    """Yield the paragraphs whole; a table of labels and values reads as lines of both."""
    for block in flow.flowed(
        flow.unwrapped(source), lambda line, _: re.search(r"\d\.$", line)
    ).blocks:
        if not isinstance(block, SourceParagraph):
            yield from _of_table(block)
        else:
            yield from _BULLET.sub("", _NEXT_LABEL.sub("\n", block.text)).split("\n")


def _of_table(table: SourceTable) -> Iterator[str]:
    """Yield each table row as a line, or each amount with the year of its column."""
    head, *below = table.lines
    years = [n for n, cell in enumerate(head.cells) if times.YEAR.fullmatch(cell.text)]
    if not years or not below or len(head.filled) > len(years) + 2:
        yield from ("\t".join(line.filled) for line in table.lines)
        return
    for line in below:
        label = "" if 0 in years else line.at(0).text
        unit = grant_facts.unit_in(label, head.text) or "kr"
        for year, text in ((head.at(n).text, line.at(n).text) for n in years):
            if text[:1].isdigit():
                yield f"{year}: {label} {text} {unit if text[-1].isdigit() else ''}"


def _label(line: str) -> tuple[str, str]:
    """Split a line such as "Ägare: Björkå kommun" into the field name and its value."""
    found = _LABELLED.fullmatch(line)
    name = _LABELS.get(key(times.YEAR.sub("", found[1])), "") if found else ""
    return (name, found[2]) if found and name else ("", line)


def _chunks(source: Source) -> list[list[str]]:
    found: list[list[str]] = [[]]
    for line in filter(None, map(str.strip, _lines(source))):
        flat, label = times.flat(line), _label(line)[0]
        bare = grant_facts.first_fact(flat) == len(flat)
        title = bare and not label and _TITLE.search(line)
        if title or _SUM.match(line) or (_OTHERS_MONEY.match(line) and _has_a_grant(found[-1])):
            continue
        is_a_name = bare and len(line) < _LONGEST_NAME and not line.endswith(".")
        paid = _has_a_grant(found[-1])
        begins = not label and not _GOES_ON.match(flat) and not A_PARTY.fullmatch(line)
        called = _CALLED.search(flat) if paid and grant_facts.has_money(flat) else None
        another = called and (called[1] or called[2]) not in " ".join(found[-1])
        if label == "name" or another or (begins and (is_a_name or (paid and not bare))):
            found.append([])
        if found[-1] or not bare or is_a_name or label:
            found[-1].append(line)
    return found


def _facts(lines: list[str]) -> Facts:
    facts, loose = Facts(read="\n".join(lines)), []
    for line in lines:
        label, value = _label(line)
        if label in {"name", "owner", "direction"}:
            setattr(facts, label, value.rstrip("."))
        elif label in {"starts_on", "ends_on"}:
            setattr(facts, label, times.bound(times.flat(value), last=label == "ends_on"))
        else:
            loose.append(times.flat(line))
    text = "\n".join(loose)
    _name(facts, text)
    text = text.replace(times.flat(facts.name), "", 1)  # a year in its name is none of the money's
    text = grant_facts.take_period(facts, grant_facts.take_decision(facts, text))
    facts.amounts = grant_facts.amounts_in(grant_facts.take_day(facts, text), facts.years)
    if found := _NOT_COUNTED.search(" ".join(text.split())):
        facts.doubt = f"Det står ”{found[0]}”. Räkna själv ut vad som gäller för varje år."
    elif grant_facts.has_words_between(text):
        facts.doubt = "Texten nämner flera belopp. Ta bara med dem som förbundet har beviljat."
    return facts


def _name(facts: Facts, text: str) -> None:
    """Store name and owner in ``facts``: as the sentence states them, else from its start."""
    lead = text[: grant_facts.first_fact(text)]
    parts = [one.strip('”" .:') for one in re.split(r"[,;()\t\n]|[.:] | - ", lead)]
    parts = [one for one in parts if one and not _GOES_ON.match(one) and key(one) not in _LABELS]
    called, owned, party = _CALLED.search(text), _OWNED.search(text), A_PARTY.search(text)
    if parts and A_PARTY.fullmatch(parts[0]):
        parts[:2] = parts[1::-1]
    first = parts[0] if parts else ""
    if called and not text.startswith(f"{first}\n"):
        first = called[1] or called[2]
    elif not re.match(rf"{re.escape(first)}(?:[,\t\n]| \(| - |$)", text) or _OWNED.search(first):
        first = found[1] if (found := _NAME.match(first)) else first
    facts.name = facts.name or first
    second = parts[1] if parts[1:] and parts[1][0].isupper() and not called else ""
    second = found[1] if (found := _NAME.match(second)) else second
    said = (owned[1] or owned[2]) if owned else ""
    facts.owner = facts.owner or said or second or (party[0] if party else "")
