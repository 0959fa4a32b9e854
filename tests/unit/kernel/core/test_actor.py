"""Permissions read like a policy: an OR of ANDs."""

import pytest

from app.kernel.core import actor as roles
from app.kernel.core.actor import Actor, Role, allow_anyone, has_role, is_signed_in, permission
from app.kernel.core.hooks import Hook, QuestionHook


def person(*held_roles: Role) -> Actor:
    return Actor(1, 1, "Åsa Öberg", frozenset((role, 1) for role in held_roles))


def is_large(_actor, obj):
    return obj == "large"


def test_every_predicate_of_one_grant_must_hold():
    needed = permission("x", (has_role(Role.CHAIR), is_large), has_role(Role.DIRECTOR))

    assert needed.allows(person(Role.DIRECTOR))
    assert needed.allows(person(Role.CHAIR), "large")
    assert not needed.allows(person(Role.CHAIR), "small")
    assert not needed.allows(person(Role.AUDITOR), "large")
    assert not needed.allows(None, "large")


def test_a_permission_without_grants_is_for_nobody():
    assert not permission("nobody").allows(person(*Role))


def test_signed_in_is_not_anyone():
    assert permission("x", allow_anyone).allows(None)
    assert permission("x", is_signed_in).allows(person())
    assert not permission("x", is_signed_in).allows(None)


@pytest.mark.parametrize(
    ("predicate", "expected_roles"),
    [
        (roles.is_office, {Role.DIRECTOR, Role.ADMINISTRATOR}),
        (roles.is_board, {Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE}),
        (roles.is_auditor, {Role.AUDITOR}),
        (roles.is_preparatory_member, {Role.MEMBER}),
    ],
)
def test_each_group_holds_its_roles_and_no_others(predicate, expected_roles):
    assert {role for role in Role if predicate(person(role), None)} == expected_roles


def test_an_actor_may_what_the_permission_allows():
    assert person(Role.CHAIR).may(permission("x", has_role(Role.CHAIR)))
    assert not person(Role.REGULAR).may(permission("x", has_role(Role.CHAIR)))


def test_a_hook_calls_every_subscriber_once_in_order():
    hook: Hook[[int], int] = Hook()

    @hook.subscribe
    def double(number: int) -> int:
        return number * 2

    hook.subscribe(double)
    hook.subscribe(abs)

    assert hook(-3) == [-6, 3]


def test_a_question_returns_the_answer_of_its_one_provider():
    question: QuestionHook[[int], int] = QuestionHook()
    question.provide(abs)
    question.provide(abs)

    with pytest.raises(RuntimeError, match="already answers"):
        question.provide(int)

    assert question(-3) == 3


def test_a_question_without_a_provider_is_an_error():
    with pytest.raises(RuntimeError, match="no provider"):
        QuestionHook()()
