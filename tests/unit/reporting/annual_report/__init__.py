"""Tests of the rules of the documents of the year."""
