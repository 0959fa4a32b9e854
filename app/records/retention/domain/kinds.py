"""The one table of what Klubba keeps. Pure.

The plan, the description, the record of processing and the privacy notice are all made from it.
"""

from dataclasses import dataclass
from enum import StrEnum


class Disposable(StrEnum):
    """The record kinds that can be given a term. The values are stored and used in URLs."""

    SUMMONSES = "kallelser"
    PAYMENTS = "rekvisitioner"
    OTHER_CASES = "ovriga-arenden"
    REQUESTS = "utlamnanden"
    EMAILS = "e-post"
    DRAFTS = "utkast"


@dataclass(frozen=True, slots=True)
class Disposal:
    """How a kind is disposed of. Years count from the end of the year that ``start`` names."""

    key: Disposable
    start: str
    effect: str
    proposed_years: int | None
    least_years: int = 1


@dataclass(frozen=True, slots=True)
class RecordKind:
    """A kind of record that Klubba keeps; ``fixed_term`` applies until a term is entered.

    A table that no kind lists goes with the row that its rows belong to (``queries.holdings.find_kind``).
    """

    name: str
    purpose: str
    legal_ground: str
    subjects: str
    data: str
    readers: str
    tables: tuple[str, ...]
    fixed_term: str = "Bevaras"
    disposal: Disposal | None = None

    @property
    def is_preserved(self) -> bool:
        """Whether it is kept for good, unless the association decides to dispose of it."""
        return self.fixed_term.startswith("Bevaras")


UNUSED_LOGIN_MONTHS = 12

_DUTY = "Rättslig förpliktelse (artikel 6.1 c)"
_PUBLIC_TASK = "Uppgift av allmänt intresse (artikel 6.1 e)"
_BOARD = "Kansli, styrelse och revisorer"
_REGISTRY = "Kansli och revisorer"
_OFFICIALS = "Förtroendevalda, anställda och andra som deltar i sammanträden"

KINDS = (
    RecordKind(
        "Protokoll och beslut",
        "Dokumentera, justera och expediera förbundets beslut",
        _DUTY,
        f"{_OFFICIALS}, samt de som ett ärende gäller",
        "Namn, uppdrag, närvaro, jäv, yrkanden, röster och underskrifter",
        f"{_BOARD}. Granskade protokoll kan publiceras på webben",
        (
            *("meeting", "attendance", "attendance_change", "non_participation", "motion_mover"),
            *("vote", "dissent", "statement", "signer", "attestation", "signing_request"),
            *("review_reading", "review_mark", "review_comment", "review_word_edit", "review_draft_request"),
            *("review_refusal", "review_reminder", "correction", "signed_ruling", "commission"),
            *("correction_proposal", "correction_signature", "exposure"),
            *("office_election", "recusal_release", "left_mark", "note_confirmation", "paper_check", "paper_recheck"),
            *("delegated_decision", "per_capsulam_voter", "per_capsulam_answer", "dispatch"),
            *("per_capsulam_decision", "earlier_minutes", "recorded_decision", "decision_finding", "waiting_matter"),
        ),
    ),
    RecordKind(
        "Styrdokument och egna uppgifter",
        "Visa vilka regler som har gällt, och att återkommande uppgifter och kontroller är gjorda",
        _PUBLIC_TASK,
        "De som ansvarar för eller har gjort en uppgift, och de som nämns i ett styrdokument",
        "Namn, datum och anteckningar",
        f"{_BOARD}. Styrdokument läses också av beredande grupper och kan publiceras",
        ("governing_document", "governing_version", "own_duty", "own_duty_done"),
    ),
    RecordKind(
        "Kallelser",
        "Kalla till sammanträden",
        _DUTY,
        _OFFICIALS,
        "Namn, e-postadress, svar och när kallelsen öppnades",
        "De kallade och kansliet",
        (
            "invitee",
            "uninvited_official",
            "item_author",
            "summons",
            "packet",
            "summons_recipient",
            "summons_opening",
            "reply",
            "told_occasion",
        ),
        disposal=Disposal(
            Disposable.SUMMONSES,
            "sammanträdet",
            "Kallelsens Word-fil gallras. Dagordningen, bilagorna och vilka som kallades bevaras.",
            proposed_years=2,
        ),
    ),
    RecordKind(
        "Anslag och anslagsbevis",
        "Tillkännage beslut och visa när de kan överklagas",
        _DUTY,
        "Den som anslår",
        "Namn",
        "Alla",
        ("posting", "meeting_announcement"),
    ),
    RecordKind(
        "Ansökningar, yttranden och överenskommelser",
        "Bereda och besluta om finansiering av insatser",
        _PUBLIC_TASK,
        "Sökandens kontaktpersoner och de som yttrar sig",
        "Namn, kontaktuppgifter och det som står i ansökan och yttranden",
        "Kansli, styrelse, revisorer, sökanden och beredande grupper",
        (
            *("application", "application_call", "earlier_call", "group_meeting"),
            *("application_collaborator", "section_comment", "application_question"),
            *("former_collaborator", "opinion", "opinion_link"),
        ),
    ),
    RecordKind(
        "Gruppernas kallelser och anteckningar",
        "Samverka i beredningsgrupper och styrgrupper, och samråda med medlemmarna",
        _PUBLIC_TASK,
        "De som ingår i grupperna, och gäster",
        "Namn, e-postadress, närvaro och det som står i anteckningar och bilagor",
        "De kallade, kansli, styrelse och revisorer",
        ("group_point", "group_guest", "group_sending", "group_recipient"),
    ),
    RecordKind(
        "Utkast till ansökningar",
        "Låta sökande skriva en ansökan innan den skickas in",
        _PUBLIC_TASK,
        "De som skriver utkastet eller nämns i det",
        "Namn, kontaktuppgifter, text och bilagor",
        "De som skriver utkastet",
        ("application_section",),
        "Sparas tills vidare",
        Disposal(
            Disposable.DRAFTS,
            "den senaste ändringen",
            "Utkastet tas bort med text, kommentarer och bilagor. Ett utkast med en fråga till kansliet ligger kvar.",
            proposed_years=1,
        ),
    ),
    RecordKind(
        "Rapporter, enkäter och uppföljning",
        "Följa upp insatserna och förbundets mål",
        _PUBLIC_TASK,
        "De som rapporterar. Deltagare räknas bara i grupp",
        "Namn på den som rapporterar, antal och enkätsvar utan namn",
        "Kansli, styrelse, revisorer och insatsägaren. Sammanställningar kan publiceras",
        (
            "disallowed_cost",
            "corrected_year",
            *("initiative", "progress_report", "report_version", "figure_batch", "breakdown", "good_example", "survey"),
            *("goal_year", "equivalents_file", "indicator_comment", "export_value"),
        ),
    ),
    RecordKind(
        "Rekvisitioner och begäran om medlemsbidrag",
        "Betala ut och ta in medel",
        _DUTY,
        "De som rekvirerar, granskar och attesterar, och de som nämns i underlagen",
        "Namn, belopp, konton, fakturor och löneunderlag",
        "Kansli, presidium, revisorer, insatsägaren och redovisningsbyrån",
        (
            "payment_request",
            "request_writer",
            "payment",
            "payment_list",
            "line_change",
            "repayment_claim",
            "waiver",
            "carry_over",
            "contribution_year",
        ),
        disposal=Disposal(
            Disposable.PAYMENTS,
            "handlingen",
            "Handlingen gallras med sina underlag. Belopp, konton och attester bevaras.",
            proposed_years=7,
            least_years=7,  # lag (2018:597) 3 kap. 13 §
        ),
    ),
    RecordKind(
        "Budget, bokföring och årsredovisning",
        "Planera och redovisa förbundets ekonomi och verksamhet",
        _DUTY,
        "De som undertecknar eller tar emot handlingarna, och de som nämns i bokföringen",
        "Namn, uppdrag, e-postadress, underskrifter och verifikationstexter",
        "Kansli, styrelse, revisorer och medlemmarna. Årsredovisningen kan publiceras",
        (
            *("year_document", "year_signature", "year_sending", "year_goal", "budget", "consultation"),
            *("book", "book_line", "activity", "own_forecast", "fund_frame"),
        ),
    ),
    RecordKind(
        "Diariet",
        "Hålla ordning på allmänna handlingar",
        _DUTY,
        "Avsändare, mottagare och handläggare",
        "Nummer, datum, namn och vad handlingen gäller",
        f"{_REGISTRY}. Ett urval kan publiceras, utan avsändare som är personer",
        ("case_file", "case_link", "record", "document", "attached_file", "kept_mark", "release", "office_message"),
    ),
    RecordKind(
        "Handlingar i övriga ärenden",
        "Handlägga skrivelser och frågor som inte har varit uppe för beslut",
        _PUBLIC_TASK,
        "De som skriver till förbundet eller nämns i en handling",
        "Det som står i handlingen",
        _REGISTRY,
        ("record_file",),
        disposal=Disposal(
            Disposable.OTHER_CASES,
            "ärendets sista handling",
            "De handlingar som kansliet väljer i avslutade ärenden gallras. Nummer, datum och ärendemening bevaras.",
            proposed_years=None,
        ),
    ),
    RecordKind(
        "Begäran om allmän handling",
        "Pröva och besvara en begäran",
        _DUTY,
        "Den som begär en handling, om personen själv uppger vem den är",
        "Namn, adress och vad som begärs",
        f"{_REGISTRY}. Vid ett överklagande också kammarrätten",
        ("record_request",),
        disposal=Disposal(
            Disposable.REQUESTS,
            "ärendets sista handling",
            "Begäran och svaret gallras. En begäran som har lett till ett beslut bevaras.",
            proposed_years=2,
        ),
    ),
    RecordKind(
        "E-post som inte är diarieförd",
        "Avgöra vad som ska diarieföras, om förbundet låter Klubba läsa en brevlåda",
        _DUTY,
        "De som skriver till förbundet eller nämns i ett meddelande",
        "Namn, e-postadress, text och bilagor",
        "Kansliet",
        ("inbox_message",),
        "Sparas tills meddelandet diarieförs. Ett meddelande som sorteras bort tas bort efter 30 dagar",
    ),
    RecordKind(
        "Skickad e-post",
        "Skicka meddelanden och visa om de kom fram",
        _PUBLIC_TASK,
        "Mottagarna",
        "E-postadress, ämne, text och bilagor, och vilka påminnelser som har skickats",
        "Mottagaren och kansliet",
        ("outbox_message", "reminder", "reminder_message", "arrival"),
        disposal=Disposal(
            Disposable.EMAILS,
            "meddelandet",
            "Adress, ämne, text och bilagor gallras ur Klubbas kopia, också ur listan över påminnelser. "
            "När meddelandet skickades, och det som är diariefört, bevaras.",
            proposed_years=2,
        ),
    ),
    RecordKind(
        "Personer och uppdrag",
        "Veta vem som har vilket uppdrag och hur personen nås",
        _PUBLIC_TASK,
        "Förtroendevalda, anställda, revisorer och kontaktpersoner",
        "Namn, titel, arbetsplats, kontaktuppgifter och uppdrag",
        _BOARD,
        ("person", "seat", "departure", "handover", "approver_confirmation"),
    ),
    RecordKind(
        "Användarkonton",
        "Släppa in rätt person",
        _PUBLIC_TASK,
        "De som har ett konto, har bett om ett eller har bjudits in",
        "E-postadress, inloggningsuppgifter, webbläsare och tider",
        "Personen själv och kansliet",
        (
            *("user_account", "invitation", "entry_link", "totp", "passkey", "recovery_code"),
            *("login_session", "calendar_feed", "application_sign_up", "application_invitation"),
            *("outside_identity", "login_attempt"),
        ),
        f"Sparas tills vidare. Ett konto som en sökande har skapat men inte skrivit något med "
        f"tas bort efter {UNUSED_LOGIN_MONTHS} månader utan inloggning, och en adress som aldrig "
        "bekräftas efter 30 dagar",
    ),
    RecordKind(
        "Bevis från e-legitimation",
        "Visa vem som har undertecknat eller attesterat en handling",
        _DUTY,
        "De som bekräftar med e-legitimation",
        "Tjänstens svar med namn, identitet och tid. Svaret kan innehålla personnummer",
        "Personen själv, kansliet och revisorerna",
        ("outside_attempt",),
        "Bevaras. En legitimering som inte har bekräftat någon handling tas bort automatiskt",
    ),
    RecordKind(
        "Förbundets uppgifter och planering",
        "Beskriva förbundet och dess medlemmar, och planera året",
        _PUBLIC_TASK,
        "Kontaktpersoner hos förbundet och medlemmarna",
        "Namn och kontaktuppgifter",
        _BOARD,
        (
            *("association", "setting", "body", "member_organisation", "notice_board", "confirmed_board_size"),
            *("planned_meeting", "duty_done", "paragraph_pattern", "retention_term", "accessibility_statement"),
        ),
        "Sparas tills vidare",
    ),
    RecordKind(
        "Underlag för import",
        "Föra över förbundets tidigare uppgifter till Klubba",
        _PUBLIC_TASK,
        "De som nämns i de inlästa filerna",
        "Det som står i filerna",
        "Kansliet",
        ("move",),
        "Sparas tills vidare. En import som aldrig sparas tas bort efter 14 dagar",
    ),
    RecordKind(
        "Egna anteckningar och val",
        "Låta användaren förbereda sig och slippa förlora text",
        _PUBLIC_TASK,
        "Användarna",
        "Anteckningar, läsmarkeringar och sparade urval",
        "Bara personen själv",
        ("private_note", "read_mark", "application_view", "unsaved_text"),
        "Sparas tills vidare. Användaren tar själv bort anteckningar och urval",
    ),
    RecordKind(
        "Ersatt text",
        "Låta den som skriver återställa text som har ersatts av misstag",
        _PUBLIC_TASK,
        "De som skriver texten eller nämns i den",
        "Texten som den var, och vem som ersatte den",
        "De som får skriva texten",
        ("earlier_wording",),
        "Tas bort efter 30 dagar, eller tidigare om det som texten hör till tas bort eller gallras",
    ),
    RecordKind(
        "Prenumerationer",
        "Skicka nya beslut till den som har bett om det",
        "Samtycke (artikel 6.1 a)",
        "Prenumeranterna",
        "E-postadress",
        "Ingen; adressen används bara för utskicken",
        ("notice_subscription",),
        "Tas bort när prenumerationen avslutas, med länken i varje meddelande",
    ),
    RecordKind(
        "Händelseloggen",
        "Visa vem som har gjort vad, och att inget har ändrats i efterhand",
        _PUBLIC_TASK,
        "Användarna",
        "Namn, tid och åtgärd",
        f"{_REGISTRY}. Andra ser händelserna i det som de får läsa",
        ("audit_entry", "audit_text", "state_change", "audit_check", "erasure"),
    ),
)

DISPOSABLE_KINDS = {kind.disposal.key: (kind, kind.disposal) for kind in KINDS if kind.disposal}
