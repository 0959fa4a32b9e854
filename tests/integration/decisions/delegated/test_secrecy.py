"""A decision outside meetings shows its mark, and takes part in the comparison of confidential text (rule O3)."""

from datetime import date
from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases, marks
from app.decisions.delegated import queries
from app.documents.secret_text.queries import load_check
from app.kernel.mail.outbox import queue_mail
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.items.waiting_matters import take_up_matter
from app.records.exposure.queries import list_exposures
from app.records.exposure.services.disclosure_check import run_check
from tests.factories import meetings
from tests.integration.decisions.delegated.test_delegation_pages import FORM, PATH

SECRET = "Tyra Holmkvist är sjukskriven för utmattning"
MARK = Confidentiality("39 kap. 2 § OSL", "Förbundet", date(2017, 2, 1))


@pytest.fixture
def marked_case(db_session, director):
    case = cases.open_case(db_session, actor=director, heading=SECRET)
    marks.mark_case(db_session, actor=director, case_id=case.id, mark=MARK)
    return case


@pytest.mark.both_databases
@pytest.mark.parametrize("is_marked", [True, False])
def test_the_page_the_hit_and_the_word_file_show_the_mark(decide, marked_case, world, as_user, is_marked):
    decision = decide(case_id=marked_case.id if is_marked else None)
    member, url = as_user(world.board_users[0]), f"{PATH}/{decision.id}"

    lines = [line.text for line in docx.Document(BytesIO(member.get(f"{url}/beslut.docx").data)).paragraphs]

    assert [line for line in lines if line.startswith("Sekretess")] == [f"Sekretess\t{MARK.provision}"] * is_marked
    assert (MARK.provision in member.get(url).words) is is_marked
    assert (
        member.get("/sok?q=lokalen").tree.xpath("//*[@class='search-passage']/strong/text()")
        == ["Sekretess."] * is_marked
    )


@pytest.mark.parametrize("field", ["heading", "background", "clauses-0"])
def test_confidential_words_are_asked_about_outside_their_case(office, db_session, world, marked_case, field):
    form = FORM | {"decided_by_id": str(world.director.person_id), field: SECRET}
    assert office.post(f"{PATH}/nytt", data=form | {"case_id": marked_case.id}).status_code == 303
    form["decided_on"] = "2017-02-04"

    (key,) = office.post(f"{PATH}/nytt", data=form).tree.xpath("//input[@name='reviewed_text']/@value")

    assert len(queries.list_unreported(db_session)) == 1
    assert office.post(f"{PATH}/nytt", data=form | {"reviewed_text": key}).status_code == 303


@pytest.mark.both_databases
def test_only_the_marked_decisions_words_count_on_a_shared_item(db_session, world, director, decide):
    other = "Inköp av ergonomiska kontorsstolar till receptionen"
    marked, _ = decide(heading=SECRET), decide(heading=other)
    meeting = meetings.create_meeting(db_session, world)
    for matter_id in db_session.scalars(select(WaitingMatter.id)).all():
        item = take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter_id)
    about = {"subject_type": "office_message", "subject_id": 1}
    mail = queue_mail(db_session, recipient="siv@example.se", heading="Hej", body=other, **about)
    mail.sent_at = mail.created_at

    marks.mark_case(db_session, actor=director, case_id=marked.case_id, mark=MARK)
    db_session.commit()
    run_check()

    assert list_exposures(db_session) == []
    assert {match.text for match in load_check(db_session).list_matches(f"{SECRET}. {other}.")} == {SECRET}
    item.secrecy = MARK.provision
    db_session.commit()
    run_check()
    assert len(list_exposures(db_session)) == 1
