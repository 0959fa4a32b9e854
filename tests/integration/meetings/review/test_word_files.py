"""Minutes that were edited in Word come back as comments, which the secretary applies."""

from dataclasses import replace
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import docx
import pytest

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.documents.files import services as files
from app.documents.files.services.templates import read_delivered_template
from app.documents.kinds import PROTOKOLL
from app.kernel.core.errors import DomainError
from app.kernel.text.rich.rich_text import RichText
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision.decision_clauses import store_decision
from app.meetings.minutes.services.decision.outcomes import set_outcome
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.review import queries
from app.meetings.review.services.word_files import add_edits, apply_edit, read_edits
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import record_act
from tests.factories import cycle, immediately
from tests.support.snapshots import snapshot
from tests.support.word_editing import WordFile, save_in_libreoffice

pytestmark = pytest.mark.thorough(reason="CI has the usual edits in test_everyday_word_edits.py")

MEETING = "/sammantraden/2016-11-18"
REVIEW = f"{MEETING}/granskning"
FIRST = {"stycke": "Hyran stiger med fyra procent.", "utseende": [{"fran": 0, "till": 5, "fet": True}]}
STEPS = [{"punkt": "Begär anbud", "nummer": 1}, {"punkt": "Jämför priser", "nummer": 2}]
TABLE = {"stycke": "År\tHyra\n2017\t90 000", "tabell": {"rubrikrad": True}}
TEXTS = {
    "Nya lokaler": ([FIRST, *STEPS, TABLE], "säga upp hyresavtalet"),
    "Personalfråga": ([{"stycke": "En anställd är sjukskriven."}], "anlita en vikarie"),
    "Webbplatsen": ([{"stycke": "Sidorna är gamla."}, {"stycke": "Bilderna saknar text."}], "beställa en granskning"),
}


@snapshot
def create_written_minutes(session, world):
    meeting = cycle.create_closed_meeting(session, world)
    for heading, (blocks, clause) in TEXTS.items():
        row = paragraph_edits.add_paragraph(session, actor=cycle.office(world), meeting=meeting, heading=heading)
        paragraph_edits.save_paragraph(
            session,
            actor=cycle.office(world),
            meeting=meeting,
            paragraph_id=row.id,
            version=row.version_id,
            heading=heading,
            background=RichText.from_blocks(blocks),
            clauses=[clause],
            confirmed=True,
        )
    return meeting


@pytest.fixture
def meeting(db_session, world):
    return create_written_minutes(db_session, world)


def fetch(client):
    return WordFile(client.get(f"{MEETING}/protokoll.docx").data)


def upload(client, content, name="protokoll.docx"):
    return client.post(f"{REVIEW}/word", data={"file": (BytesIO(content), name)}, content_type="multipart/form-data")


def list_comments(session, meeting):
    session.flush()
    session.expire_all()
    return queries.list_meeting_comments(session, meeting.id)


def summarise(session, meeting):
    """Return the § of each comment, what it goes into, and its new words or else its text."""
    return [
        (
            session.get(Paragraph, row.paragraph_id).heading if row.paragraph_id else "",
            row.edit.target.value,
            row.edit.new_text or row.text,
        )
        for row in list_comments(session, meeting)
    ]


def get_paragraph(session, heading):
    session.flush()
    session.expire_all()
    return session.query(Paragraph).filter_by(heading=heading).one()


def apply_all(office, session, meeting):
    for comment_id in [row.id for row in list_comments(session, meeting)]:
        for _ in range(2):
            assert office.post(f"{REVIEW}/kommentar/{comment_id}/for-in").status_code == 303


def edit_as_chair(file):
    return (
        file.replace("fyra", "fem", tracked=True)
        .add("Mät ytan", after="Begär anbud")
        .replace("90 000", "95 000")
        .replace("säga upp", "förlänga", tracked=True)
        .replace("Webbplatsen", "Vår webbplats – ny")
        .comment("Vilka bilder?", at="Bilderna saknar", author="Ingrid Lund")
        .delete("Sidorna är gamla")
        .save()
    )


@pytest.mark.parametrize("is_resaved", [False, pytest.param(True, marks=pytest.mark.libreoffice)])
def test_changes_become_comments_and_each_is_applied_with_one_press(
    db_session, world, meeting, office, as_user, tmp_path, is_resaved
):
    chair = as_user(world.chair)
    content = edit_as_chair(fetch(chair))
    content = save_in_libreoffice(content, tmp_path) if is_resaved else content

    upload(chair, content)

    assert summarise(db_session, meeting) == [
        ("Nya lokaler", "background", "Hyran stiger med fem procent."),
        ("Nya lokaler", "background", "- Begär anbud\n- Mät ytan"),
        ("Nya lokaler", "background", "2017\t95 000"),
        ("Nya lokaler", "clause", "förlänga hyresavtalet"),
        ("Webbplatsen", "heading", "Vår webbplats – ny"),
        ("Webbplatsen", "background", "Ändring i Word: Bakgrund."),
        ("Webbplatsen", "remark", "Vilka bilder?"),
    ]
    assert get_paragraph(db_session, "Nya lokaler").background.blocks[0] == FIRST
    for page in (f"{REVIEW}/utkast", f"{MEETING}/protokoll/skriv"):
        assert "Kommentar i Word av Ingrid Lund, vid ”Bilderna saknar text.”" in office.get(page).words

    apply_all(office, db_session, meeting)
    upload(office, content)

    premises = get_paragraph(db_session, "Nya lokaler")
    assert premises.texts == ("förlänga hyresavtalet",)
    assert premises.background.blocks == [
        FIRST | {"stycke": "Hyran stiger med fem procent."},
        STEPS[0],
        {"punkt": "Mät ytan", "nummer": 2},
        STEPS[1] | {"nummer": 3},
        TABLE | {"stycke": "År\tHyra\n2017\t95 000"},
    ]
    assert get_paragraph(db_session, "Vår webbplats – ny").background == "Bilderna saknar text."
    assert [row.open for row in list_comments(db_session, meeting)] == [*[False] * 6, True]


def test_what_the_secretary_has_changed_since_is_never_reverted(db_session, world, meeting, office):
    file = fetch(office).replace("Sidorna är gamla", "Sidorna är mycket gamla").replace("anställd", "kollega")
    get_paragraph(db_session, "Webbplatsen").background = "Sidorna är nya.\nBilderna har text."
    paragraph_edits.remove_paragraph(
        db_session, actor=None, meeting=meeting, paragraph_id=get_paragraph(db_session, "Nya lokaler").id
    )

    upload(office, file.save())
    get_paragraph(db_session, "Personalfråga").background = "Två anställda är sjukskrivna."
    apply_all(office, db_session, meeting)

    assert summarise(db_session, meeting) == [
        ("Personalfråga", "background", "En kollega är sjukskriven."),
        ("Webbplatsen", "paragraph", "Sidorna är mycket gamla."),
    ]
    assert [(row.open, row.edit.old_text) for row in list_comments(db_session, meeting)][1] == (True, "Sidorna är nya.")
    assert get_paragraph(db_session, "Personalfråga").background == "Två anställda är sjukskrivna."
    assert get_paragraph(db_session, "Webbplatsen").background == "Sidorna är nya.\nBilderna har text."


@pytest.mark.parametrize("is_moved", [False, True])
def test_a_figure_that_both_have_changed_is_a_conflict_also_beside_an_added_one(db_session, meeting, office, is_moved):
    lines = ["Revisorn kommer i mars.", "Hyran höjs med 3,5 procent.", "Sista stycket."]
    get_paragraph(db_session, "Webbplatsen").background = "\n".join(lines)
    file = fetch(office).add("Hon granskar lönerna.", after="Revisorn kommer")
    if is_moved:
        file = file.delete("Hyran höjs").add("Hyran höjs med 4,5 procent.", after="Sista stycket")
    else:
        file = file.replace("3,5", "4,5")
    today = "\n".join(lines).replace("3,5 procent", "3,8 procent från april")
    get_paragraph(db_session, "Webbplatsen").background = today

    upload(office, file.save())
    apply_all(office, db_session, meeting)

    conflict = list_comments(db_session, meeting)[-1]
    assert "har ändrats i Klubba sedan filen hämtades" in conflict.text
    assert (conflict.open, conflict.edit.old_text) == (True, "Hyran höjs med 3,8 procent från april.")
    assert conflict.edit.new_text.endswith("Hyran höjs med 4,5 procent.")
    assert get_paragraph(db_session, "Webbplatsen").background == today


def test_a_deleted_line_that_klubba_has_reworded_is_shown_as_it_reads_today(db_session, meeting, office):
    paragraph = get_paragraph(db_session, "Webbplatsen")
    paragraph.background = "Revisorn kommer i mars.\nKansliet tar in tre offerter.\nSista stycket."
    file = fetch(office).delete("Kansliet tar in")
    today = "Revisorn kommer i mars.\nKansliet tar in fyra offerter.\nSista stycket."
    get_paragraph(db_session, "Webbplatsen").background = today

    upload(office, file.save())
    apply_all(office, db_session, meeting)

    conflict = list_comments(db_session, meeting)[-1]
    assert "är struken i Word" in conflict.text
    assert (conflict.open, conflict.edit.old_text, conflict.edit.new_text) == (
        True,
        "Kansliet tar in fyra offerter.",
        "",
    )
    assert get_paragraph(db_session, "Webbplatsen").background == today


def use_own_template(session, world):
    """Print the number on a line of its own, words around the fields, no styles, and the list of §§ last."""
    template = docx.Document(BytesIO(read_delivered_template(PROTOKOLL)))
    start = next(each._p for each in reversed(template.paragraphs) if each.text == "{{#paragrafer}}")
    heading = next(
        each
        for each in template.paragraphs
        if "{{paragrafer.rubrik}}" in each.text and start in each._p.itersiblings(preceding=True)
    )
    heading.style, heading.text = "Normal", "{{paragrafer.rubrik}}"
    heading.insert_paragraph_before("{{paragrafer.nummer}}")
    next(
        each for each in template.paragraphs if each.text == "{{paragrafer.beslut.text}}"
    ).text = "Beslut: {{paragrafer.beslut.text}}."
    template.add_paragraph("{{paragrafer.nummer}} {{paragrafer.rubrik}}")
    stream = BytesIO()
    template.save(stream)
    files.upload_template(session, actor=cycle.office(world), kind=PROTOKOLL, file=("egen.docx", stream.getvalue()))


@pytest.mark.parametrize("has_own_template", [False, True])
def test_the_paragraphs_are_found_after_one_is_deleted_and_one_added(
    db_session, world, meeting, office, has_own_template
):
    if has_own_template:
        use_own_template(db_session, world)
    labels = {each.heading: each.label for each in cycle.load_minutes_facts(db_session, meeting).paragraphs}
    file = fetch(office)
    if has_own_template:
        for line in file.document.paragraphs[-3:]:
            line.text = line.text.replace(" ", "\N{NO-BREAK SPACE}")  # so that the search finds the §§
    file.delete(labels["Personalfråga"], until=labels["Webbplatsen"]).replace(
        labels["Webbplatsen"], labels["Personalfråga"]
    )
    file.add("§ 90\tJulbordet", after="säga upp", like="Nya lokaler").add(
        "Det blir sill.", after="Julbordet", like="Hyran"
    )
    file.replace("Bilderna", "Fotona").replace("Utses att justera", "Justerare")

    upload(office, file.save())

    [cover, *others] = summarise(db_session, meeting)
    assert (cover[:2], cover[2].split("\t")[0]) == (("", "attendance"), "Justerare")
    assert others == [
        ("Nya lokaler", "paragraph", "§ 90\tJulbordet\nDet blir sill."),
        ("Personalfråga", "paragraph", "Paragrafen är struken i Word."),
        ("Webbplatsen", "background", "Fotona saknar text."),
        ("", "paragraph", "Paragrafnummer är ändrade i Word. Klubba numrerar själv."),
    ]


def test_a_list_of_the_paragraphs_is_not_taken_for_them(db_session, meeting, office):
    for number in range(25):
        paragraph_edits.add_paragraph(db_session, actor=None, meeting=meeting, heading=f"Fråga {number % 20}")
    file = fetch(office)
    assert file.document.element.xml.count("Webbplatsen") == 2

    upload(office, file.delete("Fråga 12").replace("Fråga 3", "Fråga tre").replace("Webbplatsen", "Hemsidan").save())

    assert summarise(db_session, meeting) == [
        ("Webbplatsen", "heading", "Hemsidan"),
        ("Fråga 12", "paragraph", "Paragrafen är struken i Word."),
        ("Fråga 3", "heading", "Fråga tre"),
    ]


def test_computed_text_leads_to_its_field_and_is_never_applied(db_session, meeting, office):
    premises = get_paragraph(db_session, "Nya lokaler")
    ruling = MatterRuling(Verdict.ADOPT, clauses=("anslå 90 000 kr till flytten",))
    store_decision(
        db_session,
        premises,
        replace(cycle.load_minutes_facts(db_session, meeting).by_id(premises.id).draft, ruling=ruling),
    )
    file = fetch(office).replace("till flytten", "till möbler").replace("säga upp", "avslå")
    file.replace("justera protokollet", "skriva under").replace("avslutar sammanträdet", "avbryter sammanträdet")
    before = minutes_lock.compute_fingerprint(db_session, cycle.load_minutes_facts(db_session, meeting))

    upload(office, file.save())
    apply_all(office, db_session, meeting)

    comments = list_comments(db_session, meeting)
    assert sorted(row.edit.target.value for row in comments if row.open) == ["attendance", *["paragraph"] * 3]
    assert minutes_lock.compute_fingerprint(db_session, cycle.load_minutes_facts(db_session, meeting)) == before
    [comment] = [row for row in comments if "möbler" in row.edit.new_text]
    assert f"oppen={premises.position}" in office.get(f"{REVIEW}/kommentar/{comment.id}/falt").location


def test_a_secret_paragraph_s_text_is_not_carried_into_another(db_session, meeting, office):
    get_paragraph(db_session, "Personalfråga").behind_closed_doors = True
    file = fetch(office).add("En anställd är sjukskriven.", after="Sidorna är gamla")

    upload(office, file.comment("Flyttat hit", at="sjukskriven", author="").save())
    apply_all(office, db_session, meeting)

    comments = list_comments(db_session, meeting)
    assert [(row.edit.old_text, row.edit.new_text) for row in comments] == [("", "")] * 2
    assert "sjukskriven" not in get_paragraph(db_session, "Webbplatsen").background


def test_a_signer_returns_locked_minutes_which_are_unlocked_before_the_change(
    db_session, world, meeting, office, as_user
):
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    [attester] = [user for user in cycle.signers(world) if user not in {world.chair, world.director}]
    content = fetch(as_user(attester)).replace("gamla", "föråldrade").save()
    outsider = next(user for user in world.board_users if user not in cycle.signers(world))

    assert upload(as_user(outsider), content).status_code == 404
    upload(as_user(attester), content)
    apply_all(office, db_session, meeting)

    [comment] = list_comments(db_session, meeting)
    assert (comment.signer_id, comment.open) == (attester.person_id, True)
    assert "Lås upp protokollet för att ändra" in office.get(REVIEW).words
    minutes_lock.unlock_minutes(db_session, actor=cycle.office(world), meeting=meeting, reason="Ordval")
    apply_all(office, db_session, meeting)
    upload(office, content)
    assert get_paragraph(db_session, "Webbplatsen").background.startswith("Sidorna är föråldrade.")
    assert len(list_comments(db_session, meeting)) == 1

    cycle.freeze_and_sign(db_session, world, meeting)
    assert "är justerat och kan inte ändras" in upload(office, content).words


def test_any_other_file_is_refused_and_an_unchanged_one_gives_nothing(db_session, world, meeting, office):
    other = cycle.create_closed_meeting(db_session, world, cycle.HELD.replace(month=12))
    content = fetch(office).save()
    emptied = fetch(office)
    emptied.document.element.body.clear_content()
    refused = {
        "annat.docx": (office.get(f"/sammantraden/{other.day}/protokoll.docx").data, "går inte att känna igen"),
        "tomt.docx": (emptied.save(), "går inte att känna igen"),
        "protokoll.pdf": (b"%PDF-1.4\n%%EOF", "Bara Word-filer"),
        "protokoll.doc": (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "Bara Word-filer"),
        "protokoll.docm": (content, "Bara Word-filer"),
        "avbruten.docx": (content[:-200], "avbruten.docx"),
    }

    for name, (file, message) in refused.items():
        response = upload(office, file, name)
        assert (response.status_code, message in response.words) == (422, True), name
    assert upload(office, content).status_code == 303
    assert list_comments(db_session, meeting) == []


def read_file(session, world, meeting, content):
    edits = read_edits(session, meeting=meeting, filename="protokoll.docx", content=content)
    return add_edits(session, actor=cycle.office(world), meeting=meeting, edits=edits)


def test_a_long_word_file_is_refused_before_it_is_parsed(office, meeting):
    stream = BytesIO(fetch(office).save())
    with ZipFile(stream, "a", ZIP_DEFLATED) as archive:
        archive.writestr("word/comments.xml", "<" * 4 * 1024**2)

    response = upload(office, stream.getvalue())

    assert (response.status_code, "mer än 4 MB" in response.words) == (422, True)


def test_a_word_file_whose_text_is_damaged_is_refused(db_session, world, meeting):
    stream = BytesIO()
    with ZipFile(BytesIO(read_delivered_template(PROTOKOLL))) as whole, ZipFile(stream, "w") as damaged:
        for name in whole.namelist():
            damaged.writestr(name, b"<w:docu" if name == "word/document.xml" else whole.read(name))

    with pytest.raises(DomainError, match=r"review\.other_file"):
        read_file(db_session, world, meeting, stream.getvalue())


def test_a_copy_of_an_erased_version_is_not_taken_for_the_next_one(db_session, world, clock):
    meeting, first = cycle.create_frozen_minutes(db_session, world)
    actor = cycle.office(world)
    old_copy = files.read_content(first.file_version)
    minutes_lock.unlock_minutes(db_session, actor=actor, meeting=meeting, reason="Ordval")
    get_paragraph(db_session, immediately.HEADING).background = "Insatserna går bra."
    clock.move(days=1)
    second = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    erasure = record_act(db_session, actor, "version 1", Ground(GroundKind.PLAN, "3.1"))
    files.blank_file(db_session, erasure, first.file_version)

    with pytest.raises(DomainError, match=r"review\.other_file"):
        read_file(db_session, world, meeting, old_copy)
    edited = WordFile(files.read_content(second.file_version)).replace("går bra", "går utmärkt")
    read_file(db_session, world, meeting, edited.save())

    assert summarise(db_session, meeting) == [(immediately.HEADING, "background", "Insatserna går utmärkt.")]


def test_rule_imm_a_change_in_an_attested_paragraph_cannot_be_applied(db_session, world, office):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)

    upload(office, fetch(office).replace("31 mars", "31 maj").save())

    (comment,) = list_comments(db_session, meeting)
    assert comment.text == "Ändring i Word av en paragraf som redan är justerad. Den kan inte föras in."
    assert not comment.is_applicable


def test_a_changed_att_sats_is_not_applied_once_its_matter_is_withdrawn(db_session, world, meeting, office):
    upload(office, fetch(office).replace("säga upp", "förlänga").save())
    (comment,) = list_comments(db_session, meeting)
    common = {"actor": cycle.office(world), "meeting": meeting}
    set_outcome(db_session, **common, paragraph_id=comment.paragraph_id, outcome=Outcome.WITHDRAWN)

    assert comment.is_applicable
    with pytest.raises(DomainError, match=r"review\.not_applicable"):
        apply_edit(db_session, **common, comment_id=comment.id)


def test_a_verdict_from_word_is_not_applied_once_its_paragraph_has_got_a_ruling(db_session, world, meeting, office):
    upload(office, fetch(office).replace("säga upp hyresavtalet", "avslå ansökan om hyresavtalet").save())
    (comment,) = list_comments(db_session, meeting)
    premises = get_paragraph(db_session, "Nya lokaler")
    draft = cycle.load_minutes_facts(db_session, meeting).by_id(premises.id).draft
    ruling = MatterRuling(Verdict.ADOPT, clauses=("anslå 90 000 kr till flytten",))
    store_decision(db_session, premises, replace(draft, ruling=ruling))

    assert comment.is_applicable
    with pytest.raises(DomainError, match=r"review\.not_applicable"):
        apply_edit(db_session, actor=cycle.office(world), meeting=meeting, comment_id=comment.id)
