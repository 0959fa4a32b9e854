"""Signed elections of chair and vice chair, and the seats that follow from them."""
