"""The year 2027 in Samordningsförbundet Älvsta, from an empty installation to the archive packages."""

import logging

import pytest

from tests.server.whole_year import (
    annual_report,
    association,
    books,
    budgets,
    calls,
    checks,
    governing,
    grants,
    groups,
    post,
    reading,
)
from tests.server.whole_year.archive import Package
from tests.server.whole_year.budgets import OWN_PROJECT
from tests.server.whole_year.calls import Application
from tests.server.whole_year.meetings import Meeting
from tests.server.whole_year.person import Person

PARTICIPANT = "Qvarnlyckan"
STEP = Application("Steget vidare", "Älvsta folkhögskola", "2027-03-01", 600_000)
GREEN = Application("Gröna rum", "Föreningen Grönska", "2027-03-01", 250_000)
BRIDGE = Application("Bron", "Brobyggarna AB", "2027-06-01", 400_000, f"Zelda {PARTICIPANT} ska delta.")
OBJECTION = "Behovet är inte visat."
DISCLOSURE = "Underskottet är planerat och täcks av det egna kapitalet."
UNALLOCATED = "Inte fördelat på någon insats"


@pytest.mark.libreoffice
def test_a_whole_year(klubba, caplog):  # noqa: PLR0915 -- one story, told in order
    # January: the association moves in.
    director, auditor = Person(klubba, "Maja Ekhult"), Person(klubba, "Rut Ring")
    old_chair, new_chair = Person(klubba, "Bengt Alvik"), Person(klubba, "Nora Vik")
    annika, kjell, sara = Person(klubba, "Annika Ekdal"), Person(klubba, "Kjell Asp"), Person(klubba, "Sara Holm")
    group = [Person(klubba, "Lars Lund"), Person(klubba, "Malin Lind")]
    anna, olof, petra = Person(klubba, "Anna Norberg"), Person(klubba, "Olof Strand"), Person(klubba, "Petra Bro")
    association.set_up(director)
    association.import_people(director)
    association.enter_addresses(director)
    association.confirm_seats(director, 4)
    for person in (old_chair, annika, kjell, sara, auditor):
        association.accept_invitation(person)
    budgets.request_contributions(director, 1_400_000)
    budgets.register_earlier_budget(director, to_apply_for=1_400_000, own_project=200_000, staff=350_000, rent=50_000)
    budgets.describe_own_project(director)

    # The first call has two applications, and the group supports one.
    february = Meeting(director, "2027-02-24")
    calls.publish(director, "Medel våren 2027", closes_on="2027-01-31")
    calls.apply(anna, "Medel våren 2027", STEP)
    calls.apply(olof, "Medel våren 2027", GREEN)
    calls.ask_the_group(director, [STEP, GREEN], meets_on="2027-02-03")
    for member in group:
        calls.give_opinions(member, "", OBJECTION)
    klubba.go_to("2027-02-03T14:00")
    budgets.register_contributions(director)
    calls.hold_group_meeting(director, {STEP: (600_000, ""), GREEN: (0, OBJECTION)})

    # First meeting: a vote against the chair lowers the grant, and the other application is rejected.
    february.summon(old_chair, annika, kjell, sara)
    february.open(attester=kjell)
    february.amend(STEP.name, kjell, "Bevilja", {"Belopp 2027": 500_000, "Skäl": "Insatsen börjar sent."})
    february.put_question(STEP.name, "styrelsen bifaller förslaget")
    february.vote(STEP.name, for_proposal=[old_chair], against=[annika, kjell, sara])
    february.lock()
    february.sign(director, old_chair, kjell)
    february.announce()
    grants.sign_agreement(anna, director)
    (rejection,) = klubba.list_mail(olof.email)[-1].iter_attachments()
    assert f"Skäl: {OBJECTION}" in reading.read_pdf(rejection.get_content())

    # March: the first payment.
    klubba.go_to("2027-03-22T09:00")
    february.take_down_notices()
    grants.confirm_first_approver(director, old_chair)
    grants.request_payment(anna, 300_000)
    grants.pay(director, old_chair, project_code="11")

    # April: a new term of office, with a new chair.
    association.start_new_term(director, chair=new_chair)
    association.accept_invitation(new_chair)
    grants.confirm_colleagues(old_chair, new_chair, annika)
    mail_to_old_chair = klubba.list_subjects(old_chair.email)
    klubba.go_to("2027-04-06T09:00")

    # A question comes by e-mail, and is answered from its case.
    question = post.drop_email(director, STEP.name, sender=anna, subject="Fråga om lokal", text="Får vi byta lokal?")
    post.write_message(director, STEP.name, subject="Svar om lokal", text="Det går bra.")
    assert klubba.list_subjects(anna.email)[-1] == "Svar om lokal"

    # The group meets without any application.
    group_papers = groups.summon(director, "2027-04-06", "Behov", "Utbildning")
    assert reading.read_pdf(group[0].open_mail("/svara/grupp/").download("Utbildning.pdf")).strip() == "Utbildning"
    groups.send_notes(director, r"\d{4}-04-06", "Fler unga behöver stöd.")
    (notes,) = klubba.list_mail(group[0].email)[-1].iter_attachments()
    assert "1. Behov Fler unga behöver stöd." in reading.read_pdf(notes.get_content())

    # The second call.
    may = Meeting(director, "2027-05-26")
    calls.publish(director, "Medel hösten 2027", closes_on="2027-04-30")
    calls.apply(petra, "Medel hösten 2027", BRIDGE)
    calls.ask_the_group(director, [BRIDGE], meets_on="2027-05-05")
    for member in group:
        calls.give_opinions(member, "")
    klubba.go_to("2027-05-05T14:00")
    calls.hold_group_meeting(director, {BRIDGE: (400_000, "")})

    # Its application names a participant. The name is erased before the board reads it.
    assert reading.list_files_with(PARTICIPANT, klubba.home / "files")
    post.erase(director, f"Zelda {PARTICIPANT}")
    klubba.work()

    # Second meeting: a member is recused, and the grant gets a condition.
    may.summon(new_chair, annika, kjell, sara)
    may.open(attester=annika)
    may.note_recusal(BRIDGE.name, kjell)
    may.move(BRIDGE.name, sara, "Tillägg", text="insatsen ska följas upp med en enkät", is_condition=True)
    may.put_question(BRIDGE.name, "styrelsen bifaller Sara Holms tilläggsyrkande")
    may.lock()
    may.sign(director, new_chair, annika)
    may.announce()
    agreement = grants.sign_agreement(petra, director)
    assert "Insatsen ska följas upp med en enkät." in reading.list_paragraphs(agreement)

    # August: the first reports, and an invoice with VAT.
    klubba.go_to("2027-08-10T09:00")
    may.take_down_notices()
    grants.report(anna, director, used=210_000, forecast=480_000, women=8, men=6)
    grants.report(petra, director, used=50_000, forecast=400_000, women=5, men=5)
    grants.request_payment(petra, 350_000, invoice_number="1001", vat=87_500)
    payment = reading.read_first_row(grants.pay(director, new_chair, project_code="12"))
    assert (payment["Att betala, kr"], payment["Varav moms, kr"]) == (350_000 + 87_500, 87_500)
    assert (payment["Granskad av"], payment["Attesterad av"]) == (director.name, new_chair.name)
    grants.request_payment(anna, 150_000)
    grants.pay(director, new_chair, project_code="11")

    # Third meeting: a matter is tabled, a yearly duty is done, and a styrdokument is adopted.
    september = Meeting(director, "2027-09-15")
    september.add_item("Ny webbplats", "beställa en ny webbplats")
    governing.add_duty(director, due_on="2027-09-30")
    september.take_up(governing.DUTY)
    governing.propose_rules(director, "15 september", applies_from="2027-09-15")
    september.summon(new_chair, annika, kjell, sara)
    september.open(attester=sara)
    september.move("Ny webbplats", annika, "Bordläggning")
    september.put_question("Ny webbplats", "ärendet ska bordläggas")
    september.lock()
    september.sign(director, new_chair, sara)
    september.announce()
    assert kjell.open("/oversikt").follow("Styrdokument").download(governing.NAME) == governing.RULES.content
    auditor.open("/aret/2027/revision").follow(governing.DUTY, "Styrelsen §")
    assert auditor.page.request.path == "/sammantraden/2027-09-15/protokoll"

    # Samråd on next year's budget.
    budgets.send_out_next_budget(director, contributions=2_200_000, to_apply_for=1_600_000)
    budgets.answer_consultation(Person(klubba, "Karin Ek"))
    klubba.go_to("2027-10-12T09:00")
    september.take_down_notices()
    november = Meeting(director, "2027-11-24")
    budgets.propose_next_budget(director)
    november.take_up("Ny webbplats")
    november.summon(new_chair, annika, kjell, sara)
    november.announce_as_public()

    # Money that will not be used is claimed back, and repaid.
    grants.claim(director, STEP.name, 20_000)
    klubba.go_to("2027-11-08T09:00")
    grants.register_repayment(director, STEP.name, 20_000)

    # Fourth meeting: the budget is adopted with an amendment.
    november.open(attester=kjell)
    november.amend("Budget", annika, "Fastställa", {"Individinriktade insatser, ej fördelat 2028": 1_500_000})
    november.put_question("Budget", "styrelsen bifaller Annika Ekdals ändringsyrkande")
    november.open_paragraph("Budget").press("Uppdatera bilagan")
    november.lock()
    november.sign(director, new_chair, kjell)
    november.announce()

    # After the year: the final reports.
    klubba.go_to("2028-02-10T09:00")
    november.take_down_notices()
    grants.report(anna, director, used=430_000, women=12, men=9, **grants.FINAL_WORDS)
    grants.report(petra, director, used=380_000, women=7, men=6, **grants.FINAL_WORDS)
    budgets.report_on_own_project(director)

    # The books show a deficit, which the årsredovisning has to explain.
    books.import_books(director)
    annual_report.write(director, initiatives=[STEP.name, BRIDGE.name, OWN_PROJECT])
    annual_report.state_no_pledges(director)
    annual_report.lock(director, deficit_disclosure=DISCLOSURE)

    # Fifth meeting: the årsredovisning is adopted, and then signed by the whole board.
    march = Meeting(director, "2028-03-22")
    annual_report.propose(director)
    march.summon(new_chair, annika, kjell, sara)
    march.open(attester=sara)
    march.move("Årsredovisning", kjell, "Bifall")
    march.lock()
    march.sign(director, new_chair, sara)
    march.announce()
    annual_report.sign(new_chair, annika, kjell, sara)

    # It is audited and sent to the members, and one grant is settled.
    annual_report.audit(auditor)
    annual_report.send_to_members(director)
    grants.settle(director, STEP.name)
    klubba.go_to("2028-03-23T09:00")
    unrequested = "Begär medlemsbidrag som återstår för 2028, eller registrera att de har kommit"
    assert director.list_tasks() == [unrequested, f"Slutreglera {BRIDGE.name}"]
    assert klubba.list_subjects(old_chair.email) == mail_to_old_chair

    # The ledger has what was decided, paid, reported and booked.
    paid = 300_000 + 150_000 - 20_000
    step = {"granted": 500_000, "paid_for_year": paid, "used": 430_000, "booked": 430_000}
    assert checks.read_ledger(klubba, "2027") == {
        STEP.name: step | {"returned": 500_000 - paid},
        BRIDGE.name: {"granted": 400_000, "paid_for_year": 350_000, "used": 380_000, "booked": 350_000 + 30_000},
        OWN_PROJECT: {"budget": 200_000, "booked": 180_000},
        UNALLOCATED: {"budget": 1_400_000},
        "Administration": {"budget": 350_000 + 50_000, "booked": 377_000 + 50_000 + 15_000},
    }
    assert checks.read_ledger(klubba, "2027", "--as-of", "2027-12-31")[STEP.name] == step | {"returned": 20_000}
    assert checks.read_ledger(klubba, "2028") == {
        UNALLOCATED: {"budget": 1_500_000},  # the own project has ended, and its money is not carried on
        "Administration": {"budget": 350_000 + 50_000},
    }

    # So has the årsredovisning.
    signed_report = annual_report.download(director)
    checks.check_statements(signed_report)
    assert {DISCLOSURE, "Årets resultat är −32 000 kr."} <= set(reading.list_paragraphs(signed_report))
    women, men = 8 + 12 + 5 + 7, 6 + 9 + 5 + 6
    participants = reading.find_table(signed_report, "Insats", "Summa")
    assert participants["Summa"][:3] == [str(women + men), str(women), str(men)]
    people = reading.find_table(signed_report, "Styrelse", "Revisorer")
    assert people[old_chair.name] == ["Ordförande", association.KOMMUN, "Från 11 januari till 31 mars"]
    assert people[new_chair.name] == ["Ordförande", association.KOMMUN, "Från 1 april"]
    assert people[auditor.name][:2] == ["Revisor", association.REGION]
    signatures = reading.find_table(signed_report, new_chair.name, column="Underskrift")
    assert list(signatures) == ["Namn", new_chair.name, annika.name, kjell.name, sara.name]

    # The §§ run through the year. Each meeting has six standing items.
    minutes = [meeting.download_minutes() for meeting in (february, may, september, november)]
    assert checks.list_paragraph_numbers(*minutes) == checks.count_to(4 * 6 + 3 + 2 + 3 + 2)
    assert checks.list_paragraph_numbers(march.download_minutes()) == checks.count_to(6 + 1)
    votes = reading.find_table(minutes[0], old_chair.name, column="Röst")
    assert [votes[voter.name][-1] for voter in (old_chair, annika, kjell, sara)] == ["Ja", "Nej", "Nej", "Nej"]
    assert any(line.startswith("Kjell Asp anmäler jäv") for line in reading.list_paragraphs(minutes[1]))

    # The archive gets it all, as it was signed and as it came in.
    this_year, next_year = Package(klubba, 2027), Package(klubba, 2028)
    this_year.check()
    next_year.check()
    checks.check_register(this_year, next_year, cases={2027: 13, 2028: 2})
    assert this_year.read_files("*/*/*-protokoll/med-underskrifter.docx") == minutes
    assert "med högst 500 000 kr" in reading.read_pdf(this_year.read_files("*/*/*-protokoll/arkivexemplar.pdf")[0])
    assert this_year.read_files("diarium/*/*.eml") == [question]
    scans = [grants.scan_agreement(owner).content for owner in (anna, petra)]
    assert this_year.read_files("diarium/*/*.pdf") == [scans[0], *group_papers, scans[1], governing.RULES.content]
    assert agreement in this_year.read_files("diarium/*/*.docx")
    assert next_year.read_files("*/*arsredovisning*/*/faststalld.docx") == [signed_report]
    (sealed_report,) = next_year.read_files("*/*arsredovisning*/*/arkivexemplar.pdf")
    assert DISCLOSURE in reading.read_pdf(sealed_report)

    # The erased name is nowhere, and nothing has gone wrong.
    assert reading.list_files_with(PARTICIPANT, klubba.home) == []
    checks.check_audits(klubba, this_year, next_year)
    assert checks.list_unfinished_work(klubba) == []
    assert [record.getMessage() for record in caplog.records if record.levelno >= logging.WARNING] == []
