"""give a claim its years.

Revision: 098, after 097
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '098'
down_revision = '097'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER claim_year_no_delete BEFORE DELETE ON claim_year BEGIN SELECT RAISE(ABORT, 'append-only: claim_year'); END""",
        """CREATE TRIGGER claim_year_no_update BEFORE UPDATE OF id, claim_id, year, ore ON claim_year BEGIN SELECT RAISE(ABORT, 'append-only: claim_year'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER claim_year_no_delete BEFORE DELETE ON claim_year FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER claim_year_no_update BEFORE UPDATE OF id, claim_id, year, ore ON claim_year FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER claim_year_no_truncate BEFORE TRUNCATE ON claim_year EXECUTE FUNCTION klubba_refuse()""",
    ],
}


# A claim gets a year only where the rows tell it: one year was paid, or the claim is repaid in full.
_ONLY_PAID_YEAR = """
INSERT INTO claim_year (claim_id, year, ore)
SELECT claim.id, MIN(part.year), claim.ore FROM repayment_claim AS claim
JOIN payment ON payment.initiative_id = claim.initiative_id
JOIN payment_part AS part ON part.payment_id = payment.id
WHERE payment.paid_on <= claim.made_on AND payment.struck_on IS NULL AND part.ore > 0
GROUP BY claim.id, claim.ore HAVING MIN(part.year) = MAX(part.year)
"""
_YEARS_REPAID = """
WITH repaid AS (
    SELECT payment.claim_id, part.year, -SUM(part.ore) AS ore FROM payment
    JOIN payment_part AS part ON part.payment_id = payment.id
    WHERE payment.claim_id IS NOT NULL AND payment.struck_on IS NULL
    GROUP BY payment.claim_id, part.year
)
INSERT INTO claim_year (claim_id, year, ore)
SELECT repaid.claim_id, repaid.year, repaid.ore FROM repaid
JOIN repayment_claim AS claim ON claim.id = repaid.claim_id
WHERE repaid.ore > 0 AND claim.id NOT IN (SELECT claim_id FROM claim_year)
AND claim.ore = (SELECT SUM(other.ore) FROM repaid AS other WHERE other.claim_id = claim.id)
"""


def upgrade() -> None:
    op.create_table('claim_year',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('claim_id', sa.Integer(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.CheckConstraint('ore > 0', name=op.f('ck_claim_year_positive')),
    sa.ForeignKeyConstraint(['claim_id'], ['repayment_claim.id'], name=op.f('fk_claim_year_claim_id_repayment_claim')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_claim_year')),
    sa.UniqueConstraint('claim_id', 'year', name=op.f('uq_claim_year_claim_id_year'))
    )
    with op.batch_alter_table('line_change', schema=None) as batch_op:
        batch_op.add_column(sa.Column('overruled_on', sa.Date(), nullable=True))
    op.execute(_ONLY_PAID_YEAR)
    op.execute(_YEARS_REPAID)


def downgrade() -> None:
    with op.batch_alter_table('line_change', schema=None) as batch_op:
        batch_op.drop_column('overruled_on')

    op.drop_table('claim_year')
