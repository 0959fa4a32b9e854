"""A year in which little goes as planned. Nothing false has to be written, and every audit is clean at its end."""

import logging

import pytest

from tests.server.whole_year import association, budgets, calls, checks, grants, reading
from tests.server.whole_year.calls import Application
from tests.server.whole_year.meetings import Meeting
from tests.server.whole_year.person import Person

CALL = "Medel våren 2027"
STEP = Application("Steget vidare", "Älvsta folkhögskola", "2027-05-01", 600_000)
GREEN = Application("Gröna rum", "Föreningen Grönska", "2027-05-01", 250_000)
BRIDGE = Application("Bron", "Brobyggarna AB", "2027-05-01", 120_000)
LEASE, ELECTION = "Uppsägning av hyresavtalet", "Val av vice ordförande"


def list_new_subjects(klubba, people, step):
    """Take a step, and return the subjects of what each person then got."""
    before = {person: len(klubba.list_subjects(person.email)) for person in people}
    step()
    return {person.name: klubba.list_subjects(person.email)[count:] for person, count in before.items()}


@pytest.mark.libreoffice
def test_a_bad_year(klubba, caplog):  # noqa: PLR0915 -- one story, told in order
    maja, nils = Person(klubba, "Maja Ekhult"), Person(klubba, "Nils Rydell")
    bengt, annika = Person(klubba, "Bengt Alvik"), Person(klubba, "Annika Ekdal")
    kjell, sara = Person(klubba, "Kjell Asp"), Person(klubba, "Sara Holm")
    eva, per = Person(klubba, "Eva Dahl"), Person(klubba, "Per Falk")
    anna, olof = Person(klubba, "Anna Norberg"), Person(klubba, "Olof Strand")
    petra = Person(klubba, "Petra Bro")
    association.set_up(maja)
    association.import_people(maja)
    association.enter_addresses(maja)
    for person in (bengt, annika, kjell, sara, eva, per):
        association.accept_invitation(person)
    budgets.register_earlier_budget(maja, to_apply_for=1_400_000, own_project=200_000, staff=350_000, rent=50_000)

    # The call gets new criteria after the first application.
    february, march = Meeting(maja, "2027-02-17"), Meeting(maja, "2027-03-24")
    calls.publish(maja, CALL, closes_on="2027-01-31")
    calls.apply(anna, CALL, STEP)
    told = list_new_subjects(klubba, [anna], lambda: calls.change(maja, CALL, criteria="Unga går före."))
    assert [CALL in subject for subject in told[anna.name]] == [True]
    calls.apply(olof, CALL, GREEN)
    calls.ask_the_group(maja, [STEP, GREEN], meets_on="2027-02-03")
    calls.apply(petra, CALL, BRIDGE)
    klubba.go_to("2027-02-03T14:00")
    calls.hold_group_meeting(maja, {STEP: (600_000, ""), GREEN: (250_000, "")})

    # The meeting is summoned, and then moved. Answers for the old day do not count.
    february.add_item(LEASE, "säga upp hyresavtalet")
    february.attach(LEASE, calls.build_word_file("Löner.docx", "Kansliets löner."))
    february.summon(bengt, annika, kjell, sara)
    told = list_new_subjects(klubba, [bengt, per], lambda: february.move_to("2027-02-24"))
    assert [["24 februari" in subject for subject in subjects] for subjects in told.values()] == [[True], [True]]
    assert "0 av 4 har svarat att de kommer" in february.open_page().page.words

    # Its annex was the wrong file, and is withdrawn.
    annex = f"{klubba.address}/sammantraden/{february.day}/bilaga/8?kallelse=1"  # after the applications' seven
    assert bengt.open("/oversikt").client.get(annex).status_code == 200
    february.remove_annex(LEASE)
    assert bengt.client.get(annex).status_code == 404

    # Two ledamöter resign. One substitute steps in, and the other seat stays vacant.
    klubba.go_to("2027-02-15T09:00")
    association.record_leaving(maja, annika, "2027-02-14", **{"Låt ersättaren": []})
    association.record_leaving(maja, kjell, "2027-02-14")
    mail_to_leavers = {person: klubba.list_subjects(person.email) for person in (annika, kjell)}
    association.confirm_seats(maja, 4)

    # Two of the three who remain come. That is not more than half of four.
    february.open(attester=per)
    february.mark_present(bengt, per, maja)
    assert "2 av 4, inte beslutsför" in maja.page.words
    february.record_not_held(bengt, per)

    # The förbundschef leaves, and her successor takes over the next meeting with the matters that wait.
    association.employ(maja, nils, first_day="2027-03-01")
    association.accept_invitation(nils)
    association.record_leaving(maja, maja, "2027-02-28")
    klubba.go_to("2027-03-01T09:00")
    mail_to_leavers[maja] = klubba.list_subjects(maja.email)
    march.director = nils
    for heading in (STEP.name, GREEN.name, LEASE, ELECTION):
        march.take_up(heading)
    march.summon(bengt, per, sara, eva)

    # An application is withdrawn after the summons, and the meeting is opened a day early.
    calls.withdraw(olof, GREEN)
    klubba.go_to("2027-03-23T09:00")
    march.open_page("Öppna sammanträdet").press("Öppna sammanträdet")
    march.take_back_opening()

    # It is held, with a substitute in the vacant seat. An application that nobody has prepared is taken up at the
    # table. The justerare falls ill before she has signed.
    march.open(attester=sara)
    assert "4 av 4, beslutsför" in nils.page.words
    march.elect(ELECTION, per, "Styrelsens vice")
    march.grant_at_the_table(BRIDGE.name, 90_000)
    march.lock()
    march.replace_signer(sara, stand_in=per)
    march.sign(nils, bengt, per)
    march.announce()
    grants.sign_agreement(anna, nils)

    # The minutes say what happened.
    word_file = march.download_minutes()
    minutes = " ".join(reading.list_paragraphs(word_file))
    assert checks.list_paragraph_numbers(word_file) == checks.count_to(6 + 4)  # the withdrawn application has none
    assert f"utse {sara.name} att" in minutes
    assert maja.name not in minutes
    assert f"{eva.name} ({association.FK}) tjänstgör på vakant plats." in minutes
    assert "dnr 2027/0004, behandlas inte. Sökanden har återtagit ansökan." in minutes
    assert "säga upp hyresavtalet" in minutes
    signatures = reading.find_table(word_file, "ordförande", column="Underskrift")
    assert {duty: cells[-1] for duty, cells in signatures.items()} == {
        "Uppdrag": "Namnförtydligande",
        "ordförande": bengt.name,
        "sekreterare": nils.name,
        f"i stället för justeraren {sara.name}, som har förhinder": per.name,
    }

    # So do the register and the ledger.
    klubba.go_to("2027-03-25T09:00")
    assert f"{per.name} Vice ordförande" in nils.start("Förbundet", "Styrelsen").page.words
    granted = {name: row["granted"] for name, row in checks.read_ledger(klubba, "2027").items() if "granted" in row}
    assert granted == {STEP.name: 600_000, BRIDGE.name: 90_000}
    association.renew_term(nils)

    # A grant is appealed. That stops nothing, but the court's stay does.
    klubba.go_to("2027-04-12T09:00")
    march.record_appeal(STEP.name, "2027-04-09")
    klubba.go_to("2027-05-03T09:00")
    for approver in (nils, bengt):  # the förbundschef who left had confirmed nobody
        klubba.run("approvers", "confirm", approver.email)
    grants.request_payment(anna, 400_000)
    assert "överklagat" in nils.start("Granska rekvisition").page.words
    assert nils.has("button", "Lämna .* till attest")
    request = nils.page.request.path
    march.follow_appeal(stayed_on="2027-05-03")
    assert not nils.open(request).has("button[not(@disabled)]", "Lämna .* till attest")
    klubba.go_to("2027-06-14T09:00")
    march.follow_appeal(outcome=".*avsl", final_on="2027-06-11")
    grants.pay(nils, bengt, project_code="11")

    # A cost is not accepted, and the initiative ends early.
    klubba.go_to("2027-08-10T09:00")
    grants.send_report(anna, used=150_000, forecast=500_000, women=8, men=6)
    grants.accept_report_except(nils, 12_000, "Resan hör inte till insatsen.")
    klubba.go_to("2027-10-04T09:00")
    grants.end_early(nils, STEP.name, "2027-09-30")

    # The final report still includes that cost. What is owed is claimed at the settlement, and repaid.
    grants.send_report(anna, used=330_000, women=4, men=3, **grants.FINAL_WORDS)
    grants.accept_report_except(nils, 12_000, "Resan ingår fortfarande.")
    owed = 400_000 - (330_000 - 12_000)
    nils.start(f"Slutreglera {STEP.name}").press("Slutreglera och skicka återkravet", giro=grants.ASSOCIATIONS_GIRO)
    assert f"{owed // 1000} 000 kr ska betalas tillbaka" in nils.page.words
    klubba.go_to("2027-10-25T09:00")
    grants.register_repayment(nils, STEP.name, owed)
    assert checks.read_ledger(klubba, "2027")[STEP.name] == {
        "granted": 600_000,
        "paid_for_year": 400_000 - owed,
        "returned": 200_000 + owed,
        "used": 330_000,
    }
    assert [task for task in nils.list_tasks() if STEP.name in task] == []

    # Those who have left have heard nothing more, and nothing has gone wrong.
    assert {person: klubba.list_subjects(person.email) for person in mail_to_leavers} == mail_to_leavers
    checks.check_audits(klubba)
    assert checks.list_unfinished_work(klubba) == []
    assert [record.getMessage() for record in caplog.records if record.levelno >= logging.WARNING] == []
