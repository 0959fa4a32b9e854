"""The job queue and the background worker."""
