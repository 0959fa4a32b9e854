"""Takes titles with confidential or masked words out of the public register (rule O3)."""

from sqlalchemy.orm import Session

from app.association.register.services.records import set_record_public
from app.decisions.public_minutes.services import list_masked_passages
from app.documents.secret_text.domain import PassageKind
from app.documents.secret_text.queries import load_check
from app.kernel.core import clock
from app.records.exposure.domain import TITLE_KEY_PREFIX, Finding, Period
from app.records.exposure.queries import web


def hide_titles(session: Session) -> list[Finding]:
    """Withdraw the approval of each such title, and return findings for the confidential ones that were on the web."""
    check = load_check(session)
    opened_on = web.find_register_opening(session)
    findings = []
    for record in web.list_public_records(session):
        if not (sources := check.list_certain_sources(record.content)):
            continue
        set_record_public(session, None, record, is_public=False)
        masks = list_masked_passages(session, "secrecy")
        is_confidential = any(source.kind is not PassageKind.MASK or source in masks for source in sources)
        marked_on = record.confidentiality_marked_on or record.case.confidentiality_marked_on or clock.today()
        if is_confidential and opened_on and opened_on <= marked_on:
            period = Period(max(opened_on, clock.local_date(record.registered_at)), clock.today())  # at the longest
            key, reference = f"{TITLE_KEY_PREFIX}{record.id}", f"Rubriken på handling {record.number}"
            findings.append(Finding(key, reference, case_id=record.case_id, on_web=period))
    return findings
