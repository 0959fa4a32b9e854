"""Pure rules for agreements: states, default terms and checks before an offer."""
