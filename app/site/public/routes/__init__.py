"""Public pages of the board's decisions, and subscriptions to them."""

from flask import Blueprint

# Two, so that the menu does not mark "Beslut" on the start page.
front = Blueprint("front", __name__)

pages = Blueprint("decisions", __name__, url_prefix="/beslut")
