"""The screens of each subject in app/views. No subject imports another: it opens the other one's page by name."""
