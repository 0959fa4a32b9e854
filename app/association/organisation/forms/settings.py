"""The form of the association's settings."""

from dataclasses import replace

from wtforms import BooleanField, RadioField
from wtforms.validators import InputRequired

from app.association.organisation import domain
from app.association.organisation.domain import Charter
from app.association.organisation.domain.settings import SETTINGS
from app.kernel.http.forms import (
    InlineConflictForm,
    LongTextField,
    TextField,
    WholeNumberField,
)

_ADDRESS = 300
_LINES = 1000


def _called(name: str) -> str:
    return SETTINGS[name].label


def _count(name: str, help_text: str = "", required: str = "") -> WholeNumberField:
    """Return the field of a setting that is a number, which asks for it in its unit."""
    required = required or f"Skriv ett antal {SETTINGS[name].unit.split()[0]}."
    return WholeNumberField(_called(name), [InputRequired(required)], description=help_text)


class SettingsForm(InlineConflictForm):
    """What the charter and the rules of procedure decide; field names are the Charter's."""

    has_independent_values = True

    summons_days = _count("summons_days", "Så många dagar före sammanträdet ska den vara skickad.")
    summons_reminder_days = _count(
        "summons_reminder_days",
        "Så många dagar före sammanträdet, till dem som inte har öppnat den. Den slås på vid varje "
        "kallelse.",
    )
    application_days = _count("application_days", "Så många dagar före sammanträdet.")
    group_days = _count("group_days", "Så många dagar före sammanträdet.")
    opening_items = LongTextField(
        _called("opening_items"), limit=_LINES, description="En punkt på varje rad."
    )
    closing_items = LongTextField(
        _called("closing_items"), limit=_LINES, description="En punkt på varje rad."
    )
    proposal_words = TextField(
        _called("proposal_words"), "Skriv orden som inleder ett förslag till beslut."
    )
    decision_words = TextField(_called("decision_words"), "Skriv orden som inleder ett beslut.")
    decision_first = BooleanField(_called("decision_first"))
    paragraph_pattern = TextField(
        _called("paragraph_pattern"),
        "Skriv ett mönster.",
        limit=60,
        description="{nummer} blir löpnumret, {år} året och {år:2} de två sista siffrorna i det.",
    )
    qualified_majorities = LongTextField(
        _called("qualified_majorities"),
        limit=_LINES,
        description=(
            "En typ av beslut på varje rad, med den majoritet som förbundsordningen kräver. Lämnas "
            "tomt när den inte nämner något."
        ),
    )
    attestation_days = _count("attestation_days", "Så många dagar efter sammanträdet.")
    attestation_reminder_days = _count(
        "attestation_reminder_days", "Så många dagar efter sammanträdet."
    )
    minutes_kept_at = TextField(_called("minutes_kept_at"), "Skriv var protokollen förvaras.")
    board_seats = _count(
        "board_seats",
        "Vakanta platser räknas med. 0 betyder så många som är tillsatta.",
        "Skriv ett antal, eller 0.",
    )
    appeal_text = LongTextField(
        _called("appeal_text"), "Skriv hur ett beslut överklagas.", limit=3000
    )
    appeal_court = LongTextField(
        _called("appeal_court"),
        limit=_ADDRESS,
        description=(
            "Namn och postadress, en rad för varje del. Anges i alla överklagandehänvisningar."
        ),
    )
    decisions_by_mail = BooleanField(
        _called("decisions_by_mail"),
        description=(
            "På de publika sidorna kan den som vill lämna sin e-postadress och få ett "
            "e-postmeddelande när ett protokoll är justerat."
        ),
    )
    papers_by_link = BooleanField(
        _called("papers_by_link"),
        description=(
            "Alla kallade utom kansliet får en egen länk, som gäller till 30 dagar efter "
            "sammanträdet. Det som är sekretessmarkerat visas aldrig där. Slår du av detta slutar "
            "länkarna att fungera."
        ),
    )
    arrivals_by_mail = BooleanField(
        _called("arrivals_by_mail"),
        description="Det som kommer in inom kort tid samlas i ett meddelande. Meddelandena "
        "skickas på vardagar.",
    )
    report_days_before = _count(
        "report_days_before",
        "Räknat från rapportens sista dag. En påminnelse skickas också på den dagen.",
    )
    report_days_after = _count("report_days_after")
    smallest_group = _count(
        "smallest_group", "Mindre grupper döljs i sammanställningar för styrelsen och allmänheten."
    )
    smallest_answers = _count(
        "smallest_answers", "Resultat som bygger på färre svar döljs utanför kansliet."
    )
    interim_report = BooleanField(_called("interim_report"))
    equity_percent = _count(
        "equity_percent", "Av årets medlemsbidrag. Ett större eget kapital påpekas i bokslutet."
    )
    move_percent = _count(
        "move_percent", "Så stor del av en insats belopp för ett år får flyttas mellan kostnader."
    )
    board_shown_tolerance_hours = _count(
        "board_shown_tolerance_hours", "Är ett anslag borta längre än så bryts överklagandetiden."
    )
    login_second_factor = RadioField(
        _called("login_second_factor"),
        choices=dict(domain.LOGIN_FACTOR_WORDS),
        description=(
            "När inloggningen ska fråga efter en kod eller en passnyckel. Vid en underskrift "
            "behövs den alltid."
        ),
    )
    per_capsulam = BooleanField(
        _called("per_capsulam"),
        description=(
            "Formen saknar stöd i lagen om finansiell samordning, och ett beslut kan bli upphävt "
            "om det överklagas. Ett kort sammanträde på distans eller ett beslut på "
            "delegation är säkrare. Slå på den bara om arbetsordningen medger formen."
        ),
    )
    published_months = _count(
        "published_months",
        "Sedan avpubliceras de automatiskt. 0 betyder tills vidare.",
        "Skriv ett antal månader, eller 0.",
    )
    data_protection_contact = LongTextField(
        _called("data_protection_contact"),
        limit=_ADDRESS,
        description="Kontaktperson och kontaktuppgifter. Lämnas det tomt gäller förbundets egna "
        "uppgifter.",
    )
    data_protection_officer = LongTextField(
        _called("data_protection_officer"),
        limit=_ADDRESS,
        description="Namn, e-postadress och telefon. Visas för alla på sidan om personuppgifter.",
    )
    case_pattern = TextField(
        _called("case_pattern"),
        "Skriv ett mönster.",
        limit=60,
        description="{nummer} är löpnumret, {år} året. {nummer:4} ger fyra siffror och {år:2} två.",
    )
    register_on_web = BooleanField(
        _called("register_on_web"),
        description="Utan filer. Det som någon har skrivit visas först när kansliet har valt det.",
    )
    archive_authority = TextField(
        _called("archive_authority"), description="Till exempel kommunstyrelsen i en medlemskommun."
    )
    records_kept_elsewhere = LongTextField(
        _called("records_kept_elsewhere"),
        limit=3000,
        description="Till exempel personalakter och bokföring, och var de finns. Står i "
        "dokumenthanteringsplanen.",
    )
    data_processor = LongTextField(
        _called("data_processor"),
        limit=_ADDRESS,
        description="Vem som sköter servern och e-posten, och i vilket land. Visas för alla.",
    )
    term_years = _count("term_years")
    term_starts = TextField(
        _called("term_starts"),
        "Skriv månad och dag.",
        limit=30,
        description="Månad och dag, till exempel 04-01.",
    )

    def to_charter(self, stored: Charter) -> Charter:
        """Return the stored settings with what was typed; those left off the page are kept."""
        return domain.as_kept(replace(domain.as_written(stored), **self.service_kwargs))
