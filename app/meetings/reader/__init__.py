"""The page where a member reads the papers and takes notes, also offline."""
