"""Beginning an application, those who write it, and their remarks to each other."""

from typing import Any

from flask import flash, request

from app.applications import domain, policies, queries, routes
from app.applications.domain import PART_WORDS, Access, ApplicationKind, WriterPart, completing
from app.applications.forms.applying import ColleagueForm, PartForm, RemarkForm, StartForm
from app.applications.forms.handling import ContactForm
from app.applications.models import Application
from app.applications.queries import applicant, changing
from app.applications.routes.changing import to_change
from app.applications.services import collaborating as services
from app.applications.services import drafting
from app.applications.services.collaborating import remarks_place, replace_contact
from app.kernel import clock, db
from app.kernel.actor import office
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.forms import Form
from app.kernel.web import BOTH, Answer, see_other

_PEOPLE = f"{routes.ONE}/medarbetare"
_PERSON = f"{_PEOPLE}/<int:person_id>"
_LARGEST_ID = 2_147_483_647  # no row has a larger one


@routes.pages.route("/ny", methods=BOTH)
@requires(policies.APPLY)
def start() -> Answer:
    """Begin an application; the office writes for one that came on paper or by e-mail."""
    session, on_paper = db.session(), office(acting(), None)
    earlier = _earlier()
    if earlier and changing.obstacle(session, earlier, changing.in_force(session, earlier)):
        return routes.see_page("applications.change", earlier.id)  # which says why not
    calls = [
        one for one in applicant.open_calls(session, clock.today()) if on_paper or one.open_to_all
    ]
    if on_paper:  # what came in time may be entered after the last day
        calls += applicant.lately_closed_calls(session, clock.today())
    form = StartForm.offering(
        calls,
        inherits=earlier is not None,
        without_call=on_paper or earlier is not None,
        chosen=request.args.get("utlysning", 0, type=int),
    )
    if form.validate_on_submit() and (
        made := form.makes(
            drafting.create_draft,
            actor=acting(),
            call_id=form.call_id.data or None,
            kind=ApplicationKind(form.kind.data),
            extends_id=earlier.id if earlier else None,
            on_paper=on_paper,
            as_file=on_paper and earlier is None and bool(form.as_file.data),
            as_last_time=not on_paper,
        )
    ):
        told = "Ansökan är påbörjad. Allt sparas medan du skriver."
        if made.organisation and earlier is None:
            told += " Organisation och kontakter kommer från er förra ansökan. Se att de stämmer."
        return routes.see_page("applications.workspace", made.id, told)
    return form.rendered(
        "applications/start.html",
        calls=calls,
        earlier=earlier,
        on_paper=on_paper,
        may_begin=calls or on_paper or earlier,
        extendable=() if earlier or on_paper else changing.changeable(session, acting()),
    )


def _earlier() -> Application | None:
    """Return the granted application that the new one goes on from; 404 for another's."""
    earlier_id = request.args.get("utgar_fran", 0, type=int)
    if not earlier_id:
        return None
    if not 0 < earlier_id <= _LARGEST_ID:
        raise NotFound
    found, _ = to_change(earlier_id)
    return found if found.outcome in domain.GRANTED else None


@routes.view(_PEOPLE, policies.READ_APPLICATION, BOTH)
def collaborators(application: Application, access: Access) -> Answer:
    """Show those who write the application; those who lead it invite and change."""
    form = ColleagueForm()
    if form.is_submitted():
        routes.opened(application.id, policies.SUBMIT_APPLICATION)
    if form.submits(services.add_collaborator, **_inviting(application.id)):
        return routes.see_page("applications.collaborators", application.id, form.mailed)
    return _people_page(application, access, form)


def _inviting(application_id: int) -> dict[str, Any]:
    """Return what a service needs to let somebody in and mail the way there."""
    page = routes.application_page(application_id)
    return {"application_id": application_id, "link_of": routes.login_link, "page": page}


def _people_page(application: Application, access: Access, form: ColleagueForm) -> Answer:
    found = queries.collaborators(db.session(), application.id)
    forms = {
        one.person_id: PartForm(formdata=None, prefix=f"p{one.person_id}-", part=str(one.part))
        for one in found
    }
    return form.rendered(
        "applications/collaborators.html",
        application=application,
        leads=acting().may(policies.SUBMIT_APPLICATION, access),
        people=found,
        words=PART_WORDS,
        forms=forms,
    )


@routes.view(f"{_PERSON}/uppgift", policies.SUBMIT_APPLICATION, routes.POST)
def collaborator_part(application: Application, access: Access, person_id: int) -> Answer:
    """Change what one colleague may do."""
    form, refused = PartForm(prefix=f"p{person_id}-"), ColleagueForm(formdata=None)
    if form.validate_on_submit() and refused.does(
        services.change_part,
        actor=acting(),
        application_id=application.id,
        person_id=person_id,
        part=WriterPart(form.part.data),
    ):
        return routes.see_page("applications.collaborators", application.id, "Uppgiften är ändrad.")
    refused.refusal_sentences += [text for _, text in form.summary_errors]
    return _people_page(application, access, refused)


@routes.view(f"{_PERSON}/ta-bort", policies.SUBMIT_APPLICATION, BOTH)
def collaborator_remove(application: Application, _: Access, person_id: int) -> Answer:
    """Ask, and then let a colleague go."""
    person = services.colleague(db.session(), application.id, person_id).person
    form = Form()
    if form.submits(
        services.remove_collaborator, application_id=application.id, person_id=person_id
    ):
        flash(f"{person.name} arbetar inte längre med ansökan.", "success")
        if person_id == acting().person_id:
            return see_other("applications.index")
        return routes.see_page("applications.collaborators", application.id)
    page = "applications/collaborator_remove.html"
    return form.rendered(page, application=application, person=person)


@routes.pages.route(f"{routes.ONE}/byt-kontakt", methods=BOTH)
@requires(policies.REPLACE_CONTACT)
def change_contact(application_id: int) -> Answer:
    """Ask who comes and who leaves; of a draft the office sees its name and its writers only."""
    session = db.session()
    found = queries.application(session, application_id)
    form = ContactForm.choosing(queries.collaborators(session, application_id))
    if form.submits(replace_contact, leaving_id=form.leaving.data or None, **_inviting(found.id)):
        return routes.back_from("applications.change_contact", found, form.mailed)
    return form.rendered("applications/contact.html", application=found)


def remarks_on(application_id: int, key: str) -> dict[str, object]:
    """Return the remarks on a part, and the form for another, as ``remarks_box`` wants them."""
    found = applicant.comments(db.session(), application_id, key)
    return {"key": key, "found": found, "form": RemarkForm(formdata=None)}


@routes.view(f"{routes.ONE}/del/<key>/kommentar", policies.COMMENT_APPLICATION, routes.POST)
def comment(found: Application, _: Access, key: str) -> Answer:
    """Write a remark on one part."""
    title = db.required(completing.titles(found.form).get(key))
    form = RemarkForm()
    add = form.explaining(remarks_place(found.id), services.add_comment)
    if form.submits(add, application_id=found.id, key=key):
        return routes.see_part(found.id, key, "Kommentaren är sparad.")
    return form.rendered(
        "applications/comment.html",
        application=found,
        title=title,
        key=key,
        back=routes.part_address(found.id, key),
    )


@routes.view(
    f"{routes.ONE}/kommentar/<int:comment_id>/klar", policies.COMMENT_APPLICATION, routes.POST
)
def settle_comment(found: Application, _: Access, comment_id: int) -> Answer:
    """Mark a remark as settled."""
    with db.transaction() as session:
        settled = services.settle_comment(
            session, actor=acting(), application_id=found.id, comment_id=comment_id
        )
    return routes.see_part(found.id, settled.key, "Kommentaren är markerad som klar.")
