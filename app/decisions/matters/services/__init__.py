"""What the kinds of matter use of their shared life cycle."""

from app.decisions.matters.services.lifecycle import cite, list_deciding, place
from app.decisions.matters.services.matter import Effect, Matter, find_matter
