"""Read and write Excel workbooks, CSV files and pasted cells."""
