"""Årsredovisning, delårsrapport and verksamhetsplan, from draft to ansvarsfrihet."""
