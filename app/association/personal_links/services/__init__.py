"""The check of incoming mail, and the hook by which packages declare their personal links."""

from app.association.personal_links.services.kinds import Holder, LinkKind, link_kinds, replace_token
from app.association.personal_links.services.revocation import replace_returned_links

__all__ = ["Holder", "LinkKind", "link_kinds", "replace_returned_links", "replace_token"]
