"""An application's progress steps, and the application list. Pure."""
