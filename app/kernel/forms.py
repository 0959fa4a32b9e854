"""Forms in Swedish: what was typed is kept, refusals stand beside the field and in the summary."""

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from typing import Any, Concatenate, ParamSpec, Self, TypeVar

from flask import flash, render_template, request
from flask import session as cookie
from flask_wtf import FlaskForm
from sqlalchemy.orm import Session
from wtforms import (
    BooleanField,
    Field,
    FieldList,
    FormField,
    SelectFieldBase,
    StringField,
)
from wtforms.i18n import get_builtin_gnu_translations
from wtforms.validators import Length, Optional
from wtforms.validators import ValidationError as ValidationError  # noqa: PLC0414 -- offered here
from wtforms.widgets import HiddenInput

from app.kernel import db, editing, merging
from app.kernel.authz import acting
from app.kernel.errors import DomainError, EditConflict, sentences
from app.kernel.fields import *  # noqa: F403 -- a form and its fields are had from one place
from app.kernel.fields import LongText, Password, Version, clean, in_words, no_control_characters
from app.kernel.partly import Wrong, every, put_back, wrong_in
from app.kernel.web import Answer, wants_json
from app.kernel.words import listed

P = ParamSpec("P")
T = TypeVar("T")

_OWN_WORDS = {
    "Not a valid choice.": "Välj ett av alternativen i listan.",
    "Invalid Choice: could not coerce.": "Välj ett av alternativen i listan.",
}
_ON_A_ROW = ("remove:", "up:", "down:")  # how the buttons of a row begin
_NAMED = 4  # labels in one sentence
_LONGEST = 4000  # characters of one att-sats
_LONG_CODE = 60  # characters
_OVERTAKEN = (
    "Inget är gjort, eftersom uppgifterna har ändrats sedan du öppnade sidan. Här står det som "
    "gäller nu. Läs det och försök igen."
)
_MADE_ALREADY = (
    "Du har nyss sparat samma uppgifter, och de finns kvar. Spara igen bara om de ska finnas två "
    "gånger."
)


class _Swedish:
    """What WTForms says by itself: our own words where its Swedish does not say what to do."""

    _library = get_builtin_gnu_translations(["sv"])

    def gettext(self, text: str) -> str:
        """Translate one sentence."""
        return _OWN_WORDS.get(text) or str(self._library.gettext(text))

    def ngettext(self, singular: str, plural: str, number: int) -> str:
        """Translate one sentence with a number in it."""
        return str(self._library.ngettext(singular, plural, number))


class Form(FlaskForm):  # type: ignore[misc]  # Flask-WTF is not typed
    """Base of all forms; labels, help and messages are Swedish."""

    # Whether what is right may be stored without what is wrong; such a form is filled from what is
    # stored also when it has been sent.
    autosaved = False
    makes_new = False  # whether sending it twice would make two things
    compared = False  # whether its service tells all that differs in a conflict

    class Meta(FlaskForm.Meta):  # type: ignore[misc]  # Flask-WTF is not typed
        """Swedish messages from WTForms where we have not written our own."""

        def get_translations(self, _form: Any) -> _Swedish:
            """Answer in Swedish; Flask-WTF would answer in English without Flask-Babel."""
            return _Swedish()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.refusal_sentences: list[str] = []
        self.left: list[Wrong] = []  # what autosave did not store
        obj, data = kwargs.get("obj"), kwargs.get("data") or {}
        self._filled = [name for name in self._fields if name in data or hasattr(obj, name)]

    @classmethod
    def with_fields(cls, fields: dict[str, Any], /, *args: Any, **data: Any) -> Self:
        """Return a form with more fields than its class has."""
        made: type[Self] = type(cls.__name__, (cls,), fields)
        return made(*args, **data)

    @classmethod
    def or_empty(cls, sent: "Form | None", prefix: str = "") -> Self:
        """Return the form that was sent if it is this one among a page's, or else an empty one."""
        return sent if isinstance(sent, cls) else cls(formdata=None, prefix=prefix)

    @property
    def given(self) -> dict[str, Any]:
        """Return what is filled in by name, for a service that calls it as the form does."""
        return self.given_but()

    def given_but(self, *names: str) -> dict[str, Any]:
        """Return what is filled in, without the fields that the service has in another way."""
        left_out = {*names, "csrf_token"}
        return {one.short_name: _given(one) for one in self if one.short_name not in left_out}

    def to(self, kind: type[T], **rest: Any) -> T:
        """Return those fields that a dataclass has, as one of it; ``rest`` fills it up."""
        fields = getattr(kind, "__match_args__", ())
        return kind(**{name: one for name, one in self.given.items() if name in fields} | rest)

    def validate_on_submit(self, extra_validators: Any = None) -> bool:
        """Say whether what was sent can be stored; autosave stores what is right of it."""
        if not super().validate_on_submit(extra_validators):
            return bool(self.is_submitted()) and self.goes_on_without()
        if self.makes_new and cookie.pop("made", None) == _sent_mark():
            self.refusal_sentences.append(_MADE_ALREADY)
            return False
        return True

    def tries(self) -> Iterator[None]:
        """Let a service be asked once; by autosave again without the fields that it refused."""
        yield
        while self.summary_errors and self.goes_on_without():
            yield

    def goes_on_without(self) -> bool:
        """Leave what is wrong as it was stored; False when that does not help."""
        wrong = wrong_in(self)
        known = {one["name"] for one in self.left} | {"csrf_token"}
        alone = self.refusal_sentences or known & {one["name"] for one in wrong}
        if alone or not (self.autosaved and wants_json()):
            return False
        self.left += wrong
        put_back(self)
        return True

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        """Return (href of the field or None, sentence) for the summary at the top of the page."""
        rows: list[tuple[str | None, str]] = [(None, s) for s in self.refusal_sentences]
        for field in self:
            rows += [(f"#{field.id}", text) for text in _flat(field.errors)]
        return rows

    @contextmanager
    def refusals(self) -> Iterator[None]:
        """Turn a DomainError inside the block into messages on this form, then go on after it.

        A conflict is not a refusal: it goes on to the page that shows both texts, with whatever
        else the form would put in the place of what is stored.
        """
        try:
            yield
        except EditConflict as conflict:
            self._complete(conflict)
            if not self.compared:
                conflict.fields = tuple(self._as_offered(conflict.fields))
            raise
        except DomainError as error:
            self.refuse(error)
        else:
            self._done()

    def _done(self) -> None:
        if self.makes_new:
            cookie["made"] = _sent_mark()

    def _complete(self, conflict: EditConflict) -> None:
        self._add_differing(conflict, (self[name] for name in self._filled if name in self))

    def _add_differing(self, conflict: EditConflict, fields: Iterable[Field]) -> None:
        for field in () if self.compared else fields:
            told = any(_within(name, field) for name, *_ in conflict.fields)
            if not told and not isinstance(field.widget, HiddenInput):
                mine, theirs = in_words(field, field.data), in_words(field, field.object_data)
                if mine != theirs:
                    conflict.fields += (("", self._called(field), mine, theirs),)

    def _as_offered(self, texts: Iterable[editing.Both]) -> Iterator[editing.Both]:
        """Leave out what the form has no field for; a choice is read there, not written."""
        choices = {one.name for one in self if isinstance(one, SelectFieldBase | BooleanField)}
        for name, label, mine, theirs in texts:
            if not name or any(_within(name, one) for one in self):
                yield "" if name in choices else name, label, mine, theirs

    def _called(self, field: Field) -> str:
        """Return the label of a field, and where a cell stands."""
        return next(f"{place}{one.label.text}" for place, one in every(self) if one is field)

    def does(
        self, act: Callable[Concatenate[Session, P], Any], *args: P.args, **given: P.kwargs
    ) -> bool:
        """Do what the form asks for in a transaction, and say whether nothing refused it."""
        with self.refusals(), db.transaction() as session:
            act(session, *args, **given)
        return not self.summary_errors

    def submits(self, act: Callable[..., Any], /, **more: Any) -> bool:
        """Do it with what is ``given``, as who is signed in, once the form is sent and right."""
        return self.validate_on_submit() and self.does(act, actor=acting(), **self.given | more)

    def makes(
        self, act: Callable[Concatenate[Session, P], T], *args: P.args, **given: P.kwargs
    ) -> T | None:
        """Return what the act makes, or None when something refused it."""
        made = None
        with self.refusals(), db.transaction() as session:
            made = act(session, *args, **given)
        return None if self.summary_errors else made

    def rendered(self, template: str, **values: Any) -> Answer:
        """Show the form's page; what was sent with faults is told to programs as well (422)."""
        refused = request.method == "POST" and self.summary_errors
        return render_template(template, form=self, **values), 422 if refused else 200

    def next_version(self, stored: int) -> int | str:
        """Return what a page that stays open builds on, once autosave has stored a version."""
        return stored

    def flash_refusals(self) -> None:
        """Have the next page say what was refused, for a form that has no page of its own."""
        for _, text in self.summary_errors:
            flash(text, "error")

    def refuse(self, error: DomainError) -> None:
        """Put the error's sentences beside its field, or in the summary when it has none."""
        field = self[error.field] if error.field and error.field in self else None
        if field is None:
            self.refusal_sentences += sentences(error)
        else:
            field.errors = [*field.errors, *sentences(error)]


def _sent_mark() -> int:
    """Return a mark of what was sent and where to; the token is another on every page."""
    sent = [one for one in request.form.items(multi=True) if one[0] != "csrf_token"]
    files = [one.filename for _, one in request.files.items(multi=True)]
    return editing.mark([request.path, sent, files])


def _within(name: str, field: Field) -> bool:
    """Say whether a name on the page is that of a field, or of a row or cell of it."""
    has_parts = isinstance(field, FieldList | FormField)
    return name == field.name or (has_parts and name.startswith(f"{field.name}-"))


def _given(field: Field) -> Any:
    """Return what a field holds; a text that was not sent is empty, and a version the oldest."""
    if isinstance(field, Version):
        return field.data or 0
    return field.data or "" if isinstance(field, StringField) else field.data


def _flat(errors: Any) -> list[str]:
    """Flatten the nested errors of field lists."""
    if isinstance(errors, dict):
        return [text for nested in errors.values() for text in _flat(nested)]
    if isinstance(errors, (list, tuple)):
        return [text for nested in errors for text in _flat(nested)]
    return [str(errors)]


class StrongForm(Form):
    """Strong login again before something that binds others, with strong_fields on the page.

    ``strong`` is what ``accounts.services.strong.confirm_strongly`` asks for.
    """

    password = Password("Ditt lösenord", "Fyll i ditt lösenord.")
    code = StringField(
        "Kod från kodappen",
        [no_control_characters, Optional(strip_whitespace=True), Length(max=_LONG_CODE)],
        description="De sex siffror som kodappen visar just nu.",
        filters=[clean],
    )
    assertion = StringField(validators=[Optional()], widget=HiddenInput())  # a passkey's answer

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.code.flags.optional = False  # unless a passkey answers

    @property
    def strong(self) -> dict[str, str]:
        """Return what was typed, or what the passkey answered, as keyword arguments."""
        fields = {"password": self.password, "code": self.code, "assertion": self.assertion}
        return {name: field.data or "" for name, field in fields.items()}


class _MarkedVersion(Version):
    """The number, and after it the marks of an EditForm: they go wherever the version goes."""

    carried = ""

    def _value(self) -> str:
        return self.carried or super()._value()


class VersionForm(Form):
    """A form, or just a button, that acts on what its page showed."""

    version = Version()

    @property
    def seen(self) -> int:
        """Return the version that the page showed."""
        return self.version.data or 0

    def overtaken(self) -> bool:
        """Say, also on the next page, whether its page showed another version than it was given."""
        sent = request.form.get(self.version.name, "").partition(" ")[0]
        if sent in {"", str(self.version.object_data)}:
            return False
        flash(_OVERTAKEN, "warning")
        return True


class EditForm(VersionForm):
    """Changes what is stored, and keeps what somebody else has saved in fields left untouched.

    It is filled with all that is stored and its version as it is made (``obj``, ``data`` or
    defaults), also when it has been sent. Only a field that both have changed is a conflict.
    """

    version = _MarkedVersion()
    beyond_version = False  # whether what it is filled with may change while its version does not
    inseparable: tuple[str, ...] = ()  # beginnings of the names of fields that are one value
    _sides: merging.Sides | None = None  # when it was sent with marks
    _began_on = 0  # the version that it was sent with
    _older = False  # whether another one is stored

    def process(self, formdata: Any = None, obj: Any = None, data: Any = None, **more: Any) -> None:
        """Read what is stored, then what was sent, and put them together."""
        if hasattr(obj, "version_id"):
            more.setdefault("version", obj.version_id)
        super().process(None, obj, data, **more)
        stored, self._began_on = merging.Held(self), self.seen
        if (sent := self.meta.wrap_formdata(self, formdata)) is None:
            self.version.carried = self._carrying(stored.marks)
            return
        super().process(sent, obj, data, **more)
        self._began_on, carried = self.seen, str(sent.get(self.version.name, ""))
        if began := merging.unpacked(carried.partition(" ")[2], stored.marks):
            self._sides = merging.Sides(began, merging.Held(self), stored, self.inseparable)
            self.version.carried = carried
            on_a_row = str(sent.get("do", "")).startswith(_ON_A_ROW)  # of the rows on the page
            if self._may_be_older(filled=bool(obj or data)) and not on_a_row:
                self._merge(self._sides)

    def _may_be_older(self, *, filled: bool) -> bool:
        # A form that is not filled, and knows no version, holds suggestions only.
        return (filled and self.beyond_version) or self.version.object_data not in {None, self.seen}

    def _merge(self, sides: merging.Sides) -> None:
        self._older = True
        sides.take_theirs()
        self.version.carried = self._carrying(sides.having_seen(sides.theirs))
        if not sides.disputed:
            self.version.data = self.version.object_data

    def _parts(self, names: Collection[str]) -> list[Field]:
        """Return fields and cells in the order of the page."""
        return [one for _, one in every(self) if one.name in names]

    def _carrying(self, marks: merging.Marks, version: int | None = None) -> str:
        return f"{version or self._began_on} {merging.packed(marks)}"

    def _complete(self, conflict: EditConflict) -> None:
        """Show only what both have changed; the rest is sent again and put together anew."""
        if not (self._sides and self._older):
            return super()._complete(conflict)
        if disputed := self._sides.disputed:
            agreed = [one for name, one in self._sides.parts.items() if name not in disputed]
            conflict.fields = tuple(
                both for both in conflict.fields if not any(_within(both[0], one) for one in agreed)
            )
            self._add_differing(conflict, self._parts(disputed))
            if self._sides.mine:
                conflict.giving_way = self._carrying(self._sides.giving_way())
        if self.autosaved and conflict.other_person == acting().name:
            conflict.other_person, conflict.other_time = "", None  # one may have saved other fields
        conflict.version = self._carrying(self._sides.having_seen(disputed))
        return None

    def _done(self) -> None:
        """Say which fields hold something else than the page showed."""
        super()._done()
        theirs = self._sides.theirs if self._older and self._sides else ()
        kept = [one.label.text for one in self if any(_within(name, one) for name in theirs)]
        if kept and not wants_json():
            names = (
                listed(f"”{one}”" for one in kept) if len(kept) <= _NAMED else f"{len(kept)} fält"
            )
            flash(f"Det som hade sparats sedan du öppnade sidan står kvar: {names}.", "info")

    def builds_on(self, stored: int) -> None:
        """Let the page that is shown again after a save begin from what it holds now."""
        self.version.carried = self._carrying(merging.Held(self).marks, stored)

    @property
    def lacks_theirs(self) -> bool:
        """Say whether the page that autosave sent may lack what somebody else has saved."""
        return bool(self._older and self._sides and (self._sides.theirs or self.left))

    def next_version(self, stored: int) -> int | str:
        """Return the version and marks of the page, which stays older while it lacks something."""
        if self._sides is None:
            return stored
        sides, left = self._sides, [wrong["name"] for wrong in self.left]
        names = [name for name, one in sides.parts.items() if any(_within(at, one) for at in left)]
        marks = sides.whole(sides.sent | {name: sides.began[name] for name in names})
        return self._carrying(marks, None if self.lacks_theirs else stored)


class StoredForm(EditForm):
    """The same without the page with both texts: what both have changed is pointed out, once.

    What it changes need not have a version. Where it has, the service is given ``seen``.
    """

    beyond_version = True

    def _merge(self, sides: merging.Sides) -> None:
        super()._merge(sides)
        sides.take_other_rows()

    def validate(self, extra_validators: Any = None) -> bool:
        """Say what has been saved since in each such field."""
        right = bool(super().validate(extra_validators))
        if not (self._older and (sides := self._sides)):
            return right
        for field in self._parts(sides.disputed):
            rows = isinstance(field, FieldList)
            stored = f" till ”{in_words(field, field.object_data) or '(tomt)'}”"
            if rows and merging.has_ids(field):
                stored = ""
            told = (
                f"”{self._called(field)}” har ändrats{stored} sedan du öppnade sidan. "
                "Ange det som ska gälla och spara igen."
            )
            if rows or field not in self._fields.values():
                self.refusal_sentences.append(told)
            else:
                field.errors = [*field.errors, told]
        self.version.carried = self._carrying(sides.having_seen(sides.theirs | sides.disputed))
        return right and not sides.disputed

    def given_but(self, *names: str) -> dict[str, Any]:
        """Return what is filled in; its service has no version to compare."""
        return super().given_but("version", *names)


def clause_rows() -> Any:
    """Return the field ``clauses`` of a ClauseForm; each form places it among its own."""
    return FieldList(LongText("Att-sats", limit=_LONGEST), "Beslut", min_entries=1)


class ClauseForm(Form):
    """A form with att-satser in the field ``clauses``."""

    clauses: Any  # a FieldList, placed by clause_rows

    @property
    def clause_texts(self) -> list[str]:
        """Return the att-satser as they stand, empty rows too."""
        return [text or "" for text in self.clauses.data]

    def sent_whole(self) -> bool:
        """Say whether it was sent and is right, and not only had a row added or moved."""
        rows = self.is_submitted() and self.act_on_rows(request.form.get("do", ""))
        return not rows and self.validate_on_submit()

    def act_on_rows(self, act: str) -> bool:
        """Add, remove or move an att-sats ("add", "remove:3", "up:3"); False for other acts."""
        what, _, number = act.partition(":")
        texts = self.clause_texts
        at = int(number) if number.isdigit() else -1
        if what == "add":
            texts.append("")
        elif what in {"remove", "up", "down"} and 0 <= at < len(texts):
            text = texts.pop(at)
            step = {"up": -1, "down": 1}.get(what)
            if step is not None:
                texts.insert(max(0, at + step), text)
        else:
            return False
        self._show(texts or [""])
        return True

    def _show(self, texts: Iterable[str]) -> None:
        """Give the field list these rows, numbered from 0 again."""
        while self.clauses.entries:
            self.clauses.pop_entry()
        for text in texts:
            self.clauses.append_entry(text)
