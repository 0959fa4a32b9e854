"""Whatever happens to a grant across New Year, every page shows what the model says is owed."""

import os
import re
import secrets
from collections import Counter
from random import Random

import pytest

from app.finance.ledger.queries import read_ledger
from app.funding.ledger.domain.entries import Measure
from app.funding.payments import queries
from app.funding.payments.domain.account import Key, LineAccount
from tests.factories.economy import KR
from tests.integration.funding.payments.machine.model import LINES, YEARS, sum_years
from tests.integration.funding.payments.machine.office import WEIGHTS, Office
from tests.integration.funding.payments.machine.team import Team
from tests.support.page_lint import text_of

pytestmark = pytest.mark.sqlite_only

RUNS = os.environ.get("MACHINE_RUNS")
FIRST_SEED = int(os.environ.get("MACHINE_SEED") or (secrets.randbelow(10**6) if RUNS else 1))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(RUNS or 2))
STEPS = int(os.environ.get("MACHINE_STEPS") or 25)
AMOUNT = r"(?<![\d-])(\d{1,3}(?:\s\d{3})*)"


def read_kronor(text):
    return int(re.sub(r"\D", "", text) or 0)


def read_signed(text):
    return -read_kronor(text) if "−" in text else read_kronor(text)


def find_kronor(page, pattern):
    assert page.status_code == 200, page.request.path
    return [read_kronor(amount) for amount in re.findall(pattern, page.words)]


def read_year_end(page):
    """Return the accrued cost less the unused money, the receivable, and the advances for later years."""
    table = page.tree.xpath("//table[contains(., 'Fordran enligt')]")
    if not table:
        return 0, 0, 0
    head, row, *_ = ([text_of(cell).replace("\u00ad", "") for cell in row] for row in table[0].iter("tr"))
    cells = dict(zip(head, row, strict=True))
    accrued = read_kronor(cells["Upplupen kostnad"]) - read_kronor(cells["Utbetalt men inte förbrukat"])
    return accrued, read_kronor(cells["Fordran enligt återkrav"]), read_signed(cells["Förskott för senare år"])


def read_forecast(office, year):
    return read_ledger(office.session, year).by_initiative(Measure.FORECAST, year).get(office.initiative.id, 0) // KR


def check_balance(office, page):
    model = office.model
    rows = page.tree.xpath("//table[contains(caption, 'Saldo per år')]/tbody/tr")
    shown = Counter({int(text_of(row[0])): read_signed(text_of(row[-1])) for row in rows})
    assert shown == Counter({year: model.compute_balance(year) for year in YEARS})
    granted = Counter({int(text_of(row[0])): read_kronor(text_of(row[1])) for row in rows})
    assert granted == Counter(sum_years({line: model.compute_granted(line) for line in LINES}))

    if model.is_final:  # the settlement works line by line, and must come to the same
        lines = queries.get_account(office.session, office.initiative).lines
        assert sum(line.owed - line.left for line in lines) == shown.total() * KR

    paid_to = Counter()
    for request in queries.list_requests(office.session, office.initiative):
        paid_to[request.payee, request.giro.split()[1]] += request.ore // KR
    assert paid_to == office.paid_to


def check_pages(office, director, owner):
    model, home = office.model, f"/insatser/{office.initiative.id}"
    paths = (home, f"{home}/pengar", "/utbetalningar", "/aret/2017/revision")
    pages = {path: director.get(path) for path in paths}
    unclaimed = {path: sum(find_kronor(page, AMOUNT + r"\skr är varken återkrävt")) for path, page in pages.items()}
    assert unclaimed == dict.fromkeys(paths, model.unclaimed)

    check_balance(office, pages[f"{home}/pengar"])

    tasks = director.get("/oversikt")
    if model.is_final and not model.is_settled:
        assert "Slutreglera Vägen vidare" in tasks.words
    else:
        assert sum(find_kronor(tasks, rf"Återkräv (?:eller räkna av )?{AMOUNT}\skr")) == model.unclaimed
    assert not (model.owed and "allt är redovisat och betalt" in tasks.words)

    waived = model.waived_in_effect.total()
    for page in (pages[f"{home}/pengar"], owner.get(f"{home}/pengar")):
        assert find_kronor(page, AMOUNT + r"\skr har betalats ut\.") == [sum(map(model.sum_paid, YEARS))]
        assert sum(find_kronor(page, AMOUNT + r"\skr ska betalas tillbaka senast")) == model.claimed
        assert sum(find_kronor(page, AMOUNT + r"\skr som har betalats ut för mycket är efterskänkt")) == waived

    if not model.is_settled:
        inputs = owner.get(f"{home}/rekvirera").tree
        offered = {line: "".join(inputs.xpath("//input[@name=$name]/@value", name=Key(*line).field)) for line in LINES}
        assert {line: text for line, text in offered.items() if read_kronor(text) > model.compute_left(line)} == {}

    for year in YEARS:
        if model.covers(year):
            assert (year, read_forecast(office, year)) == (year, model.sum_cost(year))
        if year <= office.today.year:
            accrued, *rest = model.compute_year_end(year)
            assert (year, *read_year_end(director.get(f"/aret/{year}/upplupet"))) == (year, accrued or 0, *rest)


def play(office, new_client, sign_in, script):
    director, owner = new_client(), new_client()
    weights = [weight * office.random.choice((0.4, 1, 1, 3)) for weight in WEIGHTS.values()]
    for _ in range(STEPS * 500):  # after the settlement, as few as one draw in seventy finds something to do
        (name,) = office.random.choices(list(WEIGHTS), weights)
        script.append(name)
        outcome = getattr(office, name)()
        if outcome is None:
            script.pop()
            continue
        script[-1] = f"{office.today} {name} {outcome}"
        office.session.commit()
        sign_in(director, office.world.director)
        sign_in(owner, office.owner_login)
        check_pages(office, director, owner)
        if len(script) == STEPS:
            return


@pytest.mark.thorough(reason="a random search, which every release repeats")
@pytest.mark.parametrize("seed", SEEDS)
def test_every_page_shows_what_is_owed(db_session, clock, new_client, sign_in, seed, record_property):
    office, script = Office(db_session, clock, Random(seed), new_client, sign_in), []
    if seed % 2 == 0:
        office.start_with_waived_cut()
    elif seed % 4 == 1:
        office.start_with_extension()

    try:
        play(office, new_client, sign_in, script)
    except Exception as error:
        error.add_note("\n".join(script))
        raise
    finally:
        record_property("steps", [step.split()[:2][-1] for step in script])

    assert len(script) == STEPS


def check_team(team, director):
    model, home = team.model, f"/insatser/{team.initiative.id}"
    page = director.get(f"{home}/pengar")
    rows = page.tree.xpath("//table[contains(caption, 'Saldo per år')]/tbody/tr")
    balances = {int(text_of(row[0])): read_signed(text_of(row[-1])) for row in rows}
    assert balances == {year: model.paid[year] - model.compute_cost(year) for year in YEARS}
    assert {int(text_of(row[0])): read_kronor(text_of(row[1])) for row in rows} == model.granted
    assert find_kronor(page, AMOUNT + r"\skr finns kvar") == [sum(model.left.values())]

    tasks = find_kronor(director.get("/oversikt/att-gora"), rf"Återkräv (?:eller räkna av )?{AMOUNT}\skr")
    assert sum(tasks) == model.owed.total()

    if not team.period or not team.period.is_late(team.today):
        form = director.get(f"{home}/rekvirera").tree
        proposed = sum(map(read_kronor, form.xpath("//input[starts-with(@name, 'line-')]/@value")))
        unpaid = sum(kronor for year, kronor in model.left.items() if year in model.closed)
        assert proposed == max(unpaid - model.owed.total(), 0)

    for year in YEARS:
        assert (year, read_forecast(team, year)) == (year, model.compute_forecast(year))


@pytest.mark.thorough(reason="a random search, which every release repeats")
@pytest.mark.parametrize("seed", SEEDS)
def test_a_standing_team_closes_each_year_and_has_a_forecast(db_session, clock, client, sign_in, seed):
    team, script = Team(db_session, clock, Random(seed)), []

    try:
        while len(script) < STEPS:
            action = team.random.choice(team.actions)
            if (outcome := action()) is not None:
                script.append(f"{team.today} {action.__name__} {outcome}")
                db_session.commit()
                sign_in(client, team.world.director)
                check_team(team, client)
    except Exception as error:
        error.add_note("\n".join(script))
        raise

    assert len(script) == STEPS


def test_a_debt_that_klubba_forgets_is_noticed(db_session, clock, new_client, sign_in, monkeypatch):
    office = Office(db_session, clock, Random(1), new_client, sign_in)
    monkeypatch.setattr(LineAccount, "owed", 0)
    while office.pay():
        pass
    while office.report():
        pass
    db_session.commit()
    director, owner = new_client(), new_client()
    sign_in(director, office.world.director)
    sign_in(owner, office.owner_login)

    with pytest.raises(AssertionError, match="/utbetalningar"):
        check_pages(office, director, owner)
