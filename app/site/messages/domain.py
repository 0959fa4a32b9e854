"""Who may get a message from the office, and how it is registered (rules O2, K12). Pure."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.core.limits import DAY, Limit
from app.kernel.text.emails import Message, quotations
from app.kernel.text.sensitive_content import SensitiveFinding, list_numbers_and_masks
from app.kernel.text.swedish import join_words, pluralize

SEND_MESSAGES = permission("messages.send", is_office)
MESSAGES = Limit("message", 100, DAY, "Du har skickat många meddelanden det senaste dygnet.")
_MOST_NAMED = 3  # in the register's own line; the record's file names everybody
_GREETING = re.compile(r"hej\b[^.?]{0,40}", re.IGNORECASE)
MAX_FILES = 20
MAX_SUBJECT_LENGTH = 150
_MAX_THREAD_LENGTH = 20

SENTENCES = {
    "message.files_changed": "Någon av de valda filerna kan inte längre bifogas. Kontrollera filerna och skicka igen.",
    "message.secret_file": "{name} omfattas av en sekretessmarkering{where} och skickas inte med e-post.",
    "message.barred": "Svaret kan inte skickas till den adressen på grund av {reason}.",
    "message.too_large": "Ett meddelande får ha högst {count} bilagor, på sammanlagt högst {size} MB.",
    "message.unapproved": "Meddelandet behöver prövas innan det skickas. Ange ett skäl, eller ändra det.",
    "message.nobody_chosen": "Välj minst en mottagare.",
    "message.recipients_changed": (
        "Inget har skickats, eftersom någon av mottagarna har ändrats sedan du öppnade sidan. "
        "Kontrollera mottagarna och skicka igen."
    ),
}


@dataclass(frozen=True, slots=True)
class Addressee:
    name: str
    email: str
    note: str = ""  # what the writer should know about the person
    barred_by: str = ""  # why the message may not go to the person
    is_unlisted: bool = False  # the register must not tell that the person has applied

    @property
    def key(self) -> str:
        return self.email.lower()


@dataclass(frozen=True, slots=True)
class Group:
    """People who are offered together. ``reason`` completes the e-mail's footer."""

    label: str
    reason: str
    people: Sequence[Addressee]
    is_ticked: bool = True


@dataclass(frozen=True, slots=True)
class Answered:
    """The e-mail that a message answers, and the registered file that holds it."""

    file_id: int
    letter: Message

    @property
    def subject(self) -> str:
        """A subject with a personnummer is about a person, and is not repeated."""
        subject = self.letter.subject
        if not subject or list_numbers_and_masks(subject):
            return "Svar på ditt meddelande"
        return (subject if quotations.is_reply_subject(subject) else f"Sv: {subject}")[:MAX_SUBJECT_LENGTH]

    @property
    def thread(self) -> str:
        """As RFC 5322 3.6.4 says. An encoded word could hide a line break."""
        earlier = self.letter.references or (self.letter.in_reply_to,)
        safe = [key for key in (*earlier, self.letter.message_id) if key and "=?" not in key]
        return " ".join(safe[-_MAX_THREAD_LENGTH:])


@dataclass(frozen=True, slots=True)
class Enclosures:
    """New files by name and content, and files of the case. ``reason`` approves the findings with ``shown_keys``."""

    uploads: Sequence[tuple[str, bytes]] = ()
    file_ids: Collection[int] = ()
    reason: str = ""
    shown_keys: Collection[str] = ()


class UnapprovedFindingsError(DomainError):
    """The findings, by their keys, name a file by its number among ``filenames``."""

    def __init__(self, findings: Mapping[str, SensitiveFinding], filenames: Sequence[str]) -> None:
        super().__init__("message.unapproved", field="release_reason")
        self.findings = findings
        self.filenames = filenames


@dataclass(frozen=True, slots=True)
class Audience:
    """What a message is written from, and the people whom Klubba knows there.

    A call and a body have no case of their own, so their first message opens one, named ``title``.
    """

    title: str
    groups: Sequence[Group]
    case_id: int | None = None
    call_id: int | None = None
    body_id: int | None = None
    answered: Answered | None = None

    @property
    def everybody(self) -> list[Addressee]:
        return [person for group in self.groups for person in group.people]

    def list_offered(self) -> list[Group]:
        """Return the groups with each address once, without those that are barred in any group."""
        taken = {"", *(person.key for person in self.everybody if person.barred_by)}
        groups = [replace(group, people=list(_take_new(group.people, taken))) for group in self.groups]
        return [group for group in groups if group.people]

    def choose(self, keys: Collection[str]) -> list[tuple[Group, Addressee]]:
        """Return the chosen people; refuse an address that is not offered."""
        chosen = [(group, person) for group in self.list_offered() for person in group.people if person.key in keys]
        if len(chosen) < len(set(keys)):
            raise DomainError("message.recipients_changed")
        if not chosen:
            raise DomainError("message.nobody_chosen")
        return chosen


def _take_new(people: Iterable[Addressee], taken: set[str]) -> Iterator[Addressee]:
    for person in people:
        if person.key not in taken:
            taken.add(person.key)
            yield person


def split_greeting(text: str) -> tuple[str, str]:
    """Return the greeting that the writer has begun with, if any, and the rest."""
    first, _, rest = text.partition("\n")
    return (first, rest.strip()) if _GREETING.fullmatch(first.strip()) and rest.strip() else ("", text)


def describe_counterpart(people: Sequence[Addressee]) -> str:
    if len(people) > _MOST_NAMED or any(person.is_unlisted for person in people):
        return pluralize(len(people), "1 mottagare", "mottagare")
    return join_words(person.name or person.email for person in people)


def format_record(writer: str, people: Sequence[Addressee], subject: str, text: str) -> str:
    """Return the message as the register keeps it."""
    names = [f"{person.name} <{person.email}>".strip() for person in people if not person.is_unlisted]
    if unlisted := len(people) - len(names):
        names.append(f"{unlisted} mottagare som inte namnges")
    return f"Från: {writer}\nTill: {', '.join(names)}\nÄmne: {subject}\n\n{text}"
