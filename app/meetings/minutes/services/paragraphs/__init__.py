"""Write the §§: their text, order, files and cases."""
