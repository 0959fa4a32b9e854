"""Rules about the årsredovisning, the delårsrapport and the verksamhetsplan. Pure."""
