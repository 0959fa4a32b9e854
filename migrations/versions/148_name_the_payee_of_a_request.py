"""name the payee of a request.

Revision: 148, after 147
"""

from __future__ import annotations

from collections import defaultdict

import sqlalchemy as sa
from alembic import op

revision = "148"
down_revision = "147"
branch_labels = None
depends_on = None

_OPEN = sa.text("state IN ('draft', 'returned', 'sent', 'checked')")
_ORGANISATIONS = sa.text(
    "SELECT content FROM application_section WHERE key = 'organisation' AND application_id IN ("
    "SELECT application_id FROM initiative WHERE id = :id "
    "UNION SELECT application_id FROM initiative_extension WHERE initiative_id = :id)"
).columns(content=sa.JSON())
_REQUESTS = sa.text(
    "SELECT id, initiative_id, payee, giro, signatory, purpose FROM payment_request "
    "WHERE state NOT IN ('refused', 'withdrawn')"
)


def upgrade() -> None:
    for name in ("is_other_party", "is_account_in_doubt"):
        op.add_column("payment_request", sa.Column(name, sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column("payment_request", sa.Column("account_holder", sa.Text(), nullable=True))
    op.add_column("payment_request", sa.Column("reconfirmed_conditions", sa.JSON(), nullable=True))
    _index_open_requests("initiative_id", "payee")
    mark_doubtful_accounts(op.get_bind())


def _index_open_requests(*columns: str) -> None:
    op.drop_index("uq_payment_request_open", "payment_request")
    op.create_index(
        "uq_payment_request_open", "payment_request", columns, unique=True, sqlite_where=_OPEN, postgresql_where=_OPEN
    )


def mark_doubtful_accounts(connection: sa.Connection) -> None:
    """Mark the requests whose account may be another party's. All of them name the owner, whoever had invoiced.

    An account from the owner's application is its own. Another is in doubt if the owner has several, or if the
    request mentions a member other than the owner. An imported grant's only account thus raises no question.
    """
    members = connection.scalars(sa.text("SELECT name FROM member_organisation")).all()
    by_owner = defaultdict(list)
    for request in connection.execute(_REQUESTS).all():
        by_owner[request.initiative_id, request.payee].append(request)
    mark = sa.text("UPDATE payment_request SET is_account_in_doubt = :yes WHERE id = :id")
    for (initiative_id, owner), requests in by_owner.items():
        stated = _list_stated_accounts(connection, initiative_id, owner)
        has_several = len(stated | {request.giro for request in requests}) > 1
        texts = " ".join(f"{request.signatory} {request.purpose}" for request in requests).casefold()
        mentions_other = any(name.casefold() in texts for name in members if name not in owner)
        for request in requests:
            if request.giro not in stated and (has_several or mentions_other):
                connection.execute(mark, {"yes": True, "id": request.id})


def _list_stated_accounts(connection: sa.Connection, initiative_id: int, owner: str) -> set[str]:
    accounts = set()
    for answers in connection.scalars(_ORGANISATIONS, {"id": initiative_id}).all():
        for kind in ("bankgiro", "plusgiro"):
            if answers.get(kind) and answers.get("name") == owner:
                accounts.add(f"{kind.capitalize()} {answers[kind]}")
    return accounts


def downgrade() -> None:
    _index_open_requests("initiative_id")  # fails while an initiative has several open requests
    for name in ("reconfirmed_conditions", "account_holder", "is_account_in_doubt", "is_other_party"):
        op.drop_column("payment_request", name)
