"""Changes to a grant: its current terms, the requested terms and the difference. Pure.

The owner writes the terms as they should be afterwards. Only the difference is applied for and
decided, so that all decisions about an initiative add up to its current terms (rule CHANGE).
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date, timedelta
from enum import StrEnum
from itertools import product
from typing import Any, Self

from app.funding.applications.domain.error_messages import FormProblem, build_error, build_warning
from app.funding.applications.domain.form import Answers, Column, Content, DisplayTable, Field, FieldType, Section
from app.funding.applications.domain.states import ApplicationKind
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.json_notation import parse_iso_date

CHANGE, AMOUNTS = "change", "amounts"
TITLES = {CHANGE: "Ändringen", AMOUNTS: "Medlen"}
# The pages about the owner and its contacts, with the titles that they have in a change of owner.
OWNER_PAGES = {"organisation": "Ny insatsägare", "contacts": "Kontakter hos ny insatsägare"}

CHANGE_GRACE_PERIOD = timedelta(days=183)
"""So long after its end an initiative can be changed, when the application comes late."""

_NEW_LINES = 2
_NEW_YEARS = 4

Line = tuple[str, int]
"""A cost in words, and a calendar year."""


class Topic(StrEnum):
    """What a change is about."""

    TIME = "time"
    MONEY = "money"
    REDUCTION = "reduction"
    YEARS = "years"
    LINES = "lines"
    OWNER = "owner"
    END = "end"
    CANCEL = "cancel"


TOPIC_WORDS = {
    Topic.TIME: "Förlängning utan nya medel",
    Topic.MONEY: "Ytterligare medel",
    Topic.REDUCTION: "Minskade medel",
    Topic.YEARS: "Flytt till andra år",
    Topic.LINES: "Omfördelning mellan kostnader",
    Topic.OWNER: "Byte av insatsägare",
    Topic.END: "Avslut i förtid",
    Topic.CANCEL: "Att ställa in insatsen",
}
TOPIC_HELP = {
    Topic.TIME: "Insatsen får mer tid för samma belopp. Det som är oförbrukat vid årsskiftet förs över till nästa år.",
    Topic.MONEY: "Beloppet höjs. Insatsen kan samtidigt förlängas.",
    Topic.REDUCTION: "Beloppet sänks, och skillnaden återförs till förbundet. Insatsen kan samtidigt förlängas.",
    Topic.YEARS: "Samma belopp används andra år, till exempel när starten skjuts upp eller ett förskott är oförbrukat.",
    Topic.LINES: "Medel flyttas från en kostnad till en annan inom samma år.",
    Topic.OWNER: "En annan organisation tar över insatsen och det som återstår av medlen.",
    Topic.END: "Insatsen slutar tidigare. Det som inte behövs återförs till förbundet.",
    Topic.CANCEL: "Insatsen börjar aldrig. Hela beloppet återförs till förbundet.",
}
EXTENDING_TOPICS = frozenset({Topic.TIME, Topic.MONEY, Topic.REDUCTION, Topic.YEARS})
_SAME_TOTAL_TOPICS = frozenset({Topic.TIME, Topic.YEARS, Topic.LINES})

SENTENCES = {
    "change.too_late": (
        "Insatsen slutade {day}, för mer än ett halvår sedan, och kan inte längre förlängas eller "
        "ändras. Skapa en ny ansökan."
    ),
    "change.over": "Insatsen är avslutad eller genomförs inte, och kan därför inte ändras.",
    "change.awaits_signatures": (
        "Ett nytt beslut om insatsen väntar på justering. Ändringen kan skickas in när det är justerat."
    ),
    "change.awaits_takeover": "Insatsen byter insatsägare {day}, och kan ändras igen från den dagen.",
    "change.under_way": (
        "En annan ändring av insatsen behandlas i ärende {number}. Vänta tills den är klar, eller kontakta kansliet."
    ),
    "change.outdated": (
        "Insatsen har ändrats sedan utkastet påbörjades. Återta utkastet och börja om från "
        "insatsens sida, så att ansökan utgår från det som gäller nu."
    ),
    "change.begun": "Insatsen har börjat och kan inte ställas in. Ansök om avslut i förtid.",
    "change.paid": (
        "För {text} {year} är {paid} redan utbetalt, flyttat eller återfört. Låt minst så mycket "
        "stå kvar, eller be kansliet återkräva medlen eller makulera sin post på raden."
    ),
    "change.paid_since": (
        "För {text} {year} är {paid} redan utbetalt, flyttat eller återfört, men beslutet lämnar {remaining}. "
        "Mellanskillnaden på {shortfall} behöver först betalas tillbaka, eller posten stoppas eller makuleras."
    ),
    "change.whole": (
        "Den här ändringen beviljas eller avslås i sin helhet. Begär en komplettering om beloppen ska vara andra."
    ),
    "change.cannot_decline": (
        "Det går att avstå från det som är beviljat fram till att överenskommelsen är "
        "undertecknad. Därefter söks en ändring från insatsens sida."
    ),
    "change.given_back": (
        "Beslutet har återfört medel till förbundets ram. Kontakta kansliet om ni inte längre vill ha ändringen."
    ),
    "change.declined": "Sökanden har avstått från det som beviljades.",
}


def format_subject(topic: str | None, *, is_board_initiated: bool) -> str:
    """Return a heading such as "Ansökan om förlängning", or "Förlängning" if nobody has applied."""
    word = get_subject_word(topic)
    return word.capitalize() if is_board_initiated else f"Ansökan om {word}"


def get_subject_word(topic: str | None) -> str:
    """Return the Swedish word that follows "ansökan om" for a change topic."""
    if topic is None:
        return "medfinansiering"
    return "förlängning" if topic == Topic.TIME else "ändring"


def get_topic_words(topic: str, *, adds_time: bool) -> str:
    """Return a change's label. More money together with a later end date is an extension."""
    return "Förlängning med nya medel" if topic == Topic.MONEY and adds_time else TOPIC_WORDS[Topic(topic)]


def format_title(name: str, topic: str | None, *, adds_time: bool) -> str:
    """Return an initiative's name, followed by the change's topic if there is one."""
    return f"{name}: {get_topic_words(topic, adds_time=adds_time).lower()}" if topic else name


def describe_applied_amount(ore: int) -> str:
    """Format the amount applied for; "inga nya medel" when it is zero or negative."""
    return format_kronor(ore) if ore > 0 else "inga nya medel"


@dataclass(frozen=True, slots=True)
class Grant:
    """A grant's owner, period and amounts by line, in öre."""

    owner: str
    owner_number: str
    starts_on: date
    ends_on: date
    lines: tuple[tuple[Line, int], ...]
    owner_from: date | None = None  # only after a change of owner: the new one's first day

    @property
    def amounts(self) -> dict[Line, int]:
        """Return öre by cost and year."""
        return dict(self.lines)

    @property
    def total(self) -> int:
        """Return the whole amount."""
        return sum(self.amounts.values())

    @property
    def texts(self) -> list[str]:
        """The cost names, in order."""
        return list(dict.fromkeys(text for text, _ in self.amounts))

    @property
    def years(self) -> range:
        """The calendar years of the grant period."""
        return range(self.starts_on.year, self.ends_on.year + 1)

    @property
    def owner_words(self) -> str:
        """Return the owner with its organisationsnummer."""
        return f"{self.owner} ({self.owner_number})" if self.owner_number else self.owner

    def plus(self, difference: Mapping[Line, int]) -> Self:
        """Return a copy with the amounts added per line; negative ones are subtracted."""
        sums = sum_by_key([*self.lines, *difference.items()])
        return replace(self, lines=tuple((line, ore) for line, ore in sums.items() if ore))


def sum_by_year(amounts: Mapping[Line, int]) -> dict[int, int]:
    """Sum line amounts per calendar year, omitting years that total zero."""
    sums = sum_by_key((year, ore) for (_, year), ore in amounts.items())
    return {year: ore for year, ore in sorted(sums.items()) if ore}


def compute_difference(before: Grant, after: Grant) -> dict[Line, int]:
    """Return each changed line's increase or decrease in öre, by cost (rule CHANGE)."""
    old, new, texts = before.amounts, after.amounts, [*before.texts, *after.texts]
    lines = sorted(old | new, key=lambda line: (texts.index(line[0]), line[1]))
    return {line: ore for line in lines if (ore := new.get(line, 0) - old.get(line, 0))}


@dataclass(frozen=True, slots=True)
class Change:
    """A change application's topic, and the grant as it was when the change was begun."""

    topic: Topic
    before: Grant
    begun: bool = False  # The initiative has started, so its start date is fixed.
    moved: tuple[tuple[Line, int], ...] = ()  # by the office, and counted into ``before``
    carried: tuple[tuple[Line, int], ...] = ()  # over New Year by earlier extensions, and counted likewise
    # The first year whose unused money it may carry. None in a change from 1.1.0 or earlier, which never said so.
    carries_from: int | None = None

    @property
    def kind(self) -> ApplicationKind:
        """The application kind that the change counts as in lists."""
        return ApplicationKind.EXTENSION if self.topic is Topic.TIME else ApplicationKind.CHANGE

    @property
    def has_amounts(self) -> bool:
        """Whether the form has an amounts page: not for a new owner or a cancellation."""
        return self.topic not in {Topic.OWNER, Topic.CANCEL}

    @property
    def years(self) -> range:
        """Return the years that amounts can be written for."""
        granted_years = [*self.before.years, *sum_by_year(self.before.amounts)]
        return range(min(granted_years), max(granted_years) + 1 + (_NEW_YEARS if self.topic in EXTENDING_TOPICS else 0))

    @property
    def rows(self) -> list[tuple[int, str]]:
        """Return the number and the cost of each row of amounts; new costs have no name yet."""
        blank_rows = [""] * _NEW_LINES if self.topic in {Topic.MONEY, Topic.LINES} else []
        return list(enumerate([*self.before.texts, *blank_rows], start=1))


def list_carrying_years(change: Change, after: Grant) -> list[int]:
    """List the years whose unused money follows an extension into the next year.

    An extension without new money carries at every New Year. Another carries only into a year that has no money.
    """
    if change.carries_from is None or after.ends_on <= change.before.ends_on:
        return []
    funded_years = sum_by_year(after.amounts)
    years = range(max(change.carries_from, after.starts_on.year), after.ends_on.year)
    return [year for year in years if change.topic is Topic.TIME or year + 1 not in funded_years]


def serialize_change(change: Change) -> dict[str, Any]:
    """Serialize a change for storage with the application's form."""
    before = change.before
    stored: dict[str, Any] = {
        "topic": str(change.topic),
        "begun": change.begun,
        "owner": before.owner,
        "owner_number": before.owner_number,
        "starts_on": before.starts_on.isoformat(),
        "ends_on": before.ends_on.isoformat(),
        "lines": _serialize_lines(before.lines),
        "moved": _serialize_lines(change.moved),
    }
    if change.carries_from is not None:
        stored |= {"carried": _serialize_lines(change.carried), "carries_from": change.carries_from}
    return stored


def _serialize_lines(lines: Iterable[tuple[Line, int]]) -> list[dict[str, Any]]:
    return [{"text": text, "year": year, "ore": ore} for (text, year), ore in lines]


def _deserialize_lines(stored_lines: Iterable[Mapping[str, Any]]) -> tuple[tuple[Line, int], ...]:
    return tuple(((line["text"], int(line["year"])), int(line["ore"])) for line in stored_lines)


def deserialize_change(stored: Mapping[str, Any]) -> Change:
    before = Grant(
        stored["owner"],
        stored["owner_number"],
        date.fromisoformat(stored["starts_on"]),
        date.fromisoformat(stored["ends_on"]),
        _deserialize_lines(stored["lines"]),
    )
    return Change(
        Topic(stored["topic"]),
        before,
        stored["begun"],
        moved=_deserialize_lines(stored.get("moved", ())),
        carried=_deserialize_lines(stored.get("carried", ())),
        carries_from=int(stored["carries_from"]) if "carries_from" in stored else None,
    )


def get_amount_field_name(year: int, row: int) -> str:
    return f"ore_{year}_{row}"


def build_change_pages(change: Change, full_form: tuple[Section, ...]) -> tuple[Section, ...]:
    """Build a change form's pages; a change of owner adds two from the full form."""
    lead = f"{TOPIC_WORDS[change.topic]}. {TOPIC_HELP[change.topic]}"
    sections = [Section(CHANGE, TITLES[CHANGE], lead, tuple(_iter_change_fields(change)))]
    if change.has_amounts:
        lead = "Här står det som är beviljat. Skriv hela beloppet så som det ska bli, i kronor."
        sections.append(Section(AMOUNTS, TITLES[AMOUNTS], lead, tuple(_iter_amount_fields(change))))
    if change.topic is Topic.OWNER:
        lead = "Uppgifterna gäller den organisation som tar över insatsen."
        owner_pages = (page for page in full_form if page.key in OWNER_PAGES)
        sections += [replace(page, title=OWNER_PAGES[page.key], lead=lead) for page in owner_pages]
    return tuple(sections)


def _iter_change_fields(change: Change) -> Iterator[Field]:
    before, topic = change.before, change.topic
    if topic in EXTENDING_TOPICS and not change.begun:
        current_note = f"Nu gäller {before.starts_on}."
        yield Field("starts_on", "Nytt startdatum", FieldType.DAY, current_note, required=False)
    if topic in EXTENDING_TOPICS or topic is Topic.END:
        current_note, is_required = f"Nu gäller {before.ends_on}.", topic in {Topic.TIME, Topic.END}
        yield Field("ends_on", "Nytt slutdatum", FieldType.DAY, current_note, required=is_required)
    if topic is Topic.OWNER:
        note = "Från den dagen rapporterar och rekvirerar den nya insatsägaren."
        yield Field("owner_from", "Den nya insatsägarens första dag", FieldType.DAY, note)
    help_text = "Vad har hänt, och vad betyder det för målen? Skriv inget om enskilda personer."
    yield Field("reason", "Skäl för ändringen", help=help_text, limit=4_000)


def _iter_amount_fields(change: Change) -> Iterator[Field]:
    for row, text in change.rows:
        label = text or f"Ny kostnad {row - len(change.before.texts)}"
        if not text:
            yield Field(f"text_{row}", label, FieldType.LINE, required=False, limit=300)
        for year in change.years:
            yield Field(get_amount_field_name(year, row), f"{label}, {year}", FieldType.MONEY, required=False)


def label_new_cost_fields(page: Section, answers: Answers) -> Iterator[Field]:
    """Yield a page's fields, labelling a new cost's amounts with the name it was given."""
    for field in page.fields:
        row = field.name.rpartition("_")[2]
        name = page.key == AMOUNTS and field.sort is FieldType.MONEY and answers.get(f"text_{row}")
        yield replace(field, label=f"{name}, {field.label.lower()}") if name else field


def build_initial_amounts(change: Change) -> dict[str, int]:
    """Build the initial answers of the amounts page, equal to the current grant."""
    row_by_text = {text: row for row, text in change.rows}
    return {get_amount_field_name(year, row_by_text[text]): ore for (text, year), ore in change.before.lines}


def _iter_entered_amounts(change: Change, answers: Answers) -> Iterator[tuple[int, Line, int]]:
    """Yield row, line and öre per amount; a new cost named like an old one is merged."""
    text_by_folded = {text.casefold(): text for text in change.before.texts}
    for row, text in change.rows:
        entered_name = answers.get(f"text_{row}") or ""
        name = text or text_by_folded.setdefault(entered_name.casefold(), entered_name)
        for year in change.years:
            yield row, (name, year), answers.get(get_amount_field_name(year, row)) or 0


def compute_requested_grant(change: Change, content: Content) -> Grant:
    """Compute the grant that would result if the change were granted as applied for."""
    after, change_answers = change.before, content.get(CHANGE) or {}
    if change.topic is Topic.OWNER:
        owner = content.get("organisation") or {}
        name, number = owner.get("name") or after.owner, owner.get("organisation_number") or ""
        after = replace(after, owner_from=parse_iso_date(change_answers.get("owner_from")))
        return replace(after, owner=name, owner_number=number) if owner else after
    after = replace(
        after,
        starts_on=date.fromisoformat(change_answers.get("starts_on") or after.starts_on.isoformat()),
        ends_on=date.fromisoformat(change_answers.get("ends_on") or after.ends_on.isoformat()),
        lines=(),
    )
    entered_amounts = _iter_entered_amounts(change, content.get(AMOUNTS) or {})
    return after.plus(sum_by_key((line, ore) for _, line, ore in entered_amounts if ore))


def sum_applied_by_year(change: Change, content: Content) -> dict[int, int]:
    """Return the öre that a change asks for per year; negative when it gives money back."""
    return sum_by_year(compute_difference(change.before, compute_requested_grant(change, content)))


def check_change(change: Change, content: Content, paid: Mapping[Line, int]) -> Iterator[FormProblem]:
    """Yield the problems of a change that does not match its topic or cannot be made."""
    after = compute_requested_grant(change, content)
    if content.get(CHANGE, {}).keys() & {"starts_on", "ends_on"} and (text := _describe_date_error(change, after)):
        yield build_error(CHANGE, "ends_on", "change.days", text)
    if after.owner_from and not after.starts_on <= after.owner_from <= after.ends_on:
        yield build_error(
            CHANGE, "owner_from", "change.days", f"Ange en dag inom insatsens tid, {_format_period(after)}."
        )
    if content.get("organisation") and change.topic is Topic.OWNER and after.owner_words == change.before.owner_words:
        text = f"{after.owner} är redan insatsägare. Fyll i den organisation som tar över."
        yield build_error("organisation", "name", "change.same_owner", text)
    if change.has_amounts:
        yield from _check_amounts(change, after, content.get(AMOUNTS) or {}, paid)
    page, field = (AMOUNTS, AMOUNTS) if change.has_amounts else (CHANGE, "reason")
    for details in list_lines_below_paid(change.before.amounts, after.amounts, paid):
        yield build_error(page, field, "change.paid", SENTENCES["change.paid"].format(**details))


def list_change_warnings(change: Change, content: Content, used: Mapping[Line, int]) -> Iterator[FormProblem]:
    """Yield warnings that do not block submission; ``used`` is the reported spending."""
    after = compute_requested_grant(change, content)
    for (cost, year), ore in compute_difference(change.before, after).items():
        if ore < 0 and after.amounts.get((cost, year), 0) < (used_ore := used.get((cost, year), 0)):
            text = f"{cost} {year} sänks under de {format_kronor(used_ore)} som är rapporterade som använda."
            yield build_warning(AMOUNTS if change.has_amounts else CHANGE, "", "change.used", text)
    if change.topic is Topic.OWNER:
        text = (
            "När den nya insatsägaren har tagit över kommer den nuvarande inte åt insatsen och kan "
            "inte rekvirera. Rapporter och rekvisitioner bör vara klara dessförinnan."
        )
        yield build_warning(CHANGE, "", "change.handing_over", text)


def check_full_form_change(
    before: Grant, content: Content, *, inherited_starts_on: date | None
) -> Iterator[FormProblem]:
    """Yield errors for changes that the full form cannot make, since it only adds.

    ``inherited_starts_on`` is the start date in the answers that it inherited.
    """
    initiative = content.get("initiative") or {}
    number = (content.get("organisation") or {}).get("organisation_number")
    ends_on, starts_on = initiative.get("ends_on"), initiative.get("starts_on")
    start_changed = initiative.get("kind") == ApplicationKind.CHANGE and starts_on not in {
        None,
        str(inherited_starts_on),
    }
    owner_changed = number and before.owner_number not in {"", number}
    for is_wrong, page, field, change_label in (
        (owner_changed, "organisation", "organisation_number", "Byte av insatsägare"),
        (start_changed, "initiative", "starts_on", "Ett annat startdatum"),
        (ends_on and ends_on < str(before.ends_on), "initiative", "ends_on", "Avslut i förtid"),
    ):
        if is_wrong:
            text = f"{change_label} söks för sig, från insatsens sida. Låt det som gäller nu stå kvar här."
            yield build_error(page, field, "change.own_form", text)


def reallocate_advances(
    paid: Mapping[Line, int], before: Grant, after: Grant, used: Mapping[Line, int]
) -> dict[Line, int]:
    """Return öre paid per line once advances follow moved money: within a year first, then what is not ``used``."""
    paid_by_line, new_amounts = dict(paid), after.amounts
    moves = compute_difference(before, after)
    increases = {line: ore for line, ore in moves.items() if ore > 0}
    pairs = product([line for line in moves if line not in increases], increases)
    for source, target in sorted(pairs, key=lambda pair: pair[0][1] != pair[1][1]):
        stays = new_amounts.get(source, 0)
        if source[1] != target[1]:
            stays = max(stays, used.get(source, 0))
        ore = min(paid_by_line.get(source, 0) - stays, increases[target])
        if ore > 0:
            increases[target] -= ore
            paid_by_line |= {source: paid_by_line[source] - ore, target: paid_by_line.get(target, 0) + ore}
    return paid_by_line


def list_lines_below_paid(
    before: Mapping[Line, int], after: Mapping[Line, int], paid: Mapping[Line, int]
) -> Iterator[dict[str, Any]]:
    """Yield the ``change.paid`` details of each line lowered below its paid amount."""
    for (text, year), ore in before.items():
        minimum_ore = min(ore, paid.get((text, year), 0))
        remaining_ore = after.get((text, year), 0)
        if remaining_ore < minimum_ore:
            yield {
                "text": text,
                "year": year,
                "paid": format_kronor(minimum_ore),
                "remaining": format_kronor(remaining_ore),
                "shortfall": format_kronor(minimum_ore - remaining_ore),
            }


def _describe_date_error(change: Change, after: Grant) -> str:
    """Describe why the new dates do not suit the change's topic; empty if they do."""
    current_end = change.before.ends_on
    if after.ends_on < after.starts_on:
        return f"Slutdatumet {after.ends_on} ligger före startdatumet {after.starts_on}."
    if change.topic is Topic.END:
        return f"Ange ett slutdatum före {current_end}, som gäller nu." if after.ends_on >= current_end else ""
    if after.ends_on < current_end or (after.ends_on == current_end and change.topic is Topic.TIME):
        return f"Ange ett slutdatum efter {current_end}, som gäller nu."
    first_year, last_year = change.years[0], change.years[-1]
    if after.starts_on.year < first_year or after.ends_on.year > last_year:
        return f"Insatsens tid ska ligga inom åren {first_year}–{last_year}. Skapa annars en ny ansökan."
    return ""


def _check_amounts(change: Change, after: Grant, answers: Answers, paid: Mapping[Line, int]) -> Iterator[FormProblem]:
    """Yield problems with unnamed costs, years, the total and moves between lines."""
    entered_amounts = [entry for entry in _iter_entered_amounts(change, answers) if entry[2]]
    for row in dict.fromkeys(row for row, (text, _), _ in entered_amounts if not text):
        yield build_error(AMOUNTS, f"text_{row}", "change.unnamed", "Beskriv den nya kostnaden.")
    unpaid = {line: max(0, ore - paid.get(line, 0)) for line, ore in after.lines}
    for year, ore in sum_by_year(unpaid).items():
        if year not in after.years:
            text = (
                f"{format_kronor(ore)} är budgeterat för {year}, men insatsen ska pågå "
                f"{after.starts_on} till "
                f"{after.ends_on}. Ändra beloppen för {year}."
            )
            yield build_error(AMOUNTS, AMOUNTS, "change.year_outside", text)
    if text := _describe_total_error(change, after) or _describe_move_error(change, after):
        yield build_error(AMOUNTS, AMOUNTS, "change.sum", text)
    empty_years = set(change.years) & set(after.years) - {*change.before.years, *sum_by_year(after.amounts)}
    empty_years -= {year + 1 for year in list_carrying_years(change, after)}
    for year in sorted(empty_years):
        text = f"Inga medel är budgeterade för {year}. Flytta dit det som ni vill använda det året."
        yield build_warning(AMOUNTS, AMOUNTS, "change.empty_year", text)


def _describe_total_error(change: Change, after: Grant) -> str:
    """Describe why the new total does not suit the change's topic; empty if it does."""
    increase = after.total - change.before.total
    totals_text = f"Summan är {format_kronor(after.total)} och {format_kronor(change.before.total)} är beviljat."
    if change.topic is Topic.MONEY:
        return f"{totals_text} Höj de belopp som inte räcker." if increase <= 0 else ""
    if change.topic is Topic.REDUCTION:
        return f"{totals_text} Sänk de belopp som inte behövs." if increase >= 0 else ""
    if increase > 0:
        return f"{totals_text} Sänk med {format_kronor(increase)}, eller ansök i stället om ytterligare medel."
    return (
        f"{totals_text} Fördela {format_kronor(-increase)} till."
        if increase and change.topic in _SAME_TOTAL_TOPICS
        else ""
    )


def _describe_move_error(change: Change, after: Grant) -> str:
    """Describe what is wrong with a move between costs or years; empty if nothing is."""
    moved = compute_difference(change.before, after)
    if change.topic is Topic.LINES and sum_by_year(moved):
        return "Varje års summa ska vara som förut. Ansök annars om flytt till andra år."
    if change.topic is Topic.LINES and not moved:
        return "Inget belopp är ändrat. Sänk en kostnad och höj en annan."
    if change.topic is Topic.YEARS and not sum_by_year(moved):
        return "Inget är flyttat mellan åren. Sänk beloppet ett år och höj det ett annat."
    return ""


_COLUMNS = (Column("Uppgift"), Column("Före ändringen"), Column("Efter ändringen"))


def build_comparison_table(change: Change, after: Grant) -> DisplayTable:
    """Build a before/after table of the changed lines, plus owner, period and total."""
    before = change.before
    old, new = before.amounts, after.amounts
    period_text = "Genomförs inte" if change.topic is Topic.CANCEL else _format_period(after)
    rows = [
        (
            "Insatsägare",
            before.owner_words,
            after.owner_words + (f" från {after.owner_from}" if after.owner_from else ""),
        ),
        ("Tid", _format_period(before), period_text),
        *(
            (f"{line[0] or 'Ny kostnad'}, {line[1]}", *(format_kronor(amounts.get(line, 0)) for amounts in (old, new)))
            for line in compute_difference(before, after)
        ),
    ]
    if len({*before.texts, *after.texts}) > 1:
        sums = sum_by_year(old), sum_by_year(new)
        rows += [
            (f"Summa {year}", *(format_kronor(ore_by_year.get(year, 0)) for ore_by_year in sums))
            for year in sum_by_year(compute_difference(before, after))
        ]
    for year in list_carrying_years(change, after):
        rows.append((f"Oförbrukat den 31 december {year}", f"Gäller för {year}", f"Förs över till {year + 1}"))
    increase = after.total - before.total
    note = f"{format_kronor(abs(increase))} {'mer' if increase > 0 else 'mindre'}" if increase else "oförändrat"
    return DisplayTable(
        _COLUMNS,
        (
            *((label, was, "Oförändrad" if now == was else now) for label, was, now in rows),
            ("Beviljat sammanlagt", format_kronor(before.total), f"{format_kronor(after.total)} ({note})"),
        ),
    )


def _format_period(grant: Grant) -> str:
    return f"{grant.starts_on} – {grant.ends_on}"


def build_declined_table(granted: Mapping[int, int]) -> DisplayTable:
    """Build a before/after table of a decision's yearly amounts when it is declined."""
    sums = {f"för {year}": ore for year, ore in granted.items()}
    rows = (
        (f"{'Återfört' if ore < 0 else 'Beviljat'} {label}", format_kronor(abs(ore)), format_kronor(0))
        for label, ore in (sums | {"i det här beslutet": sum(sums.values())}).items()
        if ore
    )
    return DisplayTable(_COLUMNS, (("Beslutet", "Ska genomföras", "Genomförs inte"), *rows))


_MARKUP_REPLACEMENTS = str.maketrans("|[]*_\t\n", "/()×-  ")


def format_table_markup(table: DisplayTable) -> str:
    """Format a table as pipe-separated text, neutralising markup characters in cells."""
    rows = [[column.label for column in table.columns], *table.rows]
    return "\n".join(f"| {' | '.join(cell.translate(_MARKUP_REPLACEMENTS) for cell in row)} |" for row in rows)
