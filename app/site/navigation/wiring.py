"""Every entry of the menus, in the order shown.

A ``Page`` has a label and an endpoint. It is also highlighted on the endpoints in ``lists`` (variants of the same page,
such as another year's) and on those that begin with a prefix in ``covers``. ``listed_for`` is a further permission that
is needed to see the entry. ``fallback_for`` shows it only while that feature is on and the page's own feature is off.
"""

from flask import Flask

from app.association.inbox.routes import is_in_use as is_inbox_in_use
from app.decisions.governing.domain import SEE_IN_MENU as SEE_GOVERNING_IN_MENU
from app.funding.applications.policies import FOLLOW_MONEY
from app.funding.payments.domain.requests import FOLLOW_PAYMENTS
from app.funding.reports.domain.periods import SEE_ALL
from app.kernel.core.features import Feature
from app.kernel.http import menu
from app.kernel.http.menu import Page, Tabs

_MEETING_PAGES = (
    *("meetings.", "minutes.", "packets.", "publication.", "dispatch.", "reading.", "review.", "signing."),
    *("correction.", "disclosure.", "earlier.", "after.", "attendance_list.", "elections.", "budget_meeting."),
)
_INITIATIVE_PAGES = ("followup.", "reports.", "requisitions.", "payees.", "money.")
_YEAR_PAGES = (
    *("year.", "audit.", "statements.", "exports.", "annual_report.", "surveys.", "indicators."),
    *("indicator_figures.", "social_", "good_examples."),
)
_PERSON_PAGES = (
    *("accounts.person", "accounts.new_person", "accounts.edit_person", "accounts.remove_person"),
    *("accounts.invite", "accounts.close_user"),
)

_MEETINGS: Tabs = {
    # One list at two URLs, since a group's members may open only the second.
    "Alla möten": [
        Page("Möten", "meetings.index", covers=(*_MEETING_PAGES, "planning.", "own_duties.")),
        Page("Möten", "applications.group_meetings", covers=("applications.group_",)),
    ],
    "Beslut": [
        Page(
            "Beslutsförteckning",
            "minutes.latest_decisions",
            lists=("minutes.decisions",),
            covers=("delegation.", "per_capsulam."),
        )
    ],
    "Styrelsens uppdrag": [Page("Styrelsens uppdrag", "commissions.index", covers=("commissions.",))],
}

_APPLICATIONS: Tabs = {
    "Ansökningar och insatser": [
        Page(
            "Ansökningar och insatser",
            "applications.index",
            covers=("applications.", "board_initiative.", "following.", "registering.", *_INITIATIVE_PAGES),
        )
    ],
    "Utlysningar": [Page("Utlysningar", "applications.calls", covers=("applications.call",))],
    "Rapporter": [Page("Rapporter", "results.index", covers=("results.", "figures."))],
}

_ECONOMY: Tabs = {
    "Budgetuppföljning": [Page("Budgetuppföljning", "outlook.index", lists=("outlook.year",), covers=("outlook.",))],
    "Budget": [Page("Budget", "budget.index", lists=("budget.year",), covers=("budget.", "consultation."))],
    "Medlemsbidrag": [
        Page("Medlemsbidrag", "contributions.index", lists=("contributions.year",), covers=("contributions.",))
    ],
    "Ram för insatser": [Page("Ram för insatser", "applications.frame", listed_for=FOLLOW_MONEY)],
    "Utbetalningar": [
        Page("Utbetalningar", "payments.index", covers=("payments.", "approvers."), listed_for=FOLLOW_PAYMENTS)
    ],
    "Bokföring": [Page("Bokföring", "books.index", lists=("books.bring",), covers=("books.",))],
    # An association that takes no applications can still have its own projects.
    "Insatser": [
        Page("Insatser", "followup.index", covers=_INITIATIVE_PAGES, listed_for=SEE_ALL, fallback_for=Feature.MONEY)
    ],
}

_REGISTER: Tabs = {
    "Ärenden": [Page("Ärenden", "registry.index", covers=("registry.", "saved_mail.", "reported_records."))],
    "Inkommet": [
        Page("Inkommet", "inbox.index", lists=("inbox.dismissed",), covers=("inbox.",), shown_if=is_inbox_in_use)
    ],
    "Utlämnande": [Page("Utlämnande", "record_requests.index", covers=("record_requests.", "web_register.review"))],
    "Arkiv och kontroll": [Page("Arkiv och kontroll", "archive.index", covers=("archive.",))],
    "Gallring": [Page("Gallring", "retention.index", covers=("retention.", "erasure."))],
    "Kontroll av beslut": [Page("Kontroll av beslut", "findings.index", covers=("findings.",))],
    "Sekretess": [Page("Sekretess", "exposure.index", covers=("exposure.",))],
}

_ASSOCIATION: Tabs = {
    "Förbundet": [Page("Förbundet", "association.index", covers=("association.",))],
    "Personer": [Page("Personer", "accounts.people", covers=_PERSON_PAGES)],
    "Styrdokument": [Page("Styrdokument", "governing.index", covers=("governing.",), listed_for=SEE_GOVERNING_IN_MENU)],
    "Inställningar": [Page("Inställningar", "association.settings", covers=("moving_in.", "overview.installation"))],
}

_USER_PAGES = [
    Page("Mitt konto", "accounts.account", covers=("accounts.",)),
    Page(menu.PUBLIC_PAGES, "decisions.index"),
]

_PUBLIC_PAGES = [
    Page("Beslut", "decisions.index", covers=("decisions.",)),
    Page("Sök medel", "funding.public_calls", covers=("funding.",)),
    Page("Beviljade insatser", "grants.index", covers=("grants.", "initiatives.")),
    Page("Anslagstavla", "notices.index", covers=("notices.",)),
    Page("Protokoll", "published.index", covers=("published.",)),
    Page("Resultat", "public_results.index", covers=("public_results.",)),
]


def init_app(app: Flask) -> None:
    """Build the menus. Every view that they name must already be registered."""
    overview = Page("Översikt", "overview.index", covers=("overview.", "letters.", "reminders."))
    menu.add_pages(app, "Översikt", [overview])
    menu.add_tabs(app, "Möten", _MEETINGS)
    menu.add_tabs(app, "Ansökningar", _APPLICATIONS)
    menu.add_tabs(app, "Ekonomi", _ECONOMY)
    menu.add_pages(app, "Verksamhetsår", [Page("Årsöversikt", "year.index", covers=_YEAR_PAGES)])
    menu.add_tabs(app, "Diarium", _REGISTER)
    menu.add_tabs(app, "Förbundet", _ASSOCIATION)
    menu.add_pages(app, menu.USER_MENU, _USER_PAGES)
    menu.add_pages(app, menu.PUBLIC_PAGES, _PUBLIC_PAGES)
