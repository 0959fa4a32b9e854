"""Pages for group members: the opinions requested of them, and writing one."""

from dataclasses import dataclass
from functools import partial

from flask import flash, render_template, request

from app.funding.applications import domain, notifications, policies
from app.funding.applications import queries as application_queries
from app.funding.applications.models import Application, Opinion, Preparation
from app.funding.applications.routes import ONE, opened, pages, see_page
from app.funding.preparation import queries
from app.funding.preparation.domain import Ground
from app.funding.preparation.forms import OpinionForm
from app.funding.preparation.services import rounds as services
from app.funding.preparation.services.opinions import (
    check_whole,
    may_see,
    recuse,
    save_opinion,
    send_opinion,
)
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, autosave_failed, autosave_ok, wants_json

_SENT = "Yttrandet är skickat och låst. Nu ser du vad de andra har svarat."
_RECUSED = "Jävet är anmält. Vad de andra har svarat visas när ansökan är avgjord."
_ONE = f"{ONE}/beredning/yttrande"


@pages.get("/yttranden")
@requires(policies.GIVE_OPINION)
def opinions() -> ViewResponse:
    """List the opinions requested of the user, open ones first."""
    asked = queries.asked_of(db.session(), require_actor().person_id, clock.today())
    waiting = [row for row in asked if row.waits]
    waiting.sort(key=lambda row: (row.by_when is None, row.by_when))
    return render_template(
        "funding/preparation/opinions.html",
        waiting=waiting,
        answered=[row for row in asked if not row.waits],
        today=clock.today(),
    )


@dataclass(frozen=True, slots=True)
class _Desk:
    """The application, round and opinions for a member who writes an opinion."""

    application: Application
    access: domain.Access
    standing: Preparation
    own: list[Opinion]
    chosen: Opinion

    @property
    def writable(self) -> bool:
        """Say whether the opinion can still be written."""
        goes_on = self.application.state is domain.ApplicationState.IN_PREPARATION
        return self.standing.open and goes_on and self.chosen.state is domain.OpinionState.OPEN

    @property
    def late(self) -> bool:
        """Say whether the day for the opinion has passed without one."""
        due = self.standing.by_when
        return self.writable and due is not None and due < clock.today()


def _desk(application_id: int) -> _Desk:
    """Load the user's opinions in the latest round; raises NotFound if there are none.

    The chosen opinion is the one named in the URL, or else the first open one.
    """
    session = db.session()
    application, access = opened(application_id, policies.GIVE_OPINION)
    standing = queries.standing(session, application_id)
    own = queries.own_opinions(session, standing, require_actor().person_id) if standing else []
    if standing is None or not own:
        raise NotFound
    wanted = request.args.get("medlem", type=int)
    waiting = [one for one in own if one.state is domain.OpinionState.OPEN]
    chosen = next((one for one in own if one.member_organisation_id == wanted), (waiting or own)[0])
    return _Desk(application, access, standing, own, chosen)


@pages.route(_ONE, methods=GET_POST)
@requires(policies.GIVE_OPINION)
def opinion(application_id: int) -> ViewResponse:
    """Show the application in short and the person's organisation's opinion, and save it."""
    try:
        desk = _desk(application_id)
    # Her list and her e-mail link here even after another group has taken over.
    except NotFound:
        opened(application_id, policies.GIVE_OPINION)
        now = queries.standing(db.session(), application_id)
        if now is None or wants_json() or policies.sits_in(require_actor(), now.body_id):
            raise
        flash(f"Ansökan har lämnats till {now.group} för beredning.", "info")
        return see_page("applications.preparation", application_id)
    form = OpinionForm.for_opinion(desk.chosen)
    if form.validate_on_submit():
        for _ in form.save_attempts():
            save = form.explaining(
                notifications.get_screening_place(desk.application), save_opinion
            )
            row = form.run_for_result(
                save, actor=require_actor(), opinion_id=desk.chosen.id, **form.service_kwargs
            )
        if row and request.form.get("do") == "send":
            _check_before_reading(desk.application, row, form)
        if row and not form.summary_errors:
            return _after_saving(application_id, row, form)
    if form.summary_errors and wants_json():
        return autosave_failed(form)
    return _opinion_page(desk, form)


def _check_before_reading(application: Application, row: Opinion, form: OpinionForm) -> None:
    """Show on the form what is missing before sending; the draft stays saved."""
    form.rebase_on(row.version_id)
    if not row.ground:
        with form.catch_domain_errors():
            check_whole(row, application)


def _after_saving(application_id: int, row: Opinion, form: OpinionForm) -> ViewResponse:
    if wants_json():
        return autosave_ok(form, version=row.version_id)
    if request.form.get("do") == "send":
        return see_page("applications.opinion_send", application_id, opinion_id=row.id)
    told = "Utkastet är sparat. Bara ni som företräder medlemmen ser det."
    member = row.member_organisation_id
    return see_page("applications.opinion", application_id, told, medlem=member)


def _opinion_page(desk: _Desk, form: OpinionForm) -> ViewResponse:
    session, application, actor = db.session(), desk.application, require_actor()
    return form.render(
        "funding/preparation/opinion.html",
        desk=desk,
        application=application,
        answers=application_queries.counting_answers(session, application.id),
        comparison=ruling_queries.comparison(session, application),
        years=queries.applied_years(session, application.id),
        files=application_queries.counting_files(session, desk.access),
        visible=may_see(session, actor=actor, access=desk.access, round_=desk.standing),
        hints=services.own_hints(
            session,
            access=desk.access,
            person_id=actor.person_id,
            member=desk.chosen.organisation,
        ),
    )


@pages.route(f"{_ONE}/<int:opinion_id>/skicka", methods=GET_POST)
@requires(policies.GIVE_OPINION)
def opinion_send(application_id: int, opinion_id: int) -> ViewResponse:
    """Show the opinion for a last review; on POST, send and lock it."""
    desk = _desk(application_id)
    row = db.or_404({one.id: one for one in desk.own}.get(opinion_id))
    form = VersionForm(version=row.version_id)
    if form.is_stale():
        return see_page("applications.opinion_send", application_id, opinion_id=row.id)
    give = partial(recuse, ground=Ground(row.ground), text=row.text) if row.ground else send_opinion
    if form.run_on_submit(give, opinion_id=row.id):
        told = _SENT if row.state is domain.OpinionState.SENT else _RECUSED
        member = row.member_organisation_id
        return see_page("applications.opinion", application_id, told, medlem=member)
    page = "funding/preparation/opinion_send.html"
    return form.render(page, application=desk.application, opinion=row)
