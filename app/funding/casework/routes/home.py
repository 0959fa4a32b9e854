"""The header (a grant's "home") with heading, status and tabs, which all pages of one grant share.

Some of the pages belong to packages that this one imports, and those cannot import it back. Their templates therefore
call ``build_initiative_home`` and ``find_case_home`` as Jinja globals.
"""

from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING

from flask import url_for

from app.funding.applications import policies, queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.casework.domain.status import StatusFacts, get_grant_status
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.routes import find_readable_initiative, get_status
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, url_if_allowed

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.funding.initiatives.models import Initiative


@dataclass(frozen=True, slots=True)
class GrantHome:
    """A grant's header for one reader. ``tabs`` maps labels to URLs."""

    heading: str
    status: tuple[str, str]
    owner: str
    case: Case | None
    tabs: dict[str, str]
    is_initiative: bool  # False while it is only an application, without a signed agreement


def build_initiative_home(initiative: Initiative) -> GrantHome:
    """Build the header of an initiative that the user may read."""
    application = initiative.application
    if application and not queries.filter_readable_ids(db.session(), require_actor(), [application.id]):
        application = None
    owner = "Eget projekt" if initiative.is_own else _describe_owner(initiative)
    tabs = _map_tabs(initiative, application, initiative.case)
    return GrantHome(initiative.name, get_status(initiative), owner, initiative.case, tabs, is_initiative=True)


def _describe_owner(initiative: Initiative) -> str:
    """Name the owner, and one that is to take over."""
    return initiatives.describe_owners(initiative, clock.today(), date.max)


def build_application_home(
    application: Application, access: Access, *, for_applicant: bool = False, last_decision: DecisionKind | None = None
) -> GrantHome:
    """Build the header of an application that the user may read.

    An application to change a grant (it has ``extends_id``) gets the initiative's tabs, but keeps its own title and
    case. It shows its own status until its agreement is signed.
    """
    initiative = find_readable_initiative(db.session(), application.extends_id or application.id, require_actor())
    is_signed = initiative is not None and application.id in initiative.application_ids
    facts = StatusFacts(
        state=application.state,
        outcome=application.outcome,
        is_declined=application.declined_on is not None,
        completion_open=access.completion_open,
        last_decision=last_decision,
        initiative_status=get_status(initiative) if initiative and is_signed else None,
    )
    status = get_grant_status(facts, for_applicant=for_applicant)
    tabs = _map_tabs(initiative, application, application.case)
    home = GrantHome(application.title, status, application.applicant, application.case, tabs, is_signed)
    if initiative and initiative.application_id == application.id:  # the initiative's original application
        return replace(home, heading=initiative.name, owner=_describe_owner(initiative))
    return home


def find_case_home(case: Case) -> GrantHome | None:
    """Return the header of the grant that a case is about, for a reader of the register."""
    session = db.session()
    if application := queries.find_application_for_case(session, case.id):
        access = queries.load_access(session, application)
        is_readable = require_actor().may(policies.READ_APPLICATION, access)
        return build_application_home(application, access) if is_readable else None
    initiative = initiatives.find_initiative_for_case(session, case.id)
    return build_initiative_home(initiative) if initiative else None


def _map_tabs(initiative: Initiative | None, application: Application | None, case: Case | None) -> dict[str, str]:
    tabs = {}
    if initiative:
        tabs["Sammanfattning"] = url_for("followup.initiative", initiative_id=initiative.id)
    if application:
        tabs[application.noun.capitalize()] = url_for("applications.workspace", application_id=application.id)
    if initiative and not initiative.is_own:
        tabs["Ekonomi"] = url_for("money.show", initiative_id=initiative.id)
    if initiative:
        tabs["Rapporter"] = url_for("followup.reports", initiative_id=initiative.id)
    if case and (case_url := url_if_allowed("registry.case", case_id=case.id)):
        tabs["Handlingar"] = case_url
    return tabs
