"""An input, the 256 bits of its hash, and a scale on which each try leaves a dot."""
