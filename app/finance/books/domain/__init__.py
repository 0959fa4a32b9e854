"""Read and check bookkeeping files: SIE files and balance lists. Pure."""
