"""Labels, bounds and validation of the settings. Pure."""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from datetime import date
from typing import NamedTuple

from app.association.organisation.domain.charter import (
    LOGIN_FACTOR_WORDS,
    MAX_TERM_YEARS,
    SETTING_NAMES,
    Charter,
    to_display_patterns,
)
from app.association.organisation.domain.grant_terms import PAYMENT_WORDS, parse_report_dates
from app.association.organisation.domain.number_patterns import check_pattern
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature


class SettingDescription(NamedTuple):
    """What a setting is called and where it comes from; of a number the unit and the bounds."""

    label: str
    source: str
    unit: str = ""
    least: int = 0
    most: int = 0


_CHARTER, _PROCEDURE, _CHOICE = "Förbundsordningen", "Arbetsordningen", "Förbundets val"
BY_HEADING = {
    "Kallelse och dagordning": {
        "summons_days": SettingDescription("Kallelse senast", _PROCEDURE, "dagar före", 0, 60),
        "summons_reminder_days": SettingDescription("Påminnelse om kallelsen", _CHOICE, "dagar före", 1, 30),
        "papers_by_link": SettingDescription("Länken i kallelsen öppnar handlingarna utan inloggning", _CHOICE),
        "opening_items": SettingDescription("Fasta punkter först på dagordningen", _PROCEDURE),
        "closing_items": SettingDescription("Fasta punkter sist på dagordningen", _PROCEDURE),
    },
    "Beslut och paragrafer": {
        "proposal_words": SettingDescription("Inledning till förslag", _PROCEDURE),
        "decision_words": SettingDescription("Inledning till beslut", _PROCEDURE),
        "decision_first": SettingDescription("Beslutet står först i paragrafen, före bakgrunden", _PROCEDURE),
        "paragraph_pattern": SettingDescription("Format för paragrafnummer", _PROCEDURE),
        "qualified_majorities": SettingDescription("Beslut som kräver kvalificerad majoritet", _CHARTER),
        "per_capsulam": SettingDescription("Beslut per capsulam används", _PROCEDURE),
    },
    "Justering och anslag": {
        "signs_on_paper": SettingDescription("Förbundet undertecknar på papper", _CHOICE),
        "attestation_days": SettingDescription(
            "Justering senast", "Högst 14 dagar enligt 5 kap. 69 § och 6 kap. 35 § kommunallagen", "dagar efter", 1, 14
        ),
        "attestation_reminder_days": SettingDescription("Påminnelse om justering", _CHOICE, "dagar efter", 1, 14),
        "minutes_kept_at": SettingDescription("Protokollet förvaras hos", _CHARTER),
        "appeal_text": SettingDescription("Överklagandehänvisning", "13 kap. kommunallagen"),
        "appeal_court": SettingDescription("Förvaltningsrätten", "Den förvaltningsrätt som förbundets säte hör till"),
        "decisions_by_mail": SettingDescription("Alla kan få nya beslut med e-post", _CHOICE),
        "board_shown_tolerance_hours": SettingDescription(
            "Längsta avbrott på anslagstavlan", _CHOICE, "timmar", 1, 168
        ),
        "published_months": SettingDescription("Publiceringstid för protokoll", _CHOICE, "månader", 0, 240),
    },
    "Sammanträdesplan": {
        "application_days": SettingDescription("Sista dag att söka medel", _PROCEDURE, "dagar före", 0, 180),
        "group_days": SettingDescription("Beredande grupp sammanträder", _PROCEDURE, "dagar före", 0, 180),
    },
    "Ansökningar": {
        "arrivals_by_mail": SettingDescription("E-post till kansliet när något kommer in", _CHOICE),
        "move_percent": SettingDescription("Kansliet får omfördela", "Delegationsordningen", "procent", 0, 100),
    },
    "Överenskommelser": {
        "payment_rhythm": SettingDescription("Utbetalning av beviljade medel", _CHOICE),
        "report_dates": SettingDescription("Datum för lägesrapporter", _CHOICE),
        "final_report_days": SettingDescription("Slutrapport senast", _CHOICE, "dagar efter", 1, 365),
    },
    "Allmänna villkor i överenskommelser": {
        "clauses_duties": SettingDescription("Parternas ansvar", _CHOICE),
        "clauses_reporting": SettingDescription("Redovisning", _CHOICE),
        "clauses_payment": SettingDescription("Utbetalning", _CHOICE),
        "clauses_audit": SettingDescription("Insyn och revision", _CHOICE),
        "clauses_changes": SettingDescription("Ändring av insatsen", _CHOICE),
        "clauses_repayment": SettingDescription("Slutreglering och återbetalning", _CHOICE),
        "clauses_ending": SettingDescription("Avslut i förtid", _CHOICE),
        "clauses_validity": SettingDescription("Giltighet", _CHOICE),
    },
    "Rapporter": {
        "report_days_before": SettingDescription("Första påminnelsen om en rapport", _CHOICE, "dagar före", 0, 60),
        "report_days_after": SettingDescription("Påminnelse om en sen rapport", _CHOICE, "dagar efter", 0, 60),
        "smallest_group": SettingDescription("Minsta grupp deltagare som visas", _CHOICE, "personer", 3, 50),
        "smallest_answers": SettingDescription("Minsta antal enkätsvar som visas", _CHOICE, "svar", 3, 50),
    },
    "Verksamhetsår": {
        "interim_report": SettingDescription("Förbundet gör en delårsrapport", _CHARTER),
        "equity_percent": SettingDescription("Gräns för eget kapital", _CHOICE, "procent", 0, 100),
    },
    "Diarium": {
        "case_pattern": SettingDescription("Format för diarienummer", "Diarieplanen"),
        "register_on_web": SettingDescription("Diariet publiceras på webben", _CHOICE),
        "archive_authority": SettingDescription("Arkivmyndighet", _CHARTER),
        "records_kept_elsewhere": SettingDescription("Handlingar utanför Klubba", _CHOICE),
    },
    "Inloggning": {"login_second_factor": SettingDescription("Tvåstegsinloggning", _CHOICE)},
    "Personuppgifter": {
        "data_protection_contact": SettingDescription(
            "Frågor om personuppgifter", "Artikel 13 i EU:s dataskyddsförordning"
        ),
        "data_processor": SettingDescription(
            "Drift och personuppgiftsbiträden", "Artikel 28 i EU:s dataskyddsförordning"
        ),
        "data_protection_officer": SettingDescription("Dataskyddsombud", "Artikel 37 i EU:s dataskyddsförordning"),
    },
    "Styrelsen": {
        "board_seats": SettingDescription("Ordinarie platser i styrelsen", _CHARTER, "platser", 0, 99),
        "term_years": SettingDescription("Mandatperiodens längd", _CHARTER, "år", 1, MAX_TERM_YEARS),
        "term_starts": SettingDescription("Mandatperioden börjar", _CHARTER),
    },
}
SETTINGS = {name: setting for group in BY_HEADING.values() for name, setting in group.items()}
CHOICE_WORDS = {**LOGIN_FACTOR_WORDS, **PAYMENT_WORDS}
_LONGEST = 60  # letters of a value that a sentence quotes

# By heading, or by name where a setting differs from its heading. The rest are always shown.
_FEATURES = {
    "Kallelse och dagordning": Feature.MEETINGS,
    "Beslut och paragrafer": Feature.MEETINGS,
    "Justering och anslag": Feature.MEETINGS,
    "Sammanträdesplan": Feature.APPLICATIONS,
    "Ansökningar": Feature.APPLICATIONS,
    "Överenskommelser": Feature.APPLICATIONS,
    "Allmänna villkor i överenskommelser": Feature.APPLICATIONS,
    "Rapporter": Feature.APPLICATIONS,
    "smallest_answers": Feature.SURVEYS,
    "Verksamhetsår": Feature.YEAR,
}


def group_shown_settings(hidden: AbstractSet[Feature]) -> dict[str, dict[str, SettingDescription]]:
    """Return the settings by heading, without those of hidden features."""
    groups: dict[str, dict[str, SettingDescription]] = {}
    for heading, settings in BY_HEADING.items():
        for name, setting in settings.items():
            if _FEATURES.get(name, _FEATURES.get(heading)) not in hidden:
                groups.setdefault(heading, {})[name] = setting
    return groups


def select_subject(name: str, hidden: AbstractSet[Feature]) -> dict[str, dict[str, SettingDescription]] | None:
    """Return the heading that has the named setting, with its settings. A hidden setting opens when asked for."""
    for groups in (group_shown_settings(hidden), BY_HEADING):
        for heading, settings in groups.items():
            if name in settings:
                return {heading: settings}
    return None


def describe_changes(before: Charter, after: Charter) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """Yield the log's sentence about each changed setting, and the long text that it replaced."""
    for name in SETTING_NAMES:
        old, new = (_format_setting(getattr(to_display_patterns(charter), name)) for charter in (before, after))
        if old == new:
            continue
        sentence = f"ändrade inställningen ”{SETTINGS[name].label}”"
        if "\n" in old + new or max(len(old), len(new)) > _LONGEST:
            yield sentence, [(SETTINGS[name].label, old)]
        else:
            yield f"{sentence} från {old} till {new}", []


def _format_setting(value: object) -> str:
    if isinstance(value, bool):
        return "ja" if value else "nej"
    return CHOICE_WORDS.get(str(value), str(value)) or "tomt"


def check_charter(charter: Charter, stored: Charter | None = None) -> None:
    """Reject invalid settings. A ``stored`` number that an earlier release allowed passes until it is changed.

    Raises:
        DomainError: naming the field: a number out of range, a pattern without its number, a
            day that does not exist.
    """
    for name, setting in SETTINGS.items():
        value = getattr(charter, name)
        if setting.unit and not setting.least <= value <= setting.most and value != getattr(stored, name, None):
            raise DomainError("association.out_of_range", field=name, low=setting.least, high=setting.most)
    if charter.attestation_reminder_days > charter.attestation_days:
        raise DomainError(
            "association.reminder_after_deadline", field="attestation_reminder_days", high=charter.attestation_days
        )
    parse_report_dates(charter.report_dates)
    check_pattern("paragraph_pattern", charter.paragraph_pattern)
    check_pattern("case_pattern", charter.case_pattern, "serial")
    try:
        date.fromisoformat(f"2001-{charter.term_starts}")  # no leap year: every year has the day
    except ValueError:
        raise DomainError("association.term_start_unreadable", field="term_starts") from None
