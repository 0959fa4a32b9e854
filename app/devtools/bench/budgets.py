"""The time budgets of pages, in milliseconds of CPU on the machine of ``reference`` or a faster one."""

PAGE = 50  # any page that is not named below
YEAR_DOCUMENT = 200  # a page that computes a whole document for the year
WORKSPACE, SAVING = 12, 12  # the meeting page, and saving a §
SEARCH, FILE_SEARCH, FINDING_EVERYWHERE = 60, 100, 2000
STEP = 300  # any step of the main job
ANNEX_PARSING, PAGE_IMAGE, FIRST_SEARCH = 1200, 250, 250  # each at its first view in a process
IMPORT = 10_000

_YEAR_DOCUMENT_PAGES = {"annual_report", "indicators.publish", "social_accounts.make_final", "social_documents"}

GROWTH = 1.3  # a list's time with all the years, divided by that after one
STATEMENTS = 12  # of a meeting's page, and of saving a §


def get_for_endpoint(endpoint: str) -> int:
    """Return the budget of a page that is known by its endpoint."""
    blueprint = endpoint.partition(".")[0]
    return YEAR_DOCUMENT if {endpoint, blueprint} & _YEAR_DOCUMENT_PAGES else PAGE
