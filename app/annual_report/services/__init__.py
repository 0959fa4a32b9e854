"""Everything that can be done with the documents of the year."""

from app.annual_report.services.adopting import freeze, place, reopen, state_decision
from app.annual_report.services.auditing import Answer, note_discharge, remove_discharge, take_audit
from app.annual_report.services.drafts import changed_since, draft_of, paper_of
from app.annual_report.services.recording import Upload
from app.annual_report.services.replacing import begin_correction
from app.annual_report.services.sending import Recipient, publish, send
from app.annual_report.services.signing import excuse, sign, sign_on_paper, take_back
from app.annual_report.services.writing import (
    add_section,
    begin,
    choose_annexes,
    choose_period,
    discard,
    explain,
    order_sections,
    remove_section,
    write,
)
