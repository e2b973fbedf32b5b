using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Storage.Tests.Files;

/// <summary>
/// A temporary directory for one test's stores. Disposing closes the stores and deletes the directory.
/// </summary>
internal sealed class StoreDirectory : IDisposable
{
    private readonly List<FileObjectStore> _open = [];

    public StoreDirectory(int rowBytesMax = 64 << 10)
    {
        Options = new FileObjectStoreOptions
        {
            Folder = Path.Combine(ParentPath, "objects"),
            RowBytesMax = rowBytesMax,
            FreeBytesMin = 0,
        };
    }

    /// <summary>The parent of the store directory.</summary>
    public string ParentPath { get; } = Directory.CreateTempSubdirectory("millrace-objects-").FullName;

    public FileObjectStoreOptions Options { get; set; }

    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>The paths of the content files, which hold large objects.</summary>
    public IEnumerable<string> Contents => Directory.EnumerateFiles(
        Path.Combine(Options.Folder, "contents"), "*", SearchOption.AllDirectories);

    /// <summary>Creates a content file that no object references, as a killed put would leave.</summary>
    public string CreateOrphan(string id, DateTimeOffset writtenAt)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Options.Folder, "contents", id[..2]));
        var path = Path.Combine(folder.FullName, id);
        File.WriteAllText(path, "half of an obj");
        File.SetLastWriteTimeUtc(path, writtenAt.UtcDateTime);
        return path;
    }

    /// <summary>Opens the database file directly, without creating the schema.</summary>
    public ObjectTable OpenDatabase()
    {
        Directory.CreateDirectory(Options.Folder);
        var path = Path.Combine(Options.Folder, FileObjectStore.DatabaseName);
        var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        connection.Open();
        return new ObjectTable(connection);
    }

    public FileObjectStore Open()
    {
        var store = new FileObjectStore(
            Microsoft.Extensions.Options.Options.Create(Options), Time,
            () => new Guid(RandomNumberGenerator.GetBytes(16)));
        _open.Add(store);
        return store;
    }

    /// <summary>Returns the start info for a child process that uses the same directory.</summary>
    public ProcessStartInfo CreateStartInfo() => new("dotnet", VictimArguments(Options));

    public static string[] VictimArguments(FileObjectStoreOptions options) =>
    [
        TestFiles.Victim, "store",
        "files", options.Folder, options.RowBytesMax.ToString(CultureInfo.InvariantCulture),
        options.FreeBytesMin.ToString(CultureInfo.InvariantCulture),
    ];

    public void Dispose()
    {
        _open.ForEach(store => store.Dispose());
        Directory.Delete(ParentPath, recursive: true);
    }
}
