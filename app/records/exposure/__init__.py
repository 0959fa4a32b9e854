"""Finds confidential items that were published or e-mailed without approval, and asks the office to assess them."""
