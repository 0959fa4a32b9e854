"""Every citation that can reach a user has a row in the table of statutes, and every row is cited."""

import pytest
from docx import Document

from app.kernel.core.statutes import STATUTES
from tests.architecture import shape
from tests.architecture.citations import COMPUTED, NO_STATUTE, find_citations, list_citations

KL = "Kommunallag (2017:725)"
FL = "Förvaltningslag (2017:900)"
FINSAM = "Lag (2003:1210) om finansiell samordning av rehabiliteringsinsatser"
TABLE = {(statute.title, provision) for statute in STATUTES for provision in ("", *statute.provisions)}
NOT_SHOWN_AS_CITATIONS = {
    # Looked for in the secretary's own words, and compared with what earlier releases froze.
    ("app/meetings/minutes/domain/attendance/recusal_text.py", NO_STATUTE, "28 §"),
    ("app/meetings/minutes/domain/attendance/recusal_text.py", KL, "6 kap. 28 § 5"),
    # The length of the minutes that are measured.
    ("app/devtools/bench/documents.py", NO_STATUTE, "20 §"),
    ("app/devtools/bench/documents.py", NO_STATUTE, "100 §"),
    ("app/devtools/bench/pdf.py", NO_STATUTE, "20 §"),
}


def test_the_table_has_exactly_what_is_cited():
    cited = list_citations(shape.ROOT)

    missing = {citation for citation in cited if citation[1:] not in TABLE}
    assert missing == NOT_SHOWN_AS_CITATIONS, "read the provision, and add it to app/kernel/core/statutes.py"
    assert TABLE - {citation[1:] for citation in cited} == set(), (
        "nothing cites these any more: take them out of app/kernel/core/statutes.py"
    )


@pytest.mark.parametrize(
    ("text", "provisions"),
    [
        (
            "(6\N{NO-BREAK SPACE}kap.&nbsp;28 § 2 eller 4\nkommunallagen)",
            {(KL, "6 kap. 28 § 2"), (KL, "6 kap. 28 § 4")},
        ),
        (
            "kommunallagen 6 kap. 33 § och 5 kap. 56 §, genom lag (2003:1210) 5 och 5 a §§",
            {(KL, "6 kap. 33 §"), (KL, "5 kap. 56 §"), (FINSAM, "5 §"), (FINSAM, "5 a §")},
        ),
        (
            "13 kap. kommunallagen och 16–18 §§ förvaltningslagen",
            {(KL, "13 kap."), *((FL, f"{n} §") for n in (16, 17, 18))},
        ),
        ("enligt 7 §.", {(NO_STATUTE, "7 §")}),
        ("se brottsbalken och lagen (2016:1145)", {(NO_STATUTE, "brottsbalken"), (NO_STATUTE, "(2016:1145)")}),
        ("kommunallagen (1991:900)", {(NO_STATUTE, "kommunallagen (1991:900)")}),
        ("Styrelsen 2025-03-21 § 14 och §§ 57–60 om förslagen och underlagen", set()),
    ],
)
def test_citations_are_read_from_text(text, provisions):
    assert {citation for citation in find_citations(text) if citation[1]} == provisions


def test_a_citation_is_found_in_every_kind_of_file_and_a_computed_number_is_in_no_table(tmp_path):
    files = {
        "app/split.py": '"""See 9 § förvaltningslagen."""\nHELP = ("Se 1 § "\n    "förvaltningslagen")',
        "app/computed.py": 'LAW = f"6 kap. 28 § {number} kommunallagen"',
        "templates/page.html": '{# 9 § förvaltningslagen #}{{ notice("2 § förvaltningslagen") }}',
        "templates/email.txt": "Se {{ number }} § förvaltningslagen.",
        "docs/handbok/sida.md": "Se 3 §\nförvaltningslagen.",
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content, "utf-8")
    (tmp_path / "docs_templates").mkdir()
    document = Document()
    document.add_paragraph("Se 4 § förvalt").add_run("ningslagen")
    document.save(tmp_path / "docs_templates/mall.docx")

    assert {citation for citation in list_citations(tmp_path) if citation[2]} == {
        ("app/split.py", FL, "1 §"),
        ("app/computed.py", KL, f"6 kap. 28 § {COMPUTED}"),
        ("templates/page.html", FL, "2 §"),
        ("templates/email.txt", FL, f"{COMPUTED} §"),
        ("docs/handbok/sida.md", FL, "3 §"),
        ("docs_templates/mall.docx", FL, "4 §"),
    }
