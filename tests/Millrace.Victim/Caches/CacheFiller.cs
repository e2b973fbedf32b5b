using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Victim.Caches;

/// <summary>Fills the parts of the image cache, and prints what they hold after each step.</summary>
internal static class CacheFiller
{
    private const int Sources = 60_000;
    private const int Watermarks = 300;

    public static async Task RunAsync(NumberedImageCache images, string directory)
    {
        await images.Cache.FlushAsync();
        var files = Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories);
        Print("files", files.Count());
        Print("oldest", files.Min(file => CacheFileInfo.Parse(Path.GetFileName(file), 0)!.Stamp));
        Print("heap", GC.GetTotalMemory(forceFullCollection: true));

        await images.StoreAsync(0);
        FillSources(images);
        FillWatermarks(images);
        Print("stored", files.Count());

        Print("purged", (await images.Cache.PurgeAsync(NumberedImageCache.Tenant, null, null))!.Value);
        Print("left", files.Count());
        Console.Out.WriteLine("done");
    }

    private static void FillSources(NumberedImageCache images)
    {
        using var entry = NumberedImageCache.CreateEntry(0);
        for (var number = 0; number < Sources; number++)
        {
            var request = new SourceRequest(NumberedImageCache.Tenant, NumberedImageCache.GetSource(number), null!);
            images.Cache.Sources.Set(request, entry.Source with { Hash = new byte[32] }, images.Begin(number));
        }
    }

    private static void FillWatermarks(NumberedImageCache images)
    {
        for (var number = 0; number < Watermarks; number++)
        {
            var key = new WatermarkKey(NumberedImageCache.Tenant, false, NumberedImageCache.GetSource(number), "");
            images.Cache.Watermarks.Set(key, new(new byte[200_000], [], new(), 0), images.Begin(number));
        }
    }

    private static void Print(string name, long value) =>
        Console.Out.WriteLine(FormattableString.Invariant($"{name} {value}"));
}
