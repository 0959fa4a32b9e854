"""Registers the budget package with the application."""

from flask import Flask

from app.association.bounces.services import addressed_at
from app.association.personal_links.services import link_kinds
from app.association.register.services.hooks import case_panels, matter_of_case, matters_waiting
from app.finance.budget import domain, queries, routes
from app.finance.budget.routes import consultation, contributions, versions
from app.finance.budget.services import matter, offers, returned_links, standing_initiatives
from app.funding.initiatives.services import reopened
from app.funding.rulings.queries.frame import budgeted
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.meetings.agenda.queries import budget_cases
from app.meetings.agenda.services import annex_offers


def init_app(app: Flask) -> None:
    link_kinds.subscribe(returned_links.list_link_kinds)
    errors.register_messages(domain.SENTENCES)
    addressed_at.subscribe(consultation.find_address_page_url)
    for module in (routes, versions, contributions, consultation):
        app.register_blueprint(module.pages)
    budgeted.provide(queries.describe_adoption)
    reopened.subscribe(standing_initiatives.follow_all_budgets)
    matter_of_case.subscribe(matter.find_budget_matter)
    matters_waiting.subscribe(matter.list_waiting_matters)
    budget_cases.subscribe(queries.select_budget_cases)
    annex_offers.subscribe(offers.offer_follow_up)
    tasks.subscribe(versions.list_budget_tasks)
    case_panels.subscribe(versions.build_case_panel)
