using Microsoft.Extensions.Hosting;

namespace Millrace.Web;

/// <summary>The lifetime of a nested host, which ignores signals and is stopped by the outer host.</summary>
public sealed class OuterHostLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
