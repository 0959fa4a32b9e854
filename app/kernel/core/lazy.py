"""A mapping whose values are built when they are first read. Pure."""

from collections.abc import Callable, Iterator, Mapping


class LazyMapping[K, S, V](Mapping[K, V]):
    """Has the keys of ``sources``, and builds each value once from its source."""

    def __init__(self, sources: Mapping[K, S], build: Callable[[S], V]) -> None:
        self._sources, self._build = sources, build
        self._built: dict[K, V] = {}

    def __getitem__(self, key: K) -> V:
        if key not in self._built:
            self._built[key] = self._build(self._sources[key])
        return self._built[key]

    def __iter__(self) -> Iterator[K]:
        return iter(self._sources)

    def __len__(self) -> int:
        return len(self._sources)
