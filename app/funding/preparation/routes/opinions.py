"""Pages for group members: the opinions requested of them, and writing one."""

from dataclasses import dataclass
from functools import partial

from flask import flash, render_template, request

from app.funding.applications import domain, notifications, policies
from app.funding.applications import queries as application_queries
from app.funding.applications.models import Application, Opinion, Preparation
from app.funding.applications.routes import ONE, get_application_or_404, pages, redirect_to_page
from app.funding.preparation import queries
from app.funding.preparation.domain import Ground
from app.funding.preparation.forms import OpinionForm
from app.funding.preparation.services import rounds as services
from app.funding.preparation.services.opinions import (
    can_see_round_opinions,
    recuse,
    save_opinion,
    send_opinion,
    validate_complete_opinion,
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
    requested = queries.list_requested_opinions(db.session(), require_actor().person_id, clock.today())
    waiting = [row for row in requested if row.waits]
    waiting.sort(key=lambda row: (row.by_when is None, row.by_when))
    return render_template(
        "funding/preparation/opinions.html",
        waiting=waiting,
        answered=[row for row in requested if not row.waits],
        today=clock.today(),
    )


@dataclass(frozen=True, slots=True)
class _OpinionContext:
    """The application, round and opinions for a member who writes an opinion."""

    application: Application
    access: domain.Access
    round_: Preparation
    own_opinions: list[Opinion]
    chosen: Opinion

    @property
    def writable(self) -> bool:
        """Say whether the opinion can still be written."""
        is_in_preparation = self.application.state is domain.ApplicationState.IN_PREPARATION
        return self.round_.open and is_in_preparation and self.chosen.state is domain.OpinionState.OPEN

    @property
    def late(self) -> bool:
        """Say whether the day for the opinion has passed without one."""
        due = self.round_.by_when
        return self.writable and due is not None and due < clock.today()


def _load_opinion_context(application_id: int) -> _OpinionContext:
    """Load the user's opinions in the latest round; raises NotFound if there are none.

    The chosen opinion is the one named in the URL, or else the first open one.
    """
    session = db.session()
    application, access = get_application_or_404(application_id, policies.GIVE_OPINION)
    latest_round = queries.find_latest_round(session, application_id)
    own_opinions = queries.list_own_opinions(session, latest_round, require_actor().person_id) if latest_round else []
    if latest_round is None or not own_opinions:
        raise NotFound
    member_id = request.args.get("medlem", type=int)
    waiting = [candidate for candidate in own_opinions if candidate.state is domain.OpinionState.OPEN]
    chosen = next(
        (candidate for candidate in own_opinions if candidate.member_organisation_id == member_id),
        (waiting or own_opinions)[0],
    )
    return _OpinionContext(application, access, latest_round, own_opinions, chosen)


@pages.route(_ONE, methods=GET_POST)
@requires(policies.GIVE_OPINION)
def opinion(application_id: int) -> ViewResponse:
    """Show the application in short and the person's organisation's opinion, and save it."""
    try:
        context = _load_opinion_context(application_id)
    # Her list and her e-mail link here even after another group has taken over.
    except NotFound:
        get_application_or_404(application_id, policies.GIVE_OPINION)
        latest_round = queries.find_latest_round(db.session(), application_id)
        if latest_round is None or wants_json() or policies.has_seat_in_body(require_actor(), latest_round.body_id):
            raise
        flash(f"Ansökan har lämnats till {latest_round.group} för beredning.", "info")
        return redirect_to_page("applications.preparation", application_id)
    form = OpinionForm.for_opinion(context.chosen)
    if form.validate_on_submit():
        for _ in form.save_attempts():
            save = form.with_number_explanation(notifications.get_screening_place(context.application), save_opinion)
            saved_opinion = form.run_for_result(
                save, actor=require_actor(), opinion_id=context.chosen.id, **form.service_kwargs
            )
        if saved_opinion and request.form.get("do") == "send":
            _validate_before_sending(context.application, saved_opinion, form)
        if saved_opinion and not form.summary_errors:
            return _respond_after_saving(application_id, saved_opinion, form)
    if form.summary_errors and wants_json():
        return autosave_failed(form)
    return _render_opinion_page(context, form)


def _validate_before_sending(application: Application, saved_opinion: Opinion, form: OpinionForm) -> None:
    """Show on the form what is missing before sending; the draft stays saved."""
    form.rebase_on(saved_opinion.version_id)
    if not saved_opinion.ground:
        with form.catch_domain_errors():
            validate_complete_opinion(saved_opinion, application)


def _respond_after_saving(application_id: int, saved_opinion: Opinion, form: OpinionForm) -> ViewResponse:
    if wants_json():
        return autosave_ok(form, version=saved_opinion.version_id)
    if request.form.get("do") == "send":
        return redirect_to_page("applications.opinion_send", application_id, opinion_id=saved_opinion.id)
    message = "Utkastet är sparat. Bara ni som företräder medlemmen ser det."
    member_id = saved_opinion.member_organisation_id
    return redirect_to_page("applications.opinion", application_id, message, medlem=member_id)


def _render_opinion_page(context: _OpinionContext, form: OpinionForm) -> ViewResponse:
    session, application, actor = db.session(), context.application, require_actor()
    return form.render(
        "funding/preparation/opinion.html",
        opinion_page=context,
        application=application,
        answers=application_queries.get_effective_answers(session, application.id),
        comparison=ruling_queries.build_comparison(session, application),
        years=queries.list_applied_years(session, application.id),
        files=application_queries.list_effective_attachments(session, context.access),
        visible=can_see_round_opinions(session, actor=actor, access=context.access, round_=context.round_),
        hints=services.list_own_recusal_hints(
            session, access=context.access, person_id=actor.person_id, member=context.chosen.organisation
        ),
    )


@pages.route(f"{_ONE}/<int:opinion_id>/skicka", methods=GET_POST)
@requires(policies.GIVE_OPINION)
def opinion_send(application_id: int, opinion_id: int) -> ViewResponse:
    """Show the opinion for a last review; on POST, send and lock it."""
    context = _load_opinion_context(application_id)
    own_opinion = db.or_404({candidate.id: candidate for candidate in context.own_opinions}.get(opinion_id))
    form = VersionForm(version=own_opinion.version_id)
    if form.is_stale():
        return redirect_to_page("applications.opinion_send", application_id, opinion_id=own_opinion.id)
    service = (
        partial(recuse, ground=Ground(own_opinion.ground), text=own_opinion.text)
        if own_opinion.ground
        else send_opinion
    )
    if form.run_on_submit(service, opinion_id=own_opinion.id):
        message = _SENT if own_opinion.state is domain.OpinionState.SENT else _RECUSED
        member_id = own_opinion.member_organisation_id
        return redirect_to_page("applications.opinion", application_id, message, medlem=member_id)
    template = "funding/preparation/opinion_send.html"
    return form.render(template, application=context.application, opinion=own_opinion)
