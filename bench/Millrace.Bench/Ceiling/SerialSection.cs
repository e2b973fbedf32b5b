namespace Millrace.Bench.Ceiling;

/// <summary>Locks or loops of one kind, each of which requests pass one at a time.</summary>
/// <param name="Parts">For each lock or loop, the methods that hold it.</param>
/// <param name="AreAllRequired">Whether every part must have run. Otherwise, one is enough.</param>
internal sealed record SerialSection(string Name, IReadOnlyList<MethodName[]> Parts, bool AreAllRequired)
{
    private const string Rabbit = "RabbitMQ.Client.";
    private const string ConsoleLog = "Microsoft.Extensions.Logging.Console.ConsoleLoggerProcessor";
    private const string EdgeSide = "Millrace.Edge.Internal.WorkerSession";
    private const string WorkerSide = "Millrace.Worker.Edges.EdgeSession";

    // Each conversion has its own instance, so no other request waits for this lock.
    private const string PerRequestLock = "Millrace.Edge.Dispatch.OpenConversion";

    private static readonly (string Name, string Namespace)[] LockGroups =
    [
        ("Admission's locks", "Millrace.Edge.Admission."),
        ("The journal's locks", "Millrace.Metering."),
        ("The caches' locks", "Millrace.Edge.Delivery."),
    ];

    private static readonly SerialSection Log = new(
        "The log's queue and threads",
        [
            [new MethodName(ConsoleLog, "Enqueue")],
            [new MethodName(ConsoleLog, "ProcessLogQueue")],
            [new MethodName("Millrace.Hosting.Logging.DroppingErrorWriter", "WriteMessages")],
        ],
        AreAllRequired: true);

    /// <param name="locking">The methods that take a lock.</param>
    public static IReadOnlyList<SerialSection> ListForEdge(IReadOnlyList<MethodName> locking) =>
    [
        .. LockGroups.Select(group => Locks(group.Name, locking.Where(method => IsIn(method, group.Namespace)))),
        .. ListShared(
            locking.Where(method => !LockGroups.Any(group => IsIn(method, group.Namespace))),
            channel: new("Millrace.Queue.Rabbit.Links.ConfirmChannel", "RunAsync"),
            session: [new(EdgeSide, "ReceiveAsync"), new(EdgeSide, "ListenAsync")]),
    ];

    /// <inheritdoc cref="ListForEdge"/>
    public static IReadOnlyList<SerialSection> ListForWorker(IReadOnlyList<MethodName> locking) =>
    [
        .. ListShared(
            locking,
            channel: new(Rabbit + "ConsumerDispatching.AsyncConsumerDispatcher", "ProcessChannelAsync"),
            session: [new(WorkerSide, "SendAsync"), new(WorkerSide, "ListenAsync")]),
        Loop(
            "Lease loop", new MethodName("Millrace.Queue.Rabbit.Leases.LeaseStream", "RunAsync"),
            new MethodName("Millrace.Worker.Leases.LeaseLoop", "ConsumeLeasesAsync")),
    ];

    /// <summary>Returns the number of stacks that are inside the busiest part.</summary>
    /// <param name="compiled">The methods that have run in the process.</param>
    /// <returns>Null if the methods have not run, for example because they were renamed.</returns>
    public int? Count(IReadOnlyList<IReadOnlyList<MethodName>> stacks, IReadOnlySet<MethodName> compiled)
    {
        var hasRun = Parts.SelectMany(part => part).Select(compiled.Contains).ToList();
        if (!hasRun.Contains(true)) return null;
        if (AreAllRequired && hasRun.Contains(false)) return null;
        return Parts.Select(part => part.ToHashSet()).Max(part => stacks.Count(stack => stack.Any(part.Contains)));
    }

    private static SerialSection[] ListShared(
        IEnumerable<MethodName> locking, MethodName channel, MethodName[] session) =>
    [
        Locks("Other locks", locking.Where(method => method.OutermostType != PerRequestLock)),
        Loop("AMQP channels", channel),
        Loop("AMQP read loops", new MethodName(Rabbit + "Framing.Connection", "ReceiveLoopAsync")),
        Loop("AMQP write loops", new MethodName(Rabbit + "Impl.SocketFrameHandler", "WriteLoopAsync")),
        Loop("Worker sessions", session),
        Loop("Socket event thread", new MethodName("System.Net.Sockets.SocketAsyncEngine", "EventLoop")),
        Log,
    ];

    // All locks of a class count as one.
    private static SerialSection Locks(string name, IEnumerable<MethodName> methods) => new(
        name, [.. methods.GroupBy(method => method.OutermostType).Select(type => type.ToArray())],
        AreAllRequired: false);

    // All instances of a loop count as one, although each connection has its own.
    private static SerialSection Loop(string name, params MethodName[] methods) =>
        new(name, [methods], AreAllRequired: true);

    private static bool IsIn(MethodName method, string prefix) =>
        method.Type.StartsWith(prefix, StringComparison.Ordinal);
}
