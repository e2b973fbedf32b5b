using System.Globalization;
using Microsoft.Extensions.Logging;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Victim;
using Millrace.Metering.Victim;

// Child process for the image cache tests. "keep DIRECTORY FIRST" caches images from number FIRST upwards until it is
// killed, and prints the number of each stored image. "full DIRECTORY" simulates a temporarily full disk and prints
// which images are cached. The process also exits when the test closes its standard input.
var time = new SteppedTime();
using var logs = LoggerFactory.Create(logging => logging.AddProvider(new EventIdLogger()));
using var pictures = new NumberedImageCache(
    NumberedImageCache.CreateOptions(args[1]), time, logs.CreateLogger<ImageCache>());
var life = args[0] == "full" ? FillAsync() : KeepAsync(int.Parse(args[2], CultureInfo.InvariantCulture));
await await Task.WhenAny(life, Console.OpenStandardInput().CopyToAsync(Stream.Null));

Task KeepAsync(int first) => Task.WhenAll(Enumerable.Range(0, 4).Select(async life =>
{
    for (var number = first + life; ; number += 4)
    {
        await pictures.StoreAsync(number);
        Console.Out.WriteLine(number.ToString(CultureInfo.InvariantCulture));
    }
}));

async Task FillAsync()
{
    await pictures.StoreAsync(0);
    FileLimit.Set(bytes: 5_000);
    for (var number = 1; number < 4; number++)
    {
        pictures.Offer(number);
        // An image is served while it waits to be written, so it disappears only when the write has failed.
        await pictures.WaitUntilAsync(number, isCached: false);
        time.Step(FailureBackoff.Length);
    }
    Console.Out.WriteLine($"full {await pictures.HasAsync(0)} {await pictures.HasAsync(1)}");
    FileLimit.Lift();
    await pictures.StoreAsync(5);
    Console.Out.WriteLine($"lifted {await pictures.HasAsync(0)} {await pictures.HasAsync(5)}");
    Console.Out.WriteLine("done");
}
