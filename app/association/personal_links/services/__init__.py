"""The gate for received post, and the hook by which packages tell of their personal links."""

from app.association.personal_links.services.checking import replace_returned_links
from app.association.personal_links.services.kinds import Holder, LinkKind, link_kinds, replace_token

__all__ = ["Holder", "LinkKind", "link_kinds", "replace_returned_links", "replace_token"]
