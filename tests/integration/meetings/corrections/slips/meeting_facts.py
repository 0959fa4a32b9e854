"""The facts of a meeting, of its people and of the register, and how each is corrected at each stage."""

from tests.factories.office_files import word
from tests.integration.meetings.corrections.slips.meeting_chain import ADDRESSES
from tests.integration.meetings.corrections.slips.table import SIGNED_MINUTES, Fact, Refused, day
from tests.integration.meetings.corrections.slips.visitor import OFFICE, find_choice, list_names, upload

# The places that show what has been sent or signed by the end of a stage. A marker may remain there.
FROZEN = {
    "summoned": """page:meetings.sent_summons page:meetings.summons_file page:meetings.summons
        page:meetings.shared_annexes page:meetings.edit_annex""",
    # The agenda is closed as it was last sent, and the minutes take over.
    "opened": """page:meetings.agenda page:meetings.workspace page:meetings.copy_*
        page:reading.papers""",
    "locked": "page:minutes.voided*",
    "signed": SIGNED_MINUTES,
    "sent": "page:publication.proof*",
}


def change_meeting(chain, **values):
    chain.submit(chain.open_meeting("/andra"), "Spara", values)


def correct_day(chain):
    chain.submit(chain.follow(chain.open_meeting(), "Rätta dagen"), "Spara", held_on="2017-03-16")


def change_duties(chain, **values):
    chain.submit(chain.open_meeting("/narvaro/uppdrag"), "Spara", values)


def change_attester(chain):
    page = chain.open_meeting("/narvaro/uppdrag")
    chain.submit(page, "Spara", attesters=find_choice(page, "attesters", "Mia"), change="slip")
    chain.users["attester"] = chain.mia


def change_item(chain, values):
    chain.submit(chain.open_item(), "Spara ärendet", values)


def text_of_item(name, wrong, right, item_field, paragraph_field, typed, citing=""):
    """Return the fact for a text that the agenda has until the opening, and the § from then on."""
    return Fact(
        name,
        wrong,
        right,
        "file:protokoll page:published.word",
        f"meetings.item:{item_field} minutes.save:{paragraph_field}".replace("-0", "-N"),
        {
            "entered..summoned": lambda c: change_item(c, {item_field: typed}),
            "opened..locked": lambda c: c.save_paragraph({paragraph_field: typed}),
            "signed..sent": lambda c: c.rectify_paragraph(wrong, right),
        },
        stays_in={"signed": citing},
    )


def replace_annex(chain):
    page = chain.submit(chain.open_item(), "Spara ärendet", file=upload(word("Rättinnehåll"), "Offert.docx"))
    chain.submit(chain.follow(page, "Samma filnamn"), "Ersätt bilagan")


def correct_annex(chain):
    page = chain.follow(chain.open_paragraph(), "Rätta bilagorna")
    page = chain.submit(page, "Lägg till bilagan", file=upload(word("Rättinnehåll"), "Offert.docx"))
    chain.submit(page, "Återkalla bilaga 1")


def correct_commission(chain, **values):
    chain.submit(chain.follow(chain.open(chain.commission), "Rätta uppdraget"), "Spara", values)


def part_of_commission(name, wrong, right, field, value, was, should_be):
    def rectify(chain):
        chain.rectify_paragraph(was, should_be)
        correct_commission(chain, **{field: value(chain)})

    return Fact(
        name,
        wrong,
        right,
        "page:commissions.commission page:commissions.word",
        f"commissions.give:{field}",
        {"opened..locked": lambda c: correct_commission(c, **{field: value(c)}), "signed..sent": rectify},
    )


def correct_record(chain, **values):
    chain.submit(chain.follow(chain.open(chain.case), "Rätta handling 1"), "Spara", values)


def correct_delegated(chain, values):
    page = chain.follow(chain.open(chain.delegated), "Rätta beslutet")
    chain.delegated = chain.submit(page, "Registrera beslutet", values).request.path


def correct_notice(chain):
    page = chain.open_meeting("/efter")
    name = list_names(page, r"ratta-\d+-posted_on")[0]
    chain.submit(page, "Rätta dagen", {name: "2017-03-17", name.replace("posted_on", "all_boards"): "y"})


def correct_typed_address(chain):
    page = chain.follow(chain.open_meeting("/efter"), "Rätta adressen", beside="Städbolaget")
    chain.submit(page, "Skicka igen", address="rattbolag@stad.example")
    chain.rectify_paragraph("om kansliet", "om kontoret")  # which is sent to the same recipient


def correct_registrar(chain):
    chain.submit(chain.open(ADDRESSES), "Spara", registrar_5="rattregistrator@norrsele.example")


def correct_registrar_late(chain):
    correct_registrar(chain)
    chain.rectify_paragraph("möbler", "inventarier")  # which is sent to the same recipient


def correct_governing_file(chain):
    page = chain.follow(chain.open(chain.governing), "Rätta filen")
    chain.submit(page, "Spara", file=upload(word("Rättstyrtext"), "Resepolicy.docx"))


def correct_name_late(chain):
    chain.edit_person(chain.kent, family_name="Rättnamnsson")
    chain.rectify_first_page("Kent", name="Kent Rättnamnsson")


def swap_members(chain):
    chain.edit_seat(chain.mia, member_organisation_id=chain.world.members[3].id)
    chain.edit_seat(chain.mats, member_organisation_id=chain.world.members[4].id)


def swap_members_late(chain):
    swap_members(chain)
    chain.rectify_first_page("Mia", organisation="Älvby kommun")


def correct_role_late(chain):
    chain.edit_seat(chain.mats, role="regular")
    chain.rectify_first_page("Mats", role="regular")


def correct_attendance(chain):
    chain.set_present(chain.world.board_users[5], is_present=False)
    chain.set_present(chain.world.board_users[6], is_present=True)


def correct_attendance_late(chain):
    chain.rectify_first_page("Britt", presence="absent")
    chain.rectify_first_page("Asta", presence="present")


# A signed § is cited by its heading as it was signed, also where the next summons reports its rättelse.
_CITING_A_PARAGRAPH = """page:after.index page:appeals.new page:commissions.commission page:meetings.summons_draft
    file:kallelse mail:summons"""
_THE_LETTER = {"entered": "page:meetings.annex page:meetings.annex_page page:reading.paper*"}  # as it came in

FACTS = [
    Fact(
        "an extract's typed address",
        "felbolag@",
        "rattbolag@",
        "recipient:extract",
        "dispatch.send:*-address",
        {"sent": correct_typed_address},
        is_outside_minutes=True,
    ),
    Fact(
        "a ledamot's name",
        "Felnamnsson",
        "Rättnamnsson",
        "file:kallelse file:protokoll",
        "accounts.edit_person:family_name",
        {
            "entered..locked": lambda c: c.edit_person(c.kent, family_name="Rättnamnsson"),
            "signed..sent": correct_name_late,
        },
        is_outside_minutes=True,
    ),
    Fact(
        "a ledamot's e-mail address",
        "felpost@",
        "rattpost@",
        "recipient:summons",
        "accounts.edit_person:email",
        {"entered..sent": lambda c: c.edit_person(c.kent, email="rattpost@alvbygden.example")},
    ),
    Fact(
        "a role",
        "Mats Lundvall,? vice",
        "Mats Lundvall,? ledamot",
        "file:protokoll",
        "association.edit_seat:role",
        {"entered..locked": lambda c: c.edit_seat(c.mats, role="regular"), "signed..sent": correct_role_late},
        is_outside_minutes=True,
    ),
    Fact(
        "a member organisation",
        "Mia Brolin,? ledamot,? Norrsele",
        "Mia Brolin,? ledamot,? Älvby",
        "file:protokoll",
        "association.edit_seat:member_organisation_id",
        {"entered..locked": swap_members, "signed..sent": swap_members_late},
        is_outside_minutes=True,
    ),
    Fact(
        "the association's address",
        "Felgatan",
        "Rättgatan",
        "file:kallelse",
        "association.edit:postal_address",
        {"entered..sent": lambda c: c.submit(c.open("/forbundet/andra"), "Spara", postal_address="Rättgatan 12")},
    ),
    Fact(
        "a registrar's address",
        "felregistrator@",
        "rattregistrator@",
        "recipient:extract",
        "association.member_addresses:registrar_N",
        {"entered..signed": correct_registrar, "sent": correct_registrar_late},
    ),
    Fact(
        "the meeting's day",
        day("2017-03-14"),
        day("2017-03-16"),
        "file:protokoll page:meetings.index page:decisions.show",
        "meetings.new:held_on",
        {
            "entered..summoned": lambda c: change_meeting(c, held_on="2017-03-16"),
            "opened..locked": correct_day,
            "signed..sent": Refused(lambda c: c.open_meeting("/ratta-dag"), "nästa sammanträde"),
        },
        stays_in={"summoned": "page:registry.case"},  # the record of the summons
    ),
    Fact(
        "the meeting's time",
        "08[.:]17|T0[78]1700",
        "08[.:]43|T0[78]4300",
        "file:protokoll page:meetings.workspace page:planning.public_feed",
        "meetings.new:starts_at minutes.open_meeting:opened_at minutes.duties:opened_at",
        {
            "entered..summoned": lambda c: change_meeting(c, starts_at="08.43"),
            "opened..locked": lambda c: change_duties(c, opened_at="08.43"),
            "signed..sent": lambda c: c.rectify_first_page(opened_at="08.43"),
        },
        follows_in="page:meetings.workspace",
    ),
    Fact(
        "the meeting's place",
        "Felsalen",
        "Rättsalen",
        "file:protokoll page:meetings.workspace page:planning.public_feed",
        "meetings.new:place minutes.duties:place",
        {
            "entered..summoned": lambda c: change_meeting(c, place="Rättsalen"),
            "opened..locked": lambda c: change_duties(c, place="Rättsalen"),
            "signed..sent": lambda c: c.rectify_first_page(place="Rättsalen"),
        },
        follows_in="page:meetings.workspace",
    ),
    Fact(
        "the video link",
        "fellank",
        "rattlank",
        "mail:summons",
        "meetings.new:digital_link",
        {
            "entered..summoned": lambda c: change_meeting(c, digital_link="https://video.example/rattlank"),
            "opened..sent": Refused(lambda c: c.open_meeting("/andra"), "protokoll"),
        },
    ),
    Fact(
        "a seat's last day",
        day("2018-08-23"),
        day("2019-03-31"),
        "page:association.body",
        "association.edit_seat:valid_to",
        {"entered..sent": lambda c: c.edit_seat(c.world.board_users[9], valid_to="2019-03-31")},
    ),
    text_of_item(
        "a heading", "Felrubrik", "Rättrubrik", "heading", "heading", "Rättrubrik om möbler", _CITING_A_PARAGRAPH
    ),
    text_of_item(
        "a background", "Felbakgrund", "Rättbakgrund", "background", "background", "Rättbakgrund om kansliet."
    ),
    text_of_item("a presenter", "Felförare", "Rättförare", "presenter", "presented_by", "Frans Rättförare"),
    text_of_item("an att-sats", "felmöbler", "rättmöbler", "clauses-0", "clauses-0", "köpa rättmöbler"),
    Fact(
        "an annex",
        "Felinnehåll",
        "Rättinnehåll",
        "page:meetings.annex",
        "meetings.item:file",
        {
            "entered..summoned": replace_annex,
            "opened..locked": correct_annex,
            "signed..sent": Refused(lambda c: c.send(c.open_meeting("/bilaga/1/ta-bort"), "Ta bort"), "återkallas"),
        },
        # The office can still read the withdrawn file.
        stays_in={"opened": "page:meetings.annex page:meetings.annex_page page:reading.paper"},
    ),
    Fact(
        "who was present",
        "ersättare Britt Westin|Organisation Britt Westin",
        "ersättare Asta Viklander|Organisation Asta Viklander|Asta Viklander[^”]*närvar",
        "file:protokoll",
        "minutes.attendance:people-N-present",
        {"opened..locked": correct_attendance, "signed..sent": correct_attendance_late},
    ),
    Fact(
        "the justerare",
        "(utse|justera) Ann Edvall",
        "(utse|justera) Mia Brolin",
        "file:protokoll",
        "minutes.choose_attesters:attester minutes.duties:attesters",
        {
            "opened..locked": change_attester,
            "signed..sent": Refused(lambda c: c.open_meeting("/ratta-dag"), "rättelse"),
        },
    ),
    Fact(
        "the secretary",
        "Inga Stolt,? administratör, sekreterare",
        "Maj Lindell,? förbundschef, sekreterare",
        "file:protokoll",
        "minutes.duties:secretary",
        {
            "opened..locked": lambda c: c.set_secretary(OFFICE),
            "signed..sent": Refused(lambda c: c.open_meeting("/ratta-dag"), "rättelse"),
        },
    ),
    Fact(
        "who gets an extract",
        "medlem3@",
        "medlem2@",
        "recipient:extract",
        "minutes.save:dispatch_to",
        {
            "opened..locked": lambda c: c.save_paragraph(
                dispatch_to="Norrsele kommun\nFörsäkringskassan\nStädbolaget AB"
            ),
            "signed..sent": lambda c: c.rectify_paragraph("Region Älvlandet", "Försäkringskassan"),
        },
        stays_in={"opened": "recipient:circulation"},  # every member gets the whole minutes
    ),
    part_of_commission(
        "an uppdrag's task", "felanbud", "rättanbud", "what", lambda _: "ta in rättanbud", "felanbud", "rättanbud"
    ),
    part_of_commission(
        "an uppdrag's day", day("2017-05-09"), day("2017-05-19"), "due_on", lambda _: "2017-05-19", "9 maj", "19 maj"
    ),
    Fact(
        "the name of an uppdrag's owner",
        "Felmark",
        "Rättmark",
        "page:commissions.commission file:protokoll",
        "commissions.give:person",
        {"entered..sent": lambda c: c.edit_person(c.owner, family_name="Rättmark")},
        is_outside_minutes=True,
    ),
    Fact(
        "a delegation decision",
        f"Feldelegation|felfirman|{day('2017-02-21')}",
        "Rättdelegation",
        "page:minutes.latest_decisions file:kallelse",
        "delegation.new:heading delegation.new:clauses-N delegation.new:decided_on",
        {
            "entered..sent": lambda c: correct_delegated(
                c, {"heading": "Rättdelegation", "clauses-0": "anlita rättfirman", "decided_on": "2017-02-22"}
            )
        },
        # The replaced decision is kept with a label, and as a record in its case.
        # A meeting that has begun has been notified of it as it read.
        stays_in={"entered": "page:delegation.* page:minutes.*decisions page:registry.case", "opened": SIGNED_MINUTES},
    ),
    Fact(
        "a notice's day",
        day("2017-04-13"),  # the last day to appeal
        day("2017-04-07"),
        "page:after.index",
        "after.carry_out:notice-N-posted_on",
        {"sent": correct_notice},
    ),
    Fact(
        "a record's sender",
        "Felsändare",
        "Rättsändare",
        "page:registry.case",
        "saved_mail.propose:counterpart",
        {"entered..sent": lambda c: correct_record(c, counterpart="Rättsändare AB")},
        stays_in=_THE_LETTER,
    ),
    Fact(
        "a record's description",
        "Felbeskrivning",
        "Rättbeskrivning",
        "page:registry.index file:protokoll",
        "saved_mail.propose:content",
        {"entered..sent": lambda c: correct_record(c, content="Rättbeskrivning", approves_title="y")},
        is_outside_minutes=True,
        stays_in=_THE_LETTER,
    ),
    Fact(
        "a record's day",
        day("2017-02-09"),
        day("2017-02-23"),
        "page:registry.case",
        "saved_mail.propose:dated",
        {"entered..sent": lambda c: correct_record(c, dated="2017-02-23")},
        stays_in=_THE_LETTER,
    ),
    Fact(
        "a styrdokument's file",
        "Felstyrtext",
        "Rättstyrtext",
        "page:governing.file page:governing.public_file",
        "governing.new:file",
        {"entered..sent": correct_governing_file},
    ),
]
