"""The pages of a survey's groups, questions and languages."""

from flask import render_template, request

from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.kernel.text.swedish import join_words
from app.reporting.surveys import forms, queries, routes
from app.reporting.surveys.domain import catalogue, wording
from app.reporting.surveys.domain.survey import (
    HANDLE_SURVEYS,
    SEE_SURVEYS,
    AskedQuestion,
    Group,
    SurveyState,
    filter_group_questions,
)
from app.reporting.surveys.routes import respondent_pages
from app.reporting.surveys.services import questionnaire

_GROUP_PATH = f"{routes.SURVEY_PATH}/grupp/<key>"
_NEW = "ny"


@routes.pages.get(_GROUP_PATH)
@requires(SEE_SURVEYS)
def group(year: int, survey_id: int, key: str) -> ViewResponse:
    """List a group's questions, and say which of them are the national ones."""
    survey = routes.get_survey_or_404(year, survey_id)
    questions = filter_group_questions(key, survey.questions)
    national = filter_group_questions(key, catalogue.QUESTIONS)
    asked_keys = {question.key for question in questions}
    return render_template(
        "reporting/surveys/group.html",
        survey=survey,
        group=db.or_404(survey.groups.get(key)),
        questions=questions,
        left_out=[question for question in national if question.key not in asked_keys],
        catalogue=catalogue,
    )


@routes.pages.get(f"{_GROUP_PATH}/prova")
@requires(SEE_SURVEYS)
def preview(year: int, survey_id: int, key: str) -> ViewResponse:
    """Preview a group's survey form, without a way to submit it."""
    survey = routes.get_survey_or_404(year, survey_id)
    db.or_404(survey.groups.get(key))
    context = respondent_pages.build_questionnaire_context(
        survey, queries.load_questionnaire(db.session(), survey_id, key)
    )
    return render_template("reporting/surveys/answer.html", survey=survey, preview=True, **context)


@routes.pages.route(f"{_GROUP_PATH}/andra", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def edit_group(year: int, survey_id: int, key: str) -> ViewResponse:
    """Add, change or remove a group."""
    survey = routes.get_survey_or_404(year, survey_id)
    current_group = Group("", "") if key == _NEW else db.or_404(survey.groups.get(key))
    form, actor = forms.GroupForm(obj=current_group), require_actor()
    if request.form.get("do") == "remove":
        if form.run_service(questionnaire.remove_group, actor=actor, survey=survey, key=key):
            return routes.redirect_with_message("Gruppen är borttagen.", survey)
    elif form.validate_on_submit():
        entered = Group(current_group.key, form.name.data or "", form.asks_gender.data)
        if saved := form.run_for_result(questionnaire.save_group, actor=actor, survey=survey, group=entered):
            return routes.redirect_with_message("Gruppen är sparad.", survey, "group", key=saved.key)
    return form.render("reporting/surveys/edit_group.html", survey=survey, group=current_group)


@routes.pages.post(f"{_GROUP_PATH}/ordning")
@requires(HANDLE_SURVEYS)
def order(year: int, survey_id: int, key: str) -> ViewResponse:
    """Move a question up or down, or save the order that the questions were dragged into."""
    survey = routes.get_survey_or_404(year, survey_id)
    keys = [group_question.key for group_question in filter_group_questions(key, survey.questions)]
    direction, _, moved_key = request.form.get("do", "").partition(":")
    if moved_key in keys:
        index = keys.index(moved_key)
        keys.insert(max(0, index + (-1 if direction == "up" else 1)), keys.pop(index))
    else:
        keys = request.form.get("order", "").split(",")
    with db.transaction() as session:
        questionnaire.order_questions(session, actor=require_actor(), survey=survey, keys=keys)
    return redirect_to("surveys.group", year=year, survey_id=survey_id, key=key)


@routes.pages.route(f"{_GROUP_PATH}/fraga/<name>", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def question(year: int, survey_id: int, key: str, name: str) -> ViewResponse:
    """Add, edit or remove a question, or restore the national wording."""
    survey = routes.get_survey_or_404(year, survey_id)
    survey_group = db.or_404(survey.groups.get(key))
    national = {quoted.key: quoted for quoted in filter_group_questions(key, catalogue.QUESTIONS)}
    existing = {own_question.key: own_question for own_question in filter_group_questions(key, survey.questions)}
    blank = AskedQuestion("", key, "", catalogue.MUCH.answers, catalogue.MUCH.positive)
    current = db.or_404((national | existing | {_NEW: blank}).get(name))
    is_fully_editable = survey.state is SurveyState.DRAFT or name not in existing or "text" in request.form
    form = (forms.QuestionForm if is_fully_editable else forms.KeyFigureForm).from_question(
        current, survey.version_id, survey.id
    )
    actor, action = require_actor(), request.form.get("do")
    if action == "remove":
        if form.run_service(questionnaire.remove_question, actor=actor, survey=survey, key=name):
            return routes.redirect_with_message("Frågan är borttagen.", survey, "group", key=key)
    elif action == "national" or form.validate_on_submit():
        restores = action == "national"
        updated = db.or_404(national.get(name)) if restores else form.question(current)
        if form.run_service(
            questionnaire.save_question,
            actor=actor,
            survey=survey,
            question=updated,
            version=survey.version_id if restores else form.expected_version,
        ):
            highest = join_words(f"”{answer}”" for answer in updated.highest)
            key_figure_note = f"Nyckeltalet räknar {highest}." if highest else "Den har inget nyckeltal."
            return routes.redirect_with_message(f"Frågan är sparad. {key_figure_note}", survey, "group", key=key)
    return form.render(
        "reporting/surveys/question.html",
        survey=survey,
        group=survey_group,
        question=existing.get(name),
        quoted=national.get(name),
        translated=any(current.text in translation for translation in survey.translations.values()),
        last_asked=queries.find_last_year_asked(db.session(), name, year),
        catalogue=catalogue,
    )


@routes.pages.route(f"{routes.SURVEY_PATH}/sprak", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def language(year: int, survey_id: int) -> ViewResponse:
    """Choose a language, and translate what people read into it."""
    survey = routes.get_survey_or_404(year, survey_id)
    chosen_language = wording.LANGUAGES.get(request.args.get("sprak", ""))
    if chosen_language is None:
        return render_template("reporting/surveys/languages.html", survey=survey, languages=wording.LANGUAGES)
    parts, seen_texts = {}, set[str]()
    for heading, texts in {
        "Övriga texter": wording.list_page_texts(survey.intro),
        **{
            survey_group.name: wording.list_question_texts(filter_group_questions(key, survey.questions))
            for key, survey_group in survey.groups.items()
        },
    }.items():
        parts[heading] = {text: wording.translation_field_name(text) for text in texts if text not in seen_texts}
        seen_texts.update(texts)
    translations = survey.translations.get(chosen_language.code, {})
    form = forms.build_translation_form(seen_texts, translations, survey.version_id)
    if form.validate_on_submit() and form.run_service(
        questionnaire.save_translations,
        actor=require_actor(),
        survey=survey,
        language=chosen_language,
        texts={text: form[name].data or "" for part in parts.values() for text, name in part.items()},
        version=form.expected_version,
    ):
        return routes.redirect_with_message(f"Översättningen till {chosen_language.name} är sparad.", survey)
    return form.render("reporting/surveys/language.html", survey=survey, language=chosen_language, parts=parts)
