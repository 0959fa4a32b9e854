"""The facts of an application and its grant, and how each is corrected at each stage."""

from tests.factories.office_files import word
from tests.integration.meetings.corrections.slips.grant_chain import MEETING
from tests.integration.meetings.corrections.slips.table import SIGNED_MINUTES, Fact, Refused, day, kronor
from tests.integration.meetings.corrections.slips.visitor import CHAIR, COLLEAGUE, MEMBER, list_names, upload

# The places that show what has been sent or signed by the end of a stage. A marker may remain there.
FROZEN = {
    "entered": "page:applications.difference page:applications.submission*",  # the versions of the application
    # The board's papers are closed as they were last sent, and the minutes take over.
    "opened": """page:meetings.* page:reading.papers page:applications.preparation_brief
        page:applications.preparation_document page:applications.group_report_file""",
    "locked": "page:minutes.voided*",
    "decided": SIGNED_MINUTES,
    "agreed": """page:applications.agreement* page:applications.offered_agreement page:applications.letter*
        page:applications.remove_file file:overenskommelse page:registry.case""",
    "requested": "page:requisitions.word",
    "paid": "page:requisitions.show",
    "reported": "page:reports.word",
}
PARAGRAPH = f"{MEETING}/paragraf/6/ratta"


def open_amendment(chain):
    return chain.follow(chain.open(chain.application), "Rätta uppgifterna")


def amend(chain, **values):
    save_amendment(chain, open_amendment(chain), **values)


def save_amendment(chain, page, **values):
    page = chain.send(page, "Spara rättelsen", values)
    if list_names(page, "group_saw"):  # asked once the group has the application
        page = chain.send(page, "Spara rättelsen", group_saw="right")
    assert page.status_code == 200, page.words


def rectify(chain, **values):
    page = chain.follow(open_amendment(chain), "Rätta beslutet i protokollet")
    chain.rectify(page.request.path, [CHAIR, MEMBER], values)


def try_to_rectify(chain, **values):
    return chain.send(chain.open(PARAGRAPH), "Granska", values, reason="Uppenbart skrivfel.")


def of_application(name, wrong, right, reaches, stays_in=None, /, **values):
    """Return a fact that is no part of the decision, and so can be corrected at any time."""
    fields = " ".join(f"registering.register:{field}" for field in values)
    return Fact(
        name,
        wrong,
        right,
        reaches,
        fields,
        {"entered..reported": lambda c: amend(c, **values)},
        is_outside_minutes=True,
        stays_in=stays_in or {},
    )


def change_contact(chain):
    page = chain.follow(open_amendment(chain), "Rätta eller byt kontakt")
    chain.submit(page, "Byt kontakt", given_name="Rut", family_name="Rättsson", email="rut@ratt.example")


def correct_signing(chain, **values):
    page = chain.follow(chain.open(f"{chain.application}/overenskommelse"), "Rätta dagen eller filen")
    chain.submit(page, "Spara rättelsen", values)


def change_proposal(chain, **values):
    chain.submit(chain.open(f"{chain.application}/forslag"), "Spara förslaget", values)
    chain.submit_if_offered(f"{chain.application}/forslag", "Byt förslag på dagordningen")  # once it has been sent


def change_ruling(chain, **values):
    chain.submit(chain.open(f"{MEETING}/protokoll/skriv?oppen=6"), "Spara", values, at="skriv/6")


def replace_file(chain):
    page = chain.follow(chain.open(chain.application), "Rätta ansökans fil")
    page = chain.submit(page, "Läs in", file=upload(word("Rättfilens text"), "Ansökan.docx"))
    save_amendment(chain, page)


def correct_position(chain):
    page = chain.follow(chain.open(chain.application), "Rätta ställningstagandet")
    chain.write_position(page, ore_2018="282828", text="Rättskälet gäller.")


def move_group_meeting(chain):
    chain.submit(chain.open(chain.group), "Flytta mötet", held_on="2017-02-17")


def correct_request(chain, values):
    page = chain.follow(chain.open(chain.request, COLLEAGUE), "Rätta rekvisitionen")
    chain.submit(page, "Rätta rekvisitionen", {list_names(page, name)[0]: value for name, value in values.items()})


def open_request_correction(chain):
    return chain.open(f"{chain.request}/ratta", COLLEAGUE)


def correct_report(chain):
    page = chain.submit(chain.open(f"{chain.initiative}/rapporter/1", COLLEAGUE), "Rätta rapporten")
    chain.write_report(page, "6464", 737, reason="Två siffror var felskrivna.")


FACTS = [
    of_application(
        "the name",
        "Felnamnet",
        "Rättnamnet",
        "file:protokoll file:overenskommelse file:rekvisition page:payments.list_workbook page:grants.as_json",
        # The records of earlier papers, and the annex as the signed minutes name it.
        {"on_agenda": "page:registry.case", "decided": "page:applications.remove_file"},
        name="Rättnamnet",
    ),
    of_application(
        "the summary",
        "felmålgruppen",
        "rättmålgruppen",
        "page:applications.workspace",
        in_short="Stöd till rättmålgruppen.",
    ),
    Fact(
        "the contact",
        "Felsson|ulla@fel",
        "Rättsson|rut@ratt",
        "page:applications.workspace recipient:initiative",
        "registering.register:contact_name registering.register:contact_email",
        {"entered..reported": change_contact},
        is_outside_minutes=True,
    ),
    Fact(
        "the day of the agreement",
        day("2017-03-19"),
        day("2017-03-20"),
        "page:applications.agreement",
        "applications.sign_agreement:signed_on",
        {"agreed..reported": lambda c: correct_signing(c, signed_on="2017-03-20")},
        is_outside_minutes=True,
    ),
    of_application(
        "the signatory",
        "Felström",
        "Rättström",
        "file:overenskommelse page:requisitions.write",
        {"requested": "page:requisitions.* page:payees.* file:rekvisition"},
        signatory="Rune Rättström, chef",
    ),
    of_application(
        "the day of arrival",
        day("2017-01-09"),
        day("2017-01-13"),
        "page:registry.case file:overenskommelse",
        received_on="2017-01-13",
    ),
    Fact(
        "the applicant",
        "Felby",
        "Rättvik",
        "file:protokoll file:overenskommelse page:grants.as_json",
        "registering.register:organisation",
        {
            "entered..locked": lambda c: amend(c, organisation="Rättvik kommun"),
            "decided..agreed": lambda c: rectify(c, ruling_organisation="Rättvik kommun"),
            "requested": Refused(lambda c: try_to_rectify(c, ruling_organisation="Rättvik kommun"), "återta"),
            "paid..reported": lambda c: rectify(c, ruling_organisation="Rättvik kommun"),
        },
        stays_in={"paid": "page:payments.* page:money.* page:payees.* page:followup.initiative"},  # who was paid
    ),
    Fact(
        "the first day",
        day("2017-04-07"),
        day("2017-04-11"),
        "file:overenskommelse page:grants.as_json",
        "registering.register:starts_on",
        {
            "entered..locked": lambda c: amend(c, starts_on="2017-04-11"),
            "decided..paid": lambda c: rectify(c, ruling_starts_on="2017-04-11"),
            "reported": Refused(lambda c: try_to_rectify(c, ruling_starts_on="2017-04-11"), "Ansök om en ändring"),
        },
    ),
    Fact(
        "the last day",
        day("2018-11-27"),
        day("2018-10-29"),
        "file:overenskommelse page:grants.as_json",
        "registering.register:ends_on applications.proposal:ends_on",
        {
            "entered..locked": lambda c: amend(c, ends_on="2018-10-29"),
            "decided": lambda c: rectify(c, ruling_ends_on="2018-10-29"),
            "agreed..reported": Refused(
                lambda c: try_to_rectify(c, ruling_ends_on="2018-10-29"), "ansök om en ändring"
            ),
        },
        # A rättelse changes what is granted, and the decision then states both that day and the one applied for.
        stays_in={"decided": "page:applications.* page:registry.case file:beslutsmeddelande mail:application"},
    ),
    Fact(
        "the amount applied for",
        f"{kronor(413717)}|{kronor(525028)}",
        f"{kronor(431771)}|{kronor(543082)}",
        "file:protokoll page:applications.workspace",
        "registering.register:ore_N",
        {
            "entered..locked": lambda c: amend(c, ore_2018="431771"),
            "decided..reported": Refused(open_amendment, "rättelse"),
        },
    ),
    Fact(
        "the file",
        "Felfilens",
        "Rättfilens",
        "page:applications.file",
        "registering.register:file",
        {
            "entered..summoned": replace_file,
            "opened..reported": Refused(lambda c: c.follow(c.open(c.application), "Rätta ansökans fil"), "Diarieför"),
        },
    ),
    Fact(
        "the group's meeting day",
        day("2017-02-13"),
        day("2017-02-17"),
        "page:applications.group_meeting file:protokoll",
        "applications.prepare:meets_on",
        {"with_group..reported": move_group_meeting},
        # The summons and the report that have been sent are named after the day.
        stays_in={
            "with_group": "page:registry.case page:registry.index",
            "summoned": "page:meetings.agenda",
            "opened": SIGNED_MINUTES,
        },
    ),
    Fact(
        "the group's position",
        f"{kronor(313131)}|{kronor(413131)}|Felskälet",
        f"{kronor(282828)}|{kronor(382828)}",
        "file:protokoll file:overenskommelse",
        "applications.group_meeting:roundN-ore_N applications.group_meeting:roundN-text "
        "applications.proposal:ore_N_N applications.proposal:reasons",
        {
            "position..summoned": correct_position,
            "opened..reported": Refused(lambda c: c.open(f"{c.application}/beredning/ratta"), "paragrafen"),
        },
    ),
    Fact(
        "a condition",
        "Felvillkoret",
        "Rättvillkoret",
        "file:protokoll file:overenskommelse",
        "applications.proposal:conditions",
        {
            "on_agenda..summoned": lambda c: change_proposal(c, conditions="Rättvillkoret ska följas."),
            "opened..locked": lambda c: change_ruling(c, ruling_conditions="Rättvillkoret ska följas."),
            "decided..reported": lambda c: rectify(c, ruling_conditions="Rättvillkoret ska följas."),
        },
        # The board's decision is then another than the proposal that it got, which is printed as such.
        stays_in={"opened": f"{SIGNED_MINUTES} page:applications.workspace"},
    ),
    Fact(
        "a request's amount",
        kronor(7171),
        kronor(7272),
        "page:payments.list_workbook page:money.show",
        "requisitions.write:line-*",
        {
            "requested": lambda c: correct_request(c, {"line-2017.*": "7272"}),
            "paid..reported": Refused(open_request_correction, "Återkräv medel"),
        },
    ),
    Fact(
        "the bankgiro",
        "5050-1055",
        "5402-9681",
        "page:payments.list_workbook",
        "requisitions.write:giro",
        {
            "requested": lambda c: correct_request(c, {"giro": "5402-9681"}),
            "paid..reported": Refused(open_request_correction, "Återkräv medel"),
        },
    ),
    Fact(
        "the payee",
        "7 (171|272) kr till Felby",
        "Rättbolaget",
        "page:payments.show_list",
        "",
        {
            "requested": lambda c: correct_request(c, {"payee": "Rättbolaget AB"}),
            "paid..reported": Refused(open_request_correction, "Återkräv medel"),
        },
    ),
    Fact(
        "a payment's day",
        day("2017-07-11"),
        day("2017-07-07"),
        "page:money.show",
        "payments.list_paid:day",
        {
            "paid..reported": lambda c: c.submit(
                c.open(c.request, COLLEAGUE), "Rätta dagen", {"redate-day": "2017-07-07"}
            )
        },
    ),
    Fact(
        "a report's figures",
        f"{kronor(6363)}|{kronor(731)}",
        f"{kronor(6464)}|{kronor(737)}",
        "page:reports.report",
        "reports.write:used-* reports.write:new-women reports.write:from-af",
        {"reported": correct_report},
        stays_in={"reported": "page:reports.report"},  # in its table of changes
    ),
]
