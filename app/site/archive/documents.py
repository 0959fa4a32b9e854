"""Render an archive package's metadata: ERMS and METS as XML, the index as HTML.

FGS Paketstruktur 2.0 is the Swedish adoption of these standards. Every file except the METS files
is listed in a ``file`` or ``mdRef`` with its size and SHA-256.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from functools import cache
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from lxml import etree
from lxml.builder import ElementMaker  # type: ignore[import-not-found]

import app
from app.config import ROOT
from app.kernel.http import ui
from app.site.archive import domain

NAMESPACE = "https://DILCIS.eu/XML/ERMS"
REPRESENTATION = "representations/rep1/"
SYSTEM = "Klubba"
_E = ElementMaker(namespace=NAMESPACE, nsmap={None: NAMESPACE})


def erms(package: domain.PackageFacts) -> bytes:
    """Render the ERMS metadata of every meeting and document of the year."""
    aggregations = _E.aggregations(*map(_aggregation, package.aggregations))
    return _written(_E.erms(_control(package), aggregations))


def _written(root: Any) -> bytes:
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", pretty_print=True)


def _given(name: str, text: str, /, **attributes: str) -> list[Any]:
    """Build an element for the text, as a list that is empty if there is no text."""
    return [_E(name, text, attributes)] if text else []


def _listed(name: str, children: Iterable[Any]) -> list[Any]:
    """Build a list element, or nothing, since the schema forbids empty lists."""
    found = list(children)
    return [_E(name, *found)] if found else []


def _control(package: domain.PackageFacts) -> Any:
    agency = _E.maintenanceAgency(
        _E.otherAgencyCode(package.organisation_number, type="organisationsnummer"),
        _E.agencyName(package.association),
        # The schema has room for one; the index lists them all.
        *(_E.note(f"Ofullständigt paket: {missing}") for missing in package.missing[:1]),
    )
    event = _E.maintenanceEvent(
        _E.eventType(value="created"),
        _E.eventDateTime(package.moment),
        _agent(domain.AgentFacts("creator", SYSTEM)),
    )
    status, history = _E.maintenanceStatus(value="new"), _E.maintenanceHistory(event)
    name = _E.identification(package.name, identificationType="package")
    return _E.control(name, _E.maintenanceInformation(status, agency, history))


def _aggregation(one: domain.AggregationFacts) -> Any:
    return _E.aggregation(
        {"systemIdentifier": one.identifier, "aggregationType": "caseFile"},
        _E.objectId(one.identifier),
        *_given("extraId", one.case_number, extraIdType="diarienummer"),
        _E.title(one.title),
        _E.status(value="closed"),
        *map(_mark, one.marks),
        _E.agents(_agent(domain.AgentFacts("responsible_person", one.body_name, "organ"))),
        _E.dates(_day("date", "decision_date", one.held_on)),
        *(_record(one, record) for record in one.records),
    )


def _record(owner: domain.AggregationFacts, one: domain.RecordFacts) -> Any:
    corrects = {"relationType": "own_relation_definition", "otherRelationType": "rättar"}
    corrected = next((other.identifier for other in owner.records if other.key == one.corrects), "")
    created = _E.date(domain.written(one.created), dateType="created")
    return _E.record(
        {"systemIdentifier": one.identifier, "recordType": one.kind.value},
        {"recordPhysicalOrDigital": "digital"},
        _E.objectId(one.identifier),
        *_given("extraId", one.sha256, extraIdType="SHA-256 av de undertecknade byten"),
        _E.parentAggregationId(owner.identifier),
        _E.title(one.title),
        *_given("relation", corrected, **corrects),
        *map(_mark, owner.marks),
        *_listed("agents", map(_agent, one.agents)),
        _E.dates(created, _day("date", "decision_date", one.decided_on)),
        *map(_act, one.acts),
        *_listed("notes", map(_E.note, one.notes)),
        *([_E.eSignatures(_E.eSignature(present="true"))] if one.e_signed else []),
        _E.additionalInformation(*map(_appendix, one.files)),
    )


def _mark(mark: domain.MarkFacts) -> Any:
    why, regulation = _E.explanatoryText(mark.explanation), _E.regulation(mark.regulation)
    return _E.restriction(why, regulation, restrictionType="confidential")


def _agent(agent: domain.AgentFacts) -> Any:
    return _E.agent(_E.name(agent.name), *_given("role", agent.role), agentType=agent.kind)


def _day(name: str, kind: str, day: date) -> Any:
    return _E(name, f"{day.isoformat()}T00:00:00", dateType=kind)


def _act(act: domain.ActFacts) -> Any:
    return _E.action(
        _E.actionText(act.text),
        _E.actionType(act.kind),
        _E.dates(*(_day("actionDate", kind, day) for kind, day in act.days)),
        *_listed("agents", map(_agent, act.agents)),
    )


def _appendix(file: domain.FileFacts) -> Any:
    return _E.appendix(
        name=file.path.rpartition("/")[2],
        description=f"{file.words}, SHA-256 {file.sha256}",
        fileFormat=file.media_type,
        path=f"file:///{REPRESENTATION}{file.path}",
    )


METS = "http://www.loc.gov/METS/"
XLINK = "http://www.w3.org/1999/xlink"
CSIP = "https://DILCIS.eu/XML/METS/CSIPExtensionMETS"
PROFILE = "https://earksip.dilcis.eu/profile/E-ARK-SIP.xml"
TYPE = "Textual works – Digital"
FILE_GROUP = "Representations/rep1"
_CONTENT = {f"{{{CSIP}}}CONTENTINFORMATIONTYPE": "citserms_v2_1"}
_M = ElementMaker(namespace=METS, nsmap={None: METS, "xlink": XLINK, "csip": CSIP})


@dataclass(frozen=True, slots=True)
class MetsFile:
    """A file's entry in METS; ``href`` is relative to the METS file."""

    href: str
    sha256: str
    size: int
    media_type: str
    created: str


def package_mets(
    package: domain.PackageFacts,
    *,
    erms: MetsFile,
    documentation: Iterable[MetsFile],
    schemas: Iterable[MetsFile],
    representation: MetsFile,
) -> bytes:
    """Return the METS file at the root of the package."""
    kind = {"MDTYPE": "OTHER", "OTHERMDTYPE": "ERMS", "MIMETYPE": erms.media_type}
    reference = _M.mdRef(_link(erms), kind, _fixity(erms))
    pointer = _M.mptr(_link(representation), {f"{{{XLINK}}}title": f"group-{_id(FILE_GROUP)}"})
    files = _M.fileSec(
        _group("Documentation", documentation),
        _group("Schemas", schemas),
        _group(FILE_GROUP, [representation], _CONTENT),
        ID="fileSec",
    )
    structure = _structure(
        package.name,
        _M.div(ID="div-metadata", LABEL="Metadata", DMDID="dmd-erms"),
        *map(_div, ("Documentation", "Schemas")),
        _M.div(pointer, ID="div-rep1", LABEL=FILE_GROUP),
    )
    described = _M.dmdSec(reference, ID="dmd-erms", CREATED=erms.created, STATUS="CURRENT")
    label = f"Justerade handlingar {package.year}, {package.association}"
    return _mets(package, package.name, label, described, files, structure)


def representation_mets(package: domain.PackageFacts, data: Iterable[MetsFile]) -> bytes:
    """Return the METS file of the representation, with every document."""
    files = _M.fileSec(_group("Data", data, _CONTENT), ID="fileSec")
    structure = _structure("rep1", _M.div(ID="div-metadata", LABEL="Metadata"), _div("Data"))
    return _mets(package, "rep1", f"Handlingarna i {package.name}", files, structure)


def _mets(package: domain.PackageFacts, name: str, label: str, *sections: Any) -> bytes:
    program = SYSTEM, app.__version__, "SOFTWARE VERSION"
    owner = package.association, package.organisation_number, "IDENTIFICATIONCODE"
    header = _M.metsHdr(
        {"CREATEDATE": package.moment, "RECORDSTATUS": "NEW", f"{{{CSIP}}}OAISPACKAGETYPE": "SIP"},
        _mets_agent(*program, ROLE="CREATOR", TYPE="OTHER", OTHERTYPE="SOFTWARE"),
        _mets_agent(*owner, ROLE="ARCHIVIST", TYPE="ORGANIZATION"),
        _mets_agent(*owner, ROLE="CREATOR", TYPE="ORGANIZATION"),
    )
    about = {"OBJID": name, "LABEL": label, "TYPE": TYPE, "PROFILE": PROFILE}
    return _written(_M.mets(about, _CONTENT, header, *sections))


def _mets_agent(name: str, note: str, note_type: str, **attributes: str) -> Any:
    return _M.agent(attributes, _M.name(name), _M.note(note, {f"{{{CSIP}}}NOTETYPE": note_type}))


def _group(use: str, entries: Iterable[MetsFile], *more: dict[str, str]) -> Any:
    files = (
        _M.file(
            _fixity(one),
            _M.FLocat(_link(one)),
            ID=f"file-{_id(use)}-{number}",
            MIMETYPE=one.media_type,
        )
        for number, one in enumerate(entries, start=1)
    )
    return _M.fileGrp(*more, *files, ID=f"group-{_id(use)}", USE=use)


def _structure(label: str, *divs: Any) -> Any:
    top = _M.div(*divs, ID="div-top", LABEL=label)
    return _M.structMap(top, ID="structMap", TYPE="PHYSICAL", LABEL="CSIP")


def _div(use: str) -> Any:
    return _M.div(_M.fptr(FILEID=f"group-{_id(use)}"), ID=f"div-{_id(use)}", LABEL=use)


def _link(entry: MetsFile) -> dict[str, str]:
    return {"LOCTYPE": "URL", f"{{{XLINK}}}type": "simple", f"{{{XLINK}}}href": entry.href}


def _fixity(entry: MetsFile) -> dict[str, str]:
    return {
        "SIZE": str(entry.size),
        "CREATED": entry.created,
        "CHECKSUM": entry.sha256,
        "CHECKSUMTYPE": "SHA-256",
    }


def _id(name: str) -> str:
    return name.lower().replace("/", "-")


PAGE = "site/archive/package/index.html"
STYLE = "site/archive/package/index.css"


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
        long_date=ui.long_date,
        iso=ui.iso_date,
        month=lambda day: ui.long_date(day).partition(" ")[2],
    )
    return made


def index(package: domain.PackageFacts) -> bytes:
    """Render the package's front page, with links relative to its root."""
    template = _environment().get_template(PAGE)
    page = template.render(package=package, months=package.months, representation=REPRESENTATION)
    return page.encode()


def style() -> bytes:
    """Read the style sheet of the package's front page."""
    return (ROOT / "templates" / STYLE).read_bytes()


def about(package: domain.PackageFacts) -> bytes:
    """Render the text that explains to an archivist what the package is."""
    template = _environment().get_template("site/archive/package/about.txt")
    return template.render(package=package).encode()
