"""The parts of tools/install.py. They run before anything is installed, so they use only the standard library."""
