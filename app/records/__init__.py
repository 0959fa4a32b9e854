"""What the law demands of public records: archive, retention, erasure, requests and personal data."""
