"""Grant agreements, from draft to signed, and the terms in force afterwards."""
