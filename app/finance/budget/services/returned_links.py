"""Recognise a member's personal link to the budget consultation (samråd), so that it can be replaced.

A link is a secret, so it is revoked when it turns up in incoming mail, such as a reply that quotes it. The revoked
link's page then offers the member organisation a new one, through the ``Holder`` that is returned here.
"""

from functools import partial

from sqlalchemy.orm import Session

from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind, replace_token
from app.finance.budget import queries
from app.kernel.core.errors import NotFound

_PATH = "/samrad/svar"


def list_link_kinds() -> list[LinkKind]:
    return [LinkKind(LinkShape(f"{_PATH}/<token>"), "till samrådet om budgeten", _find_member)]


def _find_member(session: Session, token: str) -> Holder | None:
    try:
        answer_row = queries.get_member_view_by_token(session, token)  # one member's part in the consultation
    except NotFound:
        return None
    return Holder(answer_row.member.name, answer_row.email, answer_row, partial(replace_token, _PATH, answer_row))
