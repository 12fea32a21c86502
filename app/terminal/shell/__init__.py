"""What every screen builds on: keys, dialogs, panels, help and themes."""
