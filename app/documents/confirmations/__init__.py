"""Answers to the notes in a document's margin: who confirmed which value (ADR 77)."""
