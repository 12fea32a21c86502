"""The ten figures as typed data. The terminal and the page each have painters for them."""
