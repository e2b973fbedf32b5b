namespace Millrace.Imaging.Info;

/// <summary>What can be told of a picture by name alone.</summary>
[Flags]
public enum InfoParts
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Bytes of the file.</summary>
    Size = 1 << 0,

    /// <summary>Format and media type.</summary>
    Format = 1 << 1,

    /// <summary>Width, height and orientation.</summary>
    Dimensions = 1 << 2,

    Exif = 1 << 3,

    /// <summary>The names of EXIF's fields as the standard has them.</summary>
    ExifNames = 1 << 4,

    Iptc = 1 << 5,

    Xmp = 1 << 6,

    /// <summary>The colour space.</summary>
    ColorSpace = 1 << 7,

    /// <summary>Number of channels.</summary>
    Bands = 1 << 8,

    /// <summary>Kind of number that a sample is.</summary>
    SampleFormat = 1 << 9,

    /// <summary>Number of pages or frames.</summary>
    Pages = 1 << 10,

    /// <summary>Whether there is an alpha channel.</summary>
    Alpha = 1 << 11,

    /// <summary>Whether any pixel lets light through.</summary>
    Transparency = 1 << 12,

    /// <summary>The average colour.</summary>
    Average = 1 << 13,

    /// <summary>Transparent pixels have no part in the average.</summary>
    OpaqueAverage = 1 << 14,

    /// <summary>Dominant colours.</summary>
    DominantColors = 1 << 15,

    /// <summary>Dominant colours that the picture does not have are made of the others.</summary>
    AllDominantColors = 1 << 16,

    /// <summary>A ThumbHash.</summary>
    Thumbhash = 1 << 17,
}
