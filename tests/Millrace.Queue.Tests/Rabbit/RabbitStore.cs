using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Core.Poison;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using ToOptions = Microsoft.Extensions.Options.Options;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Gives one test its own queues on the shared cluster, and creates clients for them. Disposing deletes the queues.
/// </summary>
internal sealed class RabbitStore : IAsyncDisposable
{
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan CleanupRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly string _passwordFile = Path.GetTempFileName();
    private readonly List<IAsyncDisposable> _open = [];
    private readonly List<RabbitQueueOptions> _used = [];

    public RabbitStore(RabbitCluster cluster)
    {
        Cluster = cluster;
        var secret = cluster.Nodes[0].Address.UserInfo.Split(':');
        var userFile = _passwordFile + ".user";
        File.WriteAllText(userFile, secret[0]);
        File.WriteAllText(_passwordFile, secret[1] + "\n");
        Options = new RabbitQueueOptions
        {
            Nodes = [.. cluster.Nodes.Select(node => new Uri($"amqp://127.0.0.1:{node.Port}"))],
            UserFile = userFile,
            PasswordFile = _passwordFile,
            QueuePrefix = "t" + RandomNumberGenerator.GetHexString(8, lowercase: true),
            Cells = 1,
            ReconnectMax = TimeSpan.FromMilliseconds(500),
            HealthInterval = TimeSpan.FromMilliseconds(100),
        };
    }

    public RabbitCluster Cluster { get; }

    /// <summary>The factory of the meters of all clients.</summary>
    public IMeterFactory Meters => _services.GetRequiredService<IMeterFactory>();

    /// <summary>The default options for new clients.</summary>
    public RabbitQueueOptions Options { get; set; }

    /// <summary>Creates a broker client. Each product process has one.</summary>
    public RabbitBroker Broker(RabbitQueueOptions? options = null)
    {
        var used = options ?? Options;
        _used.Add(used);
        var broker = new RabbitBroker(
            ToOptions.Create(used),
            new RabbitMetrics(_services.GetRequiredService<IMeterFactory>(), ToOptions.Create(used)),
            TimeProvider.System, new Random(_open.Count), NullLogger<RabbitBroker>.Instance);
        broker.Start();
        _open.Add(broker);
        return broker;
    }

    /// <summary>Creates a job queue, with a new broker client unless one is given.</summary>
    public RabbitTicketQueue Queue(RabbitBroker? broker = null, RabbitQueueOptions? options = null)
    {
        var queue = new RabbitTicketQueue(
            ToOptions.Create(options ?? Options), broker ?? Broker(options),
            new QueueMetrics(_services.GetRequiredService<IMeterFactory>()), TimeProvider.System,
            new Random(_open.Count), NullLoggerFactory.Instance);
        _open.Add(queue);
        return queue;
    }

    /// <summary>Creates a poison ledger, with a new broker client unless one is given.</summary>
    public RabbitPoisonLedger Ledger(ILogger<RabbitPoisonLedger>? logger = null, RabbitBroker? broker = null)
    {
        var ledger = new RabbitPoisonLedger(
            ToOptions.Create(Options), broker ?? Broker(), new PoisonRules(), TimeProvider.System,
            logger ?? NullLogger<RabbitPoisonLedger>.Instance);
        _open.Add(ledger);
        return ledger;
    }

    /// <summary>Returns the options as configuration keys and values.</summary>
    public Dictionary<string, string?> Settings()
    {
        _used.Add(Options);
        var settings = new Dictionary<string, string?>
        {
            ["Queue:Rabbit:UserFile"] = Options.UserFile,
            ["Queue:Rabbit:PasswordFile"] = Options.PasswordFile,
            ["Queue:Rabbit:QueuePrefix"] = Options.QueuePrefix,
            ["Queue:Rabbit:Cells"] = FormattableString.Invariant($"{Options.Cells}"),
            ["Queue:Rabbit:DeliveryLimit"] = FormattableString.Invariant($"{Options.DeliveryLimit}"),
        };
        foreach (var (index, node) in Options.Nodes.Index()) settings[$"Queue:Rabbit:Nodes:{index}"] = node.ToString();
        return settings;
    }

    /// <summary>
    /// Opens a plain AMQP connection, to simulate manual changes by an operator or another application.
    /// </summary>
    public Task<IConnection> ConnectAsync() => new ConnectionFactory
    {
        Uri = Cluster.Nodes[0].Address,
        AutomaticRecoveryEnabled = false,
    }.CreateConnectionAsync();

    public async ValueTask DisposeAsync()
    {
        var wasHarmed = Cluster.NeedsRecovery;
        await Cluster.RecoverAsync();
        foreach (var open in Enumerable.Reverse(_open)) await open.DisposeAsync();
        if (Cluster.Broken is null) await CleanUpAsync(wasHarmed);
        if (Cluster.Broken is { } reason)
            TestContext.Current.SendDiagnosticMessage("The next test uses a new cluster. {0}", reason);
        await _services.DisposeAsync();
        File.Delete(_passwordFile);
        File.Delete(_passwordFile + ".user");
    }

    // Retry, because a restarted node accepts connections before all of its queues are available. A RabbitMQ 3.10
    // cluster that lost its majority can also lose its stream coordinator permanently. Such a cluster cannot create or
    // delete streams and must be replaced.
    private async Task CleanUpAsync(bool wasHarmed)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (await TryCleanUpAsync(wasHarmed) is { } reason)
        {
            await Task.Delay(CleanupRetryDelay, TimeProvider.System, CancellationToken.None);
            if (TimeProvider.System.GetElapsedTime(start) > CleanupTimeout)
            {
                Cluster.MarkBroken($"The cluster did not recover within {CleanupTimeout.TotalSeconds} s: {reason}");
                return;
            }
        }
    }

    private async Task<string?> TryCleanUpAsync(bool wasHarmed)
    {
        using var limit = new CancellationTokenSource(CleanupTimeout);
        try
        {
            await using var connection = await ConnectAsync();
            await using var channel = await connection.CreateChannelAsync();
            foreach (var queue in _used.SelectMany(used => new RabbitTopology(used).Queues).DistinctBy(one => one.Name))
                await channel.QueueDeleteAsync(queue.Name, cancellationToken: limit.Token);
            if (wasHarmed) await VerifyDeclareAsync(channel, limit.Token);
            return null;
        }
        catch (Exception exception) when (exception
            is OperationInterruptedException or BrokerUnreachableException or OperationCanceledException)
        {
            return exception.Message;
        }
    }

    // Checks that the cluster can declare the queues that the next test needs.
    private async Task VerifyDeclareAsync(IChannel channel, CancellationToken cancellationToken)
    {
        var queues = new RabbitTopology(Options with { QueuePrefix = Options.QueuePrefix + "-try" }).Queues;
        foreach (var queue in queues) await queue.DeclareAsync(channel, cancellationToken);
        foreach (var queue in queues)
            await channel.QueueDeleteAsync(queue.Name, cancellationToken: cancellationToken);
    }
}
