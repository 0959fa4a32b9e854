"""The Word form with a draft's answers is fetched, edited and read back."""

from copy import deepcopy
from datetime import date
from io import BytesIO
from zipfile import ZipFile

import pytest

from app.documents.files import services as files
from app.documents.kinds import ANSOKNINGSBLANKETT
from app.documents.word.stamps import add_stamp
from app.funding.applications import queries
from app.funding.applying.queries import list_municipality_names
from app.funding.calls.services.filled_form import save_shown_changes
from app.kernel.text.rich.rich_text import RichText
from tests.factories import cycle
from tests.factories.applications import create_application, full_answers
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.calls.test_own_forms import save_sample_answers, start_application, submit_form
from tests.integration.funding.calls.test_word_form import upload_word_form
from tests.support.effects import refused
from tests.support.word_editing import WordFile, save_in_libreoffice

pytestmark = pytest.mark.thorough(reason="most applicants write on the web")

BLOCKS = [
    {"mellanrubrik": "Läget i dag"},
    {"stycke": "Många unga står utanför.", "utseende": [{"fran": 0, "till": 5, "fet": True}]},
    {"punkt": "Köerna är långa", "nummer": 1},
    {"punkt": "Stödet är splittrat"},
    {"stycke": "Kommun\tAntal\nMalå\t17", "tabell": {"rubrikrad": True}},
]
COSTS = [
    {"category": "staff", "text": "Samordnare", "financier": "", "amounts": {"2017": 123_456_50, "2018": 100_00}},
    {"category": "staff", "text": "Ännu utan belopp", "financier": "", "amounts": {}},
]


@pytest.fixture
def application(client, db_session, fatima):
    application = start_application(client, db_session, open_call(db_session))
    sample = full_answers()
    save_sample_answers(
        db_session,
        application,
        initiative={"municipalities": [*list_municipality_names(db_session, date(2017, 2, 15))[:1], "Grannby"]},
        need={"background": RichText.from_blocks(BLOCKS)},
        organisation={"name": "Studieförbundet Ek", "telephone": "0910-555 00"},
        budget=sample["budget"] | {"periods": ["Förstudie", "2017", "2018"], "costs": COSTS},
    )
    return application


def load_answers(session, application):
    session.expire_all()
    return deepcopy(queries.map_answers_by_application(session, [application.id])[application.id])


def fetch(client, application):
    return WordFile(client.get(f"/ansokningar/{application.id}/blankett-med-svar.docx").data)


def preview(client, application, content):
    data = {"file": (BytesIO(content), "blankett.docx")}
    return client.post(f"/ansokningar/{application.id}/blankett", data=data, content_type="multipart/form-data")


def save(client, application, page, **values):
    url = f"/ansokningar/{application.id}/blankett/spara"
    return client.post(url, data=page.form(url) | values)


@pytest.mark.parametrize("is_resaved", [False, pytest.param(True, marks=pytest.mark.libreoffice)])
def test_only_what_was_edited_changes_and_only_after_it_is_shown(client, db_session, application, tmp_path, is_resaved):
    resave = (lambda content: save_in_libreoffice(content, tmp_path)) if is_resaved else bytes
    expected = load_answers(db_session, application)
    contact, goal = expected["contacts"]["people"][0], expected["goals"]["goals"][0]
    unchanged = preview(client, application, resave(fetch(client, application).save()))
    assert "Blanketten ändrar inget" in client.get(unchanged.location).words
    file = fetch(client, application).replace("utanför.", "långt utanför.", tracked=True).replace("0910-555 00", "")
    file.replace("123\xa0456,50", "130 000").replace(contact["title"], "Enhetschef").replace(
        goal["goal"], "Fler i arbete"
    )

    page = preview(client, application, resave(file.add("Mötena är få", after="Köerna är långa").save()))

    assert "osäkra" not in page.words
    assert load_answers(db_session, application) == expected
    for _ in range(2):
        assert save(client, application, page).location.endswith("/kontroll")
    blocks = [BLOCKS[0], BLOCKS[1] | {"stycke": "Många unga står långt utanför."}, BLOCKS[2]]
    blocks += [{"punkt": "Mötena är få", "nummer": 2}, *BLOCKS[3:]]
    expected["need"] |= {"background": str(RichText.from_blocks(blocks)), "background_blocks": {"blocks": blocks}}
    del expected["organisation"]["telephone"]
    expected["budget"]["costs"][0]["amounts"]["2017"] = 130_000_00
    contact["title"], goal["goal"] = "Enhetschef", "Fler i arbete"
    assert load_answers(db_session, application) == expected


def test_a_newer_answer_is_replaced_only_by_choice(client, db_session, application):
    url = f"/ansokningar/{application.id}/del/organisation"
    content = fetch(client, application).replace("Studieförbundet Ek", "Studieförbundet Al").save()
    submit_form(client, url, name="Studieförbundet Bok", telephone="0910-555 11")

    def read():
        answers = load_answers(db_session, application)["organisation"]
        return answers["name"].split()[-1], answers["telephone"][-2:]

    save(client, application, preview(client, application, add_stamp(content, "")))
    page = preview(client, application, content)
    save(client, application, page)
    assert read() == ("Bok", "11")
    submit_form(client, url, name="Studieförbundet Lönn")
    save(client, application, page, replace="organisation.name")
    assert read() == ("Lönn", "11")
    save(client, application, preview(client, application, content), replace="organisation.name")
    assert read() == ("Al", "11")


def test_the_application_itself_and_another_s_form_are_refused(client, db_session, application):
    before = load_answers(db_session, application)
    own = WordFile(client.get(f"/ansokningar/{application.id}/forhandsgranska.docx").data).replace("555 00", "555 99")
    with_properties = own.save()
    own.document.core_properties.keywords = ""
    other = start_application(client, db_session, application.call)

    for content in (with_properties, own.save()):
        assert "Filen är inte blanketten" in upload_word_form(client, application, content).words
    assert "från en annan ansökan" in preview(client, other, fetch(client, application).save()).words
    assert load_answers(db_session, application) == before


def test_an_own_template_without_room_for_answers_still_gives_them(client, db_session, world, application):
    with ZipFile("tests/releases/4.templates.zip") as released:
        [name] = [name for name in released.namelist() if name.endswith("ansokningsblankett.docx")]
        template = released.read(name)
    files.upload_template(db_session, actor=cycle.office(world), kind=ANSOKNINGSBLANKETT, file=("egen.docx", template))

    assert fetch(client, application).find("Många unga").text == "Många unga står utanför."


def test_changes_that_were_never_shown_are_not_saved(db_session, applicant, fatima):
    draft = create_application(db_session, applicant=fatima)

    with refused(db_session, "paper.changed"):
        save_shown_changes(db_session, actor=applicant, application_id=draft.id, packed="avklippt", replacing=())
