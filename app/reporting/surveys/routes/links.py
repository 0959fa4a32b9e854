"""The pages of one link: its sheet with the QR code, its paper form, and bundles that come back."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from flask import request, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds.year import ENKAT
from app.documents.word import marks
from app.funding.figures.domain.measures import GENDERS
from app.funding.initiatives import queries as initiatives
from app.kernel.core import clock, settings
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, download_xlsx
from app.kernel.text import json_notation
from app.kernel.text.spreadsheets import table_writer
from app.reporting.surveys import documents, forms, queries, routes, services
from app.reporting.surveys.domain import counts as count_rules
from app.reporting.surveys.domain import wording
from app.reporting.surveys.domain.survey import (
    HAND_OUT,
    HANDLE_SURVEYS,
    SurveyState,
    filter_group_questions,
    is_overdue,
)
from app.reporting.surveys.routes.respondent_pages import build_questionnaire_context
from app.reporting.surveys.services import answers

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative
    from app.reporting.surveys.models import SurveyBundle, SurveyInvitation

_LINK_PATH = f"{routes.SURVEY_PATH}/lank/<int:link_id>"


def _get_link_or_404(year: int, survey_id: int, link_id: int) -> SurveyInvitation:
    """Return a link for the office, or for its initiative's owner once the survey has opened."""
    survey = routes.get_survey_or_404(year, survey_id)
    link = db.or_404(next((candidate for candidate in survey.invitations if candidate.id == link_id), None))
    if not require_actor().may(HANDLE_SURVEYS):
        if link.initiative_id is None or survey.state is SurveyState.DRAFT:
            raise NotFound
        initiatives.get_permitted_initiative(db.session(), require_actor(), link.initiative_id, HAND_OUT)
    return link


def _format_public_label(link: SurveyInvitation, translator: wording.Translator) -> str:
    """Return the link's label for what is printed and handed out (rule O3)."""
    initiative_name = db.or_404(queries.find_link_by_code(db.session(), link.code)).initiative_name
    group = translator.mask(link.survey.groups[link.group].name)
    return " – ".join(filter(None, [group, translator.name_link(link.name, initiative_name)]))


def list_links_to_hand_out(session: Session, initiative: Initiative, actor: Actor) -> Sequence[SurveyInvitation]:
    """List an initiative's open survey links, for users who hand them out."""
    links = queries.list_open_links(session, initiative.id) if actor.may(HAND_OUT) else ()
    return links if links and actor.may(HAND_OUT, initiatives.load_access(session, initiative)) else ()


@routes.pages.route(f"{routes.SURVEY_PATH}/lank/ny", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def new_link(year: int, survey_id: int) -> ViewResponse:
    """Create another link for a group."""
    survey = routes.get_survey_or_404(year, survey_id)
    asked_groups = {question.group for question in survey.questions}
    form = forms.LinkForm(initiative_id=request.args.get("insats", 0))
    form.group.choices = {key: group.name for key, group in survey.groups.items() if key in asked_groups}
    recent = (row for row in initiatives.list_all_initiatives(db.session()) if row.ends_on.year >= year - 1)
    form.initiative_id.choices = {"0": "Ingen särskild"} | {str(row.id): row.name for row in recent}
    if form.run_on_submit(services.create_invitation, survey=survey, initiative_id=form.initiative_id.data or None):
        return routes.redirect_with_message("Länken är skapad.", survey)
    return form.render("reporting/surveys/new_link.html", survey=survey)


@routes.pages.route(_LINK_PATH, methods=GET_POST)
@requires(HAND_OUT)
def link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Show a link as a printable sheet with a QR code, and save the number of people asked."""
    import segno  # noqa: PLC0415 -- few pages need it, and it takes memory

    invitation = _get_link_or_404(year, survey_id, link_id)
    survey, form = invitation.survey, forms.AskedForm(obj=invitation)
    if form.run_on_submit(services.set_asked, link=invitation):
        return routes.redirect_with_message("Antalet tillfrågade är sparat.", survey, "link", link_id=link_id)
    answer_url = settings.absolute_url(url_for("answering.form", code=invitation.code))
    context = build_questionnaire_context(survey, queries.load_questionnaire(db.session(), survey_id, invitation.group))
    return form.render(
        "reporting/surveys/link.html",
        survey=survey,
        link=invitation,
        target=answer_url,
        picture=segno.make(answer_url, error="m").svg_data_uri(scale=10, light="#fff"),
        overdue=is_overdue(survey.last_day, clock.today()),
        sheets_in=count_rules.count_forms,
        public_label=_format_public_label(invitation, context["translate"]),
        **context,
    )


@routes.pages.post(f"{_LINK_PATH}/ta-bort")
@requires(HANDLE_SURVEYS)
def remove_link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Remove a survey link and its counts."""
    invitation = _get_link_or_404(year, survey_id, link_id)
    with db.transaction() as session:
        services.remove_link(session, actor=require_actor(), link=invitation)
    return routes.redirect_with_message("Länken är borttagen.", routes.get_survey_or_404(year, survey_id))


@routes.pages.post(f"{_LINK_PATH}/uteslut")
@requires(HANDLE_SURVEYS)
def leave_out_link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Keep a link's answers out of the results, or count them again."""
    link, is_left_out = (_get_link_or_404(year, survey_id, link_id), request.form.get("left_out") == "yes")
    with db.transaction() as session:
        answers.leave_out_link(session, actor=require_actor(), link=link, is_left_out=is_left_out)
    message = "Svaren är uteslutna ur resultatet." if is_left_out else "Svaren räknas igen."
    return routes.redirect_with_message(message, link.survey, "link", link_id=link_id)


@routes.pages.get(f"{_LINK_PATH}/blankett.docx")
@requires(HAND_OUT)
def paper(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Download the paper form as Word, in one of the link's languages."""
    invitation, session = _get_link_or_404(year, survey_id, link_id), db.session()
    texts = build_questionnaire_context(
        invitation.survey, queries.load_questionnaire(session, survey_id, invitation.group)
    )
    label = _format_public_label(invitation, texts["translate"])
    context = documents.build_form_context(
        texts["questions"],
        texts["group"],
        texts["translate"],
        about=f"{texts['translate'].mask(invitation.survey.title)}: {label}",
        intro=invitation.survey.intro,
        association=organisation.get_association(session),
        today=clock.today(),
    )
    language = texts["translate"].language
    name = f"Enkät {year} {label} {'' if language is wording.SWEDISH else language.name}"
    properties = ENKAT.properties(context, clock.now())
    if not language.is_swedish:
        properties = replace(properties, language=language.code)
    content = files.render_document(session, ENKAT, context, properties, mark=marks.BLANK_FORM).content
    return download(content, filename=f"{json_notation.unique_slugs([name])[0]}.docx", media_type=DOCX)


@routes.pages.get(f"{_LINK_PATH}/rakneblad.xlsx")
@requires(HANDLE_SURVEYS)
def tally_sheet(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Download an empty Excel sheet for tallying paper forms."""
    invitation = _get_link_or_404(year, survey_id, link_id)
    rows = documents.build_tally_rows(filter_group_questions(invitation.group, invitation.survey.questions))
    head = [invitation.label, *[""] * (max(map(len, rows)) - 1)]
    content = table_writer.to_xlsx("Sammanställningsmall", head, rows, made_on=clock.today())
    name = json_notation.unique_slugs([f"Sammanställningsmall {year} {invitation.label}"])[0]
    return download_xlsx(content, name)


@routes.pages.route(f"{_LINK_PATH}/bunt/ny", methods=GET_POST, defaults={"number": None})
@routes.pages.route(f"{_LINK_PATH}/bunt/<int:number>", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def bundle(year: int, survey_id: int, link_id: int, number: int | None) -> ViewResponse:
    """Enter, correct or remove a bundle of paper forms."""
    invitation, actor = _get_link_or_404(year, survey_id, link_id), require_actor()
    survey, bundles = invitation.survey, {stored.number: stored for stored in invitation.bundles}
    stored_bundle = None if number is None else db.or_404(bundles.get(number))
    form = forms.BundleForm.for_group(
        survey.groups[invitation.group],
        filter_group_questions(invitation.group, survey.questions),
        stored_bundle.counts if stored_bundle else {},
        stored_bundle.version_id if stored_bundle else 0,
    )
    pasted, message = form.apply_pasted(), ""
    if stored_bundle and request.form.get("do") == "remove":
        if form.run_service(answers.remove_bundle, actor=actor, bundle=stored_bundle):
            message = f"Sammanställning {number} är borttagen."
    elif not pasted and form.validate_on_submit() and form.adds_up():
        message = _save_bundle(form, invitation, stored_bundle)
    if message:
        return routes.redirect_with_message(message, survey, "link", link_id=link_id)
    return form.render(
        "reporting/surveys/bundle.html",
        survey=survey,
        link=invitation,
        bundle=stored_bundle,
        pasted=pasted,
        names=GENDERS,
    )


def _save_bundle(form: forms.BundleForm, invitation: SurveyInvitation, stored_bundle: SurveyBundle | None) -> str:
    """Save the form's counts and return a success message, or "" if they were rejected."""
    counts, actor = form.counts, require_actor()
    form_count = count_rules.count_forms(counts)
    if stored_bundle:
        form.run_service(
            answers.correct_bundle, actor=actor, bundle=stored_bundle, counts=counts, version=form.expected_version
        )
        message = f"Sammanställning {stored_bundle.number} är rättad."
    else:
        ticket = form.ticket.data or ""
        created = form.run_for_result(answers.add_bundle, actor=actor, link=invitation, counts=counts, ticket=ticket)
        message = "Blanketten är räknad." if form_count == 1 else "Sammanställningen var redan sparad."
        if created:
            message = f"Sammanställning {created.number} med {form_count} blanketter är sparad. Märk den med numret."
            if duplicate_numbers := [
                other.number for other in invitation.bundles if other is not created and other.counts == counts
            ]:
                message += (
                    f" Sammanställning {duplicate_numbers[0]} har precis samma antal. "
                    "Är det samma blanketter? Ta då bort en."
                )
    return "" if form.summary_errors else message
