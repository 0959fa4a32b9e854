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
from app.kernel.text.cleaning import remove_unprintable
from app.records.archive import domain

NAMESPACE = "https://DILCIS.eu/XML/ERMS"
REPRESENTATION = "representations/rep1/"
SYSTEM = "Klubba"
_E = ElementMaker(namespace=NAMESPACE, nsmap={None: NAMESPACE})


def render_erms(package: domain.PackageFacts) -> bytes:
    """Render the ERMS metadata of every meeting, case and document of the year."""
    aggregations = _E.aggregations(*map(_build_erms_aggregation, package.all_aggregations))
    return _serialize_xml(_E.erms(_build_erms_control(package), aggregations))


def _serialize_xml(root: Any) -> bytes:
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", pretty_print=True)


def _build_optional_element(name: str, text: str, /, **attributes: str) -> list[Any]:
    """Build an element for the text, as a list that is empty if there is no text."""
    return [_E(name, text, attributes)] if text else []


def _build_optional_list(name: str, children: Iterable[Any]) -> list[Any]:
    """Build a list element, or nothing, since the schema forbids empty lists."""
    elements = list(children)
    return [_E(name, *elements)] if elements else []


def _build_erms_control(package: domain.PackageFacts) -> Any:
    """Build the ERMS header: the package's name, its owner and its creation."""
    agency = _E.maintenanceAgency(
        _E.otherAgencyCode(package.organisation_number, type="organisationsnummer"),
        _E.agencyName(package.association),
        # The schema has room for one; the index lists them all.
        *(_E.note(f"Ofullständigt paket: {missing}") for missing in package.missing[:1]),
    )
    event = _E.maintenanceEvent(
        _E.eventType(value="created"),
        _E.eventDateTime(package.moment),
        _build_erms_agent(domain.AgentFacts("creator", SYSTEM)),
    )
    status, history = _E.maintenanceStatus(value="new"), _E.maintenanceHistory(event)
    name = _E.identification(package.name, identificationType="package")
    return _E.control(name, _E.maintenanceInformation(status, agency, history))


def _build_erms_aggregation(aggregation: domain.AggregationFacts) -> Any:
    return _E.aggregation(
        {"systemIdentifier": aggregation.identifier, "aggregationType": "caseFile"},
        _E.objectId(aggregation.identifier),
        *_build_optional_element("extraId", aggregation.case_number, extraIdType="diarienummer"),
        _E.title(remove_unprintable(aggregation.title)),
        _E.status(value="open" if aggregation.is_open else "closed"),
        *map(_build_erms_restriction, aggregation.marks),
        _E.agents(_build_erms_agent(domain.AgentFacts("responsible_person", aggregation.body_name, "organ"))),
        _E.dates(_build_erms_date("date", aggregation.date_type, aggregation.held_on)),
        *(_build_erms_record(aggregation, record) for record in aggregation.records),
    )


def _build_erms_record(aggregation: domain.AggregationFacts, record: domain.RecordFacts) -> Any:
    correction_attributes = {"relationType": "own_relation_definition", "otherRelationType": "rättar"}
    candidates = aggregation.records if record.corrects else ()
    corrected_id = next((other.identifier for other in candidates if other.key == record.corrects), "")
    created = _E.date(domain.format_xml_datetime(record.created), dateType="created")
    return _E.record(
        {"systemIdentifier": record.identifier, "recordType": record.kind.value},
        _E.objectId(record.identifier),
        *_build_optional_element("extraId", record.sha256, extraIdType="SHA-256 av de undertecknade byten"),
        *_build_optional_element("extraId", record.number, extraIdType="diarienummer"),
        _E.parentAggregationId(aggregation.identifier),
        _E.title(remove_unprintable(record.title)),
        *_build_optional_element("relation", corrected_id, **correction_attributes),
        *map(_build_erms_restriction, (*aggregation.marks, *record.marks)),
        *_build_optional_list("agents", map(_build_erms_agent, record.agents)),
        _E.dates(created, _build_erms_date("date", record.date_type, record.decided_on)),
        *map(_build_erms_action, record.acts),
        *_build_optional_list("notes", map(_E.note, record.notes)),
        *([_E.eSignatures(_E.eSignature(present="true"))] if record.e_signed else []),
        *_build_optional_list("additionalInformation", map(_build_erms_appendix, record.files)),
    )


def _build_erms_restriction(mark: domain.MarkFacts) -> Any:
    explanation, regulation = _E.explanatoryText(mark.explanation), _E.regulation(mark.regulation)
    return _E.restriction(explanation, regulation, restrictionType="confidential")


def _build_erms_agent(agent: domain.AgentFacts) -> Any:
    return _E.agent(
        _E.name(remove_unprintable(agent.name)), *_build_optional_element("role", agent.role), agentType=agent.kind
    )


def _build_erms_date(name: str, kind: str, day: date) -> Any:
    return _E(name, f"{day.isoformat()}T00:00:00", dateType=kind)


def _build_erms_action(act: domain.ActFacts) -> Any:
    return _E.action(
        _E.actionText(act.text),
        _E.actionType(act.kind),
        _E.dates(*(_build_erms_date("actionDate", kind, day) for kind, day in act.days)),
        *_build_optional_list("agents", map(_build_erms_agent, act.agents)),
    )


def _build_erms_appendix(file: domain.FileFacts) -> Any:
    return _E.appendix(
        name=file.path.rpartition("/")[2],
        description=f"{remove_unprintable(file.words)}, SHA-256 {file.sha256}",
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


def render_package_mets(
    package: domain.PackageFacts,
    *,
    erms: MetsFile,
    documentation: Iterable[MetsFile],
    schemas: Iterable[MetsFile],
    representation: MetsFile,
) -> bytes:
    """Return the METS file at the root of the package."""
    type_attributes = {"MDTYPE": "OTHER", "OTHERMDTYPE": "ERMS", "MIMETYPE": erms.media_type}
    reference = _M.mdRef(_build_link_attributes(erms), type_attributes, _build_fixity_attributes(erms))
    pointer = _M.mptr(
        _build_link_attributes(representation), {f"{{{XLINK}}}title": f"group-{_format_xml_id(FILE_GROUP)}"}
    )
    files = _M.fileSec(
        _build_mets_file_group("Documentation", documentation),
        _build_mets_file_group("Schemas", schemas),
        _build_mets_file_group(FILE_GROUP, [representation], _CONTENT),
        ID="fileSec",
    )
    structure = _build_mets_struct_map(
        package.name,
        _M.div(ID="div-metadata", LABEL="Metadata", DMDID="dmd-erms"),
        *map(_build_mets_div, ("Documentation", "Schemas")),
        _M.div(pointer, ID="div-rep1", LABEL=FILE_GROUP),
    )
    metadata_section = _M.dmdSec(reference, ID="dmd-erms", CREATED=erms.created, STATUS="CURRENT")
    label = f"Handlingar {package.year}, {package.association}"
    return _render_mets(package, package.name, label, metadata_section, files, structure)


def render_representation_mets(package: domain.PackageFacts, data_files: Iterable[MetsFile]) -> bytes:
    """Return the METS file of the representation, with every document."""
    files = _M.fileSec(_build_mets_file_group("Data", data_files, _CONTENT), ID="fileSec")
    structure = _build_mets_struct_map("rep1", _M.div(ID="div-metadata", LABEL="Metadata"), _build_mets_div("Data"))
    return _render_mets(package, "rep1", f"Handlingarna i {package.name}", files, structure)


def _render_mets(package: domain.PackageFacts, name: str, label: str, *sections: Any) -> bytes:
    program = SYSTEM, app.__version__, "SOFTWARE VERSION"
    owner = package.association, package.organisation_number, "IDENTIFICATIONCODE"
    header = _M.metsHdr(
        {"CREATEDATE": package.moment, "RECORDSTATUS": "NEW", f"{{{CSIP}}}OAISPACKAGETYPE": "SIP"},
        _build_mets_agent(*program, ROLE="CREATOR", TYPE="OTHER", OTHERTYPE="SOFTWARE"),
        _build_mets_agent(*owner, ROLE="ARCHIVIST", TYPE="ORGANIZATION"),
        _build_mets_agent(*owner, ROLE="CREATOR", TYPE="ORGANIZATION"),
    )
    attributes = {"OBJID": name, "LABEL": label, "TYPE": TYPE, "PROFILE": PROFILE}
    return _serialize_xml(_M.mets(attributes, _CONTENT, header, *sections))


def _build_mets_agent(name: str, note: str, note_type: str, **attributes: str) -> Any:
    return _M.agent(attributes, _M.name(name), _M.note(note, {f"{{{CSIP}}}NOTETYPE": note_type}))


def _build_mets_file_group(use: str, entries: Iterable[MetsFile], *extra_attributes: dict[str, str]) -> Any:
    files = (
        _M.file(
            _build_fixity_attributes(entry),
            _M.FLocat(_build_link_attributes(entry)),
            ID=f"file-{_format_xml_id(use)}-{number}",
            MIMETYPE=entry.media_type,
        )
        for number, entry in enumerate(entries, start=1)
    )
    return _M.fileGrp(*extra_attributes, *files, ID=f"group-{_format_xml_id(use)}", USE=use)


def _build_mets_struct_map(label: str, *divs: Any) -> Any:
    top = _M.div(*divs, ID="div-top", LABEL=label)
    return _M.structMap(top, ID="structMap", TYPE="PHYSICAL", LABEL="CSIP")


def _build_mets_div(use: str) -> Any:
    return _M.div(_M.fptr(FILEID=f"group-{_format_xml_id(use)}"), ID=f"div-{_format_xml_id(use)}", LABEL=use)


def _build_link_attributes(entry: MetsFile) -> dict[str, str]:
    return {"LOCTYPE": "URL", f"{{{XLINK}}}type": "simple", f"{{{XLINK}}}href": entry.href}


def _build_fixity_attributes(entry: MetsFile) -> dict[str, str]:
    """Build the METS attributes for a file's size, creation time and SHA-256."""
    return {"SIZE": str(entry.size), "CREATED": entry.created, "CHECKSUM": entry.sha256, "CHECKSUMTYPE": "SHA-256"}


def _format_xml_id(name: str) -> str:
    return name.lower().replace("/", "-")


PAGE = "records/archive/package/index.html"
STYLE = "records/archive/package/index.css"


@cache
def _get_jinja_environment() -> Environment:
    environment = Environment(
        loader=FileSystemLoader(ROOT / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters.update(
        long_date=ui.long_date, iso=ui.iso_date, month=lambda day: ui.long_date(day).partition(" ")[2]
    )
    return environment


def render_index_page(package: domain.PackageFacts) -> bytes:
    """Render the package's front page, with links relative to its root."""
    template = _get_jinja_environment().get_template(PAGE)
    page = template.render(package=package, months=package.months, representation=REPRESENTATION)
    return page.encode()


def read_stylesheet() -> bytes:
    """Read the style sheet of the package's front page."""
    return (ROOT / "templates" / STYLE).read_bytes()


def render_readme(package: domain.PackageFacts) -> bytes:
    """Render the text that explains to an archivist what the package is."""
    template = _get_jinja_environment().get_template("records/archive/package/about.txt")
    return template.render(package=package).encode()
