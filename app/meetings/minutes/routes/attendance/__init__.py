"""Pages for the roll call, arrivals and departures."""
