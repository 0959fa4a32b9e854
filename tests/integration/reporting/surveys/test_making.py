"""Making a survey, and who reaches its links."""

from dataclasses import replace
from datetime import date
from functools import partial

import pytest
import segno

from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.reporting.surveys import queries, services
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.survey import SurveyEvent
from app.reporting.surveys.services import answers as answer_services
from app.reporting.surveys.services import questionnaire
from tests.factories import surveys
from tests.factories.reports import create_initiative
from tests.factories.surveys import FIRST, build_link_path, build_survey_path
from tests.support import people


def submit_form(client, url, **form_values):
    page = client.get(url)
    form = page.form() if "/fraga/" not in url else _question_form(page)
    return client.post(url, data=form | form_values, follow_redirects=True)


def _question_form(page):
    return {name: page.value(name) for name in ("version", "text", "indicator")} | {"scale": "often"}


def list_links(survey):
    return [(invitation.group, invitation.name) for invitation in survey.invitations]


def test_the_national_survey_starts_with_links_and_next_years_from_it(db_session, client, director):
    create_initiative(db_session, director, "Vägen vidare", year=2016)
    create_initiative(db_session, director, "Nya steg", year=2018)
    assert "ingen enkät ännu" in client.get("/enkater").words

    page = submit_form(client, "/enkater/ny")
    (first,) = queries.list_surveys(db_session)
    assert first.questions == [*catalogue.QUESTIONS, *catalogue.SUGGESTED]
    assert list_links(first)[:3] == [("ongoing", "Vägen vidare"), ("ended", "Vägen vidare"), ("staff", "")]
    assert "(NNS)" in client.get(f"{page.request.path}/grupp/staff").words
    assert "finns redan en enkät" in submit_form(client, "/enkater/ny").words

    submit_form(client, f"{page.request.path}/grupp/referrers/fraga/ny", text="Fick du svar?")
    submit_form(client, f"{page.request.path}/uppgifter", intro="Hej!", last_day="1 mars 2017")
    submit_form(client, "/enkater/ny", start=first.id, year="2018", title="Nästa")
    second = queries.list_surveys(db_session)[0]
    assert (second.questions, second.intro, second.last_day) == (first.questions, "Hej!", None)
    assert (list_links(second)[0], list_links(second)[-1]) == (("ongoing", "Nya steg"), ("referrers", ""))
    assert not {invitation.code for invitation in first.invitations} & {
        invitation.code for invitation in second.invitations
    }
    copied = client.get(f"/enkater/2018/{second.id}/grupp/ongoing/fraga/{FIRST.key}")
    assert "ställdes också 2017" in copied.words
    taken = submit_form(client, f"{page.request.path}/uppgifter", year="2018", title="Nästa")
    assert "finns redan en enkät" in taken.words
    submit_form(client, f"{page.request.path}/uppgifter")
    assert [entry.action for entry in audit_log.list_entries(db_session, first)].count("survey.described") == 1


def test_an_own_survey_gets_groups_and_questions_and_is_opened(db_session, client, director):
    page = submit_form(client, "/enkater/ny", start="empty", title="Frukostmöten")
    home, (survey,) = page.request.path, queries.list_surveys(db_session)
    assert "behöver minst en länk" in page.words
    assert client.post(f"{home}/steg/oppna").status_code == 422
    assert "finns redan en grupp" in submit_form(client, f"{home}/grupp/ny/andra", name="personal").words

    group = submit_form(client, f"{home}/grupp/ny/andra", name="Arbetsgivare").request.path
    new = f"{group}/fraga/ny"
    assert "Välj Egna" in submit_form(client, new, text="Mat?", answers="Dålig\nGod").words
    submit_form(client, new, text="Mat?", scale="own", answers="Dålig\r\n\r\n God ")
    submit_form(client, new, text="Kommer du igen?", scale="yes", indicator="10")
    food, again = survey.questions
    assert (food.answers, food.positive, again.indicator) == (("Dålig", "God"), 1, 10)
    client.post(f"{group}/ordning", data={"do": f"up:{again.key}"})
    assert survey.questions == [again, food]
    client.post(f"{group}/ordning", data={"order": f"{food.key},{again.key}"})
    assert "1. Mat? Dålig God" in client.get(f"{group}/prova").words

    assert "Remittenter och Styrelse har inga frågor" in client.get(f"{home}/steg/oppna").words
    assert "Enkäten är öppen" in submit_form(client, f"{home}/steg/oppna").words
    assert "går inte längre" in submit_form(client, new, text="En till?").words
    assert (survey.questions, list_links(survey)) == ([food, again], [(food.group, "")])


def test_a_reworded_question_is_not_called_national_and_can_be_put_back(db_session, client, director):
    link = surveys.create_draft_survey(db_session, director)
    address = f"{build_survey_path(link)}/grupp/ongoing/fraga/{FIRST.key}"
    stale = _question_form(client.get(address))
    assert "Ändrad av förbundet" not in submit_form(client, address).words

    assert "Hjälper det? Ändrad av förbundet" in submit_form(client, address, text="Hjälper det?").words
    assert client.post(address, data=stale | {"text": "Är det bra?"}).status_code == 409
    client.post(address, data={"do": "national"})
    assert link.survey.questions[0] == FIRST

    assert "som inte är med" in client.post(address, data={"do": "remove"}, follow_redirects=True).words
    assert FIRST not in link.survey.questions
    client.post(address, data={"do": "national"})
    assert link.survey.questions[-1] == FIRST


@pytest.mark.both_databases
def test_links_groups_and_the_draft_itself_can_be_removed(db_session, client, director):
    link = surveys.create_draft_survey(db_session, director)
    survey, home = link.survey, build_survey_path(link)
    assert "har redan den länken" in submit_form(client, f"{home}/lank/ny", group="ongoing").words
    running = create_initiative(db_session, director)
    both = submit_form(client, f"{home}/lank/ny", group="staff", name="Boden", initiative_id=running.id)
    assert "antingen en insats eller" in both.words
    submit_form(client, f"{home}/lank/ny", group="staff", name="Boden", asked="12")
    assert (list_links(survey)[1], survey.invitations[1].asked) == (("staff", "Boden"), 12)

    assert (
        "pågående har frågor men ingen länk"
        in client.post(f"{build_link_path(link)}/ta-bort", follow_redirects=True).words
    )
    client.post(f"{home}/grupp/staff/andra", data={"do": "remove"})
    assert (list_links(survey), len(survey.questions)) == ([], 30)
    assert submit_form(client, f"{home}/grupp/ny/andra", name="Personal").request.path.endswith("/staff")
    submit_form(client, f"{home}/grupp/staff/andra", name="Medarbetare", asks_gender="y")
    assert survey.groups["staff"].asks_gender
    with pytest.raises(DomainError, match="group_unasked"):
        services.create_invitation(db_session, actor=director, survey=survey, group="staff")

    submit_form(client, f"{home}/ta-bort")
    assert client.get(home).status_code == 404


def test_what_somebody_else_has_just_removed_is_not_found(db_session, director, link):
    other = surveys.create_draft_survey(db_session, director, 2018)
    counts = {"men": {"sheets": [2], FIRST.key: [0, 0, 0, 0, 1, 1]}}
    bundle = answer_services.add_bundle(db_session, actor=director, link=link, counts=counts)
    db_session.commit()

    for row, remove in (
        (bundle, partial(answer_services.remove_bundle, bundle=bundle)),
        (other, partial(services.remove_link, link=other)),
    ):
        db_session.execute(row.__table__.delete().where(row.__table__.c.id == row.id))
        with pytest.raises(NotFound):
            remove(db_session, actor=director)


def test_a_national_question_that_is_pasted_from_word_is_still_national(db_session, client, director):
    link = surveys.create_draft_survey(db_session, director)
    address = f"{build_survey_path(link)}/grupp/ongoing/fraga/{FIRST.key}"
    points = "\n".join(f"•\t{answer}".replace(" ", "\u00a0") for answer in FIRST.answers)

    page = submit_form(client, address, text=FIRST.text.replace(" ", "\u202f"), scale="own", answers=points)

    assert link.survey.questions[0] == FIRST
    assert "Nyckeltalet räknar ”För det mesta” och ”Alltid”." in page.words


def test_those_who_do_not_know_are_never_counted_as_the_best_answer(db_session, client, director):
    link = surveys.create_draft_survey(db_session, director)
    address = f"{build_survey_path(link)}/grupp/staff/fraga/ny"
    typed = {"text": "Hur var det?", "scale": "own", "answers": "Dåligt\nBra\nVet ej."}

    assert "”Vet ej.” är varken bra eller dåligt" in submit_form(client, address, **typed).words
    assert "Den har inget nyckeltal" in submit_form(client, address, positive="0", **typed).words


@pytest.mark.parametrize("answers", ["Ja\nDelvis\nNej", "Mycket bra\nBra\nDåligt\nMycket dåligt"])
def test_the_best_answer_first_is_refused_unless_it_is_meant(db_session, client, director, answers):
    draft = surveys.create_draft_survey(db_session, director)
    address = f"{build_survey_path(draft)}/grupp/staff/fraga/ny"
    typed = {"text": "Har du ont?", "scale": "own", "answers": answers}

    assert "Ordningen är rätt" in submit_form(client, address, **typed).words
    assert "Frågan är sparad" in submit_form(client, address, in_order="y", **typed).words


def test_the_key_figure_can_be_corrected_after_the_opening_but_not_the_words(db_session, client, director, link):
    address = f"{build_survey_path(link)}/grupp/ongoing/fraga/{FIRST.key}"
    assert address in client.get(f"{build_survey_path(link)}/grupp/ongoing").text

    form = client.get(address).form() | {"positive": "3"}
    reworded = client.post(address, data=form | {"text": "Annat?", "scale": "often"})
    assert "går inte längre" in reworded.words
    client.post(address, data=form)

    assert link.survey.questions[0] == replace(FIRST, positive=3)
    with pytest.raises(DomainError, match="not_draft"):
        questionnaire.save_question(
            db_session,
            actor=director,
            survey=link.survey,
            question=replace(FIRST, text="Annat?"),
            version=link.survey.version_id,
        )


def test_an_owner_reaches_the_links_of_their_own_initiative_only(db_session, director, new_client, sign_in):
    owner, other, board = new_client(), new_client(), new_client()
    user = people.make_user(db_session)
    people.make_seat(db_session, user.person, Role.APPLICANT)
    initiative = create_initiative(db_session, director, owner=user.person)
    for browser, who in ((owner, user), (other, Role.APPLICANT), (board, Role.REGULAR)):
        sign_in(browser, who)
    link = surveys.create_draft_survey(db_session, director, initiative_id=initiative.id)
    staff = services.create_invitation(db_session, actor=director, survey=link.survey, group="staff")
    assert owner.get(build_link_path(link)).status_code == 404

    services.transition_survey(db_session, actor=director, survey=link.survey, event=SurveyEvent.OPEN)

    assert build_link_path(link) in owner.get("/oversikt").text
    assert build_link_path(link) in owner.get(f"/insatser/{initiative.id}/rapporter").text
    target = absolute_url(f"/svara/{link.code}")
    page = submit_form(owner, build_link_path(link), asked="24")
    assert (link.asked, target in page.words) == (24, True)
    drawn = segno.make(target, error="m").svg_data_uri(scale=10, light="#fff")
    assert page.tree.find(".//main//img").get("src") == drawn
    assert build_link_path(link) not in owner.get("/oversikt").text
    assert submit_form(owner, build_link_path(link)).status_code == 200
    assert owner.get(f"{build_link_path(link)}/blankett.docx").status_code == 200
    assert owner.get(f"{build_link_path(link)}/bunt/ny").status_code == 403
    assert owner.get(build_link_path(staff)).status_code == other.get(build_link_path(link)).status_code == 404
    assert board.get(build_link_path(link)).status_code == 403
    for address in (build_survey_path(link), f"/insatser/{initiative.id}"):
        assert build_link_path(link) not in board.get(address).text


def test_office_gets_task_when_last_day_has_passed(client, link):
    link.survey.last_day = date(2017, 2, 14)

    assert "Stäng eller förläng enkäten Enkät 2017" in client.get("/oversikt").words
    assert "tar inte längre emot svar" in client.get(build_link_path(link)).words
    assert client.get(f"/enkater/2016/{link.survey_id}").status_code == 404
