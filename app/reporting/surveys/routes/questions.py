"""The pages of a survey's groups, questions and languages."""

from flask import render_template, request

from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.kernel.text.swedish import join_words
from app.reporting.surveys import domain, forms, queries, routes
from app.reporting.surveys.domain import AskedQuestion, Group, SurveyState, catalogue, wording
from app.reporting.surveys.routes import answering
from app.reporting.surveys.services import designing

_GROUP = f"{routes.SURVEY}/grupp/<key>"
_NEW = "ny"


@routes.pages.get(_GROUP)
@requires(domain.SEE_SURVEYS)
def group(year: int, survey_id: int, key: str) -> ViewResponse:
    """List a group's questions, and say which of them are the national ones."""
    survey = routes.found(year, survey_id)
    asked = domain.questions_to(key, survey.questions)
    national = domain.questions_to(key, catalogue.QUESTIONS)
    return render_template(
        "reporting/surveys/group.html",
        survey=survey,
        group=db.or_404(survey.groups.get(key)),
        questions=asked,
        left_out=[one for one in national if one.key not in {own.key for own in asked}],
        catalogue=catalogue,
    )


@routes.pages.get(f"{_GROUP}/prova")
@requires(domain.SEE_SURVEYS)
def preview(year: int, survey_id: int, key: str) -> ViewResponse:
    """Preview a group's survey form, without a way to submit it."""
    survey = routes.found(year, survey_id)
    db.or_404(survey.groups.get(key))
    values = answering.shown(survey, queries.questionnaire(db.session(), survey_id, key))
    return render_template("reporting/surveys/answer.html", survey=survey, preview=True, **values)


@routes.pages.route(f"{_GROUP}/andra", methods=GET_POST)
@requires(domain.HANDLE_SURVEYS)
def edit_group(year: int, survey_id: int, key: str) -> ViewResponse:
    """Add, change or remove a group."""
    survey = routes.found(year, survey_id)
    before = Group("", "") if key == _NEW else db.or_404(survey.groups.get(key))
    form, actor = forms.GroupForm(obj=before), require_actor()
    if request.form.get("do") == "remove":
        if form.run_service(designing.remove_group, actor=actor, survey=survey, key=key):
            return routes.back("Gruppen är borttagen.", survey)
    elif form.validate_on_submit():
        typed = Group(before.key, form.name.data or "", form.asks_gender.data)
        if saved := form.run_for_result(
            designing.save_group, actor=actor, survey=survey, group=typed
        ):
            return routes.back("Gruppen är sparad.", survey, "group", key=saved.key)
    return form.render("reporting/surveys/edit_group.html", survey=survey, group=before)


@routes.pages.post(f"{_GROUP}/ordning")
@requires(domain.HANDLE_SURVEYS)
def order(year: int, survey_id: int, key: str) -> ViewResponse:
    """Move a question up or down, or save the order that the questions were dragged into."""
    survey = routes.found(year, survey_id)
    keys = [one.key for one in domain.questions_to(key, survey.questions)]
    way, _, moved = request.form.get("do", "").partition(":")
    if moved in keys:
        at = keys.index(moved)
        keys.insert(max(0, at + (-1 if way == "up" else 1)), keys.pop(at))
    else:
        keys = request.form.get("order", "").split(",")
    with db.transaction() as session:
        designing.order_questions(session, actor=require_actor(), survey=survey, keys=keys)
    return redirect_to("surveys.group", year=year, survey_id=survey_id, key=key)


@routes.pages.route(f"{_GROUP}/fraga/<name>", methods=GET_POST)
@requires(domain.HANDLE_SURVEYS)
def question(year: int, survey_id: int, key: str, name: str) -> ViewResponse:
    """Add, edit or remove a question, or restore the national wording."""
    survey = routes.found(year, survey_id)
    asked = db.or_404(survey.groups.get(key))
    quoted = {one.key: one for one in domain.questions_to(key, catalogue.QUESTIONS)}
    own = {one.key: one for one in domain.questions_to(key, survey.questions)}
    new = AskedQuestion("", key, "", catalogue.MUCH.answers, catalogue.MUCH.positive)
    before = db.or_404((quoted | own | {_NEW: new}).get(name))
    whole = survey.state is SurveyState.DRAFT or name not in own or "text" in request.form
    form = (forms.QuestionForm if whole else forms.KeyFigureForm).of(before, survey.version_id)
    actor, do = require_actor(), request.form.get("do")
    if do == "remove":
        if form.run_service(designing.remove_question, actor=actor, survey=survey, key=name):
            return routes.back("Frågan är borttagen.", survey, "group", key=key)
    elif do == "national" or form.validate_on_submit():
        restores = do == "national"
        typed = db.or_404(quoted.get(name)) if restores else form.question(before)
        if form.run_service(
            designing.save_question,
            actor=actor,
            survey=survey,
            question=typed,
            version=survey.version_id if restores else form.expected_version,
        ):
            counted = join_words(f"”{one}”" for one in typed.highest) if typed.positive else ""
            told = f"Nyckeltalet räknar {counted}." if counted else "Den har inget nyckeltal."
            return routes.back(f"Frågan är sparad. {told}", survey, "group", key=key)
    return form.render(
        "reporting/surveys/question.html",
        survey=survey,
        group=asked,
        question=own.get(name),
        quoted=quoted.get(name),
        translated=any(before.text in one for one in survey.translations.values()),
        last_asked=queries.last_asked(db.session(), name, year),
        catalogue=catalogue,
    )


@routes.pages.route(f"{routes.SURVEY}/sprak", methods=GET_POST)
@requires(domain.HANDLE_SURVEYS)
def language(year: int, survey_id: int) -> ViewResponse:
    """Choose a language, and translate what people read into it."""
    survey = routes.found(year, survey_id)
    chosen = wording.LANGUAGES.get(request.args.get("sprak", ""))
    if chosen is None:
        return render_template(
            "reporting/surveys/languages.html", survey=survey, languages=wording.LANGUAGES
        )
    parts, seen = {}, set[str]()
    for heading, texts in {
        "Övriga texter": wording.page_texts(survey.intro),
        **{
            one.name: wording.question_texts(domain.questions_to(key, survey.questions))
            for key, one in survey.groups.items()
        },
    }.items():
        parts[heading] = {text: wording.field_of(text) for text in texts if text not in seen}
        seen.update(texts)
    before = survey.translations.get(chosen.code, {})
    form = forms.translation_form(seen, before, survey.version_id)
    if form.validate_on_submit() and form.run_service(
        designing.translate,
        actor=require_actor(),
        survey=survey,
        language=chosen,
        texts={
            text: form[name].data or "" for part in parts.values() for text, name in part.items()
        },
        version=form.expected_version,
    ):
        return routes.back(f"Översättningen till {chosen.name} är sparad.", survey)
    return form.render(
        "reporting/surveys/language.html", survey=survey, language=chosen, parts=parts
    )
