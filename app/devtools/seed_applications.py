"""Whole applications: Vägen vidare with the real facts, and invented ones made after it."""

from copy import deepcopy
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from app.devtools.seed_files import read_seed
from app.kernel.text.rich.notation import Notation, parse_notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import is_plain, pack_texts

Answers = dict[str, dict[str, Any]]

VAGEN_VIDARE: Answers = read_seed("vagen-vidare")

# The shares of a year's amount that go to each kind of cost; the last one takes what is left.
_SHARES = (("staff", "Personal", 78), ("premises", "Lokaler", 12), ("other", "Övrigt", 0))
_PARTIES = {"state_af": "Arbetsförmedlingen", "state_fk": "Försäkringskassan"}


@dataclass(frozen=True, slots=True)
class SeedInitiative:
    """What is particular to one initiative; ``kronor`` is applied for, by calendar year."""

    name: str
    owner: str
    organisation_number: str
    municipality: str
    starts_on: date
    ends_on: date
    kronor: tuple[tuple[int, int], ...]
    summary: str
    need: str
    target: str
    in_short: str = ""  # the summary, when that is one sentence
    kind: str = "new"
    direction: str = "individual"
    form: str = "municipality"
    ages: tuple[int, int] = (16, 64)
    women: int = 15
    men: int = 15
    contact: str = "Fatima Hadad"
    email: str = "fatima@sokande.example"
    answers: str = ""  # a file in ``demonstration/`` whose answers replace the short ones
    prose: Answers = field(default_factory=dict)  # single answers that do the same

    @property
    def ore(self) -> int:
        """The total amount applied for, in öre."""
        return sum(amount for _, amount in self.kronor) * 100


def build_answers(seed: SeedInitiative) -> Answers:
    """Return complete answers of an application for the initiative; its budget adds up."""
    answers = deepcopy(VAGEN_VIDARE)
    answers["organisation"] |= {
        "name": seed.owner,
        "organisation_number": seed.organisation_number,
        "form": seed.form,
    } | _describe_owner(seed)
    answers["organisation"].pop("cfar", None)
    answers["contacts"] = {"people": _build_contacts(seed)}
    answers["initiative"] |= {
        "name": seed.name,
        "kind": seed.kind,
        "direction": seed.direction,
        "municipalities": [seed.municipality],
        "starts_on": seed.starts_on.isoformat(),
        "ends_on": seed.ends_on.isoformat(),
        "in_short": seed.in_short or seed.summary,
        "summary": seed.summary,
    }
    answers["need"] = {"background": seed.need, "need": seed.need, "analysis": seed.need}
    answers["target_group"] = {
        "description": seed.target,
        "age_from": seed.ages[0],
        "age_to": seed.ages[1],
        "women": seed.women,
        "men": seed.men,
    }
    answers["activities"]["plan"] = [
        {
            "activity": "Uppstart, genomförande och avslut",
            "starts_on": seed.starts_on.isoformat(),
            "ends_on": seed.ends_on.isoformat(),
            "responsible": "Projektledaren",
        }
    ]
    answers["parties"] |= {"owner": seed.owner, "parties": _build_parties(seed)}
    answers["staffing"] = {
        "posts": [{"post": "Projektledare", "percent": 100, "employer": seed.owner}],
        "text": "Projektledaren leder arbetet tillsammans med parternas handläggare.",
    }
    answers["budget"] = _build_budget(seed)
    for key, texts in seed.prose.items():
        answers[key] |= texts
    if seed.answers:
        for key, written in read_seed(seed.answers).items():
            answers[key] |= pack_texts({name: _format_as_in_editor(value) for name, value in written.items()})
    return answers


def _format_as_in_editor(value: Any) -> Any:
    """Turn the hyphens and tabs of a text into a list and a table."""
    if not isinstance(value, str) or is_plain(blocks := parse_notation(value, Notation.PASTED)):
        return value
    return RichText.from_blocks(blocks, value.replace("\n- ", "\n• "))


def _describe_owner(seed: SeedInitiative) -> dict[str, str]:
    if seed.form == "municipality":
        return {
            "employees": "251-",
            "postal_address": f"Stadshuset, {seed.municipality}",
            "visiting_address": "Stora torget 1",
            "workplace": "Socialförvaltningen",
            "email": "kommunen@sokande.example",
        }
    return {
        "employees": "1-10",
        "postal_address": f"Box 12, {seed.municipality}",
        "visiting_address": "Verkstadsgatan 4",
        "workplace": seed.owner,
        "email": "info@sokande.example",
    }


def _build_contacts(seed: SeedInitiative) -> list[dict[str, str]]:
    return [
        {
            "role": "contact",
            "name": seed.contact,
            "title": "projektutvecklare",
            "telephone": "0910-555 01",
            "email": seed.email,
        },
        {
            "role": "signatory",
            "name": "Birger Norlander",
            "title": "förvaltningschef",
            "email": "birger@sokande.example",
        },
    ]


def _build_parties(seed: SeedInitiative) -> list[dict[str, str]]:
    others = [
        {"party_type": kind, "name": name, "contribution": "Anvisar deltagare, ingår i styrgrupp."}
        for kind, name in _PARTIES.items()
    ]
    owner_party = {
        "party_type": "municipality" if seed.form == "municipality" else "other",
        "name": seed.owner,
        "contribution": "Driver insatsen och leder personalen.",
    }
    return [owner_party, *others]


def _build_budget(seed: SeedInitiative) -> dict[str, Any]:
    years = {str(year): amount * 100 for year, amount in seed.kronor}
    costs = [_build_cost_row(category, text, years, share) for category, text, share in _SHARES]
    rest = {year: ore - sum(c["amounts"][year] for c in costs[:-1]) for year, ore in years.items()}
    costs[-1]["amounts"] = rest
    return {"periods": list(years), "costs": costs, "financing": [], "applied": years}


def _build_cost_row(category: str, text: str, years: dict[str, int], share: int) -> dict[str, Any]:
    amounts = {year: ore // 100 * share // 100 * 100 for year, ore in years.items()}
    return {"category": category, "text": text, "financier": "association", "amounts": amounts}
