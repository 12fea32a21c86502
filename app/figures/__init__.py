"""The ten figures as typed data, and in ``screens`` their painters for a terminal."""
