"""Rules for reviewing draft minutes, on the page and in Word. Pure."""
