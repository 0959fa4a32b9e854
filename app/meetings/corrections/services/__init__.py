"""Correcting obvious clerical errors in attested minutes by a signed note (rule UNL, FL 36 §)."""
