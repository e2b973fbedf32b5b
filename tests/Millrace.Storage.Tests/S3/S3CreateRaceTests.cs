using System.Collections.Concurrent;
using System.Diagnostics;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// Races threads and processes to create the same object in an S3 store. Swift's creates are not atomic, so a proxy
/// serializes the requests for each key. The <see cref="ExternalStore"/> is tested without the proxy.
/// </summary>
[Trait("Suite", "engines")]
public sealed class S3CreateRaceTests(SharedSwift swift) : CreateRaceContract
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new();
    private S3Proxy? _proxy;
    private S3ObjectStore? _store;
    private S3ObjectStoreOptions? _options;

    protected override int Races => 10;

    public override async ValueTask DisposeAsync()
    {
        _store?.Dispose();
        if (_proxy is not null) await _proxy.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected override async ValueTask<IObjectStore> CreateAsync()
    {
        var external = ExternalStore.CreateOptions();
        _options = external ?? await OpenSerializedSwiftAsync();
        _store = swift.Open(_options, external is null ? null : ExternalStore.Credentials);

        // The startup probe also tests concurrent creates, and must pass.
        await _store.CheckAsync(CancellationToken.None);
        return _store;
    }

    protected override ProcessStartInfo CreateStartInfo() =>
        SharedSwift.CreateStartInfo(_options!, _proxy is null ? ExternalStore.Credentials : SharedSwift.Credentials);

    private async Task<S3ObjectStoreOptions> OpenSerializedSwiftAsync()
    {
        var options = await swift.OptionsAsync();
        _proxy = await S3Proxy.OpenAsync(options.Endpoint!, async (context, proxy) =>
        {
            var turn = _turns.GetOrAdd($"{context.Request.Method} {context.Request.Path}", _ => new SemaphoreSlim(1));
            await turn.WaitAsync(context.RequestAborted);
            try
            {
                await proxy.PassAsync(context);
            }
            finally
            {
                turn.Release();
            }
        });
        return options with { Endpoint = _proxy.Endpoint, AllowRacingCreates = false };
    }
}
