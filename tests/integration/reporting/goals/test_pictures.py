"""Pictures in the socialt bokslut, from the upload to the public page."""

import io
import zipfile

import pytest
from PIL import Image

from app.kernel.core.errors import DomainError
from app.reporting.goals import queries
from app.reporting.goals.domain import MAX_PICTURES
from app.reporting.goals.services import pictures
from app.reporting.indicators import services as indicators
from tests.integration.reporting.goals.test_pages import YEAR, add_goal

PICTURES = f"{YEAR}/bilder"


def draw(colour):
    file = io.BytesIO()
    Image.new("RGB", (40, 30), colour).save(file, "PNG")
    return io.BytesIO(file.getvalue()), "Älven.png"


def list_pictures(page):
    return {image.get("alt"): image.get("src") for image in page.tree.iter("img") if "/bilder/" in image.get("src")}


def test_a_picture_is_printed_and_is_public_only_with_its_document(client, new_client, send, db_session, director):
    goal = add_goal(send, db_session, "Styrgrupp finns", "yes")
    send(f"{goal}/resultat", result="Ja")
    area_id = queries.find_goal_year(db_session, 2016).areas[-1].id
    assert "Beskriv vad bilden visar" in send(PICTURES, file=draw("blue")).words
    assert not list_pictures(send(PICTURES, file=(io.BytesIO(b"text"), "a.png"), alt_text="Text"))
    send(PICTURES, file=draw("green"), alt_text="Skog", place=str(area_id))
    for alt_text in ("Vatten", "Älven"):
        send(PICTURES, file=draw("blue"), alt_text=alt_text)
    shown = list_pictures(client.get(f"{YEAR}/socialt-bokslut"))
    assert list(shown) == ["Älven", "Skog"]

    client.post(f"{YEAR}/omraden/{area_id}/ta-bort")
    send(f"{YEAR}/gor-slutligt")
    anybody = new_client()
    assert [client.get(shown["Älven"]).status_code, anybody.get(shown["Älven"]).status_code] == [200, 404]
    indicators.choose_public(db_session, actor=director, year=2016, keys=["socialt-bokslut-1"])

    assert list(list_pictures(anybody.get("/resultat/2016/socialt-bokslut-1"))) == ["Älven"]
    assert [anybody.get(address).status_code for address in shown.values()] == [200, 404]
    word = zipfile.ZipFile(io.BytesIO(anybody.get("/resultat/2016/socialt-bokslut.docx").data))
    assert anybody.get(shown["Älven"]).data in [word.read(name) for name in word.namelist()]

    (picture,) = queries.find_goal_year(db_session, 2016).pictures
    assert client.post(f"{PICTURES}/{picture.id}/ta-bort").status_code == 422
    send(f"{YEAR}/oppna", reason="Bilden ska bort")
    assert not list_pictures(client.post(f"{PICTURES}/{picture.id}/ta-bort", follow_redirects=True))


def test_a_year_with_the_most_pictures_takes_no_new_one_but_one_of_them_again(db_session, director):
    plan = queries.find_goal_year(db_session, 2016)

    def add(red, alt_text="Röd"):
        picture = {"filename": "a.png", "content": draw((red, 0, 0))[0].read(), "alt_text": alt_text}
        pictures.add_picture(db_session, actor=director, plan=plan, area=None, **picture)
        db_session.flush()

    for number in range(MAX_PICTURES):
        add(20 * number)
    with pytest.raises(DomainError, match="many_pictures"):
        add(255)
    add(0, "Svart")

    assert [picture.alt_text for picture in plan.pictures] == ["Röd"] * (MAX_PICTURES - 1) + ["Svart"]
