"""Finding and storing disclosures of confidential data."""
