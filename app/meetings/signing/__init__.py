"""Ways to sign frozen minutes: in the tool, on paper, at an outside service."""
