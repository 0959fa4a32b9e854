"""Aids for trying Klubba without a terminal: the demonstration's guide, and the saved e-mail."""
