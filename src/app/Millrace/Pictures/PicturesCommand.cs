using System.CommandLine;
using Millrace.Hosting;
using Millrace.Poison;

namespace Millrace.Pictures;

/// <summary><c>millrace pictures purge</c>: deletes pictures that edges keep.</summary>
internal static class PicturesCommand
{
    private static readonly Argument<string> Tenant = new("tenant")
    {
        Description = "Whose pictures; those of the server's own URLs are of 'open', unless Pictures:Tenant says else.",
    };

    private static readonly Option<string?> Source = new("--source")
    {
        Description = "Only those of this source, as URLs name it, for example local:///photo.jpg.",
    };

    private static readonly Option<string?> Tag = new("--tag")
    {
        Description = "Only those with this cache tag.",
    };

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Folder of the server that is asked, on this machine. Either this or --edge.",
    };

    private static readonly Option<string[]> Edges = new("--edge")
    {
        Description = "Internal address of an edge. Each keeps pictures of its own: name all of them.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File with the region's secret; needed with --edge.",
    };

    private static readonly Option<string> Operator = new("--operator")
    {
        Description = "Who purges them; logged. Default: the user's name.",
        DefaultValueFactory = _ => Environment.UserName,
    };

    public static Command Create()
    {
        Edges.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => !IsAddress(token.Value)))
                result.AddError($"'{token.Value}' is no address; use one such as http://127.0.0.1:9000.");
        });
        var purge = new Command("purge", "Deletes pictures that edges keep: they are made anew when asked for.")
        {
            Tenant, Source, Tag, Data, Edges, SecretFile, Operator,
        };
        purge.SetAction(PurgeAsync);
        return new Command("pictures", "Pictures by URL that edges keep.") { purge };
    }

    private static bool IsAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";

    // Each edge is asked, whatever the others say.
    private static async Task<int> PurgeAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var wanted = "tenant=" + Uri.EscapeDataString(parsed.GetRequiredValue(Tenant));
        if (parsed.GetValue(Source) is { } source) wanted += "&source=" + Uri.EscapeDataString(source);
        if (parsed.GetValue(Tag) is { } tag) wanted += "&tag=" + Uri.EscapeDataString(tag);
        var (data, secret) = (parsed.GetValue(Data), parsed.GetValue(SecretFile));
        var edges = parsed.GetValue(Edges) ?? [];
        List<AskedServer> asked = edges.Length == 0
            ? [new(data, null, secret)]
            : [.. edges.Select(edge => new AskedServer(data, new Uri(edge), secret))];
        var end = ExitCode.Done;
        foreach (var server in asked)
        {
            var code = await Operators.RunAsync(
                server, found => found.PurgeAsync(wanted, parsed.GetRequiredValue(Operator), cancellationToken));
            if (code != ExitCode.Done) end = code;
        }
        return end;
    }
}
