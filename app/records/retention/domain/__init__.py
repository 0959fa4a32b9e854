"""What Klubba keeps, and for how long. Pure."""
