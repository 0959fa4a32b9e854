"""Co-financing, from the call for applications to agreements, reports and payments."""
