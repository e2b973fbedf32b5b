using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Identity.Feed;

namespace Millrace.Doctor;

/// <summary>Checks that edges can read the identity feed, and that workers cannot.</summary>
internal static class FeedDiagnostics
{
    private const string WorkerPart = "workers' secret";

    public static readonly IdentityReader Reader = new("doctor", IdentityRole.Sender);

    /// <summary>Runs the checks.</summary>
    /// <param name="workerSecretPath">The file with the workers' secret, or null to skip that check.</param>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, string? workerSecretPath, CancellationToken cancellationToken)
    {
        var reader = Reader with { Region = services.GetRequiredService<IConfiguration>()[RegionNames.Setting] };
        var feed = await CheckFeedAsync(services.GetRequiredService<IIdentityFeed>(), reader, cancellationToken);
        if (workerSecretPath is null) return [feed];
        var options = services.GetRequiredService<IOptions<HttpFeedOptions>>().Value;
        return [feed, await CheckWorkerSecretAsync(options with { SecretFile = workerSecretPath }, cancellationToken)];
    }

    private static async Task<Finding> CheckFeedAsync(
        IIdentityFeed feed, IdentityReader reader, CancellationToken cancellationToken)
    {
        try
        {
            var digest = await feed.GetDigestAsync(reader, cancellationToken);
            return Finding.Ok("feed", $"{digest.Entries} plans, tenants and keys at revision {digest.Revision}");
        }
        catch (IdentityFeedException exception)
        {
            return Finding.Error("feed", exception.Message);
        }
    }

    private static async Task<Finding> CheckWorkerSecretAsync(
        HttpFeedOptions options, CancellationToken cancellationToken)
    {
        try
        {
            using var feed = new HttpIdentityFeed(Options.Create(options), TimeProvider.System);
            await feed.GetDigestAsync(Reader, cancellationToken);
            return Finding.Warning(
                WorkerPart,
                "The management service accepts this secret, so a worker can read tenants' signing and webhook "
                + "secrets. Give edges and webhook senders a separate secret with --feed-secret-file, and remove the "
                + "workers' secret from the management service. See docs/operate/security.md.");
        }
        catch (IdentityFeedException exception) when (exception.IsCredentialRejected)
        {
            return Finding.Ok(WorkerPart, "does not grant access to tenants' secrets");
        }
        catch (Exception exception) when (exception is IdentityFeedException or IOException or InvalidDataException
            or UnauthorizedAccessException)
        {
            return Finding.Error(WorkerPart, $"The secret could not be checked. {exception.Message}");
        }
    }
}
