using System.Globalization;
using System.Text;
using Millrace.Core.Objects;

namespace Millrace.Victim.Objects;

/// <summary>
/// Runs object store commands. <c>create KEY TEXT</c> and <c>fill KEY BYTES</c> store text or zeros and print the
/// outcome. <c>delete KEY</c> prints <c>Deleted</c>, and <c>scrub</c> prints whether the store was scrubbed.
/// <c>live PREFIX FIRST</c> creates and deletes objects concurrently until the process is killed, and prints <c>? n</c>
/// before a create, <c>+ n</c> after it, <c>b n</c> before a delete, and <c>- n</c> after it.
/// </summary>
internal sealed class CommandInterpreter(IObjectStore store)
{
    private const int Writers = 4;
    private const int NumberLimit = 1_000_000;

    public Task ExecuteAsync(string[] words) => words switch
    {
        ["create", var key, var text] => CreateAsync(key, Encoding.UTF8.GetBytes(text)),
        ["fill", var key, var bytes] => CreateAsync(key, new byte[int.Parse(bytes, CultureInfo.InvariantCulture)]),
        ["delete", var key] => DeleteAsync(key),
        ["scrub"] => ScrubAsync(),
        ["live", var prefix, var first] => RunWorkloadAsync(prefix, int.Parse(first, CultureInfo.InvariantCulture)),
        _ => throw new ArgumentException($"Unknown command '{string.Join(' ', words)}'.", nameof(words)),
    };

    private async Task CreateAsync(string key, byte[] content)
    {
        try
        {
            Report((await PutAsync(key, content)).ToString());
        }
        catch (ObjectStoreException exception)
        {
            Report(exception.Fault.ToString());
        }
    }

    private async Task DeleteAsync(string key)
    {
        await store.DeleteAsync(ObjectKey.Parse(key), CancellationToken.None);
        Report("Deleted");
    }

    private async Task ScrubAsync()
    {
        await store.DeleteUnlistedAsync("jobs/a/", hashes: null, CancellationToken.None);
        Report((await store.TryScrubAsync(CancellationToken.None)).ToString());
    }

    private Task RunWorkloadAsync(string prefix, int first) =>
        Task.WhenAll(Enumerable.Range(0, Writers).Select(life => RunWriterAsync(prefix, first + life)));

    private async Task RunWriterAsync(string prefix, int first)
    {
        for (var number = first; number < NumberLimit; number += Writers)
        {
            var key = $"{prefix}/{number % 7}/{number}";
            Report($"? {number}");
            await PutAsync(key, Encoding.UTF8.GetBytes(key + new string('x', number % 5 * 100_000)));
            Report($"+ {number}");
            if (number % 3 != 0) continue;
            Report($"b {number}");
            await store.DeleteAsync(ObjectKey.Parse(key), CancellationToken.None);
            Report($"- {number}");
        }
    }

    private Task<PutOutcome> PutAsync(string key, byte[] content) => store.PutAsync(
        ObjectKey.Parse(key), new MemoryStream(content), content.Length, PutMode.Create, CancellationToken.None);

    private static void Report(string line) => Console.Out.WriteLine(line);
}
