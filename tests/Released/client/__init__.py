"""An integrator's program, which makes the calls that the manual shows.

It checks statuses, error codes, fields, sizes and colors, and never wording or an encoder's bytes. Change a call only
together with the manual and a step in the changelog.
"""
