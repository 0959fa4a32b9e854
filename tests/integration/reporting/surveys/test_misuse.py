"""Answering many times over, and reading one person's answers through a bundle."""

import pytest

from app.funding.figures.domain.measures import Gender
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.reporting.indicators import queries as indicators
from app.reporting.indicators.domain.key_figures import Share
from app.reporting.surveys import queries, services
from app.reporting.surveys.services import answers
from tests.factories import surveys
from tests.factories.surveys import FIRST

ANSWER = {FIRST.key: "5", "kon": "women"}


def answer_by_service(session, link, times, place=5):
    for number in range(times):
        chosen, ticket = {FIRST.key: place}, f"{place}-{number}"
        answers.record_answers(session, code=link.code, gender=Gender.WOMEN, chosen=chosen, ticket=ticket)


def read_result(session):
    session.flush()
    figures = indicators.build_report(session, 2017, exact=True).now.figures.values()
    return next(figure.share for figure in figures if figure.ask.key == FIRST.key)


def test_only_a_ticket_from_this_links_own_page_counts(db_session, director, link, new_client):
    other, phone = surveys.create_open_survey(db_session, director, 2018), new_client()
    foreign = phone.get(f"/svara/{other.code}").value("ticket")

    for ticket in ("", "a" * 64, "å", foreign):
        data = ANSWER | {"ticket": ticket}
        refusal = phone.post(f"/svara/{link.code}", data=data, without_token=True)
        assert refusal.status_code == 422
    phone.post(f"/svara/{link.code}", data=refusal.form() | ANSWER, without_token=True)

    assert surveys.close_survey(db_session, director, link).sheets() == 1


def test_a_link_stops_at_the_offices_ceiling_and_can_be_left_out_after_the_closing(
    db_session, client, director, link, new_client, sign_in
):
    phone, page, address = new_client(), surveys.build_link_path(link), f"/svara/{link.code}"
    owner = sign_in(new_client(), Role.APPLICANT)
    honest = services.create_invitation(db_session, actor=director, survey=link.survey, group="ongoing", name="Bron")
    services.set_asked(db_session, actor=director, link=link, asked=4)
    services.set_asked(db_session, actor=owner, link=link, asked=18)
    with pytest.raises(DomainError, match="over_ceiling"):
        services.set_asked(db_session, actor=owner, link=link, asked=1200)
    answer_by_service(db_session, honest, 4, place=0)
    answer_by_service(db_session, link, 17)
    assert queries.list_overused_links(db_session, link.survey) == [link]

    forms = [phone.get(address).form() | ANSWER for _ in range(2)]
    last, late = (phone.post(address, data=form, without_token=True) for form in forms)

    assert (last.status_code, late.status_code) == (303, 429)
    assert late.form() == forms[1]
    full = phone.get(address)
    assert (full.status_code, full.tree.xpath("//form")) == (429, [])
    assert client.post(f"{page}/uteslut", data={"left_out": "yes"}).status_code == 422
    assert surveys.close_survey(db_session, director, link).sheets() == 18
    assert read_result(db_session) == Share(18, 22)
    few = client.post(f"{surveys.build_link_path(honest)}/uteslut", data={"left_out": "yes"})
    assert few.status_code == 422
    for expected in (Share(0, 4), Share(18, 22)):
        form = client.get(page).form(f"{page}/uteslut")
        client.post(f"{page}/uteslut", data=form)
        db_session.expire_all()
        entries = audit_log.list_entries(db_session, link.survey)
        answers.leave_out_link(db_session, actor=director, link=link, is_left_out=link.left_out_on is not None)
        assert audit_log.list_entries(db_session, link.survey) == entries
        assert read_result(db_session) == expected


def test_a_bundle_after_the_closing_does_not_uncover_a_single_answer(db_session, director, link):
    answer_by_service(db_session, link, 1, place=0)
    surveys.close_survey(db_session, director, link)
    counts = {"women": {"sheets": [10], FIRST.key: [0, 0, 0, 0, 0, 10]}}

    bundle = answers.add_bundle(db_session, actor=director, link=link, counts=counts)
    assert read_result(db_session) == Share(10, 10)

    answers.remove_bundle(db_session, actor=director, bundle=bundle)
    assert read_result(db_session) is None
