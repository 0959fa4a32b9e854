"""With ``--shuffle SEED``, runs the tests in another order, to find those that depend on earlier ones.

The order comes from a hash of the seed and each name. It is therefore the same in every xdist worker, and in a run of
only some of the files. A module's or a class's tests stay together, so that their fixtures are not built again.
"""

from hashlib import sha256

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--shuffle", type=int, metavar="SEED", help="shuffle the modules, and the tests within each")


@pytest.hookimpl(tryfirst=True)  # pytest then groups the tests by database, as usual
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    seed = config.getoption("--shuffle")
    if seed is not None:
        items.sort(key=lambda item: _build_sort_key(item, seed))


def _build_sort_key(item: pytest.Item, seed: int) -> list[bytes]:
    levels = [node for node in item.listchain() if isinstance(node, pytest.Module | pytest.Class | pytest.Item)]
    return [sha256(f"{seed} {node.nodeid}".encode()).digest() for node in levels]
