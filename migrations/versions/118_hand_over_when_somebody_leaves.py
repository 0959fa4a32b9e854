"""Hand over when somebody leaves, and tell who is summoned because of an office from a guest.

Revision: 118, after 117
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "118"
down_revision = "117"
branch_labels = None
depends_on = None

_LAST_CHOICE = (
    "(SELECT max(id) FROM audit_entry "
    "WHERE action = 'meeting.invitees' AND subject_type = 'meeting' AND subject_id = meeting.id)"
)
# Planning invited the office. If the list has been edited, somebody who had left by then is a guest.
_MARK_OFFICIALS = f"""
UPDATE invitee SET office = (
    SELECT seat.role FROM seat, meeting, case_file, invitee AS own
    WHERE meeting.id = invitee.meeting_id AND case_file.id = meeting.case_id AND NOT meeting.is_imported
    AND own.id = invitee.id AND seat.person_id = invitee.person_id AND seat.role IN ('director', 'administrator')
    AND (seat.valid_from <= meeting.held_on OR {_LAST_CHOICE} IS NULL)
    AND (seat.valid_to IS NULL OR seat.valid_to >= case_file.opened_on OR seat.valid_to >= meeting.held_on
        OR {_LAST_CHOICE} IS NULL)
    ORDER BY CASE WHEN (seat.role = 'director') = (own.part = 'other') THEN 0 ELSE 1 END, seat.valid_from DESC
    LIMIT 1
)
"""  # noqa: S608 -- constants
# An official without a row was left out if she was on offer when the list was edited, or if the meeting is over.
_KEEP_LEFT_OUT = f"""
INSERT INTO uninvited_official (meeting_id, person_id)
SELECT DISTINCT meeting.id, seat.person_id FROM meeting, seat
WHERE seat.role IN ('director', 'administrator') AND seat.valid_from <= meeting.held_on
AND (seat.valid_to IS NULL OR seat.valid_to >= meeting.held_on) AND NOT meeting.is_imported
AND NOT EXISTS (SELECT 1 FROM invitee WHERE meeting_id = meeting.id AND person_id = seat.person_id)
AND (meeting.state NOT IN ('planned', 'drafting', 'summoned', 'cancelled') OR {_LAST_CHOICE} > (
    SELECT coalesce(min(id), 0) FROM audit_entry WHERE subject_type = 'seat' AND subject_id = seat.id
))
"""  # noqa: S608 -- constants


def upgrade() -> None:
    op.create_table(
        "departure",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("last_day", sa.Date(), nullable=False),
        sa.Column("keeps_duties", sa.Boolean(), nullable=False),
        sa.Column("closes_account", sa.Boolean(), nullable=False),
        sa.Column("is_pending", sa.Boolean(), nullable=False),
        sa.Column("seat_changes", sa.JSON(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_departure_person_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_departure")),
        sa.UniqueConstraint("person_id", "last_day", name=op.f("uq_departure_person_id_last_day")),
    )
    op.create_table(
        "handover",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("departure_id", sa.Integer(), nullable=False),
        sa.Column("duty", sa.Text(), nullable=False),
        sa.Column("outcome", sa.String(length=40), nullable=False),
        sa.Column("successor_id", sa.Integer(), nullable=True),
        sa.Column("is_done", sa.Boolean(), nullable=False),
        sa.Column("moved", sa.JSON(), nullable=False),
        sa.CheckConstraint("outcome IN ('hand_over', 'wait', 'drop', 'keep')", name=op.f("ck_handover_outcome_known")),
        sa.CheckConstraint(
            "(outcome = 'hand_over') = (successor_id IS NOT NULL)", name=op.f("ck_handover_successor_if_handed_over")
        ),
        sa.ForeignKeyConstraint(["departure_id"], ["departure.id"], name=op.f("fk_handover_departure_id_departure")),
        sa.ForeignKeyConstraint(["successor_id"], ["person.id"], name=op.f("fk_handover_successor_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_handover")),
    )
    op.create_index(op.f("ix_handover_departure_id"), "handover", ["departure_id"])
    op.create_table(
        "uninvited_official",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_uninvited_official_meeting_id_meeting")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_uninvited_official_person_id_person")),
        sa.PrimaryKeyConstraint("meeting_id", "person_id", name=op.f("pk_uninvited_official")),
    )
    with op.batch_alter_table("invitee", schema=None) as batch_op:
        batch_op.add_column(sa.Column("office", sa.String(length=40), nullable=True))
        batch_op.create_check_constraint(
            batch_op.f("ck_invitee_office_known"), "office IN ('director', 'administrator')"
        )
    op.execute(_MARK_OFFICIALS)
    op.execute(_KEEP_LEFT_OUT)


def downgrade() -> None:
    with op.batch_alter_table("invitee", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_invitee_office_known"), type_="check")
        batch_op.drop_column("office")
    op.drop_table("uninvited_official")
    op.drop_table("handover")
    op.drop_table("departure")
