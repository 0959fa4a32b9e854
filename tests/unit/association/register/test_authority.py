"""Who must sign for each authority, and how far a rättelse may go."""

from dataclasses import replace
from datetime import date
from types import SimpleNamespace

import pytest

from app.association.register.domain import authority
from app.association.register.domain.authority import CorrectorRole
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError

GRANT = MatterRuling(Verdict.ADOPT, {"ore_2017_0": 100, "ends_on": "2017-12-31", "conditions": "", "reasons": ""})
REJECTION = MatterRuling(Verdict.REJECT, {"reasons": "Ramen är slut."})


def find_refusal(check, ruling=GRANT, **situation):
    try:
        check(SimpleNamespace(**situation), ruling)
    except DomainError as error:
        return error.code
    return None


@pytest.mark.parametrize(
    "terms", [{"ore_2017_0": 99}, {"ends_on": "2018-12-31"}, {"conditions": "x"}, {"reasons": "x"}]
)
def test_every_term_needs_the_chair_and_a_justerare(terms):
    corrected = replace(GRANT, terms=GRANT.terms | terms)
    signers = [(1, CorrectorRole.DIRECTOR), (2, CorrectorRole.CHAIR), (3, CorrectorRole.ATTESTER)]

    refusals = [
        find_refusal(authority.SignedCorrection(signers[:count]).check_signers, corrected, in_effect=GRANT)
        for count in range(4)
    ]

    assert [code is not None for code in refusals] == [True, True, True, False]


def test_a_rattelse_may_restore_the_verdict_that_an_earlier_one_overturned():
    check, situation = authority.SignedCorrection().check_ruling, {"as_signed": REJECTION, "in_effect": GRANT}

    assert find_refusal(check, REJECTION, was_put=True, **situation) is None
    assert find_refusal(check, GRANT, was_put=False, **situation) == "authority.other_verdict"


@pytest.mark.parametrize(
    ("ground", "is_signed"),
    [
        (authority.Delegation(frozenset({Role.SUBSTITUTE})), True),
        (authority.Delegation(frozenset({Role.ADMINISTRATOR})), True),
        (authority.Delegation(frozenset({Role.AUDITOR})), False),
        (authority.UrgentDecision(frozenset({Role.REGULAR})), True),
        (authority.UrgentDecision(frozenset({Role.DIRECTOR})), False),
        (authority.PerCapsulam(5, 5, is_carried=True), True),
        (authority.PerCapsulam(5, 4, is_carried=True), False),
        (authority.PerCapsulam(5, 5, is_carried=False), False),
        (authority.PerCapsulam(0, 0, is_carried=True), False),
        (authority.Statement(1, 2), True),
        (authority.Statement(1, 1), False),
        (authority.SignedParagraph(), False),
    ],
)
def test_who_must_sign(ground, is_signed):
    assert (find_refusal(ground.check_signers, lacks_signatures=True) is None) == is_signed


def test_a_doubted_ruling_is_not_restated_while_another_paragraph_awaits_signatures():
    check = authority.Statement().check_ruling
    doubted = {"takes_statement": False, "is_within_paragraph": lambda ruling: ruling == GRANT}

    assert find_refusal(check, has_locked_ruling=False, **doubted) is None
    assert find_refusal(check, has_locked_ruling=True, **doubted) == "decision.awaits_signatures"


@pytest.mark.parametrize("ground", [authority.SignedParagraph(), authority.Statement(), authority.SignedCorrection()])
def test_a_paragraph_that_a_later_ruling_has_replaced_rules_no_more(ground):
    replaced = SimpleNamespace(is_open_to_body=True, has_later_ruling=True, in_effect=None)

    with pytest.raises(DomainError, match=r"matter\.later_ruling"):
        ground.check_open(replaced)


@pytest.mark.parametrize(
    "ground", [authority.Delegation(frozenset()), authority.UrgentDecision(frozenset()), authority.PerCapsulam()]
)
def test_between_meetings_only_a_prepared_matter_is_decided_and_none_is_postponed(ground):
    unprepared = SimpleNamespace(needs_meeting=False, is_undecided=True, is_before_meeting=False, is_prepared=False)
    postponements = [MatterRuling(verdict, {}) for verdict in Verdict if verdict.postpones]

    with pytest.raises(DomainError, match=r"authority\.not_ready"):
        ground.check_open(unprepared)
    assert [find_refusal(ground.check_ruling, ruling) for ruling in (GRANT, REJECTION)] == [None, None]
    assert {find_refusal(ground.check_ruling, ruling) for ruling in (None, *postponements)} == {
        "authority.only_settles"
    }


def test_no_paragraph_rules_on_a_matter_that_is_not_open_to_its_body():
    with pytest.raises(DomainError, match=r"matter\.not_open"):
        authority.Statement().check_open(SimpleNamespace(is_open_to_body=False))


@pytest.mark.parametrize("stated", [None, REJECTION])
def test_a_doubted_ruling_is_restated_only_within_its_paragraph(stated):
    doubted = {"takes_statement": False, "is_within_paragraph": lambda ruling: ruling == GRANT}

    assert find_refusal(authority.Statement().check_ruling, stated, **doubted) == "authority.beyond_paragraph"


DELEGATED = authority.DelegateRuling(1, "1/2017", decided_by_id=7, decided_on=date(2017, 2, 10), ruling=GRANT)
OWN_CORRECTION = authority.DelegateCorrection(
    authority.Delegation(frozenset({Role.DIRECTOR})), decided_by_id=7, origin=authority.Origin.DELEGATED
)


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"delegate_ruling": None}, "authority.not_pending"),
        ({"is_before_meeting": True}, "matter.meeting_begun"),
        ({"day": date(2017, 2, 9)}, "authority.before_corrected"),
    ],
)
def test_a_delegate_corrects_only_an_earlier_ruling_that_no_meeting_has_taken_up(change, code):
    situation = {"delegate_ruling": DELEGATED, "is_before_meeting": False, "day": DELEGATED.decided_on}
    OWN_CORRECTION.check_open(SimpleNamespace(**situation))

    with pytest.raises(DomainError, match=code):
        OWN_CORRECTION.check_open(SimpleNamespace(**situation | change))


def test_a_delegate_corrects_the_terms_but_not_the_verdict():
    rulings = (replace(GRANT, terms=GRANT.terms | {"ore_2017_0": 99}), REJECTION, None)

    refusals = [find_refusal(OWN_CORRECTION.check_ruling, ruling, delegate_ruling=DELEGATED) for ruling in rulings]

    assert refusals == [None, "authority.other_verdict", "authority.other_verdict"]


@pytest.mark.parametrize("signed", Verdict)
def test_a_signed_ruling_that_never_took_effect_binds_the_statement(signed):
    situation = {
        "takes_statement": True,
        "signed_with": MatterRuling(signed, version="first"),
        "is_within_paragraph": lambda ruling: ruling.verdict is signed,
    }
    check = authority.Statement().check_ruling

    def list_accepted(version):
        return {v for v in Verdict if not find_refusal(check, MatterRuling(v, version=version), **situation)}

    assert list_accepted("first") == {signed}
    assert list_accepted("second") == {signed} & {Verdict.TABLE, Verdict.REFER_BACK}
    assert find_refusal(check, None, **situation) is None


def test_a_decided_matter_is_not_decided_again_per_capsulam():
    with pytest.raises(DomainError, match=r"authority\.not_pending"):
        authority.PerCapsulam().check_open(SimpleNamespace(needs_meeting=False, is_undecided=False))
