"""Hatchling's build hook: puts the text editor's library into the wheel (ADR 56)."""

import runpy
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class EditorLibraryHook(BuildHookInterface):  # type: ignore[misc]  # only the build has hatchling
    def initialize(self, _version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        library = runpy.run_path(str(root / "app/kernel/http/editor_library.py"))
        script = library["find_library"](root)
        if script is None:
            raise RuntimeError("The editor's library is missing, or has another SHA-256.")
        build_data["force_include"][str(script)] = f"app/program/{library['PACKED_PATH']}"
