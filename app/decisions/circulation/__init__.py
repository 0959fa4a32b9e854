"""Sending the signed minutes to the board, the auditors and the member organisations."""
