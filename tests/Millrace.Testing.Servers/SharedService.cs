namespace Millrace.Testing.Servers;

/// <summary>A server shared by the tests of a class. Tests must not leave changes that affect other tests.</summary>
public sealed class SharedService : IAsyncLifetime
{
    internal Service Service { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Service = await Service.StartAsync();

    public async ValueTask DisposeAsync() => await Service.DisposeAsync();
}
