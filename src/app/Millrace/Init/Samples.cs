namespace Millrace.Init;

/// <summary>The embedded files of <c>packaging/region</c> and <c>packaging/proxy</c>.</summary>
internal static class Samples
{
    /// <summary>Returns a file's text without its final newline.</summary>
    public static string Read(string name)
    {
        using var stream = typeof(Samples).Assembly.GetManifestResourceStream("region." + name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().TrimEnd('\n');
    }
}
