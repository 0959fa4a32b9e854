"""The page that turns features on and off."""

from collections.abc import Set as AbstractSet

from flask import flash, request, url_for

from app.association.accounts.routes.login_pages import redirect_within_site
from app.association.organisation import queries
from app.association.organisation.domain.features import check_features
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.forms.features import FeaturesForm
from app.association.organisation.routes import pages
from app.association.organisation.services.features import choose_features
from app.association.reminders.services import awaited
from app.kernel.core import clock
from app.kernel.core.features import Feature, filter_shown, is_shown
from app.kernel.core.todo import sort_tasks, tasks
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, sanitize_redirect_url


@pages.route("/forbundet/installningar/delar", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def features() -> ViewResponse:
    """Choose the features; ask once more before open work is hidden."""
    session = db.session()
    hidden = queries.get_hidden_features(session)
    form = FeaturesForm(data={"features": [feature.value for feature in Feature if feature not in hidden]})
    has_group = queries.find_preparatory_group(session, clock.today()) is not None
    back = sanitize_redirect_url(request.args.get("next"), url_for("association.settings"))
    open_work: list[str] = []
    to_hide = ""
    if form.validate_on_submit():
        chosen_features = form.to_features()
        with form.catch_domain_errors():
            check_features(chosen_features)
            to_hide = " ".join(sorted(set(Feature) - chosen_features))
            if request.form.get("confirmed") != to_hide:
                open_work = _list_open_work(hidden, set(Feature) - chosen_features)
        if not (form.summary_errors or open_work) and form.run_service(
            choose_features,
            actor=require_actor(),
            features=chosen_features,
            group_name="" if has_group else form.group_name.data or "",
        ):
            flash("Valet av delar är sparat.", "success")
            return redirect_within_site(back)
    return form.render(
        "association/organisation/features.html", has_group=has_group, open_work=open_work, to_hide=to_hide, back=back
    )


def _list_open_work(before: AbstractSet[Feature], after: AbstractSet[Feature]) -> list[str]:
    """List the user's tasks, and what others are reminded of, that the change would hide."""
    session, actor, today = db.session(), require_actor(), clock.today()
    open_tasks = [
        task
        for list_tasks in filter_shown(tasks, before)
        if not is_shown(list_tasks, after)
        for task in list_tasks(session, actor, today)
    ]
    reminders = [
        f"{reminder.title}: {reminder.thing} väntas från {reminder.who}"
        for list_awaited in filter_shown(awaited, before)
        if not is_shown(list_awaited, after)
        for reminder in list_awaited(session, today)
    ]
    return [task.text for task in sort_tasks(open_tasks)] + reminders
