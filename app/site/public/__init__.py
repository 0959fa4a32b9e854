"""Public pages of decisions, and e-mail subscriptions to them."""
