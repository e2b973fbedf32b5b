"""The HTTP APIs for conversions, jobs, accounts and operators."""
