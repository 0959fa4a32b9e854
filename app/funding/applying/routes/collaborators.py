"""Pages for an application's collaborators and their comments to each other."""

from flask import flash, request

from app.association.bounces.services import RESEND_OFFER, has_mail_to_resend
from app.funding.agreements.queries import list_changes_under_way
from app.funding.agreements.queries.in_force import find_in_force_in_chain
from app.funding.applications import policies
from app.funding.applications import queries as application_queries
from app.funding.applications import routes as application_routes
from app.funding.applications.domain.access import PART_WORDS, Access, WriterPart
from app.funding.applications.models import Application
from app.funding.applying import queries, routes
from app.funding.applying.domain import completions
from app.funding.applying.forms import ColleagueForm, ContactForm, PartForm, SectionCommentForm
from app.funding.applying.services import collaborators as services
from app.funding.applying.services import invitations
from app.funding.applying.services.collaborators import get_comments_place, replace_contact
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

_PEOPLE = f"{application_routes.ONE}/medarbetare"
_PERSON = f"{_PEOPLE}/<int:person_id>"


@application_routes.application_view(_PEOPLE, policies.READ_APPLICATION, GET_POST)
def collaborators(application: Application, access: Access) -> ViewResponse:
    """List an application's collaborators; on POST, invite a colleague."""
    form = ColleagueForm()
    if form.is_submitted():
        application_routes.get_application_or_404(application.id, policies.SUBMIT_APPLICATION)
    if form.run_on_submit(invitations.invite, application_id=application.id):
        message = f"Inbjudan till {form.email.data} väntar på svar."
        return application_routes.redirect_to_page("applications.collaborators", application.id, message)
    return _render_collaborators_page(application, access, form)


@application_routes.application_view(
    f"{application_routes.ONE}/inbjudningar/<int:invitation_id>/aterkalla",
    policies.SUBMIT_APPLICATION,
    application_routes.POST,
)
def withdraw_invitation(application: Application, _: Access, invitation_id: int) -> ViewResponse:
    with db.transaction() as session:
        invitations.withdraw_invitation(
            session, actor=require_actor(), application_id=application.id, invitation_id=invitation_id
        )
    message = "Inbjudan gäller inte längre."
    return application_routes.redirect_to_page("applications.collaborators", application.id, message)


def _render_collaborators_page(application: Application, access: Access, form: ColleagueForm) -> ViewResponse:
    current_collaborators = application_queries.list_collaborators(db.session(), application.id)
    forms = {
        collaborator.person_id: PartForm(
            formdata=None, prefix=f"p{collaborator.person_id}-", part=str(collaborator.part)
        )
        for collaborator in current_collaborators
    }
    return form.render(
        "funding/applying/collaborators.html",
        application=application,
        leads=require_actor().may(policies.SUBMIT_APPLICATION, access),
        people=current_collaborators,
        only_submitter=services.find_only_submitter(current_collaborators),
        invitations=queries.list_invitations(db.session(), application.id),
        words=PART_WORDS,
        forms=forms,
    )


@application_routes.application_view(f"{_PERSON}/uppgift", policies.SUBMIT_APPLICATION, application_routes.POST)
def collaborator_part(application: Application, access: Access, person_id: int) -> ViewResponse:
    """Change one collaborator's part: submit, write or comment."""
    form, page_form = PartForm(prefix=f"p{person_id}-"), ColleagueForm(formdata=None)
    if form.validate_on_submit() and page_form.run_service(
        services.change_part,
        actor=require_actor(),
        application_id=application.id,
        person_id=person_id,
        part=WriterPart(form.part.data),
    ):
        return application_routes.redirect_to_page("applications.collaborators", application.id, "Uppgiften är ändrad.")
    page_form.general_errors += [text for _, text in form.summary_errors]
    return _render_collaborators_page(application, access, page_form)


@application_routes.application_view(f"{_PERSON}/ta-bort", policies.COMMENT_APPLICATION, GET_POST)
def collaborator_remove(application: Application, _: Access, person_id: int) -> ViewResponse:
    """Confirm, then remove a collaborator. Anyone may leave; submitters remove others."""
    is_self = person_id == require_actor().person_id
    if not is_self:
        application_routes.get_application_or_404(application.id, policies.SUBMIT_APPLICATION)
    person = services.get_collaborator(db.session(), application.id, person_id).person
    form = Form()
    if form.run_on_submit(services.remove_collaborator, application_id=application.id, person_id=person_id):
        if is_self:
            return flash_and_redirect("Du har lämnat ansökan.", "applications.index")
        flash(f"{person.name} arbetar inte längre med ansökan.", "success")
        return application_routes.redirect_to_page("applications.collaborators", application.id)
    template = "funding/applying/collaborator_remove.html"
    return form.render(template, application=application, person=person, leaves=is_self)


@application_routes.pages.route(f"{application_routes.ONE}/byt-kontakt", methods=GET_POST)
@requires(policies.REPLACE_CONTACT)
def change_contact(application_id: int) -> ViewResponse:
    """Let the office replace an application's contact, seeing only name and writers."""
    session = db.session()
    application = application_queries.get_application(session, application_id)
    names = {row.person_id: row.person.name for row in application_queries.list_collaborators(session, application_id)}
    current = find_in_force_in_chain(session, application)
    if application.names_successor:  # the page is about the new owner, and these are the old one's people
        names, current = {}, None
    is_changing = current and list_changes_under_way(session, [each.id for each in current.applications])
    has_no_login = application.on_paper and not (application.moved_in or names or is_changing)
    is_readable = application.on_paper or application.submitted_at
    named = services.find_named_contact(session, application) if is_readable else None
    if named and named.name not in names.values():  # she is replaced along with her login
        names[services.NAMED_CONTACT] = named.name or named.email
    initial: dict[str, object] = {"without_login": True, "leaving": min(names, default=0)} if has_no_login else {}
    if named and has_no_login:  # so that a slip is corrected without typing the rest again
        given_name, _, family_name = named.name.rpartition(" ")
        initial |= {"given_name": given_name, "family_name": family_name, "email": named.email}
    form = ContactForm.with_choices(names, **({} if request.method == "POST" else initial))
    without_login = application.names_successor or (application.on_paper and form.without_login.data)
    if form.run_on_submit(
        replace_contact,
        application_id=application.id,
        leaving_id=form.leaving.data or None,
        without_login=without_login,
        build_link=application_routes.build_invitation_url,
        page=application_routes.build_application_url(application.id),
    ):
        message = "Kontakten är ändrad." if without_login else form.mailed
        if has_mail_to_resend(db.session(), form.email.data or ""):
            return flash_and_redirect(f"{message} {RESEND_OFFER}", "letters.index")
        return application_routes.redirect_to_workspace_or_back("applications.change_contact", application, message)
    return form.render("funding/applying/contact.html", application=application, is_grant=bool(current))


def load_comments_context(application_id: int, key: str) -> dict[str, object]:
    """Return a page's comments and a blank comment form, for ``remarks_box``."""
    comments = queries.list_comments(db.session(), application_id, key)
    return {
        "key": key,
        "person_id": require_actor().person_id,
        "found": comments,
        "form": SectionCommentForm(formdata=None),
    }


@application_routes.application_view(
    f"{application_routes.ONE}/del/<key>/kommentar", policies.COMMENT_APPLICATION, application_routes.POST
)
def comment(application: Application, _: Access, key: str) -> ViewResponse:
    """Add a comment on one page of the form."""
    title = db.or_404(completions.map_section_titles(application.form).get(key))
    form = SectionCommentForm()
    add_comment = form.with_number_explanation(get_comments_place(application.id), services.add_comment)
    if form.run_on_submit(add_comment, application_id=application.id, key=key):
        return routes.redirect_to_section(application.id, key, "Kommentaren är sparad.")
    return form.render(
        "funding/applying/comment.html",
        application=application,
        title=title,
        key=key,
        back=application_routes.build_section_url(application.id, key),
    )


@application_routes.application_view(
    f"{application_routes.ONE}/kommentar/<int:comment_id>/klar", policies.COMMENT_APPLICATION, application_routes.POST
)
def settle_comment(application: Application, _: Access, comment_id: int) -> ViewResponse:
    """Mark a comment as settled."""
    with db.transaction() as session:
        settled = services.settle_comment(
            session, actor=require_actor(), application_id=application.id, comment_id=comment_id
        )
    return routes.redirect_to_section(application.id, settled.key, "Kommentaren är markerad som klar.")


@application_routes.application_view(
    f"{application_routes.ONE}/kommentar/<int:comment_id>/ta-bort",
    policies.COMMENT_APPLICATION,
    application_routes.POST,
)
def remove_comment(application: Application, _: Access, comment_id: int) -> ViewResponse:
    """Remove one's own comment."""
    with db.transaction() as session:
        removed = services.remove_comment(
            session, actor=require_actor(), application_id=application.id, comment_id=comment_id
        )
    return routes.redirect_to_section(application.id, removed.key, "Kommentaren är borttagen.")
