using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Engines;
using Millrace.Identity.Feed;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Feed;

/// <summary>Serves the feed endpoints on Kestrel, backed by an in-memory feed.</summary>
internal sealed class FeedServer : StubServer
{
    public const string Secret = "a-secret-of-the-whole-cluster";


    private FeedServer(MemoryFeed feed)
    {
        Feed = feed;
        App.Run(HandleAsync);
    }

    public MemoryFeed Feed { get; }

    /// <summary>The number of bytes after which a snapshot response is aborted, or null to send all of it.</summary>
    public int? CutsAfter { get; set; }

    /// <summary>Whether the server accepts requests but never responds.</summary>
    public bool IsSilent { get; set; }

    public bool IsSecretRetired { get; set; }

    /// <summary>A snapshot waits for this task after its first page.</summary>
    public Task SnapshotPause { get; set; } = Task.CompletedTask;

    public static Task<FeedServer> StartAsync(MemoryFeed? feed = null) => ListenAsync(new FeedServer(feed ?? new()));

    /// <summary>Creates a feed client that tries the given addresses in order.</summary>
    public static HttpIdentityFeed Client(TemporaryDirectory folder, params string[] addresses) =>
        Client(folder, TimeProvider.System, addresses);

    public static HttpIdentityFeed Client(TemporaryDirectory folder, TimeProvider time, params string[] addresses)
    {
        var file = Path.Combine(folder.Path, "secret");
        File.WriteAllText(file, Secret + "\n");
        return new HttpIdentityFeed(Options.Create(new HttpFeedOptions
        {
            Addresses = addresses,
            SecretFile = file,
        }), time);
    }

    private async Task HandleAsync(HttpContext context)
    {
        if (IsSilent) await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        var query = context.Request.Query;
        var reader = IdentityProtocol.ParseReader(query[IdentityProtocol.Reader], query[IdentityProtocol.Role]);
        var isAccepted = !IsSecretRetired && context.Request.Headers.Authorization == "Bearer " + Secret;
        if (IsSecretRetired) context.Response.Headers[IdentityProtocol.CredentialRetiredHeader] = "true";
        if (!isAccepted) context.Response.StatusCode = 401;
        else if (reader is null) context.Response.StatusCode = 400;
        else await RespondAsync(context, reader, context.Request.Path.Value!, context.RequestAborted);
    }

    private async Task RespondAsync(
        HttpContext context, IdentityReader reader, string path, CancellationToken cancellationToken)
    {
        if (path == IdentityProtocol.SnapshotPath)
        {
            await SnapshotAsync(context, reader, cancellationToken);
            return;
        }
        if (await TextAsync(context.Request.Query, reader, path, cancellationToken) is { } text)
            await context.Response.Body.WriteAsync(text, cancellationToken);
        else context.Response.StatusCode = 404;
    }

    private async Task<byte[]?> TextAsync(
        IQueryCollection query, IdentityReader reader, string path, CancellationToken cancellationToken)
    {
        if (path == IdentityProtocol.DigestPath)
            return IdentitySerializer.Write(await Feed.GetDigestAsync(reader, cancellationToken));
        if (path == IdentityProtocol.ChangesPath)
        {
            var page = await Feed.GetChangesAsync(
                reader,
                IdentityProtocol.ParsePosition(query[IdentityProtocol.After], query[IdentityProtocol.History])!.Value,
                IdentityProtocol.ParseWait(query[IdentityProtocol.WaitMs])!.Value, cancellationToken);
            return IdentitySerializer.Write(IdentityPages.Split(page).First());
        }
        var isKey = path.StartsWith(IdentityProtocol.KeysPath, StringComparison.Ordinal);
        return isKey && KeyHash.TryParse(path[IdentityProtocol.KeysPath.Length..], out var hash)
            ? IdentitySerializer.Write(await Feed.FindKeyAsync(reader, hash, cancellationToken))
            : null;
    }

    private async Task SnapshotAsync(HttpContext context, IdentityReader reader, CancellationToken cancellationToken)
    {
        var sent = 0;
        await foreach (var page in Feed.ReadSnapshotAsync(reader, cancellationToken))
        {
            byte[] line = [.. IdentitySerializer.Write(page), (byte)'\n'];
            if (CutsAfter - sent is { } left && left < line.Length)
            {
                await context.Response.Body.WriteAsync(line.AsMemory(0, left), cancellationToken);
                await context.Response.Body.FlushAsync(cancellationToken);
                context.Abort();
                return;
            }
            await context.Response.Body.WriteAsync(line, cancellationToken);
            sent += line.Length;
            await SnapshotPause.WaitAsync(cancellationToken);
        }
    }
}
