"""Code that the fixtures of all releases share."""
