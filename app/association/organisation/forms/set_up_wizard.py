"""The forms of the wizard that sets up a new association."""

import re

from wtforms.validators import Optional
from wtforms.widgets import TelInput

from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.domain.numbers import Numbered
from app.association.organisation.forms.association import Serial
from app.association.organisation.forms.fields import ADDRESS
from app.kernel.http.forms import EmailField, Form, LongTextField, RequiredPasswordField, TextField
from app.kernel.text.cleaning import strip_list_marker


class SetUpCodeForm(Form):
    """The set-up code, which only the server's operator knows."""

    code = TextField("Kod", "Skriv koden.", limit=40, description="Tolv tecken, som ABCD-EFGH-IJKL.")


class SetUpMembersForm(Form):
    """The members, written all at once when the association is set up."""

    employment = TextField("Arbetsförmedlingen", limit=100)
    insurance = TextField("Försäkringskassan", limit=100)
    regions = LongTextField(
        "Region", plain="list", limit=300, description="Regionens hela namn. Är de flera, en på varje rad."
    )
    municipalities = LongTextField(
        "Kommuner", plain="list", limit=1200, description="Kommunernas hela namn, en på varje rad."
    )

    def to_members(self) -> list[tuple[str, PartyType]]:
        """Return every name that was typed, with its party type."""
        groups = (
            (self.employment, PartyType.STATE_AF),
            (self.insurance, PartyType.STATE_FK),
            (self.regions, PartyType.REGION),
            (self.municipalities, PartyType.MUNICIPALITY),
        )
        return [
            (name, party_type)
            for field, party_type in groups
            for typed_line in (field.data or "").splitlines()
            for line in re.split(r"[,;]| och " if "," in typed_line else r"[,;]", typed_line)
            if (name := strip_list_marker(line.strip()).strip())
        ]


class SetUpBoardForm(Form):
    """What the board is called, and how far its §§ and the register have come this year."""

    board_name = TextField(
        "Vad kallas styrelsen?",
        "Fyll i vad styrelsen kallas.",
        limit=100,
        description="Namnet står i kallelser och protokoll.",
    )
    appeal_court = LongTextField(
        "Förvaltningsrätt som styrelsens beslut överklagas till",
        plain="address",
        limit=ADDRESS,
        description="Namn och postadress. Står i anslag och beslutsbrev, och kan anges senare.",
    )
    next_paragraph = Serial("Styrelsens nästa § i år", Optional(), description="Slutade ni på § 56 skriver du 57.")
    next_case = Serial(
        "Nästa löpnummer i diariet i år", Optional(), description="Är ärende 13 årets senaste skriver du 14."
    )

    def to_numbers(self) -> dict[Numbered, int]:
        """Return the numbers that were typed."""
        fields = {Numbered.PARAGRAPHS: self.next_paragraph, Numbered.CASES: self.next_case}
        return {numbered: field.data for numbered, field in fields.items() if field.data}


class SetUpDirectorForm(Form):
    """Who sets up the association and becomes its director."""

    given_name = TextField("Förnamn", "Fyll i ditt förnamn.", limit=100)
    family_name = TextField("Efternamn", "Fyll i ditt efternamn.", limit=100)
    email = EmailField("E-postadress", "Fyll i din e-postadress.", description="Du loggar in med den.")
    telephone = TextField("Telefon", limit=50, widget=TelInput())


class SetUpPasswordForm(Form):
    """The director's password; the last thing, so that it is kept nowhere on the way."""

    password = RequiredPasswordField(
        "Välj ett lösenord",
        "Välj ett lösenord.",
        description="Minst 12 tecken. Några ord efter varandra är lätta att minnas.",
    )
    again = RequiredPasswordField("Samma lösenord en gång till", "Skriv lösenordet en gång till.")
