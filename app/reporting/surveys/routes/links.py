"""The pages of one link: its sheet with the QR code, its paper form, and bundles that come back."""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask import request, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds.year import ENKAT
from app.funding.figures.domain import GENDERS
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativePanel
from app.kernel.core import clock, settings
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, download_xlsx
from app.kernel.text import json_notation, table_writer
from app.reporting.surveys import documents, domain, forms, queries, routes, services
from app.reporting.surveys.domain import HAND_OUT, HANDLE_SURVEYS, SurveyState, counting, wording
from app.reporting.surveys.routes.answering import shown
from app.reporting.surveys.services import answering

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative
    from app.reporting.surveys.models import SurveyBundle, SurveyInvitation

_LINK = f"{routes.SURVEY}/lank/<int:link_id>"


def _link(year: int, survey_id: int, link_id: int) -> SurveyInvitation:
    """Return a link for the office, or for its initiative's owner once the survey has opened."""
    survey = routes.found(year, survey_id)
    link = db.or_404(next((one for one in survey.invitations if one.id == link_id), None))
    if not require_actor().may(HANDLE_SURVEYS):
        if link.initiative_id is None or survey.state is SurveyState.DRAFT:
            raise NotFound
        initiatives.get_permitted_initiative(
            db.session(), require_actor(), link.initiative_id, HAND_OUT
        )
    return link


def _format_public_label(link: SurveyInvitation, say: wording.Voice) -> str:
    """Return the link's label for what is printed and handed out (rule O3)."""
    initiative_name = db.or_404(queries.link(db.session(), link.code)).initiative_name
    group = say.mask(link.survey.groups[link.group].name)
    return " – ".join(filter(None, [group, say.name_link(link.name, initiative_name)]))


def panel(session: Session, initiative: Initiative, actor: Actor) -> InitiativePanel | None:
    """Build the panel of an initiative's open survey links, for users who hand them out."""
    links = queries.open_links(session, initiative.id) if actor.may(HAND_OUT) else ()
    if links and actor.may(HAND_OUT, initiatives.load_access(session, initiative)):
        return InitiativePanel(55, "reporting/surveys/_links.html", {"links": links})
    return None


@routes.pages.route(f"{routes.SURVEY}/lank/ny", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def new_link(year: int, survey_id: int) -> ViewResponse:
    """Create another link for a group."""
    survey = routes.found(year, survey_id)
    asked = {one.group for one in survey.questions}
    form = forms.LinkForm(initiative_id=request.args.get("insats", 0))
    form.group.choices = {key: one.name for key, one in survey.groups.items() if key in asked}
    recent = (
        one
        for one in initiatives.list_all_initiatives(db.session())
        if one.ends_on.year >= year - 1
    )
    form.initiative_id.choices = {"0": "Ingen särskild"} | {str(one.id): one.name for one in recent}
    if form.run_on_submit(
        services.invite, survey=survey, initiative_id=form.initiative_id.data or None
    ):
        return routes.back("Länken är skapad.", survey)
    return form.render("reporting/surveys/new_link.html", survey=survey)


@routes.pages.route(_LINK, methods=GET_POST)
@requires(HAND_OUT)
def link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Show a link as a printable sheet with a QR code, and save the number of people asked."""
    import segno  # noqa: PLC0415 -- few pages need it, and it takes memory

    one = _link(year, survey_id, link_id)
    survey, form = one.survey, forms.AskedForm(obj=one)
    if form.run_on_submit(services.set_asked, link=one):
        return routes.back("Antalet tillfrågade är sparat.", survey, "link", link_id=link_id)
    target = settings.absolute_url(url_for("answering.form", code=one.code))
    page = shown(survey, queries.questionnaire(db.session(), survey_id, one.group))
    return form.render(
        "reporting/surveys/link.html",
        survey=survey,
        link=one,
        target=target,
        picture=segno.make(target, error="m").svg_data_uri(scale=10, light="#fff"),
        overdue=domain.is_overdue(survey.last_day, clock.today()),
        sheets_in=counting.sheets_in,
        public_label=_format_public_label(one, page["say"]),
        **page,
    )


@routes.pages.post(f"{_LINK}/ta-bort")
@requires(HANDLE_SURVEYS)
def remove_link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Remove a survey link and its counts."""
    one = _link(year, survey_id, link_id)
    with db.transaction() as session:
        services.remove_link(session, actor=require_actor(), link=one)
    return routes.back("Länken är borttagen.", routes.found(year, survey_id))


@routes.pages.post(f"{_LINK}/uteslut")
@requires(HANDLE_SURVEYS)
def leave_out_link(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Keep a link's answers out of the results, or count them again."""
    link, is_left_out = _link(year, survey_id, link_id), request.form.get("left_out") == "yes"
    with db.transaction() as session:
        answering.leave_out_link(session, actor=require_actor(), link=link, is_left_out=is_left_out)
    message = "Svaren är uteslutna ur resultatet." if is_left_out else "Svaren räknas igen."
    return routes.back(message, link.survey, "link", link_id=link_id)


@routes.pages.get(f"{_LINK}/blankett.docx")
@requires(HAND_OUT)
def paper(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Download the paper form as Word, in one of the link's languages."""
    one, session = _link(year, survey_id, link_id), db.session()
    page = shown(one.survey, queries.questionnaire(session, survey_id, one.group))
    label = _format_public_label(one, page["say"])
    context = documents.form_context(
        page["questions"],
        page["group"],
        page["say"],
        about=f"{page['say'].mask(one.survey.title)}: {label}",
        intro=one.survey.intro,
        association=organisation.get_association(session),
        today=clock.today(),
    )
    language = page["say"].language
    name = f"Enkät {year} {label} {'' if language is wording.SWEDISH else language.name}"
    content = files.render_document(session, ENKAT, context).content
    return download(
        content, filename=f"{json_notation.unique_slugs([name])[0]}.docx", media_type=DOCX
    )


@routes.pages.get(f"{_LINK}/rakneblad.xlsx")
@requires(HANDLE_SURVEYS)
def tally_sheet(year: int, survey_id: int, link_id: int) -> ViewResponse:
    """Download an empty Excel sheet for tallying paper forms."""
    one = _link(year, survey_id, link_id)
    rows = documents.counting_rows(domain.questions_to(one.group, one.survey.questions))
    head = [one.label, *[""] * (max(map(len, rows)) - 1)]
    content = table_writer.to_xlsx("Sammanställningsmall", head, rows, made_on=clock.today())
    name = json_notation.unique_slugs([f"Sammanställningsmall {year} {one.label}"])[0]
    return download_xlsx(content, name)


@routes.pages.route(f"{_LINK}/bunt/ny", methods=GET_POST, defaults={"number": None})
@routes.pages.route(f"{_LINK}/bunt/<int:number>", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def bundle(year: int, survey_id: int, link_id: int, number: int | None) -> ViewResponse:
    """Enter, correct or remove a bundle of paper forms."""
    one, actor = _link(year, survey_id, link_id), require_actor()
    survey, bundles = one.survey, {kept.number: kept for kept in one.bundles}
    kept = None if number is None else db.or_404(bundles.get(number))
    form = forms.BundleForm.of(
        survey.groups[one.group],
        domain.questions_to(one.group, survey.questions),
        kept.counts if kept else {},
        kept.version_id if kept else 0,
    )
    pasted, done = form.take_pasted(), ""
    if kept and request.form.get("do") == "remove":
        if form.run_service(answering.remove_bundle, actor=actor, bundle=kept):
            done = f"Sammanställning {number} är borttagen."
    elif not pasted and form.validate_on_submit() and form.adds_up():
        done = _save(form, one, kept)
    if done:
        return routes.back(done, survey, "link", link_id=link_id)
    return form.render(
        "reporting/surveys/bundle.html",
        survey=survey,
        link=one,
        bundle=kept,
        pasted=pasted,
        names=GENDERS,
    )


def _save(form: forms.BundleForm, one: SurveyInvitation, kept: SurveyBundle | None) -> str:
    """Save the form's counts and return a success message, or "" if they were rejected."""
    counts, actor = form.counts, require_actor()
    sheets = counting.sheets_in(counts)
    if kept:
        form.run_service(
            answering.correct_bundle,
            actor=actor,
            bundle=kept,
            counts=counts,
            version=form.expected_version,
        )
        done = f"Sammanställning {kept.number} är rättad."
    else:
        ticket = form.ticket.data or ""
        made = form.run_for_result(
            answering.add_bundle, actor=actor, link=one, counts=counts, ticket=ticket
        )
        done = "Blanketten är räknad." if sheets == 1 else "Sammanställningen var redan sparad."
        if made:
            done = (
                f"Sammanställning {made.number} med {sheets} blanketter är sparad. Märk den med "
                "numret."
            )
            if same := [b.number for b in one.bundles if b is not made and b.counts == counts]:
                done += (
                    f" Sammanställning {same[0]} har precis samma antal. "
                    "Är det samma blanketter? Ta då bort en."
                )
    return "" if form.summary_errors else done
