"""The form that registers an e-mail as a record, shared by uploaded messages and the inbox (Inkommet).

It proposes the record's values and its case. It also offers follow-ups: actions for a message that answers
something, such as recording a reply to a summons.
"""

from collections.abc import Callable, Sequence
from dataclasses import asdict
from datetime import datetime
from typing import TYPE_CHECKING, Any

from flask import flash, request
from sqlalchemy.orm import Session

from app.association.bounces import queries as bounces
from app.association.register import queries as register
from app.association.register.domain.records import RecordDirection
from app.association.register.routes import build_filing_form
from app.association.saved_mail import services
from app.association.saved_mail.domain.cases import Candidate, CaseProposal, Lead, extract_our_numbers, propose_case
from app.association.saved_mail.domain.proposals import Proposal
from app.association.saved_mail.queries import list_name_matches
from app.association.saved_mail.queries.related_records import Kinship, Tie, find_kinship
from app.association.saved_mail.services.follow_ups import FollowUp, list_follow_ups
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text import emails

if TYPE_CHECKING:
    from app.association.register.models import Case, Record

_REASON_BY_TIE = {
    Tie.SAME_FILE: "samma meddelande redan är diariefört",
    Tie.SAME_ID: "ett meddelande med samma id redan är diariefört",
    Tie.THREAD: "meddelandet besvarar eller vidarebefordrar e-post i ett ärende",
}


class Filing:
    """The proposals for one message, and the form that is filled in with them.

    ``dropped_on`` is the id of the case on whose page the message was uploaded, if any.
    """

    def __init__(
        self, message: emails.Message, sha256: str, *, arrived_at: datetime | None = None, dropped_on: int | None = None
    ) -> None:
        session = db.session()
        # ``proposal.letter`` is the message itself, or the original if the office has forwarded it.
        self.proposal = services.propose_record(session, message, arrived_at)
        self.kinship = find_kinship(session, sha256, message)  # registered copies of it, and mail in the same thread
        self.bounced = bounces.find_bounced(session, message)  # Klubba's own e-mail, if this says that it bounced
        subject = f"{message.subject}\n{self.proposal.letter.subject}"
        by_number = list(map(_to_candidate, register.list_cases_in_text(session, subject)))
        matches = list_name_matches(session, subject)
        cited = _find_cited_case(session, self.proposal)
        # The follow-ups depend on the case, and one can in turn suggest a case. So the case is proposed twice.
        likely_id = dropped_on or self.kinship.case_id or propose_case(subject, by_number, cited, matches).case_id
        self.follow_ups = list_follow_ups(session, require_actor(), self.proposal, sha256, likely_id)
        lead = _find_lead(session, self.kinship, self.follow_ups) or cited
        self.case = CaseProposal(dropped_on, "") if dropped_on else propose_case(subject, by_number, lead, matches)
        empty_fields = dict.fromkeys(self.proposal.unknown)  # the message does not give these, so the user must
        values = asdict(self.proposal.facts) | empty_fields | {"case_id": self.case.case_id}
        if request.method != "POST":  # a submitted form without the field must not get a default follow-up
            # A stated follow-up comes from a calendar reply and not from free text, so it is safe to preselect.
            values["deed"] = next((follow_up.key for follow_up in self.follow_ups if follow_up.is_stated), "")
        self.form = build_filing_form(
            values, self.case.among, {follow_up.key: follow_up.label for follow_up in self.follow_ups}
        )

    @property
    def follow_up_helps(self) -> dict[str, str]:
        return {follow_up.key: follow_up.help for follow_up in self.follow_ups if follow_up.help}

    def register(self, service: Callable[..., Record], **arguments: Any) -> Record | None:
        """If the form is submitted and valid, register the message and run the chosen follow-up in one transaction."""
        if not self.form.validate_on_submit():
            return None
        outcome = self.form.run_for_result(self._register, service, arguments)
        if outcome is None:
            return None
        record, sentence = outcome
        flash(f"Meddelandet är diariefört som handling {record.number}. {sentence}".strip(), "success")
        return record

    def _register(
        self, session: Session, service: Callable[..., Record], arguments: dict[str, Any]
    ) -> tuple[Record, str]:
        form = self.form
        follow_up = choose_follow_up(self.follow_ups, form.deed.data) if form.deed.data else None
        record = service(
            session,
            actor=require_actor(),
            case_id=form.case_id.data or (follow_up.case_id if follow_up else None),
            facts=form.to_facts(),
            without_mark=form.without_mark.data,
            provision=form.provision.data or "",
            **arguments,
        )
        session.flush()
        confirmation = follow_up.run(session, require_actor(), record) if follow_up else ""
        return record, confirmation


def choose_follow_up(follow_ups: Sequence[FollowUp], key: str) -> FollowUp:
    for follow_up in follow_ups:
        if follow_up.key == key:
            return follow_up
    raise DomainError("saved_mail.no_deed")


def redirect_to_answer(record: Record, **query: Any) -> ViewResponse | None:
    """Redirect to the page for writing a reply, if the user clicked the button that registers and replies."""
    if request.form.get("do") != "answer" or not record.files:
        return None
    file_id = record.files[0].file_version_id
    return redirect_to(
        "messages.answer", case_id=record.case_id, serial=record.serial, file_version_id=file_id, **query
    )


def _to_candidate(case: Case) -> Candidate:
    return Candidate(case.id, case.number, case.heading)


def _find_cited_case(session: Session, proposal: Proposal) -> Lead | None:
    """Find the case that an incoming message cites as "ert dnr". In outgoing mail that is the recipient's number."""
    numbers = extract_our_numbers(proposal.letter.text)
    if not numbers or proposal.facts.direction is not RecordDirection.IN:
        return None
    cases = register.list_cases_in_text(session, numbers)
    return Lead(_to_candidate(cases[0]), "texten anger förbundets diarienummer") if len(cases) == 1 else None


def _find_lead(session: Session, kinship: Kinship, follow_ups: Sequence[FollowUp]) -> Lead | None:
    """Suggest the case of a related, registered message, or else that of the summons that the message answers."""
    if kinship.closest:
        return Lead(_to_candidate(kinship.closest.case), _REASON_BY_TIE[kinship.closest.tie])
    for follow_up in follow_ups:
        if follow_up.is_stated and follow_up.case_id:
            return Lead(
                _to_candidate(register.get_case(session, follow_up.case_id)), "meddelandet är ett svar på kallelsen"
            )
    return None
