namespace Millrace.Kernel.Decode;

/// <summary>The frames of an animation that a result uses.</summary>
/// <param name="IsStacked">Whether the frames form one still image, from top to bottom.</param>
internal readonly record struct FrameRange(int First, int Count, bool IsStacked)
{
    public int End => First + Count;
}
