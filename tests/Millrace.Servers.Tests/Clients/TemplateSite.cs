using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Millrace.Client.AspNetCore;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

/// <summary>A site like that of the .NET 11 templates, which serves its files with <c>MapStaticAssets</c>.</summary>
internal sealed class TemplateSite : IAsyncDisposable
{
    // The first two values are those that the SDK writes for an image without and with a fingerprint.
    private static readonly (string Name, string CacheControl)[] Assets =
    [
        ("a.jpg", "max-age=3600, must-revalidate"),
        ("a.x1y2.jpg", "max-age=31536000, immutable"),
        ("shared.jpg", "public, max-age=60, s-maxage=600"),
        ("checked.jpg", "no-cache"),
        ("private.jpg", "private, max-age=60"),
    ];

    private readonly TemporaryDirectory _files = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });

    public TemplateSite(string address = "http://127.0.0.1:0")
    {
        foreach (var (name, _) in Assets) _files.Write(name, "file"u8.ToArray());
        var builder = WebApplication.CreateEmptyBuilder(new() { WebRootPath = _files.Path });
        builder.WebHost.UseKestrelCore().UseUrls(address);
        builder.Logging.AddProvider(Log);
        builder.Services.AddRouting().AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddCookie();
        builder.Services.AddResponseCaching().AddOutputCache(cache => cache.AddBasePolicy(policy => policy.Cache()));
        App = builder.Build();
        App.Use(SignInAsync);
    }

    public WebApplication App { get; }

    public LogLines Log { get; } = new();

    /// <summary>Starts the site with the named calls, in their order.</summary>
    public async Task StartAsync(string calls, string millrace)
    {
        foreach (var call in calls.Split(' '))
        {
            _ = call switch
            {
                "Millrace" => (object)App.UseMillrace(millrace),
                "Routing" => App.UseRouting(),
                "Authorization" => App.UseAuthorization(),
                "OutputCache" => App.UseOutputCache(),
                "ResponseCaching" => App.UseResponseCaching(),
                "StaticFiles" => App.UseStaticFiles(),
                "Assets" => App.MapStaticAssets(WriteManifest()),
                "ShortCircuit" => App.MapStaticAssets(WriteManifest()).ShortCircuit(),
                _ => throw new ArgumentException($"Unknown call {call}.", nameof(calls)),
            };
        }
        await App.StartAsync(Cancel);
        _client.BaseAddress = new(App.Urls.Single());
    }

    public async Task<HttpResponseMessage> GetAsync(string url, string accept = "*/*", bool isSignedIn = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Add("Accept", accept);
        if (isSignedIn) request.Headers.Add("Cookie", "user=1");
        return await _client.SendAsync(request, Cancel);
    }

    public async Task<string> GetTextAsync(string url, string accept = "*/*")
    {
        using var response = await GetAsync(url, accept);
        return await response.Content.ReadAsStringAsync(Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await App.DisposeAsync();
        Log.Dispose();
        _files.Dispose();
    }

    private static Task SignInAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Cookies.ContainsKey("user")) context.User = new(new ClaimsIdentity("test"));
        return next(context);
    }

    private string WriteManifest() => _files.Write("manifest.json", JsonSerializer.SerializeToUtf8Bytes(new
    {
        Version = 1,
        ManifestType = "Publish",
        Endpoints = Assets.Select(asset => new
        {
            Route = asset.Name,
            AssetFile = asset.Name,
            Selectors = Array.Empty<object>(),
            EndpointProperties = Array.Empty<object>(),
            ResponseHeaders = new[]
            {
                new { Name = "Cache-Control", Value = asset.CacheControl },
                new { Name = "Content-Length", Value = "4" },
                new { Name = "Content-Type", Value = "image/jpeg" },
                new { Name = "ETag", Value = "\"file\"" },
                new { Name = "Last-Modified", Value = "Mon, 01 Jan 2024 00:00:00 GMT" },
            },
        }),
    }));
}
