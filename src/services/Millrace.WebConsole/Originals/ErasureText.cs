using Millrace.Client;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Describes what an erasure removes, and what a deletion leaves.</summary>
internal static class ErasureText
{
    /// <summary>Follows every message about a permanent deletion.</summary>
    public const string JobsRemain =
        "Jobs and upload events stay, and jobs can still offer the images. To remove them too, use Erase.";

    public const string VersionsRemain = "The server's bucket is versioned, and keeps old versions of erased files. "
        + "They stay readable until a lifecycle rule or an operator deletes them.";

    public static string DescribePath(string path) =>
        OriginalPaths.IsFolder(path) ? $"the folder “{path}”" : $"“{path}”";

    public static bool IsNothing(Erasure counts) => counts is (0, 0, 0, 0, 0);

    /// <summary>Lists the counts that are not zero, such as <c>2 originals, 1 job</c>.</summary>
    public static IEnumerable<string> ListCounts(Erasure counts)
    {
        if (counts.Originals > 0) yield return Format.Count(counts.Originals, "original");
        if (counts.TrashEntries > 0) yield return $"{Format.Count(counts.TrashEntries, "file")} in the trash";
        if (counts.Jobs > 0) yield return Format.Count(counts.Jobs, "job");
        if (counts.Events > 0) yield return Format.Count(counts.Events, "upload event");
        if (counts.Uploads > 0) yield return Format.Count(counts.Uploads, "unfinished upload");
    }
}
