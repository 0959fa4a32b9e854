"""A marked case's words reach nobody without the right, on any page or in any file (rule O3)."""

import io
import re
import zipfile
from collections import Counter
from dataclasses import replace
from datetime import date
from functools import partial
from urllib.parse import urljoin, urlsplit

import pytest
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException

from app.association.accounts.models import User
from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import hash_finding_key
from app.decisions.public_minutes.queries import list_paragraphs_mentioning, list_published_minutes
from app.funding.calls import services as calls
from app.funding.figures.domain.secrecy import UNNAMED
from app.funding.initiatives.models import Initiative
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.agenda.models import Meeting
from app.records.web_register import queries as web_register
from app.reporting.goals import services as goals
from app.reporting.indicators import services as indicators
from app.reporting.surveys import services as surveys
from app.reporting.surveys.domain.survey import SurveyState
from app.reporting.surveys.services import questionnaire
from tests.factories import reports, year_documents
from tests.factories.surveys import build_link_path, create_draft_survey
from tests.support import people
from tests.support.html_client import Page

NAME = "Stegen vidare"
NOTE = "Markörord"
PER_ROUTE = 2


def open_browser(app, name=None):
    browser = FlaskClient(app, Page)
    if name:
        with app.app_context(), Session(app.extensions["engine"]) as session:
            user = session.scalar(select(User).where(User.email.startswith(f"{name}@")))
            people.sign_in(session, browser, user)
    return browser


def submit(browser, url, action=None, **values):
    """Send a page's form as it is prefilled, with some values changed."""
    return browser.post(action or url, data=browser.get(url).form(action) | values)


def read_text(response):
    if response.data[:2] != b"PK":
        return response.data.decode(errors="replace")
    with zipfile.ZipFile(io.BytesIO(response.data)) as archive:
        xml = b" ".join(map(archive.read, archive.namelist())).decode(errors="replace")
    return re.sub(r"<[^>]+>", "", xml)


def crawl_for_leaks(app, browser, starts, words, *, per_route=1000):
    """Follow every link, and return the URLs that show any of the words."""
    urls, visits = app.url_map.bind("localhost"), Counter()
    queue, seen_urls, leaks = list(starts), set(starts), []
    for url in queue:
        try:
            endpoint, _ = urls.match(urlsplit(url).path)
        except HTTPException:
            continue
        visits[endpoint] += 1
        if visits[endpoint] > per_route and url not in starts:
            continue
        response = browser.get(url, follow_redirects=True)
        text = read_text(response)
        response.close()
        if any(word in text for word in words):
            leaks.append(url)
        for href in re.findall(r'<a [^>]*href="([^"#]+)', text):
            link = urljoin(url, href.replace("&amp;", "&"))
            if link.startswith("/") and link not in seen_urls:
                seen_urls.add(link)
                queue.append(link)
    return leaks


def find_initiative(app, name):
    with app.app_context(), Session(app.extensions["engine"]) as session:
        row = session.scalar(select(Initiative).filter_by(name=name))
        return row.id, row.case_id


def mark_confidential(app, office, name):
    url = f"/diarium/{find_initiative(app, name)[1]}/sekretess"
    assert submit(office, url, provision="26 kap. 1 § OSL").status_code == 303


def test_no_public_page_or_document_names_a_marked_initiative(demonstrated):
    office, visitor = open_browser(demonstrated, "helena"), open_browser(demonstrated)
    assert submit(office, "/aret/2018/arsredovisning").status_code == 303
    public = ["/protokoll", "/beslut", "/beviljade-insatser", "/beviljade-insatser.json"]
    to_publish = ["/aret/2018/arsredovisning/dokument.docx"]
    assert all(NAME in read_text(visitor.get(address)) for address in public)
    assert all(NAME in read_text(office.get(address)) for address in to_publish)

    mark_confidential(demonstrated, office, NAME)

    starts = ["/", "/resultat", "/arsredovisningar", "/sok?q=stegen", *public]
    assert crawl_for_leaks(demonstrated, visitor, starts, [NAME]) == []
    # Other minutes only name it in a table, and publishing them again asks about that.
    with demonstrated.app_context():
        meeting = db.session().scalar(select(Meeting).filter_by(held_on=date(2018, 7, 13)))
        findings = public_minutes.load_masking_review(db.session(), meeting.id).left
    assert [finding.text for finding in findings] == [NAME]
    review, key = "/sammantraden/2018-07-13/publicering", hash_finding_key(findings[0].key)
    assert submit(office, review, f"{review}/fynd/{key}", verdict="mask").status_code == 303
    assert submit(office, review, f"{review}/forhandsgranska").status_code == 303
    minutes = visitor.get("/protokoll/2018/2018-07-13")
    assert (minutes.status_code, NAME in minutes.text) == (200, False)
    for address in [*to_publish, "/budget/2019/1/budget.docx"]:
        response = office.get(address)
        assert (response.status_code, NAME in read_text(response)) == (200, False), address


def test_marking_a_case_unpublishes_frozen_documents_until_a_reason_is_given(
    office, new_client, db_session, world, director, outbox
):
    initiative = reports.create_initiative(db_session, director, NAME, year=2016)
    reports.send_report(db_session, director, initiative, accept=True)
    plan = goals.start_goal_year(db_session, actor=director, year=2016, start="bokslut")
    submit(office, "/mal/2016/nytt", text="Planen är antagen", measure="yes", target="")
    db_session.expire_all()
    submit(office, f"/mal/2016/{plan.goals[0].id}/resultat", result="Ja")
    db_session.expire_all()
    goals.make_final(db_session, actor=director, plan=plan)
    indicators.choose_public(db_session, actor=director, year=2016, keys=["socialt-bokslut-1"])
    year_documents.create_signed_report(db_session, world)
    report, visitor = "/aret/2016/arsredovisning", new_client()
    public_report, publish = "/arsredovisningar/2016/arsredovisning", f"{report}/publicera"
    assert submit(office, report, publish).status_code == 303
    social = "/resultat/2016/socialt-bokslut"
    social = [f"{social}-1", f"{social}-1/tabeller.xlsx", f"{social}.docx"]
    assert all(NAME in read_text(visitor.get(address)) for address in [public_report, *social])

    case = f"/diarium/{initiative.case_id}"
    submit(office, f"{case}/sekretess", provision="26 kap. 1 § OSL")

    assert all(UNNAMED in read_text(visitor.get(address)) for address in social)
    assert not any(NAME in read_text(visitor.get(address)) for address in social)
    assert NAME in read_text(office.get("/mal/2016/socialt-bokslut.docx"))  # as it was frozen
    assert visitor.get(public_report).status_code == 404
    assert public_report not in visitor.get("/arsredovisningar").text
    assert f'href="{report}"' in office.get(case).text
    other = f"/diarium/{reports.create_initiative(db_session, director, 'Omstarten').case_id}"
    assert submit(office, f"{other}/sekretess", provision="26 kap. 1 § OSL").status_code == 303
    assert f'href="{report}"' not in office.get(other).text

    question = submit(office, report, publish)
    assert question.status_code == 200
    assert office.post(publish, data=question.form()).status_code == 422
    assert visitor.get(public_report).status_code == 404
    reason = {"release_reason": "Inget står om enskilda."}
    assert office.post(publish, data=question.form() | reason).status_code == 303
    assert visitor.get(public_report).status_code == 200

    # Mail is asked about by itself.
    addresses = {name: "k@k.example" for name in office.get(f"{report}/skicka").form() if name.startswith("address_")}
    sent = len(outbox())
    assert submit(office, f"{report}/skicka", **addresses).status_code == 422
    assert len(outbox()) == sent
    assert submit(office, f"{report}/skicka", **addresses, **reason).status_code == 303


def test_notes_on_money_in_a_marked_case_are_closed_to_the_board(demonstrated):
    office = open_browser(demonstrated, "helena")
    initiative = f"/insatser/{find_initiative(demonstrated, NAME)[0]}"
    money = f"{initiative}/pengar"
    source, target, *_ = re.findall(r'<option value="([^"]+)"', office.get(f"{money}/omfordela").text)
    entries = {
        "omfordela": {"source": source, "target": target, "amount": "100"},
        "tidigare": {source: "100", "day": "2018-10-01"},
        "aterkrav": {"amount": "100", "may_exceed_debt": "y", "giro_kind": "Bankgiro", "giro": "5050-1055"},
    }
    for page, values in entries.items():
        response = submit(office, f"{money}/{page}", note=f"{NOTE} {page}", **values)
        assert response.status_code == 303, response.words
    starts = [initiative, money, f"{money}/betalningar.xlsx", "/utbetalningar"]
    starts += ["/utbetalningar/betalningar.xlsx"]
    substitute = open_browser(demonstrated, "rolf")
    assert all(NOTE in read_text(substitute.get(address)) for address in starts)

    mark_confidential(demonstrated, office, NAME)

    assert crawl_for_leaks(demonstrated, substitute, [*starts, "/oversikt"], [NOTE], per_route=PER_ROUTE) == []
    assert all(substitute.get(address).status_code == 200 for address in starts)
    for name in ("helena", "margareta", "fatima"):
        text = open_browser(demonstrated, name).get(money).text
        assert all(f"{NOTE} {page}" in text for page in entries), name


def test_a_personnummer_is_refused_in_the_public_texts_of_calls_and_surveys(db_session, director):
    text = "Fråga 19121212-1212"
    facts = calls.CallFacts("Medel", "Text", "", date(2017, 1, 1), None, open_to_all=True)
    survey = create_draft_survey(db_session, director).survey
    details = {"version": survey.version_id, "year": 2017, "title": "Enkät", "last_day": None}
    question = replace(survey.questions[0], help=text)
    acts = {
        "text": partial(calls.create_call, facts=replace(facts, text=text)),
        "criteria": partial(calls.create_call, facts=replace(facts, criteria=text)),
        "intro": partial(surveys.update_details, survey=survey, intro=text, **details),
        "help": partial(questionnaire.save_question, survey=survey, question=question, version=0),
    }

    for field, act in acts.items():
        with pytest.raises(DomainError, match="personal_number") as refusal:
            act(db_session, actor=director)
        assert refusal.value.field == field


def test_the_web_register_masks_a_secret_name_in_another_cases_record(db_session, director):
    initiative = reports.create_initiative(db_session, director, NAME)
    other = register_cases.open_case(db_session, actor=director, heading="Konferens")
    record = register_records.register_record(
        db_session, actor=director, case_id=other.id, content=f"Inbjudan till {NAME}"
    )
    record.is_public = True
    secret = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))

    register_marks.mark_case(db_session, actor=director, case_id=initiative.case_id, mark=secret)

    contents = {row.content for row in web_register.list_public_rows(db_session, 2017)}
    assert contents - {""} == {f"Inbjudan till {UNNAMED}"}


def test_surveys_and_calls_stop_naming_a_confidential_initiative(office, new_client, db_session, director):
    initiative = reports.create_initiative(db_session, director, NAME, year=2017)
    text = "Bygg vidare på det som STEGEN VIDARES deltagare efterfrågar."
    facts = calls.CallFacts(f"Efter {NAME}", text, text, date(2017, 1, 1), None, open_to_all=True)
    call = calls.create_call(db_session, actor=director, facts=facts)
    calls.publish_call(db_session, actor=director, call_id=call.id)
    survey = create_draft_survey(db_session, director).survey
    details = {"version": survey.version_id, "year": 2017, "title": NAME, "last_day": None}
    surveys.update_details(db_session, actor=director, survey=survey, intro=text, **details)
    link = surveys.create_invitation(
        db_session, actor=director, survey=survey, group="ongoing", initiative_id=initiative.id
    )
    link.name, survey.state = "Stegen, grupp 1", SurveyState.OPEN
    db_session.flush()
    visitor, page = new_client(), f"/sok-medel/{call.id}"
    addresses = [f"/svara/{link.code}", "/sok-medel", page, "/sok?q=efterfrågar"]
    addresses += [f"{page}/{part}" for part in ("ansok", "brevet", "fragor", "blankett.docx")]
    requests = [(visitor, address) for address in addresses]
    requests.append((office, f"{build_link_path(link)}/blankett.docx"))

    def list_naming():
        return [path for who, path in requests if "stegen" in read_text(who.get(path)).lower()]

    def list_suggestions(word):
        return visitor.get(f"/sok?q={word}").tree.xpath('//a[@id="forslag"]/text()')

    def count_hits(browser, word):
        return len(browser.get(f"/sok?q={word}").tree.xpath('//ol//a[contains(., "Efter")]'))

    assert list_naming() == [path for _, path in requests]
    assert count_hits(visitor, "stegen") == 1
    assert (count_hits(visitor, "egen"), list_suggestions("stegem")) == (1, ["stegen"])

    submit(office, f"/diarium/{initiative.case_id}/sekretess", provision="26 kap. 1 § OSL")

    assert list_naming() == []
    assert [count_hits(visitor, word) for word in ("stegen", "efterfrågar")] == [0, 1]
    assert [count_hits(visitor, word) for word in ("egen", '"som stegen"', "frågar")] == [0, 0, 1]
    assert [list_suggestions(word) for word in ("stegem", "efterfrogar")] == [[], ["efterfrågar"]]
    assert count_hits(office, "stegen") == 1


def test_marking_a_case_leaves_the_minutes_that_only_use_the_words_of_its_name(demonstrated):
    with demonstrated.app_context(), db.transaction() as session:
        initiative = session.scalars(select(Initiative).filter_by(name=NAME)).one()
        application, case = initiative.application, initiative.case

        def list_days(name):
            initiative.name = application.name = name
            session.flush()
            mentions = list_paragraphs_mentioning(session, case.number, clock.today())
            return {minutes.meeting_on for minutes, _ in mentions}

        linked, published = list_days("Nämns ingenstans"), list_published_minutes(session, clock.today())
        begun = min(case.opened_on, application.created_at.date())
        later = {minutes.meeting_on for minutes in published if minutes.meeting_on >= begun}
        assert application.decided_on in linked
        assert linked < later < {minutes.meeting_on for minutes in published}

        assert all(" dagordningen" in str(minutes.data) for minutes in published)
        assert list_days("Godkänna dagordningen") == linked  # the minutes have them in lower case
        assert list_days("Val av justerare") == later  # a heading of every meeting
        assert date(2018, 7, 13) in list_days(NAME) - linked  # a table in another case names it
