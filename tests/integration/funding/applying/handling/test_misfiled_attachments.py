"""A misfiled attachment leaves an application: with its record's mark or move, or by the office's own press."""

from datetime import date

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.funding.applications import queries
from app.funding.applying.services import attachments, completions, misfiled_attachments
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.annexes.shared_annexes import list_withdrawn_file_ids
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from tests.factories import meetings, saved_mail
from tests.support.emails import build_eml

PROVISION = "21 kap. 1 § OSL"
MARK = Confidentiality(PROVISION, "Förbundet", date(2017, 2, 15))


@pytest.fixture
def application(make):
    return make()


@pytest.fixture
def owner(as_user, fatima):
    return as_user(fatima)


@pytest.fixture
def record(db_session, office_actor, application):
    message = build_eml(files={"Lägesbild.txt": b"Om Lingonmyr"})
    return saved_mail.register(db_session, office_actor, message, application.case_id)


def attach_from_post(session, actor, application, record):
    file = record.files[1].file_version
    attachments.on_attachment_sent(session, actor, f"application:{application.id}", record, file)


@pytest.fixture
def file_url(db_session, office_actor, application, record):
    attach_from_post(db_session, office_actor, application, record)
    (attachment,) = queries.list_attachments(db_session, application.id)
    return f"/ansokningar/{application.id}/bilagor/{attachment.id}"


@pytest.mark.parametrize("action", ["sekretess", "flytta"])
@pytest.mark.parametrize(
    ("left_out", "status"),
    [((), 404), (("withdraw",), 200), (("withdraw", "offered"), 404)],
    ids=["as offered", "unticked", "not yet offered"],
)
def test_a_mark_or_a_move_detaches_the_file_unless_the_office_keeps_it(
    db_session, office, owner, record, file_url, action, left_out, status
):
    other = register_cases.open_case(db_session, actor=None, heading="Uppföljning")
    path = f"/diarium/{record.case_id}/handling/{record.serial}/{action}"
    assert owner.get(file_url).data == b"Om Lingonmyr"
    page = office.get(path)
    assert "Bilagan ”Lägesbild” till ansökan Vägen vidare" in page.words
    assert "Den sökande och revisorerna kan fortfarande läsa den" in page.words
    data = {name: value for name, value in page.form().items() if name not in left_out}

    assert office.post(path, data=data | {"provision": PROVISION, "case_id": other.id}).status_code == 303

    assert owner.get(file_url).status_code == status


def test_a_mark_on_the_applications_own_case_leaves_its_files(office, owner, application, file_url):
    path = f"/diarium/{application.case_id}/sekretess"
    page = office.get(path)
    assert "Koppla bort ”Lägesbild” från ansökan" in page.words

    assert office.post(path, data=page.form() | {"provision": PROVISION}).status_code == 303

    assert owner.get(file_url).status_code == 200


def test_a_marked_case_takes_files_from_post_but_not_from_a_marked_record(
    db_session, office_actor, application, record
):
    register_marks.mark_case(db_session, actor=office_actor, case_id=record.case_id, mark=MARK)
    attach_from_post(db_session, office_actor, application, record)
    register_marks.mark_case(db_session, actor=office_actor, case_id=record.case_id, serial=record.serial, mark=MARK)

    with pytest.raises(DomainError, match=r"saved_mail\.marked"):
        attach_from_post(db_session, office_actor, application, record)
    assert len(queries.list_attachments(db_session, application.id)) == 1


def test_the_office_detaches_a_file_and_puts_it_back(db_session, office, owner, application, record, file_url):
    file_id = record.files[1].file_version_id
    assert owner.post(f"{file_url}/ta-bort").status_code == 404
    assert office.get(f"{file_url}/ta-bort").heading == "Koppla bort bilagan ”Lägesbild”"

    assert [office.post(f"{file_url}/ta-bort").status_code for _ in range(2)] == [303, 303]

    assert owner.get(file_url).status_code == 404
    assert "Lägesbild" not in owner.get(f"/ansokningar/{application.id}").words
    assert office.get(f"/diarium/{record.case_id}/handling/{record.serial}/fil/{file_id}").data == b"Om Lingonmyr"
    action = f"{file_url}/lagg-tillbaka"
    office.post(action, data=office.get(f"/ansokningar/{application.id}/koppla-bort-bilaga").form(action))
    assert owner.get(file_url).status_code == 200
    logged = {entry.sentence for entry in audit_log.list_entries(db_session, application)}
    assert {f"kopplade bort en bilaga (fil {file_id})", f"lade tillbaka en bilaga (fil {file_id})"} <= logged


def test_a_submitted_file_stays_detached_through_a_completion_and_the_submission_is_unchanged(
    db_session, office, office_actor, owner, application, ask, attach, change, answer
):
    points = [("files", "Bifoga intyget.")]
    ask(application, points=points)
    url = f"/ansokningar/{application.id}/bilagor/{attach(application, b'Intyg').id}"
    assert office.get(f"{url}/ta-bort").status_code == 404, "not sent yet, and so the applicant's own"
    change(application, men=39)
    answer(application)
    submission = queries.list_submissions(db_session, application.id)[0]
    before = (submission.sha256, submission.content, submission.file_version.sha256)

    office.post(f"{url}/ta-bort")

    db_session.expire_all()
    ask(application, points=points)
    assert (owner.get(url).status_code, office.get(url).status_code) == (404, 404)
    completions.withdraw_request(db_session, actor=office_actor, application_id=application.id, number=2)
    assert owner.get(url).status_code == 404
    assert (submission.sha256, submission.content, submission.file_version.sha256) == before


def test_putting_back_a_marked_file_says_what_it_does(db_session, office, office_actor, application, record, file_url):
    path = f"/ansokningar/{application.id}/koppla-bort-bilaga"
    office.post(f"{file_url}/ta-bort")
    register_marks.mark_case(db_session, actor=office_actor, case_id=record.case_id, mark=MARK)
    assert "Lägg tillbaka" in office.get(path).words, "the applicant reads a marked case's own files"

    register_marks.mark_case(db_session, actor=office_actor, case_id=record.case_id, serial=record.serial, mark=MARK)

    words = office.get(path).words
    assert (PROVISION in words, "Lämna ut till den sökande" in words, "Lägg tillbaka" in words) == (True, True, False)


def test_detaching_withdraws_the_ticked_annex_with_the_same_file(
    db_session, world, office, office_actor, record, file_url
):
    file_id = record.files[1].file_version_id
    meeting = meetings.create_meeting(db_session, world)
    item = agenda.add_item(db_session, actor=office_actor, meeting=meeting, heading="Läget", kind=ItemKind.INFORMATION)
    papers = [("Lägesbild", file_id, "")]
    annex_files.attach_stored_files(db_session, actor=office_actor, meeting=meeting, item_id=item.id, papers=papers)
    meetings.send_summons(db_session, world, meeting)
    assert "Återkalla bilaga 1, Lägesbild" in office.get(f"{file_url}/ta-bort").words

    office.post(f"{file_url}/ta-bort", data={"withdraw": f"annex:{meeting.id}:{file_id}"})

    assert list_withdrawn_file_ids(db_session, meeting.id) == {file_id}


def test_putting_a_file_back_does_not_undo_the_applicants_own_removal(
    db_session, office_actor, application, ask, attach, answer
):
    ask(application, points=[("files", "Bifoga intyget.")])
    attachment = attach(application, b"Intyg")
    answer(application)
    removed_at = ask(application, points=[("files", "Byt intyget.")]).sent_at
    attachment.removed_at = removed_at

    for detached in (True, False):
        misfiled_attachments.set_detached(
            db_session, office_actor, application_id=application.id, file_id=attachment.id, detached=detached
        )

    assert (attachment.detachment, attachment.removed_at) == (None, removed_at)
