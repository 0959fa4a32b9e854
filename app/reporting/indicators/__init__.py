"""Survey results compared with last year and the country, and their publication."""
