using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;

namespace Millrace.Engines;

/// <summary>One node of a RabbitMQ test cluster, with methods for fault injection.</summary>
public sealed class RabbitNode : IAsyncDisposable
{
    private static readonly TimeSpan ControlLimit = TimeSpan.FromSeconds(60);
    private const int JoinTimeoutSeconds = 50;
    private const int OutputCharactersMax = 500;

    // Peers consider a silent node down after 75% to 100% of net_ticktime, which is 5 seconds here.
    private static readonly TimeSpan PartitionThreshold = TimeSpan.FromSeconds(3);

    private readonly RabbitNodePlan _plan;
    private readonly ServerProcess _process;
    private bool _hasInjectedFault;
    private bool _hung;
    private long? _paused;

    internal RabbitNode(RabbitNodePlan plan)
    {
        _plan = plan;
        _process = new(plan.Name, plan.Server(), plan.OutputPath)
        {
            OwnLogPath = plan.LogPath,
            IsReadyAsync = IsReadyAsync,
            StartTimeout = TimeSpan.FromMinutes(2),

            // RabbitMQ 3.10.8 can exit when its peers start at the same time. A service manager would restart it.
            StartsMax = 3,
        };
    }

    /// <summary>The host that runs the node.</summary>
    public EngineHost Host => _plan.Host;

    /// <summary>The Erlang node name, such as <c>r1@localhost</c>.</summary>
    public string Name => _plan.Name;

    /// <summary>The AMQP port.</summary>
    public int Port => _plan.Port;

    /// <summary>The AMQP URI, in the form <c>amqp://user:password@127.0.0.1:port</c>.</summary>
    public Uri Address => _plan.Address;

    /// <summary>The ID of the current or most recent broker process.</summary>
    public int ProcessId => _process.ProcessId;

    /// <inheritdoc cref="ServerProcess.StartAsync"/>
    public Task StartAsync(CancellationToken cancellationToken) => _process.StartAsync(cancellationToken);

    /// <summary>Sends SIGKILL and waits for the process to exit.</summary>
    public Task KillAsync()
    {
        _hasInjectedFault = true;
        return _process.KillAsync();
    }

    /// <summary>Sends SIGSTOP, so that the process stays alive but does not respond.</summary>
    public void Pause()
    {
        _hasInjectedFault = true;
        _paused = TimeProvider.System.GetTimestamp();
        _process.Pause();
    }

    /// <summary>Sends SIGCONT.</summary>
    public void Resume()
    {
        _process.Resume();
        _hung |= _paused is { } since && TimeProvider.System.GetElapsedTime(since) > PartitionThreshold;
        _paused = null;
    }

    /// <summary>Evaluates an Erlang expression on the node. About 100 times faster than rabbitmqctl.</summary>
    /// <param name="expression">The expression, without the final period.</param>
    /// <returns>The value in Erlang syntax.</returns>
    /// <exception cref="InvalidOperationException">The evaluation failed. The message has the output.</exception>
    /// <exception cref="TimeoutException">The evaluation took over a minute.</exception>
    public async Task<string> EvaluateAsync(string expression)
    {
        const string done = "{ok, ok}";
        var said = (await RunAsync(
            "erl_call", _plan.Evaluation(), $"io:format(\"~tp\", [begin {expression} end]).\n")).Trim();
        return said.EndsWith(done, StringComparison.Ordinal)
            ? said[..^done.Length]
            : throw new InvalidOperationException($"{Name} could not evaluate {expression}: {said}");
    }

    /// <summary>
    /// Maps the name of each queue and stream to its leader node. Queues without a leader are omitted.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, string>> GetLeadersAsync()
    {
        const string leaders =
            "[io:format(\"~ts~n~ts~n\", [element(4, amqqueue:get_name(Queue)), "
            + "case amqqueue:get_pid(Queue) of {_, Node} -> Node; Pid when is_pid(Pid) -> node(Pid); _ -> none end]) "
            + "|| Queue <- rabbit_amqqueue:list()], done";
        return (await EvaluateAsync(leaders)).Split('\n').Chunk(2).Where(pair => pair is [_, not "none"])
            .ToDictionary(pair => pair[0], pair => pair[1]);
    }

    /// <summary>Runs rabbitmqctl against this node, which takes one to three seconds.</summary>
    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The command failed. The message has the output.</exception>
    /// <exception cref="TimeoutException">The command took over a minute.</exception>
    public Task<string> ControlAsync(params string[] rabbitmqctlArguments) =>
        RunToolAsync("rabbitmqctl", rabbitmqctlArguments);

    /// <summary>Runs a RabbitMQ command-line tool, such as rabbitmq-queues, against this node.</summary>
    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The command failed. The message has the output.</exception>
    /// <exception cref="TimeoutException">The command took over a minute.</exception>
    public Task<string> RunToolAsync(string program, params string[] arguments) =>
        RunAsync($"{program} {arguments[0]}", _plan.Control(program, arguments));

    /// <summary>Deletes all of the node's data. The node must be stopped.</summary>
    public void Wipe()
    {
        foreach (var folder in Directory.EnumerateDirectories(_plan.StorePath, Name + "*"))
            Directory.Delete(folder, recursive: true);
    }

    /// <summary>
    /// Overwrites the middle third of each stream segment with zeros. The node must be stopped. RabbitMQ does not flush
    /// streams, so a power failure can leave such a hole. Trailing zeros would not work, because RabbitMQ truncates
    /// them.
    /// </summary>
    public void TearStreams()
    {
        var streams = Path.Combine(_plan.StorePath, Name, "stream");
        foreach (var segment in Directory.EnumerateFiles(streams, "*.segment", SearchOption.AllDirectories))
        {
            var bytes = File.ReadAllBytes(segment);
            Array.Clear(bytes, bytes.Length / 3, bytes.Length / 3);
            File.WriteAllBytes(segment, bytes);
        }
    }

    /// <summary>Whether the node has been killed or paused, or has exited, since the last recovery.</summary>
    internal bool NeedsRecovery => _hasInjectedFault || NeedsStart;

    /// <summary>
    /// Whether the node is stopped or has hung. A node that hung for longer than net_ticktime rejoins the cluster, but
    /// newly declared queues are no longer visible between that node and its peers.
    /// </summary>
    internal bool NeedsStart => _hung || _paused is not null || !_process.IsRunning;

    /// <summary>Kills the node if it is running, then starts it.</summary>
    internal async Task RestartAsync(CancellationToken cancellationToken)
    {
        await KillIfRunningAsync();
        await StartAsync(cancellationToken);
    }

    /// <summary>
    /// Joins the node to a cluster if peer discovery failed. RabbitMQ 3.10 forms a separate cluster if peers place a
    /// stream replica on an empty node during its startup, because it mistakes the replica for existing data.
    /// </summary>
    public async Task JoinAsync(RabbitNode member)
    {
        if (await EvaluateAsync("length(rabbit_nodes:all())") != "1") return;
        await ControlAsync("stop_app");
        await ControlAsync("join_cluster", member.Name);
        await ControlAsync("start_app");
    }

    /// <summary>Clears the record of injected faults.</summary>
    internal void MarkRecovered() => (_hasInjectedFault, _hung, _paused) = (false, false, null);

    /// <summary>
    /// Waits up to 50 seconds until this node sees the given number of running nodes, including itself.
    /// </summary>
    /// <returns>Null on success; otherwise a description of the failure.</returns>
    internal async Task<string?> WaitForPeersAsync(int nodes)
    {
        try
        {
            var together = await EvaluateAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"rabbit_nodes:await_running_count({nodes}, {JoinTimeoutSeconds * 1000})"));
            return together == "ok" ? null : $"{Name} has not joined the cluster: {together} {_process.ReadLogTail()}";
        }
        catch (Exception exception) when (exception is InvalidOperationException or TimeoutException)
        {
            return $"{Name} has not joined the cluster: {exception.Message} {_process.ReadLogTail()}";
        }
    }

    internal Task KillIfRunningAsync() => _process.IsRunning ? KillAsync() : Task.CompletedTask;

    /// <summary>Kills the node if it is running.</summary>
    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private async Task<string> RunAsync(string what, ProcessStartInfo start, string input = "")
    {
        var result = await ChildProcess.RunAsync(start, ControlLimit, input);
        if (result.ExitCode == 0) return result.Output;

        // The tool prints pages of possible causes. Truncate them, because the broker log has the actual cause.
        var said = (result.Output + result.Errors).Trim();
        throw new InvalidOperationException(
            $"{what}: {said[..Math.Min(said.Length, OutputCharactersMax)]} {_process.ReadLogTail()}");
    }

    // The AMQP listener opens last during startup, so a response to the protocol header means that the node is ready.
    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(_plan.Host.Address, Port, cancellationToken);
            var stream = socket.GetStream();
            await stream.WriteAsync("AMQP\0\0\u0009\u0001"u8.ToArray(), cancellationToken);
            return await stream.ReadAsync(new byte[1], cancellationToken) == 1;
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            return false;
        }
    }
}
