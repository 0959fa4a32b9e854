"""Basic types and rules that need neither a database nor a request."""
