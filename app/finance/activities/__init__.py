"""The activities that budget rows, forecasts and the books point at."""
