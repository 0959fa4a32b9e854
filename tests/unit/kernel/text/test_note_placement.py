"""Marks and notes are placed in a rendered document without changing its text."""

from lxml import html

from app.kernel.text.margin_notes import Note, NoteKind
from app.kernel.text.note_placement import annotate

DOCUMENT = """<article>
<section><h2 id="p1">Ett</h2><p>Evald och Eva får &lt;b&gt;1\u00a0000&lt;/b&gt; kr.</p></section>
<section><h2 id="p2">Två</h2><ol><li><span>att</span> Eva <b>får</b> mer</li><li>sist</li></ol></section>
</article>"""


def note(key, *passages, within=""):
    return Note(key, NoteKind.WARNING, key, passages=passages, within=within)


def place(*notes):
    annotated = annotate(DOCUMENT, notes, lambda note, number: f'<aside id="{note.key}" title="{number}"></aside>')
    return html.fromstring(f"<div>{annotated.html}</div>")


def list_marks(tree):
    return [(mark.text, mark.get("data-marks")) for mark in tree.iter("mark")]


def test_typed_markup_stays_text_and_any_space_matches():
    tree = place(note("sum", "<b>1 000</b>"))

    assert list_marks(tree) == [("<b>1\u00a0000</b>", "sum")]
    assert tree.text_content() == html.fromstring(DOCUMENT).text_content()


def test_a_passage_is_whole_words_and_a_repeated_one_takes_the_next():
    marks = list(place(note("name", "Eva", "Eva")).iter("mark"))

    assert [mark.tail[:4] for mark in marks] == [" får", " "]


def test_a_passage_may_span_elements_and_overlap_another_and_its_note_follows_the_list():
    tree = place(note("clause", "att Eva får"), note("verb", "får mer", within="p2"))

    assert list_marks(tree) == [("att", "clause"), ("Eva", "clause"), ("får", "clause verb"), ("mer", "verb")]
    assert [element.get("id") for element in tree.find(".//ol").itersiblings()] == ["clause", "verb"]


def test_notes_are_numbered_in_reading_order_and_none_is_lost():
    tree = place(note("last", "sist"), note("heading", "borta", within="p2"), note("first", "Evald"), note("top", "x"))

    numbers = [(aside.get("id"), aside.get("title")) for aside in tree.iter("aside")]
    assert numbers == [("top", "1"), ("first", "2"), ("heading", "3"), ("last", "4")]
    assert tree.get_element_by_id("heading").getprevious().get("id") == "p2"
