using Microsoft.Extensions.Hosting;

namespace Millrace.Web;

/// <summary>For a host inside another one: it ignores signals, and the outer host stops it.</summary>
public sealed class OuterHostLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
