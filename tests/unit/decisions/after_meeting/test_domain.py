"""Which rows a press carries out, and how a meeting's tasks become one."""

from datetime import date

import pytest

from app.decisions.after_meeting import domain
from app.decisions.after_meeting.domain import Row, Topic, build_task, describe_mail, plan_press
from app.kernel.core.todo import Task, sort_tasks
from app.kernel.mail.statuses import DeliveryStatus, MailState

DAY = date(2027, 2, 24)
ROWS = [
    Row("agreement", Topic.AGREEMENT, "", run=print, version=3, needs="letter"),
    Row("letter", Topic.LETTER, "", run=print, version=2),
    Row("notice", Topic.NOTICE, "", run=print, version=1),
    Row("sent", Topic.EXTRACT, "", is_done=True),
    Row("publication", Topic.PUBLICATION, ""),
]
READY = ["agreement:3", "letter:2", "notice:1"]


@pytest.mark.parametrize(
    ("choices", "to_run", "left"),
    [
        ([*READY, "gone:1", ""], ["notice", "letter", "agreement"], {}),
        (["agreement:3", "notice:1"], ["notice"], {"letter": domain.NOT_TICKED, "agreement": domain.NEEDS_EARLIER}),
        (
            ["agreement:3", "letter:9", "notice:1"],
            ["notice"],
            {"letter": domain.CHANGED, "agreement": domain.NEEDS_EARLIER},
        ),
        (
            [*READY, "sent:0", "publication:0"],
            ["notice", "letter", "agreement"],
            {"sent": domain.ALREADY_DONE, "publication": domain.NEEDS_CHOICE},
        ),
    ],
)
def test_a_press_does_only_what_is_ticked_ready_and_unchanged(choices, to_run, left):
    plan = plan_press(ROWS, choices)

    assert [row.key for row in plan.to_run] == to_run
    assert {row.key: reason for row, reason in plan.left} == left


def test_a_row_shows_the_email_that_fared_worst():
    sent, coming, refused = map(DeliveryStatus, (MailState.SENT, MailState.COMING, MailState.REFUSED))

    assert describe_mail([sent, sent]) == ("done", "Skickat", True)
    assert describe_mail([sent, coming]) == ("coming", "Skickas strax", True)
    assert describe_mail([coming, refused, sent]) == ("late", "Kom inte fram", False)


def test_the_tasks_of_one_meeting_become_one_with_the_first_deadline():
    tasks = [
        build_task("Publicera", "/a", DAY, Topic.PUBLICATION),
        build_task("Anslå", "/a", DAY, Topic.NOTICE, date(2027, 2, 26), "andra dagen"),
        build_task("Skicka ett", "/a", DAY, Topic.LETTER, date(2027, 2, 25), "snarast"),
        build_task("Skicka två", "/a", DAY, Topic.LETTER, date(2027, 2, 25), "snarast"),
        build_task("Publicera utskottets", "/b", DAY, Topic.PUBLICATION),
        Task("Annat", "/a"),
    ]

    assert [(task.text, task.due, task.rule) for task in sort_tasks(tasks)] == [
        (
            "Slutför sammanträdet den 24 februari 2027: beslutsmeddelanden, anslag, publicering",
            date(2027, 2, 25),
            "snarast",
        ),
        ("Annat", None, ""),
        ("Publicera utskottets", None, ""),
    ]
