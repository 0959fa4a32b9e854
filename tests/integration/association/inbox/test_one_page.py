"""A morning's post is read, registered and answered on one page."""

from io import BytesIO
from random import Random

import docx
import pytest
from PIL import Image
from sqlalchemy import insert, select

from app.association.inbox import queries
from app.association.inbox.models import InboxMessage, TakenMessage
from app.association.register.services.cases import open_case
from app.devtools.seed_files import one_page_pdf
from tests.factories.inbox import create_inbox_message
from tests.integration.association.inbox.test_pages import INBOX, MAILBOX, list_records, list_subjects
from tests.support.emails import build_eml
from tests.support.post import with_headers, with_picture


def build_word(text):
    document = docx.Document()
    document.add_table(1, 2).cell(0, 1).text = text
    document.save(stream := BytesIO())
    return stream.getvalue()


def build_picture(width, height, kind="PNG"):
    Image.frombytes("L", (width, height), Random(1).randbytes(width * height)).save(stream := BytesIO(), kind)
    return stream.getvalue()


def test_attachments_are_read_in_place(office, db_session):
    attached = {
        "a.docx": build_word("<b>Hyra</b>"),
        "b.pdf": one_page_pdf("Avtal"),
        "c.png": build_picture(9, 7),
        "d.png": b"<script>",
    }
    path = f"{INBOX}/{create_inbox_message(db_session, build_eml(files=attached)).id}/bilaga"

    page = office.get(INBOX)

    assert page.tree.xpath("//div[@class='inbox-preview']//td/p/text()") == ["<b>Hyra</b>"]
    pictures = [Image.open(BytesIO(office.get(source).data)) for source in page.tree.xpath("//main//img/@src")]
    assert [picture.format for picture in pictures] == ["WEBP", "PNG"]
    assert [office.get(f"{path}/{number}").data for number in range(1, 5)] == list(attached.values())
    assert {office.get(f"{path}/{end}").status_code for end in ("0", "5", "2?sida=2", "4?sida=1")} == {404}


@pytest.mark.libreoffice
def test_what_has_to_be_converted_takes_one_press(office, db_session):
    create_inbox_message(
        db_session, build_eml(files={"a.docx": build_word("Hyra"), "b.tif": build_picture(9, 7, "TIFF")})
    )

    links = office.get(INBOX).tree.xpath("//a[contains(@href, 'visa=')]/@href")

    assert [office.get(link).tree.xpath("//main//img/@alt") for link in links] == [["Sidan 1 av 1"]] * 2


def test_a_logotype_gets_no_file_but_a_screenshot_does(office, db_session):
    content = with_picture(
        with_picture(build_eml(), "image001.png", build_picture(400, 120)), "image002.png", build_picture(600, 420)
    )
    path = f"{INBOX}/{create_inbox_message(db_session, content).id}"

    office.post(path, data=office.get(path).form())

    assert [link.file_version.filename for link in list_records(db_session)[0].files] == [
        "Meddelande.eml",
        "image002.png",
    ]


def test_a_press_shows_the_next_and_automatic_replies_go_together(office, db_session, configure):
    configure(imap=MAILBOX)
    for subject in ("Ett", "Två", "Borta 1", "Tre", "Borta 2"):
        content = with_headers(
            build_eml(subject=subject), Auto_Submitted="auto-replied" if "Borta" in subject else "no"
        )
        create_inbox_message(db_session, content)
    page = office.get(office.get(INBOX).tree.xpath("//a[.='Visa nästa']/@href")[0])

    page = office.post(page.tree.xpath("//main//form/@action")[0], data=page.form(), follow_redirects=True)
    action = page.tree.xpath("//form[.//button[.='Sortera bort automatiska svar']]/@action")[0]
    page = office.post(action, data=page.form(action), follow_redirects=True)

    assert [record.content for record in list_records(db_session)] == ["Två"]
    assert (page.form()["content"], list_subjects(page)) == ("Tre", ["Ett", "Tre"])


def test_a_question_is_not_answered_by_the_default_button(office, director, db_session):
    case = open_case(db_session, actor=director, heading="Hyra av lokal")
    path = f"{INBOX}/{create_inbox_message(db_session, build_eml(subject=f'Utdrag KS {case.number}')).id}"
    values = office.get(path).form()

    assert office.post(path, data=values).status_code == 422
    office.post(path, data=values | {"case_id": case.id})

    assert [record.case_id for record in list_records(db_session)] == [case.id]


def test_two_thousand_messages_take_no_more_statements_than_twenty(office, db_session, counting):
    first = create_inbox_message(db_session, build_eml())
    row = dict(db_session.execute(select(InboxMessage.__table__)).one()._mapping)
    counts = []
    for numbers in (range(1, 20), range(20, 2000)):
        ids = [first.id + number for number in numbers]
        db_session.execute(insert(TakenMessage), [{"id": n, "content_hash": str(n), "pass_number": 1} for n in ids])
        db_session.execute(
            insert(InboxMessage), [row | {"id": n, "kind": "letter" if n % 3 else "automatic"} for n in ids]
        )
        office.get(INBOX)
        with counting() as statements:
            office.get(INBOX)
        counts.append(len(statements))

    assert queries.count_messages(db_session).waiting == 2000
    assert counts[0] == counts[1]
