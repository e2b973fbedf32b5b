using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// The crop, rotation and mirroring that a HEIC or AVIF file declares for its primary image, in the order in which they
/// apply. libheif applies them to subsampled planes, which gives wrong colors at the edges if a dimension is odd.
/// </summary>
public sealed record HeifGeometry
{
    private const int BoxesCap = 1024;
    private const int ApertureFields = 8;

    /// <summary>The clean aperture (clap), or null for the whole image.</summary>
    public (int X, int Y, int Width, int Height)? Crop { get; private init; }

    /// <summary>The number of counterclockwise quarter turns (irot), 0 to 3.</summary>
    public int QuarterTurns { get; internal init; }

    /// <summary>The mirroring (imir): 0 swaps top and bottom, 1 swaps left and right, and null does nothing.</summary>
    public int? Mirror { get; internal init; }

    /// <summary>Reads the geometry, and returns a copy of the file that no longer declares it.</summary>
    /// <returns>
    /// Null if the image is not transformed, or if the properties are invalid or in an unusual order. The decoder then
    /// handles them.
    /// </returns>
    public static (HeifGeometry Geometry, byte[] Bytes)? Extract(byte[] bytes)
    {
        if (AvifHeader.Read(bytes).Value is not { } header) return null;
        var all = ListTransformations(bytes);
        var own = all.Where(one => one.Order >= 0).OrderBy(one => one.Order).ToList();
        if (own.Zip(own.Skip(1)).Any(pair => pair.First.Kind >= pair.Second.Kind)) return null;
        var geometry = own.Aggregate((HeifGeometry?)new(), (sum, one) => sum?.With(one.Kind, bytes[one.Body], header));
        if (geometry is null or { Crop: null, QuarterTurns: 0, Mirror: null }) return null;
        // The alpha channel can have its own copies of the properties.
        var copies = all.FindAll(one => own.Exists(other =>
            one.Kind == other.Kind && bytes.AsSpan(one.Body).SequenceEqual(bytes.AsSpan(other.Body))));
        return (geometry, Remove(bytes, copies));
    }

    // A decoder ignores a property of an unknown type, unless an item declares it as essential.
    private static byte[] Remove(byte[] bytes, List<Property> properties)
    {
        var plain = bytes.ToArray();
        foreach (var property in properties) "free"u8.CopyTo(plain.AsSpan(property.Body.Start.Value - 4));
        var indices = properties.Select(property => property.Index).ToHashSet();
        var walk = new BoxReader(HeifItems.FindBox(bytes, "iprp"u8), BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("ipma"u8) && bytes.AsSpan().Overlaps(box.Body, out var at))
                AvifHeader.Associations.MakeOptional(plain.AsSpan(at, box.Body.Length), indices);
        }
        return plain;
    }

    private static List<Property> ListTransformations(ReadOnlySpan<byte> bytes)
    {
        var found = new List<Property>();
        var items = HeifItems.FindBox(bytes, "iprp"u8);
        AvifHeader.TryFind(items, "ipco"u8, out var properties);
        var associations = AvifHeader.FindPrimaryAssociations(bytes);
        var walk = new BoxReader(properties, BoxesCap);
        for (var index = 1; walk.TryReadNext(out var box); index++)
        {
            if (GetKind(box) is { } kind && bytes.Overlaps(box.Body, out var at))
                found.Add(new(kind, at..(at + box.Body.Length), index, associations.IndexOf(index)));
        }
        return found;
    }

    private static Kind? GetKind(BoxReader.Box box) =>
        box.Is("clap"u8) ? Kind.Crop : box.Is("irot"u8) ? Kind.Rotation : box.Is("imir"u8) ? Kind.Mirror : null;

    private HeifGeometry? With(Kind kind, byte[] body, ImageHeader header) => kind switch
    {
        Kind.Rotation => this with { QuarterTurns = body[0] & 3 },
        Kind.Mirror => this with { Mirror = body[0] & 1 },
        _ => ReadAperture(body, header) is { } crop ? this with { Crop = crop } : null,
    };

    // The box contains four fractions: the width, the height, and the offsets of the center from the image's center.
    private static (int, int, int, int)? ReadAperture(byte[] body, ImageHeader header)
    {
        if (body.Length < ApertureFields * 4) return null;
        var (width, height) = (Fraction(0), Fraction(1));
        var (x, y) = (Fraction(2) + ((header.Width - width) / 2), Fraction(3) + ((header.Height - height) / 2));
        return Fits(x, width, header.Width) && Fits(y, height, header.Height)
            ? ((int)x, (int)y, (int)width, (int)height)
            : null;

        double Fraction(int index) => (double)Field(2 * index) / Field((2 * index) + 1);

        int Field(int index) => BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(index * 4));
    }

    private static bool Fits(double start, double length, int total) =>
        start >= 0 && length >= 1 && double.IsInteger(length) && start + length <= total;

    /// <param name="Index">The one-based position among all properties.</param>
    /// <param name="Order">The position among those of the primary image, or -1 for a property of another item.</param>
    private readonly record struct Property(Kind Kind, Range Body, int Index, int Order);

    private enum Kind
    {
        Crop,
        Rotation,
        Mirror,
    }
}
