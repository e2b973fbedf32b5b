namespace Millrace.Testing.Servers;

/// <summary>A <see cref="SharedService"/> for tests that inspect the server's process.</summary>
public sealed class SharedProcess : IAsyncLifetime
{
    internal ServiceProcess Service { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Service = await ServiceProcess.LaunchAsync();

    public async ValueTask DisposeAsync() => await Service.DisposeAsync();
}
