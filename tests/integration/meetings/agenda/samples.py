"""Sample form data, URLs and helpers for the agenda page tests."""

from app.meetings.agenda.queries.items import agenda

DAY = "/sammantraden/2017-02-24"
NEW = {
    "held_on": "2017-02-24",
    "starts_at": "09:00",
    "ends_at": "15:00",
    "place": "Kansliet, Storgatan 1",
    "details": "Lunch kl. 12",
    "digital_link": "",
    "convener_id": "0",
}
ITEM = {"heading": "Budget 2018", "kind": "decision", "background": "Text", "clauses-0": "anslå"}


def item_id(db_session, meeting, label):
    """Return the id of the item with this number."""
    return next(i.id for i in agenda.load_agenda(db_session, meeting.id) if i.label == label)


def open_item(client, path):
    """Open the item's URL and follow the redirect to the agenda with the item expanded."""
    return client.get(path, follow_redirects=True)


def item_form(client, path):
    """Return the fields of the item's edit form on the agenda page."""
    return open_item(client, path).form(f"{path}#arende-{path.rpartition('/')[2]}")
