using Millrace.Contracts.Objects;
using Millrace.Core.Objects;

namespace Millrace.Storage.Tests.Files;

/// <summary>Runs the contract tests with all content stored in files.</summary>
public sealed class FilesContractTests() : FileObjectStoreContractTests(rowBytesMax: 0);

/// <summary>Runs the contract tests with small content stored in database rows.</summary>
public sealed class RowsContractTests() : FileObjectStoreContractTests(rowBytesMax: 64 << 10);

/// <summary>Runs the contract tests on the local object store.</summary>
public abstract class FileObjectStoreContractTests(int rowBytesMax) : ObjectStoreContract
{
    private readonly StoreDirectory _folder = new(rowBytesMax);

    protected override int Many => 600;

    protected override long BigBytes => 64L << 20;

    public override ValueTask DisposeAsync()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected override ValueTask<IObjectStore> CreateAsync() => ValueTask.FromResult<IObjectStore>(_folder.Open());
}
