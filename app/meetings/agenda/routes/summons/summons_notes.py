"""Build the questions and warnings shown in the margin of a summons before it is sent (ADR 77).

A ``Note`` is shown beside the ``passages`` that it quotes, and its ``answers`` are links to pages that fix the problem.
With a ``confirm_label`` the office can accept it instead. That holds until the note's ``value`` changes.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from flask import url_for

from app.kernel.text.margin_notes import Answer, Note, NoteKind
from app.kernel.text.sensitive_content import SensitiveFinding
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.panels import PanelLack
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.summons.accepted_warnings import build_question
from app.meetings.agenda.routes import page_helpers
from app.meetings.agenda.services.meeting.conveners import build_convener_key

_TIME_AND_PLACE = "tid-och-plats"  # like every ``within``, the HTML id of the part that a note is shown beside
_GIVE_REASON = Answer("Ange ett skäl", "#release_reason")
_LINK_LABELS = {  # by the page that fixes a problem
    "edit": "Fyll i",
    "seats": "Visa uppdragen",
    "agenda": "Lägg till ärenden",
    "annexes": "Lägg till bilagan",
    "person": "Ange e-postadress",
}


def build_convener_note(meeting: Meeting, convener: str) -> Note:
    return Note(
        build_convener_key(meeting.body_id),
        NoteKind.REMARK,
        "Klubba har föreslagit vem som kallar",
        passages=(f"Sammankallande {convener}",),
        within=_TIME_AND_PLACE,
        answers=(Answer("Ändra sammankallande", url_for("meetings.edit", day=meeting.day, _anchor="convener_id")),),
    )


def list_lack_notes(meeting: Meeting, facts: progress.AgendaFacts) -> Iterator[Note]:
    """Yield a note for each problem that the checks before sending find, with a link to the page that fixes it."""
    lacks = progress.check_before_sending(facts)
    names = {f"person:{person_id}": name for person_id, name in facts.without_address}
    for lack, link in zip(lacks, page_helpers.add_fix_links(meeting, lacks), strict=True):
        place, _, row_id = lack.place.partition(":")  # that page, as in "agenda", "item:12" or "person:7"
        if place == "send":  # a late summons, which the form itself asks about
            continue
        note = replace(build_question(lack), answers=(Answer(_LINK_LABELS.get(place, "Öppna ärendet"), link.href),))
        if place == "agenda" and not facts.items:
            note = replace(note, kind=NoteKind.BLOCKING)
        if place == "person":  # a summoned person without an e-mail address
            yield replace(note, kind=NoteKind.REMARK, passages=(names[lack.place],), within="sammankallade")
        elif row_id:  # an agenda item
            yield replace(note, within=f"arende-{row_id}")
        else:
            yield replace(note, within={"edit": _TIME_AND_PLACE, "seats": "sammankallade"}.get(place, "dagordningen"))


def list_panel_notes(lacks: Iterable[PanelLack]) -> Iterator[Note]:
    """Yield the warnings that other packages have about the meeting. They point at no passage in the summons."""
    for number, lack in enumerate(lacks, start=1):
        answers = (Answer("Åtgärda", lack.href),) if lack.href else ()
        yield Note(f"meeting:{number}", NoteKind.WARNING, lack.text, answers=answers)


def list_annex_notes(
    meeting: Meeting, unconverted: Iterable[tuple[AnnexRow, str]], withdrawn: Iterable[AnnexRow]
) -> Iterator[Note]:
    """Yield a note for each annex that the recipients cannot read in Klubba."""
    for annex, reason in unconverted:
        advice = "De kallade kan bara hämta originalet. Öppna filen, spara den som PDF och lägg till den i stället."
        text = f"{_name_annex(annex)}: {reason}\n{advice}"
        note = _build_annex_note(meeting, annex, "unconverted", "Bilagan kan inte visas i Klubba", text)
        yield replace(note, confirm_label="Behåll filen", value=annex.sha256)
    for annex in withdrawn:
        text = (
            f"{_name_annex(annex)}\nKallelsen nämner titeln, men de kallade kan inte läsa bilagan. "
            "Ta bort den från dagordningen, eller ångra återkallelsen."
        )
        yield _build_annex_note(meeting, annex, "withdrawn", "En återkallad bilaga står kvar på dagordningen", text)


def _name_annex(annex: AnnexRow) -> str:
    return f"Bilaga {annex.number}, {annex.title}"


def _build_annex_note(meeting: Meeting, annex: AnnexRow, key: str, title: str, text: str) -> Note:
    href = (
        page_helpers.item_url(meeting.day, annex.item_id)
        if annex.item_id
        else url_for("meetings.agenda", day=meeting.day)
    )
    answers = (Answer("Ändra bilagan", href),)
    return Note(f"{key}:{annex.id}", NoteKind.WARNING, title, text, (_name_annex(annex),), answers=answers)


def build_withheld_note(findings: Sequence[SensitiveFinding], *, has_links: bool, no_login: Sequence[str]) -> Note:
    """Build the note on the sensitive text that keeps the summons from being attached to its e-mail.

    ``has_links`` says that the e-mails have personal links, and ``no_login`` names the recipients without an account.
    """
    how_to_read = (
        "Länken i meddelandet visar allt annat. Det här läses efter inloggning."
        if has_links
        else "Meddelandet leder till kallelsen, som läses efter inloggning."
    )
    lines = [
        f"Det här behöver prövas innan det skickas med vanlig e-post. {how_to_read}",
        *map(_describe_finding, findings),
        "Du kan skicka kallelsen utan att ange skäl. Med ett skäl bifogas den i meddelandet.",
    ]
    if no_login:
        missed = "det" if has_links else "kallelsen"
        lines.append(f"Saknar konto och behöver få {missed} på annat sätt: {', '.join(no_login)}.")
    within = ""
    for finding in findings:
        kind, _, item_id = finding.place.partition(":")
        if kind == "agenda_item":  # the note is placed at the first item with a finding
            within = f"arende-{item_id}"
            break
    title = "Kallelsen skickas utan bilaga"
    return Note("withheld", NoteKind.WARNING, title, "\n".join(lines), within=within, answers=(_GIVE_REASON,))


def build_annex_findings_note(
    findings: Sequence[SensitiveFinding], annexes: Iterable[AnnexRow], *, offers_packet: bool
) -> Note:
    """Build the note on sensitive content that screening has found in the annexes."""
    advice = (
        "Du kan skicka kallelsen utan att ange skäl. Just de här bilagorna läses då bara efter inloggning, och "
        "andra än de kallade får begära ut dem. Anger du ett skäl när du skickar behandlas de som övriga bilagor."
    )
    if offers_packet:
        advice += " Handlingspaketet kan bara bifogas om du anger ett skäl."
    text = "\n".join([*map(_describe_finding, findings), advice])
    passages = _list_annex_names(findings, annexes)
    title = "Att kontrollera i bilagorna"
    return Note("annex_findings", NoteKind.WARNING, title, text, passages, answers=(_GIVE_REASON,))


def build_unscreened_note(findings: Sequence[SensitiveFinding], annexes: Iterable[AnnexRow]) -> Note:
    """Build the note on the annexes that have not been screened yet."""
    advice = (
        "Du kan skicka kallelsen nu. Bilagorna läses då bara efter inloggning, tills Klubba har kontrollerat dem "
        "utan att hitta något känsligt. Ladda om sidan om en stund för att se resultatet."
    )
    text = "\n".join([*(finding.where for finding in findings), advice])
    title = "Bilagor som inte är kontrollerade ännu"
    return Note("unscreened", NoteKind.WARNING, title, text, _list_annex_names(findings, annexes))


def _describe_finding(finding: SensitiveFinding) -> str:
    return f"{finding.description}\n{finding.why} {finding.remedy}"


def _list_annex_names(findings: Sequence[SensitiveFinding], annexes: Iterable[AnnexRow]) -> tuple[str, ...]:
    # The ``place`` of a finding in a file contains the file's hash.
    return tuple(_name_annex(annex) for annex in annexes if any(annex.sha256 in finding.place for finding in findings))
