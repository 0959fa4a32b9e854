"""Saved e-mail for tests: Internet messages, and Outlook's files written from [MS-CFB] and [MS-OXMSG]."""

import struct
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from email.message import EmailMessage

Tree = Mapping[str, "bytes | Tree"]
Properties = Mapping[int, "str | bytes | int | datetime | Tree"]
_END, _FREE, _FAT_SECTOR = 0xFFFFFFFE, 0xFFFFFFFF, 0xFFFFFFFD


def build_eml(
    text: str = "Hej!\n\nHär kommer vårt yttrande.",
    *,
    subject: str = "Yttrande över förslaget",
    sender: str = "Åsa Öberg <asa@kommun.example>",
    to: str = "kansliet@forbund.example",
    date: str = "Mon, 06 Mar 2017 23:30:00 +0000",
    files: Mapping[str, bytes] | None = None,
    forwarded: bytes = b"",
) -> bytes:
    message = EmailMessage()
    for name, value in {"From": sender, "To": to, "Date": date, "Subject": subject}.items():
        message[name] = value
    message.set_content(text)
    for filename, content in (files or {}).items():
        message.add_attachment(content, "application", "octet-stream", filename=filename)
    if forwarded:
        message.add_attachment(forwarded, "application", "octet-stream", filename="vidare.eml")
    return message.as_bytes()


def build_storage(
    properties: Properties,
    recipients: Sequence[Properties] = (),
    attachments: Sequence[Properties] = (),
    header: int = 32,
) -> Tree:
    """Lay out a message; ``header`` is 24 for an embedded one. A property id may have its type in the upper half."""
    tree: dict[str, bytes | Tree] = {}
    table = bytes(header)
    for key, value in properties.items():
        if isinstance(value, datetime):
            ticks = int((value - datetime(1601, 1, 1, tzinfo=UTC)).total_seconds()) * 10**7
            table += struct.pack("<HHIQ", 0x40, key, 6, ticks)
        elif isinstance(value, int):
            table += struct.pack("<HHIQ", 3, key, 6, value)
        elif isinstance(value, str):
            tree[f"__substg1.0_{key:04X}001F"] = value.encode("utf-16-le")
        else:
            kind = key >> 16 or (0x102 if isinstance(value, bytes) else 0xD)
            tree[f"__substg1.0_{key & 0xFFFF:04X}{kind:04X}"] = value
    for prefix, children in (("recip", recipients), ("attach", attachments)):
        tree |= {f"__{prefix}_version1.0_#{n:08X}": build_storage(child, header=8) for n, child in enumerate(children)}
    return tree | {"__properties_version1.0": table}


def build_compound_file(tree: Tree) -> bytes:
    """Write a compound file whose streams are all under 4096 bytes, and so lie in the mini stream."""
    entries: list[dict] = [{"name": "Root Entry", "type": 5}]
    mini_stream = bytearray()
    mini_fat: list[int] = []

    def chain(table: list[int], count: int) -> int:
        first = len(table)
        table.extend([*range(first + 1, first + count), _END][:count])
        return first if count else _END

    def add_children(parent: dict, children: Tree) -> None:
        previous, link = parent, "child"
        for name in sorted(children, key=lambda name: (len(name), name.upper())):
            entry, child = {"name": name, "type": 1}, children[name]
            previous[link] = len(entries)
            entries.append(entry)
            previous, link = entry, "right"
            if isinstance(child, bytes):
                assert len(child) < 4096
                entry |= {"type": 2, "size": len(child), "start": chain(mini_fat, -(-len(child) // 64))}
                mini_stream.extend(child + bytes(-len(child) % 64))
            else:
                add_children(entry, child)

    fat: list[int] = []
    sectors = bytearray()

    def add_stream(content: bytes) -> int:
        sectors.extend(content + bytes(-len(content) % 512))
        return chain(fat, -(-len(content) // 512))

    def pack_table(table: list[int]) -> bytes:
        return struct.pack(f"<{len(table)}I", *table) + b"\xff" * (-len(table) % 128 * 4)

    add_children(entries[0], tree)
    entries[0] |= {"size": len(mini_stream), "start": add_stream(bytes(mini_stream))}
    mini_fat_start = add_stream(pack_table(mini_fat))
    directory_start = add_stream(b"".join(map(_pack_entry, entries)))
    fat_sectors = list(range(len(fat), len(fat) + len(fat) // 127 + 1))
    header = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + struct.pack(
        "<16x5H10x8I",
        *(0x3E, 3, 0xFFFE, 9, 6),
        *(len(fat_sectors), directory_start, 0, 4096, mini_fat_start, -(-len(mini_fat) // 128), _END, 0),
    )
    return (header + pack_table(fat_sectors))[:512] + sectors + pack_table(fat + [_FAT_SECTOR] * len(fat_sectors))


def _pack_entry(entry: dict) -> bytes:
    name = entry["name"].encode("utf-16-le")
    links = (_FREE, entry.get("right", _FREE), entry.get("child", _FREE))
    place = (entry.get("start", 0), entry.get("size", 0))
    return struct.pack("<64sHBB3I36xIQ", name, len(name) + 2, entry["type"], 1, *links, *place)


def build_msg(
    properties: Properties, recipients: Sequence[Properties] = (), attachments: Sequence[Properties] = ()
) -> bytes:
    return build_compound_file(build_storage(properties, recipients, attachments))
