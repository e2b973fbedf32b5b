using System.Net;

namespace Millrace.Edge.Tests.Admission;

public sealed class SheddingTests
{
    [Fact]
    public async Task Request_WithinQuotaOnFullEdge_ShedsNewestRequestOfBusiestTenant()
    {
        var held = new BlockingConverter();
        await using var server = await StartAsync(held, ("Edge:Admission:RequestsMax", "2"));
        var first = ConvertAsync(server, "hog");
        await held.WaitForCallAsync();
        var second = ConvertAsync(server, "hog");
        await held.WaitForCallAsync();

        var small = ConvertAsync(server, "small");
        await held.WaitForCallAsync();
        var shed = await second;
        var more = await ConvertAsync(server, "hog");
        held.Release();

        await shed.ProblemAsync(503, "shed");
        Assert.NotNull(shed.Headers.RetryAfter);
        await more.ProblemAsync(503, "requests-full");
        Assert.Equal(HttpStatusCode.OK, (await first).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await small).StatusCode);
        await server.Measured.UntilAsync("millrace.admission.decisions", "verdict=shed");
        await server.Measured.UntilGaugeAsync("millrace.edge.in_flight", 0);
        await server.Measured.UntilGaugeAsync("millrace.edge.bytes_held", 0);
    }

    [Fact]
    public async Task Request_WhileBodyIsBeingRead_CanBeShed()
    {
        var held = new BlockingConverter();
        await using var server = await StartAsync(held, ("Edge:Admission:RequestsMax", "2"));
        var first = ConvertAsync(server, "hog");
        await held.WaitForCallAsync();
        using var client = await RawClient.ConnectAsync(server);
        await client.SendAsync(
            "POST /v1/images:convert HTTP/1.1\r\nHost: x\r\nMillrace-Tenant: hog\r\nContent-Length: 999\r\n\r\nabc");
        await server.Measured.UntilGaugeAsync("millrace.edge.in_flight", 2);

        var small = ConvertAsync(server, "small");
        var answer = await client.ReadToEndAsync();
        held.Release();

        Assert.StartsWith("HTTP/1.1 503 ", answer, StringComparison.Ordinal);
        Assert.Contains("urn:millrace:problem:shed", answer, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await small).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await first).StatusCode);
    }

    [Fact]
    public async Task Request_WhenAnotherTenantUsesByteLimit_IsAdmitted()
    {
        var held = new BlockingConverter();
        await using var server = await StartAsync(held, ("Edge:Admission:BytesMax", "1048576"));
        var first = ConvertAsync(server, "hog", 500_000);
        await held.WaitForCallAsync();
        var second = ConvertAsync(server, "hog", 500_000);
        await held.WaitForCallAsync();

        var small = ConvertAsync(server, "small", 200_000);
        await held.WaitForCallAsync();
        held.Release();

        await (await second).ProblemAsync(503, "shed");
        Assert.Equal(HttpStatusCode.OK, (await first).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await small).StatusCode);
    }

    [Fact]
    public async Task Request_WithoutApiKeys_IsStillSubjectToQuota()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(
            held.ConvertAsync, settings: ("Edge:Admission:RequestsMax", "2"));
        var first = ConvertAsync(server, "hog");
        await held.WaitForCallAsync();
        var second = ConvertAsync(server, "hog");
        await held.WaitForCallAsync();

        var small = ConvertAsync(server, "small");
        await (await second).ProblemAsync(503, "shed");
        held.Release();

        Assert.Equal(HttpStatusCode.OK, (await small).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await first).StatusCode);
    }

    private static Task<EdgeServer> StartAsync(BlockingConverter held, params (string Key, string Value)[] settings) =>
        FakeCallerSource.ServeAsync(FakeCallerSource.Ample, held.ConvertAsync, settings: settings);

    private static Task<HttpResponseMessage> ConvertAsync(EdgeServer server, string tenant, int bytes = 1_000) =>
        server.ConvertAsync("", FakeImages.Body(FakeImages.Png(bytes: bytes)), ("Millrace-Tenant", tenant));
}
