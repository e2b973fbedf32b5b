namespace Millrace.Imaging.Formats.Video;

/// <summary>Selects a frame of a video.</summary>
/// <param name="Second">The time, up to <see cref="SecondMax"/> with at most two decimal places.</param>
/// <param name="IsKeyframe">Whether the last keyframe up to that time is used, instead of the next frame.</param>
public sealed record VideoStill(decimal Second, bool IsKeyframe)
{
    public const int SecondMax = 100_000;

    /// <summary>The frame after one second, because many videos start with a black one.</summary>
    public static VideoStill Default { get; } = new(1, IsKeyframe: false);
}
