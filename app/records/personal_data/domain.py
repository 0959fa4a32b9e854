"""Which tables hold data about a person, and how the export presents them (rule GDPR)."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from app.association.organisation.domain.bodies import ROLE_WORDS
from app.decisions.per_capsulam.domain import FORM_WORDS, MATTER_WORDS
from app.funding.applications.domain import form
from app.funding.applications.domain.access import FORMER_WORDS, PART_WORDS
from app.funding.applications.domain.states import STANCE_WORDS
from app.kernel.core.actor import is_office, is_signed_in, permission
from app.meetings.agenda.domain.summons.replies import ANSWER_WORDS
from app.meetings.minutes.domain.terms import ABSENCE_WORDS, CAPACITY_WORDS, METHOD_WORDS, SIGNER_WORDS
from app.meetings.minutes.domain.voting.ballot_results import CHOICE_WORDS


@dataclass(frozen=True, slots=True, eq=False)
class PersonalDataSource:
    """A table with personal data: the column that identifies the person, and the fields.

    ``fields`` gives columns their Swedish labels; there and in ``by``, "table.column" is a column of a
    row that this one points at. ``about`` names the tables that say what a row belongs to.
    ``private`` rows may be read by nobody else, not even the office.
    """

    table: str
    by: str
    fields: Mapping[str, str]
    about: tuple[str, ...] = ()
    private: bool = False
    alone: str = ""  # The label of the first ``about`` value when the row has nothing else


@dataclass(frozen=True, slots=True)
class ExportRow:
    """One row of the export: its section heading and its labelled values."""

    heading: str
    facts: tuple[tuple[str, Any], ...]


ABOUT = {  # By table: the column that names a row, and its label
    "meeting": ("held_on", "Sammanträde"),
    "paragraph": ("heading", "Paragraf"),
    "agenda_item": ("heading", "Punkt på dagordningen"),
    "application": ("name", "Ansökan"),
    "initiative": ("name", "Insats"),
    "case_file": ("number", "Ärende"),
    "motion": ("text", "Yrkande"),
    "body": ("name", "Organ"),
    "member_organisation": ("name", "Medlem"),
    "per_capsulam_decision": ("heading", "Beslut"),
    "application_call": ("title", "Utlysning"),
    "year_document": ("year", "Årets dokument för"),
}
APPLICATIONS = "Ansökningar"
ACCOUNT = "Användarkonto"
CONTACT = ("contacts", "role")
CONTACT_FIELDS = {  # of the answers about a contact person in an application
    "role": "Uppgift",
    "name": "Namn",
    "title": "Befattning",
    "telephone": "Telefon",
    "email": "E-postadress",
}
WORDS: Mapping[tuple[str, str], Mapping[Any, str]] = {
    ("seat", "role"): ROLE_WORDS,
    ("attendance", "capacity"): CAPACITY_WORDS,
    ("attendance", "unsigned_because"): ABSENCE_WORDS,
    ("signer", "role"): SIGNER_WORDS,
    ("attestation", "method"): METHOD_WORDS,
    ("reply", "answer"): ANSWER_WORDS,
    ("vote", "choice"): CHOICE_WORDS,
    ("application_collaborator", "part"): PART_WORDS | FORMER_WORDS,
    ("per_capsulam_answer", "form"): FORM_WORDS,
    ("per_capsulam_answer", "matter"): MATTER_WORDS,
    ("opinion", "stance"): STANCE_WORDS,
    CONTACT: form.CONTACT_ROLES,
}
_MEETING = ("meeting",)
_AT_PARAGRAPH = ("meeting", "paragraph")
_APPLICATION = ("application",)

PARTS: Mapping[str, tuple[PersonalDataSource, ...]] = {
    "Namn och kontaktuppgifter": (
        PersonalDataSource(
            "person",
            "id",
            {
                "given_name": "Förnamn",
                "family_name": "Efternamn",
                "title": "Titel",
                "organisation": "Arbetsplats",
                "email": "E-postadress",
                "telephone": "Telefon",
            },
        ),
    ),
    ACCOUNT: (
        PersonalDataSource(
            "user_account", "person_id", {"email": "Loggar in med", "created_at": "Tillagd", "closed_at": "Stängd"}
        ),
        PersonalDataSource("invitation", "user_id", {"created_at": "Inbjudan", "consumed_at": "Använd"}),
        PersonalDataSource(
            "entry_link", "person_id", {"created_at": "Länk för att skapa konto", "email": "Skickad till"}
        ),
        PersonalDataSource("approver_confirmation", "person_id", {"confirmed_at": "Bekräftad som attestant"}),
        PersonalDataSource("approver_confirmation", "confirmed_by_id", {"confirmed_at": "Bekräftade attestant"}),
        PersonalDataSource("totp", "user_id", {"created_at": "Autentiseringsapp tillagd"}),
        PersonalDataSource(
            "passkey", "user_id", {"name": "Passnyckel", "created_at": "Tillagd", "last_used_at": "Använd senast"}
        ),
        PersonalDataSource(
            "outside_identity",
            "user_id",
            {
                "provider_name": "Extern inloggning",
                "name": "Namn hos tjänsten",
                "subject": "Identitet hos tjänsten",
                "created_at": "Kopplad",
                "ended_at": "Borttagen",
            },
        ),
        PersonalDataSource(
            "outside_attempt",
            "user_id",
            {"created_at": "Legitimering påbörjad", "statement": "Gällde", "used_at": "Använd"},
        ),
        PersonalDataSource("recovery_code", "user_id", {"created_at": "Reservkod", "used_at": "Använd"}),
        PersonalDataSource(
            "login_session",
            "user_id",
            {
                "user_agent": "Webbläsare",
                "created_at": "Inloggad",
                "last_seen_at": "Använd senast",
                "revoked_at": "Avslutad",
            },
        ),
    ),
    "Uppdrag": (
        PersonalDataSource("departure", "person_id", {"last_day": "Sista dag"}),
        PersonalDataSource("handover", "successor_id", {"departure.last_day": "Tog över efter någon som slutade"}),
        PersonalDataSource(
            "seat",
            "person_id",
            {"role": "Roll", "appointed_by": "Utsedd av", "valid_from": "Från och med", "valid_to": "Till och med"},
            ("body", "member_organisation"),
        ),
        PersonalDataSource("case_file", "responsible_id", {"number": "Ansvarar för ärende", "heading": "Rubrik"}),
        PersonalDataSource("own_duty", "responsible_id", {"heading": "Ansvarar för uppgift"}),
        PersonalDataSource(
            "commission",
            "person_id",
            {"what": "Uppdrag från styrelsen", "to_words": "Till", "due_on": "Redovisas", "report": "Redovisning"},
            _AT_PARAGRAPH,
        ),
    ),
    "Kallelser": (
        PersonalDataSource("meeting", "convener_id", {"held_on": "Sammankallande till"}),
        PersonalDataSource("uninvited_official", "person_id", {}, _MEETING, alone="Inte kallad till"),
        PersonalDataSource("invitee", "person_id", {}, _MEETING, alone="Inbjuden till"),
        PersonalDataSource("item_author", "person_id", {}, ("agenda_item",), alone="Skriver punkten"),
        PersonalDataSource(
            "waiting_matter",
            "wished_by_id",
            {"heading": "Föreslog ärendet", "background": "Bakgrund", "added_at": "Föreslaget"},
        ),
        PersonalDataSource("summons_recipient", "person_id", {"name": "Kallad", "email": "Adress"}, _MEETING),
        PersonalDataSource("summons_opening", "person_id", {"first_at": "Öppnade kallelsen"}, _MEETING),
        PersonalDataSource(
            "reply",
            "person_id",
            {"answer": "Svar", "comment": "Kommentar", "answered_at": "Svarade"},
            _MEETING,
            alone="Inte svarat på kallelsen till",
        ),
        PersonalDataSource("reply", "serves_for_id", {}, _MEETING, alone="Ersättare tillfrågad till"),
        PersonalDataSource("calendar_feed", "person_id", {"made_at": "Egen kalenderadress"}),
    ),
    "Sammanträden och protokoll": (
        PersonalDataSource(
            "attendance",
            "person_id",
            {
                "capacity": "Deltog som",
                "title": "Titel",
                "organisation": "Organisation",
                "present": "Närvarande",
                "mode_reason": "Skäl till sättet att delta",
                "unsigned_because": "Justerar inte",
            },
            _MEETING,
        ),
        PersonalDataSource("attendance", "signing_stand_in_id", {}, _MEETING, alone="Justerar i stället för en annan"),
        PersonalDataSource("attendance_change", "attendance_id", {"ground": "Ändring, skäl"}, _MEETING),
        PersonalDataSource("attendance_change", "replaces_id", {"clock": "Ersattes"}, _MEETING),
        PersonalDataSource("attendance_change", "raised_by_id", {"ground": "Tog upp jäv"}, _MEETING),
        PersonalDataSource("non_participation", "attendance_id", {}, _AT_PARAGRAPH, alone="Deltog inte i beslut"),
        PersonalDataSource("motion_mover", "attendance_id", {}, ("meeting", "motion"), alone="Yrkade"),
        PersonalDataSource("vote", "attendance_id", {"choice": "Röst"}, _AT_PARAGRAPH),
        PersonalDataSource("dissent", "attendance_id", {"motivation": "Reservation"}, _AT_PARAGRAPH),
        PersonalDataSource("statement", "attendance_id", {"text": "Anteckning"}, _AT_PARAGRAPH),
        PersonalDataSource("signer", "person_id", {"role": "Undertecknar som", "name": "Namn"}, _MEETING),
        PersonalDataSource("attestation", "person_id", {"method": "Underskrift", "attested_on": "Justerade"}, _MEETING),
        PersonalDataSource("signing_request", "person_id", {"started_at": "Bad om underskrift"}, _MEETING),
        PersonalDataSource("review_reading", "person_id", {"read_at": "Läste protokollet"}, _MEETING),
        PersonalDataSource("review_mark", "person_id", {"marked_at": "Klar med granskningen"}, _MEETING),
        PersonalDataSource(
            "review_comment", "person_id", {"text": "Kommentar", "written_at": "Skriven"}, _AT_PARAGRAPH
        ),
        PersonalDataSource("review_draft_request", "person_id", {"sent_at": "Fick utkastet"}, _MEETING),
        PersonalDataSource("review_draft_request", "sent_by_id", {"sent_at": "Skickade utkastet"}, _MEETING),
        PersonalDataSource("review_refusal", "person_id", {"reason": "Justerar inte"}, _MEETING),
        PersonalDataSource("review_reminder", "person_id", {"sent_on": "Påmind"}, _MEETING),
        PersonalDataSource("correction", "made_by_id", {"should_be": "Rättelse"}, _MEETING),
        PersonalDataSource("correction_signature", "person_id", {"signed_at": "Undertecknade en rättelse"}),
        PersonalDataSource("signed_ruling", "stated_by_id", {"stated_at": "Angav ett beslut"}),
        PersonalDataSource("signed_ruling", "confirmed_by_id", {"applied_at": "Bekräftade ett beslut"}),
        PersonalDataSource(
            "office_election", "attendance_id", {"first_day": "Vald från och med"}, _AT_PARAGRAPH, alone="Vald"
        ),
        PersonalDataSource("recusal_release", "person_id", {"reason": "Jäv som inte gäller", "noted_at": "Antecknat"}),
        PersonalDataSource("delegated_decision", "decided_by_id", {"heading": "Beslut på delegation"}),
        PersonalDataSource(
            "per_capsulam_voter", "person_id", {"name": "Tillfrågad", "role": "Roll"}, ("per_capsulam_decision",)
        ),
        PersonalDataSource(
            "per_capsulam_answer",
            "voter_id",
            {"form": "Svar", "matter": "Röst", "statement": "Yttrande", "answered_at": "Svarade"},
            ("per_capsulam_decision",),
        ),
    ),
    "Årsredovisningar": (
        PersonalDataSource(
            "year_signature",
            "person_id",
            {"name": "Namn", "function": "Undertecknade som", "signed_on": "Datum", "how": "Sätt, vittne eller skäl"},
            ("year_document",),
        ),
    ),
    "Betalningar som du har velat makulera": (
        PersonalDataSource("payment", "doubted_by_id", {"made_on": "Registrerad", "doubt": "Skäl"}, ("initiative",)),
    ),
    "Goda exempel": tuple(
        PersonalDataSource("good_example", by, {"year": word})
        for by, word in (
            ("written_by_id", "Skrev ett exempel för år"),
            ("changed_by_id", "Ändrade senast ett exempel för år"),
            ("read_by_id", "Läste ett exempel för år"),
        )
    ),
    "Rekvisitioner": (
        PersonalDataSource("request_writer", "person_id", {}, ("initiative",), alone="Skrev i en rekvisition för"),
        *(
            PersonalDataSource("payment_request", by, {"number": "Rekvisition", day: word}, ("initiative",))
            for by, day, word in (
                ("written_by_id", "sent_on", "Inskickad"),
                ("checked_by_id", "checked_on", "Granskad"),
                ("account_confirmed_by_id", "checked_on", "Nytt konto avstämt"),
                ("approved_by_id", "approved_on", "Attesterad"),
            )
        ),
    ),
    APPLICATIONS: (
        PersonalDataSource(
            "application_sign_up",
            "email",
            {"given_name": "Förnamn", "family_name": "Efternamn", "created_at": "Började", "address": "Nätadress"},
            ("application_call",),
        ),
        PersonalDataSource(
            "application_invitation",
            "email",
            {"given_name": "Förnamn", "family_name": "Efternamn", "created_at": "Inbjuden"},
            _APPLICATION,
        ),
        PersonalDataSource("application_invitation", "invited_by_id", {"created_at": "Bjöd in"}, _APPLICATION),
        PersonalDataSource(
            "application_collaborator", "person_id", {"part": "Uppgift", "added_at": "Tillagd"}, _APPLICATION
        ),
        PersonalDataSource("former_collaborator", "person_id", {"removed_at": "Borttagen"}, _APPLICATION),
        PersonalDataSource(
            "section_comment", "person_id", {"text": "Kommentar", "written_at": "Skriven"}, _APPLICATION
        ),
        PersonalDataSource(
            "application_question", "asked_by_id", {"text": "Fråga till kansliet", "asked_at": "Ställd"}, _APPLICATION
        ),
        PersonalDataSource(
            "opinion",
            "given_by_id",
            {
                "stance": "Ställningstagande",
                "ore": "Belopp",
                "text": "Synpunkt",
                "ground": "Skäl till jäv",
                "sent_at": "Skickad",
            },
            _APPLICATION,
        ),
    ),
    "E-post och handlingar": (
        PersonalDataSource("group_guest", "email", {"name": "Gäst", "group_meeting.held_on": "Gruppens möte"}),
        PersonalDataSource(
            "group_recipient",
            "email",
            {"name": "Utskick om en grupps möte till", "email": "E-postadress", "group_sending.sent_at": "Skickat"},
        ),
        PersonalDataSource("opinion_link", "person_id", {"email": "Länk för yttrande till", "created_at": "Skickad"}),
        PersonalDataSource("outbox_message", "recipient", {"heading": "Meddelande", "sent_at": "Skickat"}),
        PersonalDataSource(
            "reminder_message",
            "outbox_message.recipient",
            {"reminder.heading": "Påminnelse", "reminder.sent_on": "Skickad", "reminder.text": "Text"},
        ),
        PersonalDataSource("dispatch", "address", {"recipient": "Utdrag till", "made_at": "Skickat"}),
        PersonalDataSource("year_sending", "address", {"name": "Till", "sent_on": "Skickat"}, ("year_document",)),
        PersonalDataSource(
            "record_request", "email", {"subject": "Begärde ut", "received_on": "Inkom", "reply_note": "Svar till"}
        ),
        PersonalDataSource(
            "notice_subscription", "email", {"asked_at": "Bad om nya beslut med e-post", "place": "Nätadress"}
        ),
    ),
    "Egna anteckningar och val": (
        PersonalDataSource(
            "private_note", "person_id", {"heading": "Anteckning om", "text": "Text"}, _MEETING, private=True
        ),
        PersonalDataSource("read_mark", "person_id", {"read_at": "Läste handlingarna"}, _MEETING, private=True),
        PersonalDataSource("application_view", "person_id", {"name": "Sparat urval", "query": "Villkor"}, private=True),
        PersonalDataSource("unsaved_text", "user_id", {"text": "Osparad text"}, _AT_PARAGRAPH, private=True),
        # Not the words: they may be a colleague's, and are read only by those who may still write the text.
        PersonalDataSource(
            "earlier_wording", "user_id", {"label": "Ersatte text i", "replaced_at": "Ersatt"}, private=True
        ),
    ),
    "Händelser i loggen": (PersonalDataSource("audit_entry", "user_id", {"at": "När", "sentence": "Vad"}),),
    "Ändringar av uppgifterna om dig": (
        PersonalDataSource("audit_entry", "subject_id", {"at": "När", "actor_name": "Vem", "sentence": "Vad"}),
    ),
}

EXCLUDED_TABLES: Mapping[str, str] = {
    "association": "the association's own address and telephone",
    "contribution": "the address at which a member organisation takes its post",
    "login_attempt": "counts wrong passwords by a key for some minutes",
    "member_view": "a member organisation's address and answer, which the register holds",
    "move": "who saved an import; the log tells the same with a sentence",
    "passkey_challenge": "what a passkey was asked, for minutes; the log tells what came of it",
    "pending_login": "a login between password and code, for minutes",
    "state_change": "the log tells the same with a sentence",
}
"""Tables that name somebody and are not in the copy, and why."""

_CREDENTIAL = "it would let a reader of the copy log in, or guess how to; the copy says that it exists"
_CONTACTS = "its entries on the person are found by address or name, in the answers as they read now"
EXCLUDED_COLUMNS: Mapping[str, str] = {
    "application_section.content": _CONTACTS,
    "application_submission.content": _CONTACTS,
    "audit_text.sentence": "it is in the copy as the sentence of its entry",
    "decision_letter.sent_to": "it names the other recipients too; the copy has the person's own e-mail",
    "outbox_message.body": "it may hold a link that logs in; the copy has the subject",
    "outside_attempt.continuation": "encrypted, and kept for the minutes that a login takes",
    "outside_attempt.pending_evidence": "the same; once it is used, the copy has what the evidence says",
    "passkey.credential_id": _CREDENTIAL,
    "passkey.public_key": _CREDENTIAL,
    "person.sort_key": "made from the name",
    "reminder.people": "it names the other recipients too",
    "signing_request.links": "they would let a reader of the copy open the signing",
    "totp.secret": _CREDENTIAL,
    "user_account.password_hash": _CREDENTIAL,
}
"""Columns that are declared as personal and are not in the copy, and why.

The name of whoever acted (``holds.ACTOR_NAME``) needs no line: the copy has the log's entry on that act.
"""


READ_OWN_DATA = permission("personal_data.read_own", is_signed_in)
GIVE_OUT_DATA = permission("personal_data.give_out", is_office)
