"""Reads the page after a meeting, and presses its button."""


def map_rows(page, section):
    """Map the key of each row in a section to its words."""
    sections = [element for element in page.tree.iter("section") if element.get("id") == section]
    rows = [row for element in sections for row in element.iter("li") if row.get("id")]
    return {row.get("id"): " ".join("".join(row.itertext()).split()) for row in rows}


def fill_press(page, *, tick=(), only=None, **values):
    """Return the form as the page offers it. ``tick`` adds, and ``only`` picks, rows by the start of their keys."""
    form = page.form(f"{page.request.path.removesuffix('/utfor')}/utfor")
    boxes = [box for box in page.tree.iter("input") if box.get("name") == "row"]
    if only:
        boxes = [box for box in boxes if box.get("value").startswith(only)]
    else:
        boxes = [box for box in boxes if "checked" in box.attrib or box.get("value").startswith(tick)]
    return form | {"row": [box.get("value") for box in boxes]} | values


def press(browser, path, **choices):
    return browser.post(f"{path}/utfor", data=fill_press(browser.get(path), **choices), follow_redirects=True)
