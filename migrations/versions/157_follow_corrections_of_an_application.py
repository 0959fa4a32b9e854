"""Follow corrections of an application.

Revision: 157, after 156
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "157"
down_revision = "156"
branch_labels = None
depends_on = None

_MARKS = ("has_unchecked_proposal", "has_unchecked_background")


def upgrade() -> None:
    """Mark edited texts whose source has changed, and let a revised decision state its applicant and start."""
    for name in _MARKS:
        op.add_column("application", sa.Column(name, sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column(
        "application_decision", sa.Column("organisation", sa.Text(), server_default=sa.text("('')"), nullable=False)
    )
    op.add_column("application_decision", sa.Column("starts_on", sa.Date(), nullable=True))


def downgrade() -> None:
    op.drop_column("application_decision", "starts_on")
    op.drop_column("application_decision", "organisation")
    for name in _MARKS:
        op.drop_column("application", name)
