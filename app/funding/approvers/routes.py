"""The list of approvers, and the page that confirms one."""

import hashlib

from flask import Blueprint, abort, render_template
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.authentication import confirm_strongly
from app.association.organisation.domain.bodies import ROLE_WORDS
from app.funding.approvers import notifications, queries, services
from app.funding.approvers.domain import Approver
from app.funding.approvers.forms import ConfirmationForm
from app.kernel.core import clock
from app.kernel.core.actor import Role, has_role, is_auditor, is_board, is_office, permission
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.text.swedish import join_words

pages = Blueprint("approvers", __name__, url_prefix=notifications.PATH)

SEE_APPROVERS = permission("approvers.see", is_office, is_board, is_auditor)
CONFIRM_APPROVERS = permission("approvers.confirm", is_office, has_role(Role.CHAIR, Role.VICE_CHAIR))


@pages.get("")
@requires(SEE_APPROVERS)
def index() -> ViewResponse:
    """Show who can approve payments, and whose logins wait to be confirmed."""
    approvers = queries.list_approvers(db.session())
    return render_template(
        "funding/approvers/index.html",
        approvers=approvers,
        confirmers=queries.find_confirmers(db.session(), approvers),
        role_words=ROLE_WORDS,
        join_words=join_words,
        today=clock.today(),
        own_id=require_actor().person_id,
    )


@pages.route("/<int:person_id>", methods=GET_POST)
@requires(CONFIRM_APPROVERS)
def confirm(person_id: int) -> ViewResponse:
    """Confirm, with a second factor, that a login belongs to its person."""
    session, actor = db.session(), require_actor()
    approvers = queries.list_approvers(session)
    candidate = db.or_404(next((row for row in approvers if row.person_id == person_id), None))
    if candidate.is_established:
        return flash_and_redirect(f"{candidate.name} är bekräftad.", ".index")
    confirmers = queries.find_confirmers(session, approvers)[person_id]
    if all(row.person_id != actor.person_id for row in confirmers):
        abort(403)
    form = ConfirmationForm(data={"version": candidate.last_entry_id})
    if form.validate_on_submit() and form.run_service(_reauthenticate_and_confirm, form, candidate):
        return flash_and_redirect(f"{candidate.name} är bekräftad.", ".index")
    form.version.data = candidate.last_entry_id
    return form.render(
        "funding/approvers/confirm.html",
        candidate=candidate,
        role=ROLE_WORDS[candidate.role],
        sha256=_hash_candidate(candidate),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def _hash_candidate(candidate: Approver) -> str:
    """Return the digest that a passkey or e-ID confirmation is bound to."""
    return hashlib.sha256(f"attestant {candidate.person_id}".encode()).hexdigest()


def _reauthenticate_and_confirm(session: Session, form: ConfirmationForm, candidate: Approver) -> None:
    actor, person_id = require_actor(), candidate.person_id
    statement = "Jag bekräftar en attestants användarkonto"
    confirm_strongly(session, actor=actor, bound_to=_hash_candidate(candidate), statement=statement, **form.credentials)
    services.confirm_approver(session, actor=actor, person_id=person_id, last_entry_id=form.expected_version)
