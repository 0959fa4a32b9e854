"""Pages for choosing the group that follows an initiative, and for its members, who read only the accepted reports."""

from flask import Blueprint, render_template

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import HANDLE_INITIATIVE
from app.funding.initiatives.services import set_following_group
from app.funding.reports.documents import omit_participant_counts
from app.funding.reports.domain.periods import FOLLOW_REPORTS
from app.funding.reports.forms import FollowingForm
from app.funding.reports.models import ReportVersion
from app.funding.reports.queries import access, schedules
from app.funding.reports.routes.panels import build_public_panel
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

pages = Blueprint("following", __name__, url_prefix="/insatser")


@pages.route("/<int:initiative_id>/grupp", methods=GET_POST)
@requires(HANDLE_INITIATIVE)
def choose(initiative_id: int) -> ViewResponse:
    """Name the group that follows an initiative, or none."""
    initiative = initiatives.get_initiative(db.session(), initiative_id)
    bodies = organisation.list_bodies(db.session(), clock.today())
    form = FollowingForm(body_id=initiative.following_body_id or 0)
    form.body_id.choices = {"0": "Ingen grupp"} | {
        str(body.id): body.name for body in bodies if body.kind is BodyKind.PREPARATORY
    }
    if form.run_on_submit(set_following_group, initiative=initiative):
        return flash_and_redirect("Valet av grupp är sparat.", "followup.reports", initiative_id=initiative_id)
    return form.render("funding/reports/following_choose.html", initiative=initiative)


def _load_followed() -> list[schedules.Schedule]:
    return list(schedules.load_schedules(db.session(), initiatives.list_followed(db.session(), require_actor())))


def _map_approved(schedule: schedules.Schedule) -> dict[int, ReportVersion]:
    """Return each report's last accepted version, if the user may read it: a member may not once it is corrected."""
    approved = {}
    for number in sorted(schedule.rows):
        for version in access.list_readable_versions(db.session(), require_actor(), schedule, number):
            if version.accepted_at and not version.file_version.is_erased:
                approved[number] = version
    return approved


@pages.get("/gruppens")
@requires(FOLLOW_REPORTS)
def index() -> ViewResponse:
    followed = [(schedule, _map_approved(schedule)) for schedule in _load_followed()]
    return render_template("funding/reports/following.html", followed=followed)


@pages.get("/gruppens/<int:initiative_id>/<int:number>")
@requires(FOLLOW_REPORTS)
def report(initiative_id: int, number: int) -> ViewResponse:
    schedule = db.or_404(next((row for row in _load_followed() if row.initiative.id == initiative_id), None))
    version = db.or_404(_map_approved(schedule).get(number))
    return render_template(
        "funding/reports/following_report.html",
        schedule=schedule,
        number=number,
        initiative=schedule.initiative,
        refused={line: refusal.ore for line, refusal in version.refusals.items() if refusal.ore},
        d=omit_participant_counts(db.require(version.file_version.data)),
        results=build_public_panel(db.session(), schedule.initiative),
    )
