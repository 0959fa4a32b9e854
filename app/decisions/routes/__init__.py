"""The public's pages of decisions: the start page, the years, one decision, new ones by mail."""

from app.decisions.routes import by_mail  # adds its pages
from app.decisions.routes.reading import front, pages
