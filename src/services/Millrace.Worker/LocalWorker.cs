using Microsoft.Extensions.Options;
using Millrace.Core.WorkerProtocol;
using Millrace.Worker.Pool;

namespace Millrace.Worker;

/// <summary>The identity of this worker: its name, its instance ID and its kernel build.</summary>
/// <param name="newId">Generates a UUID. Called once, for the instance ID.</param>
public sealed class LocalWorker(KernelPool pool, IOptions<LeaseOptions> options, Func<Guid> newId)
{
    private readonly Guid _instance = newId();

    /// <summary>The display name.</summary>
    public string Name => options.Value.Name;

    /// <summary>The build identifier reported by the kernels, or <c>unknown</c> until the pool has started.</summary>
    public string Build => pool.Build;

    /// <summary>
    /// The full identity. Read this property only after the pool has started, because it includes the build.
    /// </summary>
    public WorkerIdentity Identity => new(Name, _instance, Build, pool.Concurrency);
}
