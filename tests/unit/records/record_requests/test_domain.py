"""An answer must hand out what it says, and give a ground for what it withholds."""

import pytest

from app.kernel.core.errors import DomainError
from app.records.record_requests.domain import Answer, Delivery, Outcome, require_consistent_answer

LISTED = frozenset({1, 2})
LAW = "28 kap. 1 § OSL"


def find_error(outcome, ids=(), *, uploads=False, provision=LAW, email="a@b.example", listed=LISTED):
    answer = Answer(outcome, Delivery.EMAIL, email, frozenset(ids), provision)
    try:
        require_consistent_answer(answer, listed_ids=listed, has_uploads=uploads)
    except DomainError as error:
        return error.code.removeprefix("record_request.")
    return None


@pytest.mark.parametrize(
    ("outcome", "ids", "values", "error"),
    [
        (Outcome.GIVEN, LISTED, {"provision": ""}, None),
        (Outcome.GIVEN, {1}, {}, "not_all_given"),
        (Outcome.GIVEN, LISTED, {"email": ""}, "email_missing"),
        (Outcome.PARTLY_GIVEN, {1}, {}, None),
        (Outcome.PARTLY_GIVEN, (), {"uploads": True}, None),
        (Outcome.PARTLY_GIVEN, (), {}, "nothing_given"),
        (Outcome.PARTLY_GIVEN, {1}, {"provision": " "}, "provision_missing"),
        (Outcome.REFUSED, (), {}, None),
        (Outcome.REFUSED, {1}, {}, "given_on_refusal"),
        (Outcome.REFUSED, (), {"provision": ""}, "provision_missing"),
        (Outcome.NOT_HELD, (), {"uploads": True}, "given_on_refusal"),
        (Outcome.NOT_HELD, (), {"provision": "", "listed": frozenset()}, "provision_missing"),
        (Outcome.NOT_HELD, (), {"listed": frozenset()}, None),
        (Outcome.NOT_HELD, (), {}, "held"),
    ],
)
def test_an_answer_is_checked(outcome, ids, values, error):
    assert find_error(outcome, ids, **values) == error
