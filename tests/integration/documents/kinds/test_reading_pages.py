"""The documents as they read on screen, from the same data as the Word files."""

import json
from functools import cache
from pathlib import Path
from typing import Any

import html5lib
import pytest
from jinja2 import Environment, FileSystemLoader

from app.documents.kinds import (
    ANSLAGSBEVIS,
    ANSLAGSTID,
    ANSOKAN,
    ANSOKNINGSBLANKETT,
    BEREDNINGSUNDERLAG,
    BESLUTSMEDDELANDE,
    DELEGATIONSBESLUT,
    GRUPPRAPPORT,
    KALLELSE,
    KINDS,
    KOMPLETTERING,
    OMEDELBAR_JUSTERING,
    OVERENSKOMMELSE,
    PER_CAPSULAM,
    PROTOKOLL,
    PROTOKOLLSUTDRAG,
    PUBLICERAT_PROTOKOLL,
    RATTELSE,
    SAMMANTRADESPLAN,
    TJANSTESKRIVELSE,
    UPPDRAGSLISTA,
)
from app.documents.kinds.reports import INSATSRAPPORT, LAGET
from app.documents.kinds.year import ENKAT
from app.documents.word.prose import layout_blocks
from app.kernel.http.components import ComponentsExtension
from app.kernel.http.ui import FILTERS
from tests.support.page_lint import list_problems, text_of

ROOT = Path(__file__).parents[4]
PAGES = {
    KALLELSE: "meetings/agenda/_summons_document.html",
    BESLUTSMEDDELANDE: "funding/agreements/_letter_document.html",
    DELEGATIONSBESLUT: "decisions/delegated/_decision_document.html",
    OVERENSKOMMELSE: "funding/agreements/_agreement_document.html",
    PROTOKOLL: "meetings/minutes/_minutes_document.html",
    PROTOKOLLSUTDRAG: "meetings/minutes/_extract_document.html",
    OMEDELBAR_JUSTERING: "meetings/minutes/_immediate_document.html",
    RATTELSE: "meetings/corrections/_document.html",
    ANSLAGSBEVIS: "decisions/notice_board/_proof_document.html",
    ANSLAGSTID: "decisions/notice_board/_closing_document.html",
    ANSOKNINGSBLANKETT: "funding/calls/_blank_document.html",
    ANSOKAN: "funding/applying/_application_document.html",
    BEREDNINGSUNDERLAG: "funding/preparation/_brief_document.html",
    GRUPPRAPPORT: "funding/preparation/_report_document.html",
}
# Lists whose own page shows the same rows; reports, published minutes and decisions per capsulam
# have tests of their pages elsewhere.
LISTS = {
    ENKAT,
    INSATSRAPPORT,
    KINDS["rapport"],
    LAGET,
    PER_CAPSULAM,
    PUBLICERAT_PROTOKOLL,
    SAMMANTRADESPLAN,
    UPPDRAGSLISTA,
}
ONLY_IN_WORD = {
    KINDS["utlamnandebeslut"],
    KINDS["rekvisition"],
    KINDS["medlemsbidrag"],
    KOMPLETTERING,
    TJANSTESKRIVELSE,
}
EMPTY: dict[str, Any] = {"forbund": {}, "tid": {}}
every_page = pytest.mark.parametrize("name", [kind.name for kind in PAGES])


@cache
def templates() -> Environment:
    environment = Environment(
        extensions=[ComponentsExtension, "jinja2.ext.do"],
        loader=FileSystemLoader(ROOT / "templates"),
        autoescape=True,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters.update(FILTERS, laid_out=layout_blocks)
    environment.globals["url_if_allowed"] = lambda *_, **__: ""  # nobody in particular reads these pages
    return environment


def render_page(name: str, data: dict[str, Any]) -> str:
    partial = templates().get_template(PAGES[KINDS[name]]).render(d=data)
    return (
        '<!DOCTYPE html><html lang="sv"><head><title>Dokument</title></head>'
        f"<body><main><h1>Dokument</h1>{partial}</main></body></html>"
    )


def load_sample(name: str) -> dict[str, Any]:
    data: dict[str, Any] = json.loads((ROOT / "docs_templates" / KINDS[name].sample).read_text())
    return data


def extract_text(html: str) -> str:
    return text_of(html5lib.parse(html, namespaceHTMLElements=False))


def test_every_kind_has_a_page_or_needs_none() -> None:
    listed = [*PAGES, *LISTS, *ONLY_IN_WORD]

    misplaced = [name for name, kind in KINDS.items() if listed.count(kind) != 1]
    assert not misplaced, f"list {misplaced} in exactly one of PAGES, LISTS and ONLY_IN_WORD in {__file__}"
    unknown = [kind.name for kind in listed if kind.name not in KINDS]
    assert not unknown, f"add {unknown} to KINDS at the end of their module in app/documents/kinds"


@every_page
@pytest.mark.parametrize("full", [True, False])
def test_the_page_is_sound_html(name: str, full: bool) -> None:
    html = render_page(name, load_sample(name) if full else EMPTY)
    assert list_problems(html, resolves=lambda _path, _method: True) == []


@every_page
def test_what_is_missing_is_a_dash(name: str) -> None:
    assert "—" in extract_text(render_page(name, EMPTY))
    assert "—" not in extract_text(render_page(name, load_sample(name)))


def test_each_paragraph_is_a_section_that_can_be_linked_to() -> None:
    root = html5lib.parse(render_page("protokoll", load_sample("protokoll")), namespaceHTMLElements=False)
    headings = {e.get("id"): text_of(e) for e in root.iter("h2") if e.get("id")}
    assert headings["p62"] == "§ 62 Förlängning av projekttiden för tre projekt"
    assert len(headings) == 14


def test_att_satser_are_a_list_and_follow_what_introduces_them() -> None:
    text = extract_text(render_page("protokoll", load_sample("protokoll")))
    assert "Styrelsen beslutar: att förlänga projekttiden för Aktivitetscoach" in text


def test_bullets_that_follow_each_other_are_one_list() -> None:
    data = load_sample("protokoll")
    blocks = [{"punkt": "a"}, {"punkt": "b"}, {"stycke": "c"}, {"punkt": "d"}]
    data["paragrafer"] = [{**data["paragrafer"][0], "bakgrund": blocks}]
    root = html5lib.parse(render_page("protokoll", data), namespaceHTMLElements=False)
    assert [[text_of(li) for li in ul] for ul in root.iter("ul")] == [["a", "b"], ["d"]]


def test_the_decision_can_come_first() -> None:
    data = load_sample("protokoll")
    for first in (True, False):
        text = extract_text(render_page("protokoll", {**data, "beslut_forst": first}))
        background, decision = "Medlemssamråd har hållits", "redaktionella ändringar"
        assert (text.index(decision) < text.index(background)) is first
        assert text.count(decision) == 1


def test_a_revised_summons_says_what_changed() -> None:
    assert "Reviderad 2017-02-20" in extract_text(render_page("kallelse", load_sample("kallelse")))
    first = {**load_sample("kallelse"), "reviderad": ""}
    assert "Reviderad" not in extract_text(render_page("kallelse", first))


def test_markup_in_the_data_is_text() -> None:
    data = {**load_sample("anslagsbevis"), "inledning": "<script>alert(1)</script>"}
    html = render_page("anslagsbevis", data)
    assert "<script>" not in html
    assert "<script>alert(1)</script>" in extract_text(html)
