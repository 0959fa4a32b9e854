"""The plan, the description of the records, and the record of processing, as Word documents."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.funding.figures.domain.exhibits import Cell, Chapter, Row, Table, WholeDocument
from app.kernel.core import clock
from app.records.retention import queries
from app.records.retention.domain.kinds import KINDS, RecordKind
from app.records.retention.domain.terms import describe_plan_line, describe_term
from app.records.retention.queries.holdings import list_personal_labels

_MISSING = "[saknas: fyll i under Inställningar]"


def _build_table(caption: str, columns: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> Table:
    body = (Row(label, label, tuple(map(Cell, cells))) for label, *cells in rows)
    return Table(caption, caption, columns, tuple(body))


def _build_document(title: str, subtitle: str, state: str, *chapters: Chapter) -> WholeDocument:
    return WholeDocument(title, title, clock.today(), chapters, subtitle=subtitle, state=state)


def _build_external_records_chapter(session: Session) -> Chapter:
    text = settings_queries.get_charter(session).records_kept_elsewhere
    return Chapter("Handlingar utanför Klubba", (text or _MISSING,))


def _describe_contact(session: Session) -> str:
    association = organisation.get_association(session)
    lines = (*association.postal_address.splitlines(), association.email, association.telephone)
    return ", ".join(dict.fromkeys(filter(None, (association.name, *lines))))


def build_plan(session: Session) -> WholeDocument:
    terms, charter = queries.get_terms(session), settings_queries.get_charter(session)
    rows = [(kind.name, *describe_plan_line(kind, terms)) for kind in KINDS]
    effects = [(kind.name, kind.disposal.effect) for kind in KINDS if kind.disposal]
    return _build_document(
        "Dokumenthanteringsplan",
        "Vad som bevaras och vad som gallras",
        "Förslag",
        Chapter(
            "Om planen",
            (
                (
                    "Allmänna handlingar bevaras, om det inte finns ett beslut om gallring (3 och 10 §§ "
                    "arkivlagen). En frist som är märkt Förslag gäller inte förrän den är "
                    "beslutad. Det som är märkt Gäller redan tillämpas utan beslut; det som då tas "
                    "bort räknar Klubba inte som allmänna handlingar. Stäm av planen med "
                    "arkivmyndigheten, som också kan säga vem som ska besluta."
                ),
                f"Arkivmyndighet: {charter.archive_authority or _MISSING}",
                (
                    "Kansliet går en gång om året igenom det som har passerat sin frist. Varje "
                    "gallring bekräftas av en person och antecknas med sin grund."
                ),
            ),
        ),
        Chapter(
            "Handlingar i Klubba",
            (
                _build_table("Frister", ("Handlingar", "Bevaras eller gallras", "Beslut"), rows),
                _build_table("Vad en gallring omfattar", ("Handlingar", "Omfattning"), effects),
            ),
        ),
        _build_external_records_chapter(session),
    )


def build_description(session: Session) -> WholeDocument:
    terms, charter = queries.get_terms(session), settings_queries.get_charter(session)
    members = ", ".join(member.name for member in organisation.list_members(session, clock.today()))
    rows = [(kind.name, kind.purpose, describe_term(kind, terms)) for kind in KINDS]
    on_web = " Diariet finns också på förbundets webbplats." if charter.register_on_web else ""
    return _build_document(
        "Beskrivning av allmänna handlingar",
        "Enligt 4 kap. 2 § offentlighets- och sekretesslagen och 6 § arkivlagen",
        "Underlag att granska",
        Chapter(
            "Organisation och verksamhet",
            (
                (
                    "Förbundet finansierar samordnade rehabiliteringsinsatser enligt lagen "
                    "(2003:1210) om finansiell samordning av rehabiliteringsinsatser. Det leds av "
                    f"en styrelse och har ett kansli. Medlemmar: {members}."
                ),
                f"Arkivmyndighet: {charter.archive_authority or _MISSING}",
            ),
        ),
        Chapter(
            "Att söka och ta del av handlingar",
            (
                (
                    "Handlingarna är ordnade i ärenden i diariet, där kansliet söker på nummer, "
                    "år, avsändare och ord. Anslag och publicerade protokoll läses på "
                    f"webben.{on_web}"
                ),
                f"Kansliet svarar på frågor och tar emot en begäran: {_describe_contact(session)}",
                (
                    "Sekretess prövas vid varje begäran. Den kan främst gälla uppgifter om "
                    "enskildas hälsa, och personuppgifter som kan antas bli behandlade i strid med "
                    "dataskyddsreglerna (21 kap. 1 och 7 §§ offentlighets- och sekretesslagen)."
                ),
                (
                    "Förbundet får regelbundet uppgifter från insatsägarna och sin bokföring, och "
                    "lämnar uppgifter till medlemmarna och den nationella uppföljningen. Klubba "
                    "har ingen funktion för att sälja personuppgifter."
                ),
            ),
        ),
        Chapter(
            "Handlingar i Klubba", (_build_table("Typer av handlingar", ("Handlingar", "Ändamål", "Bevarande"), rows),)
        ),
        _build_external_records_chapter(session),
    )


def _describe_personal_data(kind: RecordKind) -> str:
    labels = "; ".join(label[0].lower() + label[1:] for label in list_personal_labels(kind))
    return f"{kind.data}. Egna fält: {labels}" if labels else kind.data


def build_processing_record(session: Session) -> WholeDocument:
    terms, charter = queries.get_terms(session), settings_queries.get_charter(session)
    columns = ("Uppgift", "Beskrivning")
    parties = (
        ("Ansvarig", _describe_contact(session)),
        ("Dataskyddsombud", ", ".join(charter.data_protection_officer.splitlines()) or _MISSING),
        ("Drift och biträden", ", ".join(charter.data_processor.splitlines()) or _MISSING),
        ("Överföring till tredje land", "Beror på var server och e-post finns. Se biträdena."),
        (
            "Säkerhetsåtgärder",
            (
                "Behörighet efter uppdrag, tvåstegsbekräftelse av underskrifter och gallring, och "
                "en händelselogg med kontrollsummor."
            ),
        ),
    )
    tables = tuple(
        _build_table(
            kind.name,
            columns,
            (
                ("Ändamål", kind.purpose),
                ("Rättslig grund", kind.legal_ground),
                ("Registrerade", kind.subjects),
                ("Personuppgifter", _describe_personal_data(kind)),
                ("Mottagare", kind.readers),
                ("Lagringstid", describe_term(kind, terms)),
            ),
        )
        for kind in KINDS
    )
    return _build_document(
        "Register över behandlingar",
        "Enligt artikel 30 i EU:s dataskyddsförordning",
        "Underlag att granska",
        Chapter("Ansvar och säkerhet", (_build_table("Gemensamt", columns, parties),)),
        Chapter("Behandlingar i Klubba", tables),
        _build_external_records_chapter(session),
    )
