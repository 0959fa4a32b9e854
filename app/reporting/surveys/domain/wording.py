"""The texts that respondents read, in Swedish or the association's translation. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from hashlib import sha256

from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.secrecy import mask_names
from app.reporting.surveys.domain.survey import AskedQuestion


@dataclass(frozen=True, slots=True)
class Language:
    """A language with its name in Swedish and in itself."""

    code: str
    name: str
    own_name: str
    direction: str = "ltr"

    @property
    def is_swedish(self) -> bool:
        """Also true of lätt svenska."""
        return self.code.partition("-")[0] == "sv"


SWEDISH = Language("sv", "svenska", "Svenska")
LANGUAGES = {
    language.code: language
    for language in (
        Language("sq", "albanska", "Shqip"),
        Language("am", "amhariska", "አማርኛ"),
        Language("ar", "arabiska", "العربية", "rtl"),
        Language("bs", "bosniska", "Bosanski"),
        Language("fa-AF", "dari", "دری", "rtl"),
        Language("en", "engelska", "English"),
        Language("fi", "finska", "Suomi"),
        Language("fr", "franska", "Français"),
        Language("yi", "jiddisch", "ייִדיש", "rtl"),
        Language("zh", "kinesiska", "中文"),
        Language("hr", "kroatiska", "Hrvatski"),
        Language("kmr", "kurmanji", "Kurmancî"),
        Language("smj", "lulesamiska", "Julevsámegiella"),
        Language("sv-x-latt", "lätt svenska", "Lätt svenska"),
        Language("fit", "meänkieli", "Meänkieli"),
        Language("se", "nordsamiska", "Davvisámegiella"),
        Language("ps", "pashto", "پښتو", "rtl"),
        Language("fa", "persiska", "فارسی", "rtl"),
        Language("pl", "polska", "Polski"),
        Language("rom", "romani", "Romani čhib"),
        Language("ro", "rumänska", "Română"),
        Language("ru", "ryska", "Русский"),
        Language("sr", "serbiska", "Srpski"),
        Language("so", "somaliska", "Soomaali"),
        Language("ckb", "sorani", "کوردی", "rtl"),
        Language("es", "spanska", "Español"),
        Language("sw", "swahili", "Kiswahili"),
        Language("sma", "sydsamiska", "Åarjelsaemien"),
        Language("th", "thailändska", "ไทย"),
        Language("ti", "tigrinja", "ትግርኛ"),
        Language("tr", "turkiska", "Türkçe"),
        Language("de", "tyska", "Deutsch"),
        Language("uk", "ukrainska", "Українська"),
        Language("ur", "urdu", "اردو", "rtl"),
        Language("vi", "vietnamesiska", "Tiếng Việt"),
    )
}

WORDS = {
    "heading": "Vad tycker du?",
    "nameless": "Du är anonym. Vi sparar inte ditt namn. Vi räknar bara ihop allas svar.",
    "free": "Det är frivilligt att svara. Du får hoppa över frågor.",
    "skip": "Hoppa över frågan",
    "gender": "Är du kvinna eller man?",
    "send": "Skicka svaren",
    "empty": "Svara på minst en fråga innan du skickar.",
    "restart": "Börja om",
    "thanks": "Tack för dina svar!",
    "done": "Nu är du klar. Du kan stänga sidan.",
    "again": "Svaren var redan skickade. De räknas en gång.",
    "next": "Nästa person börjar här",
    "closed": "Det går inte att svara nu",
    "early": "Enkäten har inte öppnat än. Försök igen senare.",
    "over": "Enkäten är stängd. Tack för att du ville svara.",
    "lost": "Dina svar kom inte med. Enkäten är stängd.",
    "full": "Dina svar kom inte med. Länken är full. Säg till den som gav dig den.",
    "kept": "Dina kryss är kvar. Du kan skicka dem när länken har plats igen.",
    "no_room": "Länken är full. Säg till den som gav dig den.",
    "stale": "Dina svar kom inte med. Svara en gång till.",
    "scan": "Rikta mobilens kamera mot koden för att svara.",
    "paper": "Sätt ett kryss för varje fråga. Skriv inte ditt namn.",
}
GENDER_ANSWERS = {Gender.WOMEN: "Kvinna", Gender.MEN: "Man", Gender.NOT_STATED: "Annat, eller vill inte svara"}


def list_page_texts(intro: str) -> list[str]:
    """Return the translatable texts that surround the questions."""
    return [*filter(None, [intro]), *WORDS.values(), *GENDER_ANSWERS.values()]


def list_question_texts(questions: Iterable[AskedQuestion]) -> list[str]:
    """Return the distinct texts, help texts and answers of some questions."""
    texts = (text for question in questions for text in (question.text, question.help, *question.answers) if text)
    return list(dict.fromkeys(texts))


def translation_field_name(text: str) -> str:
    """Return the name of the field that a Swedish text is translated in."""
    return f"t{sha256(text.encode()).hexdigest()[:12]}"


def list_offered_languages(
    translations: Mapping[str, Mapping[str, str]], questions: Iterable[AskedQuestion]
) -> list[Language]:
    """Return Swedish, and the languages that some of these questions are translated into."""
    question_texts = {question.text for question in questions}
    return [SWEDISH] + [
        language for code, language in LANGUAGES.items() if not question_texts.isdisjoint(translations.get(code, ()))
    ]


@dataclass(frozen=True, slots=True)
class Translator:
    """Translates Swedish texts into a language; untranslated ones stay Swedish."""

    language: Language
    translated: Mapping[str, str] = field(hash=False)  # compared all the same
    secret_names: frozenset[str] = frozenset()

    def __call__(self, text: str) -> str:
        """Return the translated text, with secret names masked."""
        return self.mask(self.translated.get(text, text))

    def mask(self, text: str) -> str:
        """Return the text without the names of secret initiatives (rule O3)."""
        return mask_names(text, self.secret_names)

    def name_link(self, name: str, initiative_name: str | None) -> str:
        """Return a link's name; a secret initiative's link has none, whatever it is called."""
        return "" if initiative_name in self.secret_names else self.mask(name)

    def lacks(self, text: str) -> bool:
        """Return whether a text is untranslated on a page in another language."""
        return self.language is not SWEDISH and text not in self.translated
