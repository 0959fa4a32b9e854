"""Rules about the progress and final reports of an initiative. Pure."""
