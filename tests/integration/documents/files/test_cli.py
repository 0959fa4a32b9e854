"""Documents from the command line: what is written where, and refusals in Swedish."""

import shutil
from datetime import UTC, date, datetime

import docx
import pytest

from app.documents.files import services
from app.documents.files.services import rendering, templates
from app.documents.kinds import ANSLAGSBEVIS, KALLELSE, KINDS, PROTOKOLL
from app.documents.word import Properties
from app.kernel.core.errors import DomainError, NotFound

DAY = "2016-11-18"
MADE = datetime(2016, 11, 28, 12, 0, tzinfo=UTC)
PROPERTIES = Properties("Bevis", "", "", "Förbundet", MADE)


@pytest.fixture
def run_documents_command(app, db_session, monkeypatch):
    """Run a command, with renderers of the test's own."""
    monkeypatch.setattr(rendering, "_renderers", {})
    return lambda *words: app.test_cli_runner().invoke(args=["documents", *words])


def test_a_document_is_written_to_a_file(run_documents_command, tmp_path):
    def proof(session, day, paragraph):
        context = {"organ": "Styrelsen", "sammantradesdatum": day.isoformat()}
        rendered = services.render_document(session, ANSLAGSBEVIS, context, PROPERTIES)
        return services.RenderedFile(f"bevis-{paragraph}.docx", rendered)

    services.register_renderer("anslagsbevis", proof)
    folder = tmp_path / "ny" / "mapp"
    command_run = run_documents_command(
        "render", "anslagsbevis", "--meeting", DAY, "--paragraph", "62", "--out", str(folder)
    )

    assert command_run.exit_code == 0, command_run.output
    assert (folder / "bevis-62.docx").read_bytes()[:2] == b"PK"
    assert command_run.stdout.strip() == str(folder / "bevis-62.docx")
    assert "Saknas: " in command_run.stderr


@pytest.mark.parametrize("day", ["2017-06-31", "i fredags"])
def test_a_day_that_does_not_exist_is_refused(run_documents_command, tmp_path, day):
    done = run_documents_command("render", "protokoll", "--meeting", day, "--out", str(tmp_path))

    assert done.exit_code == 2
    assert ("finns inte" if day.startswith("2017") else "år-månad-dag") in done.output


def test_unknown_document_kind_error_lists_the_known_kinds(run_documents_command, tmp_path):
    services.register_renderer("protokoll", lambda *_args: None)

    command_run = run_documents_command("render", "brev", "--meeting", DAY, "--out", str(tmp_path))

    assert command_run.exit_code == 1
    assert "Välj mellan: protokoll." in command_run.output


def test_a_day_without_a_meeting_is_refused(run_documents_command, tmp_path):
    def nothing(_session, _day, _paragraph):
        raise NotFound

    services.register_renderer("protokoll", nothing)
    done = run_documents_command("render", "protokoll", "--meeting", DAY, "--out", str(tmp_path))

    assert done.exit_code == 1
    assert DAY in done.output


def test_a_refusal_of_the_domain_is_shown_in_words(run_documents_command, tmp_path):
    def refuse(_session, _day: date, _paragraph):
        raise DomainError("documents.no_file")

    services.register_renderer("protokoll", refuse)
    done = run_documents_command("render", "protokoll", "--meeting", DAY, "--out", str(tmp_path))

    assert (done.exit_code, done.output) == (1, "Error: Välj en fil.\n")


def test_the_templates_are_in_order(run_documents_command):
    done = run_documents_command("check")

    assert done.exit_code == 0, done.output
    assert done.output.splitlines() == [f"{kind.template}: i ordning" for kind in KINDS.values()]


def test_what_is_wrong_with_a_template_is_listed(run_documents_command, tmp_path, monkeypatch):
    shutil.copytree(services.TEMPLATES, tmp_path / "mallar")
    monkeypatch.setattr(templates, "TEMPLATES", tmp_path / "mallar")
    (tmp_path / "mallar" / ANSLAGSBEVIS.template).write_bytes(b"ingen mall")

    done = run_documents_command("check")

    assert done.exit_code == 1
    assert "publication/anslagsbevis.docx: behöver rättas" in done.output
    assert "  filen är inget Word-dokument (.docx)" in done.output


def test_the_server_refuses_to_start_with_a_faulty_template(tmp_path, monkeypatch):
    shutil.copytree(services.TEMPLATES, tmp_path / "mallar")
    (tmp_path / "mallar" / KALLELSE.template).write_bytes((services.TEMPLATES / PROTOKOLL.template).read_bytes())
    services.exit_on_invalid_templates()  # the delivered ones are in order
    monkeypatch.setattr(templates, "TEMPLATES", tmp_path / "mallar")
    with pytest.raises(SystemExit, match=r"meetings/kallelse\.docx: "):
        services.exit_on_invalid_templates()


def test_a_template_that_the_office_has_restyled_is_used_instead_of_the_delivered(
    run_documents_command, tmp_path, monkeypatch
):
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path))
    delivered = services.read_disk_template(PROTOKOLL)

    copied = run_documents_command("restyle", "protokoll", "kallelse")

    custom_path = tmp_path / "docs_templates" / PROTOKOLL.template
    assert copied.output.splitlines()[0] == str(custom_path)
    assert custom_path.read_bytes() == delivered
    other = (services.TEMPLATES / ANSLAGSBEVIS.template).read_bytes()
    custom_path.write_bytes(other)
    assert services.read_disk_template(PROTOKOLL) == other
    assert services.read_disk_template(ANSLAGSBEVIS) == other  # has no copy
    run_documents_command("restyle")
    assert custom_path.read_bytes() == other  # what somebody has restyled is never written over
    assert len(list(tmp_path.rglob("*.docx"))) == len(KINDS)

    checked = run_documents_command("check")

    assert checked.exit_code == 1
    assert f"{custom_path}: behöver rättas" in checked.output
    with pytest.raises(SystemExit, match=str(custom_path)):
        services.exit_on_invalid_templates()


def test_unusable_template_folder_gives_a_clear_error(run_documents_command, tmp_path, monkeypatch):
    (tmp_path / "file").write_text("")
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path / "file"))

    command_run = run_documents_command("restyle", "protokoll")

    assert (command_run.exit_code, command_run.output[:33]) == (1, "Error: Mallen kan inte kopieras: ")


def test_only_a_changed_template_is_imported_and_never_over_another(run_documents_command, tmp_path, monkeypatch):
    home = tmp_path / "hem"
    monkeypatch.setenv("KLUBBA_HOME", str(home))
    for kind in (KALLELSE, ANSLAGSBEVIS):
        path = tmp_path / "docs_templates" / kind.template
        path.parent.mkdir(parents=True)
        shutil.copyfile(services.TEMPLATES / kind.template, path)
    changed, imported = (root / "docs_templates" / ANSLAGSBEVIS.template for root in (tmp_path, home))
    document = docx.Document(changed)
    document.add_paragraph("Frågor besvaras av kansliet.")
    document.save(changed)

    assert [run_documents_command("import", str(tmp_path)).exit_code for _ in range(2)] == [0, 0]
    assert {path: path.read_bytes() for path in home.rglob("*.docx")} == {imported: changed.read_bytes()}

    imported.write_bytes(b"Egen mall")
    refused = run_documents_command("import", str(tmp_path))
    assert (refused.exit_code, imported.read_bytes()) == (1, b"Egen mall")
    assert f"redan finns en annan mall i {imported}" in refused.output
