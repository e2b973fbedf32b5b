using System.Globalization;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Pages;

/// <summary>
/// A service used as a drop-in replacement for imgproxy, configured with imgproxy's environment variables.
/// </summary>
public sealed class ImgproxyCompatibleService : IAsyncLifetime
{
    public const string Key = "943b421c9eb07c830af81030552c86009268de4e532ba2ee2eab8247c6da0881";
    public const string Salt = "520f986b998545b4785e0defbc4f3c1203f22de2374a3d53cb7a7fe9fea309c5";

    internal Service Service { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Service = await ServiceProcess.LaunchAsync(
        [], "{}", ("IMGPROXY_KEY", Key), ("IMGPROXY_SALT", Salt), ("IMGPROXY_AUTO_WEBP", "true"),
        ("IMGPROXY_AUTO_AVIF", "true"), ("IMGPROXY_ENABLE_CLIENT_HINTS", "true"),
        // On a busy machine, a disk read can exceed the default timeout and count as a cache miss.
        ("Pictures__Cache__ReadTimeout", "00:00:10"),
        ("IMGPROXY_LOCAL_FILESYSTEM_ROOT", Path.GetDirectoryName(TestFiles.PhotoPath("photo.jpg"))!));

    public async ValueTask DisposeAsync() => await Service.DisposeAsync();

    /// <summary>Returns the number of image requests with the given outcome, read from the metrics.</summary>
    internal async Task<int> CountAsync(string outcome)
    {
        var page = await Service.Client.GetStringAsync("/metrics", TestContext.Current.CancellationToken);
        return page.Split('\n')
            .Where(line => line.StartsWith("millrace_edge_requests_total{", StringComparison.Ordinal)
                && line.Contains($"outcome=\"{outcome}\"", StringComparison.Ordinal))
            .Sum(line => int.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
    }
}
