"""The accounting firm's books for 2027, as an SIE 4 file."""

from collections import Counter

from tests.server.whole_year.association import KOMMUN, NAME, NUMBER
from tests.server.whole_year.budgets import OWN_PROJECT
from tests.server.whole_year.person import File, Person

VAT, BANK, EQUITY, ACCRUED = 1670, 1940, 2010, 2970
STATE, REGION, MUNICIPALITY = 3510, 3520, 3530
GRANTS, SALARIES, RENT, AUDIT = 4538, 5100, 6010, 7451
ACCOUNTS = {
    VAT: "Ingående moms",
    BANK: "Bank",
    EQUITY: "Eget kapital",
    ACCRUED: "Upplupna kostnader",
    STATE: "Driftbidrag från staten",
    REGION: "Driftbidrag från Region Västerbotten",
    MUNICIPALITY: f"Driftbidrag från {KOMMUN}",
    GRANTS: "Bidrag till insatser",
    SALARIES: "Löner",
    RENT: "Lokalhyra",
    AUDIT: "Räkenskapsrevision",
}
PROJECTS = {"11": "Steget vidare", "12": "Bron", "21": OWN_PROJECT}
OPENING = {BANK: 900_000, EQUITY: -900_000}
VOUCHERS = [  # day, debit, credit, kronor, project
    ("0203", BANK, STATE, 700_000, ""),
    ("0203", BANK, REGION, 350_000, ""),
    ("0203", BANK, MUNICIPALITY, 350_000, ""),
    ("0322", GRANTS, BANK, 300_000, "11"),
    ("0810", GRANTS, BANK, 150_000, "11"),
    ("0810", GRANTS, BANK, 350_000, "12"),
    ("0810", VAT, BANK, 87_500, ""),
    ("1108", BANK, GRANTS, 20_000, "11"),
    ("1231", GRANTS, ACCRUED, 30_000, "12"),
    ("1231", GRANTS, BANK, 180_000, "21"),
    ("1231", SALARIES, BANK, 377_000, ""),
    ("1231", RENT, BANK, 50_000, ""),
    ("1231", AUDIT, BANK, 15_000, ""),
]


def is_result_account(account: int) -> bool:
    return account >= 3000


def compute_balances() -> Counter[int]:
    """Return each account's balance at the end of the year; credit is negative."""
    balances = Counter(OPENING)
    for _, debit, credit, kronor, _ in VOUCHERS:
        balances.update({debit: kronor, credit: -kronor})
    return balances


def build_sie() -> File:
    lines = ["#FLAGGA 0", "#FORMAT PC8", "#SIETYP 4", f'#FNAMN "{NAME}"', f"#ORGNR {NUMBER}"]
    lines += ["#RAR 0 20270101 20271231", "#RAR -1 20260101 20261231", "#OMFATTN 20271231", '#DIM 6 "Projekt"']
    lines += [f'#KONTO {account} "{name}"' for account, name in ACCOUNTS.items()]
    lines += [f'#OBJEKT 6 {code} "{name}"' for code, name in PROJECTS.items()]
    lines += [f"#{tag} {account} {kronor}" for tag in ("IB 0", "UB -1") for account, kronor in OPENING.items()]
    lines += [f"#RES -1 {STATE} -500000", f"#RES -1 {GRANTS} 500000"]
    for account, kronor in compute_balances().items():
        lines.append(f"#{'RES' if is_result_account(account) else 'UB'} 0 {account} {kronor}")
    for number, (day, debit, credit, kronor, project) in enumerate(VOUCHERS, 1):
        lines += [f"#VER A {number} 2027{day}", "{"]
        for account, amount in ((debit, kronor), (credit, -kronor)):
            dimension = f"6 {project}" if project and is_result_account(account) else ""
            lines.append(f"#TRANS {account} {{{dimension}}} {amount}")
        lines.append("}")
    return File("2027.se", "\r\n".join(lines).encode("cp437"))


def import_books(director: Person) -> None:
    director.start("Ekonomi", "Bokföring").press("Läs in filen", file=build_sie())
    director.press("Ja, gå vidare").press("Spara kopplingen").press("Använd bokföringen")
