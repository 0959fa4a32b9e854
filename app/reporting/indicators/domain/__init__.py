"""The indicators: entering, aggregating and reporting survey results. Pure."""
