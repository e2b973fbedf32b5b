namespace Millrace.Imaging.Info;

/// <summary>
/// Names the values of enumerated Exif fields with the terms that imgproxy reports. The bundled libexif is built
/// without these names.
/// </summary>
internal static class ExifValueNames
{
    private const string Units = "2=Inch|3=Centimeter";
    private const string Strengths = "0=Normal|1=Soft|2=Hard";

    private static readonly Dictionary<string, string> Names = new(StringComparer.Ordinal)
    {
        ["ColorSpace"] = "1=sRGB|2=Adobe RGB|65535=Uncalibrated",
        ["Compression"] = "1=Uncompressed|5=LZW compression|6=JPEG compression|7=JPEG compression",
        ["Contrast"] = Strengths,
        ["CustomRendered"] = "0=Normal process|1=Custom process",
        ["ExposureMode"] = "0=Auto exposure|1=Manual exposure|2=Auto bracket",
        ["ExposureProgram"] = "0=Not defined|1=Manual|2=Normal program|3=Aperture priority|4=Shutter priority"
            + "|5=Creative program|6=Action program|7=Portrait mode|8=Landscape mode",
        ["FocalPlaneResolutionUnit"] = Units,
        ["GainControl"] = "0=Normal|1=Low gain up|2=High gain up|3=Low gain down|4=High gain down",
        ["LightSource"] = "0=Unknown|1=Daylight|2=Fluorescent|3=Tungsten incandescent light|4=Flash|9=Fine weather"
            + "|10=Cloudy weather|11=Shade|12=Daylight fluorescent|13=Day white fluorescent|14=Cool white fluorescent"
            + "|15=White fluorescent|17=Standard light A|18=Standard light B|19=Standard light C|20=D55|21=D65|22=D75"
            + "|23=D50|24=ISO studio tungsten|255=Other",
        ["MeteringMode"] =
            "0=Unknown|1=Average|2=Center-weighted average|3=Spot|4=Multi spot|5=Pattern|6=Partial|255=Other",
        ["Orientation"] =
            "1=Top-left|2=Top-right|3=Bottom-right|4=Bottom-left|5=Left-top|6=Right-top|7=Right-bottom|8=Left-bottom",
        ["PhotometricInterpretation"] = "0=Reversed mono|1=Normal mono|2=RGB|3=Palette|5=CMYK|6=YCbCr|8=CieLAB",
        ["PlanarConfiguration"] = "1=Chunky format|2=Planar format",
        ["ResolutionUnit"] = Units,
        ["Saturation"] = "0=Normal|1=Low saturation|2=High saturation",
        ["SceneCaptureType"] = "0=Standard|1=Landscape|2=Portrait|3=Night scene",
        ["SensingMethod"] = "1=Not defined|2=One-chip color area sensor|3=Two-chip color area sensor"
            + "|4=Three-chip color area sensor|5=Color sequential area sensor|7=Trilinear sensor"
            + "|8=Color sequential linear sensor",
        ["SensitivityType"] =
            "0=Unknown|1=Standard output sensitivity (SOS)|2=Recommended exposure index (REI)|3=ISO speed",
        ["Sharpness"] = Strengths,
        ["SubjectDistanceRange"] = "0=Unknown|1=Macro|2=Close view|3=Distant view",
        ["WhiteBalance"] = "0=Auto white balance|1=Manual white balance",
        ["YCbCrPositioning"] = "1=Centered|2=Co-sited",
    };

    private static readonly string[] FlashModes =
        ["", ", compulsory flash mode", ", compulsory flash mode", ", auto mode"];

    private static readonly string[] FlashReturns = ["", "", ", return light not detected", ", return light detected"];

    /// <summary>Returns the name of a number in a field, or the number if it has no name.</summary>
    public static string Describe(string tag, string number) => tag == "Flash" && byte.TryParse(number, out var bits)
        ? DescribeFlash(bits)
        : Names.GetValueOrDefault(tag)?.Split('|').Select(pair => pair.Split('='))
            .FirstOrDefault(pair => pair[0] == number)?[1] ?? number;

    private static string DescribeFlash(int bits) => (bits & 32) != 0
        ? "No flash function"
        : ((bits & 1) != 0 ? "Flash fired" : "Flash did not fire") + FlashModes[(bits >> 3) & 3]
            + ((bits & 64) != 0 ? ", red-eye reduction mode" : "") + FlashReturns[(bits >> 1) & 3];
}
