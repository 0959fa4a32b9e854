"""Reading .eml and .msg files: what senders' programs write, and what is refused."""

import base64
import random
import struct
import subprocess
from contextlib import suppress
from datetime import UTC, datetime

import compressed_rtf
import pytest

from app.kernel.text import emails
from app.kernel.text.emails import Address, Attachment, Cause, UnreadableMessage, read_message
from tests.support.emails import build_eml, build_msg, build_storage

SWEDISH = "Räksmörgås på Öland, säger Åsa"
HEAD = b"From: asa@kommun.example\r\nSubject: Prov\r\n"


def multipart(subtype: str, *parts: bytes, boundary: bytes = b"b") -> bytes:
    body = b"".join(b"--%s\r\n%s\r\n" % (boundary, part) for part in parts)
    return b"Content-Type: multipart/%s; boundary=%s\r\n\r\n%s--%s--\r\n" % (subtype.encode(), boundary, body, boundary)


def test_headers_text_and_attachments_are_read():
    identifiers = b"Message-ID: <c@x>\nIn-Reply-To: <b@x> (from Bo)\nReferences: <a@x>\n <b@x>\nCc: bo@x.example\n"
    message = read_message(identifiers + build_eml(files={"Översikt år 1.pdf": b"%PDF-\xff\r\n", "b.txt": b"b"}))

    assert message == emails.Message(
        sender=Address("Åsa Öberg", "asa@kommun.example"),
        to=(Address("", "kansliet@forbund.example"),),
        cc=(Address("", "bo@x.example"),),
        sent_at=datetime(2017, 3, 6, 23, 30, tzinfo=UTC),
        subject="Yttrande över förslaget",
        message_id="<c@x>",
        in_reply_to="<b@x>",
        references=("<a@x>", "<b@x>"),
        text="Hej!\n\nHär kommer vårt yttrande.",
        attachments=(Attachment("Översikt år 1.pdf", b"%PDF-\xff\r\n"), Attachment("b.txt", b"b")),
    )
    assert dict(message.headers)["Skickat"] == "2017-03-07 00:30"


@pytest.mark.parametrize("actual", ["iso-8859-1", "windows-1252", "utf-8"])
@pytest.mark.parametrize("declared", ["iso-8859-1", "windows-1252", "utf-8", "us-ascii", "unknown-8bit", "punycode"])
def test_swedish_letters_survive_any_declaration(actual, declared):
    text = SWEDISH if actual == "iso-8859-1" else f"{SWEDISH} – ”5 €”"
    raw = text.encode(actual)
    word = b"=?%s?B?%s?=" % (declared.encode(), base64.b64encode(raw))
    body = b"Content-Type: text/plain; charset=%s\r\n\r\n%s" % (declared.encode(), raw)
    file = b'Content-Disposition: attachment; filename="%s"\r\n\r\nx' % raw

    message = read_message(b'From: "%s" <a@x>\r\nSubject: %s\r\n' % (raw, word) + multipart("mixed", body, file))

    assert [message.sender.name, message.subject, message.text, message.attachments[0].filename] == [text] * 4


@pytest.mark.parametrize(
    ("header", "addresses"),
    [
        (b"=?utf-8?Q?Berg=2C_=C3?=\r\n =?utf-8?Q?=85sa?= <a@x>, b@x", ["Berg, Åsa <a@x>", "b@x"]),
        (b'Berg, Eva <a@x>; "Ek, Bo \\"B\\"" <b@x>', ["Berg, Eva <a@x>", 'Ek, Bo "B" <b@x>']),
        (b"a@x (Eva Berg), \"'b@x'\" <b@x>", ["Eva Berg <a@x>", "b@x"]),
        (b"undisclosed-recipients:;", []),
    ],
)
def test_addresses_are_read_as_their_writers_meant(header, addresses):
    assert [str(address) for address in read_message(HEAD + b"To: %s\r\n\r\n" % header).to] == addresses


@pytest.mark.parametrize("date", [b"i tisdags", b"Mon, 31 Feb 2017 10:00:00 +0100", b"1 Jan 9999 23:00:00 -1200"])
def test_a_date_that_cannot_be_is_left_out(date):
    assert read_message(HEAD + b"Date: %s\r\n\r\n" % date).sent_at is None


def test_html_becomes_text_with_its_lines_and_links():
    html = (
        '<html><head><meta charset="utf-16"><title>T</title><style>p {color: red}</style></head><body>'
        "<p>Hej   &Aring;sa,<br>se <a href='https://x.example/a'>planen</a>.</p><script>alert(1)</script>"
        "<ul><li>ett<li>två</ul><table><tr><td>Hyra<td>1 200</table><img src='https://x.example/spy.png'>"
        f"{'<div>' * 400}&lt;b&gt;djupt\u202e"
    )
    message = read_message(HEAD + b"Content-Type: text/html\r\n\r\n" + html.encode("cp1252", "xmlcharrefreplace"))

    assert message.text == "Hej Åsa,\nse planen <https://x.example/a>.\n\n– ett\n– två\n\nHyra | 1 200\n\n<b>djupt"


@pytest.mark.parametrize(
    ("html", "text"),
    [
        (
            "<table><tr><td><p>Post<td><p>2027<td><p>2028<tr><td><p>Hyra<td><p>&nbsp;<td><p>120<tr><td>Lön<td><td>4<br>5",
            "Post | 2027 | 2028\nHyra | | 120\nLön | | 4 / 5",
        ),
        ("<table><tr><td colspan=2 rowspan=2>Summa<td>1<tr><td>2</table>", "Summa | | 1\n| | 2"),
        ("<table><tr><td><td><p>Ett<p>Två<tr><td>Ram<td><table><tr><td>a<td>b", "Ett\n\nTvå\n\nRam\n\na | b"),
        ("Vi ger <s>500 <del>000</del></s> 300 000<s></s>", "Vi ger [överstruket: 500 000] 300 000"),
        ("<span style='text-decoration:line-through'>inte </span>ja", "[överstruket: inte] ja"),
        ("<blockquote>Ett<br>Två<blockquote>Tre</blockquote></blockquote>Mitt", "> Ett\n> Två\n\n> > Tre\n\nMitt"),
        (
            "<ol start=3><li><p>Tre<ol type=a><li>Inre</ol><li>Fyra<li value=9>Nio",
            "3. Tre\n\na. Inre\n\n4. Fyra\n9. Nio",
        ),
        ("</table></ol></td></s><td>a<td>b</tr></tr><li>c", "a\nb\n– c"),
    ],
)
def test_markup_that_has_a_meaning_is_written_out(html, text):
    assert read_message(HEAD + b"Content-Type: text/html\r\n\r\n" + html.encode()).text == text


def test_long_html_is_read_whole():
    html = "<p title='a>b'>R&auml;ka på<!-- x --></p><style>p {}</style>\n" * 5000

    assert read_message(HEAD + b"Content-Type: text/html\r\n\r\n" + html.encode()).text == "\n\n".join(
        ["Räka på"] * 5000
    )


@pytest.mark.parametrize(
    ("plain", "other"),
    [
        (b"Kan inte visa HTML.", "Kan inte visa HTML."),
        (b"Hela texten", "Hela texten"),
        (b"*Hela*\r\nHTML-texten", ""),
        (b"", ""),
    ],
)
def test_the_last_alternative_is_the_text_other_words_are_kept_and_a_logotype_is_no_file(plain, other):
    html = b"Content-Type: text/html\r\n\r\n<p>Hela HTML-texten"
    pictures = [b"Content-Type: image/png\r\nContent-ID: <i>\r\n\r\n" + b"x" * size for size in (900, 90_000)]
    related = multipart("related", html, *pictures, boundary=b"r")

    message = read_message(HEAD + multipart("alternative", b"\r\n" + plain, related))

    assert (message.text, message.other_versions) == ("Hela HTML-texten", other)
    assert [(file.filename, len(file.content)) for file in message.files] == [("bilaga.png", 90_000)]


@pytest.mark.parametrize("encoding", [b"8bit", b"base64"])
def test_a_message_forwarded_as_an_attachment_is_read_with_its_files(encoding):
    inner = build_eml(SWEDISH, files={"plan.txt": b"plan"})
    content = base64.encodebytes(inner) if encoding == b"base64" else inner
    attached = b"Content-Type: message/rfc822\r\nContent-Transfer-Encoding: %s\r\n\r\n%s" % (encoding, content)

    message = read_message(HEAD + multipart("mixed", b"\r\nSe nedan.", attached))

    assert [(part.subject, part.text) for part in message.walk()] == [
        ("Prov", "Se nedan."),
        ("Yttrande över förslaget", SWEDISH),
    ]
    assert message.files == [Attachment("plan.txt", b"plan")]


def test_a_broken_attached_message_stays_a_file():
    assert read_message(build_eml(forwarded=b"\x00\x01")).files == [Attachment("vidare.eml", b"\x00\x01")]


@pytest.fixture(scope="module")
def smime(tmp_path_factory):
    """Sign or encrypt a message with openssl."""
    folder = tmp_path_factory.mktemp("smime")

    def openssl(arguments: str, content: bytes = b"") -> bytes:
        command = ["openssl", *arguments.split()]
        return subprocess.run(command, input=content, cwd=folder, capture_output=True, check=True).stdout

    openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=Asa -keyout key -out certificate")
    return lambda arguments: openssl(f"cms {arguments}", build_eml(SWEDISH, files={"plan.txt": b"plan"}))


SIGN = "-sign -signer certificate -inkey key"


@pytest.mark.parametrize("arguments", [SIGN, f"{SIGN} -nodetach", f"{SIGN} -nodetach -stream"])
def test_a_signed_message_is_read_without_its_signature(smime, arguments):
    message = read_message(HEAD + smime(arguments))

    assert (message.text, message.files) == (SWEDISH, [Attachment("plan.txt", b"plan")])
    assert (message.is_signed, message.is_encrypted) == (True, False)


@pytest.mark.parametrize("cipher", ["aes-256-cbc", "aes-256-gcm"])
def test_an_encrypted_message_says_so_and_keeps_its_headers(smime, cipher):
    message = read_message(HEAD + smime(f"-encrypt -{cipher} certificate"))

    assert (message.is_encrypted, message.subject, message.text, message.files) == (True, "Prov", "", [])


@pytest.mark.parametrize(
    ("message_class", "arguments", "text"),
    [
        ("IPM.Note.SMIME.MultipartSigned", SIGN, SWEDISH),
        ("IPM.Note.SMIME", f"{SIGN} -nodetach -outform DER", SWEDISH),
        ("IPM.Note.SMIME", "-encrypt -aes256 -outform DER certificate", ""),
    ],
)
def test_outlook_keeps_smime_in_one_attachment(smime, message_class, arguments, text):
    message = read_message(build_msg({0x001A: message_class}, attachments=[{0x3701: smime(arguments)}]))

    assert (message.text, message.is_encrypted, len(message.files)) == (text, not text, bool(text))


SENT_AT = datetime(2017, 3, 6, 9, tzinfo=UTC)
OUTLOOK = build_msg(
    {0x0037: "Fråga", 0x0C1A: "Åsa Öberg", 0x0C1F: "/O=EXCHANGELABS/CN=ASA", 0x5D01: "asa@x", 0x0039: SENT_AT}
    | {
        0x1000: SWEDISH,
        0x1035: "<c@x>",
        0x007D: "Received: by x\r\nIn-Reply-To: <b@x>\r\nContent-Type: multipart/mixed",
    },
    recipients=[{0x0C15: kind, 0x3001: name, 0x39FE: "r@x"} for kind, name in ((1, "Bo"), (2, "Eva"), (3, "Dold"))],
    attachments=[
        {0x3707: "Översikt.txt", 0x3701: b"ett"},
        {0x3701: build_storage({0x0037: "Inre"}, attachments=[{0x3704: "TVA.TXT", 0x3701: b"tv"}], header=24)},
    ],
)


def test_an_outlook_file_is_read_with_its_embedded_message():
    assert read_message(OUTLOOK) == emails.Message(
        sender=Address("Åsa Öberg", "asa@x"),
        to=(Address("Bo", "r@x"),),
        cc=(Address("Eva", "r@x"),),
        sent_at=SENT_AT,
        subject="Fråga",
        message_id="<c@x>",
        in_reply_to="<b@x>",
        text=SWEDISH,
        attachments=(Attachment("Översikt.txt", b"ett"),),
        forwarded=(emails.Message(subject="Inre", attachments=(Attachment("TVA.TXT", b"tv"),)),),
    )


@pytest.mark.parametrize(
    "body",
    [
        {0x001E_1000: "Hej Åsa\r\n5 €\0".encode("cp1252"), 0x3FFD: 1252},
        {0x1013: "<div>Hej Åsa</div>5 €".encode(), 0x3FDE: 65001},
        {0x1009: compressed_rtf.compress(rb"{\rtf1\ansicpg1252{\fonttbl{\f0 Arial;}}\f0 Hej \'c5sa\par 5 \u8364?}")},
        {
            0x1009: compressed_rtf.compress(
                rb"{\rtf1\ansi\fromhtml1{\*\htmltag64 <p>}Hej {\*\htmltag84 &Aring;}\htmlrtf \'c5\htmlrtf0 sa"
                rb"\htmlrtf\par\htmlrtf0{\*\htmltag72 </p>}5 \u8364\'80}"
            )
        },
    ],
    ids=["ansi", "html", "rtf", "html in rtf"],
)
def test_outlook_has_the_text_in_one_of_several_forms(body):
    assert read_message(build_msg(body)).text == "Hej Åsa\n5 €"


def test_outlook_keeps_both_versions_of_the_text_when_they_differ():
    message = read_message(build_msg({0x1000: "Kan inte visa HTML.", 0x1013: b"<p>Verklig text"}))

    assert (message.text, message.other_versions) == ("Verklig text", "Kan inte visa HTML.")


def forward(times: int) -> bytes:
    return build_eml(forwarded=forward(times - 1) if times else b"")


def nest(depth: int) -> bytes:
    return multipart("mixed", nest(depth - 1), boundary=b"b%dx" % depth) if depth else b"\r\ninnerst"


def with_files(count: int) -> bytes:
    return HEAD + multipart("mixed", *[b"Content-Type: application/pdf\r\n\r\nx"] * count)


def test_a_message_at_the_limits_is_read():
    assert len(list(read_message(forward(5)).walk())) == 6
    assert read_message(HEAD + nest(20)).text == "innerst"
    assert len(read_message(with_files(100)).files) == 100


@pytest.mark.parametrize(
    ("build", "cause"),
    [
        (lambda: b"", Cause.NOT_A_MESSAGE),
        (lambda: b"%PDF-1.7\nFrom: a@x\n", Cause.NOT_A_MESSAGE),
        (lambda: with_files(2)[:-12], Cause.BROKEN),
        (lambda: HEAD + b"Content-Type: application/pkcs7-mime\r\n\r\nx", Cause.BROKEN),
        (lambda: OUTLOOK[:2000], Cause.BROKEN),
        (lambda: OUTLOOK[:64] + struct.pack("<I", 2**31) + OUTLOOK[68:], Cause.BROKEN),
        (lambda: HEAD + bytes(emails.MAX_SIZE), Cause.TOO_LARGE),
        (lambda: HEAD + b"\n" * 2_000_000, Cause.TOO_MUCH_TEXT),
        (lambda: with_files(101), Cause.TOO_MANY_ATTACHMENTS),
        (lambda: HEAD + multipart("mixed", *[b"\r\n"] * 5000), Cause.TOO_MANY_PARTS),
        (lambda: forward(6), Cause.TOO_DEEP),
        (lambda: HEAD + nest(21), Cause.TOO_DEEP),
        (lambda: HEAD + b"Content-Type: text/html\r\n\r\n" + b"<b>" * 1001, Cause.TOO_DEEP),
    ],
)
def test_a_refusal_names_its_cause(build, cause):
    with pytest.raises(UnreadableMessage) as refusal:
        read_message(build())

    assert refusal.value.cause is cause


@pytest.mark.parametrize("original", [OUTLOOK, forward(1)], ids=["msg", "eml"])
def test_a_damaged_file_is_refused_or_gives_text_that_can_be_stored(original):
    chance = random.Random(1)
    texts = []
    for _ in range(100):
        content = bytearray(original)
        for _ in range(5):
            content[chance.randrange(len(content))] = chance.choice((0, 0xD8, 0xFF, 10))
        with suppress(UnreadableMessage):
            message = read_message(bytes(content))
            texts.append(f"{message.headers}{message.subject}{message.sender}{message.text}".encode())

    assert len(texts) > 20
    assert not any(b"\0" in text for text in texts)
