using Microsoft.Win32.SafeHandles;
using Millrace.Core.Identity;
using Millrace.Identity.Snapshots;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Snapshots;

public sealed class IdentitySnapshotFileTests : IDisposable
{
    private static readonly DateTimeOffset LastContact = DateTimeOffset.FromUnixTimeMilliseconds(1_790_000_000_123);

    private readonly TemporaryDirectory _folder = new();
    private readonly IdentitySnapshotFile _file;

    public IdentitySnapshotFileTests() => _file = new IdentitySnapshotFile(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Read_WhenFileIsMissing_ReturnsEmptyResult() =>
        Assert.Equal(new SnapshotFileResult(null, default, ""), await _file.ReadAsync(Cancel));

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2_500)]
    public async Task Read_AfterWrite_ReturnsSameTable(int keys)
    {
        var table = CreateTable(keys);

        await _file.WriteAsync(table, LastContact, Cancel);
        var reading = await _file.ReadAsync(Cancel);

        Assert.Equal("", reading.Reason);
        Assert.Equal(table.Digest, reading.Table!.Digest);
        Assert.Equal(LastContact, reading.HeardAt);
    }

    [Fact]
    public async Task Read_AfterLastContactIsUpdated_ReturnsNewTime()
    {
        await _file.WriteAsync(CreateTable(3), LastContact, Cancel);

        await _file.WriteLastContactAsync(LastContact.AddMinutes(5), Cancel);

        Assert.Equal(LastContact.AddMinutes(5), (await _file.ReadAsync(Cancel)).HeardAt);
    }

    [Fact]
    public async Task Read_WhenTruncatedAnywhere_IsRejected()
    {
        await _file.WriteAsync(CreateTable(40), LastContact, Cancel);

        // Truncates in place, because rewriting the file thousands of times is slow.
        for (var length = new FileInfo(_folder["identity.copy"]).Length - 1; length >= 0; length--)
        {
            Change(file => RandomAccess.SetLength(file, length));
            var reading = await _file.ReadAsync(Cancel);
            Assert.Null(reading.Table);
            Assert.NotEmpty(reading.Reason);
        }
    }

    [Fact]
    public async Task Read_WhenAnyByteIsCorrupted_IsRejected()
    {
        await _file.WriteAsync(CreateTable(5), LastContact, Cancel);
        var whole = await File.ReadAllBytesAsync(_folder["identity.copy"], Cancel);

        for (var at = 0; at < whole.Length; at++)
        {
            var flipped = (byte)(whole[at] ^ (1 << (at % 8)));
            Change(file => RandomAccess.Write(file, [flipped], at));
            Assert.Null((await _file.ReadAsync(Cancel)).Table);
            Change(file => RandomAccess.Write(file, [whole[at]], at));
        }
        Assert.NotNull((await _file.ReadAsync(Cancel)).Table);
    }

    [Fact]
    public async Task Write_OverExistingFile_ReplacesItWithOwnerOnlyPermissions()
    {
        await _file.WriteAsync(CreateTable(5), LastContact, Cancel);
        await _file.WriteAsync(CreateTable(6), LastContact, Cancel);

        Assert.Equal(8, (await _file.ReadAsync(Cancel)).Table!.Count);
        Assert.Equal(2, Directory.GetFiles(_folder.Path).Length);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["identity.copy"]));
        }
    }

    [Fact]
    public async Task Read_WithTenantExtras_RoundTrips()
    {
        var extras = new TenantExtras { SigningPairs = [new("a", "00ff", "ff00")], Hosts = ["img.example.org"] };
        var table = new IdentityTable();
        table.Apply([Accounts.Plan, Accounts.Tenant("t") with { Revision = 2, Extras = extras }], 2);

        await _file.WriteAsync(table, LastContact, Cancel);

        var tenant = (await _file.ReadAsync(Cancel)).Table!.GetEntries().OfType<TenantEntry>().Single();
        Assert.Equal("00ff", tenant.Extras!.SigningPairs.Single().Key);
        Assert.Equal("img.example.org", tenant.Extras.Hosts.Single());
    }

    private void Change(Action<SafeFileHandle> change)
    {
        using var file = File.OpenHandle(_folder["identity.copy"], FileMode.Open, FileAccess.Write);
        change(file);
    }

    // Creates a table with one plan, one tenant and the given number of keys.
    private static IdentityTable CreateTable(int keys)
    {
        var table = new IdentityTable();
        table.Apply([Accounts.Plan, Accounts.Tenant("t") with { Revision = 2 }], 2);
        table.Apply(
            [.. Enumerable.Range(0, keys).Select(key => Accounts.Key(key, "t") with { Revision = key + 3 })], keys + 2);
        return table;
    }
}
