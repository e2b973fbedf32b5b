using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

/// <summary>Runs the contract tests on the S3 object store, using Swift or the <see cref="ExternalStore"/>.</summary>
[Trait("Suite", "engines")]
public sealed class SwiftContractTests(SharedSwift swift) : ObjectStoreContract
{
    private readonly List<S3ObjectStore> _open = [];

    protected override int Many => 60;

    protected override long BigBytes => 32L << 20;

    protected override bool HasDirectories => ExternalStore.CreateOptions() is not null;

    public override ValueTask DisposeAsync()
    {
        _open.ForEach(store => store.Dispose());
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected override async ValueTask<IObjectStore> CreateAsync()
    {
        // The startup probe's races can take seconds, so only S3CreateRaceTests runs them.
        var store = ExternalStore.CreateOptions() is { } external
            ? swift.Open(external with { AllowRacingCreates = true }, ExternalStore.Credentials)
            : swift.Open(await swift.OptionsAsync());
        _open.Add(store);
        return store;
    }
}
