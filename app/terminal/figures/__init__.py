"""The painters of the ten figures."""
