"""The pages of Bokföring; they share one blueprint, so that every endpoint is ``books.…``."""

from flask import Blueprint

pages = Blueprint("books", __name__, url_prefix="/bokforing")
