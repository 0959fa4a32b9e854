"""The brief to the board: its content, and when a new version is generated."""

from datetime import date
from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.association.organisation.models import Body, Seat
from app.association.register.domain.matters import MatterPaper
from app.documents import kinds
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState, DecisionKind, Stance
from app.funding.applications.models import Application, Preparation
from app.funding.preparation.documents import build_brief_context, build_official_letter, format_position_clause
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.services.board import agenda, briefs
from app.funding.rulings.documents import UNNAMED_SIGNATORY
from app.funding.rulings.domain.ruling import Stage
from app.funding.rulings.models import ApplicationDecision, FundFrame
from app.kernel.core.actor import Role
from app.kernel.core.clock import now as clock_now
from app.kernel.core.errors import DomainError
from tests.factories import board
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    director_actor,
    send_opinion_for_member,
)

pytestmark = pytest.mark.usefixtures("clock")
DAY = date(2017, 2, 10)


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


def read_docx_text(version):
    document = docx.Document(BytesIO(files.read_content(version)))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    return "\n".join([paragraph.text for paragraph in document.paragraphs] + cells)


def use_own_template(session, world, kind, without=None):
    """Upload the delivered template as the office's own, without the paragraphs that print a field."""
    document = docx.Document(files.TEMPLATES / kind.template)
    for paragraph in document.paragraphs:
        if without and without in paragraph.text.lower().replace("ö", "o"):
            document.element.body.remove(paragraph._p)
    document.save(stream := BytesIO())
    files.upload_template(session, actor=director_actor(world), kind=kind, file=("egen.docx", stream.getvalue()))


def test_brief_contains_opinions_and_is_regenerated_only_after_changes(db_session, world):
    application = create_application_in_preparation(db_session, world)
    send_opinion_for_member(db_session, world, application, 0, text="Behovet är känt.")
    first_version = briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)
    db_session.flush()
    again = briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)
    assert again is first_version
    text = read_docx_text(first_version).replace("\u00a0", " ")
    for words in ("150 000 kr", "Behovet är känt.", "1 av 5 har svarat", "Inte lämnat"):
        assert words in text

    send_opinion_for_member(db_session, world, application, 1, stance=Stance.REJECT)
    later = briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)
    db_session.flush()
    assert (later.document_id, later.number) == (first_version.document_id, 2)
    assert board_queries.find_stored_brief(db_session, application.case_id) is later


def test_brief_is_frozen_after_decision(db_session, world):
    application = create_application(db_session, state=ApplicationState.DECIDED)
    kwargs = {"actor": director_actor(world), "application_id": application.id}
    version = briefs.make_brief(db_session, **kwargs)
    application.organisation = "Sökandens nya namn"
    db_session.flush()

    assert briefs.make_brief(db_session, **kwargs) is version
    assert briefs.build_brief(db_session, application) == version.data


def test_the_summons_brief_is_made_anew_without_the_name_of_a_director_who_has_left(db_session, world):
    application = board.create_ready_application(db_session, world)
    board.propose(db_session, world, application)
    meeting = create_meeting(db_session, world)
    about = {"actor": director_actor(world), "application_id": application.id}
    signed = briefs.make_brief(db_session, **about)
    agenda.put_on_agenda(
        db_session, meeting_id=meeting.id, papers=[MatterPaper("Beredningsunderlag", signed.id)], **about
    )
    assert briefs.list_outdated_briefs(db_session, meeting) == []
    db_session.scalars(select(Seat).filter_by(role=Role.DIRECTOR)).one().valid_to = DAY
    db_session.commit()

    send_summons(db_session, world, meeting)

    assert signed.data["underskrift"]["namn"] == world.director.person.name
    assert briefs.find_sent_brief(db_session, application).data == signed.data | {"underskrift": UNNAMED_SIGNATORY}


def test_the_brief_of_what_was_never_prepared_says_so(db_session, world):
    application = create_application(db_session, state=ApplicationState.READY_FOR_BOARD)
    version = briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)
    assert "inte beretts i någon grupp" in read_docx_text(version)

    draft = create_application(db_session)
    with pytest.raises(DomainError, match=r"preparation\.no_case"):
        briefs.make_brief(db_session, actor=director_actor(world), application_id=draft.id)


def test_rule_frame_an_own_brief_shows_the_room_and_the_proposal(db_session, world):
    use_own_template(db_session, world, kinds.BEREDNINGSUNDERLAG)
    db_session.add(FundFrame(year=2017, ore=10_000_000, source="Budget 2017"))
    application = create_application_in_preparation(db_session, world)
    text = read_docx_text(
        briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)
    ).replace("\u00a0", " ")
    assert "Förslaget skrivs när" in text
    for words in ("2017\n100 000\n0\n100 000\n−50 000\n", "År 2017: 50 000 kr saknas", "År 2018: ingen ram"):
        assert words in text

    db_session.add(
        ApplicationDecision(
            application_id=application.id,
            round=1,
            stage=Stage.PROPOSAL,
            kind=DecisionKind.REJECT,
            reasons="Medlen räcker inte.",
            written_at=clock_now(),
            written_by="Kansliet",
        )
    )
    db_session.flush()
    text = read_docx_text(briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id))
    assert "avslå" in text
    assert "Förslaget skrivs när" not in text


def test_rule_frame_all_columns_of_the_brief_have_one_basis(db_session, world):
    """Other applications on the agenda are deducted both before and after this one."""
    use_own_template(db_session, world, kinds.BEREDNINGSUNDERLAG)
    db_session.add(FundFrame(year=2017, ore=500_000_000, source="Budget 2017"))
    other = board.create_ready_application(db_session, world)
    board.propose(db_session, world, other, DecisionKind.GRANT_IN_PART, amounts={(2017, 0): 700_00})
    meeting = board.place_on_agenda(db_session, world, other)
    application = board.create_ready_application(db_session, world)

    def money():
        row = briefs.build_brief(db_session, application)["ram"][0]
        return [row[name].replace("\u00a0", " ") for name in ("ram", "kvar", "efter")]

    expected = ["5 000 000 kr", "4 999 300 kr", "4 849 300 kr"]
    assert money() == expected
    board.propose(db_session, world, application)
    assert money() == expected
    board.place_on_agenda(db_session, world, application, meeting)
    assert money() == expected


@pytest.mark.parametrize(
    ("stance", "ore", "clause", "sentence"),
    [
        (None, None, "", "LSG har inte tagit ställning."),
        (Stance.GRANT, None, "bevilja ansökan", "LSG tillstyrker ansökan."),
        (Stance.REJECT, None, "avslå ansökan", "LSG avstyrker ansökan."),
        (Stance.REFER_BACK, None, "återremittera ansökan", "LSG föreslår att ansökan återremitteras."),
        (Stance.GRANT_IN_PART, 5_00, "med högst 5 kr", "LSG tillstyrker ansökan delvis"),
    ],
)
def test_group_position_is_worded_as_clause_and_sentence(stance, ore, clause, sentence):
    preparation = Preparation(application=Application(), body=Body(name="LSG"), position=stance, position_ore=ore)
    assert clause in format_position_clause(preparation, "Vägen vidare").replace("\u00a0", " ")
    assert sentence in preparation.sentence.replace("\u00a0", " ")


def test_a_brief_without_answers_leaves_out_what_is_not_known(db_session, world):
    application = create_application(
        db_session, state=ApplicationState.REGISTERED, answers={"initiative": {"name": "Tom"}}
    )
    context = build_brief_context(db_session, application, frame=(), clauses=())
    assert [fact["etikett"] for fact in context["uppgifter"]] == ["Gäller", "Sökt belopp"]
    assert (context["belopp"], context["ram"]) == ([], [])


def test_the_brief_begins_with_the_sentence_the_amount_and_the_proposal(db_session, world):
    answers = {
        "initiative": {"name": "Kort", "in_short": "Unga får stöd", "summary": "En lång sammanfattning."},
        "target_group": {"description": "Unga vuxna. " * 100},
    }
    application = create_application(db_session, state=ApplicationState.READY_FOR_BOARD, answers=answers)
    application.applied_ore = 150_000_00
    board.propose(db_session, world, application, DecisionKind.REJECT, reasons="Sök själva för:\n• hyra\n• resor")

    brief = briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id)

    lines = read_docx_text(brief).replace("\xa0", " ").splitlines()
    heading, sentence, amount, next_heading, _, clause, reasons, author, _, last = lines[2:12]
    assert (heading, sentence) == ("Ansökan i korthet", "Unga får stöd.")
    assert "ansöker om 150 000 kr" in amount
    assert (next_heading, author, last) == ("Förslag till beslut", "Maj Lindell", "Om ansökan")
    assert clause.startswith("avslå")
    assert reasons == "Skäl: Sök själva för: hyra och resor."
    assert [line for line in lines if "Sök själva" in line] == [reasons]
    letter = build_official_letter(db_session, application)
    assert (letter["forslag"][1:], letter["skal"]) == (["Skäl:\xa0Sök själva för: hyra och resor."], [])
    [target_group] = (line.removeprefix("Målgrupp").strip() for line in lines if line.startswith("Målgrupp"))
    assert target_group == "Unga vuxna. " * 23 + "… (Förkortat. Hela texten finns i ansökan.)"


@pytest.mark.parametrize(
    "initiative",
    [
        {"in_short": "Unga får stöd", "summary": "Unga får stöd."},
        {"in_short": "Unga får stöd", "summary": "Unga får stöd. Det pågår i två år."},
        {"summary": "Unga får stöd. " + "Det pågår länge. " * 40},
    ],
)
def test_the_brief_prints_the_summary_once_and_names_its_author(db_session, world, initiative):
    answers = {"initiative": {"name": "Kort", **initiative}}
    application = create_application(db_session, state=ApplicationState.READY_FOR_BOARD, answers=answers)

    text = read_docx_text(briefs.make_brief(db_session, actor=director_actor(world), application_id=application.id))

    assert text.count("Unga får stöd") == 1
    assert initiative["summary"].strip() in text
    assert world.director.person.name in text


def test_rule_frame_an_own_brief_has_no_table_without_a_frame(db_session, world):
    use_own_template(db_session, world, kinds.BEREDNINGSUNDERLAG)

    assert briefs.build_brief(db_session, create_application_in_preparation(db_session, world))["ram"] == []


def test_rule_frame_the_brief_of_a_decided_application_counts_its_grant_once(db_session):
    world = create_world(db_session)
    use_own_template(db_session, world, kinds.BEREDNINGSUNDERLAG)
    db_session.add(FundFrame(year=2017, ore=500_000_000, source="Budget 2017"))

    row = briefs.build_brief(db_session, board.create_decided_application(db_session, world))["ram"][0]

    assert [row[name].replace("\u00a0", " ") for name in ("kvar", "efter")] == ["5 000 000 kr", "4 850 000 kr"]
