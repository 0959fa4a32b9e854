"""Enter the hard meeting through the pages, with the same content as through the services."""

import re
from collections.abc import Iterable
from typing import Any

from playwright.sync_api import expect

from app.meetings.minutes.domain.attendance.recusal_text import GROUND_WORDS
from app.meetings.minutes.domain.terms import RecusalGround
from tests.browser import acts
from tests.browser.acts import Visitor
from tests.factories.hard_meeting import HELD, ITEMS

MEETING = f"/sammantraden/{HELD}"
ATTENDANCE = f"{MEETING}/narvaro"
WRITE = f"{MEETING}/protokoll/skriv"
EXTENSION, BUDGET, APPLICATION, ELECTION, OPINION, PREMISES = (heading for heading, *_ in ITEMS)
HERE, AWAY = "Närvarande", "Frånvarande"
CALLED = {
    "Bo Almqvist": HERE,
    "Ann Edvall": HERE,
    "Kent Arvidsson": HERE,
    "Mia Brolin": HERE,
    "Mats Lundvall": "På distans",
    "Britt Westin": AWAY,
    "Asta Viklander": AWAY,
    "Hans Jonsered": HERE,
    "Jon Söderlind": HERE,
    "Rut Boman": HERE,
}
AT_PARAGRAPH = re.compile("^(Protokoll|Mötesläge) ")  # the editor, or meeting mode


def record_meeting(maj: Visitor, clock: Any) -> None:
    """Write down the whole meeting, from the roll call until the reasons of the dissent."""
    call_the_roll(maj)
    record_remote_attendance(maj)
    assign_attesters(maj)
    for part in (
        record_extension_item,
        record_budget_item,
        record_application_item,
        record_election_item,
        record_opinion_item,
        record_premises_item,
    ):
        part(maj)
    clock.stop("2017-02-24T14:35")
    close_meeting(maj)
    clock.stop("2017-02-24T09:00")  # when the services play it
    record_dissent_reasons(maj)


def call_the_roll(maj: Visitor) -> None:
    """Take the roll call; no substitute serves before the first §."""
    maj.goto(ATTENDANCE, "Närvaro")
    maj.link("Upprop", "Upprop")
    for name, answer in CALLED.items():
        expect(maj.page.locator("#uppropad")).to_have_text(name)
        maj.press(re.compile(f"^{answer}$"))
    maj.expect_text("Uppropet är klart: 5 av 6, beslutsför.")


def record_remote_attendance(maj: Visitor) -> None:
    """Enter the decision that allows remote attendance, and one audio-only participant."""
    maj.link("Ändra deltagande på distans", "Deltagande på distans")
    maj.fill("Beslutet som tillåter distans", "styrelsens beslut den 18 november 2016, § 62")
    maj.page.get_by_label("Jon Söderlind deltar", exact=True).select_option(label="På distans med bara ljud")
    maj.page.get_by_label("Varför Jon Söderlind deltar med bara ljud").fill(
        "att kameran på mötesplatsen har gått sönder"
    )
    maj.press("Spara deltagandet", "Närvaro")
    maj.expect_text("Med stöd av styrelsens beslut den 18 november 2016, § 62.")


def assign_attesters(maj: Visitor) -> None:
    """Choose who attests, and when."""
    maj.link("Ändra uppdrag och tider", "Uppdrag och tider")
    for name in ("Ann Edvall", "Kent Arvidsson"):
        maj.choose(name)
    maj.fill("Justeringens plats", "Kansliet i Älvby")
    maj.fill("Justeringens dag", "2017-03-06")
    maj.fill("Justeringens tid", "13:00")
    maj.press("Spara uppdrag och tider", "Närvaro")


def open_paragraph(maj: Visitor, heading: str) -> None:
    """Open the § about something in the editor, by the list of §§."""
    maj.goto(WRITE, "Protokoll")
    maj.open_paragraph(heading)


def save(maj: Visitor) -> None:
    """Press the button under the text."""
    maj.press(re.compile("^Spara$"), "Protokoll")
    maj.expect_text(re.compile(r"är sparad\.$"))


def save_and_confirm_decision(maj: Visitor) -> None:
    """Save typed att-satser, and answer that they follow the vote."""
    save(maj)
    maj.press(re.compile("^(Att-satserna följer propositionen|Beslutet utser den som vann)$"), "Protokoll")
    maj.expect_text(re.compile("^Maj Lindell har bekräftat"))


def record_extension_item(maj: Visitor) -> None:
    """Record two recusals, and a third that is examined and rejected."""
    open_paragraph(maj, EXTENSION)
    recuse(maj, "Kent Arvidsson", GROUND_WORDS[RecusalGround.REPRESENTS], substitute="Hans Jonsered")
    recuse(
        maj,
        "Mia Brolin",
        GROUND_WORDS[RecusalGround.PARTY],
        ruling="Prövat, jäv föreligger",
        raised_by="Ann Edvall",
        substitute="Jon Söderlind",
    )
    recuse(maj, "Mats Lundvall", GROUND_WORDS[RecusalGround.OTHER], ruling="Prövat, ej jäv", raised_by="Bo Almqvist")
    save(maj)


def recuse(
    maj: Visitor, name: str, ground: str, *, ruling: str = "", raised_by: str = "", substitute: str = ""
) -> None:
    """Write down a matter of recusal from the page of the §."""
    maj.link(re.compile("^Jäv$"), "Anteckna jäv")
    maj.select("Vem gäller det?", name)
    maj.choose(ground)
    if raised_by:
        maj.select("Vem väckte frågan?", raised_by)
    if ruling:
        maj.choose(ruling)
    if substitute:
        maj.select("Tjänstgör i stället", substitute)
    maj.press("Anteckna jävet", "Protokoll")
    maj.expect_text(re.compile("^Frågan om jäv är antecknad vid §"))


def record_attendance_exception(maj: Visitor, name: str, kind: str, heading: str, *, replaces: str = "") -> None:
    """Record an attendance change that applies to one § only."""
    maj.goto(ATTENDANCE, "Närvaro")
    maj.link(re.compile(f"närvaroändring för {name}$"), f"Närvaroändringar för {name}")
    maj.choose(kind)
    maj.select("Paragraf", heading)
    if replaces:
        maj.select("Tjänstgjorde för", replaces)
    maj.press("Lägg till närvaroändringen", f"Närvaroändringar för {name}")


def record_budget_item(maj: Visitor) -> None:
    """Record in meeting mode a substitute in the vacant seat and a tie broken by the chair."""
    record_attendance_exception(maj, "Rut Boman", "Tjänstgjorde vid paragrafen", BUDGET, replaces="En vakant plats")
    go_to_paragraph_in_meeting_mode(maj, BUDGET)
    maj.link(re.compile("^Yrkande$"), "Anteckna ett yrkande")
    record_motion(maj, "Bifall", "Kent Arvidsson", "Mia Brolin", add_another=True)
    record_motion(maj, "Avslag", "Mats Lundvall", add_another=True)
    record_motion(maj, "Ändring", "Ann Edvall", text="beloppet är 100 000 kr", withdrawn=True, add_another=False)
    record_proposition(maj, "bifall respektive avslag", "styrelsen bifaller förslaget")
    maj.link(re.compile("^Omröstning$"), "Anteckna en omröstning")
    record_open_ballot(maj, "att bifalla förslaget", "att avslå förslaget", no=("Ann", "Mats", "Rut"))
    maj.expect_text("Röstetalet är lika, 3 mot 3. Ordföranden avgör.")
    maj.page.get_by_role("group", name="Ordförandens utslagsröst").get_by_label("Ja").check()
    maj.press("Spara omröstningen", "Mötesläge")
    maj.link(re.compile("^Reservation$"), "Anteckna en reservation")
    maj.choose("Mats Lundvall")
    maj.select("Till förmån för", "Mats Lundvall")
    maj.press(re.compile("^Spara reservationen$"), "Mötesläge")
    maj.link("Ajournering", "Ajournera sammanträdet")
    maj.fill("Ajourneras kl.", "11:30")
    maj.fill("Återupptas kl.", "12:30")
    maj.press("Anteckna ajourneringen", "Mötesläge")
    maj.expect_text("Sammanträdet ajourneras kl. 11.30–12.30.")
    maj.link("Skriv protokollet", "Protokoll")
    save(maj)


def go_to_paragraph_in_meeting_mode(maj: Visitor, heading: str) -> None:
    """Go to a § in meeting mode."""
    maj.goto(f"{MEETING}/motet", "Mötesläge")
    if maj.scripted:
        maj.page.wait_for_load_state("networkidle")
    maj.page.get_by_text("Alla paragrafer").click()
    maj.page.get_by_role("button", name=heading).click()
    expect(maj.page.locator("[data-room-sheet] h2")).to_have_text(heading)
    if maj.scripted:
        maj.page.wait_for_load_state("networkidle")
    maj.wait_for_page("Mötesläge")


def record_motion(
    maj: Visitor, kind: str, *movers: str, text: str = "", reason: str = "", withdrawn: bool = False, add_another: bool
) -> None:
    """Record a motion; with ``add_another``, stay on the form for the next one."""
    for name in movers:
        maj.choose(name)
    maj.page.get_by_role("radio", name=kind, exact=True).check()
    maj.fill("Yrkar att", text)
    if reason:
        maj.fill("Återremiss: mottagare eller skäl", reason)
    if withdrawn:
        maj.choose("Yrkandet är återtaget")
    if add_another:
        maj.press("Spara och lägg till ett nytt", "Anteckna ett yrkande")
    else:
        maj.press("Spara yrkandet", AT_PARAGRAPH)


def record_proposition(maj: Visitor, question: str, outcome: str) -> None:
    """Record how the chair put the question and what the chair found."""
    maj.link(re.compile("^Proposition$"), "Anteckna en proposition")
    maj.choose(f"Proposition på {question}: {outcome}.")
    maj.press(re.compile("^Spara propositionen$"), AT_PARAGRAPH)


def record_open_ballot(
    maj: Visitor,
    yes: str,
    no_means: str,
    *,
    no: Iterable[str],
    abstains: Iterable[str] = (),
    labels: tuple[str, str] | None = None,
) -> None:
    """Record an open ballot: mark everybody as yes, then the noes and abstentions."""
    maj.choose(f"Ja: {yes}. Nej: {no_means}.")
    if labels:
        maj.page.get_by_text("Med egna ord", exact=True).click()
        maj.fill("Ja-röst innebär", labels[0])
        maj.fill("Nej-röst innebär", labels[1])
    all_yes_button = maj.page.get_by_role("button", name="Alla ja")
    if maj.scripted:
        all_yes_button.click()
    else:
        with maj.page.expect_navigation():
            all_yes_button.click()
    for word, names in (("Nej", no), ("Avstår", abstains)):
        for name in names:
            row = maj.page.get_by_role("group", name=re.compile(f"^{name} "))
            row.get_by_label(word, exact=True).check()
    maj.press("Spara omröstningen")


def record_application_item(maj: Visitor) -> None:
    """Two ballots; in the second a yes is for rejection. One abstains, one takes no part."""
    open_paragraph(maj, APPLICATION)
    maj.link(re.compile("^Yrkande$"), "Anteckna ett yrkande")
    record_motion(maj, "Återremiss", "Ann Edvall", reason="budgeten ska förtydligas", add_another=True)
    record_motion(maj, "Avslag", "Kent Arvidsson", add_another=False)
    maj.link("Deltar inte i beslutet", "Deltar inte i beslutet")
    maj.choose("Mia Brolin")
    maj.press("Spara markeringen", "Protokoll")
    record_proposition(maj, "återremiss mot avgörande i dag", "ärendet ska avgöras i dag")
    maj.link(re.compile("^Omröstning$"), "Anteckna en omröstning")
    maj.expect_text("Deltar inte i beslutet: Mia Brolin.")
    record_open_ballot(maj, "att avgöra ärendet i dag", "att återremittera ärendet", no=("Ann",))
    record_proposition(maj, "bifall respektive avslag", "styrelsen avslår förslaget")
    maj.link(re.compile("^Omröstning$"), "Anteckna en omröstning")
    labels = ("avslag på ansökan", "bifall till ansökan")
    sides = ("att avslå förslaget", "att bifalla förslaget")
    record_open_ballot(maj, *sides, no=("Mats",), abstains=("Ann",), labels=labels)
    clause = "motivera avslaget med att insatsen inte bygger på ett gemensamt behov"
    acts.fill_clauses(maj, [clause])
    save_and_confirm_decision(maj)
    maj.link("Yttrande eller anteckning", "Anteckna ett yttrande")
    maj.select("Av", "Ann Edvall")
    maj.fill("Text", "Jag hade velat se en fördjupad beredning innan styrelsen tog ställning.")
    maj.press(re.compile("^Spara yttrandet$"), "Protokoll")


def record_election_item(maj: Visitor) -> None:
    """Record a secret ballot whose tie is decided by lot."""
    open_paragraph(maj, ELECTION)
    maj.link(re.compile("^Omröstning$"), "Anteckna en omröstning")
    maj.link("Val med slutna sedlar", "Anteckna en omröstning")
    for row, name in enumerate(("Kent Arvidsson", "Mia Brolin")):
        maj.field("Kandidat").nth(row).fill(name)
        maj.field("Röster").nth(row).fill("2")
    maj.fill("Avstår eller blank", "1")
    maj.press("Spara omröstningen")
    maj.expect_text("Rösterna är lika för Kent Arvidsson och Mia Brolin. Lotten avgör.")
    maj.select("Lotten föll på", "Mia Brolin")
    maj.press("Spara omröstningen", "Protokoll")
    acts.fill_clauses(maj, ["välja Mia Brolin till representant i länsnätverket för 2017"])
    save_and_confirm_decision(maj)


def record_opinion_item(maj: Visitor) -> None:
    """Another chair, behind closed doors, attested at once."""
    record_attendance_exception(maj, "Ann Edvall", "Ledde paragrafen", OPINION)
    open_paragraph(maj, OPINION)
    maj.press("Stängda dörrar", "Protokoll")
    save(maj)
    maj.link("Justera omedelbart", re.compile("^Justera § .* omedelbart$"))
    maj.press(re.compile("^Justera §"), "Protokoll")
    maj.expect_text("Paragrafen justeras omedelbart.")


def record_premises_item(maj: Visitor) -> None:
    """Tabled until a day without a meeting in the plan."""
    open_paragraph(maj, PREMISES)
    maj.link("Ange utfall", "Utfall av")
    maj.choose("Bordläggs")
    maj.fill("Eller en annan dag", "2017-06-16")
    maj.press("Ange utfallet", "Protokoll")
    maj.expect_text(re.compile("^Utfallet av § .* är angivet"))


def close_meeting(maj: Visitor) -> None:
    maj.link("Avsluta sammanträdet", "Avsluta sammanträdet")
    maj.fill("Sammanträdet avslutas kl.", "14:30")
    maj.press("Avsluta sammanträdet", "Protokoll")


def record_dissent_reasons(maj: Visitor) -> None:
    """Write in the reasons that were handed in after the meeting."""
    open_paragraph(maj, BUDGET)
    maj.link(re.compile("^Ändra reservation"), "Ändra reservationen")
    maj.fill("Skriftlig motivering", "Utbildningen bör bekostas av medlemmarna var för sig.")
    maj.press("Spara reservationen", "Protokoll")
