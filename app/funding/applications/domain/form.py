"""The application form, versioned in code: one table that page, check, diff and Word read. Pure.

The answers of one section are one mapping of field name to value. A value is a string, a whole
number, an ISO date as a string, öre as a whole number, a list of strings, or, for rows, a list of
such mappings. An answer that has not been given is left out or None, never "".
Running text may have its blocks beside it (``kernel.text.rich.stored_text``).
An entry of ``FORMS`` never changes, since earlier applications keep theirs, and each is built from the one
before. So edit no page below: add a version, as docs/development/how-to.md shows.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from app.funding.applications.domain.states import DIRECTION_WORDS, KIND_WORDS


@dataclass(frozen=True, slots=True)
class Column:
    """A column of a table, and whether it holds numbers."""

    label: str
    num: bool = False


@dataclass(frozen=True, slots=True)
class DisplayTable:
    """A table of formatted cells; ``foot`` is the totals row, if any."""

    columns: tuple[Column, ...]
    rows: tuple[tuple[str, ...], ...]
    foot: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class DisplayAnswer:
    """One answer formatted for display: its question, and a text or a table."""

    label: str
    text: str = ""
    table: DisplayTable | None = None

    @property
    def words(self) -> str:
        """Return the whole answer as text, a row of a table on each line."""
        if self.table is None:
            return self.text
        rows = [*self.table.rows, self.table.foot] if self.table.foot else self.table.rows
        return "\n".join(" · ".join(filter(None, row)) for row in rows)


@dataclass(frozen=True, slots=True)
class DisplaySection:
    """One page of the form with its answers."""

    key: str
    title: str
    answers: tuple[DisplayAnswer, ...]


class FieldType(StrEnum):
    """The type of answer that a field takes."""

    LINE = "line"
    TEXT = "text"
    EMAIL = "email"
    DAY = "day"
    WHOLE = "whole"
    EURO = "euro"
    MONEY = "money"
    YES_NO = "yes_no"
    CHOICE = "choice"
    CHOICES = "choices"
    MUNICIPALITIES = "municipalities"
    ORGANISATION_NUMBER = "organisation_number"
    BANKGIRO = "bankgiro"
    PLUSGIRO = "plusgiro"
    CFAR = "cfar"
    ROWS = "rows"


@dataclass(frozen=True, slots=True)
class Field:
    """One question. ``fields`` are the columns of rows; ``at_least`` how many rows it asks for."""

    name: str
    label: str
    sort: FieldType = FieldType.TEXT
    help: str = ""
    required: bool = True
    limit: int = 10_000
    choices: Mapping[str, str] | None = None
    fields: tuple[Field, ...] = ()
    # The Swedish noun for one row of a table, such as "person".
    row_word: str = ""
    at_least: int = 0
    help_when_optional: str = ""  # replaces a help that demands an answer
    of_participants: bool = False  # not asked of a strukturövergripande initiative, which has none
    is_list: bool = False  # a text with one value on each line, not running text


@dataclass(frozen=True, slots=True)
class Section:
    """One page of the form. The budget page is special: its fields are its tables."""

    key: str
    title: str
    lead: str
    fields: tuple[Field, ...] = ()


def _build_line_field(name: str, label: str, **options: Any) -> Field:
    return Field(name, label, options.pop("sort", FieldType.LINE), limit=options.pop("limit", 300), **options)


ORGANISATION_FORMS = {
    "municipality": "Kommun",
    "region": "Region",
    "state": "Statlig myndighet",
    "association": "Ideell förening, stiftelse eller folkhögskola",
    "social_enterprise": "Arbetsintegrerande socialt företag",
    "company": "Aktiebolag eller annat företag",
    "coordination": "Samordningsförbund",
}
EMPLOYEES = {
    "0": "Inga anställda",
    "1-10": "1–10",
    "11-50": "11–50",
    "51-100": "51–100",
    "101-250": "101–250",
    "251-": "Fler än 250",
}
PARTY_CHOICES = {
    "state_af": "Arbetsförmedlingen",
    "state_fk": "Försäkringskassan",
    "region": "Region",
    "municipality": "Kommun",
    "other": "Annan samverkanspart",
}
# Rule F3, FinsamL 7 §: what an initiative may be for.
PURPOSES = {
    "support_cooperation": "Stödja samverkan mellan parterna",
    "finance_efforts": ("Finansiera insatser för rehabilitering inom parternas samlade ansvarsområde"),
    "goals_and_guidelines": "Ta fram mål och riktlinjer för den finansiella samordningen",
    "follow_up": "Följa upp och utvärdera rehabiliteringsinsatser",
}
FOLLOW_UP_METHODS = {
    "sus": "SUS, med registrering av deltagare",
    "sus_volume": "SUS, med antal deltagare utan personuppgifter",
    "own": "Egen uppföljning",
}
# Uppföljning Finsam took the place of SUS in 2023. The keys stay: an extension inherits its answer.
_FOLLOW_UP_SINCE_2023 = FOLLOW_UP_METHODS | {
    "sus": "Uppföljning Finsam, med uppgifter om deltagarna",
    "sus_volume": "Uppföljning Finsam, bara med uppgifter om insatsen och antal",
}
COST_CATEGORIES = {
    "staff": "Personal",
    "services": "Externa tjänster",
    "travel": "Resor och logi",
    "premises": "Lokaler",
    "equipment": "Utrustning och material",
    "education": "Utbildning och information",
    "indirect": "Indirekta kostnader",
    "participants": "Ersättning till deltagare",
    "other": "Övrigt",
}
CONTACT_ROLES = {
    "contact": "Kontaktperson",
    "finance": "Ekonomi",
    "signatory": "Behörig firmatecknare",
    "manager": "Projektledare",
}

_ORGANISATION = Section(
    "organisation",
    "Organisation",
    "Den organisation som söker och som svarar för medlen.",
    (
        _build_line_field("name", "Organisationens namn"),
        _build_line_field(
            "organisation_number",
            "Organisationsnummer",
            sort=FieldType.ORGANISATION_NUMBER,
            help="Tio siffror, till exempel 222000-1933.",
        ),
        Field("form", "Organisationsform", FieldType.CHOICE, choices=ORGANISATION_FORMS),
        Field("employees", "Antal anställda", FieldType.CHOICE, choices=EMPLOYEES),
        _build_line_field("postal_address", "Postadress"),
        _build_line_field("visiting_address", "Besöksadress", required=False),
        _build_line_field("telephone", "Telefon"),
        _build_line_field("email", "E-postadress", sort=FieldType.EMAIL),
        _build_line_field("web_page", "Webbplats", required=False),
        _build_line_field(
            "bankgiro",
            "Bankgiro",
            sort=FieldType.BANKGIRO,
            required=False,
            help="Fyll i bankgiro eller plusgiro. Dit betalas medlen ut.",
        ),
        _build_line_field("plusgiro", "Plusgiro", sort=FieldType.PLUSGIRO, required=False),
        _build_line_field("workplace", "Arbetsställe som ansvarar för insatsen", required=False),
        _build_line_field(
            "cfar",
            "CFAR-nummer",
            sort=FieldType.CFAR,
            required=False,
            help="Arbetsställets åtta siffror hos Statistiska centralbyrån.",
        ),
    ),
)

_CONTACTS = Section(
    "contacts",
    "Kontaktpersoner",
    "De som vi kan fråga, och den som får underteckna för organisationen.",
    (
        Field(
            "people",
            "Personer",
            FieldType.ROWS,
            row_word="person",
            at_least=2,
            help="Minst en kontaktperson och en behörig firmatecknare.",
            help_when_optional=("Anger ni personer behövs både en kontaktperson och en behörig firmatecknare."),
            fields=(
                Field("role", "Uppgift", FieldType.CHOICE, choices=CONTACT_ROLES),
                _build_line_field("name", "Namn"),
                _build_line_field("title", "Befattning", required=False),
                _build_line_field("telephone", "Telefon", required=False),
                _build_line_field("email", "E-postadress", sort=FieldType.EMAIL),
            ),
        ),
    ),
)

_INITIATIVE = Section(
    "initiative",
    "Insatsen",
    "Vad insatsen heter, vad den är och när och var den pågår.",
    (
        _build_line_field("name", "Insatsens namn"),
        Field(
            "kind",
            "Ansökan gäller",
            FieldType.CHOICE,
            choices={str(k): v for k, v in KIND_WORDS.items()},
            help="En förlängning eller ändring börjar ni på från insatsen som den gäller.",
        ),
        Field(
            "direction",
            "Inriktning",
            FieldType.CHOICE,
            choices={str(k): v for k, v in DIRECTION_WORDS.items()},
            help="En insats som är både och söks som två.",
        ),
        Field("municipalities", "Kommuner där insatsen pågår", FieldType.MUNICIPALITIES),
        _build_line_field("starts_on", "Startdatum", sort=FieldType.DAY),
        _build_line_field("ends_on", "Slutdatum", sort=FieldType.DAY),
        Field("summary", "Sammanfattning", help="Högst 1 500 tecken. Publiceras om insatsen beviljas.", limit=1_500),
    ),
)

_NEED = Section(
    "need",
    "Behov och analys",
    "Varför insatsen behövs och vad ni vet om behovet.",
    (
        Field("background", "Bakgrund"),
        Field("need", "Behov", help="Vilket problem ska lösas, för vilka och hur många är de?"),
        Field("analysis", "Analys", help="Vad beror problemet på, och vad har ni redan prövat?"),
        Field("experience", "Erfarenheter och kunskap inom området", required=False),
    ),
)

_TARGET_GROUP = Section(
    "target_group",
    "Målgrupp",
    "Vilka insatsen är till för. Skriv aldrig uppgifter om enskilda personer.",
    (
        Field("description", "Målgruppen"),
        _build_line_field("age_from", "Ålder från", sort=FieldType.WHOLE),
        _build_line_field("age_to", "Ålder till", sort=FieldType.WHOLE, help="Vanligen 16–64 år."),
        _build_line_field("women", "Antal kvinnor", sort=FieldType.WHOLE),
        _build_line_field("men", "Antal män", sort=FieldType.WHOLE),
        _build_line_field("other", "Antal övriga eller okänt", sort=FieldType.WHOLE, required=False),
    ),
)

_PURPOSE = Section(
    "purpose",
    "Syfte",
    "Hur insatsen hör ihop med förbundets uppgift enligt 7 § lagen om finansiell samordning.",
    (Field("purposes", "Insatsen ska", FieldType.CHOICES, choices=PURPOSES), Field("text", "Syftet med egna ord")),
)

_GOALS = Section(
    "goals",
    "Mål",
    "Varje mål ska gå att följa upp. De följer med till lägesrapporter och slutrapport.",
    (
        Field(
            "goals",
            "Mål",
            FieldType.ROWS,
            row_word="mål",
            at_least=1,
            fields=(
                Field("goal", "Mål", limit=1_000),
                _build_line_field("indicator", "Indikator"),
                _build_line_field("baseline", "Utgångsläge", required=False),
                _build_line_field("target", "Målvärde"),
                _build_line_field("measured", "Hur och när det mäts"),
            ),
        ),
    ),
)

_ACTIVITIES = Section(
    "activities",
    "Aktiviteter och metoder",
    "Vad ni ska göra, hur och när.",
    (
        Field("methods", "Metoder och arbetssätt"),
        Field(
            "plan",
            "Tidplan",
            FieldType.ROWS,
            row_word="aktivitet",
            at_least=1,
            fields=(
                Field("activity", "Aktivitet", limit=1_000),
                _build_line_field("starts_on", "Från", sort=FieldType.DAY),
                _build_line_field("ends_on", "Till", sort=FieldType.DAY),
                _build_line_field("responsible", "Ansvarig", required=False),
            ),
        ),
    ),
)

_PARTIES = Section(
    "parties",
    "Samverkande parter",
    "Minst två slags parter ska ha del i behovet. Två kommuner räknas som ett slag.",
    (
        _build_line_field("owner", "Insatsägare"),
        Field(
            "parties",
            "Parter",
            FieldType.ROWS,
            row_word="part",
            at_least=2,
            fields=(
                Field("party_type", "Typ", FieldType.CHOICE, choices=PARTY_CHOICES),
                _build_line_field("name", "Organisation"),
                Field("contribution", "Vad parten bidrar med", limit=1_000),
            ),
        ),
        Field("steering_group", "Styrgrupp", help="Vilka som ingår och hur ofta den möts."),
    ),
)

_STAFFING = Section(
    "staffing",
    "Bemanning",
    "Vilka tjänster som ska finnas i insatsen.",
    (
        Field(
            "posts",
            "Tjänster",
            FieldType.ROWS,
            row_word="tjänst",
            fields=(
                _build_line_field("post", "Tjänst"),
                _build_line_field("percent", "Omfattning i procent", sort=FieldType.WHOLE),
                _build_line_field("employer", "Arbetsgivare", required=False),
            ),
        ),
        Field("text", "Organisation och ledning"),
    ),
)

_AFTERWARDS = Section(
    "afterwards",
    "Efter insatsen",
    "Hur det som fungerar lever vidare i ordinarie verksamhet.",
    (Field("implementation", "Implementering"),),
)

_EQUALITY = Section(
    "equality",
    "Jämställdhet och tillgänglighet",
    "Hur insatsen når kvinnor och män lika och kan användas av alla.",
    (Field("equality", "Jämställdhet"), Field("accessibility", "Tillgänglighet")),
)

_RISKS = Section(
    "risks",
    "Risker",
    "Vad som kan gå snett och vad ni gör åt det.",
    (
        Field(
            "risks",
            "Risker",
            FieldType.ROWS,
            row_word="risk",
            at_least=1,
            fields=(Field("risk", "Risk", limit=1_000), Field("measure", "Åtgärd", limit=1_000)),
        ),
    ),
)

_FOLLOW_UP = Section(
    "follow_up",
    "Uppföljning",
    "Hur ni följer upp och utvärderar insatsen.",
    (
        Field("method", "Uppföljningsmetod", FieldType.CHOICE, choices=FOLLOW_UP_METHODS),
        Field("text", "Uppföljning och utvärdering"),
    ),
)

_STATE_AID = Section(
    "state_aid",
    "Statligt stöd",
    "Stöd av mindre betydelse som organisationen har fått de senaste tre åren.",
    (
        Field("received", "Har organisationen fått sådant stöd", FieldType.YES_NO),
        Field(
            "aids",
            "Stöd",
            FieldType.ROWS,
            required=False,
            row_word="stöd",
            fields=(
                _build_line_field("granted_on", "Beviljat", sort=FieldType.DAY),
                _build_line_field("authority", "Från"),
                _build_line_field("euro", "Belopp i euro", sort=FieldType.EURO),
            ),
        ),
    ),
)

_BUDGET = Section(
    "budget",
    "Budget",
    "Vad insatsen kostar, vem som betalar och vad ni söker av förbundet.",
    (
        Field("costs", "Kostnader", FieldType.ROWS, choices=COST_CATEGORIES),
        Field("financing", "Andra som betalar", FieldType.ROWS, required=False),
        Field("applied", "Söks av förbundet", FieldType.ROWS),
    ),
)

SECTIONS = (
    _ORGANISATION,
    _CONTACTS,
    _INITIATIVE,
    _NEED,
    _TARGET_GROUP,
    _PURPOSE,
    _GOALS,
    _ACTIVITIES,
    _PARTIES,
    _STAFFING,
    _AFTERWARDS,
    _EQUALITY,
    _RISKS,
    _FOLLOW_UP,
    _BUDGET,
    _STATE_AID,
)


def _upgrade_field_to_version_2(page: Section, question: Field) -> Field:
    if question.choices is FOLLOW_UP_METHODS:
        return replace(question, choices=_FOLLOW_UP_SINCE_2023)
    return replace(question, of_participants=page is _TARGET_GROUP and question.sort is FieldType.WHOLE)


_VERSION_2 = tuple(
    replace(page, fields=tuple(_upgrade_field_to_version_2(page, question) for question in page.fields))
    for page in SECTIONS
)

IN_SHORT = Field(
    "in_short",
    "Insatsen i en mening",
    FieldType.LINE,
    help="Vad ni ska göra och för vilka. Meningen är det första som gruppen och styrelsen läser. Högst 200 tecken.",
    limit=200,
)

_VERSION_3 = tuple(
    replace(page, fields=(page.fields[0], IN_SHORT, *page.fields[1:])) if page.key == _INITIATIVE.key else page
    for page in _VERSION_2
)

Answers = Mapping[str, Any]
"""The answers of one section, by field name."""

Content = Mapping[str, Answers]
"""The answers of a whole application, by section key."""

FORMS: Mapping[int, tuple[Section, ...]] = {1: SECTIONS, 2: _VERSION_2, 3: _VERSION_3}
LATEST_FORM = max(FORMS)
BUDGET = "budget"
"""The key of the page that is a table of its own kind."""


def get_cost_categories(page: Section | None) -> Mapping[str, str]:
    """Return the cost categories that can be chosen on a budget page."""
    cost_choices = (field.choices for field in (page.fields if page else ()) if field.name == "costs")
    return next(cost_choices, None) or COST_CATEGORIES
