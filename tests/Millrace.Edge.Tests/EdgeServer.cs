using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Millrace.Core.Usage;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Edge.Tests;

/// <summary>An edge that runs on Kestrel on a free loopback port and uses a converter supplied by the test.</summary>
internal sealed class EdgeServer : IAsyncDisposable
{
    /// <summary>The timeout for every wait in a test.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    public const string ConvertPath = "/v1/images:convert";

    private readonly OpenRequests _requests;

    private EdgeServer(WebApplication app, LogLines log, OpenRequests requests)
    {
        _requests = requests;
        App = app;
        Log = log;
        Measured = new Measurements(app.Services);
        Address = new Uri(app.Urls.Single());
        Client = new HttpClient { BaseAddress = Address, Timeout = WaitTimeout };
    }

    public WebApplication App { get; }

    public LogLines Log { get; }

    /// <summary>The usage records that the edge has written.</summary>
    public UsageList Usage => App.Services.GetRequiredService<UsageList>();

    public Measurements Measured { get; }

    public Uri Address { get; }

    public HttpClient Client { get; }

    public static Task<EdgeServer> StartAsync(
        ConvertImage? convert = null, TimeProvider? time = null, ImageLimits? limits = null,
        params (string Key, string Value)[] settings) => StartAsync(_ => { }, convert, time, limits, settings);

    /// <summary>Starts an edge with services that replace the defaults.</summary>
    public static async Task<EdgeServer> StartAsync(
        Action<IServiceCollection> services, ConvertImage? convert = null, TimeProvider? time = null,
        ImageLimits? limits = null, params (string Key, string Value)[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder();
        var log = new LogLines();
        builder.Logging.ClearProviders().AddProvider(log).SetMinimumLevel(LogLevel.Debug);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddInMemoryCollection(
            settings.Prepend(("Edge:Serving:DrainDelay", "00:00:00"))
                .GroupBy(s => s.Item1).ToDictionary(s => s.Key, s => (string?)s.Last().Item2));
        builder.Services.AddSingleton<IConverter>(new FakeConverter(convert ?? Converters.Echo));
        if (time is not null) builder.Services.AddSingleton(time);
        if (limits is not null) builder.Services.AddSingleton(limits);
        builder.Services.AddSingleton<UsageList>();
        builder.Services.AddSingleton<IUsageRecorder>(provider => provider.GetRequiredService<UsageList>());
        builder.Services.AddEdge().AddEdgeOpen().AddMillraceTelemetry(builder.Configuration);
        services(builder.Services);
        var app = builder.Build();
        var requests = new OpenRequests();
        app.Use(requests.TrackAsync);
        app.MapEdge().MapMillraceTelemetry(isForClients: true);
        app.Services.GetService<Action<WebApplication>>()?.Invoke(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new EdgeServer(app, log, requests);
    }

    /// <summary>
    /// Waits until the server has finished all requests. A client can receive a response before that, so call this
    /// method before advancing the clock or inspecting anything that the server does after it has responded.
    /// </summary>
    public Task WaitUntilIdleAsync() =>
        _requests.WhenFinished().WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);

    /// <summary>Posts an image as the request body.</summary>
    public Task<HttpResponseMessage> ConvertAsync(
        string query = "", HttpContent? content = null, params (string Name, string Value)[] headers) =>
        ConvertAsync(query, content, TestContext.Current.CancellationToken, headers);

    /// <summary>Posts an image as the request body.</summary>
    public Task<HttpResponseMessage> ConvertAsync(
        string query, HttpContent? content, CancellationToken cancellationToken,
        params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, ConvertPath + query)
        {
            Content = content ?? FakeImages.Body(),
        };
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return Client.SendAsync(request, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await App.StopAsync(TestContext.Current.CancellationToken);
        await App.DisposeAsync();
        Measured.Dispose();
    }
}
