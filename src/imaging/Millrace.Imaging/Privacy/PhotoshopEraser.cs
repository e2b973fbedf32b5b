using Millrace.Imaging.Info;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites parts of Photoshop image resources and of the IPTC data that they contain.</summary>
public static class PhotoshopEraser
{
    private const int DatasetHeaderBytes = 5;
    private const byte UnassignedDataset = 254;

    // Content location code and name, city, sublocation, province, country code and country name.
    private static ReadOnlySpan<byte> LocationDatasets => [26, 27, 90, 92, 95, 100, 101];

    /// <summary>Overwrites the thumbnails of Photoshop 4 and of later versions.</summary>
    public static void EraseThumbnails(Span<byte> block)
    {
        ForEach(block, "8BIM\x04\x09"u8, content => content.Clear());
        ForEach(block, "8BIM\x04\x0C"u8, content => content.Clear());
    }

    internal static void EraseLocation(Span<byte> file) => ForEach(file, "8BIM\x04\x04"u8, EraseIptcLocation);

    internal static void EraseIptcLocation(Span<byte> data)
    {
        while (data is [0x1C, var record, var number, var high, var low, ..])
        {
            var end = Math.Min(DatasetHeaderBytes + (high << 8) + low, data.Length);
            if (record == 2 && LocationDatasets.Contains(number))
            {
                data[2] = UnassignedDataset;
                data[DatasetHeaderBytes..end].Clear();
            }
            data = data[end..];
        }
    }

    private static void ForEach(Span<byte> file, ReadOnlySpan<byte> signature, Action<Span<byte>> change)
    {
        for (var at = file.Find(signature); at >= 0; at = file.Find(signature, at + 1))
        {
            ReadOnlySpan<byte> rest = file[at..];
            if (!IptcBlock.TryReadResource(ref rest, out _, out var content)) continue;
            if (file.Overlaps(content, out var start)) change(file.Slice(start, content.Length));
            at += content.Length;
        }
    }
}
