"""A registered e-mail is answered in its thread, and a message can carry files."""

from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.register.services.marks import mark_case
from app.documents.screening.models import FindingApproval
from app.documents.screening.queries import list_file_findings, list_unapproved_findings
from app.funding.applications.domain.states import OpinionState
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import secrecy
from app.kernel.mail.outbox import has_become_secret
from app.records.erasure.queries.copies import list_release_approvals
from app.site.messages.services.answers import load_for_answer
from tests.factories import saved_mail
from tests.integration.association.outgoing.test_own_lines import MARK, NUMBER
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, get_latest_round
from tests.integration.kernel.mail.test_smtp import deliver_all
from tests.integration.site.messages.test_messages import get_last_record
from tests.support import smtp
from tests.support.effects import refused
from tests.support.emails import build_eml
from tests.support.post import build_bounce, with_headers

LONG_ID = f"<{'AM0PR07MB' * 9}@eurprd07.prod.outlook.example>"
LETTER = with_headers(
    build_eml("Vad gäller?\n" * 200), Message_ID=LONG_ID, References="<1@a.example>", Cc="bo@x.example"
)


@pytest.fixture
def record(db_session, director):
    return saved_mail.register(db_session, director, LETTER)


def get_url(record):
    return f"/meddelande/svar/{record.case_id}/{record.serial}/{record.files[0].file_version_id}"


def answer(office, record, page=None, upload=None, **values):
    file = {"file": (BytesIO(upload), "Beslut.txt")} if upload else {}
    form = (page or office.get(get_url(record))).form()
    return office.post(get_url(record), data=form | {"text": "Så här är det."} | file | values)


@pytest.mark.both_databases
def test_the_answer_arrives_in_the_thread_with_its_files_unchanged(app, record, office, db_session, tmp_path):
    for _ in range(2):
        answer(office, record, upload=b"Bifall", case_files=record.files[0].file_version_id)
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        deliver_all(smtp.build_smtp_settings(app, box))

    (mail,) = box.received
    raw = dict(mail.raw_items())
    assert (mail["To"], mail["Subject"], mail["Auto-Submitted"]) == (
        "asa@kommun.example",
        "Sv: Yttrande över förslaget",
        None,
    )
    assert (raw["In-Reply-To"], raw["References"].split()) == (LONG_ID, ["<1@a.example>", LONG_ID])
    assert [part.get_payload(decode=True) for part in mail.iter_attachments()] == [LETTER, b"Bifall"]
    sent = get_last_record(db_session)
    assert (sent.case_id, sent.serial, sent.direction, sent.counterpart, len(sent.files)) == (
        record.case_id,
        2,
        "out",
        "Åsa Öberg",
        3,
    )


def test_who_is_answered(world, office, director, db_session):
    own = world.director.person.email
    letters = {
        "svar@kommun.example": with_headers(build_eml(), Reply_To="svar@kommun.example"),
        "asa@kommun.example": build_eml(sender=own, to=own, forwarded=LETTER),
        "siv@x.example": build_eml(sender=own, to="siv@x.example"),
    }

    for address, content in letters.items():
        page = office.get(get_url(saved_mail.register(db_session, director, content)))
        assert page.tree.xpath("//input[starts-with(@name, 'to_')][@checked]/@value") == [address]


def test_a_forgotten_file_can_follow_with_the_same_words(record, office, outbox):
    answer(office, record)
    answer(office, record, upload=b"Bifall")

    assert [len(mail.attachments) for mail in outbox()] == [0, 1]


def test_a_mark_stops_the_answer_and_reaches_one_that_is_written(record, office, director, db_session, outbox):
    page = office.get(get_url(record))
    answer(office, record, page)

    mark_case(db_session, actor=director, case_id=record.case_id, serial=1, mark=MARK)

    assert answer(office, record, page, text="Och en sak till.").status_code == 422
    assert [has_become_secret(db_session, mail) for mail in outbox()] == [True]
    assert secrecy.find_provision(db_session, get_last_record(db_session)) == MARK.provision


def test_no_secret_foreign_or_too_large_file_leaves(record, office, director, db_session, outbox):
    secret = saved_mail.register(db_session, director, build_eml(files={"a.txt": b"Intyg"}), record.case_id)
    foreign = saved_mail.register(db_session, director, build_eml("Annat"))
    mark_case(db_session, actor=director, case_id=record.case_id, serial=secret.serial, mark=MARK)
    attempts = [
        {"case_files": secret.files[1].file_version_id},
        {"case_files": foreign.files[0].file_version_id},
        {"upload": b"Intyg", "release_reason": "Hon vill ha det."},
        *({"file": [(BytesIO(b"x"), f"{n}.txt") for n in range(21)]}, {"to_0": "annan@x.example"}),
    ]

    assert [answer(office, record, **values).status_code for values in attempts] == [422] * 5
    assert outbox() == []


def test_a_finding_needs_a_reason_that_holds_only_for_what_was_shown(record, office, db_session, outbox):
    content = NUMBER.encode()
    reason = {"release_reason": "Hennes eget nummer."}
    page = answer(office, record, upload=content, **reason)
    without_file = answer(office, record, page, **reason)
    other_file = answer(office, record, page, upload=b"Om " + content, **reason)
    assert ([each.status_code for each in (page, without_file, other_file)], outbox()) == ([422] * 3, [])

    answer(office, record, without_file, upload=content)

    ((attachment,),) = (mail.attachments for mail in outbox())
    assert len(list_unapproved_findings(db_session, list_file_findings(db_session, {attachment["sha256"]: "Fil"}))) == 1
    approval = db_session.scalars(select(FindingApproval)).one()
    assert list_release_approvals(db_session, record_id=get_last_record(db_session).id) == [approval]


def test_a_mark_on_the_answer_stops_it_and_follows_its_bounce(record, office, director, db_session, outbox):
    answer(office, record)
    (mail,) = outbox()

    mark_case(db_session, actor=director, case_id=record.case_id, serial=2, mark=MARK)
    bounce = saved_mail.register(db_session, director, build_bounce(mail.message_id, mail.recipient), record.case_id)

    assert has_become_secret(db_session, mail)
    assert bounce.confidentiality_provision == MARK.provision


def test_nobody_is_ticked_in_an_unclear_forward_and_an_address_can_be_typed(
    world, office, director, db_session, outbox
):
    own = world.director.person.email
    record = saved_mail.register(
        db_session, director, build_eml(sender=own, to=f"{own}, siv@x.example", forwarded=LETTER)
    )
    boxes = office.get(get_url(record)).tree.xpath("//input[starts-with(@name, 'to_')][not(@checked)]/@value")

    answer(office, record, other_address="Bo <BO@y.example>", text="Hej Bo!\n\nJa.")

    assert boxes == ["siv@x.example", "asa@kommun.example"]
    assert [(mail.recipient, mail.body.split()[:3]) for mail in outbox()] == [("bo@y.example", ["Hej", "Bo!", "Ja."])]


def test_an_answer_repeats_no_personal_number_and_offers_no_broken_address(director, db_session):
    record = saved_mail.register(
        db_session, director, with_headers(build_eml(subject=f"Om {NUMBER}"), Cc="bo@kontoret")
    )

    audience = load_for_answer(db_session, record.case_id, record.serial, record.files[0].file_version_id)

    assert audience.answered.subject == "Svar på ditt meddelande"
    offered = {person.key for group in audience.list_offered() for person in group.people}
    assert offered & {"asa@kommun.example", "bo@kontoret"} == {"asa@kommun.example"}


def test_an_attachment_that_is_no_email_cannot_be_answered(director, db_session):
    record = saved_mail.register(db_session, director, build_eml(files={"a.txt": b"Intyg"}))

    with pytest.raises(NotFound):
        load_for_answer(db_session, record.case_id, record.serial, record.files[1].file_version_id)


def test_rule_k12_the_address_of_a_recused_member_cannot_be_typed(world, director, db_session):
    application = create_application_in_preparation(db_session, world)
    opinion = get_latest_round(db_session, application).opinions[0]
    opinion.sent_at = clock.now()
    opinion.ground = "party"
    opinion.state = OpinionState.RECUSED
    record = saved_mail.register(db_session, director, LETTER, application.case_id)
    address = world.group_users[0].person.email

    with refused(db_session, "message.barred"):
        load_for_answer(db_session, record.case_id, record.serial, record.files[0].file_version_id, address)
