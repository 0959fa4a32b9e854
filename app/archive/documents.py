"""The texts of a package: ERMS and METS as XML, the index as HTML, the checksums.

FGS Paketstruktur 2.0 is the Swedish adoption of the same. Every file but the METS files themselves
stands in a ``file`` or ``mdRef`` with its size and SHA-256.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from functools import cache
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from lxml import etree

from app.archive import domain
from app.config import ROOT
from app.kernel import ui

NAMESPACE = "https://DILCIS.eu/XML/ERMS"
REPRESENTATION = "representations/rep1/"
SYSTEM = "Klubba"


def erms(package: domain.PackageFacts) -> bytes:
    """Return the metadata of every meeting and document of the year."""
    root = etree.fromstring(f'<erms xmlns="{NAMESPACE}"/>')
    _control(_sub(root, "control"), package)
    all_of_them = _sub(root, "aggregations")
    for aggregation in package.aggregations:
        _aggregation(all_of_them, aggregation)
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", pretty_print=True)


def _q(name: str) -> str:
    return f"{{{NAMESPACE}}}{name}"


def _sub(parent: Any, name: str, text: str = "", /, **attributes: str) -> Any:
    made = etree.SubElement(parent, _q(name), attributes)
    if text:
        made.text = text
    return made


def _control(control: Any, package: domain.PackageFacts) -> None:
    _sub(control, "identification", package.name, identificationType="package")
    kept = _sub(control, "maintenanceInformation")
    _sub(kept, "maintenanceStatus", value="new")
    agency = _sub(kept, "maintenanceAgency")
    _sub(agency, "otherAgencyCode", package.organisation_number, type="organisationsnummer")
    _sub(agency, "agencyName", package.association)
    for missing in package.missing:
        _sub(agency, "note", f"Ofullständigt paket: {missing}")
        break  # the schema has room for one; the index lists them all
    event = _sub(_sub(kept, "maintenanceHistory"), "maintenanceEvent")
    _sub(event, "eventType", value="created")
    _sub(event, "eventDateTime", package.moment)
    _agent(event, domain.AgentFacts("creator", SYSTEM))


def _aggregation(parent: Any, one: domain.AggregationFacts) -> None:
    made = _sub(parent, "aggregation", systemIdentifier=one.identifier, aggregationType="caseFile")
    _sub(made, "objectId", one.identifier)
    if one.case_number:
        _sub(made, "extraId", one.case_number, extraIdType="diarienummer")
    _sub(made, "title", one.title)
    _sub(made, "status", value="closed")
    _marks(made, one.marks)
    _agents(made, [domain.AgentFacts("responsible_person", one.body_name, "organ")])
    _dates(made, [("decision_date", one.held_on)])
    for record in one.records:
        _record(made, one, record)


def _record(parent: Any, owner: domain.AggregationFacts, one: domain.RecordFacts) -> None:
    made = _sub(
        parent,
        "record",
        systemIdentifier=one.identifier,
        recordType=str(one.kind),
        recordPhysicalOrDigital="digital",
    )
    _sub(made, "objectId", one.identifier)
    if one.sha256:
        _sub(made, "extraId", one.sha256, extraIdType="SHA-256 av de undertecknade byten")
    _sub(made, "parentAggregationId", owner.identifier)
    _sub(made, "title", one.title)
    if one.corrects:
        _sub(
            made,
            "relation",
            one.corrects,
            relationType="own_relation_definition",
            otherRelationType="rättar",
        )
    _marks(made, owner.marks)
    _agents(made, one.agents)
    dates = _sub(made, "dates")
    _sub(dates, "date", domain.written(one.created), dateType="created")
    _sub(dates, "date", _midnight(one.decided_on), dateType="decision_date")
    for act in one.acts:
        _act(made, act)
    _notes(made, one.notes)
    if one.e_signed:
        _sub(_sub(made, "eSignatures"), "eSignature", present="true")
    more = _sub(made, "additionalInformation")
    for file in one.files:
        _appendix(more, file)


def _marks(parent: Any, marks: Iterable[domain.MarkFacts]) -> None:
    for mark in marks:
        made = _sub(parent, "restriction", restrictionType="confidential")
        _sub(made, "explanatoryText", mark.explanation)
        _sub(made, "regulation", mark.regulation)


def _agents(parent: Any, agents: Iterable[domain.AgentFacts]) -> None:
    wanted = list(agents)
    if wanted:
        made = _sub(parent, "agents")
        for agent in wanted:
            _agent(made, agent)


def _agent(parent: Any, agent: domain.AgentFacts) -> None:
    made = _sub(parent, "agent", agentType=agent.kind)
    _sub(made, "name", agent.name)
    if agent.role:
        _sub(made, "role", agent.role)


def _dates(parent: Any, days: Iterable[tuple[str, date]]) -> None:
    made = _sub(parent, "dates")
    for kind, day in days:
        _sub(made, "date", _midnight(day), dateType=kind)


def _act(parent: Any, act: domain.ActFacts) -> None:
    made = _sub(parent, "action")
    _sub(made, "actionText", act.text)
    _sub(made, "actionType", act.kind)
    dates = _sub(made, "dates")
    for kind, day in act.days:
        _sub(dates, "actionDate", _midnight(day), dateType=kind)
    _agents(made, act.agents)


def _notes(parent: Any, notes: Iterable[str]) -> None:
    wanted = list(notes)
    if wanted:
        made = _sub(parent, "notes")
        for note in wanted:
            _sub(made, "note", note)


def _appendix(parent: Any, file: domain.FileFacts) -> None:
    _sub(
        parent,
        "appendix",
        name=file.path.rpartition("/")[2],
        description=f"{file.words}, SHA-256 {file.sha256}",
        fileFormat=file.media_type,
        path=f"file:///{REPRESENTATION}{file.path}",
    )


def _midnight(day: date) -> str:
    return f"{day.isoformat()}T00:00:00"


METS = "http://www.loc.gov/METS/"
XLINK = "http://www.w3.org/1999/xlink"
CSIP = "https://DILCIS.eu/XML/METS/CSIPExtensionMETS"
PROFILE = "https://earksip.dilcis.eu/profile/E-ARK-SIP.xml"
CONTENT = "citserms_v2_1"
TYPE = "Textual works – Digital"
SOFTWARE = "Klubba"
FILE_GROUP = "Representations/rep1"


@dataclass(frozen=True, slots=True)
class Entry:
    """One file as METS tells of it; ``href`` is from where the METS file lies."""

    href: str
    sha256: str
    size: int
    media_type: str
    created: str


def package_mets(
    package: domain.PackageFacts,
    *,
    version: str,
    erms: Entry,
    documentation: Iterable[Entry],
    schemas: Iterable[Entry],
    representation: Entry,
) -> bytes:
    """Return the METS file at the root of the package."""
    root = _root(package.name, f"Justerade handlingar {package.year}, {package.association}")
    _header(root, package, version)
    _descriptive(root, erms)
    files = _mets_sub(root, "fileSec", ID="fileSec")
    _group(files, "Documentation", documentation)
    _group(files, "Schemas", schemas)
    _group(files, FILE_GROUP, [representation], kind=CONTENT)
    top = _structure(root, package.name)
    _mets_sub(top, "div", ID="div-metadata", LABEL="Metadata", DMDID="dmd-erms")
    for name in ("Documentation", "Schemas"):
        div = _mets_sub(top, "div", ID=f"div-{_id(name)}", LABEL=name)
        _mets_sub(div, "fptr", FILEID=f"group-{_id(name)}")
    div = _mets_sub(top, "div", ID="div-rep1", LABEL=FILE_GROUP)
    _pointer(div, representation.href)
    return _written(root)


def representation_mets(
    package: domain.PackageFacts, *, version: str, data: Iterable[Entry]
) -> bytes:
    """Return the METS file of the representation, with every document."""
    root = _root("rep1", f"Handlingarna i {package.name}")
    _header(root, package, version)
    files = _mets_sub(root, "fileSec", ID="fileSec")
    _group(files, "Data", data, kind=CONTENT)
    top = _structure(root, "rep1")
    _mets_sub(top, "div", ID="div-metadata", LABEL="Metadata")
    div = _mets_sub(top, "div", ID="div-data", LABEL="Data")
    _mets_sub(div, "fptr", FILEID="group-data")
    return _written(root)


def _root(name: str, label: str) -> Any:
    spaces = f'xmlns="{METS}" xmlns:xlink="{XLINK}" xmlns:csip="{CSIP}"'
    root = etree.fromstring(f"<mets {spaces}/>")
    given = {"OBJID": name, "LABEL": label, "TYPE": TYPE, "PROFILE": PROFILE}
    for key, value in given.items():
        root.set(key, value)
    root.set(f"{{{CSIP}}}CONTENTINFORMATIONTYPE", CONTENT)
    return root


def _header(root: Any, package: domain.PackageFacts, version: str) -> None:
    header = _mets_sub(
        root,
        "metsHdr",
        CREATEDATE=package.moment,
        RECORDSTATUS="NEW",
        **{f"{{{CSIP}}}OAISPACKAGETYPE": "SIP"},
    )
    _mets_agent(header, SOFTWARE, version, "SOFTWARE VERSION", ROLE="CREATOR", TYPE="OTHER")
    number = package.organisation_number
    for role in ("ARCHIVIST", "CREATOR"):
        _mets_agent(
            header,
            package.association,
            number,
            "IDENTIFICATIONCODE",
            ROLE=role,
            TYPE="ORGANIZATION",
        )


def _mets_agent(header: Any, name: str, note: str, note_type: str, **attributes: str) -> None:
    if attributes["TYPE"] == "OTHER":
        attributes["OTHERTYPE"] = "SOFTWARE"
    agent = _mets_sub(header, "agent", **attributes)
    _mets_sub(agent, "name").text = name
    noted = _mets_sub(agent, "note", **{f"{{{CSIP}}}NOTETYPE": note_type})
    noted.text = note


def _descriptive(root: Any, erms: Entry) -> None:
    section = _mets_sub(root, "dmdSec", ID="dmd-erms", CREATED=erms.created, STATUS="CURRENT")
    _mets_sub(
        section,
        "mdRef",
        LOCTYPE="URL",
        **_link(erms.href),
        MDTYPE="OTHER",
        OTHERMDTYPE="ERMS",
        MIMETYPE=erms.media_type,
        **_fixity(erms),
    )


def _group(files: Any, use: str, entries: Iterable[Entry], *, kind: str = "") -> None:
    group = _mets_sub(files, "fileGrp", ID=f"group-{_id(use)}", USE=use)
    if kind:
        group.set(f"{{{CSIP}}}CONTENTINFORMATIONTYPE", kind)
    for number, entry in enumerate(entries, start=1):
        name = f"file-{_id(use)}-{number}"
        file = _mets_sub(group, "file", ID=name, MIMETYPE=entry.media_type, **_fixity(entry))
        _mets_sub(file, "FLocat", LOCTYPE="URL", **_link(entry.href))


def _structure(root: Any, label: str) -> Any:
    structure = _mets_sub(root, "structMap", ID="structMap", TYPE="PHYSICAL", LABEL="CSIP")
    return _mets_sub(structure, "div", ID="div-top", LABEL=label)


def _pointer(div: Any, href: str) -> None:
    pointer = _mets_sub(div, "mptr", LOCTYPE="URL", **_link(href))
    pointer.set(f"{{{XLINK}}}title", f"group-{_id(FILE_GROUP)}")


def _link(href: str) -> dict[str, str]:
    return {f"{{{XLINK}}}type": "simple", f"{{{XLINK}}}href": href}


def _fixity(entry: Entry) -> dict[str, str]:
    return {
        "SIZE": str(entry.size),
        "CREATED": entry.created,
        "CHECKSUM": entry.sha256,
        "CHECKSUMTYPE": "SHA-256",
    }


def _id(name: str) -> str:
    return name.lower().replace("/", "-")


def _mets_sub(parent: Any, name: str, /, **attributes: str) -> Any:
    return etree.SubElement(parent, f"{{{METS}}}{name}", attributes)


def _written(root: Any) -> bytes:
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", pretty_print=True)


PAGE = "archive/package/index.html"
STYLE = "archive/package/index.css"


@cache
def _environment() -> Environment:
    made = Environment(
        loader=FileSystemLoader(ROOT / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    made.filters.update(
        long_date=ui.long_date, iso=ui.iso, month=lambda day: ui.long_date(day).partition(" ")[2]
    )
    return made


def index(package: domain.PackageFacts) -> bytes:
    """Return the front page; its links are relative to the package's root."""
    template = _environment().get_template(PAGE)
    page = template.render(package=package, months=package.months, representation=REPRESENTATION)
    return page.encode()


def style() -> bytes:
    """Return its style sheet, a file of its own beside it."""
    return (ROOT / "templates" / STYLE).read_bytes()


def about(package: domain.PackageFacts) -> bytes:
    """Return the text that tells an archivist what the package is and how it was made."""
    template = _environment().get_template("archive/package/about.txt")
    return template.render(package=package).encode()
