"""Read the text of a Word file as a person sees it."""
