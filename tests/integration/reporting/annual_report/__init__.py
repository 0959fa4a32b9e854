"""Tests of the documents of the year: services and pages."""
