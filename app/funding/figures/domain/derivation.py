"""Which figures can be printed together without a protected one following from them. Pure.

A figure is a sum of smallest groups, such as the women of one initiative who left for studies. A
reader can work out whatever is a linear combination of the printed figures, so each is tested for
that, in order of importance. Bounds, as in "at most four", are not analysed.
"""

from collections.abc import Collection, Hashable, Mapping
from dataclasses import dataclass
from fractions import Fraction

_Vector = dict[int, int | Fraction]


@dataclass(frozen=True, slots=True)
class Figure:
    """A count of the people in the numbered ``groups``, less those in ``less``."""

    value: int
    groups: frozenset[int]
    less: frozenset[int] = frozenset()


def find_withheld[K: Hashable](figures: Mapping[K, Figure], protected: Collection[K]) -> set[K]:
    """Return the protected figures and those that must go with them; earlier figures are kept first.

    None of the returned figures can be worked out from the others.
    """
    if not protected:
        return set()
    withheld = set(protected)
    empty_groups = _find_empty_groups(figures, withheld)
    unknowns: dict[K, _Vector] = {
        key: {**dict.fromkeys(figure.groups - empty_groups, 1), **dict.fromkeys(figure.less - empty_groups, -1)}
        for key, figure in figures.items()
    }
    secrets = [unknowns.pop(key) for key in withheld]
    # A reader often knows that a difference is zero: everybody is new in a first year.
    for key in sorted(unknowns, key=lambda key: figures[key].value != 0):
        candidate = unknowns.pop(key)
        if not candidate:
            continue
        if any(_is_multiple(secret, candidate) for secret in secrets):
            withheld.add(key)
        else:
            _eliminate(candidate, [*secrets, *unknowns.values()])
    return withheld


def _find_empty_groups[K: Hashable](figures: Mapping[K, Figure], withheld: set[K]) -> set[int]:
    """Return the groups that the zeros show to be empty, and withhold zeros that imply a protected one."""
    secret_zeros = [figures[key].groups for key in withheld if not figures[key].value and figures[key].groups]
    empty_groups: set[int] = set()
    for key, figure in figures.items():
        if figure.value or figure.less or key in withheld:
            continue
        if any(groups - figure.groups <= empty_groups for groups in secret_zeros):
            withheld.add(key)
            secret_zeros.append(figure.groups)
        else:
            empty_groups |= figure.groups
    return empty_groups


def _is_multiple(vector: _Vector, other: _Vector) -> bool:
    if vector.keys() != other.keys():
        return False
    first = next(iter(other))
    return all(vector[group] * other[first] == other[group] * vector[first] for group in other)


def _eliminate(known: _Vector, vectors: list[_Vector]) -> None:
    """Subtract from each vector what is now known, as in Gaussian elimination."""
    pivot = min(known)
    inverse = known[pivot] if abs(known[pivot]) == 1 else 1 / Fraction(known[pivot])  # whole numbers are faster
    for vector in vectors:
        if pivot in vector:
            factor = vector[pivot] * inverse
            for group, weight in known.items():
                if remainder := vector.get(group, 0) - factor * weight:
                    vector[group] = remainder
                else:
                    del vector[group]
