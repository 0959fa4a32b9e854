"""Stored facts that cannot both be true, as SQLite queries that share no code with the product.

Each query selects the ids of the rows that disagree. A draft of the minutes may disagree with itself, so the queries
about minutes read only locked ones. They leave out what the user has confirmed at a question on the lock page.
"""

from sqlalchemy import text
from sqlalchemy.orm import Session

type Contradiction = tuple[str, int]  # a query's name and a row's id

_VIEWS = """
    WITH locked_paragraph AS (
        SELECT paragraph.*, minutes.opened_at, minutes.closed_at, minutes.closed_on
        FROM paragraph JOIN minutes USING (meeting_id)
        WHERE meeting_id IN (SELECT meeting_id FROM minutes_version WHERE voided_at IS NULL AND paragraph_id IS NULL)
    ), locked_change AS (
        SELECT change.* FROM attendance_change change JOIN locked_paragraph p ON p.id = change.from_paragraph_id
    ), round AS (
        SELECT preparation.*, group_meeting.held_on, application.decided_on, application.on_paper,
            date(application.submitted_at) AS submitted_on
        FROM preparation
        JOIN application ON application.id = preparation.application_id
        LEFT JOIN group_meeting ON group_meeting.id = preparation.meeting_id
    ), paid AS (
        SELECT payment.*, (SELECT sum(ore) FROM payment_part WHERE payment_id = payment.id) AS ore,
            (SELECT group_concat(text || year || ':' || ore) FROM payment_part WHERE payment_id = payment.id) AS parts
        FROM payment WHERE paid_on IS NOT NULL AND struck_on IS NULL
    )
"""


def _is_unconfirmed(question: str) -> str:
    """Return the SQL condition that nobody has confirmed this question about the § ``p``."""
    return f"NOT EXISTS (SELECT 1 FROM note_confirmation WHERE key = '{question}:' || p.id)"


QUERIES = {
    "a meeting is before its summons": """
        SELECT meeting.id FROM meeting JOIN summons ON summons.meeting_id = meeting.id
        WHERE summons.version = 1 AND meeting.held_on < coalesce(summons.outside_on, date(summons.sent_at))""",
    "a sub-item has no item above it": """
        SELECT id FROM agenda_item sub WHERE subordinate AND NOT EXISTS (
            SELECT 1 FROM agenda_item WHERE meeting_id = sub.meeting_id AND position < sub.position AND NOT subordinate
        )""",
    "a waiting matter is on a removed item": """
        SELECT id FROM waiting_matter
        WHERE agenda_item_id IS NOT NULL AND agenda_item_id NOT IN (SELECT id FROM agenda_item)""",
    "somebody arrives or leaves twice in a row": """
        SELECT attendance_id FROM locked_change GROUP BY attendance_id
        HAVING abs(sum(kind = 'arrived') - sum(kind = 'left')) > 1""",
    "somebody arrives or leaves outside the meeting's hours": f"""
        SELECT change.id FROM attendance_change change JOIN locked_paragraph p ON p.id = change.from_paragraph_id
        WHERE p.closed_on IS NULL AND change.clock NOT BETWEEN p.opened_at AND p.closed_at
            AND {_is_unconfirmed("time")}""",
    "a break is outside the meeting's hours": f"""
        SELECT adjournment.id FROM adjournment JOIN locked_paragraph p ON p.id = adjournment.paragraph_id
        WHERE p.closed_on IS NULL AND resumes_on IS NULL AND (starts_at < p.opened_at OR ends_at > p.closed_at)
            AND {_is_unconfirmed("time")}""",
    "somebody who is absent is recused": """
        SELECT change.id FROM locked_change change JOIN attendance ON attendance.id = change.attendance_id
        WHERE change.kind = 'recused' AND NOT attendance.present AND attendance.id NOT IN (
            SELECT attendance_id FROM attendance_change WHERE kind IN ('arrived', 'left', 'present', 'serving')
        )""",
    "a dissent has no decision": """
        SELECT dissent.id FROM dissent JOIN locked_paragraph p ON p.id = dissent.paragraph_id
        WHERE p.outcome IN ('withdrawn', 'untreated')""",
    "a new notice is dated before the broken one": """
        SELECT new.id FROM posting broken JOIN posting new USING (minutes_version_id, notice_board_id)
        WHERE new.id > broken.id AND broken.broken_at IS NOT NULL
            AND broken.corrected_on IS NULL AND new.corrected_on IS NULL
            AND new.posted_on <= broken.posted_on AND new.posted_on < date(broken.broken_at)""",
    "an appeal is stored twice": """
        SELECT max(id) FROM appeal GROUP BY paragraph_id, record_id, appealed_on, court_case HAVING count(*) > 1""",
    "a group meets before the application came": "SELECT id FROM round WHERE NOT on_paper AND held_on < submitted_on",
    "a group meets after the decision": "SELECT id FROM round WHERE held_on > decided_on",
    "opinions are due after the group meets": "SELECT id FROM round WHERE closed_at IS NULL AND due_on > held_on",
    "an opinion came before the application": """
        SELECT opinion.id FROM opinion JOIN round ON round.id = opinion.preparation_id
        WHERE NOT round.on_paper AND opinion.received_on < round.submitted_on""",
    "an agreement is signed before the decision": """
        SELECT agreement.id FROM agreement JOIN application ON application.id = agreement.application_id
        WHERE agreement.signed_on < application.decided_on""",
    "a payment is before the agreement": """
        SELECT paid.id FROM paid JOIN initiative ON initiative.id = paid.initiative_id
        WHERE paid.paid_on < (SELECT min(signed_on) FROM agreement WHERE application_id = initiative.application_id)""",
    "a payment or a repayment is stored twice": """
        SELECT max(id) FROM paid WHERE kind IN ('earlier', 'repaid')
        GROUP BY initiative_id, kind, paid_on, note, parts HAVING count(*) > 1""",
    "a claim is stored twice": """
        SELECT max(id) FROM repayment_claim claim WHERE struck_on IS NULL
        GROUP BY initiative_id, made_on, note, ore,
            (SELECT group_concat(year) FROM claim_year WHERE claim_id = claim.id)
        HAVING count(*) > 1""",
    "more is claimed than is paid": """
        SELECT initiative_id FROM repayment_claim claim WHERE struck_on IS NULL GROUP BY initiative_id
        HAVING sum(ore) > (
            SELECT total(ore) FROM paid WHERE initiative_id = claim.initiative_id AND kind <> 'repaid'
        )""",
    "an accepted report ends after the initiative": """
        SELECT report.id FROM progress_report report JOIN initiative ON initiative.id = report.initiative_id
        WHERE report.state = 'accepted' AND NOT report.final AND report.ends_on > initiative.ends_on""",
}

# These must hold when the minutes are locked. A meeting may move afterwards, and the minutes then keep its former day.
QUERIES_AT_LOCK = {
    "a matter is tabled to a day without a meeting": f"""
        SELECT p.id FROM locked_paragraph p JOIN decision_clause clause ON clause.paragraph_id = p.id
        WHERE clause.text LIKE '%till sammanträdet den%'
            AND p.tabled_until NOT IN (SELECT held_on FROM meeting WHERE state <> 'cancelled')
            AND {_is_unconfirmed("tabled_to_moved")}"""
}


def find_contradictions(session: Session) -> set[Contradiction]:
    queries = QUERIES | QUERIES_AT_LOCK
    return {(name, row_id) for name, query in queries.items() for row_id in session.scalars(text(_VIEWS + query))}
