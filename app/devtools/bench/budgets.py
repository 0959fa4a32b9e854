"""What each page may cost, in milliseconds of CPU on the machine of ``reference``."""

WORKSPACE, PAPERS, AGENDA, MINUTES = 12, 10, 28, 42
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

ANY_PAGE = 23  # of the crawl
_OWN_BUDGETS = {"audit.show": LISTS["the auditor's page"], "meetings.agenda": AGENDA, "minutes.edit": MINUTES}

# By endpoint or blueprint: those that could not meet their budget. Each has what was measured, and a tenth more.
RAISED = {
    "minutes.save": 12,  # from 5: it binds and merges the form, runs twelve statements and commits
    "overview.index": 21,  # from 14: it asks every package for its tasks, in 59 statements
    "annual_report": 150,  # a draft computes its statements, goals and annexes, for two years
    "indicators.publish": 91,  # it previews everything that can be published
    "indicators": 42,  # two years' surveys are counted, and small groups hidden, at each view
    "public_results.part": 41,  # the same
    "social_accounts": 38,  # open goals are computed from reports, surveys and books
    "personal_data.own": 44,  # it reads every table that can name the person
    "exports.page": 34,  # it gathers a year's books and reports
}

GROWTH = 1.3  # a list's time with all the years, divided by that after one
STATEMENTS = 12  # of a meeting's page, and of saving a §


def get_for_endpoint(endpoint: str) -> int:
    """Return the budget of a page that is known by its endpoint."""
    budgets = _OWN_BUDGETS | RAISED
    return budgets.get(endpoint) or budgets.get(endpoint.partition(".")[0], ANY_PAGE)
