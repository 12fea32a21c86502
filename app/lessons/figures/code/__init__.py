"""A few lines of a contract's source, with what each line did. Calls that haven't returned pile up as cards."""
