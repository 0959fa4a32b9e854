"""The folder that an association takes to another operator: a backup, and what a backup lacks."""

import shutil
from collections.abc import Mapping
from pathlib import Path

from app import environment
from app.config import SettingsError, make_private_folder
from app.fleet import env_files
from app.fleet.overlaps import FILE_VARIABLES
from app.fleet.register import Tenant

BACKUP, SETTINGS, KEYS = "backup", "association.env", "keys"
_OPERATOR_VARIABLES = environment.PROCESS_VARIABLES | {
    *("DATABASE_URL", "KLUBBA_HOME", "KLUBBA_FILES", "KLUBBA_ENV", "KLUBBA_DEVELOPER"),
    *("KLUBBA_PROXIES", "KLUBBA_METRICS_TOKEN", "KLUBBA_LOGIN", environment.FLEET_NAME, environment.FLEET_OVERLAP),
}


def _select_portable(values: Mapping[str, str]) -> dict[str, str]:
    """Keep the settings that follow an association: not the operator's, and not S3's."""
    return {
        name: value
        for name, value in env_files.tidy(values).items()
        if environment.is_setting(name) and name not in _OPERATOR_VARIABLES and not name.startswith("KLUBBA_S3_")
    }


def write_settings(tenant: Tenant, tenant_variables: Mapping[str, str], folder: Path) -> None:
    """Write the secret, the association's own variables, and the files that they name.

    Of ``common.env`` only the seal's settings follow: the rest are the operator's credentials.
    """
    settings = tenant.require_settings()
    seal = {name: value for name, value in tenant.env.items() if name.startswith("KLUBBA_SEAL_")}
    values = _select_portable({**seal, **tenant_variables, "SECRET_KEY": settings.secret_key})
    for name in values.keys() & FILE_VARIABLES:
        make_private_folder(folder / KEYS)
        shutil.copyfile(values[name], folder / KEYS / name)
        values[name] = f"{KEYS}/{name}"
    env_files.write_env_file(folder / SETTINGS, values)


def read_settings(folder: Path) -> dict[str, str]:
    """Return a handover's variables, with key file paths confined to its folder."""
    if not (folder / SETTINGS).is_file():
        raise SettingsError(f"{folder} saknar {SETTINGS}. Ange mappen som fleet leave skapade.")
    values = _select_portable(env_files.read_env_file(folder / SETTINGS))
    for name in values.keys() & FILE_VARIABLES:
        file = folder.resolve() / KEYS / name
        if file.resolve() != file or not file.is_file():
            raise SettingsError(f"Filen {file} saknas, eller är en länk.")
        values[name] = str(file)
    return values


def install_keys(values: Mapping[str, str], folder: Path, home: Path) -> dict[str, str]:
    """Copy a handover's key files to the new home, and return the variables that name them."""
    installed_paths = {}
    for name, value in values.items():
        if Path(value) == folder.resolve() / KEYS / name:
            make_private_folder(home / KEYS)
            installed_paths[name] = str(shutil.copyfile(value, home / KEYS / name))
    return installed_paths
