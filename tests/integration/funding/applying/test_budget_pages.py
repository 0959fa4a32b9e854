"""The budget's page: periods, rows, sums on the server, and what it refuses."""

import re

import pytest

from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications import queries
from app.funding.applying.services import drafts
from app.kernel.core.actor import Actor, Role

BUDGET = VAGEN_VIDARE["budget"]


@pytest.fixture
def draft(db_session, client, sign_in):
    application = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    db_session.flush()
    return application


@pytest.fixture
def budget_url(draft):
    return f"/ansokningar/{draft.id}/del/budget"


@pytest.fixture
def post(client, budget_url):
    def send(**changes):
        form_values = {**client.get(budget_url).form(budget_url), **changes}
        return client.post(budget_url, data=form_values)

    return send


def find_saved_budget(session, draft):
    row = queries.find_section_row(session, draft.id, "budget")
    return row.content if row else None


def read_displayed_sum(response, name):
    outputs = [output for output in response.tree.iter("output") if output.get("data-sum") == name]
    return outputs[0].text.replace("\u00a0", " ")


def test_an_empty_budget_begins_with_the_years_of_the_initiative(client, db_session, draft, post):
    drafts.save_section(
        db_session,
        actor=_actor(db_session, draft),
        application_id=draft.id,
        key="initiative",
        version=0,
        content={"starts_on": "2017-04-03", "ends_on": "2019-03-31"},
    )

    answer = client.get(f"/ansokningar/{draft.id}/del/budget")

    assert [answer.value(f"periods-{n}") for n in range(3)] == ["2017", "2018", "2019"]
    assert [answer.value(f"applied-{n}-year") for n in range(3)] == ["2017", "2018", "2019"]


def _actor(session, draft):
    person = queries.list_collaborators(session, draft.id)[0].person
    return Actor(user_id=1, person_id=person.id, name=person.name)


def test_server_computes_sums_when_budget_is_saved(client, db_session, draft, budget_url, post):
    post(
        **{
            "periods-0": "2027",
            "costs-0-category": "staff",
            "costs-0-financier": "Förbundet",
            "costs-0-amounts-0": "1 250,50 kr",
            "applied-0-year": "2027",
            "applied-0-ore": "1 000",
            "financing-0-financier": "Norsjö kommun",
            "financing-0-form": "cash",
            "financing-0-ore": "200",
        }
    )
    response = client.get(budget_url)

    assert read_displayed_sum(response, "costs") == "1 250,50 kr"
    assert read_displayed_sum(response, "column-0") == "1 250,50 kr"
    assert read_displayed_sum(response, "row") == "1 250,50 kr"
    assert read_displayed_sum(response, "financing") == "1 200 kr"
    assert "Finansieringen är 50,50 kr mindre än kostnaderna." in response.words
    assert response.value("costs-0-financier") == "Förbundet"
    assert find_saved_budget(db_session, draft)["costs"][0]["financier"] == "association"
    assert draft.applied_ore == 100_000


def test_sums_are_shown_of_what_is_typed_though_it_cannot_be_saved_yet(post):
    answer = post(
        **{"periods-0": "2027", "costs-0-category": "staff", "costs-0-amounts-0": "500"},
        **{"applied-0-year": "nästa år", "applied-0-ore": "100,123"},
    )

    assert answer.status_code == 422
    assert read_displayed_sum(answer, "costs") == "500 kr"
    assert answer.value("applied-0-ore") == "100,123"
    assert "Söks av förbundet, rad 1: Skriv året med fyra siffror" in answer.words
    assert "Menas 100 123 kr?" in answer.words


@pytest.mark.parametrize(
    ("bad_values", "error"),
    [
        ({"costs-0-amounts-0": "-5"}, "Beloppet kan inte vara mindre än noll."),
        ({"costs-0-amounts-0": "tolv"}, "Skriv beloppet i kronor"),
        ({"costs-0-category": ""}, "Välj vad kostnaden gäller."),
        ({"periods-0": ""}, "Skriv vad perioden heter"),
        ({"costs-0-text": "För 811228-9874"}, "ser ut som ett personnummer"),
        ({"financing-0-ore": "5"}, "Skriv vem som betalar."),
    ],
)
def test_invalid_value_is_refused_at_its_cell(db_session, draft, post, bad_values, error):
    valid_values = {"periods-0": "2027", "costs-0-category": "staff", "costs-0-text": "Lön", "costs-0-amounts-0": "5"}
    response = post(**{**valid_values, **bad_values})

    assert response.status_code == 422
    assert response.words.count(error) == 2
    (name, value) = next(iter(bad_values.items()))
    assert response.value(name) == (value or None if "category" in name else value)
    assert find_saved_budget(db_session, draft) is None


def test_too_many_rows_are_refused_and_all_are_still_there(db_session, draft, post):
    rows = {f"costs-{n}-category": "staff" for n in range(41)}
    rows |= {f"costs-{n}-text": f"Kostnad {n + 1}" for n in range(41)}

    answer = post(**rows)

    assert answer.status_code == 422
    assert "Det finns 41 rader" in answer.words
    assert answer.value("costs-40-text") == "Kostnad 41"
    assert find_saved_budget(db_session, draft) is None


@pytest.fixture
def saved_budget(db_session, draft):
    drafts.save_section(
        db_session, actor=_actor(db_session, draft), application_id=draft.id, key="budget", version=0, content=BUDGET
    )


def test_a_period_is_added_as_a_column_of_every_row(saved_budget, post):
    answer = post(do="periods:add")

    assert answer.value("periods-2") == ""
    assert answer.value("costs-5-amounts-2") == ""
    assert answer.value("costs-5-amounts-1").replace("\u00a0", " ") == "2 665 724"


def test_period_is_removed_with_its_amounts(client, db_session, draft, saved_budget, budget_url, post):
    response = post(do="periods:remove:0")

    assert response.value("periods-0") == "Genomförande"
    assert response.value("periods-1") is None
    assert response.value("costs-0-amounts-0").replace("\u00a0", " ") == "6 684 580"

    client.post(budget_url, data={**response.form(budget_url), "do": "save"})
    content = find_saved_budget(db_session, draft)
    assert content["periods"] == ["Genomförande"]
    assert all(set(row["amounts"]) == {"Genomförande"} for row in content["costs"])


@pytest.mark.parametrize("act", ["periods:remove:9", "periods:remove:x"])
def test_removing_unknown_period_changes_nothing(db_session, draft, saved_budget, post, act):
    assert post(do=act).status_code == 303
    assert find_saved_budget(db_session, draft) == BUDGET


def test_rows_of_every_table_are_added_and_removed(saved_budget, post):
    assert post(do="costs:add").value("costs-6-text") == ""
    assert post(do="financing:add").value("financing-3-financier") == ""
    assert post(do="applied:remove:0").value("applied-0-year") == "2018"
    emptied = post(do="costs:remove:0")
    assert emptied.value("costs-0-text") == "Externa tjänster"
    assert read_displayed_sum(emptied, "costs") == "7 063 638 kr"


def test_a_budget_without_rows_still_has_its_periods(client, budget_url, post):
    answer = post(do="costs:remove:0")

    assert read_displayed_sum(answer, "column-0") == "0 kr"
    assert client.post(budget_url, data=answer.form(budget_url)).status_code == 303


def test_an_amount_without_a_column_gets_one(post):
    answer = post(**{"costs-0-amounts-1": "500"})

    assert answer.value("periods-1") == ""
    assert "Skriv vad perioden heter" in answer.words


def test_autosave_skips_whole_budget_while_a_row_is_invalid(client, db_session, draft, budget_url):
    form_values = client.get(budget_url).form(budget_url) | {
        "costs-0-text": "Lokal",  # of no kind
        "costs-0-amounts-0": "mycket",
        "financing-0-financier": "Region Norr",
        "financing-0-form": "cash",
        "financing-0-ore": "60 000",
    }

    response = client.post(budget_url, data=form_values, headers={"Accept": "application/json"})

    invalid_fields = [error["name"] for error in response.json["wrong"]]
    assert invalid_fields == ["costs-0-category", "costs-0-amounts-0", ""]
    assert find_saved_budget(db_session, draft)["financing"] == []
    assert find_saved_budget(db_session, draft)["costs"] == []


def cost_row(index, text, kronor):
    cells = {"category": "staff", "text": text, "financier": "", "amounts-0": kronor}
    return {f"costs-{index}-{name}": value for name, value in cells.items()}


def kronor_by_cost(session, draft):
    return {row["text"]: row["amounts"]["2027"] // 100 for row in find_saved_budget(session, draft)["costs"]}


@pytest.fixture
def older_page(client, budget_url, post):
    """A page with three costs, opened before a colleague raised the last one."""
    rows = cost_row(0, "Coach", "100") | cost_row(1, "Lokal", "20") | cost_row(2, "Resor", "5")
    post(**rows, **{"periods-0": "2027"})
    form = client.get(budget_url).form(budget_url)
    post(**cost_row(2, "Resor", "9"))
    return form


@pytest.mark.parametrize(
    ("change", "own_budget"),
    [
        (cost_row(0, "Coach", "90"), {"Coach": 90, "Lokal": 20, "Resor": 5}),
        (cost_row(3, "Tolk", "8"), {"Coach": 100, "Lokal": 20, "Resor": 5, "Tolk": 8}),
        (cost_row(1, "Resor", "5") | cost_row(2, "", "") | {"costs-2-category": ""}, {"Coach": 100, "Resor": 5}),
    ],
)
def test_the_second_writer_chooses_between_two_whole_budgets(
    client, db_session, draft, budget_url, older_page, change, own_budget
):
    other_budget = {"Coach": 100, "Lokal": 20, "Resor": 9}

    conflict = client.post(budget_url, data=older_page | change)

    displayed_budgets = [
        {text: int(kronor) for text, kronor in re.findall(r", (\w+), .*2027: (\d+)", side.text)}
        for side in conflict.tree.findall(".//div[@class='side-text']")
    ]
    assert displayed_budgets == [own_budget, other_budget]
    assert kronor_by_cost(db_session, draft) == other_budget
    client.post(budget_url, data=conflict.form())
    assert kronor_by_cost(db_session, draft) == own_budget


def test_autosave_of_a_wrong_row_does_not_count_the_others_budget_as_seen(client, budget_url, older_page):
    typed = older_page | cost_row(0, "Coach", "mycket")
    saved = client.post(budget_url, data=typed, headers={"Accept": "application/json"}).json

    typed |= cost_row(0, "Coach", "90") | saved["hidden"] | {"version": saved["version"]}

    assert client.post(budget_url, data=typed).status_code == 409
