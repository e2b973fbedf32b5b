namespace Millrace.Imaging.Formats.Video;

/// <summary>A time of a track's frames in seconds, which edits make differ from the player's time.</summary>
/// <param name="Start">The start of the section that is played at that time.</param>
/// <param name="End">The end of that section. The track can have further frames on both sides.</param>
public readonly record struct TrackTime(double Second, double Start = 0, double End = double.PositiveInfinity);
