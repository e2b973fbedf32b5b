using Millrace.Engines;

namespace Millrace.Harness.Running;

/// <summary>The configuration of a test region.</summary>
internal sealed record RegionOptions
{
    /// <summary>Root directory of the repository.</summary>
    public required string Root { get; init; }

    /// <summary>Directory for logs, broker data and the cluster secret. It is emptied at startup.</summary>
    public required string Folder { get; init; }

    public int Brokers { get; init; } = 3;

    public int Edges { get; init; } = 3;

    public int Workers { get; init; } = 2;

    /// <summary>Number of kernels per worker, or null for the default.</summary>
    public int? Kernels { get; init; }

    /// <summary>Whether to use the test build of the kernel, which crashes or hangs on marked images.</summary>
    public bool Faulty { get; init; }

    /// <summary>Whether edges and workers log every ticket event, so that ordering can be checked.</summary>
    public bool TracesTickets { get; init; }

    /// <summary>
    /// Whether every role, including billing, runs with its file from packaging/etc. Requires storage nodes, a usage
    /// ledger and management.
    /// </summary>
    public bool HasPackagedSettings { get; init; }

    /// <summary>The directory with the packaged settings. Default: packaging/etc.</summary>
    public string SettingsSource
    {
        get => field ?? Path.Combine(Root, "packaging/etc");
        init;
    }

    /// <summary>A running S3 server that takes the place of storage nodes, or null. Needs packaged settings.</summary>
    public Uri? StoreEndpoint { get; init; }

    /// <summary>Runs after the engines and management have started, and before the other roles do.</summary>
    public Func<RunningRegion, CancellationToken, Task> Prepare { get; init; } = (_, _) => Task.CompletedTask;

    /// <summary>Number of object store nodes. With 0, durable jobs require <see cref="SharedFiles"/>.</summary>
    public int StorageNodes { get; init; }

    /// <summary>
    /// Whether to store objects in a local directory when there are no storage nodes. This is fast and unaffected by
    /// network faults.
    /// </summary>
    public bool SharedFiles { get; init; }

    /// <summary>Number of management replicas. With 0, edges run without authentication.</summary>
    public int Management { get; init; }

    /// <summary>Whether management uses a SQLite file instead of PostgreSQL, which allows only one replica.</summary>
    public bool UsesSqlite { get; init; }

    /// <summary>Options for management that replace the default, which is to accept the cluster secret.</summary>
    public IReadOnlyList<string>? ManagementArguments { get; init; }

    /// <summary>Whether the region has a usage ledger. If so, usage is shipped every one to two seconds.</summary>
    public bool HasLedger { get; init; }

    /// <summary>Whether durable jobs send webhooks.</summary>
    public bool Webhooks { get; init; } = true;

    /// <summary>Whether one webhook sender runs without <see cref="Webhooks"/>, whose receiver needs Node.js.</summary>
    public bool HasIdleSender { get; init; }

    /// <summary>The local address on which webhook receivers listen. Senders must be able to reach it.</summary>
    public string EarHost { get; init; } = "127.0.0.1";

    /// <summary>Whether the region has an object store, which durable jobs require.</summary>
    public bool HasStore => StorageNodes > 0 || SharedFiles || StoreEndpoint is not null;

    /// <summary>
    /// Returns the host of a component by name, such as broker-1, edge-1, worker-1, webhooks-1, manage-1, postgres,
    /// ledger, store or store-1.
    /// </summary>
    public Func<string, EngineHost> HostOf { get; init; } = _ => EngineHost.Loopback;

    /// <summary>Additional environment variables for edges and workers.</summary>
    public IReadOnlyDictionary<string, string> RoleEnvironment { get; init; } = new Dictionary<string, string>();

    /// <summary>Path of the millrace executable, or null for the build of <c>./dev packaged</c>.</summary>
    public string? Program { get; init; }

    public string ProgramPath => Program ?? Path.Combine(Root, "artifacts/packaged/millrace");

    /// <summary>Path of the kernel's test build. Default: the build of <c>./dev packaged</c>.</summary>
    public string FaultyKernelPath
    {
        get => field ?? Path.Combine(Root, "artifacts/packaged/faulty/Millrace.Kernel.Faulty");
        init;
    }

    /// <summary>Returns the hosts of the given number of components of one kind.</summary>
    public IReadOnlyList<EngineHost> Hosts(string kind, int count) =>
        [.. Enumerable.Range(1, count).Select(number => HostOf(FormattableString.Invariant($"{kind}-{number}")))];

    public string ObjectsPath => Path.Combine(Folder, "objects");

    public string SettingsPath => Path.Combine(Folder, "settings.json");

    /// <summary>
    /// Parent directory for the unshipped usage of each edge and worker. Default: "usage" in <see cref="Folder"/>.
    /// </summary>
    public string UsageFolder
    {
        get => field ?? Path.Combine(Folder, "usage");
        init;
    }

    /// <summary>Whether each edge's directory is a small disk, which the default cache limits do not fit.</summary>
    public bool HasSmallEdgeDisks { get; init; }

    public string SecretPath => Path.Combine(Folder, "cluster.secret");

    public string SqlitePath => Path.Combine(Folder, "management.db");

    public string SealPath => Path.Combine(Folder, "management.seal");
}
