"""A PDF as its sender sees it, made to stand when its pages are moved into another file."""

from collections.abc import Callable, Iterator, Mapping
from io import BytesIO
from typing import Any, cast

import pikepdf
import pypdf
from pikepdf import Name, Operator
from pypdf.generic import ArrayObject, DictionaryObject, NameObject, TextStringObject

Seen = Callable[[Any], bool]
"""Says whether what belongs to a layer, or to a rule about several, is shown."""

_BEGINS, _ENDS = {Operator("BMC"), Operator("BDC")}, Operator("EMC")
_PAINTS_PATH = {Operator(one) for one in ("S", "s", "f", "F", "f*", "B", "B*", "b", "b*")}
_DRAWS = {Operator(one) for one in ("Tj", "TJ", "sh", "Do", "INLINE IMAGE")}
_NEXT_LINE = {Operator("'"), Operator('"')}
_PATH_ENDS, _LINE_ENDS = Operator("n"), Operator("T*")


def is_seen(pdf: pikepdf.Pdf) -> Seen | None:
    """Return what says whether a layer is shown; nothing when all are."""
    unseen = _unseen(pdf.Root.get("/OCProperties"))
    return (lambda content: _shown(content, unseen)) if unseen else None


def names_of_unseen(pdf: pikepdf.Pdf) -> list[str]:
    """Return what the layers are called that are off when the file is opened."""
    return list(_unseen(pdf.Root.get("/OCProperties")).values())


def _unseen(properties: Any) -> dict[tuple[int, int], str]:
    if properties is None:
        return {}
    chosen = properties.get("/D", {})
    groups = {one.objgen: one for one in properties.get("/OCGs", ())}
    off = set(groups) if chosen.get("/BaseState") == Name.OFF else set()
    off -= {one.objgen for one in chosen.get("/ON", ())}
    off |= {one.objgen for one in chosen.get("/OFF", ())}
    for rule in chosen.get("/AS", ()):  # such as a heading that is there in print only
        if rule.get("/Event") == Name.View:
            for group in rule.get("/OCGs", ()):
                state = group.get("/Usage", {}).get("/View", {}).get("/ViewState")
                off = off | {group.objgen} if state == Name.OFF else off
                off = off - {group.objgen} if state == Name.ON else off
    return {key: str(one.get("/Name", "")) for key, one in groups.items() if key in off}


def _shown(content: Any, unseen: Mapping[tuple[int, int], str]) -> bool:
    if content is None or content.get("/Type") != Name.OCMD:
        return content is None or content.objgen not in unseen
    if "/VE" in content:
        return _is_true(content.VE, unseen)
    groups = content.get("/OCGs")
    if groups is None:
        return True
    every = list(groups) if isinstance(groups, pikepdf.Array) else [groups]
    states = [one.objgen not in unseen for one in every if isinstance(one, pikepdf.Dictionary)]
    answers = {
        "/AllOn": all(states),
        "/AnyOff": not all(states),
        "/AllOff": not any(states),
    }
    return not states or answers.get(str(content.get("/P")), any(states))


def _is_true(rule: Any, unseen: Mapping[tuple[int, int], str]) -> bool:
    """Say whether an expression holds: a layer, or a list that begins with And, Or or Not."""
    if not isinstance(rule, pikepdf.Array):
        return _shown(rule, unseen)
    word, *parts = rule
    answers = [_is_true(one, unseen) for one in parts]
    if word == Name.Not:
        return not any(answers)
    return all(answers) if word == Name.And else any(answers)


def without_unseen(pdf: pikepdf.Pdf, seen: Seen) -> None:
    """Take away all that unseen layers draw, on every page, and then the layers."""
    done: set[tuple[int, int]] = set()
    for page in pdf.pages:
        page.obj.Resources = page.get("/Resources") or pikepdf.Dictionary()
        page.contents_coalesce()
        if "/Contents" in page:
            page.obj.Contents = pdf.make_stream(_kept(page, page.obj, seen, done))
        shown = [one for one in page.get("/Annots", ()) if seen(one.get("/OC"))]
        page.obj.Annots = pikepdf.Array(shown)
    del pdf.Root.OCProperties


def _kept(drawing: Any, owner: Any, seen: Seen, done: set[tuple[int, int]]) -> bytes:
    """Return the instructions of a page or a form without the drawing of unseen layers.

    What moves the pen, sets colours or cuts out a part stays, since what follows builds on it.
    """
    resources = pikepdf.Dictionary(owner.get("/Resources") or {})
    layers: Any = resources.get("/Properties") or pikepdf.Dictionary()
    objects: Any = resources.get("/XObject") or pikepdf.Dictionary()
    kept: list[Any] = []
    used: set[str] = set()
    inside: list[bool] = []  # for each piece that has begun: whether it is seen
    for one in pikepdf.parse_content_stream(drawing):
        operands, operator = one.operands, one.operator
        if operator in _BEGINS:
            layered = operator == Operator("BDC") and operands[0] == Name.OC
            inside.append(not layered or seen(layers.get(str(operands[1]))))
        elif operator == _ENDS and inside:
            inside.pop()
        named = str(operands[0]) if operator == Operator("Do") else ""
        if all(inside) and (not named or seen(objects.get(named, {}).get("/OC"))):
            kept.append((operands, operator))
            used.add(named)
        else:
            kept += _without_drawing(operands, operator)
    left = {name: one for name, one in objects.items() if name in used}
    for form in left.values():
        if form.get("/Subtype") == Name.Form and form.objgen not in done:
            done.add(form.objgen)
            if "/Resources" not in form:
                form.Resources = owner.get("/Resources")
            form.write(_kept(form, form, seen, done))
    resources.XObject = pikepdf.Dictionary(left)
    owner.Resources = resources
    return pikepdf.unparse_content_stream(kept)


def _without_drawing(operands: Any, operator: Operator) -> list[tuple[Any, Operator]]:
    if operator in _PAINTS_PATH:
        return [([], _PATH_ENDS)]
    if operator in _NEXT_LINE:
        return [([], _LINE_ENDS)]
    return [] if operator in _DRAWS else [(operands, operator)]


_WRITTEN = {"/Tx", "/Ch"}  # fields with text, which may lack a drawing of it
_INHERITED = ("/FT", "/Ff", "/V", "/Q", "/DA", "/MaxLen", "/Opt", "/MK")


class PdfDamaged(Exception):  # noqa: N818 -- an answer
    """It cannot be told what the sender's pages show."""


def as_shown(content: bytes) -> bytes:
    """Return a PDF whose pages show by themselves what they show in the sender's file.

    A file without fields and unseen layers comes back as it is, and so does one with a password.

    Raises:
        PdfDamaged: it is no whole PDF.
    """
    try:
        with pikepdf.open(BytesIO(content)) as pdf:
            layered, form = is_seen(pdf) is not None, "/AcroForm" in pdf.Root
        if not (layered or form):
            return content
        return _standing(_drawn(content) if form else content)
    except pikepdf.PasswordError:
        return content
    except Exception as error:  # a broken file breaks its readers in any way
        raise PdfDamaged from error


def _standing(content: bytes) -> bytes:
    """Take out what is not seen, and make the fields part of their pages."""
    with pikepdf.open(BytesIO(content)) as pdf:
        seen = is_seen(pdf)
        if seen is not None:
            without_unseen(pdf, seen)
        _flatten(pdf)
        stream = BytesIO()
        pdf.save(stream, deterministic_id=True)
    return stream.getvalue()


def _flatten(pdf: pikepdf.Pdf) -> None:
    """Draw the fields on their pages; comments and links stay as they are."""
    others = []
    for page in pdf.pages:
        every = list(page.obj.get("/Annots", ()))
        fields = [one for one in every if one.get("/Subtype") == "/Widget"]
        others.append([one for one in every if one.get("/Subtype") != "/Widget"])
        page.obj.Annots = pikepdf.Array(fields)
    pdf.flatten_annotations("screen")
    for page, kept in zip(pdf.pages, others, strict=True):
        page.obj.Annots = pikepdf.Array(kept)


def _drawn(content: bytes) -> bytes:
    """Draw what is written in fields whose program left that to the reader's."""
    writer = pypdf.PdfWriter(clone_from=BytesIO(content))
    form = cast("DictionaryObject", writer.root_object["/AcroForm"].get_object())
    every = bool(form.pop("/NeedAppearances", False))
    fields = ArrayObject()
    for page in writer.pages:
        texts: dict[str, str | list[str]] = {}
        for widget in _widgets(page):
            name = f"f{len(fields)}"
            _stand_alone(widget, name)
            fields.append(widget.indirect_reference or widget)
            text = _text(widget)
            if text and (every or "/N" not in widget.get("/AP", {})):
                texts[name] = text
        if texts:
            writer.update_page_form_field_values(page, texts, auto_regenerate=None)
    form[NameObject("/Fields")] = fields
    stream = BytesIO()
    writer.write(stream)
    return stream.getvalue()


def _widgets(page: pypdf.PageObject) -> Iterator[DictionaryObject]:
    for reference in page.get("/Annots") or ():
        annotation = reference.get_object()
        if isinstance(annotation, DictionaryObject) and annotation.get("/Subtype") == "/Widget":
            yield annotation


def _stand_alone(widget: DictionaryObject, name: str) -> None:
    """Give a place on a page all that it has from the field above it, and a name of its own.

    Two fields below different parents may have the same name, and the library would mix them up.
    """
    for key in _INHERITED:
        if (value := widget.get_inherited(key)) is not None:
            widget[NameObject(key)] = value
    widget[NameObject("/T")] = TextStringObject(name)
    widget.pop("/Parent", None)


def _text(widget: DictionaryObject) -> str | list[str]:
    """Return what is written or chosen in a field, as it is read."""
    if widget.get("/FT") not in _WRITTEN:
        return ""
    value = widget.get("/V", "")
    words: dict[Any, Any] = {}  # what is chosen has a short name beside the words that are shown
    for option in widget.get("/Opt", ()):
        short, shown = option if isinstance(option, list) else (option, option)
        words[short] = shown
    if words:
        widget[NameObject("/Opt")] = ArrayObject(TextStringObject(one) for one in words.values())
    if isinstance(value, list):
        return [str(words.get(one, one)) for one in value]
    return str(words.get(value, value)) if isinstance(value, str) else ""
