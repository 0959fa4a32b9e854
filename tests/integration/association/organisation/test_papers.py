"""The pages of logotype, letterhead and the office's own templates."""

import zipfile
from io import BytesIO

import pikepdf
import pytest
from PIL import Image

from app.association.organisation.queries import get_association
from app.documents.files import services as file_services
from app.documents.kinds import PROTOKOLL
from app.documents.pdf import libreoffice, to_archival_pdf
from app.meetings.agenda.services.summons.send_summons import render_summons
from app.meetings.minutes.services.locking.minutes_lock import render_minutes
from tests.factories import cycle
from tests.integration.after_the_meeting import world
from tests.support import letterheads as made

__all__ = ["world"]

PAGE = "/forbundet/brevpapper"
MINUTES = f"{PAGE}/protokoll"
LOGOTYPE = ("logga.png", made.LOGOTYPE.read_bytes())
LETTERHEAD = ("Brevmall.dotx", made.as_dotx(made.WITH_TABLE.read_bytes()))
CUSTOM_TEMPLATE = made.replace_in_part(
    file_services.read_disk_template(PROTOKOLL), "word/document.xml", b"Plats och", b"Rum och"
)


@pytest.fixture
def without_libreoffice(monkeypatch):
    monkeypatch.setenv("PATH", "")
    libreoffice.to_preview_pdf.cache_clear()  # an earlier test may have converted the same example


def upload(client, address=PAGE, **files):
    form_files = {field: (BytesIO(content), name) for field, (name, content) in files.items()}
    return client.post(address, data=form_files)


def read_zip_text(content: bytes) -> str:
    with zipfile.ZipFile(BytesIO(content)) as file:
        return "".join(name + file.read(name).decode(errors="replace") for name in file.namelist())


def fetch_example_text(client) -> str:
    return read_zip_text(client.get(f"{MINUTES}/exempel.docx").data)


@pytest.mark.both_databases
def test_logotype_and_letterhead_are_put_on_and_taken_off(world, client, sign_in):
    sign_in(client, world.administrator)
    before = fetch_example_text(client)

    assert upload(client, logotype=LOGOTYPE, letterhead=LETTERHEAD).status_code == 303

    words = client.get(PAGE).words
    assert "följer inte med: ”TJÄNSTESKRIVELSE”, ”Datum”, ”Dnr”." in words
    assert "Brevmallen har en egen bild i sidhuvudet" in words
    assert "Garamond" in fetch_example_text(client)
    client.post(PAGE, data={"remove": "letterhead"})
    assert "Garamond" not in fetch_example_text(client)
    assert f'descr="{world.association.name}"' in fetch_example_text(client)
    client.post(PAGE, data={"remove": "logotype"})
    assert fetch_example_text(client) == before


def test_documents_made_before_do_not_change_and_new_ones_do(db_session, world, client, sign_in):
    meeting, _version = cycle.create_frozen_minutes(db_session, world)

    def render_both() -> list[bytes]:
        renderers = (render_summons, render_minutes)
        return [render(db_session, meeting.held_on, None).rendered.content for render in renderers]

    before = render_both()
    sign_in(client, world.director)

    upload(client, logotype=LOGOTYPE, letterhead=LETTERHEAD)

    assert render_both() == before
    _meeting, later = cycle.create_frozen_minutes(db_session, world, cycle.date(2016, 12, 9))
    assert "Garamond" in read_zip_text(file_services.read_content(later.file_version))


def test_unusable_file_shows_an_error_and_nothing_is_stored(world, client, sign_in):
    sign_in(client, world.director)
    svg = (made.LOGOTYPE.parent / "logotyp.svg").read_bytes()
    fields = made.replace_in_part(made.FIRST_PAGE.read_bytes(), "word/header2.xml", b"Sam", b"{{dnrr}}")
    damaged = made.replace_in_part(made.build_floating_letterhead(), "word/theme/theme1.xml", b"</a:theme>", b"")

    for files, message in (
        ({}, "Välj en fil."),
        ({"logotype": ("l.svg", svg)}, "Filen l.svg kan inte användas: det är en SVG-fil"),
        ({"letterhead": ("b.docx", damaged)}, "den verkar vara skadad"),
        ({"letterhead": ("b.docx", b"")}, "Filen b.docx är tom."),
        ({"logotype": LOGOTYPE, "letterhead": ("b.docx", fields)}, "okänt fält ”dnrr”"),
    ):
        page = upload(client, **files)
        assert (page.status_code, message in page.words) == (422, True)
    assert "word/media" not in fetch_example_text(client)


@pytest.mark.usefixtures("without_libreoffice")
def test_custom_template_is_downloaded_validated_used_and_removed(world, client, sign_in):
    sign_in(client, world.director)
    fetched = client.get(f"{MINUTES}/mall.docx").data
    wrong = made.replace_in_part(fetched, "word/header1.xml", b"{{dnr}}", b"{{dnrr}}")

    refused = upload(client, MINUTES, template=("p.docx", wrong))

    assert "okänt fält ”dnrr” – menade du ”dnr”?" in refused.words
    assert "LibreOffice inte är installerat" in refused.words
    assert upload(client, MINUTES, template=("p.docx", CUSTOM_TEMPLATE)).status_code == 303
    assert "Rum och tid" in fetch_example_text(client)
    assert "Rum och tid" in read_zip_text(client.get(f"{MINUTES}/mall.docx").data)
    assert "Protokoll Egen mall" in client.get(PAGE).words
    client.post(MINUTES, data={"remove": "template"})
    assert client.get(f"{MINUTES}/mall.docx").data == fetched
    assert client.get(f"{MINUTES}/sida/1.webp").status_code == 404
    assert client.get(f"{PAGE}/okand").status_code == 404


def test_template_in_the_folder_is_used_until_the_office_removes_it(world, client, sign_in, tmp_path, monkeypatch):
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path))
    in_folder = file_services.copy_template_to_folder(PROTOKOLL)
    in_folder.write_bytes(CUSTOM_TEMPLATE)
    sign_in(client, world.director)
    assert "Rum och tid" in fetch_example_text(client)

    client.post(MINUTES, data={"remove": "template"})

    assert "Plats och tid" in fetch_example_text(client)
    in_folder.write_bytes(made.replace_in_part(CUSTOM_TEMPLATE, "word/document.xml", b"Rum och", b"Sal och"))
    assert "Sal och tid" in fetch_example_text(client)


def test_only_the_office_changes_the_look(world, client, sign_in):
    sign_in(client, world.auditor)

    assert "Logotyp och brevmall" not in client.get("/forbundet").text
    assert upload(client, logotype=LOGOTYPE).status_code == 403


@pytest.mark.libreoffice
@pytest.mark.slow
def test_the_logotype_is_seen_in_the_preview(world, client, sign_in):
    sign_in(client, world.director)
    upload(client, logotype=LOGOTYPE)

    first = next(client.get(MINUTES).tree.iterfind(".//div[@class='sheets']/img"))

    top = Image.open(BytesIO(client.get(first.get("src")).data)).crop((0, 0, 620, 250))
    assert any(red > 200 and blue < 90 for _, (red, _, blue) in top.getcolors(1 << 20))
    assert client.get(f"{MINUTES}/sida/99.webp").status_code == 404


@pytest.mark.libreoffice
@pytest.mark.slow
@pytest.mark.parametrize("branding", [{"logotype": LOGOTYPE}, {"letterhead": LETTERHEAD}])
def test_logotype_has_the_association_name_as_alt_text_in_the_pdf(world, client, sign_in, db_session, branding):
    sign_in(client, world.director)
    upload(client, **branding)

    archival = to_archival_pdf(client.get(f"{PAGE}/kallelse/exempel.docx").data)

    with pikepdf.open(BytesIO(archival)) as pdf:
        first = pdf.Root.StructTreeRoot.K[0].K[0]
        assert (first.S, first.Alt) == ("/Figure", get_association(db_session).name)
        _, marked = pdf.pages[0].Contents.read_bytes().split(b"/Figure << /MCID %d >>" % first.K)
        assert b" Do" in marked.partition(b"EMC")[0]
