namespace Millrace.Engines;

/// <summary>Locates the repository in which the running program was built.</summary>
public static class Checkout
{
    /// <summary>The directory that contains Millrace.slnx.</summary>
    public static string Root { get; } = FindRoot();

    private static string FindRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (folder is not null && !File.Exists(Path.Combine(folder, "Millrace.slnx")))
            folder = Path.GetDirectoryName(folder);
        return folder ?? throw new InvalidOperationException("This program must run inside the repository.");
    }
}
