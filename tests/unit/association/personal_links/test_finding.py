"""A link is found however it is wrapped, escaped or packed."""

import base64
import binascii
import re
import textwrap
import time
import zipfile
from email.message import EmailMessage
from io import BytesIO
from urllib.parse import quote

import compressed_rtf
import docx
import pytest
from hypothesis import given
from hypothesis import strategies as st
from reportlab.pdfgen.canvas import Canvas

from app.association.personal_links.domain import LinkShape, find_keys
from app.association.personal_links.queries.link_search import search
from tests.support.emails import build_eml, build_msg, build_storage

KEY = "Zk3-9_aB41Cd-Ef_gH2D5Fij0KlMn-OpQr_StUvWx3Y"
URL = f"https://klubba.forbundet.example/inbjudan/{KEY}"
HEAD, TAIL = URL[:55], URL[55:]
SHAPES = [LinkShape("/inbjudan/<token>"), LinkShape("/handlingar/<int:meeting_id>/<token>")]
BODY, RTF, HTML, ATTACHED = 0x1000, 0x1009, 0x1013, 0x3701


def find(content):
    return search(content, SHAPES, seconds=30).keys


def build_mail(text, subtype="plain", **options):
    message = EmailMessage()
    message["Subject"] = "Svar"
    message.set_content(f"Hej då! {text}", subtype, **options)
    return message.as_bytes()


def quote_source(content):
    return build_mail("\n" + textwrap.indent(content.decode(), "> ", lambda _: True), cte="8bit")


def build_word(*runs):
    document = docx.Document()
    paragraph = document.add_paragraph()
    for run in runs:
        paragraph.add_run(run).bold = True
    document.save(stream := BytesIO())
    return stream.getvalue()


def build_pdf(*lines, link=""):
    canvas = Canvas(stream := BytesIO(), pageCompression=1)
    for number, line in enumerate(lines):
        canvas.drawString(50, 700 - 14 * number, line)
    if link:
        canvas.linkURL(link, (50, 700, 100, 714))
    canvas.save()
    return stream.getvalue()


def build_zip(content):
    with zipfile.ZipFile(stream := BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("svar.eml", content)
    return stream.getvalue()


def build_report(original):
    return (
        b'Content-Type: multipart/report; boundary="b"\n\n--b\nContent-Type: message/delivery-status\n\n'
        b"Status: 5.2.2\n\n--b\nContent-Type: message/rfc822\n\n" + original + b"\n--b--\n"
    )


def encode_word(text):
    return f"=?utf-8?B?{base64.b64encode(text.encode()).decode()}?="


def safe_link(url):
    return f"https://eur01.safelinks.example/?url={quote(url, safe='')}&data=05%7C02&reserved=0"


def wrap(text, width, separator):
    return separator.join(text[start : start + width] for start in range(0, len(text), width))


def pack_rtf(text):
    return compressed_rtf.compress(f"{{\\rtf1\\ansi {text}\\par}}".encode())


IN_BASE64 = build_mail(URL, cte="base64")
PROOFPOINT = URL.replace("-", "-2D").replace("_", "-5F").replace(":", "-3A").replace("/", "_")
CASES = {
    "another host": build_mail(f"http://10.0.0.7:8000/inbjudan/{KEY}."),
    "papers, with a seal": build_mail(f"https://k.example/handlingar/12/{KEY}.abcdefghijklmnop/bilaga/1"),
    "after a link that is cut off": build_mail(f"/inbjudan/abc /inbjudan/{KEY}"),
    "a folded header": f"X-Original: {HEAD}\r\n\t{TAIL}\r\n\r\n".encode(),
    "encoded words": f"Subject: {encode_word(HEAD)}\r\n {encode_word(TAIL)}\r\n\r\n".encode(),
    "quoted-printable": build_mail("å" * 8 + URL.replace("/", "/\u200b"), cte="quoted-printable"),
    "base64": IN_BASE64,
    "base64 that is cut off": build_mail(URL + " slut" * 30, cte="base64")[:-28],
    "UTF-16": build_mail(URL, charset="utf-16", cte="base64"),
    "UTF-7": URL.replace("-", "+AC0-").replace("_", "+AF8-").encode(),
    "flowed and quoted": build_mail(wrap(f"<{URL}>", 30, " \n> > "), cte="8bit"),
    "an anchor": build_mail(f'<a href="{URL}">här</a>', "html"),
    "divided by tags": build_mail(wrap(URL, 20, "<wbr><br>&gt;&nbsp;"), "html"),
    "entities": build_mail("".join(f"&#{ord(sign)};" for sign in URL), "html"),
    "Safe Links": build_mail(wrap(safe_link(URL), 11, "\n> "), cte="quoted-printable"),
    "Safe Links twice": build_mail(f'<a href="{safe_link(safe_link(URL))}">', "html", cte="base64"),
    "Proofpoint": build_mail(f"https://urldefense.example/v2/url?u={PROOFPOINT}&d=Dw"),
    "a redirector in base64": build_mail(f"https://x.example/?u={base64.b64encode(URL.encode()).decode()}"),
    "a calendar": build_mail(wrap(f"DESCRIPTION:Svara\\n{HEAD}\\n{TAIL}\\n", 25, "\n "), "calendar"),
    "a delivery report": build_report(IN_BASE64),
    "a quoted source": quote_source(IN_BASE64),
    "a source in quoted-printable": build_mail("\n" + IN_BASE64.decode(), cte="quoted-printable"),
    "forwarded twice": build_eml(forwarded=build_eml(forwarded=IN_BASE64)),
    "Outlook's text": build_msg({BODY: f"{HEAD}\r\n> {TAIL}"}),
    "Outlook's HTML": build_msg({BODY: "Tack", HTML: f"<a href='{safe_link(URL)}'>".encode()}),
    "Outlook's RTF": build_msg({BODY: "Tack", RTF: pack_rtf(f"{HEAD}{{\\b0 \\'{ord(TAIL[0]):x}{TAIL[1:]}}}")}),
    "embedded in Outlook's": build_msg({}, attachments=[{ATTACHED: build_storage({BODY: URL}, header=24)}]),
    "winmail.dat": build_eml(files={"winmail.dat": b"x\x9f>\x22\0\0" + pack_rtf(f"{HEAD} {URL}") + b"\0\0"}),
    "a Word file": build_eml(files={"a.docx": build_word(HEAD, TAIL)}),
    "a PDF's text": build_eml(files={"a.pdf": build_pdf(HEAD, TAIL)}),
    "a PDF, broken at a hyphen": build_pdf(*re.split("(?<=Cd-)", URL)),
    "a PDF's link": build_msg({}, attachments=[{ATTACHED: build_pdf("Svara här", link=URL)}]),
    "a PDF in quoted-printable": (
        b"Content-Transfer-Encoding: Quoted-Printable\n\n" + binascii.b2a_qp(build_pdf(URL), istext=False)
    ),
    "a broken PDF": b"%PDF-1.4\n" + URL.encode(),
    "a zip archive": build_eml(files={"a.zip": build_zip(IN_BASE64)}),
    "after a broken attachment": build_eml(files={"a.docx": b"PK\3\4x", "b.txt": URL.encode()}),
}


@pytest.mark.parametrize("name", CASES)
def test_a_link_is_found(name):
    assert KEY in find(CASES[name])


def test_other_addresses_and_a_key_alone_are_no_links():
    assert find(build_mail(f"https://k.example/beslut/{KEY} {KEY} https://k.example/inbjudan/kort")) == set()


def test_a_link_is_found_where_a_long_text_is_divided():
    for before in range(2**18 - len(URL), 2**18, 20):
        assert find(b"." * before + URL.encode() + b"." * 20_000) == {KEY}


@given(st.sampled_from(sorted(CASES)), st.integers(0, 3000), st.binary(max_size=8))
def test_a_damaged_file_raises_nothing(name, position, damage):
    content = CASES[name]
    position %= len(content)
    assert search(content[:position] + damage + content[position + 8 :], SHAPES, seconds=30).is_complete


@pytest.mark.parametrize(
    "filler", [b"%2541", b"&amp;", b"<", b"\n>", b"=?a?q?", b"Transfer-Encoding: base64\n\n", b"\0LZFu", b"aHR0c "]
)
def test_the_time_is_bounded_and_what_was_found_is_kept(filler):
    content = URL.encode() + filler * (10_000_000 // len(filler))
    start = time.process_time()
    keys, _ = search(content, SHAPES, seconds=0.3)
    assert time.process_time() - start < 3
    assert keys == {KEY}


def test_a_link_is_found_after_four_gateways_have_escaped_it():
    link = URL
    for _ in range(4):
        link = f"https://filter.example/?url={quote(link, safe='')}"

    assert find_keys(link.encode(), SHAPES) == {KEY}


def test_a_link_is_found_beside_an_entity_that_is_too_long_to_decode():
    assert find_keys(f"&#{'1' * 5000}; {URL}".encode(), SHAPES) == {KEY}
