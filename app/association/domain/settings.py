"""What the settings are called, on their page and in the log. Pure."""

from collections.abc import Iterator

from app.association.domain import LOGIN_FACTOR_WORDS, SETTING_NAMES, Charter, as_written

CALLED = {
    "summons_days": "Kallelse senast",
    "summons_reminder_days": "Påminnelse om kallelsen",
    "application_days": "Sista dag att söka medel",
    "group_days": "Beredande grupp sammanträder",
    "opening_items": "Fasta punkter först på dagordningen",
    "closing_items": "Fasta punkter sist på dagordningen",
    "proposal_words": "Inledning till förslag",
    "decision_words": "Inledning till beslut",
    "decision_first": "Beslutet står först i paragrafen, före bakgrunden",
    "paragraph_pattern": "Så skrivs paragrafens nummer",
    "qualified_majorities": "Beslut som kräver kvalificerad majoritet",
    "attestation_days": "Justering senast",
    "attestation_reminder_days": "Påminnelse om justering",
    "minutes_kept_at": "Protokollet förvaras hos",
    "board_seats": "Ordinarie platser i styrelsen",
    "appeal_text": "Så överklagar man",
    "appeal_court": "Förvaltningsrätten",
    "decisions_by_mail": "Alla kan få nya beslut med e-post",
    "papers_by_link": "Länken i kallelsen öppnar handlingarna utan inloggning",
    "arrivals_by_mail": "Brev till kansliet när något kommer in",
    "report_days_before": "Första påminnelsen om en rapport",
    "report_days_after": "Påminnelse om en sen rapport",
    "smallest_group": "Minsta grupp deltagare som visas",
    "smallest_answers": "Minsta antal enkätsvar som visas",
    "interim_report": "Förbundet gör en delårsrapport",
    "equity_percent": "Gräns för eget kapital",
    "move_percent": "Kansliet får omfördela",
    "board_shown_tolerance_hours": "Längsta avbrott på anslagstavlan",
    "login_second_factor": "Tvåstegsinloggning",
    "per_capsulam": "Beslut per capsulam används",
    "published_months": "Så länge är protokoll publicerade",
    "data_protection_contact": "Frågor om personuppgifter",
    "data_protection_officer": "Dataskyddsombud",
    "case_pattern": "Så skrivs ärendenummer",
    "term_years": "Mandatperiodens längd",
    "term_starts": "Mandatperioden börjar",
}
_LONGEST = 60  # letters of a value that a sentence quotes


def changes(before: Charter, after: Charter) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """Yield the log's sentence about each changed setting, and the long text that it replaced."""
    for name in SETTING_NAMES:
        old, new = (_words(getattr(as_written(one), name)) for one in (before, after))
        if old == new:
            continue
        sentence = f"ändrade inställningen ”{CALLED[name]}”"
        if "\n" in old + new or max(len(old), len(new)) > _LONGEST:
            yield sentence, [(CALLED[name], old)]
        else:
            yield f"{sentence} från {old} till {new}", []


def _words(value: object) -> str:
    if isinstance(value, bool):
        return "ja" if value else "nej"
    return LOGIN_FACTOR_WORDS.get(str(value), str(value)) or "tomt"
