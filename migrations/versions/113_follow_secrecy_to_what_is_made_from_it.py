"""Store the links that secrecy follows, and what people have already decided to show.

Revision: 113, after 112
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "113"
down_revision = "112"
branch_labels = None
depends_on = None

_INDEXES = (
    ("annex", "file_version_id"),
    ("annex", "paragraph_id"),
    ("meeting", "case_id"),
    ("minutes_version", "meeting_id"),
    ("paragraph", "agenda_item_id"),
    ("paragraph", "record_id"),
)
_MARKED = {
    "agenda_item": "secrecy != ''",
    "annex": "secrecy != ''",
    "case_file": "confidentiality_provision != ''",
    "masking": "provision != ''",
    "paragraph": "behind_closed_doors IS true",
    "record": "confidentiality_provision != ''",
}


def upgrade() -> None:
    op.create_table(
        "kept_mark", _key("file_version_id", "file_version"), sa.Column("provision", sa.Text(), nullable=False)
    )
    op.create_table(
        "item_copy",
        _key("agenda_item_id", "agenda_item", "CASCADE"),
        sa.Column("original_id", sa.Integer(), sa.ForeignKey("agenda_item.id", ondelete="CASCADE"), nullable=False),
    )
    op.create_table(
        "quoted_matter",
        _key("waiting_matter_id", "waiting_matter", "CASCADE"),
        _key("agenda_item_id", "agenda_item", "CASCADE"),
    )
    op.create_table(
        "quoted_paragraph", _key("paragraph_id", "paragraph", "CASCADE"), _key("quoted_in_id", "paragraph", "CASCADE")
    )
    op.create_table(
        "shown_paragraph",
        _key("paragraph_id", "paragraph"),
        sa.Column("mark_table", sa.Text(), primary_key=True),
        sa.Column("mark_id", sa.Integer(), primary_key=True),
    )
    for table, column in (*_INDEXES, ("item_copy", "original_id")):
        op.create_index(op.f(f"ix_{table}_{column}"), table, [column])
    for table, condition in _MARKED.items():
        where = sa.text(condition)
        op.create_index(f"ix_{table}_marked", table, ["id"], sqlite_where=where, postgresql_where=where)
    with op.batch_alter_table("outbox_message") as batch:
        batch.add_column(sa.Column("clearance", sa.String(length=40), nullable=True))
        batch.create_check_constraint(
            batch.f("ck_outbox_message_clearance_known"), "clearance IN ('open', 'withheld', 'approved')"
        )
    op.execute(
        "INSERT INTO quoted_matter (waiting_matter_id, agenda_item_id) "
        "SELECT id, agenda_item_id FROM waiting_matter WHERE agenda_item_id IS NOT NULL "
        "UNION SELECT waiting_matter_id, agenda_item_id FROM requeued_matter"
    )
    _keep_marks_of_removed_items()
    _record_what_was_shown()


def _key(name: str, table: str, ondelete: str | None = None) -> sa.Column[int]:
    return sa.Column(
        name, sa.Integer(), sa.ForeignKey(f"{table}.id", ondelete=ondelete), primary_key=True, autoincrement=False
    )


def _keep_marks_of_removed_items() -> None:
    """Mark the summons that had a marked item last, and the next one, which quotes its heading as gone."""
    connection = op.get_bind()
    summonses = sa.text(
        "SELECT s.meeting_id, f.id, f.data FROM summons AS s JOIN file_version AS f ON f.id = s.file_version_id "
        "ORDER BY s.meeting_id, s.version"
    ).columns(data=sa.JSON)
    kept: dict[int, str] = {}
    earlier: tuple[int, int, dict[int, str]] = (0, 0, {})
    for meeting_id, file_id, data in connection.execute(summonses):
        marks = {item.get("id"): item.get("sekretess", "") for item in (data or {}).get("arenden", ())}
        earlier_meeting_id, earlier_file_id, earlier_marks = earlier
        for item_id, provision in earlier_marks.items() if meeting_id == earlier_meeting_id else ():
            if provision and item_id not in marks:
                kept |= {earlier_file_id: provision, file_id: provision}
        earlier = (meeting_id, file_id, marks)
    for file_id, provision in kept.items():
        insert = sa.text("INSERT INTO kept_mark (file_version_id, provision) VALUES (:file_id, :provision)")
        connection.execute(insert, {"file_id": file_id, "provision": provision})


def _record_what_was_shown() -> None:
    """Record the marks that a person has already decided about, for each published § that is not wholly masked.

    Earlier releases asked about the §'s own case and about closed doors. They offered to unpublish when a case was
    marked later, so minutes that are still up were left there by choice. They never asked about the item's mark,
    which counts only where the whole § was let stand.
    """
    connection = op.get_bind()
    versions = sa.text(
        "SELECT p.minutes_version_id, m.meeting_id, p.data, p.unpublished_at FROM published_version AS p "
        "JOIN minutes_version AS m ON m.id = p.minutes_version_id ORDER BY p.id"
    ).columns(data=sa.JSON)
    paragraphs = sa.text(
        "SELECT p.id, p.number, p.behind_closed_doors, c.id AS case_id, i.id AS item_id, r.id AS record_id "
        "FROM paragraph AS p "
        "LEFT JOIN record AS r ON r.id = p.record_id AND r.confidentiality_provision != '' "
        "LEFT JOIN case_file AS c ON c.id = p.case_id AND c.confidentiality_provision != '' "
        "LEFT JOIN agenda_item AS i ON i.id = p.agenda_item_id AND i.secrecy != '' "
        "WHERE p.meeting_id = :meeting_id"
    )
    standing = sa.text(
        "SELECT path FROM masking AS m WHERE minutes_version_id = :version_id AND kind = 'confidentiality' "
        "AND verdict = 'stand' AND starts_at = ends_at AND NOT EXISTS (SELECT 1 FROM masking AS later "
        "WHERE later.minutes_version_id = m.minutes_version_id AND later.key = m.key AND later.id > m.id)"
    )
    on_first_page = sa.text(
        "SELECT 'case_file', c.id FROM meeting AS m JOIN case_file AS c ON c.id = m.case_id "
        "WHERE m.id = :meeting_id AND c.confidentiality_provision != '' "
        "UNION SELECT 'record', r.id FROM meeting AS m JOIN record AS r ON r.case_id = m.case_id "
        "WHERE m.id = :meeting_id AND r.confidentiality_provision != ''"
    )
    first_page_decided = sa.text("SELECT id FROM masking WHERE minutes_version_id = :version_id AND path = 'dnr'")
    shown: set[tuple[int, str, int]] = set()
    for version_id, meeting_id, data, unpublished_at in connection.execute(versions).all():
        paths = {
            printed["tal"]: f"paragrafer.{place}"
            for place, printed in enumerate(data["paragrafer"])
            if printed.get("bakgrund") != [{"stycke": printed["rubrik"]}]
            or not printed["rubrik"].startswith("[maskat: ")
        }
        let_stand = set(connection.scalars(standing, {"version_id": version_id}))
        is_decided = connection.scalar(first_page_decided, {"version_id": version_id})
        of_meeting = connection.execute(on_first_page, {"meeting_id": meeting_id}).all() if is_decided else []
        for row in connection.execute(paragraphs, {"meeting_id": meeting_id}):
            shown |= {(row.id, table, mark_id) for table, mark_id in of_meeting}
            was_let_stand = paths.get(row.number) in let_stand
            marks = {
                "case_file": (was_let_stand or unpublished_at is None) and row.case_id,
                "paragraph": row.behind_closed_doors and row.id,
                "agenda_item": was_let_stand and row.item_id,
                "record": was_let_stand and row.record_id,
            }
            shown |= {(row.id, table, mark_id) for table, mark_id in marks.items() if mark_id and row.number in paths}
    insert = sa.text("INSERT INTO shown_paragraph (paragraph_id, mark_table, mark_id) VALUES (:id, :table, :mark_id)")
    for paragraph_id, table, mark_id in sorted(shown):
        connection.execute(insert, {"id": paragraph_id, "table": table, "mark_id": mark_id})


def downgrade() -> None:
    with op.batch_alter_table("outbox_message") as batch:
        batch.drop_constraint(batch.f("ck_outbox_message_clearance_known"), type_="check")
        batch.drop_column("clearance")
    for table in _MARKED:
        op.drop_index(f"ix_{table}_marked", table_name=table)
    for table, column in _INDEXES:
        op.drop_index(op.f(f"ix_{table}_{column}"), table_name=table)
    for table in ("shown_paragraph", "quoted_paragraph", "quoted_matter", "item_copy", "kept_mark"):
        op.drop_table(table)
