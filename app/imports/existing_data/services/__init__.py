"""Import services, and the registry of import kinds."""

from app.imports.existing_data.services import calendar, initiatives, minutes, people, register
from app.imports.existing_data.services.kind import Kind

# In the order in which they are saved: the later ones refer to the earlier.
_IN_ORDER: tuple[Kind, ...] = (people.KIND, register.KIND, minutes.KIND, initiatives.KIND, calendar.KIND)
KINDS = {kind.name: kind for kind in _IN_ORDER}
