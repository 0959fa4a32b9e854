"""The agreement about a grant, from draft to signed, and what is in force after it."""
