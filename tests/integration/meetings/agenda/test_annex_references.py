"""A number in an item's text follows its annex into the summons and the minutes. No JavaScript."""

import ast
import os
import random
import re
from datetime import date
from io import BytesIO
from itertools import count

import docx
import pytest

from app.config import ROOT
from app.meetings.agenda import documents
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files, annex_offers
from app.meetings.agenda.services.items import agenda, restore_item, waiting_matters
from app.meetings.minutes.domain.terms import Outcome, Severity
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, item_form, open_item
from tests.integration.meetings.agenda.test_annex_offers import list_offers
from tests.support.page_lint import text_of

JSON = {"Accept": "application/json"}
CLAUSE = "fastställa budgeten enligt bilaga {}"


class Desk:
    """The office at work on one meeting: text through the pages, the rest through the services."""

    def __init__(self, session, client, actor, meeting):
        self.session, self.client, self.actor, self.meeting = session, client, actor, meeting

    def run(self, service, **values):
        self.session.expire_all()
        returned = service(self.session, actor=self.actor, meeting=self.meeting, **values)
        self.session.commit()
        return returned

    def add(self, heading, *titles, **values):
        item_id = self.run(agenda.add_item, heading=heading, **values).id
        for title in titles:
            self.attach(item_id, title)
        return item_id

    def attach(self, item_id, title):
        return self.run(annex_files.add_annex, item_id=item_id, filename=f"{title}.txt", content=title.encode())

    def attach_first(self, title):
        self.attach(item_queries.load_agenda(self.session, self.meeting.id)[0].id, title)

    def path(self, item_id):
        return f"/sammantraden/{self.meeting.day.slug}/dagordning/{item_id}"

    def open(self, item_id):
        return item_form(self.client, self.path(item_id))

    def write(self, item_id, fields, form=None, **kwargs):
        return self.client.post(self.path(item_id), data=(form or self.open(item_id)) | fields, **kwargs)

    def buttons(self, item_id):
        page = open_item(self.client, self.path(item_id))
        return {text_of(b): b.get("value") for b in page.tree.iter("button") if b.get("name") == "reference"}

    def press(self, item_id, label):
        assert self.write(item_id, {"reference": self.buttons(item_id)[label]}).status_code == 303

    def row(self, item_id):
        self.session.expire_all()
        return next(row for row in item_queries.load_agenda(self.session, self.meeting.id) if row.id == item_id)

    def list_lock_warnings(self):
        problems = minutes_lock.list_freezing_problems(
            self.session, cycle.load_minutes_facts(self.session, self.meeting)
        )
        return [(p.weight, p.sentence.partition(": ")[2]) for p in problems if p.code.startswith("freeze.annex")]


@pytest.fixture
def desk(db_session, office, director, meeting):
    return Desk(db_session, office, director, meeting)


@pytest.fixture
def budget(desk):
    """An item whose att-sats cites its own Bilaga 1."""
    item_id = desk.add("Budget", "Budget")
    desk.write(item_id, {"clauses-0": CLAUSE.format(1)})
    return item_id


def read_word(response):
    body = docx.Document(BytesIO(response.data)).element.body
    return "\n".join("".join(p.xpath(".//w:t/text()")) for p in body.xpath(".//w:p")).replace("\xa0", " ")


def test_attaching_the_previous_minutes_moves_the_reference_in_summons_and_minutes(db_session, world, as_user):
    cycle.create_attested_minutes(db_session, world)
    meeting = make.create_meeting(db_session, world)
    desk = Desk(db_session, as_user(world.director), make.director(world), meeting)
    item_id = desk.add("Budget", "Budget")
    desk.write(item_id, {"background": "Underlaget är bilaga 1.", "clauses-0": CLAUSE.format(1)})

    desk.run(annex_offers.accept_offer, key=list_offers(db_session, meeting)[0].key)

    assert desk.open(item_id)["clauses-0"] == CLAUSE.format(2)
    for page in ("dagordning", "kallelse"):
        assert "Ärende 5 hänvisar nu till bilaga 2, som tidigare var bilaga 1" in desk.client.get(f"{DAY}/{page}").words
    make.send_summons(db_session, world, meeting)
    cycle.hold(db_session, world, meeting)
    assert desk.list_lock_warnings() == []
    desk.run(minutes_lock.freeze_minutes)
    for response in (desk.client.get(f"{DAY}/kallelse/1.docx"), desk.client.get(f"{DAY}/protokoll.docx")):
        text = read_word(response)
        assert re.findall(r"(?:enligt|är) bilaga (\d+)", text) == ["2", "2"]
        assert set(re.findall(r"Bilaga (\d+), Budget", text)) == {"2"}


def test_a_number_that_is_typed_before_the_upload_follows(desk):
    item_id = desk.add("Budget")
    desk.write(item_id, {"clauses-0": CLAUSE.format(1)})
    assert list(desk.buttons(item_id)) == ["Behåll texten"]
    desk.attach(item_id, "Budget")
    desk.attach_first("Protokoll")
    assert desk.row(item_id).clauses == (CLAUSE.format(2),)


def test_a_changed_number_is_taken_back_for_good_with_one_press(desk, budget):
    desk.attach_first("Protokoll")
    desk.press(budget, "Ändra tillbaka till bilaga 1")
    desk.attach_first("Karta")
    assert (desk.row(budget).clauses, desk.buttons(budget)) == ((CLAUSE.format(1),), {})


def test_older_text_is_not_changed_but_warned_about_and_mended_with_one_press(desk):
    item_id = desk.add("Budget", "Plan", "Budget")
    item = desk.run(agenda.edit_item, item_id=item_id, version=1, clauses=[CLAUSE.format(2)])
    item.annex_references = None
    desk.session.commit()
    assert desk.buttons(item_id) == {}

    desk.attach_first("Protokoll")  # bilaga 2 is still the item's, but now the plan

    assert desk.row(item_id).clauses == (CLAUSE.format(2),)
    for page in ("dagordning", "kallelse"):
        assert "Ärende 5 nämner bilaga 2, som inte är kopplad" in desk.client.get(f"{DAY}/{page}").words
    desk.press(item_id, "Ändra till bilaga 3, Budget")
    assert (desk.row(item_id).clauses, desk.buttons(item_id)) == ((CLAUSE.format(3),), {})
    desk.attach_first("Karta")
    assert desk.row(item_id).clauses == (CLAUSE.format(4),)


def test_a_removed_annex_is_warned_about_until_the_lock_although_another_has_its_number(desk, world, budget):
    desk.attach(budget, "Karta")
    asked = [desk.client.get(f"{DAY}/bilaga/{number}/ta-bort").words for number in (1, 2)]
    assert ["”fastställa budgeten enligt bilaga 1”" in words for words in asked] == [True, False]
    desk.run(annex_files.remove_annex, number=1)
    assert list(desk.buttons(budget)) == ["Koppla till bilaga 1, Karta", "Behåll texten"]
    assert "Ärende 5 hänvisar till en borttagen bilaga" in desk.client.get(f"{DAY}/kallelse").words
    desk.add("Läget", "Rapport", kind=ItemKind.INFORMATION, subordinate=True)
    desk.write(item_queries.load_agenda(desk.session, desk.meeting.id)[-1].id, {"background": "Se bilaga 2 och 7."})
    assert "nämner bilaga 7" in desk.client.get(f"{DAY}/kallelse").words

    make.send_summons(desk.session, world, desk.meeting)
    cycle.hold(desk.session, world, desk.meeting)

    removed = "texten hänvisar till en borttagen bilaga (bilaga 1): ”fastställa budgeten enligt bilaga 1”."
    assert desk.list_lock_warnings() == [(Severity.WARNING, f"{removed} Ärendet har bilaga 1.")]
    assert desk.run(minutes_lock.freeze_minutes).number == 1


@pytest.mark.parametrize("annex_id", ["999", "9" * 30])
def test_a_button_for_an_annex_that_is_gone_changes_nothing(desk, budget, annex_id):
    desk.attach_first("Protokoll")
    key = desk.buttons(budget)["Ändra tillbaka till bilaga 1"]
    page = desk.write(budget, {"reference": f"{key}:{annex_id}"}, follow_redirects=True)
    assert ("Bilagan finns inte längre" in page.words, desk.row(budget).clauses) == (True, (CLAUSE.format(2),))


def test_an_open_form_neither_undoes_a_renumbering_nor_is_refused(desk, budget):
    desk.write(budget, {"background": "Se bilaga 1."})
    form = desk.open(budget)
    desk.attach_first("Protokoll")
    desk.write(budget, {"presenter": "Karin"})

    for addition in (" med tillägg", " med två tillägg"):
        typed = {"background": f"Se bilaga 1. Bilaga 1 är ny{addition}.", "clauses-0": CLAUSE.format(1) + addition}
        answer = desk.write(budget, typed, form, headers=JSON)
        assert answer.status_code == 200
        form["version"] = answer.json["version"]
        desk.attach_first(f"Karta{addition}")

    row = desk.row(budget)
    assert (row.annexes[0].number, row.presenter) == (4, "Karin")
    assert row.background == "Se bilaga 4. Bilaga 4 är ny med två tillägg."
    assert row.clauses == (CLAUSE.format(4) + " med två tillägg",)


def test_a_real_conflict_after_a_renumbering_is_saved_with_the_right_number(desk):
    item_id = desk.add("Budget", "Budget", "Plan")
    desk.write(item_id, {"clauses-0": CLAUSE.format(1)})
    form = desk.open(item_id)
    desk.attach_first("Protokoll")
    desk.write(item_id, {"clauses-0": "anta budgeten enligt bilaga 2"})

    page = desk.write(item_id, {"clauses-0": "godkänna budgeten enligt bilaga 1"}, form)

    assert (page.status_code, "anta budgeten enligt bilaga 1" in page.words) == (409, True)
    assert desk.client.post(desk.path(item_id), data=page.form(desk.path(item_id))).status_code == 303
    assert desk.row(item_id).clauses == ("godkänna budgeten enligt bilaga 2",)


def test_a_co_authors_reference_follows_and_has_the_same_buttons(desk, world, as_user):
    item_id = desk.add("Budget", "Budget")
    desk.run(waiting_matters.set_authors, item_id=item_id, person_ids=[world.chair.person_id])
    author, path = as_user(world.chair), f"{desk.path(item_id)}/skriv"
    form = author.get(path).form()
    desk.attach_first("Protokoll")
    answer = author.post(path, data=form | {"clauses-0": CLAUSE.format(1)}, headers=JSON)
    assert desk.row(item_id).clauses == (CLAUSE.format(2),)
    assert "Ändra tillbaka till bilaga 1" in answer.json["regions"]["hanvisningar"]

    page = author.get(path)
    author.post(path, data=page.form() | {"reference": page.value("reference")})
    assert desk.row(item_id).clauses == (CLAUSE.format(1),)


def test_a_tabled_item_comes_back_with_its_new_numbers(desk, world, budget):
    session = desk.session
    make.send_summons(session, world, desk.meeting)
    cycle.hold(session, world, desk.meeting)
    paragraph = next(
        p for p in cycle.load_minutes_facts(session, desk.meeting).paragraphs if p.agenda_item_id == budget
    )
    texts = {"heading": "Budget", "background": "Styrelsen läste bilaga 1.", "clauses": paragraph.clauses}
    desk.run(paragraph_edits.save_paragraph, paragraph_id=paragraph.id, version=paragraph.version, **texts)
    desk.run(outcomes.set_outcome, paragraph_id=paragraph.id, outcome=Outcome.TABLED)
    cycle.freeze_and_sign(session, world, desk.meeting)
    desk.meeting = make.create_meeting(session, world, held_on=date(2017, 4, 7))
    desk.attach_first("Protokoll")
    (matter,) = item_queries.list_waiting_matters(session, body_id=world.board.id, day=desk.meeting.held_on)

    row = desk.row(desk.run(waiting_matters.take_up_matter, waiting_id=matter.id).id)

    assert (row.annexes[0].number, row.background, row.clauses) == (2, "Styrelsen läste bilaga 2.", (CLAUSE.format(2),))


def test_a_copy_without_its_annexes_is_warned_about(desk, world, budget):
    source, desk.meeting = desk.meeting, make.create_meeting(desk.session, world, held_on=date(2017, 4, 7))
    desk.run(waiting_matters.copy_agenda, source=source, items=[budget], with_texts=True)
    desk.run(waiting_matters.copy_item, item_id=budget)
    copies = [row.id for row in item_queries.load_agenda(desk.session, desk.meeting.id) if row.heading == "Budget"]
    desk.attach(copies[0], "Karta")
    assert [[remark.text for remark in desk.row(copy).remarks] for copy in copies] == 2 * [
        ["hänvisar till en borttagen bilaga (bilaga 1)"]
    ]


class Machine:
    """Random work on two agendas. Each citation names its annex's title, which the check reads back."""

    def __init__(self, desks, seed):
        self.desks = desks
        self.random = random.Random(seed)
        self.titles = (f"Fil{'x' * n}" for n in count())
        self.open_forms = {}  # by item id: a form, and the annexes that its page showed
        self.numbers_seen = set()

    def step(self):
        desk = self.random.choice(self.desks)
        rows = [r for r in item_queries.load_agenda(desk.session, desk.meeting.id) if r.heading == "Ärende"]
        if not rows:
            return self.add(desk, None)
        actions = [self.add, self.attach, self.move, self.open_form, self.cite, self.detach, self.put_back, self.copy]
        return self.random.choices(actions, [1, 3, 4, 3, 5, 1, 1, 1])[0](desk, self.random.choice(rows))

    def add(self, desk, _row):
        item_id = desk.add("Ärende", next(self.titles), next(self.titles))
        self.cite(desk, desk.row(item_id))

    def attach(self, desk, row):
        desk.attach(row.id, next(self.titles))

    def move(self, desk, _row):
        order = [row.id for row in item_queries.load_agenda(desk.session, desk.meeting.id)]
        desk.run(agenda.order_items, order=self.random.sample(order, len(order)))

    def open_form(self, desk, row):
        self.open_forms[row.id] = desk.open(row.id), row.annexes

    def cite(self, desk, row):
        form, shown = self.open_forms.pop(row.id, None) or (desk.open(row.id), row.annexes)
        if shown:
            annex, name = self.random.choice(shown), self.random.choice(["background", "clauses-0"])
            parts = [form[name], f"Läs {annex.title} enligt bilaga {annex.number}."]
            self.random.shuffle(parts)
            typed = {name: f"{' '.join(parts).strip()} Se bilaga 1 till avtalet."}
            assert desk.write(row.id, typed, form, headers=JSON).status_code == 200

    def detach(self, desk, row):
        if row.annexes:
            self.open_forms.pop(row.id, None)  # SQLite may give the annex's id to the next one
            desk.run(annex_files.remove_annex, number=self.random.choice(row.annexes).number)

    def put_back(self, desk, row):
        self.open_forms.pop(row.id, None)
        desk.run(agenda.remove_item, item_id=row.id)
        self.check()
        self.move(desk, row)
        entry = item_queries.list_removal_entries(desk.session, desk.meeting.id)[0]
        desk.run(restore_item.restore_removed, entry_id=entry.id)

    def copy(self, desk, row):
        other = next(other for other in self.desks if other is not desk)
        other.run(waiting_matters.copy_item, item_id=row.id, with_annexes=True)

    def check(self):
        for desk in self.desks:
            desk.session.expire_all()
            for item in documents.build_summons_context(desk.session, desk.meeting, None)["arenden"]:
                text = f"{item['bakgrund']} {item['att']}"
                listed = {annex["titel"]: annex["nr"] for annex in item["bilagor"]}
                assert set(re.findall(r"bilaga (\d+) till avtalet", text)) <= {"1"}
                for title, number in re.findall(r"Läs (\w+) enligt bilaga (\d+)", text):
                    self.numbers_seen.add((title, number))
                    if title in listed:
                        assert number == listed[title]
                    else:
                        warnings = [remark.text for remark in desk.row(item["id"]).remarks]
                        assert f"hänvisar till en borttagen bilaga (bilaga {number})" in warnings


@pytest.mark.parametrize("seed", range(int(os.environ.get("REFERENCE_SEEDS", "2"))))
def test_each_reference_prints_the_number_that_its_annex_is_listed_under(desk, world, seed):
    later = make.create_meeting(desk.session, world, held_on=date(2017, 4, 7))
    machine = Machine([desk, Desk(desk.session, desk.client, desk.actor, later)], seed)
    for step in range(50):
        if step == 35:
            make.send_summons(desk.session, world, desk.meeting)
        machine.step()
        machine.check()
    assert len(machine.numbers_seen) > len({title for title, _ in machine.numbers_seen})


def iter_annex_changes(node, function=""):
    """Yield the functions that add, delete, number or move an annex outside ``changing_annexes``."""
    if isinstance(node, ast.With) and "changing_annexes(" in ast.unparse(node.items[0]):
        return
    change = r"session\.(add|delete)\(\w*annex\w*\)|(insert|update|delete)\((models\.)?Annex\)"
    if isinstance(node, ast.Call) and re.fullmatch(change, ast.unparse(node)):
        yield function
    is_assigned = isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store)
    if is_assigned and re.search(r"annex\w*\.(number|agenda_item_id)$", ast.unparse(node)):
        yield function
    for child in ast.iter_child_nodes(node):
        yield from iter_annex_changes(child, node.name if isinstance(node, ast.FunctionDef) else function)


def test_annexes_are_changed_only_where_the_texts_follow():
    sources = (path.read_text() for path in (ROOT / "app").rglob("*.py"))
    trees = (ast.parse(source) for source in sources if "meetings.agenda" in source and "annex" in source)
    assert {function for tree in trees for function in iter_annex_changes(tree)} == {
        "_number_in_order",  # a part of changing_annexes
        "_restore_sent_numbers",  # called within it
        "_insert_annex",  # fills in a row that is added within it
        # In the minutes, where no annex gets another number:
        *("set_ruling_annex", "add_paragraph_annex", "remove_paragraph_annex"),
    }
