"""Pages for an application's collaborators and their comments to each other."""

from typing import Any

from flask import flash

from app.funding.applications import policies
from app.funding.applications import queries as application_queries
from app.funding.applications import routes as application_routes
from app.funding.applications.domain import PART_WORDS, Access, WriterPart
from app.funding.applications.models import Application
from app.funding.applying import queries, routes
from app.funding.applying.domain import completions
from app.funding.applying.forms import ColleagueForm, ContactForm, PartForm, RemarkForm
from app.funding.applying.services import collaborators as services
from app.funding.applying.services import invitations
from app.funding.applying.services.collaborators import remarks_place, replace_contact
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to

_PEOPLE = f"{application_routes.ONE}/medarbetare"
_PERSON = f"{_PEOPLE}/<int:person_id>"


@application_routes.view(_PEOPLE, policies.READ_APPLICATION, GET_POST)
def collaborators(application: Application, access: Access) -> ViewResponse:
    """List an application's collaborators; on POST, invite a colleague."""
    form = ColleagueForm()
    if form.is_submitted():
        application_routes.opened(application.id, policies.SUBMIT_APPLICATION)
    if form.run_on_submit(invitations.invite, application_id=application.id):
        message = f"Inbjudan till {form.email.data} väntar på svar."
        return application_routes.see_page("applications.collaborators", application.id, message)
    return _people_page(application, access, form)


@application_routes.view(
    f"{application_routes.ONE}/inbjudningar/<int:invitation_id>/aterkalla",
    policies.SUBMIT_APPLICATION,
    application_routes.POST,
)
def withdraw_invitation(application: Application, _: Access, invitation_id: int) -> ViewResponse:
    with db.transaction() as session:
        invitations.withdraw(
            session,
            actor=require_actor(),
            application_id=application.id,
            invitation_id=invitation_id,
        )
    message = "Inbjudan gäller inte längre."
    return application_routes.see_page("applications.collaborators", application.id, message)


def _inviting(application_id: int) -> dict[str, Any]:
    """Build the service arguments for inviting a person and e-mailing them the links."""
    page = application_routes.application_page(application_id)
    return {
        "application_id": application_id,
        "link_of": application_routes.login_link,
        "page": page,
    }


def _people_page(application: Application, access: Access, form: ColleagueForm) -> ViewResponse:
    found = application_queries.collaborators(db.session(), application.id)
    forms = {
        one.person_id: PartForm(formdata=None, prefix=f"p{one.person_id}-", part=str(one.part))
        for one in found
    }
    return form.render(
        "funding/applying/collaborators.html",
        application=application,
        leads=require_actor().may(policies.SUBMIT_APPLICATION, access),
        people=found,
        only_submitter=services.find_only_submitter(found),
        invitations=queries.list_invitations(db.session(), application.id),
        words=PART_WORDS,
        forms=forms,
    )


@application_routes.view(f"{_PERSON}/uppgift", policies.SUBMIT_APPLICATION, application_routes.POST)
def collaborator_part(application: Application, access: Access, person_id: int) -> ViewResponse:
    """Change what one colleague may do."""
    form, refused = PartForm(prefix=f"p{person_id}-"), ColleagueForm(formdata=None)
    if form.validate_on_submit() and refused.run_service(
        services.change_part,
        actor=require_actor(),
        application_id=application.id,
        person_id=person_id,
        part=WriterPart(form.part.data),
    ):
        return application_routes.see_page(
            "applications.collaborators", application.id, "Uppgiften är ändrad."
        )
    refused.general_errors += [text for _, text in form.summary_errors]
    return _people_page(application, access, refused)


@application_routes.view(f"{_PERSON}/ta-bort", policies.COMMENT_APPLICATION, GET_POST)
def collaborator_remove(application: Application, _: Access, person_id: int) -> ViewResponse:
    """Confirm, then remove a collaborator. Anyone may leave; submitters remove others."""
    leaves = person_id == require_actor().person_id
    if not leaves:
        application_routes.opened(application.id, policies.SUBMIT_APPLICATION)
    person = services.colleague(db.session(), application.id, person_id).person
    form = Form()
    if form.run_on_submit(
        services.remove_collaborator, application_id=application.id, person_id=person_id
    ):
        if leaves:
            flash("Du har lämnat ansökan.", "success")
            return redirect_to("applications.index")
        flash(f"{person.name} arbetar inte längre med ansökan.", "success")
        return application_routes.see_page("applications.collaborators", application.id)
    page = "funding/applying/collaborator_remove.html"
    return form.render(page, application=application, person=person, leaves=leaves)


@application_routes.pages.route(f"{application_routes.ONE}/byt-kontakt", methods=GET_POST)
@requires(policies.REPLACE_CONTACT)
def change_contact(application_id: int) -> ViewResponse:
    """Let the office replace an application's contact, seeing only name and writers."""
    session = db.session()
    found = application_queries.application(session, application_id)
    form = ContactForm.choosing(application_queries.collaborators(session, application_id))
    if form.run_on_submit(
        replace_contact, leaving_id=form.leaving.data or None, **_inviting(found.id)
    ):
        return application_routes.back_from("applications.change_contact", found, form.mailed)
    return form.render("funding/applying/contact.html", application=found)


def remarks_on(application_id: int, key: str) -> dict[str, object]:
    """Return a page's comments and a blank comment form, for ``remarks_box``."""
    found = queries.comments(db.session(), application_id, key)
    return {"key": key, "found": found, "form": RemarkForm(formdata=None)}


@application_routes.view(
    f"{application_routes.ONE}/del/<key>/kommentar",
    policies.COMMENT_APPLICATION,
    application_routes.POST,
)
def comment(found: Application, _: Access, key: str) -> ViewResponse:
    """Add a comment on one page of the form."""
    title = db.or_404(completions.titles(found.form).get(key))
    form = RemarkForm()
    add = form.explaining(remarks_place(found.id), services.add_comment)
    if form.run_on_submit(add, application_id=found.id, key=key):
        return routes.see_part(found.id, key, "Kommentaren är sparad.")
    return form.render(
        "funding/applying/comment.html",
        application=found,
        title=title,
        key=key,
        back=application_routes.part_address(found.id, key),
    )


@application_routes.view(
    f"{application_routes.ONE}/kommentar/<int:comment_id>/klar",
    policies.COMMENT_APPLICATION,
    application_routes.POST,
)
def settle_comment(found: Application, _: Access, comment_id: int) -> ViewResponse:
    """Mark a comment as settled."""
    with db.transaction() as session:
        settled = services.settle_comment(
            session, actor=require_actor(), application_id=found.id, comment_id=comment_id
        )
    return routes.see_part(found.id, settled.key, "Kommentaren är markerad som klar.")
