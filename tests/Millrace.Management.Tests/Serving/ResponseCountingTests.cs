using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Availability;
using Millrace.Management.Store;

namespace Millrace.Management.Tests.Serving;

/// <summary>Tests the response counts that management reports at <c>/v1/service</c>.</summary>
public sealed class ResponseCountingTests
{
    [Fact]
    public async Task Service_CountsApiResponsesButNotItsOwn()
    {
        await using var server = await ManagementServer.StartAsync();

        await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants");
        await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants", token: null);
        await server.SendJsonAsync(HttpMethod.Get, "/health/ready");
        await server.SendJsonAsync(HttpMethod.Get, "/nowhere");
        await GetResponseCountsAsync(server);

        Assert.Equal((2, 0), await GetResponseCountsAsync(server));
    }

    [Fact]
    public async Task Service_WhileTheDatabaseIsBroken_CountsFailedResponses()
    {
        await using var server = await ManagementServer.StartAsync();
        await using (var db = server.App.Services.GetRequiredService<DatabaseConnector>().Open())
            await db.Database.EnsureDeletedAsync(TestContext.Current.CancellationToken);

        var answer = await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants");

        Assert.InRange(answer.Status, 500, 599);
        Assert.Equal((0, 1), await GetResponseCountsAsync(server));
    }

    private static async Task<(long Good, long Bad)> GetResponseCountsAsync(ManagementServer server)
    {
        var service = await server.SendJsonAsync(HttpMethod.Get, ServiceDefinition.Path);
        var month = service.Json!["availability"]!["windows"]![2]!;
        return (month["good"]!.GetValue<long>(), month["bad"]!.GetValue<long>());
    }
}
