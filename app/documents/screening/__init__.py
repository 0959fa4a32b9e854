"""Screening of what goes out on the web or by e-mail for sensitive content, with approvals."""
