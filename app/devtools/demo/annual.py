"""The årsredovisning for 2024, from its first sentence to the members' answers."""

from contextlib import nullcontext
from datetime import date, timedelta
from io import BytesIO
from math import sin
from typing import Any

from PIL import Image, ImageDraw

from app.association.organisation import queries as organisation
from app.devtools.demo import earlier_years, frozen_on, office_day, year_drafts
from app.devtools.demo.people import Cast
from app.devtools.demo.play import Player
from app.devtools.seed_files import one_page_pdf
from app.documents.files import domain
from app.documents.files import services as files
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.services.contents_pages import measuring_in_place
from app.kernel.database import memo
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.domain.outline import AnnexKind
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import adoption, audits, contents, dispatch, drafts, signatures

YEAR = earlier_years.YEARS[-1]
ADOPTED_ON = date(YEAR + 1, 3, 21)
_SIGNED_ON, _AUDITED_ON = date(YEAR + 1, 3, 27), date(YEAR + 1, 4, 11)
_DISCHARGED = {
    "Försäkringskassan": date(YEAR + 1, 5, 14),
    "Norsjö kommun": date(YEAR + 1, 6, 16),
    "Skellefteå kommun": date(YEAR + 1, 6, 17),
}
_DISCHARGED_LAST = {"Arbetsförmedlingen": date(YEAR + 1, 6, 18), "Region Västerbotten": date(YEAR + 1, 6, 19)}


def play_annual_report(player: Player) -> None:
    """Write, adopt, sign and audit the demo's annual report; two members have not answered."""
    if not earlier_years.are_seed_years_past():
        return
    session, office = player.session, player.cast.director
    with frozen_on(ADOPTED_ON - timedelta(days=14)):
        files.upload_branding(session, actor=office, files={domain.LOGOTYPE: _draw_logotype()})
        document = drafts.create_document(session, actor=office, kind=PaperKind.ANNUAL, year=YEAR)
        document_args: dict[str, Any] = {**player.cast.office, "document_id": document.id}
        _describe_initiatives(document, document_args)  # first, since each review builds all chosen annexes
        _write_sections(player, document, document_args)
        _add_pictures(document, document_args)
        adoption.freeze_document(**document_args)
    _adopt_at_meeting(player, document_args)
    # Starting LibreOffice takes seconds. The PDF gets its page numbers anyway.
    measuring = measuring_in_place() if player.is_detailed else nullcontext()
    with frozen_on(_SIGNED_ON), measuring:
        board = [signer.person_id for signer in queries.list_awaited_signers(session, document)]
        scan = _build_pdf_upload("Underskrifter")
        signatures.sign_on_paper(person_ids=board, day=_SIGNED_ON, file=scan, **document_args)
    _play_audit_and_discharge(player, document_args)


def _draw_logotype() -> tuple[str, bytes]:
    """Draw the association's emblem: a river in a circle."""
    picture, file = Image.new("RGB", (480, 480), "white"), BytesIO()
    pen = ImageDraw.Draw(picture)
    pen.ellipse((0, 0, 479, 479), fill="#17456b")
    for middle in (170, 240, 310):
        for x in range(100, 381):
            pen.circle((x, middle + 20 * sin(x / 30)), 13, fill="white")
    picture.reduce(2).save(file, "PNG")
    return "logotyp.png", file.getvalue()


def _build_pdf_upload(title: str) -> services.Upload:
    return services.Upload(f"{title} {YEAR}.pdf", one_page_pdf(f"{title} {YEAR}"))


def _write_sections(player: Player, document: YearDocument, document_args: dict[str, Any]) -> None:
    """Write the report's sections, choose its computed annexes, and add a written one."""
    session, office = document_args["session"], document_args["actor"]
    texts = earlier_years.SEED["sections"]
    if player.is_detailed:
        year_drafts.write_sections(session, office, document, texts)
    else:
        for section in document.sections:  # locking records the figures of all texts at once
            section.text = texts.get(section.key, section.text).strip()
    year_drafts.answer_disclosures(session, office, document)
    computed = [AnnexKind.INITIATIVES, AnnexKind.INDICATORS, AnnexKind.SOCIAL]
    contents.choose_annexes(annexes=computed, **document_args)
    annex_content = earlier_years.SEED["annex"]
    annex = contents.add_annex(heading=annex_content["heading"], **document_args)
    drafts.save_section(section_id=annex.id, version=annex.version_id, **annex_content, **document_args)


def _add_pictures(document: YearDocument, document_args: dict[str, Any]) -> None:
    summer = _draw_valley(("#cfe6ee", "#a3c4c0", "#6f9f8f", "#3f7566", "#e9f4f7"), 1000)
    alt_text = "Teckning av en älvdal med skogsklädda berg i sommarsol."
    contents.add_picture(section_id=None, file=summer, alt_text=alt_text, **document_args)
    contents.add_picture(
        section_id=next(section.id for section in document.sections if section.key == "foreword"),
        file=_draw_valley(("#f6e3cf", "#d9c3c0", "#9fa6bd", "#5b6f91", "#fbf4ec"), 560),
        alt_text="Teckning av en älvdal i vinterljus.",
        caption="Förbundet verkar i Skellefteå och Norsjö, längs Skellefteälven.",
        **document_args,
    )


def _draw_valley(colours: tuple[str, ...], height: int) -> services.Upload:
    """Draw the sky, three ridges and a river, in that order of colours."""
    sky, *bands = colours
    picture, file = Image.new("RGB", (1500, height), sky), BytesIO()
    pen = ImageDraw.Draw(picture)
    pen.circle((1130, height * 0.24), height * 0.1, fill="#fff6d6")
    for number, colour in enumerate(bands):
        level, swell = height * (0.4 + 0.15 * number), height * (0.09 - 0.02 * number)
        edge = [(x, level + swell * sin(x / (210 - 25 * number) + 2 * number)) for x in range(1501)]
        pen.polygon([*edge, (1500, height), (0, height)], fill=colour)
    picture.save(file, "PNG", compress_level=1)
    return services.Upload("Älvdalen.png", file.getvalue())


def _describe_initiatives(document: YearDocument, document_args: dict[str, Any]) -> None:
    """Write the pages of initiatives that predate Klubba and so have no application text."""
    with memo.memoizing(document_args["session"]):  # each review reads all figures, which no text changes
        for page in services.build_draft(document_args["session"], document).pages:
            texts = page.offered_texts | earlier_years.SEED["pages"].get(page.facts.name, {})
            contents.review_initiative(initiative_id=page.facts.id, texts=texts, **document_args)


def _adopt_at_meeting(player: Player, document_args: dict[str, Any]) -> None:
    """Adopt the annual report at a meeting whose minutes then become final."""
    attested_on = office_day(_SIGNED_ON - timedelta(days=2))
    with frozen_on(ADOPTED_ON - timedelta(days=11)):
        meeting = player.plan(ADOPTED_ON)
        adoption.place_on_agenda(meeting_id=meeting.id, **document_args)
        player.summon(meeting)
    with frozen_on(ADOPTED_ON, 8):
        player.open(meeting, attested_on)
    with frozen_on(ADOPTED_ON, 14):
        player.close(meeting)
    player.finish(meeting, attested_on=attested_on)


def _play_audit_and_discharge(player: Player, document_args: dict[str, Any]) -> None:
    session, auditor = player.session, player.cast.people["margareta"]
    members = organisation.list_members(session)
    with frozen_on(_SIGNED_ON):
        dispatch.send_document(recipients=[dispatch.Recipient(auditor.name, auditor.email)], **document_args)
    with frozen_on(_AUDITED_ON):
        for name, title in ((auditor.name, "Revisionsberättelse"), ("Statens revisor", "Revisionsberättelse, staten")):
            audits.register_audit_report(auditor=name, day=_AUDITED_ON, file=_build_pdf_upload(title), **document_args)
        recipients = [
            dispatch.Recipient(
                association_member.name, f"registrator-{association_member.id}@klubba.example", association_member.id
            )
            for association_member in members
        ]
        dispatch.send_document(recipients=recipients, **document_args)
    _record_discharges(_DISCHARGED, document_args)


def record_last_discharges(cast: Cast) -> None:
    if document := queries.find_document(cast.session, PaperKind.ANNUAL, YEAR):
        _record_discharges(_DISCHARGED_LAST, {**cast.office, "document_id": document.id})


def _record_discharges(days: dict[str, date], document_args: dict[str, Any]) -> None:
    for member in organisation.list_members(document_args["session"]):
        if day := days.get(member.name):
            with frozen_on(day + timedelta(days=7)):
                answer = dispatch.DischargeAnswer(day, granted=True, extract=_build_pdf_upload("Protokollsutdrag"))
                dispatch.record_discharge(member_id=member.id, answer=answer, **document_args)
