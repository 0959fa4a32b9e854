"""Pages of the notice board: the public ones, and the office's about one meeting."""

from app.publication.routes.meeting import pages
from app.publication.routes.public import notices, site
