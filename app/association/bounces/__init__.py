"""E-mail that was not delivered: correct the address and send it again."""
