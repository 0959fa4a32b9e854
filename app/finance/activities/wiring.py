"""Registers the activities package with the application."""

from flask import Flask

from app.finance.activities.services import store_activity
from app.finance.books.queries import list_booked_project_ids
from app.finance.books.services import rename_project_lines
from app.finance.budget.queries import list_budgeted_project_ids
from app.finance.budget.services import rename_project_rows
from app.funding.initiatives.queries import projects_with_money
from app.funding.initiatives.services import own_project_named, own_project_renamed


def init_app(_app: Flask) -> None:
    projects_with_money.subscribe(list_budgeted_project_ids)
    projects_with_money.subscribe(list_booked_project_ids)
    own_project_named.provide(store_activity)
    own_project_renamed.subscribe(rename_project_rows)
    own_project_renamed.subscribe(rename_project_lines)
