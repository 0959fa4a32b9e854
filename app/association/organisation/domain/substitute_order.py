"""The order in which substitutes are called to serve for an absent member (rule SUB). Pure."""


def rank_substitute(member_id: int | None, position: int, absent_member_id: int | None) -> tuple[bool, int]:
    """Return a substitute's sort key: those of the absent person's own organisation first, then by order of call."""
    is_of_same_member = member_id is not None and member_id == absent_member_id
    return not is_of_same_member, position
