"""List the annual reports that a person has yet to sign, for the page on which the office records her leaving."""

from app.association.organisation.services.duties import Duty
from app.kernel.core.panels import PanelLink
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain import states


def list_duties() -> list[Duty]:
    """Declare this kind of open work. A signature cannot be handed over, so the page only shows the ``advice``."""
    return [
        Duty(
            key="annual_report",
            heading="Årsredovisning att underteckna",
            select_open=queries.select_unsigned_by_person,
            describe=lambda row: PanelLink(
                states.format_title(row.kind, row.year), states.document_path(row.kind, row.year)
            ),
            advice="Den som har lämnat styrelsen väntas inte längre. Registrera annars en utebliven underskrift.",
        )
    ]
