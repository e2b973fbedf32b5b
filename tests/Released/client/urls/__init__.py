"""Image URLs."""
