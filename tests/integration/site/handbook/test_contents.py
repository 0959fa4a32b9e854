"""What the handbook names and links to exists, and every page has a section."""

import re
from urllib.parse import unquote

import pytest
from PIL import Image

from app.site.handbook import queries
from app.site.handbook.domain import chapters
from app.site.handbook.domain.page_sections import PAGE_SECTIONS, ROLE_SECTIONS, find_section
from scripts.screenshots import HANDBOOK_PICTURES
from tests.integration.site.handbook import labels

pytestmark = pytest.mark.sqlite_only
MAPPING = "app/site/handbook/domain/page_sections.py"


def list_sections():
    for name in (chapters.INDEX, *queries.list_chapter_names()):
        chapter = queries.load_chapter(name)
        yield from (chapter.introduction, *chapter.sections)


def list_links(sections):
    for section in sections:
        for href in map(unquote, re.findall(r'href="([^"]*)"', section.html)):
            yield chapters.build_path(section.chapter + href) if href.startswith("#") else href


def find_unknown_labels(app, sections):
    """A label with › must name links that follow each other. A section opens its first tab."""
    menu_paths = set()
    first_tabs = {}
    for item in app.extensions["menu"]:
        menu_paths |= {f"{item.section} › {item.tab}", f"{item.section} › {item.tab} › {item.label}"}
        if item.tab == first_tabs.setdefault(item.section, item.tab):
            menu_paths.add(f"{item.section} › {item.label}")
    return [
        f"{section.chapter}: {label}"
        for section in sections
        for label in section.labels
        if label not in (menu_paths if "›" in label else labels.collect_labels())
    ]


def find_dead_links(sections):
    targets = {section.path for section in list_sections()}
    targets |= {f"/hjalp/bilder/{path.name}" for path in queries.PICTURE_FOLDER.iterdir()}
    return [link for link in list_links(sections) if link not in targets]


def plant(text):
    return [chapters.parse_chapter("diarium", f"# Diarium\n\n{text}").introduction]


def test_every_button_menu_item_and_field_in_bold_exists(shared_app):
    sections = list(list_sections())

    assert sum(len(section.labels) for section in sections) > 500
    assert find_unknown_labels(shared_app, sections) == [], (
        "the interface has no such label: write it in docs/handbok as the page does, or without bold"
    )


@pytest.mark.parametrize(
    "label", ["Skicka kallelserna", "Planera sammantr", "lås protokollet", "Ekonomi › Styrelsens uppdrag"]
)
def test_an_unknown_partial_or_misplaced_label_is_reported(shared_app, label):
    sections = plant(f"Välj **Möten › Beslut**, **Lås protokollet** och **{label}**.")

    assert find_unknown_labels(shared_app, sections) == [f"diarium: {label}"]


def test_comments_and_quotations_in_a_template_are_not_labels():
    source = """{# Gammal knapp #}<p>Välj <em>Gammal meny</em></p>
        <a href="{{ url }}">Ändra<span class="visually-hidden"> tid</span></a>
        {{ button("Påminn " ~ name) }}"""

    texts = set(map(labels.normalize, labels.extract_from_template(source)))

    assert texts - {"", "…"} == {"Välj", "Ändra", "Påminn …"}


def test_comments_and_docstrings_in_a_module_are_not_labels():
    source = '"""Visar "Gammal knapp"."""\nlabel = f"Påminn {name}"  # var "Gammal meny"'

    assert set(labels.extract_from_module(source)) - {""} == {"Påminn …"}


def test_every_link_and_picture_exists():
    assert find_dead_links(list_sections()) == [], "correct these links in docs/handbok"


def test_html_in_a_chapter_is_escaped():
    assert plant("<b>fet</b>")[0].html == "<p>&lt;b&gt;fet&lt;/b&gt;</p>\n"


def test_a_dead_link_is_reported():
    sections = plant("[a](#sök-i-allt) [b](#sök) [c](finns-inte.md) ![d](bilder/e.webp)")

    assert find_dead_links(sections) == ["/hjalp/diarium#sök", "/hjalp/finns-inte", "/hjalp/bilder/e.webp"]


def test_the_index_links_to_every_chapter():
    index = queries.load_chapter(chapters.INDEX)

    linked = {link.partition("#")[0] for link in list_links(index.sections)}

    assert linked == {f"/hjalp/{name}" for name in queries.list_chapter_names()}


def test_every_picture_is_made_by_the_script_shown_with_alt_text_and_small():
    html = "".join(section.html for section in list_sections())
    files = list(queries.PICTURE_FOLDER.iterdir())

    shown = set(re.findall(r'src="/hjalp/bilder/([\w-]+)\.webp" alt="[^"]{15,}"', html))

    assert shown == {file.stem for file in files} == {shot.name for shot in HANDBOOK_PICTURES}
    for file in files:
        with Image.open(file) as picture:
            assert picture.size == (chapters.PICTURE_WIDTH, chapters.PICTURE_HEIGHT)
        assert file.stat().st_size < 80_000, file.name


def test_every_blueprint_has_a_section(shared_app):
    blueprints = set(shared_app.blueprints) - {"style_guide"}

    lacking = [name for name in blueprints if find_section(name) is None]
    assert not lacking, f'map {lacking} to a "chapter#section" of docs/handbok in PAGE_SECTIONS in {MAPPING}'


def test_the_mapping_names_only_pages_and_sections_that_exist(shared_app):
    rows = [*PAGE_SECTIONS.items(), *((page, section) for page, _role, section in ROLE_SECTIONS)]
    pages = {*shared_app.blueprints, *shared_app.view_functions}
    paths = {section.path for section in list_sections()}

    assert [page for page, _section in rows if page not in pages] == [], (
        f"these are no blueprints or endpoints: correct {MAPPING}"
    )
    assert [section for _page, section in rows if chapters.build_path(section) not in paths] == [], (
        f"docs/handbok has no such headings: write the sections, or correct {MAPPING}"
    )
