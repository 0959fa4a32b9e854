"""The att-satser and the background with which a year document comes before the board. Pure."""

from datetime import date

from app.finance.statements.domain.tables import PaperKind
from app.kernel.text.swedish import format_day
from app.reporting.annual_report.domain.states import KIND_DEFINITE_FORMS, KIND_LABELS


def build_proposed_clauses(kind: PaperKind, year: int) -> tuple[str, ...]:
    """Return the att-satser proposed to the board; the first one adopts the document."""
    if kind is PaperKind.PLAN:
        return (
            f"fastställa verksamhetsplan och budget för {year}",
            "skicka verksamhetsplanen och budgeten till medlemmarna",
        )
    return (
        f"fastställa {KIND_DEFINITE_FORMS[kind]} för {year}",
        f"överlämna {KIND_DEFINITE_FORMS[kind]} till revisorerna och medlemmarna",
    )


def build_agenda_background(kind: PaperKind, year: int) -> str:
    """Return the background text that precedes the proposal on the agenda."""
    kind_text = {
        PaperKind.PLAN: ("Budgeten ska fastställas senast den 30 november, efter samråd med medlemmarna."),
        PaperKind.INTERIM: "Rapporten visar utfallet hittills och en prognos för hela året.",
        PaperKind.ANNUAL: (
            "När den är fastställd undertecknar ledamöterna den. Därefter granskar revisorerna "
            "den, och varje medlem prövar frågan om ansvarsfrihet för styrelsen."
        ),
    }[kind]
    return f"Kansliet har upprättat ett förslag till {KIND_LABELS[kind].lower()} för {year}. {kind_text}"


def format_decision_reference(paragraph_label: str, day: date) -> str:
    """Return "§ 12 den 24 mars 2025"."""
    return f"{paragraph_label} den {format_day(day)}"
