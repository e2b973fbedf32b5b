using Microsoft.JSInterop;

namespace Millrace.WebConsole.Originals;

/// <summary>The state of one file's upload.</summary>
/// <param name="onProgress">Called when <see cref="Percent"/> changes.</param>
public sealed class Upload(string path, Action onProgress)
{
    /// <summary>The path of the original.</summary>
    public string Path { get; } = path;

    public int Percent { get; private set; }

    /// <summary>The reason why the upload failed, or null.</summary>
    public string? Error { get; set; }

    [JSInvokable]
    public void Report(int percent)
    {
        if (percent == Percent) return;
        Percent = percent;
        onProgress();
    }
}
