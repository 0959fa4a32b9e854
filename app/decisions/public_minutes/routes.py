"""Pages of published minutes: the public archive, and the office's about one meeting."""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, current_app, flash, make_response, render_template, request, url_for
from markupsafe import Markup
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_genitive
from app.association.register.domain.matters import CasePanel, DecisionCited
from app.decisions.after_meeting.domain import Action, Row, Topic, Wanted, build_task
from app.decisions.matters.queries.appeals import map_public_doubts
from app.decisions.notice_board.domain import DecisionLine
from app.decisions.public_minutes import queries, services
from app.decisions.public_minutes.domain import findings, masking, public_text, publication
from app.decisions.public_minutes.domain.findings import Kind, SecrecyFinding, Verdict
from app.decisions.public_minutes.forms import ManualMaskForm, PublishForm, UnpublishForm, VerdictForm
from app.decisions.public_minutes.models import PublishedVersion
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.days import date_slug
from app.kernel.core.errors import LimitReached, NotFound, format_error
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db, secrecy
from app.kernel.http import rate_limits, ui
from app.kernel.http.authz import PUBLIC, authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to
from app.kernel.text import cleaning, search_keys, search_terms
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting

# Decide what is masked, preview, publish and take away.
PUBLISH_MINUTES = permission("disclosure.publish", is_office)


public = Blueprint("published", __name__, url_prefix="/protokoll")
pages = Blueprint("disclosure", __name__, url_prefix="/sammantraden/<day:day>/publicering")


def _wrap_mask(match: re.Match[str]) -> str:
    """Wrap a mask in a span, unless it is an unclosed bracket that reaches over tags."""
    return match[0] if "<" in match[0] else f'<span class="masked">{match[0]}</span>'


def render_minutes_html(snapshot: Mapping[str, Any], court_sentences: Mapping[str, str] | None = None) -> Markup:
    """Return the masked minutes as HTML; what is masked is marked, and says why in words."""
    template = current_app.jinja_env.get_template("decisions/public_minutes/_minutes.html")
    reasons = masking.list_mask_explanations(snapshot)
    text = template.render(
        d=public_text.word_signatures(snapshot),
        anchor=public_text.build_anchor,
        reasons=reasons,
        in_court=court_sentences or {},
    )
    return Markup(findings.MASK.sub(_wrap_mask, text))  # noqa: S704 -- the template escapes


def format_minutes_title(body_name: str) -> str:
    """Return "Styrelsens protokoll"."""
    return f"{format_genitive(body_name)} protokoll"


_YEAR = "int(fixed_digits=4)"
_ONE = f"/<{_YEAR}:year>/<day:day>"
_VERSION = f"{_ONE}/version/<int:number>"
_GONE = 410
_SEARCH_PAGE = "decisions/public_minutes/search.html"


@public.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show the latest year's minutes, or the results of a search."""
    query = " ".join(cleaning.clean_query(request.args.get("sok")).split())
    if query:
        try:
            rate_limits.count_request(rate_limits.SEARCHES)
        except LimitReached as error:
            page = render_template(_SEARCH_PAGE, query=query, refusal=format_error(error))
            return page, HTTPStatus.TOO_MANY_REQUESTS
        return _render_search_results(query)
    years = queries.list_years(db.session(), clock.today())
    return _render_year(years[0] if years else clock.today().year, years)


@public.get(f"/<{_YEAR}:year>")
@requires(PUBLIC)
def of_year(year: int) -> ViewResponse:
    """Show the minutes of a year."""
    years = queries.list_years(db.session(), clock.today())
    if year not in years:
        raise NotFound
    return _render_year(year, years)


def _render_year(year: int, years: Sequence[int]) -> ViewResponse:
    rows = queries.list_published_minutes(db.session(), clock.today(), year=year)
    headings: dict[int, list[str]] = {row.meeting_id: [] for row in rows}
    for decision in queries.list_decisions(db.session(), rows):
        headings[decision.minutes.meeting_id].append(decision.paragraph["rubrik"])
    return render_template(
        "decisions/public_minutes/archive.html",
        year=year,
        years=years,
        rows=rows,
        headings=headings,
        title_of=format_minutes_title,
    )


def _render_search_results(query: str) -> ViewResponse:
    hits = queries.search_paragraphs(db.session(), query, clock.today())
    return render_template(
        _SEARCH_PAGE,
        query=query,
        hits=hits[: queries.MOST_HITS],
        in_court=map_public_doubts(db.session(), {hit.meeting_id for hit in hits if hit.has_appeals}),
        more=len(hits) > queries.MOST_HITS,
        marked=[
            spelling
            for word in search_terms.split_query(query)
            for spelling in dict.fromkeys((*search_terms.spellings(word), search_keys.stem(word)))
        ],
        highlighted=findings.highlight_matches,
        title_of=format_minutes_title,
    )


@public.get(_ONE)
@requires(PUBLIC)
def newest(year: int, day: date) -> ViewResponse:
    """Show the newest published version of a day's minutes."""
    versions = _map_versions_or_404(year, day)
    return _render_version(day, versions, next(iter(versions)))


@public.get(_VERSION)
@requires(PUBLIC)
def version(year: int, day: date, number: int) -> ViewResponse:
    """Show one version of published minutes at its permanent URL."""
    versions = _map_versions_or_404(year, day)
    return _render_version(day, versions, queries.get_version_by_number(versions, number))


def _map_versions_or_404(year: int, day: date) -> dict[PublishedVersion, date | None]:
    """Return a day's versions, newest first, with the days they left the web; 404 if never published (O5)."""
    versions = queries.map_versions_on_day(db.session(), day, clock.today())
    if not versions or year != day.year:
        raise NotFound
    return versions


def _render_version(
    day: date, versions: Mapping[PublishedVersion, date | None], published: PublishedVersion
) -> ViewResponse:
    """Render a published version, or a 410 page if it is no longer published."""
    since = versions[published]
    latest, *earlier = versions
    newer = latest if latest is not published else None
    context = {"day": day, "publication": published, "newer": newer, "title": format_minutes_title(published.body_name)}
    if since is not None:
        newer_is_shown = newer is not None and versions[newer] is None
        page = render_template(
            "decisions/public_minutes/gone.html", **context, since=since, newer_is_shown=newer_is_shown
        )
        return _add_noindex(make_response(page, _GONE))
    export = queries.find_public_pdf(db.session(), published)
    page = render_template(
        "decisions/public_minutes/minutes.html",
        **context,
        minutes=render_minutes_html(published.data, _map_court_sentences(published)),
        corrected=_list_later_corrections(published),
        pdf=export.file_version if export else None,
        decided=[] if newer else _list_decision_lines(day, published),
        older=[other for other in earlier if newer is None and versions[other] is None],
    )
    return _add_noindex(make_response(page)) if newer else page


def _list_decision_lines(day: date, published: PublishedVersion) -> list[DecisionLine]:
    """Return the decisions in published minutes, a line each."""
    row = db.from_row(queries.NewestRow, published, meeting_id=published.minutes_version.meeting_id, meeting_on=day)
    return list(services.decided_in(db.session(), row))


def _map_court_sentences(published: PublishedVersion) -> dict[str, str]:
    """Map the label of each appealed § to what the public is told of it."""
    appealed_ids = queries.filter_appealed_meetings(db.session(), [published.minutes_version.meeting_id])
    return {label: doubt.public_sentence for (_, label), doubt in map_public_doubts(db.session(), appealed_ids).items()}


def _list_later_corrections(published: PublishedVersion) -> list[tuple[str, str, datetime]]:
    """Return (label, anchor, moment) of the §§ corrected since this version was published."""
    session = db.session()
    rows = queries.list_corrected_since(session, published.minutes_version_id, published.published_at)
    labels = {row["tal"]: row["nummer"] for row in published.data["paragrafer"]}
    return [(labels[number], public_text.build_anchor(labels[number]), corrected_at) for number, corrected_at in rows]


def _add_noindex(response: Response) -> Response:
    """Ask search engines to keep away from what is not the newest, or is published no longer."""
    response.headers["X-Robots-Tag"] = "noindex"
    return response


@public.get(f"{_VERSION}/protokoll.docx")
@requires(PUBLIC)
def word(year: int, day: date, number: int) -> ViewResponse:
    """Download the masked minutes as a Word file without metadata."""
    versions = _map_versions_or_404(year, day)
    published = queries.get_version_by_number(versions, number)
    if versions[published] is not None:
        return version(year, day, number)
    # The version has been asked about. A copy of the file among a secret item's annexes does not make it secret.
    word_file = published.word
    return download(files.read_content(word_file), filename=word_file.filename, media_type=word_file.media_type)


@public.get(f"{_VERSION}/protokoll.pdf")
@requires(PUBLIC)
def pdf(year: int, day: date, number: int) -> ViewResponse:
    """Download the masked minutes as an accessible PDF; 404 until the worker has made it."""
    versions = _map_versions_or_404(year, day)
    published = queries.get_version_by_number(versions, number)
    if versions[published] is not None:
        return version(year, day, number)
    export = queries.find_public_pdf(db.session(), published)
    if export is None or export.file_version is None:
        raise NotFound
    name = published.word.filename.removesuffix(".docx") + ".pdf"
    return download(files.read_content(export.file_version), filename=name, media_type=PDF)


_MARK = "string(length=12)"


def _get_attested_meeting(day: date) -> Meeting:
    """Authorize publishing and return the day's meeting; 404 until attested (rule O5)."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    authorize(PUBLISH_MINUTES, meeting)
    if meeting.state not in ATTESTED:
        raise NotFound
    return meeting


@pages.get("")
@requires(PUBLISH_MINUTES)
def show(day: date) -> ViewResponse:
    """Show what was found in the minutes, what is decided, and the minutes as the public will read them."""
    return _render_publishing(_get_attested_meeting(day))


@pages.post(f"/fynd/<{_MARK}:mark>")
@requires(PUBLISH_MINUTES)
def decide(day: date, mark: str) -> ViewResponse:
    """Mask one finding, or leave it visible with a reason."""
    meeting = _get_attested_meeting(day)
    treatment = services.load_masking_review(db.session(), meeting.id)
    finding = db.or_404(
        {findings.hash_finding_key(candidate.key): candidate for candidate in treatment.findings}.get(mark)
    )
    if finding not in treatment.left:
        flash(f"Uppgiften i {finding.where} är redan prövad. Ångra beslutet för att ändra det.", "info")
        return redirect_to("disclosure.show", day=day)
    form = VerdictForm.about(finding, mark, sent=True)
    verdict = Verdict.STAND if request.form.get("verdict") == Verdict.STAND else Verdict.MASK
    if form.run_on_submit(services.decide_finding, meeting_id=meeting.id, key=finding.key, verdict=verdict):
        return flash_and_redirect(f"Beslutet om {finding.where} är registrerat.", "disclosure.show", day=day)
    return _render_publishing(meeting, verdicts={mark: form})


@pages.post("/maska")
@requires(PUBLISH_MINUTES)
def mask(day: date) -> ViewResponse:
    """Mask a passage that a person has chosen."""
    meeting = _get_attested_meeting(day)
    form = ManualMaskForm(prefix="hand-")
    review = services.load_masking_review(db.session(), meeting.id)
    form.offer(review.data)
    if form.run_on_submit(services.mask_by_hand, meeting_id=meeting.id):
        message = "Texten är maskad."
        if form.kind.data is Kind.CONFIDENTIALITY:
            message += " Har den redan skickats med e-post visas mottagarna strax under Diarium › Sekretess."
        return flash_and_redirect(message, "disclosure.show", day=day)
    return _render_publishing(meeting, hand=form)


@pages.post(f"/angra/<{_MARK}:mark>")
@requires(PUBLISH_MINUTES)
def undo(day: date, mark: str) -> ViewResponse:
    """Undo a masking decision."""
    meeting = _get_attested_meeting(day)
    decisions = services.load_masking_review(db.session(), meeting.id).decisions
    key = next((key for key in decisions if findings.hash_finding_key(key) == mark), None)
    form = Form()
    if key is None:
        flash("Beslutet är redan ångrat.", "info")
    elif form.validate_on_submit():
        if form.run_service(services.undo_masking_decision, actor=require_actor(), meeting_id=meeting.id, key=key):
            flash("Beslutet är ångrat.", "success")
        form.flash_errors()
    return redirect_to("disclosure.show", day=day)


def _render_publishing(
    meeting: Meeting,
    *,
    verdicts: dict[str, Form] | None = None,
    hand: ManualMaskForm | None = None,
    publish: PublishForm | None = None,
) -> ViewResponse:
    session = db.session()
    treatment = services.load_masking_review(session, meeting.id)
    if hand is None:
        hand = ManualMaskForm(formdata=None, prefix="hand-")
        hand.offer(treatment.data)
    if publish is None:
        publish = PublishForm(formdata=None, unpublish_on=services.get_default_unpublish_day(session))
    forms = verdicts or {}
    all_forms = [*forms.values(), hand, publish]
    invalid_form = next((form for form in all_forms if form.summary_errors), None)
    published = queries.list_versions(session, treatment.version.id)
    publish.sha256.data, publish.withdrawals.data = treatment.sha256, services.count_withdrawals(published)
    page = render_template(
        "decisions/public_minutes/publish.html",
        form=publish,
        minutes=render_minutes_html(treatment.masked),
        meeting=meeting,
        kind_words=findings.KIND_WORDS,
        left=[_build_finding_row(finding, forms) for finding in treatment.left],
        decided=_list_decided_rows(treatment),
        total=len(treatment.findings),
        hand=hand,
        hand_open=bool(hand.summary_errors),
        published=published,
        is_withdrawn=any(_is_withdrawn_as_secret(latest) for latest in published[:1]),
        version_tag=publication.choose_version_tag,
        masking_tag=publication.choose_masking_tag,
        exports={latest.id: queries.find_public_pdf(session, latest) for latest in published[:1]},
        immediate=minutes.list_immediate_versions(session, meeting.id),
        newest_is_same=_is_already_published(published, treatment),
        events=audit_log.list_entries(session, treatment.version),
        invalid_form=invalid_form,
    )
    return page, 422 if invalid_form else 200


def _is_withdrawn_as_secret(version: PublishedVersion) -> bool:
    """Say whether a mark or a mask keeps a version off the web. A mark does so before the worker has noted it."""
    return version.unpublish_reason == queries.WITHDRAWN or bool(secrecy.list_grounds(db.session(), version))


def _is_already_published(published: list[Any], treatment: services.MaskingReview) -> bool:
    """Say whether what would be published now is what the public reads already."""
    is_live = published and published[0].unpublished_at is None and not _is_withdrawn_as_secret(published[0])
    return bool(is_live) and published[0].sha256 == treatment.sha256


def _build_finding_row(finding: SecrecyFinding, forms: dict[str, Form]) -> dict[str, Any]:
    mark = findings.hash_finding_key(finding.key)
    return {
        "finding": finding,
        "mark": mark,
        "form": forms.get(mark) or VerdictForm.about(finding, mark, sent=False),
        "number": finding.kind is Kind.PERSONAL_NUMBER,
        "secret": finding.kind is Kind.CONFIDENTIALITY,
    }


def _list_decided_rows(treatment: services.MaskingReview) -> list[dict[str, Any]]:
    """Return what is decided, findings first in the order of the minutes, then what is by hand."""
    on_findings = [
        (finding.where, treatment.decisions[finding.key])
        for finding in treatment.findings
        if finding.key in treatment.decisions
    ]
    by_hand = [
        (public_text.describe_path(treatment.data, decision.passage.path), decision) for decision in treatment.by_hand
    ]
    return [
        {
            "where": place,
            "decision": decision,
            "masked": decision.verdict is Verdict.MASK,
            "whole": decision.passage.whole,
            "mark": findings.hash_finding_key(decision.key),
        }
        for place, decision in (*on_findings, *by_hand)
    ]


@pages.route("/forhandsgranska", methods=GET_POST)
@requires(PUBLISH_MINUTES)
def preview(day: date) -> ViewResponse:
    """Publish the minutes as the page showed them. A GET leads to that page."""
    meeting = _get_attested_meeting(day)
    if request.method != "POST":
        return redirect_to("disclosure.show", day=day)
    form = PublishForm()
    if form.validate_on_submit() and (
        published := form.run_for_result(
            services.publish_minutes, actor=require_actor(), meeting_id=meeting.id, **form.service_kwargs
        )
    ):
        message = f"Protokollet är publicerat, version {published.number}."
        return flash_and_redirect(message, "after.index", day=meeting.day)
    return _render_publishing(meeting, publish=form)


@pages.route("/avpublicera", methods=GET_POST)
@requires(PUBLISH_MINUTES)
def unpublish(day: date) -> ViewResponse:
    """Ask for a reason and unpublish the minutes."""
    meeting = _get_attested_meeting(day)
    form = UnpublishForm()
    if form.run_on_submit(services.unpublish_meeting, meeting_id=meeting.id):
        return flash_and_redirect("Protokollet är inte längre publicerat.", "disclosure.show", day=day)
    return form.render("decisions/public_minutes/unpublish.html", meeting=meeting)


_REMINDER_PERIOD = timedelta(days=60)
"""How long after the meeting the office is reminded; nothing compels anybody to publish."""


def list_rows(session: Session, meeting: Meeting, actor: Actor, wanted: Wanted) -> list[Row]:
    """Return the row on publication. The press never does it: somebody has to read what is masked."""
    if not wanted.has_topic(Topic.PUBLICATION):
        return []
    if meeting.state not in ATTESTED:
        return []
    newest = queries.find_latest_version_status(session, meeting.id)
    day, may_publish = meeting.day, actor.may(PUBLISH_MINUTES, meeting)
    href = url_for("disclosure.show", day=day)
    row = Row("publication", Topic.PUBLICATION, "Protokollet på webben")
    if newest is None or newest[1] is not None:
        note = "Det publiceras först när du har läst det och prövat vad som ska maskas."
        state = "Avpublicerat" if newest else "Inte publicerat"
        actions = [Action("Granska och publicera", href)]
        return [replace(row, note=note, state=state, actions=actions)] if may_publish else []
    if may_publish and any(
        date_slug(waiting.held_on) == day.slug for waiting in queries.list_awaiting_publication(session, clock.today())
    ):
        note = "Protokollet har rättats sedan det publicerades."
        return [
            replace(row, note=note, state="Rättelse att publicera", actions=[Action("Granska och publicera", href)])
        ]
    actions = [Action("Läs det publicerade protokollet", url_for("published.newest", year=day.year, day=day))]
    if may_publish:
        actions.append(Action("Publicering och maskning", href))
    return [replace(row, state="Publicerat", mark="done", is_done=True, actions=actions)]


def map_published_urls(session: Session, cited: Collection[DecisionCited]) -> dict[DecisionCited, str]:
    """Map the cited decisions that are published to their public URLs."""
    if not cited:
        return {}
    rows = queries.list_published_decisions(session, [decision.record_id for decision in cited], clock.today())
    return {
        key: url_for("published.newest", year=row.meeting_on.year, day=row.meeting_on) + f"#{row.anchor}"
        for row in rows
        if (key := DecisionCited(row.record_id, row.label)) in cited
    }


def build_marked_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Warn of §§ that were published before their case was marked as secret (rule O3)."""
    marked_on = case.confidentiality_marked_on
    if marked_on is None or not actor.may(PUBLISH_MINUTES):
        return CasePanel()
    links = tuple(
        PanelLink(
            f"{label} i protokollet från den {ui.long_date(row.meeting_on)}",
            url_for("disclosure.show", day=row.meeting_on),
            note="Markeringen tar inte bort det som redan är publicerat.",
            state="Pröva om den ska maskas",
            kind="warning",
        )
        for row, label in queries.list_paragraphs_mentioning(session, case.number, clock.today())
        if clock.local_date(row.published_at) <= marked_on
    )
    return CasePanel("Publicerat på webben", links)


def list_publishing_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks to publish recent minutes, later corrections, or minutes that Klubba has withdrawn."""
    if not actor.may(PUBLISH_MINUTES):
        return []
    return [
        build_task(
            f"Publicera {'rättelsen i protokollet' if row.published and not row.is_withdrawn else 'protokollet'} "
            f"från den {ui.long_date(row.held_on)}{' igen' if row.is_withdrawn else ''}",
            url_for("after.index", day=row.held_on),
            row.held_on,
            Topic.PUBLICATION,
        )
        for row in queries.list_awaiting_publication(session, today - _REMINDER_PERIOD)
    ]
