"""The edits that people usually make in Word apply with one click, and keep their authors."""

from dataclasses import replace

import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls, qn

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision.decision_clauses import store_decision
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle, immediately, office_xml
from tests.integration.meetings.review.test_word_files import (
    MEETING,
    REVIEW,
    apply_all,
    create_written_minutes,
    fetch,
    get_paragraph,
    list_comments,
    upload,
)
from tests.support.word_editing import WordFile

pytestmark = pytest.mark.slow

BODY = "Bilderna saknar"  # words of a paragraph in the style of running text
CLAUSE = "anlita en vikarie"


@pytest.fixture
def meeting(db_session, world):
    meeting = create_written_minutes(db_session, world)
    row = paragraph_edits.add_paragraph(
        db_session, actor=None, meeting=meeting, heading="Resan", kind=ItemKind.INFORMATION
    )
    row.background = "Vi åker tåg. Bo bokar rum."
    return meeting


def decide(session, heading, *clauses, **draft):
    store_decision(session, get_paragraph(session, heading), replace(draft_from_proposal(clauses), **draft))


def list_open(session, meeting):
    return [row.edit.new_text or row.edit.old_text for row in list_comments(session, meeting) if row.open]


def test_numbers_links_and_rows_survive(db_session, meeting, office):
    link = {"stycke": "Se planen om tåg.", "utseende": [{"fran": 3, "till": 9, "lank": "https://a.example/plan#2"}]}
    get_paragraph(db_session, "Resan").background = RichText.from_blocks([link])
    file = fetch(office)
    upload(office, file.save())
    assert list_comments(db_session, meeting) == []

    steps = office_xml.list_item("Boka") + office_xml.list_item("Rum", 1) + office_xml.list_item("Res")
    added = office_xml.paragraph(office_xml.field('HYPERLINK "https://b.example/tid"', office_xml.run("Tider")))
    levels = office_xml.numbering(("decimal", "%1."), ("lowerLetter", "%2."))
    file.add_xml(steps + added, after="om tåg", numbering=levels).replace("tåg", "buss")
    upload(office, file.add("500", after="90 000").save())
    apply_all(office, db_session, meeting)

    assert get_paragraph(db_session, "Resan").background.blocks == [
        link | {"stycke": "Se planen om buss."},
        {"punkt": "Boka", "nummer": 1},
        {"punkt": "Rum", "nummer": 1, "bokstav": True, "niva": 1},
        {"punkt": "Res", "nummer": 2},
        {"stycke": "Tider (https://b.example/tid)"},
    ]
    assert get_paragraph(db_session, "Nya lokaler").background.blocks[-1]["stycke"] == "År\tHyra\n2017\t90 000; 500"


def test_a_typed_minus_does_not_become_a_bullet(db_session, meeting, office):
    upload(office, fetch(office).add("- 2 000 kr", after="Vi åker").save())
    apply_all(office, db_session, meeting)

    assert get_paragraph(db_session, "Resan").background.blocks[-1]["stycke"].split() == ["-", "2", "000", "kr"]


def test_nine_of_ten_ordinary_edits_apply_with_one_button(db_session, meeting, office):
    decide(db_session, "Webbplatsen", "beställa en granskning", "byta logotyp")
    file = fetch(office)
    file.replace("stiger", "stegras")  # a word
    file.replace("sjukskriven.", "sjukskriven. Hon är åter i maj.", tracked=True)  # a sentence
    file.add("Länkarna är brutna.", after=BODY)  # a paragraph
    file.delete("Sidorna är gamla")
    file.replace("säga upp", "förlänga")  # an att-sats
    file.add("annonsera tjänsten", after=CLAUSE)
    file.delete("byta logotyp")
    file.replace("Nya lokaler", "Kansliets lokaler")  # a heading
    file.add("Styrelsen beslutar att betala resan", after="Vi åker")  # on an information item
    file.replace(meeting.place, "Biblioteket")  # the front page

    upload(office, file.save())
    form = office.get(f"{REVIEW}/utkast").form(f"{REVIEW}/for-in-alla")
    upload(office, fetch(office).replace("tåg", "buss").save())  # which the page did not show
    for _ in range(2):
        assert office.post(f"{REVIEW}/for-in-alla", data=form).status_code == 303
    upload(office, file.save())

    rows = [get_paragraph(db_session, each) for each in ("Kansliets lokaler", "Personalfråga", "Webbplatsen", "Resan")]
    assert [row.texts for row in rows] == [
        ("förlänga hyresavtalet",),
        (CLAUSE, "annonsera tjänsten"),
        ("beställa en granskning",),
        ("betala resan",),
    ]
    assert rows[0].background.blocks[0]["stycke"] == "Hyran stegras med fyra procent."
    assert [row.background for row in rows[1:]] == [
        "En anställd är sjukskriven. Hon är åter i maj.",
        "Bilderna saknar text.\nLänkarna är brutna.",
        "Vi åker tåg. Bo bokar rum.",
    ]
    place, unseen = list_open(db_session, meeting)
    assert ("Biblioteket" in place, unseen) == (True, "Vi åker buss. Bo bokar rum.")


@pytest.mark.parametrize(
    ("lines", "like", "texts"),
    [
        (["Styrelsen beslutar:", "att betala resan", "Att tacka Bo"], BODY, ("betala resan", "tacka Bo")),
        (["Priset är lågt.", "Beslut", "Styrelsen beslutar", "att betala resan"], BODY, ("betala resan",)),
        (["betala resan"], CLAUSE, ("betala resan",)),
        (["LSG föreslår:", "att betala resan", "att tacka Bo"], BODY, ()),
        (["Kommunstyrelsen beslutar att betala resan."], BODY, ()),
        (["Att resa är dyrt."], BODY, ()),
    ],
)
def test_only_the_board_s_own_decision_becomes_an_att_sats(db_session, meeting, office, lines, like, texts):
    file = fetch(office)
    for line in reversed(lines):
        file.add(line, after="Vi åker", like=like)

    for _ in range(2):
        upload(office, file.save())
        apply_all(office, db_session, meeting)

    assert get_paragraph(db_session, "Resan").texts == texts
    assert not (texts and list_open(db_session, meeting))


def test_an_att_sats_follows_one_that_takes_note_and_a_whole_decision_can_be_removed(db_session, meeting, office):
    decide(db_session, "Resan", outcome=Outcome.NOTED)
    file = fetch(office).add("tacka Bo", after=standard_clauses.NOTED_CLAUSE)
    lead_in = file.find(CLAUSE)._p.getprevious()
    lead_in.getparent().remove(lead_in)
    file.delete(CLAUSE)

    for _ in range(2):
        upload(office, file.save())
        apply_all(office, db_session, meeting)

    assert get_paragraph(db_session, "Resan").texts == (standard_clauses.NOTED_CLAUSE, "tacka Bo")
    assert (get_paragraph(db_session, "Personalfråga").texts, list_open(db_session, meeting)) == ((), [])


@pytest.mark.parametrize("is_deleted", [False, True])
def test_rule_dec_only_the_att_satser_beside_a_ruling_change(db_session, meeting, office, is_deleted):
    ruling = MatterRuling(Verdict.ADOPT, clauses=("anslå 80 000 kr till flytten",))
    decide(db_session, "Nya lokaler", "säga upp hyresavtalet", ruling=ruling)
    file = fetch(office).add("be om en rapport", after="säga upp")
    file = file.delete("anslå 80") if is_deleted else file.replace("80", "85")

    upload(office, file.save())
    apply_all(office, db_session, meeting)

    added = () if is_deleted else ("be om en rapport",)
    assert get_paragraph(db_session, "Nya lokaler").texts == (*ruling.clauses, "säga upp hyresavtalet", *added)


@pytest.mark.parametrize("added", [["Ada berättar."], ["Ada berättar.", "Bo frågar."]])
def test_a_sentence_in_place_of_a_deleted_proposal_joins_the_background(db_session, meeting, office, added):
    get_paragraph(db_session, immediately.HEADING).background = "Allt går bra."
    decide(db_session, immediately.HEADING, "avvakta")
    file = fetch(office)
    background, lead_in = file.find("Allt går bra")._p, file.find("avvakta")._p.getprevious()
    while background.getnext() is not lead_in:
        background.getparent().remove(background.getnext())
    for line in reversed(added):
        file.add(line, after="Allt går bra")

    upload(office, file.save())
    apply_all(office, db_session, meeting)

    row = get_paragraph(db_session, immediately.HEADING)
    assert (row.background.splitlines(), row.texts) == (["Allt går bra.", *added], ("avvakta",))
    assert len(list_open(db_session, meeting)) == 1


@pytest.mark.parametrize(("tracked", "is_applied_between"), [(True, False), (True, True), (False, True)])
def test_two_readers_change_one_paragraph(db_session, meeting, office, tracked, is_applied_between):
    changes = [("tåg", "buss"), ("Bo bokar", "Ada bokar"), ("tåg", "flyg")]
    files = [fetch(office).replace(*change, tracked=tracked).save() for change in changes]

    for content in files:
        upload(office, content)
        if is_applied_between:
            apply_all(office, db_session, meeting)
    office.post(f"{REVIEW}/for-in-alla", data={"last_id": 999})
    for content in files:
        upload(office, content)

    assert get_paragraph(db_session, "Resan").background == "Vi åker buss. Ada bokar rum."
    assert list_open(db_session, meeting) == ["Vi åker flyg. Bo bokar rum."]


def test_a_thread_keeps_its_words_authors_and_state_and_a_footnote_its_paragraph(db_session, meeting, office):
    file = fetch(office).replace("tåg", "tåg")  # which makes the word a run of its own
    word = file.find("Vi åker").runs[1]
    question = file.document.add_comment(word, text="Varför?", author="Ingrid Lund")
    answer = file.document.comments.add_comment("Billigast.", author="Bo Ek")
    for comment, name in ((question, "A"), (answer, "B")):
        comment.paragraphs[0]._p.set(qn("w14:paraId"), name)
    word.element.append(parse_xml(f'<w:footnoteReference {nsdecls("w")} w:id="2"/>'))
    note = '<w:footnote w:id="2"><w:p><w:r><w:t>Nattåg.</w:t></w:r></w:p></w:footnote>'
    file.add_part("footnotes", f"<w:footnotes {nsdecls('w')}>{note}</w:footnotes>")

    for done in (0, 1):
        states = f"""<x:commentsEx xmlns:x="http://schemas.microsoft.com/office/word/2012/wordml">
            <x:commentEx x:paraId="A" x:done="{done}"/><x:commentEx x:paraId="B" x:paraIdParent="A"/></x:commentsEx>"""
        upload(office, WordFile(file.save()).add_part("commentsExtended", states).save())

        *thread, footnote = list_comments(db_session, meeting)
        assert [(row.author, row.text, row.edit.old_text, row.edit.replies_to, row.open) for row in thread] == [
            ("Ingrid Lund", "Varför?", "tåg", None, not done),
            ("Bo Ek", "Billigast.", "tåg", "Ingrid Lund", not done),
        ]
        assert (footnote.paragraph_heading, footnote.edit.new_text) == ("Resan", "Nattåg.")


def test_a_marking_that_begins_in_a_secret_paragraph_quotes_nothing_of_it(db_session, meeting, office):
    get_paragraph(db_session, "Personalfråga").behind_closed_doors = True
    file = fetch(office)
    file.document.add_comment([*file.find("sjukskriven").runs, *file.find(BODY).runs], text="Korta")

    upload(office, file.save())

    [quote] = list_open(db_session, meeting)
    assert (BODY in quote, "sjukskriven" in quote, CLAUSE in quote) == (True, False, False)


def test_a_signer_reads_who_wants_which_change(db_session, world, meeting, as_user):
    uploader = as_user(world.director)
    file = fetch(uploader).replace(" Bo bokar rum.", "", tracked=True).comment("Vilka?", at=BODY, author="Bo Ek")
    upload(uploader, file.save())
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    words = uploader.get(f"{MEETING}/justering").words

    assert [row.author for row in list_comments(db_session, meeting)] == ["Bo Ek", "Ordföranden"]
    assert "Bo Ek, om ”Bilderna saknar text.”: ”Vilka?”" in words
    assert "Ordföranden föreslår att ”Vi åker tåg. Bo bokar rum.” ändras till ”Vi åker tåg.”." in words
    assert "Din kommentar" not in words
