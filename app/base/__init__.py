"""What everything else builds on: files, text, the list of commands, and the values that screens show."""
