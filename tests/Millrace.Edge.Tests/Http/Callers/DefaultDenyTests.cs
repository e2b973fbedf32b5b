using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Edge.Tests.Http.Callers;

public sealed class DefaultDenyTests
{
    [Theory]
    [InlineData("/v1/forgotten", HttpStatusCode.InternalServerError)]
    [InlineData("/v1/public", HttpStatusCode.OK)]
    [InlineData("/v1/unmapped", HttpStatusCode.NotFound)]
    public async Task Route_IsServedOnlyWithAccessPolicy(string path, HttpStatusCode expected)
    {
        await using var server = await EdgeServer.StartAsync(services =>
            services.AddSingleton<Action<WebApplication>>(app =>
            {
                app.MapGet("/v1/forgotten", () => "served");
                app.MapGet("/v1/public", () => "served").AllowAnonymous();
            }));

        using var response = await server.Client.GetAsync(path, TestContext.Current.CancellationToken);

        Assert.Equal(expected, response.StatusCode);
    }
}
