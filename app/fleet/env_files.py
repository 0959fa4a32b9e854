"""Files of ``NAME=value`` lines. Quotes around a value are dropped, and nothing is expanded."""

import codecs
import re
from collections.abc import Mapping
from pathlib import Path

from app import environment
from app.config import SettingsError

_ASSIGNMENT = re.compile(r"(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)")
_QUOTED = re.compile(r"""(["'])(.*)\1""")
_QUOTED_WITH_COMMENT = re.compile(r"""(["'])(.*?)\1\s+#.*""")
_COMMENT = re.compile(r"\s+#.*")


class BadLineError(SettingsError):
    """A line is not ``NAME=value``. ``values`` holds those of the other lines.

    The message never quotes the line, which may be secret.
    """

    def __init__(self, path: Path, number: int, values: dict[str, str]) -> None:
        super().__init__(f"{path}, rad {number}: skriv raden som NAMN=värde.")
        self.values = values


def read_env_file(path: Path) -> dict[str, str]:
    try:
        content = path.read_bytes()
        is_utf16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
        text = content.decode("utf-16" if is_utf16 else "utf-8-sig")
    except OSError as error:
        raise SettingsError(f"{path} går inte att läsa ({error.strerror}).") from None
    except UnicodeDecodeError:
        raise SettingsError(f"{path} är ingen text i UTF-8. Spara om den som UTF-8.") from None
    values, bad_lines = {}, []
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        if not line or line.startswith("#"):
            continue
        if not (assignment := _ASSIGNMENT.fullmatch(line)) or "\0" in line:
            bad_lines.append(number)
            continue
        name, value = assignment.groups()
        quoted = _QUOTED.fullmatch(value) or _QUOTED_WITH_COMMENT.fullmatch(value)
        values[name] = quoted[2] if quoted else _COMMENT.sub("", value)
    if bad_lines:
        raise BadLineError(path, bad_lines[0], values)
    return values


def tidy(values: Mapping[str, str]) -> dict[str, str]:
    """Return a copy cleaned by ``environment.tidy``, which also drops empty settings."""
    copy = dict(values)
    environment.tidy(copy)
    return copy


def write_env_file(path: Path, values: Mapping[str, str]) -> None:
    """Create a file that only its owner can read. Raises FileExistsError."""
    path.touch(mode=0o600, exist_ok=False)
    path.write_text("".join(f"{name}='{value}'\n" for name, value in values.items()), "utf-8")
