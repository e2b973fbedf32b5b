using Microsoft.Extensions.Options;
using Millrace.Management.Store;

namespace Millrace.Management.Tests.Store;

public sealed class SecretEncryptorTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-seal-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Create_Concurrently_GivesEveryInstanceTheSameKey()
    {
        for (var round = 0; round < 50; round++)
        {
            var path = Path.Combine(_folder, $"{round}.seal");
            using var barrier = new Barrier(8);
            var all = new SecretEncryptor[8];
            var threads = Enumerable.Range(0, all.Length).Select(number => new Thread(() =>
            {
                barrier.SignalAndWait();
                all[number] = CreateEncryptor(path);
            })).ToList();
            threads.ForEach(thread => thread.Start());
            threads.ForEach(thread => thread.Join());

            var whole = all[0].Encrypt("secret"u8, "owner");

            Assert.All(all, each => Assert.Equal("secret"u8.ToArray(), each.Decrypt(whole, "owner")));
            Array.ForEach(all, each => each.Dispose());
        }
        Assert.Equal(50, Directory.GetFiles(_folder).Length);
    }

    [Fact]
    public void Create_WhenTheKeyFileCannotBeCreated_Throws() =>
        Assert.ThrowsAny<IOException>(() => CreateEncryptor(Path.Combine(_folder, "no", "folder", "x.seal")));

    // Requests and the identity feed use the same instance concurrently.
    [Fact]
    public async Task EncryptAndDecrypt_FromSeveralThreads_RoundTrip()
    {
        using var encryptor = CreateEncryptor(Path.Combine(_folder, "key"));

        await Task.WhenAll(Enumerable.Range(1, 4).Select(thread => Task.Factory.StartNew(
            () => RoundTrip(encryptor, thread), TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning, TaskScheduler.Default)));
    }

    private static void RoundTrip(SecretEncryptor encryptor, int seed)
    {
        var secret = new byte[4096];
        new Random(seed).NextBytes(secret);
        for (var round = 0; round < 10_000; round++)
            Assert.True(encryptor.Decrypt(encryptor.Encrypt(secret, "owner"), "owner").AsSpan().SequenceEqual(secret));
    }

    private static SecretEncryptor CreateEncryptor(string path) =>
        new(Options.Create(new StoreOptions { SealFile = path }));
}
