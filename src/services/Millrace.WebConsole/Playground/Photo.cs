using Millrace.WebConsole.Originals;

namespace Millrace.WebConsole.Playground;

/// <summary>The source image of the playground.</summary>
/// <param name="Name">The file name, without directories.</param>
/// <param name="Original">The path of the stored original, or null if the image exists only in the browser.</param>
public sealed record Photo(string Name, BrowserImage Image, string? Original);
