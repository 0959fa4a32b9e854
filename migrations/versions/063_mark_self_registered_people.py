"""mark self-registered people.

Revision: 063, after 062
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "063"
down_revision = "062"
branch_labels = None
depends_on = None


# The log tells who added a person. Nobody of the office did when it names an applicant, or no user
# at all. The set-up and `klubba import` name no user either, but never give an applicant's seat first.
MARK = """
UPDATE person SET self_registered = true
WHERE id IN (SELECT person_id FROM user_account)
  AND id IN (
    SELECT person_id FROM seat
    WHERE role = 'applicant' AND id IN (SELECT min(id) FROM seat GROUP BY person_id)
  )
  AND id IN (
    SELECT subject_id FROM audit_entry
    WHERE action = 'accounts.create_person' AND subject_type = 'person' AND NOT EXISTS (
      SELECT 1 FROM user_account JOIN seat ON seat.person_id = user_account.person_id
      WHERE user_account.id = audit_entry.user_id AND seat.role IN ('director', 'administrator')
    )
  )
"""


def upgrade() -> None:
    op.add_column("person", sa.Column("self_registered", sa.Boolean(), nullable=True))
    op.execute("UPDATE person SET self_registered = false")
    op.execute(MARK)
    with op.batch_alter_table("person") as batch_op:
        batch_op.alter_column("self_registered", existing_type=sa.Boolean(), nullable=False)


def downgrade() -> None:
    with op.batch_alter_table("person") as batch_op:
        batch_op.drop_column("self_registered")
