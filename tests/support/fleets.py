"""A fleet's register in a folder of the test's own."""

import secrets
import shutil
from pathlib import Path

from app.fleet import env_files
from app.fleet.register import Register
from app.kernel.database.engines import make_engine
from app.kernel.ops import schema


class Fleet:
    def __init__(self, folder: Path, **common: str) -> None:
        self.folder, self.homes = folder / "register", folder / "homes"
        self.folder.mkdir(parents=True)
        self.homes.mkdir()
        common = {"KLUBBA_HOME": str(self.homes), **common}
        env_files.write_env_file(self.folder / "common.env", common)
        self.env = {"KLUBBA_FLEET": str(self.folder)}

    def write(self, name: str, **variables: str) -> Path:
        """Register an association at NAME.localhost, and return its home."""
        defaults = {"KLUBBA_URL": f"http://{name}.localhost:9", "SECRET_KEY": secrets.token_hex(32)}
        env_files.write_env_file(self.folder / f"{name}.env", defaults | variables)
        (self.homes / name).mkdir()
        return self.homes / name

    def create(self, name: str, **variables: str) -> Path:
        """Register an association with an empty SQLite database, and return that file."""
        empty = self.homes / "empty.sqlite3"
        if not empty.exists():
            engine = make_engine(f"sqlite:///{empty}")
            schema.migrate(engine)
            engine.dispose()
        return shutil.copyfile(empty, self.write(name, **variables) / "klubba.sqlite3")

    def list_tenants(self):
        return Register.open(dict(self.env)).list_tenants()
