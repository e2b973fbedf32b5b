using System.Globalization;
using Microsoft.Extensions.Logging;
using Millrace.Edge.Delivery.Cache;
using Millrace.Victim.Journals;

namespace Millrace.Victim.Caches;

/// <summary>
/// Writes to the image cache. "keep DIRECTORY FIRST" caches images from number FIRST upwards until the process is
/// killed, and prints the number of each stored image. "full DIRECTORY" simulates a temporarily full disk and prints
/// which images are cached. "memory DIRECTORY" runs <see cref="CacheFiller"/>.
/// </summary>
internal static class CacheVictim
{
    public static async Task RunAsync(string[] arguments)
    {
        var time = new SteppedTime();
        using var logs = LoggerFactory.Create(logging => logging.AddProvider(new EventIdLogger()));
        using var cache = new NumberedImageCache(
            NumberedImageCache.CreateOptions(arguments[1]), time, logs.CreateLogger<ImageCache>());
        await (arguments[0] switch
        {
            "full" => FillAsync(cache, time),
            "memory" => CacheFiller.RunAsync(cache, arguments[1]),
            _ => KeepAsync(cache, int.Parse(arguments[2], CultureInfo.InvariantCulture)),
        });
    }

    private static Task KeepAsync(NumberedImageCache cache, int first) =>
        Task.WhenAll(Enumerable.Range(0, 4).Select(async writer =>
        {
            for (var number = first + writer; ; number += 4)
            {
                await cache.StoreAsync(number);
                Console.Out.WriteLine(number.ToString(CultureInfo.InvariantCulture));
            }
        }));

    private static async Task FillAsync(NumberedImageCache cache, SteppedTime time)
    {
        await cache.StoreAsync(0);
        FileLimit.Set(bytes: 5_000);
        for (var number = 1; number < 4; number++)
        {
            cache.Offer(number);
            // An image is served while it waits to be written, so it disappears only when the write has failed.
            await cache.WaitUntilAsync(number, isCached: false);
            time.Step(FailureBackoff.Length);
        }
        Console.Out.WriteLine($"full {await cache.HasAsync(0)} {await cache.HasAsync(1)}");
        FileLimit.Lift();
        await cache.StoreAsync(5);
        Console.Out.WriteLine($"lifted {await cache.HasAsync(0)} {await cache.HasAsync(5)}");
        Console.Out.WriteLine("done");
    }
}
