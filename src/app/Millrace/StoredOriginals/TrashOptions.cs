using System.CommandLine;
using System.Net;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Hosting;

namespace Millrace.StoredOriginals;

/// <summary>The options and the error handling that the trash commands share.</summary>
internal static class TrashOptions
{
    public const string NoTrash = "The server has no trash, which requires Millrace 0.5 or later.";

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

    /// <summary>Returns whether an error means that the server does not know the trash's routes.</summary>
    public static bool IsUnsupported(MillraceException exception) =>
        exception is { StatusCode: HttpStatusCode.NotFound, Code: "not-found" };

    public static Command Complete(Command command, Func<OriginalsConnection, Task<int>> action) =>
        OriginalsConnection.Complete(command, async call =>
        {
            try
            {
                return await action(call);
            }
            catch (MillraceException exception) when (IsUnsupported(exception))
            {
                return ServerConnection.Reject(NoTrash);
            }
        });
}
