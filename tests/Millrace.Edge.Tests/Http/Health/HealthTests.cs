using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Http.Health;

public sealed class HealthTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("/health/live")]
    [InlineData("/health")]
    public async Task Live_WhileProcessResponds_Returns200(string address)
    {
        await using var server = await EdgeServer.StartAsync(Converters.Failing(ConversionFailure.NoKernel));

        var response = await GetAsync(server, address);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Ready_WhenTestConversionSucceeds_CachesResultForOneSecond()
    {
        var sources = new List<byte[]>();
        await using var server = await EdgeServer.StartAsync(
            (request, _) =>
            {
                sources.Add(request.Source.ToArray());
                return Task.FromResult(Converters.Success(request));
            }, _time);

        var first = await GetAsync(server, "/health/ready");
        var again = await GetAsync(server, "/health/ready");
        _time.Advance(TimeSpan.FromSeconds(1));
        var later = await GetAsync(server, "/health/ready");

        Assert.All([first, again, later], response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Assert.Equal(2, sources.Count);
        Assert.Null(SourceCheck.Check(sources[0], 1, new ImageLimits()).Failure);
    }

    [Fact]
    public async Task Ready_WhenTestConversionFails_Returns503WithReason()
    {
        await using var server = await EdgeServer.StartAsync(
            Converters.Failing(ConversionFailure.NoKernel, "No sandbox."));

        var problem = await (await GetAsync(server, "/health/ready")).ProblemAsync(503, "trial-failed");

        Assert.Contains("No sandbox.", problem.Detail(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ready_WhenTestConversionHangs_Returns503AfterTimeout()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(
            held.ConvertAsync, settings: ("Edge:Health:TrialTimeout", "00:00:00.100"));

        var response = await GetAsync(server, "/health/ready");

        await response.ProblemAsync(503, "trial-failed");
    }

    [Fact]
    public async Task Ready_WithConcurrentRequests_RunsOneTestConversion()
    {
        var held = new BlockingConverter();
        var conversions = 0;
        await using var server = await EdgeServer.StartAsync((request, cancellationToken) =>
        {
            Interlocked.Increment(ref conversions);
            return held.ConvertAsync(request, cancellationToken);
        });

        var asking = Enumerable.Range(0, 10).Select(_ => GetAsync(server, "/health/ready")).ToArray();
        await held.WaitForCallAsync();
        held.Release();
        var answers = await Task.WhenAll(asking);

        Assert.All(answers, response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Assert.Equal(1, conversions);
    }

    [Fact]
    public async Task Ready_AfterSuccessfulConversion_SkipsTestConversion()
    {
        var conversions = 0;
        await using var server = await EdgeServer.StartAsync(
            (request, _) =>
            {
                conversions++;
                return Task.FromResult(Converters.Success(request));
            }, _time);

        await server.ConvertAsync();
        var response = await GetAsync(server, "/health/ready");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(1, conversions);
    }

    [Fact]
    public async Task Ready_WhenConversionsAreStalled_Returns503()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(held.ConvertAsync, _time);
        var stuck = server.ConvertAsync();
        await held.WaitForCallAsync();

        _time.Advance(TimeSpan.FromSeconds(16));
        var response = await GetAsync(server, "/health/ready");
        held.Release();

        var problem = await response.ProblemAsync(503, "not-progressing");
        Assert.Contains("16 s", problem.Detail(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await stuck).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(server, "/health/ready")).StatusCode);
    }

    [Fact]
    public async Task Ready_WhilePoisonLedgerLags_Returns503WithReason()
    {
        await using var server = await DispatchServer.StartAsync();
        server.Ledger.LagReason = "The poison ledger is not being read.";

        var response = await server.Client.GetAsync("/health/ready", TestContext.Current.CancellationToken);

        var problem = await response.ProblemAsync(503, "part-not-ready");
        Assert.Contains("The poison ledger is not being read.", problem.Detail(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ready_WhileDependencyIsNotReady_Returns503()
    {
        string? missing = "The bucket is unreachable.";
        await using var server = await EdgeServer.StartAsync(
            services => services.AddSingleton<IReadinessCheck>(new FakeCheck(() => missing)));

        var before = await GetAsync(server, "/health/ready");
        missing = null;
        var after = await GetAsync(server, "/health/ready");

        Assert.Contains("The bucket is unreachable.", (await before.ProblemAsync(503, "part-not-ready")).Detail());
        Assert.Equal(HttpStatusCode.OK, after.StatusCode);
    }

    [Fact]
    public async Task LocalReady_WhenConversionsFail_Returns200UntilShutdown()
    {
        await using var server = await EdgeServer.StartAsync(Converters.Failing(ConversionFailure.NoKernel));

        await (await GetAsync(server, "/health/ready")).ProblemAsync(503, "trial-failed");
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(server, "/health/ready?scope=local")).StatusCode);
        server.App.Lifetime.StopApplication();
        await (await GetAsync(server, "/health/ready?scope=local")).ProblemAsync(503, "stopping");
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.ServiceUnavailable)]
    public async Task LocalReady_IgnoresOnlySharedDependencies(bool isShared, HttpStatusCode expected)
    {
        await using var server = await EdgeServer.StartAsync(
            services => services.AddSingleton<IReadinessCheck>(new FakeCheck(() => "It has failed.", isShared)));

        await (await GetAsync(server, "/health/ready")).ProblemAsync(503, "part-not-ready");
        Assert.Equal(expected, (await GetAsync(server, "/health/ready?scope=local")).StatusCode);
    }

    private static Task<HttpResponseMessage> GetAsync(EdgeServer server, string path) =>
        server.Client.GetAsync(path, TestContext.Current.CancellationToken);

    private sealed class FakeCheck(Func<string?> reason, bool isShared = false) : IReadinessCheck
    {
        public string? NotReadyReason => reason();

        public bool IsShared => isShared;
    }
}
