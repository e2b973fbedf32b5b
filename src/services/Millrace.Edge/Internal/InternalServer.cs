using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Api.Usage;
using Millrace.Edge.Delivery.Purges;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Edge.Status;
using Millrace.Web.Listening;

namespace Millrace.Edge.Internal;

/// <summary>
/// Hosts the internal listener on a separate Kestrel instance. This keeps internal and public endpoints apart, and lets
/// the internal listener stay open during shutdown so that workers can finish the public requests in flight.
/// </summary>
internal sealed partial class InternalServer(
    SessionEndpoint session, SourceEndpoint source, ResultEndpoint result, OperatorEndpoints operators,
    PurgeEndpoint purge, StrikeEndpoint strikes,
    EdgeAddress address, InternalAddresses addresses, IOptions<InternalOptions> options, TimeProvider time,
    ILoggerFactory logs, ILogger<InternalServer> log, UsageEndpoint? usage = null,
    LocalOverviewEndpoints? overview = null, EdgeAnnouncer? announcer = null) : IHostedService, IAsyncDisposable
{
    private const string Prefix = "/internal/v1/";

    private WebApplication? _app;

    /// <summary>The bound addresses, or an empty collection if the listener is not running.</summary>
    public IReadOnlyCollection<string> Urls => [.. _app?.Urls ?? []];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Value.Urls.Length == 0) return;
        _app = Build();
        await _app.StartAsync(cancellationToken);
        var advertised = options.Value.Advertised;
        address.Source = advertised.Length > 0 ? InternalFiles.ParseAdvertised(advertised) : _app.Urls.First();
        addresses.All = Urls;
        LogListening(string.Join(' ', _app.Urls), address.Source);
    }

    public Task StopAsync(CancellationToken cancellationToken) =>
        _app?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    private WebApplication Build()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(server => InternalListener.Configure(server, options.Value, log));
        builder.Services.AddRoutingCore();
        ListenerFactory.AddTo(builder.Services);
        builder.Services.AddSingleton(logs);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, BlockPool>();

        // The outer host controls shutdown. A signal must not close the sessions of workers whose results are still
        // pending.
        builder.Services.AddSingleton<IHostLifetime, OuterHostLifetime>();
        var app = builder.Build();
        var secrets = AcceptedSecrets.Read(options.Value.SecretFile);
        var check = new BearerCheck(secrets, time, logs.CreateLogger<BearerCheck>());
        app.Use(next => context => check.HandleAsync(context, next));
        app.Use(next => context => SessionUpgrade.HandleAsync(context, next));
        app.UseWebSockets(new WebSocketOptions
        {
            KeepAliveInterval = SessionStream.GetKeepAliveInterval(options.Value.PingInterval),
            KeepAliveTimeout = SessionStream.KeepAliveTimeout,
        });
        app.UseRouting();
        // Workers may run a newer release, so their unknown query parameters are ignored.
        MapForWorkers(app.MapGroup(""), app.Lifetime.ApplicationStopping);
        MapForOperators(app.MapStrictGroup(ProblemKinds.BadParameter));
        return app;
    }

    private void MapForWorkers(RouteGroupBuilder routes, CancellationToken stopping)
    {
        routes.Map(
            WorkerProtocolHttp.SessionPath, (RequestDelegate)(context => session.HandleAsync(context, stopping)));
        routes.MapGet(WorkerProtocolHttp.SourcePath + "{id}", (RequestDelegate)source.FetchAsync);
        routes.MapDelete(WorkerProtocolHttp.SourcePath + "{id}", (RequestDelegate)source.ReleaseClaimAsync);
        routes.MapPost(WorkerProtocolHttp.ResultPath + "{id}", (RequestDelegate)result.HandleAsync);
        routes.MapPost(WorkerProtocolHttp.StrikesPath, (RequestDelegate)strikes.HandleAsync);
        if (announcer is not null)
            routes.MapGet(WorkerProtocolHttp.EdgePath + "{id}", (RequestDelegate)announcer.ConfirmAsync);
    }

    private void MapForOperators(RouteGroupBuilder routes)
    {
        routes.Map("GET", Prefix + "poison", operators.ListAsync).AcceptsQuery("limit");
        routes.Map("DELETE", Prefix + "poison/{**fingerprint}", operators.ReleaseAsync);
        routes.Map("GET", Prefix + "dead", operators.ListDeadAsync).AcceptsQuery("limit");
        routes.Map("GET", Prefix + "status", operators.StatusAsync);
        routes.Map("DELETE", Prefix + "pictures", purge.HandleAsync).AcceptsQuery(PurgeEndpoint.Names);
        overview?.Map(routes);
        if (usage is null) return;
        routes.Map("GET", Prefix + "usage", usage.GetForOperatorAsync).AcceptsQuery(["tenant", .. UsageQuery.Names]);
    }

    [LoggerMessage(3045, LogLevel.Information, "Listening for workers on {Urls}, advertised as {Advertised}.")]
    private partial void LogListening(string urls, string advertised);
}
