"""A grant's life: the agreement, the payments, the reports and a claim."""

from typing import Any

from app.devtools.seed_files import one_page_pdf
from app.kernel.core.clock import today
from tests.server.whole_year.person import File, Person

OWNERS_GIRO, ASSOCIATIONS_GIRO = "670-6600", "5050-1055"
FINAL_WORDS = {"learned": "Parterna samverkar mer.", "taken_over": "Kommunen tar över arbetssättet."}


def scan_agreement(owner: Person) -> File:
    return File("Undertecknad.pdf", one_page_pdf(f"Undertecknad av {owner.name} och förbundet"))


def sign_agreement(owner: Person, director: Person) -> bytes:
    """Hand in and register a signed copy. Return the agreement as the owner fetched it."""
    agreement = owner.open_mail("/overenskommelse").download("Hämta som Word")
    owner.press("Lämna in överenskommelsen", file=scan_agreement(owner))
    director.start("Registrera underskriften").press("Registrera underskriften", signed_on=today())
    return agreement


def confirm_first_approver(director: Person, approver: Person) -> None:
    director.start("Ekonomi", "Utbetalningar", "Attestanter", f"Bekräfta {approver.name}")
    director.confirm("Bekräfta attestanten", checked=True)


def confirm_colleagues(approver: Person, *colleagues: Person) -> None:
    """Only the first approver can be confirmed by the director, who gives out the logins."""
    for colleague in colleagues:
        approver.start(f"Bekräfta {colleague.name} som attestant").confirm("Bekräfta attestanten", checked=True)


def request_payment(owner: Person, kronor: int, **invoice: Any) -> None:
    amount = {owner.start("Rekvirera upp till").find_field("Medfinansiering 2027"): kronor}
    owner.press("Spara och kontrollera", amount, purpose="Lön till en handledare", giro=OWNERS_GIRO, **invoice)
    owner.press("Skicka in rekvisitionen", {"send-assured": True})


def pay(director: Person, approver: Person, *, project_code: str) -> bytes:
    """One person checks the request and another approves it. Return the list for the accounting firm."""
    director.start("Granska rekvisition")
    is_new_account = director.has("label", "Jag har stämt av kontot")
    confirmation = {"check-confirmed": True} if is_new_account else {}
    has_conditions = director.has("label", "Jag har läst beslutets villkor")
    confirmation |= {"check-conditions_confirmed": True} if has_conditions else {}
    director.press("Lämna .* till attest", confirmation | {"check-project_code": project_code})
    assert not director.has("button", "Attestera")
    conditions = {"approve-conditions_confirmed": True} if has_conditions else {}
    approver.start("Attestera").confirm("Attestera", **conditions)
    director.start("Skapa en utbetalningslista").press("Skapa en utbetalningslista")
    payment_list = director.download("Hämta som Excel")
    director.press("Registrera listan som betald", day=today())
    return payment_list


def report(owner: Person, director: Person, **fields: Any) -> None:
    send_report(owner, **fields)
    director.start("Granska .*rapport").press("Godkänn rapporten")


def send_report(owner: Person, *, used: int, women: int, men: int, **fields: Any) -> None:
    """Send in the report that is due. All its participants began in the period and went on to work."""
    owner.start("Skicka in .*rapport")
    for row in ("new", "ended", "why-work"):
        fields |= {f"{row}-women": women, f"{row}-men": men}
    fields |= {"from-af": women + men, owner.find_field("Använt: Medfinansiering"): used}
    owner.press("Granska och skicka in", fields, happened="Allt går enligt plan.").press("Skicka in rapporten")


def accept_report_except(director: Person, kronor: int, reason: str) -> None:
    director.start("Granska .*rapport")
    fields = {director.find_field("Godtas inte: Medfin"): kronor, director.find_field("Skäl: Medfin"): reason}
    director.press("Godkänn rapporten", fields, within="Godtas inte")


def end_early(director: Person, name: str, last_day: str) -> None:
    director.start("Ansökningar", name).press("Avsluta insatsen").press("Avsluta ändå", last_day=last_day)


def claim(director: Person, name: str, kronor: int) -> None:
    director.start("Ansökningar", name, "Ekonomi", "Återkräv medel")
    note = "Medlen kommer inte att användas."
    director.press("Skicka återkravet", amount=kronor, may_exceed_debt=True, giro=ASSOCIATIONS_GIRO, note=note)


def register_repayment(director: Person, name: str, kronor: int) -> None:
    director.start("Ansökningar", name, "Ekonomi", "Registrera en återbetalning")
    amount = {director.find_field("Medfinansiering 2027"): kronor}
    director.press("Registrera återbetalningen", amount, day=today(), goes_to="De återförs", note="Verifikation A 12")


def settle(director: Person, name: str) -> None:
    director.start(f"Slutreglera {name}").press("Slutreglera insatsen")
    director.start(f"Avsluta {name}").press("Avsluta insatsen").press("Avsluta insatsen")  # it asks once more
