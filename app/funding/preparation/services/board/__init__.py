"""Bring a prepared application before the board, with a proposal and a brief."""
