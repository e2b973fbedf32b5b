using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using Millrace.Worker.Edges;

namespace Millrace.Worker.Tests.Edges;

/// <summary>A worker's HTTP edge link and its dependencies, without any kernels.</summary>
internal sealed class LinkedWorker : IAsyncDisposable
{
    private readonly string _secretPath = Path.GetTempFileName();
    private readonly ServiceProvider _services;

    public LinkedWorker(
        string secret = FakeHttpEdge.Secret, Func<EdgeLinkOptions, EdgeLinkOptions>? change = null,
        long bytesMax = 1000, TimeProvider? time = null)
    {
        File.WriteAllText(_secretPath, secret + "\n");
        var options = new EdgeLinkOptions { SecretPath = _secretPath, ConnectTimeout = TimeSpan.FromSeconds(10) };
        var services = new ServiceCollection();
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().Build());
        services.AddLogging(logging => logging.AddProvider(Log));
        services.AddSingleton(new ImageLimits { BytesMax = bytesMax });
        services.AddKernelPool().AddWorkerLeases().AddHttpEdgeLink();
        services.AddSingleton(Options.Create(change?.Invoke(options) ?? options));
        if (time is not null) services.AddSingleton(time);
        _services = services.BuildServiceProvider();
    }

    public IEdgeLink Link => _services.GetRequiredService<IEdgeLink>();

    public IStrikeReporter Reporter => _services.GetRequiredService<IStrikeReporter>();

    public EdgePaces Paces => _services.GetRequiredService<EdgePaces>();

    public EdgeClocks Clocks => _services.GetRequiredService<EdgeClocks>();

    public WorkerIdentity Identity => _services.GetRequiredService<LocalWorker>().Identity;

    public LogLines Log { get; } = new();

    public static Ticket Ticket(string source, bool hedge = false) => new()
    {
        Id = Guid.CreateVersion7(DateTimeOffset.UnixEpoch),
        Tenant = "tenant",
        Lane = Lane.Interactive,
        Cell = 0,
        Transform = "width=100",
        Source = source,
        ContentHash = new string('0', 64),
        Attempt = 2,
        Hedge = hedge,
        Deadline = DateTimeOffset.UnixEpoch.AddYears(50).AddHours(1),
    };

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        File.Delete(_secretPath);
    }
}
