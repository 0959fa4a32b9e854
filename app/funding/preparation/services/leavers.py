"""List the open opinions that only one person can give, for the page on which the office records her leaving."""

from app.association.organisation.services.duties import Duty
from app.funding.preparation import queries
from app.kernel.core.panels import PanelLink


def list_duties() -> list[Duty]:
    return [
        Duty(
            "opinions",
            "Yttranden",
            queries.select_open_opinions_by_person,
            lambda row: PanelLink(row.name, f"/ansokningar/{row.row_id}/beredning"),
            advice="Yttrandet är medlemmens. Lägg till en ny företrädare i gruppen, eller registrera yttrandet själv.",
        )
    ]
