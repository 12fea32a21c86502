"""One curve, one point to drag, and a zone to reach. The curve appears only where the point has been."""
