"""Health checks and heartbeats."""
