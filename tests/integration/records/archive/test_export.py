"""The archive package of a year: whole, by its schemas, the same every time (E-ARK SIP, ERMS)."""

import hashlib
import os
import shutil
from datetime import date
from pathlib import Path

import eark_validator
import pytest
from lxml import etree
from sqlalchemy import delete

from app.association.register.models import Case
from app.decisions.notice_board.queries import list_version_postings
from app.decisions.notice_board.services.postings import mark_broken, repost_notice
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services import check_seal, request_pdf
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import JobState
from app.kernel.database import audit_log
from app.records.archive import services
from app.records.archive.services.papers import list_bundles
from tests.integration.records.archive.conftest import make_pdfs, register_delegated_decision
from tests.support import page_lint
from tests.support.snapshots import snapshot

pytestmark = pytest.mark.thorough(reason="done once a year; CI's whole year does it once")

M = "{http://www.loc.gov/METS/}"
E = "{https://DILCIS.eu/XML/ERMS}"
XSD = Path(eark_validator.__file__).parent / "ipxml" / "resources" / "schema"


@pytest.fixture
def ready(db_session, year):
    """The year with every PDF made."""
    make_pdfs_of_the_year(db_session)
    return db_session


@snapshot
def make_pdfs_of_the_year(session):
    make_pdfs(session, list_bundles(session, 2016))


def export(session, out, **values):
    exported = services.export_package(session, year=2016, out=out, **values)
    session.commit()
    return exported


def read_package_files(root: Path) -> dict[str, bytes]:
    return {str(path.relative_to(root)): path.read_bytes() for path in sorted(root.rglob("*")) if path.is_file()}


@pytest.fixture(scope="module")
def whole_mets(tmp_path_factory):
    """The whole schema of METS with E-ARK's attributes, from the validator's own resources."""
    folder = tmp_path_factory.mktemp("xsd")
    for path in XSD.iterdir():
        shutil.copy(path, folder)
    return etree.XMLSchema(file=str(folder / "mets.csip.local.v2-0.xsd"))


def test_the_package_has_the_folders_of_a_sip_and_every_document(ready, year, tmp_path):
    _, version = year
    exported = export(ready, tmp_path)

    contents = read_package_files(exported.path)
    meeting = "representations/rep1/data/2016-11/2016-11-18-styrelsen"
    assert {name for name in contents if not name.startswith("representations/rep1/data")} == {
        "METS.xml",
        "documentation/om-paketet.txt",
        "index.css",
        "index.html",
        "metadata/descriptive/erms.xml",
        "representations/rep1/METS.xml",
        "schemas/erms.xsd",
        "schemas/mets.rng",
    }
    assert hashlib.sha256(contents[f"{meeting}/01-protokoll/original.docx"]).hexdigest() == (version.sha256)
    assert f"{meeting}/01-protokoll/med-underskrifter.docx" in contents
    assert contents[f"{meeting}/01-protokoll/arkivexemplar.pdf"].startswith(b"%PDF")
    assert f"{meeting}/02-bevis-om-anslag/arkivexemplar.pdf" in contents
    decision = "representations/rep1/data/2016-11/2016-11-20-delegationsbeslut-1-2016"
    assert f"{decision}/01-beslut-utanfor-sammantrade/arkivexemplar.pdf" in contents
    assert exported.package.missing == ()


def test_package_validates_against_bundled_and_full_mets_schemas(ready, tmp_path, whole_mets):
    exported = export(ready, tmp_path)

    assert services.verify_package(exported.path) == []
    for name in ("METS.xml", "representations/rep1/METS.xml"):
        document = etree.parse(str(exported.path / name))
        whole_mets.validate(document)
        assert [str(fault) for fault in whole_mets.error_log] == []


def test_mets_meets_e_ark_sip_requirements(ready, tmp_path):
    """The requirements that the package can break without breaking a grammar."""
    exported = export(ready, tmp_path)
    root = etree.parse(str(exported.path / "METS.xml")).getroot()

    assert root.get("OBJID") == exported.path.name  # CSIP1
    ids = [element.get("ID") for element in root.iter() if element.get("ID")]
    assert len(ids) == len(set(ids))
    groups = {element.get("ID") for element in root.iter(f"{M}fileGrp")}
    pointed = {element.get("FILEID") for element in root.iter(f"{M}fptr")}
    [pointer] = root.iter(f"{M}mptr")
    titles = {pointer.get("{http://www.w3.org/1999/xlink}title")}
    assert pointed | titles == groups  # CSIP108, 116, 118
    href = pointer.get("{http://www.w3.org/1999/xlink}href")
    assert (exported.path / href).is_file()  # CSIP110
    [metadata] = [element for element in root.iter(f"{M}div") if element.get("LABEL") == "Metadata"]
    assert metadata.get("DMDID") == root.find(f"{M}dmdSec").get("ID")  # CSIP92
    agents = {(element.get("ROLE"), element.get("TYPE")) for element in root.iter(f"{M}agent")}
    assert ("CREATOR", "OTHER") in agents  # CSIP11-13
    assert ("ARCHIVIST", "ORGANIZATION") in agents


def test_metadata_has_signers_signing_dates_and_appeal_period(ready, year, tmp_path):
    meeting, version = year
    exported = export(ready, tmp_path)
    root = etree.parse(str(exported.path / "metadata/descriptive/erms.xml")).getroot()

    aggregation = root.find(f"{E}aggregations/{E}aggregation")
    assert aggregation.findtext(f"{E}extraId") == meeting.case.number
    minutes, proof = aggregation.findall(f"{E}record")
    assert minutes.findtext(f"{E}extraId") == version.sha256
    signers = [(element.get("agentType"), element.findtext(f"{E}role")) for element in minutes.find(f"{E}agents")]
    assert signers == [
        ("main_signatory", "ordförande"),
        ("other_signatory", "sekreterare"),
        ("other_signatory", "justerare"),
    ]
    days = [element.text for element in minutes.iter(f"{E}actionDate")]
    assert days == ["2016-11-21T00:00:00"] * 3
    assert minutes.find(f"{E}eSignatures/{E}eSignature").get("present") == "true"
    period = {element.get("dateType"): element.text for element in proof.iter(f"{E}actionDate")}
    assert period == {"start": "2016-11-21T00:00:00", "end": "2016-12-12T00:00:00"}
    assert any("Val av" in note.text for note in minutes.iter(f"{E}note"))


def test_a_broken_notice_keeps_its_own_last_day_when_the_others_stay_up_longer(db_session, year, clock):
    meeting, version = year
    broken = list_version_postings(db_session, version.id)[-1]  # on a member's board
    about = {"actor": None, "meeting_id": meeting.id, "posting_id": broken.id}
    clock.stop("2016-11-24T10:00")
    mark_broken(db_session, **about)
    repost_notice(db_session, posted_on=date(2016, 11, 24), **about)
    db_session.commit()

    papers = (paper for bundle in list_bundles(db_session, 2016) for paper in bundle.papers)
    acts = [act for paper in papers for act in paper.acts if act.kind == "anslag"]

    assert [dict(act.days)["end"].day for act in acts] == [15, 15, 15, 12, 15]  # the last replaces the broken one


def test_confidentiality_mark_is_in_metadata_and_index(ready, year, tmp_path):
    meeting, _ = year
    case = ready.get(Case, meeting.case_id)
    case.confidentiality_provision = "OSL 26 kap. 1 §"
    case.confidentiality_authority = "Samordningsförbundet"
    case.confidentiality_marked_on = meeting.held_on
    ready.commit()

    exported = export(ready, tmp_path)

    root = etree.parse(str(exported.path / "metadata/descriptive/erms.xml")).getroot()
    [registered] = [found.records for found in exported.package.cases if found.case_number == case.number]
    marks = [restriction.findtext(f"{E}regulation") for restriction in root.iter(f"{E}restriction")]
    elsewhere = [
        record.title
        for found in exported.package.cases
        for record in found.records
        if record.marks and found.case_number != case.number
    ]
    assert [title.split()[0] for title in elsewhere] == ["Beslut"]  # its file is the minutes
    # The meeting and its two documents, its case, and the records.
    assert marks == ["OSL 26 kap. 1 §"] * (3 + 1 + len(registered) + len(elsewhere))
    assert "Sekretess: OSL 26 kap. 1 §" in (exported.path / "index.html").read_text()


def test_two_exports_differ_only_in_their_timestamp(ready, tmp_path, clock):
    clock.move(hours=1)
    first = export(ready, tmp_path / "a")
    clock.move(days=1)
    second = export(ready, tmp_path / "b")

    first_files, second_files = read_package_files(first.path), read_package_files(second.path)
    assert set(first_files) == set(second_files)
    differing = {name for name in first_files if first_files[name] != second_files[name]}
    assert differing == {"METS.xml", "index.html", "metadata/descriptive/erms.xml", "representations/rep1/METS.xml"}
    old, new = first.package.moment.encode(), second.package.moment.encode()
    erms = "metadata/descriptive/erms.xml"
    assert first_files[erms].replace(old, new) == second_files[erms]
    assert (
        first_files["representations/rep1/METS.xml"].replace(old, new)
        == (second_files["representations/rep1/METS.xml"])
    )


def test_exporting_again_replaces_the_earlier_package(ready, tmp_path):
    first = export(ready, tmp_path)
    before = read_package_files(first.path)
    (first.path / "METS.xml").write_text("skräp")

    second = export(ready, tmp_path)

    assert second.path == first.path
    assert read_package_files(second.path) == before
    assert sorted(path.name for path in tmp_path.iterdir()) == [first.path.name, first.checksums.name]


def test_the_checksums_are_those_of_sha256sum(ready, tmp_path):
    exported = export(ready, tmp_path)

    lines = dict(reversed(line.split("  ", 1)) for line in exported.checksums.read_text().splitlines())

    assert set(lines) == {f"{exported.path.name}/{name}" for name in read_package_files(exported.path)}
    for name, digest in lines.items():
        assert hashlib.sha256((tmp_path / name).read_bytes()).hexdigest() == digest


def test_export_is_refused_and_names_documents_without_pdf(db_session, year, tmp_path):
    with pytest.raises(DomainError) as caught:
        export(db_session, tmp_path)

    assert caught.value.code == "archive.incomplete"
    assert "Protokoll 2016-11-18, §§ 1–" in caught.value.details["missing"]
    assert list(tmp_path.iterdir()) == []


def test_an_incomplete_package_says_so_in_its_name_and_everywhere(db_session, year, tmp_path):
    exported = export(db_session, tmp_path, incomplete=True)

    assert exported.path.name.endswith("-ofullstandigt")
    assert services.verify_package(exported.path) == []
    assert "Paketet är ofullständigt" in (exported.path / "index.html").read_text()
    assert "OFULLSTÄNDIGT" in (exported.path / "documentation/om-paketet.txt").read_text()
    root = etree.parse(str(exported.path / "metadata/descriptive/erms.xml")).getroot()
    assert root.find(f".//{E}maintenanceAgency/{E}note") is not None


def test_a_year_without_documents_has_no_package(db_session, world, tmp_path):
    with pytest.raises(DomainError, match=r"archive\.nothing"):
        services.export_package(db_session, year=1999, out=tmp_path)


def test_a_folder_that_is_no_package_is_left_alone(ready, tmp_path):
    exported = export(ready, tmp_path)
    shutil.rmtree(exported.path)
    exported.path.mkdir()
    (exported.path / "mina anteckningar.txt").write_text("viktigt")

    with pytest.raises(DomainError, match=r"archive\.not_ours"):
        export(ready, tmp_path)

    assert (exported.path / "mina anteckningar.txt").read_text() == "viktigt"


def test_a_package_that_breaks_its_schema_is_not_kept(ready, tmp_path, monkeypatch):
    monkeypatch.setattr(services.texts, "render_erms", lambda _package: b"<erms/>")

    with pytest.raises(DomainError, match=r"archive\.faulty"):
        export(ready, tmp_path)

    assert list(tmp_path.iterdir()) == []


def test_a_changed_stored_file_stops_the_export(ready, year, tmp_path):
    from tests.support import tampering

    tampering.change_a_byte(year[1].sha256)

    with pytest.raises(ValueError, match="has been changed"):
        export(ready, tmp_path)

    assert list(tmp_path.iterdir()) == []


HARM = {
    "a byte": (lambda root: _append(root / "index.html"), "index.html har en annan storlek"),
    "another byte": (lambda root: _flip_bit(root / "index.css"), "index.css har en annan kontrollsumma"),
    "a file gone": (lambda root: (root / "index.css").unlink(), "index.css saknas i paketet"),
    "a file more": (lambda root: (root / "mer.txt").write_text("x"), "mer.txt ligger i paketet"),
    "no METS": (lambda root: (root / "METS.xml").unlink(), "METS.xml saknas"),
    "no XML": (lambda root: (root / "metadata/descriptive/erms.xml").write_text("nej"), "erms.xml går inte att läsa"),
    "broken METS": (
        lambda root: (root / "representations/rep1/METS.xml").write_text("nej"),
        "rep1/METS.xml går inte att läsa",
    ),
    "another shape": (
        lambda root: _replace(root / "METS.xml", 'RECORDSTATUS="NEW"', 'RECORDSTATUS="OLD"'),
        "METS.xml rad",
    ),
    "a way out": (
        lambda root: _replace(root / "METS.xml", 'href="index.css"', 'href="../index.css"'),
        "saknas i paketet",
    ),
}


def _append(path):
    path.write_bytes(path.read_bytes() + b"x")


def _flip_bit(path):
    content = bytearray(path.read_bytes())
    content[-2] ^= 1
    path.write_bytes(content)


def _replace(path, old, new):
    path.write_text(path.read_text().replace(old, new))


@pytest.mark.parametrize("harm", HARM)
def test_verification_names_the_damage_in_a_package(ready, tmp_path, harm):
    exported = export(ready, tmp_path)
    change, expected_fault = HARM[harm]
    change(exported.path)

    assert any(expected_fault in fault for fault in services.verify_package(exported.path))


def test_a_package_of_an_earlier_release_is_to_be_exported_again(app, ready, tmp_path):
    path = export(ready, tmp_path).path
    erms = path / services.ERMS_PATH
    before = erms.read_bytes()
    _replace(erms, "<record ", '<record recordPhysicalOrDigital="digital" ')
    after = erms.read_bytes()
    _replace(path / "METS.xml", hashlib.sha256(before).hexdigest(), hashlib.sha256(after).hexdigest())
    _replace(path / "METS.xml", f'SIZE="{len(before)}"', f'SIZE="{len(after)}"')

    verify_run = app.test_cli_runner().invoke(args=["archive", "verify", str(path)])

    assert verify_run.exit_code == 1
    [fault] = verify_run.stdout.splitlines()
    assert fault.startswith("FEL metadata/descriptive/erms.xml har attributet recordPhysicalOrDigital,")
    assert fault.endswith("klubba archive export ÅR.")


def test_index_page_works_offline(ready, year, tmp_path):
    exported = export(ready, tmp_path)
    page = (exported.path / "index.html").read_text()

    assert page_lint.list_problems(page, resolves=lambda *_: True) == []
    for href in etree.HTML(page).xpath("//a/@href"):
        assert href.startswith("#") or (exported.path / href).is_file(), href
    assert "http" not in page
    assert '<h2 id="m11">November 2016</h2>' in page


def test_command_exports_logs_and_verifies(app, ready, year, tmp_path):
    run = app.test_cli_runner().invoke

    export_run = run(args=["archive", "export", "2016", "--out", str(tmp_path)])

    assert export_run.exit_code == 0, export_run.output
    assert "3 justerade handlingar och " in export_run.output
    [path] = [child for child in tmp_path.iterdir() if child.is_dir()]
    verify_run = run(args=["archive", "verify", str(path)])
    assert verify_run.exit_code == 0
    assert "Paketet följer sina scheman" in verify_run.output
    assert run(args=["archive", "verify", str(tmp_path)]).output == verify_run.output
    (path / "index.html").unlink()
    assert run(args=["archive", "verify", str(path)]).exit_code == 1
    entry = ready.scalars(
        audit_log.select(audit_log.AuditEntry).where(audit_log.AuditEntry.action == "archive.exported")
    ).one()
    assert entry.sentence == f"gjorde arkivpaketet {path.name}"
    assert run(args=["archive", "export", "1999", "--out", str(tmp_path)]).exit_code == 1


def test_command_reports_a_pdf_that_cannot_be_generated(app, db_session, year, tmp_path):
    before, os.environ["PATH"] = os.environ["PATH"], ""  # no LibreOffice
    try:
        export_run = app.test_cli_runner().invoke(
            args=["archive", "export", "2016", "--out", str(tmp_path), "--incomplete"]
        )
    finally:
        os.environ["PATH"] = before

    assert export_run.exit_code == 0, export_run.output
    assert "saknar arkivexemplar" in export_run.output
    assert export_run.stderr.splitlines()[0] == "Skapar arkivexemplar (PDF): 0 av 3"
    assert "Gjorde" not in export_run.stdout


@pytest.mark.libreoffice
def test_command_generates_missing_pdfs(app, db_session, world, year, tmp_path, clock):
    clock.stop("2017-01-10T12:00")
    register_delegated_decision(db_session, world, date(2017, 1, 9))
    db_session.execute(delete(PdfExport))
    [other_year] = list_bundles(db_session, 2017)
    backlog = request_pdf(db_session, source=other_year.papers[0].source, sealed=False)
    db_session.commit()

    export_run = app.test_cli_runner().invoke(args=["archive", "export", "2016", "--out", str(tmp_path)])

    assert export_run.exit_code == 0, export_run.output
    assert export_run.stdout.splitlines()[0] == "Gjorde 3 arkivexemplar."
    assert export_run.stderr.splitlines() == [
        *(f"Skapar arkivexemplar (PDF): {done} av 3" for done in range(4)),
        "Skriver och kontrollerar arkivpaketet …",
    ]
    db_session.refresh(backlog)
    assert backlog.state is JobState.QUEUED
    [path] = [child for child in tmp_path.iterdir() if child.is_dir()]
    assert services.verify_package(path) == []
    [minutes] = path.glob("representations/rep1/data/*/*/01-protokoll/arkivexemplar.pdf")
    assert check_seal(minutes.read_bytes()).valid
