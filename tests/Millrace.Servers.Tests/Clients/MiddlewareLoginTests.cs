using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Engines;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Runs a site that serves a visitor, but does not serve the same file to a real Millrace.</summary>
public sealed class MiddlewareLoginTests
{
    // The mount allows only /media/, as it would not allow the host of an identity provider.
    [Theory]
    [InlineData("/media/login", 422, true)]
    [InlineData("/login", 404, true)]
    [InlineData("/media/notes", 422, false)]
    public async Task Source_ThatRedirectsMillrace_IsLoggedAsALoginOnlyIfItMayBeOne(
        string target, int status, bool namesLogin)
    {
        var address = $"http://127.0.0.1:{FreePort.Take()}";
        await using var millrace = await Service.StartAsync(["--kernels", "1"], $$"""
            { "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
              "Pictures": { "Dialects": [{ "Name": "imagesharp", "PathPrefix": "/media", "AllowUnsigned": true,
                "BaseUrl": "{{address}}/media/" }] } }
            """);
        await using var site = new TemplateSite(address);
        site.App.MapGet("/media/login", () => Results.Text("<!doctype html><h1>Sign in</h1>", "text/html"));
        site.App.MapGet("/media/notes", () => "not an image");
        site.App.MapGet("/media/a.png", (HttpContext context) => context.User.Identity!.IsAuthenticated
            ? Results.Bytes("file"u8.ToArray(), "image/png")
            : Results.Redirect(target));
        await site.StartAsync("Millrace Routing", millrace.Address.ToString());

        using var response = await site.GetAsync("/media/a.png?width=5", isSignedIn: true);

        var warning = Assert.Single(site.Log.All, line => line.Level == LogLevel.Warning
            && line.Text.Contains("/media/a.png", StringComparison.Ordinal));
        Assert.Equal(status, (int)response.StatusCode);
        Assert.True(warning.Text.Contains("login page", StringComparison.Ordinal) == namesLogin, warning.Text);
    }
}
