using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.WorkerProtocol;
using Millrace.Worker.Pool;

namespace Millrace.Worker;

/// <summary>The identity of this worker: its name, its instance ID and its kernel build.</summary>
/// <param name="newId">Generates a UUID. Called once, for the instance ID.</param>
/// <param name="store">The identity of the worker's object store, or null if it is not reported to edges.</param>
public sealed class LocalWorker(
    KernelPool pool, IOptions<LeaseOptions> options, Func<Guid> newId, StoreIdentity? store = null)
{
    private readonly Guid _instance = newId();

    /// <summary>The display name.</summary>
    public string Name => options.Value.Name;

    /// <summary>The build identifier reported by the kernels, or <c>unknown</c> until the pool has started.</summary>
    public string Build => pool.Build;

    /// <summary>
    /// The full identity. Read this property only after the pool has started, because it includes the build.
    /// </summary>
    public WorkerIdentity Identity => new(Name, _instance, Build, pool.Concurrency) { Store = store?.Latest };
}
