"""Show a person's unanswered opinions (yttranden) on applications, on the page where the office records her leaving.

That page collects a ``Duty`` from each package: a kind of open work, with a query for its rows. An opinion belongs to a
member organisation, so it is listed only if nobody else in the group represents that member. It cannot be handed over.
"""

from app.association.organisation.services.duties import Duty
from app.funding.preparation import queries
from app.kernel.core.panels import PanelLink


def list_duties() -> list[Duty]:
    return [
        Duty(
            key="opinions",
            heading="Yttranden",
            select_open=queries.select_open_opinions_by_person,
            describe=lambda row: PanelLink(row.name, f"/ansokningar/{row.row_id}/beredning"),
            advice="Yttrandet är medlemmens. Lägg till en ny företrädare i gruppen, eller registrera yttrandet själv.",
        )
    ]
