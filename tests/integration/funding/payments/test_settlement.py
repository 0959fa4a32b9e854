"""The owner and the auditor can follow a settlement's amounts."""

from datetime import date

from app.funding.payments.domain.account import Account, Key, LineAccount
from app.funding.payments.domain.debt import Debt, OpenClaim
from app.funding.payments.queries import get_account_version
from app.funding.payments.services import adjustments
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.queries.schedules import get_schedule
from tests.factories.changes import KR, Story, collapse_whitespace
from tests.factories.reports import send_report

FIRST, SECOND = Key("Medfinansiering", 2017), Key("Medfinansiering", 2018)


def test_a_set_off_between_years_is_listed_and_the_claim_is_explained(db_session, clock, new_client, sign_in, outbox):
    story = Story(db_session, clock, new_client, sign_in)
    initiative = story.initiative

    def adjust(service, **values):
        version = get_account_version(db_session, initiative)
        service(db_session, adjustments.Adjustment(story.actor, initiative, version, "Oanvänt."), **values)

    story.run("2021-02-01")
    adjust(
        adjustments.record_earlier_payment, amounts={FIRST: 150_000 * KR, SECOND: 128_000 * KR}, day=date(2018, 3, 1)
    )
    used = {FIRST: 117_000 * KR, SECOND: 162_000 * KR}
    for _ in get_schedule(db_session, initiative).periods[:-1]:
        send_report(db_session, story.actor, initiative, used, accept=True)
    send_report(db_session, story.actor, initiative, used, accept=True, statement={FIRST: Refusal(7_000 * KR, "Resa.")})
    words = collapse_whitespace(story.office.get(f"/insatser/{initiative.id}/pengar/slutreglera").words)
    assert "12 000 kr mer än beviljat. Ska förbundet stå för det behöver styrelsen besluta om flytt" in words

    adjust(
        adjustments.settle_initiative, claim=adjustments.Claim(18_000 * KR, date(2021, 3, 3), "Bankgiro", "670-6600")
    )

    assert (
        "Använt enligt slutrapporten: 279 000 kr\n"
        "Avgår, godtas inte: 7 000 kr\n"
        "Avgår, utöver budgeten för en kostnad: 12 000 kr\n"
        "Förbundet ersätter: 260 000 kr\n"
        "Utbetalt, efter återbetalningar: 278 000 kr\n"
        "Avgår, det som förbundet ersätter: 260 000 kr\n"
        "Att återbetala: 18 000 kr\n"
    ) in outbox()[-1].body.replace("\xa0", " ")
    row = "Kvittning vid slutreglering 0 kr varav −22 000 kr för 2017 varav 22 000 kr för 2018"
    for year, total in ((2017, "128 000"), (2018, "150 000")):
        words = collapse_whitespace(story.office.get(f"/aret/{year}/revision").words)
        assert f"Utbetalt för {year} {total} kr" in words
        assert row in words
    assert row in collapse_whitespace(story.office.get(f"/insatser/{initiative.id}/pengar").words)


def test_the_calculation_names_a_waiver_an_earlier_claim_and_what_the_office_adds():
    line = LineAccount(FIRST, agreed=100, paid=100, used=60, reported=60, waived=5)

    assert Debt(Account([line], {}), [OpenClaim(1, 10, {2017: 10})]).explain_claim(27)[2:] == [
        ("Utbetalt, efter återbetalningar", 100),
        ("Avgår, det som förbundet ersätter", 60),
        ("Avgår, efterskänkt", 5),
        ("Avgår, redan återkrävt", 10),
        ("Tillkommer enligt skälet ovan", 2),
        ("Att återbetala", 27),
    ]
