"""What the kinds of matter use of their shared life cycle."""

from app.decisions.matters.services.lifecycle import (
    format_citation,
    list_deciding,
    list_locked_adoptions,
    place_on_agenda,
    require_no_locked_adoption,
)
from app.decisions.matters.services.matter import Effect, Matter, find_matter
