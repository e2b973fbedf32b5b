using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Imaging.Conversions;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>An edge without authentication that serves image URLs from in-memory source images.</summary>
internal sealed class ImageUrlServer : IAsyncDisposable
{
    private ImageUrlServer(EdgeServer edge, MemorySourceStore originals) => (Edge, Originals) = (edge, originals);

    /// <summary>The settings with which the server accepts the URLs of <see cref="Sign"/>.</summary>
    public static (string Key, string Value)[] SigningPair { get; } =
        [("Pictures:SigningPairs:0:Key", "ab"), ("Pictures:SigningPairs:0:Salt", "cd")];

    public EdgeServer Edge { get; }

    public MemorySourceStore Originals { get; }

    public static Task<ImageUrlServer> StartAsync(params (string Key, string Value)[] settings) =>
        StartAsync(Converters.Echo, _ => { }, settings);

    public static Task<ImageUrlServer> StartAsync(
        ConvertImage convert, params (string Key, string Value)[] settings) =>
        StartAsync(convert, _ => { }, settings);

    public static async Task<ImageUrlServer> StartAsync(
        ConvertImage convert, Action<IServiceCollection> services, params (string Key, string Value)[] settings)
    {
        var originals = new MemorySourceStore();
        var edge = await EdgeServer.StartAsync(
            added =>
            {
                added.AddSingleton<ISourceStore>(originals);
                services(added);
            },
            convert, null, null, [.. StubServer.Loopback, .. settings]);
        return new ImageUrlServer(edge, originals);
    }

    public static string Sign(string path) => "/" + UrlSignature.Sign(path, new("test", "ab", "cd")) + path;

    /// <summary>Returns a callback that registers the given image URL rules.</summary>
    public static Action<IServiceCollection> With(ImageUrlRules rules) => services => services.AddSingleton(rules);

    public Task<HttpResponseMessage> GetAsync(string path, params (string Name, string Value)[] headers) =>
        SendAsync(HttpMethod.Get, path, Cancel, headers);

    public Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, CancellationToken cancellationToken,
        params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(method, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return Edge.Client.SendAsync(request, cancellationToken);
    }

    public ValueTask DisposeAsync() => Edge.DisposeAsync();
}
