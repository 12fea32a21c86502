"""Source or scripts, with what each line or word did. Calls that haven't returned pile up as cards."""
