"""Text that LibreOffice loses is found and brought back, and what only looks different is let through."""

import docx
import pytest
from docx.enum.style import WD_STYLE_TYPE
from docx.opc.constants import CONTENT_TYPE, RELATIONSHIP_TYPE
from docx.opc.packuri import PackURI
from docx.opc.part import Part
from docx.oxml import OxmlElement, parse_xml
from docx.oxml.ns import nsdecls
from docx.shared import Twips

from app.documents.pdf import ConversionError, to_archival_pdf, to_pdf
from app.documents.pdf.completeness import find_missing_text
from app.documents.pdf.word_text import read_paragraphs
from app.kernel.core.errors import format_error
from tests.support import printing

pytestmark = [pytest.mark.libreoffice, pytest.mark.poppler, pytest.mark.slow]
SENTENCE = "Samordningsförbundets effektiva rehabiliteringsinsatser finansieras officiellt till 1 250 000 kr. "


def run(text: str, properties: str = "") -> str:
    return f'<w:r><w:rPr>{properties}</w:rPr><w:t xml:space="preserve">{text}</w:t></w:r>'


def paragraph(content: str, properties: str = "") -> str:
    return f"<w:p><w:pPr>{properties}</w:pPr>{content}</w:p>"


def cell(content: str, properties: str = "", width: int = 2000) -> str:
    return f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/>{properties}</w:tcPr>{paragraph(content)}</w:tc>'


def table(widths: list[int], *rows: str, properties: str = "") -> str:
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in widths)
    layout = f'{properties}<w:tblW w:w="{sum(widths)}" w:type="dxa"/><w:tblLayout w:type="fixed"/>'
    body = "".join(f"<w:tr>{row}</w:tr>" for row in rows)
    return f"<w:tbl><w:tblPr>{layout}</w:tblPr><w:tblGrid>{grid}</w:tblGrid>{body}</w:tbl><w:p/>"


def field(code: str, shown: str) -> str:
    begin, separate, end = (f'<w:r><w:fldChar w:fldCharType="{at}"/></w:r>' for at in ("begin", "separate", "end"))
    return f"{begin}<w:r><w:instrText>{code}</w:instrText></w:r>{separate}{run(shown)}{end}"


def build_document(*blocks: str):
    document = docx.Document()
    for block in parse_xml(
        f'<w:body {nsdecls("w", "m")} xmlns:v="urn:schemas-microsoft-com:vml">{"".join(blocks)}</w:body>'
    ):
        document.element.body.sectPr.addprevious(block)
    return document


def build_others_file() -> bytes:
    """Return a file with all that is known to be printed otherwise than it is stored."""
    change = 'w:id="1" w:author="Åsa"'
    document = build_document(
        paragraph(run("Sida") + field("PAGE", "987") + field('DATE \\@ "yyyy"', "1066") + run("klar")),
        paragraph(f'<w:fldSimple w:instr="NUMPAGES">{run("654")}</w:fldSimple>'),
        paragraph(run("Syn") + run("gömd", "<w:vanish/>") + run("lig") + run(" dold", '<w:rStyle w:val="Arv"/>')),
        paragraph(run("Instruktion till skribenten"), '<w:pStyle w:val="Ledtext"/>'),
        paragraph(
            f"<w:del {change}><w:r><w:delText>480</w:delText></w:r></w:del><w:ins {change}>{run('380')}</w:ins>"
            f"<w:moveFrom {change}>{run('flyttad')}</w:moveFrom>"
        ),
        paragraph(run("versaler på straße ", "<w:caps/>") + run("Kapitäler Åt Öster", "<w:smallCaps/>")),
        paragraph(
            run("spärrad", '<w:spacing w:val="160"/>') + run(" m") + run("2", '<w:vertAlign w:val="superscript"/>')
        ),
        *(
            paragraph(
                run(
                    "Att titta på fiffiga ﬂöden i sjutti ofta effektiva stift",
                    f'<w:rFonts w:ascii="{font}" w:hAnsi="{font}"/>',
                )
            )
            for font in ("Calibri", "Cambria", "Times New Roman", "DejaVu Serif", "Okänt typsnitt")
        ),
        paragraph(run("abc", '<w:rFonts w:ascii="Wingdings" w:hAnsi="Wingdings"/>') + run(" ☒ ✔ 👍 ½ 中文 مرحبا Łódź")),
        paragraph(
            run("hälso")
            + "<w:r><w:softHyphen/></w:r>"
            + run("pedagog ESF")
            + "<w:r><w:noBreakHyphen/></w:r>"
            + run("råd")
        ),
        paragraph(run("\u202ebaklänges 741\u202c")),
        paragraph(run("Belopp 2027") + '<w:r><w:footnoteReference w:id="2"/></w:r>'),
        paragraph(
            '<w:r><w:pict><v:shape style="width:30pt;height:14pt"><v:textbox><w:txbxContent>'
            f"{paragraph(run('Mer text än vad rutan rymmer'))}</w:txbxContent></v:textbox></v:shape></w:pict></w:r>"
        ),
        paragraph("<m:oMath><m:r><m:t>xyz</m:t></m:r></m:oMath>"),
        paragraph(
            '<w:sdt><w:sdtPr><w:dropDownList><w:listItem w:value="Bifall"/></w:dropDownList></w:sdtPr>'
            f"<w:sdtContent>{run('Välj ett alternativ')}</w:sdtContent></w:sdt>"
        ),
        table(
            [2000, 2000],
            cell(run("Överst"), '<w:vMerge w:val="restart"/>') + cell(run("Lodrät"), '<w:textDirection w:val="btLr"/>'),
            cell(run("Övertäckt"), "<w:vMerge/>") + cell(run("Bredvid")),
            '<w:trPr><w:trHeight w:val="240" w:hRule="exact"/></w:trPr>' + cell(run("Klippt text " * 20)) * 2,
        ),
        # Words and amounts are broken in the narrow columns, and the rows go on over several pages.
        table(
            [500, 900, 3000],
            cell(run("125 000 " * 30), width=500)
            + cell(run(SENTENCE * 6), width=900)
            + cell(run(SENTENCE * 30), width=3000),
        ),
        paragraph(run(SENTENCE.replace("ings", "\u00adings\u00ad") * 70), '<w:jc w:val="both"/>'),
    )
    document.styles.add_style("Ledtext", WD_STYLE_TYPE.PARAGRAPH).font.hidden = True
    hidden = document.styles.add_style("Dold", WD_STYLE_TYPE.CHARACTER)
    hidden.font.hidden = True
    document.styles.add_style("Arv", WD_STYLE_TYPE.CHARACTER).base_style = hidden
    document.settings.element.append(OxmlElement("w:autoHyphenation"))
    document.sections[0].header.paragraphs[0].text = "Sidhuvud"
    notes = (
        f'<w:footnotes {nsdecls("w")}><w:footnote w:type="separator" w:id="0"><w:p/></w:footnote>'
        '<w:footnote w:type="continuationSeparator" w:id="1"><w:p/></w:footnote>'
        f'<w:footnote w:id="2">{paragraph(run("Preliminärt"))}</w:footnote>'
        f'<w:footnote w:id="3">{paragraph(run("Överbliven"))}</w:footnote></w:footnotes>'
    )
    part = Part(PackURI("/word/footnotes.xml"), CONTENT_TYPE.WML_FOOTNOTES, notes.encode(), document.part.package)
    document.part.relate_to(part, RELATIONSHIP_TYPE.FOOTNOTES)
    return printing.to_bytes(document)


def test_rows_lost_at_a_page_break_are_found(tmp_path):
    if not printing.loses_rows():
        pytest.skip("this LibreOffice is not known to lose them")
    word = printing.build_payment_plan()
    pdf = printing.convert_unchecked(tmp_path, {"plan": word})["plan"]

    assert [month for month, _ in printing.PAYMENTS if month not in printing.read_text(pdf)] == ["maj", "oktober"]
    assert find_missing_text(word, pdf) == ["maj", "200 000 kr", "oktober", "50 000 kr"]


def test_rows_lost_at_a_page_break_are_brought_back_before_the_pdf_is_sealed(app):
    lines = printing.read_text(to_archival_pdf(printing.build_payment_plan())).splitlines()

    assert [row for row in printing.PAYMENTS if " ".join(row) not in lines] == []


def test_what_is_printed_otherwise_than_it_is_stored_raises_no_alarm(tmp_path):
    word = build_others_file()
    pdf = printing.convert_unchecked(tmp_path, {"fil": word})["fil"]

    assert find_missing_text(word, pdf) == []
    expected = set(" ".join(read_paragraphs(word)).split())
    assert {"klar", "380", "straße", "hälsopedagog", "Preliminärt", "Överst", "Bredvid", "ﬂöden"} <= expected


def test_what_lies_below_or_beside_the_page_is_brought_onto_it(app):
    lines = "<w:r><w:br/></w:r>".join(run(f"rad{number}.") for number in range(80))
    floating = '<w:tblpPr w:vertAnchor="text" w:horzAnchor="margin" w:tblpY="1"/>'
    document = build_document(
        table([4000], "<w:trPr><w:cantSplit/></w:trPr>" + cell(lines, width=4000)),
        table([4000], *(cell(run(f"post{number}."), width=4000) for number in range(80)), properties=floating),
        table([4000] * 4, "".join(cell(run(f"kolumn{number}."), width=4000) for number in range(4))),
    )
    document.add_paragraph("Summa\ttabbad.").paragraph_format.tab_stops.add_tab_stop(Twips(14000))

    text = printing.read_text(to_pdf(printing.to_bytes(document), suffix=".docx"))

    counts = {"rad": 80, "post": 80, "kolumn": 4}
    expected = ["tabbad.", *(f"{name}{number}." for name, count in counts.items() for number in range(count))]
    assert [word for word in expected if word not in text] == []


def test_a_pdf_that_still_lacks_text_is_refused_with_the_way_out(app):
    with pytest.raises(ConversionError) as refused:
        to_pdf(printing.build_text_beside_the_page(), suffix=".DOCX")

    assert refused.value.code == "documents.pdf_text_missing"
    assert "Öppna den i Word, spara den som PDF" in format_error(refused.value)
