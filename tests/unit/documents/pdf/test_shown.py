"""A PDF by itself shows what its sender's file does: filled-in fields, and no unseen layers."""

from io import BytesIO

import pikepdf
import pypdf
import pytest
from pikepdf import Array, Dictionary, Name
from reportlab.pdfgen.canvas import Canvas

from app.documents.pdf.flattening import PdfDamaged, flatten_pdf

pytestmark = pytest.mark.slow  # whole PDFs are drawn and read, by libraries that load slowly


def saved(pdf: pikepdf.Pdf) -> bytes:
    stream = BytesIO()
    pdf.save(stream)
    return stream.getvalue()


def make_form_pdf(*, undrawn: bool = False) -> bytes:
    """A form filled in by hand; a program may leave the drawing of it to the reader's."""
    stream = BytesIO()
    canvas = Canvas(stream)
    canvas.drawString(60, 700, "Ansökan")
    canvas.linkURL("https://alvbygden.example", (50, 50, 90, 90))
    fields = canvas.acroForm
    fields.textfield(name="namn", value="Åsa Öberg", x=60, y=600, width=200, height=20)
    fields.checkbox(name="ja", checked=True, x=60, y=500)
    fields.choice(name="val", value="Två", options=["Ett", "Två"], x=60, y=400, width=99, height=20)
    canvas.save()
    pdf = pikepdf.open(BytesIO(stream.getvalue()))
    if undrawn:
        pdf.Root.AcroForm.NeedAppearances = True
        for field in pdf.Root.AcroForm.Fields:
            if str(field.T) != "ja":
                del field.AP
    return saved(pdf)


def layered(drawing: bytes, **chosen: object) -> bytes:
    """A page with the layers /Karta and /Namn; the second is off unless ``chosen`` says more."""
    pdf = pikepdf.new()
    pdf.add_blank_page(page_size=(595, 842))
    karta, namn = (pdf.make_indirect(Dictionary(Type=Name.OCG, Name=name)) for name in ("Karta", "Namn"))
    font = Dictionary(Type=Name.Font, Subtype=Name.Type1, BaseFont=Name.Helvetica)
    resources = Dictionary(
        Font=Dictionary(F1=font),
        Properties=Dictionary(
            Karta=karta,
            Namn=namn,
            Ingen=Dictionary(Type=Name.OCMD, OCGs=Array([karta, namn]), P=Name.AllOff),
            Utan=pdf.make_indirect(Dictionary(Type=Name.OCMD, VE=Array([Name.And, karta, Array([Name.Not, namn])]))),
        ),
    )
    figure = pdf.make_stream(b"/OC /Namn BDC " + words("Inuti") + b" EMC " + words("Figur"))
    figure.update({"/Type": Name.XObject, "/Subtype": Name.Form, "/BBox": Array([0, 0, 595, 842])})
    figure.Resources = resources
    secret = pdf.make_stream(words("Bild"))
    secret.update({"/Type": Name.XObject, "/Subtype": Name.Form, "/BBox": Array([0, 0, 595, 842])})
    secret.OC = namn
    page = pdf.pages[0].obj
    page.Resources = Dictionary(resources)
    page.Resources.XObject = Dictionary(Figur=figure, Bild=secret)
    page.Contents = pdf.make_stream(drawing)
    default = Dictionary(chosen or {"/OFF": Array([namn])})
    pdf.Root.OCProperties = Dictionary(OCGs=Array([karta, namn]), D=default)
    return saved(pdf)


def words(text: str) -> bytes:
    return b"BT /F1 9 Tf 60 300 Td (%s) Tj ET" % text.encode()


def layer(name: str, text: str) -> bytes:
    return b"/OC /%s BDC %s EMC " % (name.encode(), words(text))


def extract_text(content: bytes) -> str:
    return "".join(pypdf.PdfReader(BytesIO(content)).pages[0].extract_text().split())


@pytest.mark.parametrize("undrawn", [False, True])
def test_what_is_filled_in_is_part_of_the_page(undrawn):
    flattened = flatten_pdf(make_form_pdf(undrawn=undrawn))

    assert extract_text(flattened) == "AnsökanÅsaÖbergTvå"
    with pikepdf.open(BytesIO(flattened)) as pdf:
        assert [annotation.Subtype for annotation in pdf.pages[0].Annots] == [Name.Link]


def test_fields_of_the_same_name_below_others_keep_their_own_values():
    pdf = pikepdf.new()
    fields = []
    for value in ("Första", "Andra"):
        page = pdf.add_blank_page(page_size=(595, 842))
        above = pdf.make_indirect(Dictionary(FT=Name.Tx, T=value, V=value, DA="/Helv 0 Tf 0 g"))
        place = pdf.make_indirect(
            Dictionary(Type=Name.Annot, Subtype=Name.Widget, Rect=[60, 600, 300, 630], F=4, Parent=above)
        )
        above.Kids, page.Annots = Array([place]), Array([place])
        fields.append(above)
    pdf.Root.AcroForm = Dictionary(Fields=Array(fields), NeedAppearances=True)

    pages = pypdf.PdfReader(BytesIO(flatten_pdf(saved(pdf)))).pages

    assert [page.extract_text().strip() for page in pages] == ["Första", "Andra"]


def test_what_an_unseen_layer_draws_is_gone():
    drawing = layer("Namn", "Hemligt") + layer("Karta", "Gata") + words("Fritt") + b" /Bild Do"
    flattened = flatten_pdf(layered(drawing + b" /Figur Do " + layer("Namn", "Slut")))

    assert extract_text(flattened) == "GataFrittFigur"
    with pikepdf.open(BytesIO(flattened)) as pdf:
        assert "/OCProperties" not in pdf.Root
        drawn = [pdf_object.read_bytes() for pdf_object in pdf.objects if isinstance(pdf_object, pikepdf.Stream)]
    assert not [stream for stream in drawn if b"Hemligt" in stream or b"Inuti" in stream or b"Bild)" in stream]


def test_colours_and_places_set_in_an_unseen_layer_hold_after_it():
    drawing = b"/OC /Namn BDC 1 0 0 rg 0 0 50 50 re f BT /F1 9 Tf 60 300 Td (X) Tj EMC (Kvar) Tj ET"
    with pikepdf.open(BytesIO(flatten_pdf(layered(drawing)))) as pdf:
        operators = [str(operator) for _, operator in pikepdf.parse_content_stream(pdf.pages[0])]

    assert " ".join(operators) == "BDC rg re n BT Tf Td EMC Tj ET"


@pytest.mark.parametrize(("rule", "is_visible"), [("Ingen", False), ("Utan", True), ("Namn", False), ("Karta", True)])
def test_rules_about_several_layers_are_followed(rule, is_visible):
    flattened = flatten_pdf(layered(layer(rule, "Text") + words("Slut")))

    assert extract_text(flattened) == ("TextSlut" if is_visible else "Slut")


def test_layers_are_off_also_when_the_file_only_names_those_that_are_on():
    flattened = flatten_pdf(layered(layer("Namn", "Text") + words("Slut"), **{"/BaseState": Name.OFF}))

    assert extract_text(flattened) == "Slut"


def test_a_file_that_shows_all_by_itself_comes_back_as_it_is():
    original = layered(words("Allt"), **{"/BaseState": Name.ON})

    assert flatten_pdf(original) is original


def test_damaged_pdf_raises():
    with pytest.raises(PdfDamaged):
        flatten_pdf(b"%PDF-1.7\n" + b"x" * 99)
