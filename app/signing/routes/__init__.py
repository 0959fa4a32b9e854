"""Pages of signing: the minutes as a whole, and a § attested at once."""

from app.signing.routes import outside  # adds its pages
from app.signing.routes.attesting import pages
