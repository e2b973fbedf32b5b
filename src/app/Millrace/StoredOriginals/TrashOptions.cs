using System.CommandLine;
using Millrace.Client;
using Millrace.Hosting;

namespace Millrace.StoredOriginals;

/// <summary>The options that the trash commands share.</summary>
internal static class TrashOptions
{
    public static Option<string?> Prefix { get; } = new("--prefix")
    {
        Description = "Select the originals whose path starts with this text. End a folder's name with a slash.",
    };

    public static Option<DateTimeOffset?> Since { get; } = new("--since")
    {
        Description = "Earliest time of deletion or replacement, such as 2026-03-01T14:00:00Z, or an age such as 30m, "
            + "2h or 7d. A time without an offset is local.",
        CustomParser = TimeText.ParseTime,
    };

    public static Option<DateTimeOffset?> Until { get; } = new("--until")
    {
        Description = "Latest time of deletion or replacement, in the same format as --since.",
        CustomParser = TimeText.ParseTime,
    };

    public static TrashFilter GetFilter(ParseResult parsed) =>
        (parsed.GetValue(Prefix), parsed.GetValue(Since), parsed.GetValue(Until)) switch
        {
            // An unset shell variable must not select the whole trash.
            ("", _, _) => throw new UsageException("--prefix is empty. To select all paths, use --prefix /."),
            var (_, since, until) when since > until => throw new UsageException("--since is after --until."),
            var (prefix, since, until) => new() { Prefix = prefix?.TrimStart('/') ?? "", Since = since, Until = until },
        };
}
