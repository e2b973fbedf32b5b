namespace Millrace.Client;

/// <summary>The point of an original that its crops keep in view. The server keeps four decimal places.</summary>
/// <param name="X">From 0 (the left edge of the upright image) to 1 (its right edge).</param>
/// <param name="Y">From 0 (the top edge) to 1 (the bottom edge).</param>
public sealed record FocalPoint(double X, double Y);
