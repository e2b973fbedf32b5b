using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Sources;
using Millrace.Engines;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>Fetches sources from a loopback origin through <see cref="ImageSources"/>, without an edge.</summary>
internal sealed class SourceHarness : IDisposable
{
    private readonly StubServer _origin;
    private readonly ServiceProvider _services;

    /// <summary>Creates the services. <c>{0}</c> in a setting's value is replaced with the origin's port.</summary>
    public SourceHarness(StubServer origin, params (string Key, string Value)[] settings)
    {
        _origin = origin;
        var values = StubServer.Loopback.Concat(settings)
            .Select(each => KeyValuePair.Create(each.Key, (string?)origin.WithPort(each.Value)));
        _services = new ServiceCollection().AddLogging()
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(values).Build())
            .AddImageSources().BuildServiceProvider();
    }

    public ImageLimits Limits { get; init; } = new();

    public SourceVersion Known { get; set; } = SourceVersion.None;

    /// <summary>Fetches a path and returns the result with a copy of the body.</summary>
    /// <param name="tenant">The tenant that owns the image URL, or null for the server's own URLs.</param>
    public async Task<(SourceFetchResult Result, byte[]? Body)> FetchAsync(string path, string? tenant = null)
    {
        var sources = _services.GetRequiredService<ImageSources>();
        var policy = tenant is null
            ? SourcePolicy.Server
            : SourcePolicy.ForTenant([new AllowedSource("http", "127.0.0.1", _origin.Port)], null);
        var request = new SourceRequest(tenant ?? "server", $"http://127.0.0.1:{_origin.Port}{path}", policy);
        using var reservation = sources.CreateReservation(request.Tenant, Limits);
        var read = new SourceRead(reservation) { Known = Known };
        var result = await sources.FetchAsync(request, read, TestContext.Current.CancellationToken);
        using var upload = (result as SourceFetchResult.Fetched)?.Upload;
        return (result, upload?.Source.ToArray());
    }

    public async Task<SourceVersion> FetchVersionAsync(string path, string? tenant = null) =>
        Assert.IsType<SourceFetchResult.Fetched>((await FetchAsync(path, tenant)).Result).Version;

    public async Task<SourceFetchResult.Failed> FetchFailureAsync(string path) =>
        Assert.IsType<SourceFetchResult.Failed>((await FetchAsync(path)).Result);

    public void Dispose() => _services.Dispose();
}
