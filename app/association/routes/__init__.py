"""Pages of the association: the whole, its parts, seats, and the set-up."""

from app.association.routes import numbers, papers, parts
from app.association.routes.whole import association_of_page, association_tasks, pages, set_up_first
