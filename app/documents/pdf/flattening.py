"""Flattens layers and form fields, so that pages look the same when merged into another PDF."""

from collections.abc import Callable, Iterator, Mapping
from io import BytesIO
from typing import Any, cast

import pikepdf
import pypdf
from pikepdf import Name, Operator
from pypdf.generic import ArrayObject, DictionaryObject, NameObject, TextStringObject

VisibilityTest = Callable[[Any], bool]
"""Tells whether content in a layer (OCG), or under a rule about several (OCMD), is visible."""

_BEGIN_MARKED, _END_MARKED = {Operator("BMC"), Operator("BDC")}, Operator("EMC")
_PAINTS_PATH = {Operator(op) for op in ("S", "s", "f", "F", "f*", "B", "B*", "b", "b*")}
_DRAWS = {Operator(op) for op in ("Tj", "TJ", "sh", "Do", "INLINE IMAGE")}
_SHOWS_ON_NEXT_LINE = {Operator("'"), Operator('"')}
_END_PATH, _NEW_LINE = Operator("n"), Operator("T*")


def get_visibility_test(pdf: pikepdf.Pdf) -> VisibilityTest | None:
    """Return a visibility test for the PDF's layers, or None if no layer is hidden."""
    hidden = _hidden_layers(pdf.Root.get("/OCProperties"))
    return (lambda content: _is_visible(content, hidden)) if hidden else None


def list_hidden_layers(pdf: pikepdf.Pdf) -> list[str]:
    """Return the names of the layers that are off when the file is opened."""
    return list(_hidden_layers(pdf.Root.get("/OCProperties")).values())


def _hidden_layers(properties: Any) -> dict[tuple[int, int], str]:
    if properties is None:
        return {}
    config = properties.get("/D", {})
    groups = {layer.objgen: layer for layer in properties.get("/OCGs", ())}
    off = set(groups) if config.get("/BaseState") == Name.OFF else set()
    off -= {layer.objgen for layer in config.get("/ON", ())}
    off |= {layer.objgen for layer in config.get("/OFF", ())}
    for rule in config.get("/AS", ()):  # for example a print-only heading
        if rule.get("/Event") == Name.View:
            for group in rule.get("/OCGs", ()):
                state = group.get("/Usage", {}).get("/View", {}).get("/ViewState")
                off = off | {group.objgen} if state == Name.OFF else off
                off = off - {group.objgen} if state == Name.ON else off
    return {key: str(layer.get("/Name", "")) for key, layer in groups.items() if key in off}


def _is_visible(content: Any, hidden: Mapping[tuple[int, int], str]) -> bool:
    if content is None or content.get("/Type") != Name.OCMD:
        return content is None or content.objgen not in hidden
    if "/VE" in content:
        return _evaluate(content.VE, hidden)
    groups = content.get("/OCGs")
    if groups is None:
        return True
    members = list(groups) if isinstance(groups, pikepdf.Array) else [groups]
    states = [group.objgen not in hidden for group in members if isinstance(group, pikepdf.Dictionary)]
    policies = {"/AllOn": all(states), "/AnyOff": not all(states), "/AllOff": not any(states)}
    return not states or policies.get(str(content.get("/P")), any(states))


def _evaluate(expression: Any, hidden: Mapping[tuple[int, int], str]) -> bool:
    """Evaluate a visibility expression: a layer, or an array starting with And, Or or Not."""
    if not isinstance(expression, pikepdf.Array):
        return _is_visible(expression, hidden)
    operator, *operands = expression
    values = [_evaluate(operand, hidden) for operand in operands]
    if operator == Name.Not:
        return not any(values)
    return all(values) if operator == Name.And else any(values)


def remove_hidden_layers(pdf: pikepdf.Pdf, is_visible: VisibilityTest) -> None:
    """Remove everything that hidden layers draw, and then the layers themselves, in place."""
    visited: set[tuple[int, int]] = set()
    for page in pdf.pages:
        page.obj.Resources = page.get("/Resources") or pikepdf.Dictionary()
        page.contents_coalesce()
        if "/Contents" in page:
            page.obj.Contents = pdf.make_stream(_filter_content(page, page.obj, is_visible, visited))
        annotations = [annotation for annotation in page.get("/Annots", ()) if is_visible(annotation.get("/OC"))]
        page.obj.Annots = pikepdf.Array(annotations)
    del pdf.Root.OCProperties


def _filter_content(source: Any, owner: Any, is_visible: VisibilityTest, visited: set[tuple[int, int]]) -> bytes:
    """Return a content stream without hidden layers, and prune its XObjects in place.

    ``source`` is a page or a form XObject. Operators that set position, colour or clipping are
    kept, since later content depends on them.
    """
    resources = pikepdf.Dictionary(owner.get("/Resources") or {})
    layers: Any = resources.get("/Properties") or pikepdf.Dictionary()
    xobjects: Any = resources.get("/XObject") or pikepdf.Dictionary()
    remaining: list[Any] = []
    used: set[str] = set()
    visibility: list[bool] = []  # one entry per open marked-content section
    for instruction in pikepdf.parse_content_stream(source):
        operands, operator = instruction.operands, instruction.operator
        if operator in _BEGIN_MARKED:
            is_layer = operator == Operator("BDC") and operands[0] == Name.OC
            visibility.append(not is_layer or is_visible(layers.get(str(operands[1]))))
        elif operator == _END_MARKED and visibility:
            visibility.pop()
        xobject_name = str(operands[0]) if operator == Operator("Do") else ""
        if all(visibility) and (not xobject_name or is_visible(xobjects.get(xobject_name, {}).get("/OC"))):
            remaining.append((operands, operator))
            used.add(xobject_name)
        else:
            remaining += _without_drawing(operands, operator)
    used_xobjects = {name: xobject for name, xobject in xobjects.items() if name in used}
    for form in used_xobjects.values():
        if form.get("/Subtype") == Name.Form and form.objgen not in visited:
            visited.add(form.objgen)
            if "/Resources" not in form:
                form.Resources = owner.get("/Resources")
            form.write(_filter_content(form, form, is_visible, visited))
    resources.XObject = pikepdf.Dictionary(used_xobjects)
    owner.Resources = resources
    return pikepdf.unparse_content_stream(remaining)


def _without_drawing(operands: Any, operator: Operator) -> list[tuple[Any, Operator]]:
    if operator in _PAINTS_PATH:
        return [([], _END_PATH)]
    if operator in _SHOWS_ON_NEXT_LINE:
        return [([], _NEW_LINE)]
    return [] if operator in _DRAWS else [(operands, operator)]


_TEXT_FIELD_TYPES = {"/Tx", "/Ch"}  # field types with text, which may lack an appearance stream
_INHERITED = ("/FT", "/Ff", "/V", "/Q", "/DA", "/MaxLen", "/Opt", "/MK")


class PdfDamaged(Exception):  # noqa: N818 -- an expected outcome
    """The PDF is too damaged to tell what its pages show."""


def flatten_pdf(content: bytes) -> bytes:
    """Draw form fields into the pages and drop hidden layers, so pages can be copied safely.

    A file without form fields or hidden layers is returned unchanged, as is one with a password.

    Raises:
        PdfDamaged: if the file is corrupt.
    """
    try:
        with pikepdf.open(BytesIO(content)) as pdf:
            has_hidden_layers, has_form = (get_visibility_test(pdf) is not None, "/AcroForm" in pdf.Root)
        if not (has_hidden_layers or has_form):
            return content
        return _flatten_layers_and_fields(_generate_appearances(content) if has_form else content)
    except pikepdf.PasswordError:
        return content
    except Exception as error:  # a corrupt file can make a parser raise anything
        raise PdfDamaged from error


def _flatten_layers_and_fields(content: bytes) -> bytes:
    """Remove hidden layers and merge the form fields into their pages."""
    with pikepdf.open(BytesIO(content)) as pdf:
        is_visible = get_visibility_test(pdf)
        if is_visible is not None:
            remove_hidden_layers(pdf, is_visible)
        _flatten_fields(pdf)
        stream = BytesIO()
        pdf.save(stream, deterministic_id=True)
    return stream.getvalue()


def _flatten_fields(pdf: pikepdf.Pdf) -> None:
    """Draw the form fields into the page content, leaving comments and links alone."""
    other_annotations_by_page = []
    for page in pdf.pages:
        annotations = list(page.obj.get("/Annots", ()))
        fields = [annotation for annotation in annotations if annotation.get("/Subtype") == "/Widget"]
        other_annotations_by_page.append(
            [annotation for annotation in annotations if annotation.get("/Subtype") != "/Widget"]
        )
        page.obj.Annots = pikepdf.Array(fields)
    pdf.flatten_annotations("screen")
    for page, other_annotations in zip(pdf.pages, other_annotations_by_page, strict=True):
        page.obj.Annots = pikepdf.Array(other_annotations)


def _generate_appearances(content: bytes) -> bytes:
    """Generate appearance streams for fields whose producer left that to the viewer."""
    writer = pypdf.PdfWriter(clone_from=BytesIO(content))
    form = cast("DictionaryObject", writer.root_object["/AcroForm"].get_object())
    regenerate_all = bool(form.pop("/NeedAppearances", False))
    fields = ArrayObject()
    for page in writer.pages:
        texts: dict[str, str | list[str]] = {}
        for widget in _widgets(page):
            name = f"f{len(fields)}"
            _detach_widget(widget, name)
            fields.append(widget.indirect_reference or widget)
            text = _display_value(widget)
            if text and (regenerate_all or "/N" not in widget.get("/AP", {})):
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


def _detach_widget(widget: DictionaryObject, name: str) -> None:
    """Copy a widget's inherited attributes onto it, and give it a unique name.

    Fields under different parents can share a name, and pypdf would mix them up.
    """
    for key in _INHERITED:
        if (value := widget.get_inherited(key)) is not None:
            widget[NameObject(key)] = value
    widget[NameObject("/T")] = TextStringObject(name)
    widget.pop("/Parent", None)


def _display_value(widget: DictionaryObject) -> str | list[str]:
    """Return a field's displayed value, and replace its options with their labels."""
    if widget.get("/FT") not in _TEXT_FIELD_TYPES:
        return ""
    value = widget.get("/V", "")
    labels: dict[Any, Any] = {}  # an option can have an export value apart from its label
    for option in widget.get("/Opt", ()):
        export_value, label = option if isinstance(option, list) else (option, option)
        labels[export_value] = label
    if labels:
        widget[NameObject("/Opt")] = ArrayObject(TextStringObject(label) for label in labels.values())
    if isinstance(value, list):
        return [str(labels.get(selected, selected)) for selected in value]
    return str(labels.get(value, value)) if isinstance(value, str) else ""
