"""A year's archive package, read as the archive that receives it would."""

import hashlib
from collections import defaultdict
from pathlib import Path

from lxml import etree

from tests.server.whole_year.installation import Installation

NAMESPACES = {"erms": "https://DILCIS.eu/XML/ERMS"}


class Package:
    def __init__(self, klubba: Installation, year: int) -> None:
        klubba.run("archive", "export", str(year))
        (self._checksums,) = klubba.home.glob(f"arkiv/*-{year}.sha256")
        self.folder = self._checksums.with_suffix("")
        self._data = self.folder / "representations/rep1/data"
        self._metadata = etree.parse(self.folder / "metadata/descriptive/erms.xml")

    def check(self) -> None:
        """Check the schema, and that the list of checksums has every file and no other."""
        etree.XMLSchema(file=str(self.folder / "schemas/erms.xsd")).assertValid(self._metadata)
        lines = (line.split("  ") for line in self._checksums.read_text().splitlines())
        listed = {self.folder.parent / name: checksum for checksum, name in lines}
        files = (path for path in self.folder.rglob("*") if path.is_file())
        assert listed == {path: hashlib.sha256(path.read_bytes()).hexdigest() for path in files}

    def list_record_numbers(self) -> list[str]:
        path = "//erms:record/erms:extraId[@extraIdType='diarienummer']/text()"
        return self._metadata.xpath(path, namespaces=NAMESPACES)

    def list_files(self, pattern: str) -> list[Path]:
        return sorted(self._data.glob(pattern))

    def read_files(self, pattern: str) -> list[bytes]:
        return [path.read_bytes() for path in self.list_files(pattern)]


def group_record_numbers(*packages: Package) -> dict[str, list[int]]:
    """Map each case's diarienummer to the numbers of its records."""
    numbers = defaultdict(list)
    for package in packages:
        for diarienummer in package.list_record_numbers():
            case, number = diarienummer.split("-")
            numbers[case].append(int(number))
    return {case: sorted(numbers[case]) for case in sorted(numbers)}
