using System.Diagnostics;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;

namespace Millrace.Storage.Tests.Files;

/// <summary>Runs the race tests with content stored in files.</summary>
public sealed class FilesRaceTests() : FileCreateRaceTests(rowBytesMax: 0);

/// <summary>Runs the race tests with content stored in database rows.</summary>
public sealed class RowsRaceTests() : FileCreateRaceTests(rowBytesMax: 64 << 10);

/// <summary>Races threads and processes to create the same object in the local store.</summary>
public abstract class FileCreateRaceTests(int rowBytesMax) : CreateRaceContract
{
    private readonly StoreDirectory _folder = new(rowBytesMax);

    protected override int Races => 100;

    public override ValueTask DisposeAsync()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected override ValueTask<IObjectStore> CreateAsync() => ValueTask.FromResult<IObjectStore>(_folder.Open());

    protected override ProcessStartInfo CreateStartInfo() => _folder.CreateStartInfo();
}
