"""Store the costs that are not accepted.

Revision: 127, after 126
"""

from __future__ import annotations

from zoneinfo import ZoneInfo

import sqlalchemy as sa
from alembic import op

revision = "127"
down_revision = "126"
branch_labels = None
depends_on = None

_CLAIMS = sa.text(
    """SELECT part.id, part.year, claim.initiative_id, claim.made_on
    FROM claim_year AS part JOIN repayment_claim AS claim ON claim.id = part.claim_id
    WHERE part.disallowed_ore > 0"""
).columns(made_on=sa.Date)
_REPORTED = sa.text(
    """SELECT version.accepted_at, figure.ends_on, SUM(figure.value) AS ore
    FROM progress_report AS report
    JOIN report_version AS version ON version.report_id = report.id
    JOIN figure ON figure.batch_id = version.batch_id AND figure.measure = 'used'
    WHERE report.initiative_id = :initiative_id AND version.accepted_at IS NOT NULL
    GROUP BY report.number, version.number, version.accepted_at, figure.ends_on
    ORDER BY report.number, version.number"""
).columns(accepted_at=sa.DateTime(timezone=True), ends_on=sa.Date)


def mark_claims_in_doubt(connection: sa.Connection) -> None:
    """Mark the claims after which another amount was accepted for their year: it may or may not include the cost."""
    for claim in connection.execute(_CLAIMS).all():
        at_claim = latest = None
        for report in connection.execute(_REPORTED, {"initiative_id": claim.initiative_id}).all():
            if report.ends_on.year == claim.year:
                latest = report.ore
                accepted_at = report.accepted_at.replace(tzinfo=report.accepted_at.tzinfo or ZoneInfo("UTC"))
                if accepted_at.astimezone(ZoneInfo("Europe/Stockholm")).date() <= claim.made_on:
                    at_claim = report.ore
        if latest != at_claim:
            connection.execute(sa.text("UPDATE claim_year SET is_in_doubt = TRUE WHERE id = :id"), {"id": claim.id})


def upgrade() -> None:
    op.create_table(
        "disallowed_cost",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("report_version_id", sa.Integer(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("year", sa.Integer(), nullable=False),
        sa.Column("ore", sa.BigInteger(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("made_on", sa.Date(), nullable=False),
        sa.Column("made_by", sa.Text(), nullable=False),
        sa.Column("replaced_on", sa.Date(), nullable=True),
        sa.CheckConstraint("ore >= 0", name=op.f("ck_disallowed_cost_not_negative")),
        sa.ForeignKeyConstraint(
            ["report_version_id"],
            ["report_version.id"],
            name=op.f("fk_disallowed_cost_report_version_id_report_version"),
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_disallowed_cost")),
    )
    op.create_index(op.f("ix_disallowed_cost_report_version_id"), "disallowed_cost", ["report_version_id"])
    op.add_column("claim_year", sa.Column("is_in_doubt", sa.Boolean(), nullable=True))
    op.add_column("claim_year", sa.Column("taken_over_on", sa.Date(), nullable=True))
    mark_claims_in_doubt(op.get_bind())


def downgrade() -> None:
    op.drop_column("claim_year", "taken_over_on")
    op.drop_column("claim_year", "is_in_doubt")
    op.drop_table("disallowed_cost")
