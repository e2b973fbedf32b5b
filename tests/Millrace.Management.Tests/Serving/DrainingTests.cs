using System.Net;

namespace Millrace.Management.Tests.Serving;

public sealed class DrainingTests
{
    [Fact]
    public async Task Stop_DuringTheDrainDelay_FailsOnlyTheReadinessCheck()
    {
        await using var server = await ManagementServer.StartAsync();
        var cancel = TestContext.Current.CancellationToken;
        var before = await server.Client.GetAsync("/health/ready", cancel);

        // This only raises the stop signal. The executable's code that then stops the listener does not run here.
        server.App.Lifetime.StopApplication();
        var ready = await server.Client.GetAsync("/health/ready", cancel);
        var local = await server.Client.GetAsync("/health/ready?scope=local", cancel);
        var live = await server.Client.GetAsync("/health/live", cancel);
        var tenants = await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants");

        Assert.Equal(HttpStatusCode.OK, before.StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, local.StatusCode);
        Assert.True(ready.Headers.ConnectionClose);
        Assert.Equal((HttpStatusCode.OK, 200), (live.StatusCode, tenants.Status));
    }
}
