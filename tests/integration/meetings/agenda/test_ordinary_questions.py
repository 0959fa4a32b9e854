"""Every question that three ordinary meetings are asked, from the summons to the lock. None is answered."""

from datetime import date, timedelta

from sqlalchemy import update

from app.association.organisation.models import Setting
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.minutes.models import Minutes
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories import meetings as make
from tests.support.paper import list_notes

FIRST = """5. Årsredovisning och bokslut
I förslaget (bilaga 1) redovisas årets resultat. Styrkortet finns i bilaga 2.
att godkänna årsredovisningen
6. Ansökan om medfinansiering, Vägen ut
Älvsta folkhögskola söker medel till ett projekt för långtidsarbetslösa.
att bevilja Älvsta folkhögskola 600 000 kr i medfinansiering
7. Kompetensutvecklingsplan
att godkänna planen
8. Rapport från samverkansgruppen
Förbundschefen sammanfattar gruppens möte.
9. Regionalt stöd för uppföljning
Försäkringskassan skriver att indelningen i regioner framgår av bilaga 1.
10. Underteckna förbundsordningen
att en förbundsordning tas fram och skrivs under vid nästa medlemssamråd
11. Informationsärenden"""
SECOND = """5. Verksamhetsplan
att godkänna verksamhetsplanen
6. Förlängd projekttid
att förlänga projekttiden för Aktivitetscoach till 2017-08-31
7. Presentation av en förstudie
8. Samverkan om rehabilitering
att uppdra till samverkansgruppen att ta fram ett förslag
9. Sammanträdesplan
Förslag till datum bifogas.
att godkänna sammanträdesplanen"""
THIRD = """5. Ekonomisk uppföljning
att godkänna uppföljningen
6. Förlängt avtal om tjänsteköp
att förlänga avtalet till och med den 28 februari 2019
7. Nationell konferens
8. Förbundschefen informerar"""
MEETINGS = (
    # The day, the pasted agenda, annexes by the heading's first word, and what the secretary decides in other words.
    (date(2017, 2, 24), FIRST, {"Årsredovisning": 2, "Ansökan": 1, "Regionalt": 1}, {"Regionalt": "anmäla intresse"}),
    (
        date(2017, 4, 7),
        SECOND,
        {"Verksamhetsplan": 1, "Sammanträdesplan": 1},
        {"Verksamhetsplan": "godkänna verksamhetsplanen efter redigering"},
    ),
    (date(2017, 6, 8), THIRD, {"Ekonomisk": 1}, {"Nationell": "anmäla ordföranden till konferensen"}),
)


def list_questions(office, url):
    return sorted(note.title for note in list_notes(office.get(url).text))


def test_three_ordinary_meetings_are_asked_each_question_once(office, db_session, world, director, clock, as_user):
    db_session.add(Setting(name="appeal_court", value="Förvaltningsrätten i Umeå", changed_at=cycle.AFTERNOON))
    asked = []
    for day, pasted, annex_counts, decisions in MEETINGS:
        path = f"/sammantraden/{day}"
        meeting = make.create_meeting(
            db_session, world, held_on=day, digital_link="https://video.example/m" if day.month == 6 else ""
        )
        (url,) = office.get(f"{path}/dagordning").tree.xpath("//form[.//*[@name='headings']]/@action")
        office.post(url, data={"headings": pasted})
        db_session.expire_all()
        for item in load_agenda(db_session, meeting.id):
            for number in range(annex_counts.get(item.heading.split()[0], 0)):
                name = f"{item.heading} {number}"
                annex_files.add_annex(
                    db_session,
                    actor=director,
                    meeting=meeting,
                    item_id=item.id,
                    filename=f"{name}.txt",
                    content=name.encode(),
                )
        asked.append(list_questions(office, f"{path}/kallelse"))
        make.send_summons(db_session, world, meeting)
        clock.stop(f"{day}T15:10")
        office = as_user(world.director)
        cycle.open_with_duties(db_session, world, meeting)
        db_session.execute(update(Minutes).values(attestation_on=day + timedelta(days=7)))
        for paragraph in cycle.load_minutes_facts(db_session, meeting).paragraphs:
            if clause := decisions.get(paragraph.heading.split()[0]):
                texts = {"heading": paragraph.heading, "background": paragraph.background, "clauses": [clause]}
                paragraph_edits.save_paragraph(
                    db_session,
                    actor=director,
                    meeting=meeting,
                    paragraph_id=paragraph.id,
                    version=paragraph.version,
                    confirmed=True,
                    **texts,
                )
        (form,) = office.get(f"{path}/protokoll/skriv").tree.xpath("//form[contains(@action, '/klara')]")
        office.post(form.action, data={"paragraph": form.xpath(".//*[@name='paragraph']/@value")})
        asked.append(list_questions(office, f"{path}/las"))
        db_session.expire_all()
        cycle.close(db_session, world, meeting)
        cycle.freeze_and_sign(db_session, world, meeting)

    at_every_lock = ["Sluttiden är inte bekräftad", "Stämmer närvaron?"]
    assert asked == [
        [
            "Gäller beloppet en ansökan?",
            "Klubba har föreslagit vem som kallar",
            "Ärende 9 nämner bilaga 1, som inte är kopplad till någon av ärendets bilagor",
        ],
        at_every_lock,
        [],
        ["Ska uppdraget i § 20 följas upp?", *at_every_lock],
        [],
        ["Deltog någon på distans?", *at_every_lock],
    ]
