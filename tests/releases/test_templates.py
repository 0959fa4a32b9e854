"""Templates of earlier releases: importing the restyled ones, and what they do not print."""

import hashlib
import json
import re
import zipfile
from pathlib import Path

import pytest
from docx import Document

from app.documents.files import services
from app.documents.kinds import KALLELSE, KINDS, PROTOKOLL
from app.documents.letterhead import checksums
from app.documents.word import validate_template
from tests.support import releases
from tests.support.installations import run

ARCHIVES = sorted(releases.FOLDER.glob("*.templates.zip"))
OWN_FOOTER = "Eget utseende"


def unpack_templates(release: int, folder: Path) -> Path:
    with zipfile.ZipFile(releases.FOLDER / f"{release}.templates.zip") as archive:
        archive.extractall(folder / "docs_templates")
    return folder


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path / "home"))
    return tmp_path / "home"


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    return unpack_templates(1, tmp_path / "checkout")


def add_footer(folder: Path, template: object, text: str = OWN_FOOTER) -> bytes:
    path = folder / "docs_templates" / str(template)
    document = Document(str(path))
    document.sections[0].footer.add_paragraph(text)
    document.save(str(path))
    return path.read_bytes()


def read_folder(home: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in home.rglob("*") if path.is_file()}


def parse_warnings(output: str) -> dict[str, list[str]]:
    """Return the fields that are warned about, by the name of the template above them."""
    warnings: dict[str, list[str]] = {}
    for block in re.split(r"\n(?! )", output):
        if fields := re.findall(r"Varning: fältet ”(.+?)”", block):
            warnings[Path(block.partition(":")[0]).stem] = fields
    return warnings


def test_every_delivered_template_has_its_checksum_recorded():
    """Or an unchanged template of this version would later be imported as the office's own."""
    templates = [(str(kind.template), (services.TEMPLATES / kind.template).read_bytes()) for kind in KINDS.values()]
    for path in ARCHIVES:
        with zipfile.ZipFile(path) as archive:
            templates += [(n, archive.read(n)) for n in archive.namelist() if n.endswith(".docx")]

    missing = [
        f"{hashlib.sha256(docx).hexdigest()}  {name}"
        for name, docx in templates
        if not checksums.is_delivered(docx, services.TEMPLATES)
    ]

    assert not missing, "\n".join([f"Add to docs_templates/{checksums.MANIFEST}:", *missing])


def test_only_the_restyled_template_is_imported(shared_app, home: Path, checkout: Path):
    restyled = add_footer(checkout, PROTOKOLL.template)

    first = run(shared_app, "documents", "import", checkout)
    second = run(shared_app, "documents", "import", checkout)

    assert (first.exit_code, second.exit_code) == (0, 0)
    assert read_folder(home) == {"protokoll.docx": restyled}
    assert services.read_active_template({}, PROTOKOLL) == restyled
    assert parse_warnings(first.stdout) == {"protokoll": ["franvarande", "paragrafer.sekretess"]}


@pytest.mark.parametrize("release", [1, 2])
def test_unchanged_templates_are_not_imported(shared_app, home: Path, tmp_path: Path, release: int):
    imported = run(shared_app, "documents", "import", unpack_templates(release, tmp_path / "old"))

    assert (imported.exit_code, read_folder(home)) == (0, {})
    assert imported.stdout.endswith("Det finns inget att importera.\n")


def test_an_import_overwrites_nothing_and_takes_the_rest(shared_app, home: Path, checkout: Path):
    path = services.copy_template_to_folder(KALLELSE)
    newer = add_footer(home, KALLELSE.template, "Nyare utseende")
    add_footer(checkout, KALLELSE.template)
    minutes = add_footer(checkout, PROTOKOLL.template)

    imported = run(shared_app, "documents", "import", checkout)

    assert imported.exit_code == 1
    assert f"det redan finns en annan mall i {path}." in imported.stdout
    assert read_folder(home) == {"kallelse.docx": newer, "protokoll.docx": minutes}


@pytest.mark.parametrize("content", [b"", b"ingen mall"])
def test_a_template_that_would_stop_the_server_is_not_imported(shared_app, home: Path, checkout: Path, content: bytes):
    (checkout / "docs_templates" / PROTOKOLL.template).write_bytes(content)

    imported = run(shared_app, "documents", "import", checkout)

    assert (imported.exit_code, read_folder(home)) == (1, {})
    assert imported.stdout.splitlines()[1] == "  filen är inget Word-dokument (.docx)"


def test_a_folder_that_is_no_checkout_is_refused(shared_app, home: Path, checkout: Path):
    imported = run(shared_app, "documents", "import", checkout / "docs_templates")

    assert imported.exit_code == 1
    assert "Det finns inga Word-mallar i" in imported.stderr


SUMMONED = ("ledamoter", "ersattare", "ovriga", "for_kannedom")
SUMMONS_FIELDS = {
    "kallelse": ["forhinder", *(f"{group}.organisation" for group in SUMMONED), "arenden.sekretess", "ansokningar"]
}
SECRECY_FIELDS = {name: ["paragrafer.sekretess"] for name in ("protokoll", "protokollsutdrag", "omedelbar_justering")}
AGREEMENT_OPENING = ["forbund.orgnr", "forbund.postadress", "kontakter", "atagande"]
AGREEMENT_CLAUSES = ["allmanna_villkor", "utbetalningsvillkor", "bilaga"]
PREPARATION_FIELDS = {
    "beredningsunderlag": ["om", "ansoker", "avvikelse", "underskrift", "medel"],
    "grupprapport": [
        "sammanstallning",
        "medel_kvar",
        "arenden.om",
        "arenden.yttranden_antal",
        "arenden.yttranden",
        "arenden.berorda",
    ],
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("release", "omitted"),
    [
        (
            1,
            SECRECY_FIELDS
            | {
                "protokoll": ["franvarande", "paragrafer.sekretess"],
                "publicerat_protokoll": ["franvarande"],
                "beslutsmeddelande": ["mottagare.kontaktperson", "andring"],
                "overenskommelse": [*AGREEMENT_OPENING, "andring", *AGREEMENT_CLAUSES],
            }
            | SUMMONS_FIELDS
            | PREPARATION_FIELDS,
        ),
        (
            2,
            SECRECY_FIELDS
            | {
                "beslutsmeddelande": ["mottagare.kontaktperson"],
                "overenskommelse": [*AGREEMENT_OPENING, *AGREEMENT_CLAUSES],
                "rapport": ["omslag", "medlemmar", "omslagstext"],
                "ansokningsblankett": [
                    "delar.fragor.korta.svar",
                    "delar.fragor.lang.svar",
                    *(f"delar.fragor.tabell{n}.rader.k{k}" for n in range(2, 6) for k in range(1, n + 1)),
                ],
            }
            | SUMMONS_FIELDS
            | PREPARATION_FIELDS,
        ),
    ],
)
def test_check_passes_old_templates_and_names_what_they_omit(
    shared_app, home: Path, release: int, omitted: dict[str, list[str]]
):
    unpack_templates(release, home)

    checked = run(shared_app, "documents", "check")

    assert checked.exit_code == 0, checked.output
    assert parse_warnings(checked.stdout) == omitted


@pytest.mark.slow
@pytest.mark.parametrize("archive", ARCHIVES, ids=lambda path: path.name)
def test_templates_of_earlier_releases_are_still_valid(archive):
    with zipfile.ZipFile(archive) as templates_zip:
        for kind in KINDS.values():
            if str(kind.template) not in templates_zip.namelist():
                continue
            faults = validate_template(
                templates_zip.read(str(kind.template)),
                kind.vocabulary,
                required=kind.required,
                styles=kind.styles,
                signed_footer=kind.signed_footer,
                sample=json.loads(templates_zip.read(str(kind.sample))),
            )
            assert faults == [], kind.template
