namespace Millrace.Imaging.Privacy;

/// <summary>The parts of a file's metadata that can be erased. What affects its display is never erased.</summary>
[Flags]
internal enum MetadataParts
{
    None = 0,

    /// <summary>Coordinates and place names.</summary>
    Location = 1,

    /// <summary>Thumbnails and other embedded media, which can show what was cropped or painted over.</summary>
    Previews = 2,

    /// <summary>Every field but the artist and the copyright, such as a serial number or the camera's owner.</summary>
    Details = 4,
}
