using Millrace.Imaging.Info;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites parts of Photoshop image resources and of the IPTC data that they contain.</summary>
public static class PhotoshopEraser
{
    private const int DatasetHeaderBytes = 5;
    private const byte ApplicationRecord = 2;
    private const byte UnassignedDataset = 254;

    // Content location code and name, city, sublocation, province, country code and country name.
    private static ReadOnlySpan<byte> LocationDatasets => [26, 27, 90, 92, 95, 100, 101];

    // By-line, credit, source and copyright notice.
    private static ReadOnlySpan<byte> NoticeDatasets => [80, 110, 115, 116];

    /// <summary>Overwrites the thumbnails of Photoshop 4 and of later versions.</summary>
    public static void EraseThumbnails(Span<byte> block)
    {
        ForEach(block, "8BIM\x04\x09"u8, content => content.Clear());
        ForEach(block, "8BIM\x04\x0C"u8, content => content.Clear());
    }

    internal static void Erase(Span<byte> file, MetadataParts parts)
    {
        if (parts.HasFlag(MetadataParts.Previews)) EraseThumbnails(file);
        ForEach(file, "8BIM\x04\x04"u8, content => EraseIptc(content, parts));
    }

    internal static void EraseIptc(Span<byte> data, MetadataParts parts)
    {
        while (data is [0x1C, var record, var number, var high, var low, ..])
        {
            var end = Math.Min(DatasetHeaderBytes + (high << 8) + low, data.Length);
            if (record == ApplicationRecord && (Classify(number) & parts) != MetadataParts.None)
            {
                data[2] = UnassignedDataset;
                data[DatasetHeaderBytes..end].Clear();
            }
            data = data[end..];
        }
    }

    private static MetadataParts Classify(byte dataset)
    {
        const byte recordVersion = 0, preview = 202;
        if (dataset == recordVersion) return MetadataParts.None;
        if (dataset == preview) return MetadataParts.Previews;
        if (LocationDatasets.Contains(dataset)) return MetadataParts.Location;
        return NoticeDatasets.Contains(dataset) ? MetadataParts.None : MetadataParts.Details;
    }

    private static void ForEach(Span<byte> file, ReadOnlySpan<byte> signature, Action<Span<byte>> change)
    {
        for (var at = file.Find(signature); at >= 0; at = file.Find(signature, at + 1))
        {
            ReadOnlySpan<byte> rest = file[at..];
            if (!IptcBlock.TryReadResource(ref rest, out _, out var content)) continue;
            change(file.Locate(content));
            at += content.Length;
        }
    }
}
