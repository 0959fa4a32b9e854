"""What each page may cost, in milliseconds of CPU on the machine of ``reference``."""

WORKSPACE, PAPERS, AGENDA, MINUTES = 12, 20, 28, 42
SEARCH, FILE_SEARCH, FINDING_EVERYWHERE = 60, 100, 2000
IMPORT = 10_000
LISTS = {
    "list of meetings": 7,
    "list of cases": 21,
    "list of cases, searched": 23,
    "list of decisions": 14,
    "notice board": 7,
    "list of applications": 15,
    "list of applications, searched": 13,
    "charts of applications": 13,
    "the year's workspace": 23,
    "the year's tables and checks": 23,
    "the auditor's page": 26,
    "the year's money in one table": 21,
    "the year's budget": 16,
    "the year's books": 17,
}
FIRST_VIEWS = {"Översikt": 33, "list of meetings": 10, "meeting workspace": 30, "minutes": 54, "list of cases": 15}

SAVING, OVERVIEW = 12, 21
ANY_PAGE = 50  # of the crawl
YEAR_DOCUMENT = 200  # a page that computes a whole document for the year

_BY_ENDPOINT_OR_BLUEPRINT = {
    "audit.show": LISTS["the auditor's page"],
    "meetings.agenda": AGENDA,
    "minutes.edit": MINUTES,
    "overview.index": OVERVIEW,
    "annual_report": YEAR_DOCUMENT,
    "indicators.publish": YEAR_DOCUMENT,
    "social_accounts.make_final": YEAR_DOCUMENT,
    "social_documents": YEAR_DOCUMENT,
}

GROWTH = 1.3  # a list's time with all the years, divided by that after one
STATEMENTS = 12  # of a meeting's page, and of saving a §


def get_for_endpoint(endpoint: str) -> int:
    """Return the budget of a page that is known by its endpoint."""
    budgets = _BY_ENDPOINT_OR_BLUEPRINT
    return budgets.get(endpoint) or budgets.get(endpoint.partition(".")[0], ANY_PAGE)
