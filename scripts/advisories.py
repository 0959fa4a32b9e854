"""Ask OSV for advisories on the locked packages: advisories.py [URL of querybatch].

Exits 1 if there are any, and 2 if there was no usable answer. Only names and versions are sent.
"""

import json
import re
import sys
from http.client import HTTPException
from pathlib import Path
from urllib.request import Request, urlopen

REQUIREMENTS = Path(__file__).resolve().parents[1] / "requirements"
# With OSV's name for the ecosystem. What runs in production comes first.
LOCKS = {
    "base.txt": "PyPI",
    "editor.txt": "PyPI",
    "editor-bundle.txt": "npm",
    "s3.txt": "PyPI",
    "build.txt": "PyPI",
    "dev.txt": "PyPI",
}
OSV = "https://api.osv.dev/v1/querybatch"
_PIN = re.compile(r"^([\w.@/-]+)(?:\[.*?\])?==([^\s;\\]+)", re.MULTILINE)

Pin = tuple[str, str, str]


def read_pins(folder: Path) -> dict[Pin, str]:
    """Return each (ecosystem, name, version) with the first lock that has it."""
    pins: dict[Pin, str] = {}
    for lock, ecosystem in LOCKS.items():
        for name, version in _PIN.findall((folder / lock).read_text("utf-8")):
            pins.setdefault((ecosystem, name, version), lock)
    return pins


def fetch_advisories(pins: list[Pin], url: str) -> dict[Pin, list[str]]:
    """Return the ids of the advisories of each pin that has any."""
    queries = [
        {"package": {"name": name, "ecosystem": ecosystem}, "version": version} for ecosystem, name, version in pins
    ]
    body = json.dumps({"queries": queries}).encode()
    with urlopen(Request(url, body, {"Content-Type": "application/json"}), timeout=60) as response:
        results = json.load(response)["results"]
    return {
        pin: [advisory["id"] for advisory in result["vulns"]]
        for pin, result in zip(pins, results, strict=True)
        if result.get("vulns")
    }


def main(url: str = OSV) -> int:
    pins = read_pins(REQUIREMENTS)
    try:
        advisories = fetch_advisories(list(pins), url)
    except (OSError, HTTPException, ValueError, LookupError, TypeError, AttributeError) as error:
        print(f"Nothing was checked: no usable answer from {url} ({error}).", file=sys.stderr)
        print("A release now requires `make update`: see docs/development/dependencies.md.", file=sys.stderr)
        return 2
    for (ecosystem, name, version), ids in advisories.items():
        print(f"{name} {version} ({pins[ecosystem, name, version]})")
        for advisory_id in ids:
            print(f"  https://osv.dev/vulnerability/{advisory_id}")
    print(f"{len(advisories)} of {len(pins)} locked packages have advisories.")
    return 1 if advisories else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
