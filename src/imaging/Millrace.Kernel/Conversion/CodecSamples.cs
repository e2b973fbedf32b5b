namespace Millrace.Kernel.Conversion;

/// <summary>
/// Images of 64 × 64 pixels in one color, which test the optional decoders even if no encoder is installed.
/// </summary>
internal static class CodecSamples
{
    /// <summary>Created with <c>heif-enc -q 30</c>.</summary>
    public static byte[] Heic => Convert.FromBase64String(
        """
        AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAUJtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRt
        AAAAAAABAAAAImlsb2MAAAAAREAAAQABAAAAAAFmAAEAAAAAAAAAGQAAACNpaW5mAAAAAAABAAAAFWluZmUCAAAAAAEAAGh2YzEAAAAAwmlw
        cnAAAACkaXBjbwAAAHhodmNDAQNwAAAAAAAAAAAAHvAA/P34+AAADwMgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQCEAAQArQgEBA3AA
        AAMAkAAAAwAAAwAeoCCBBZbqSSmubgQEDAgAAAMACAAAAwAIQCIAAQAHRAHBcrAiQAAAABRpc3BlAAAAAAAAAEAAAABAAAAAEHBpeGkAAAAA
        AwgICAAAABZpcG1hAAAAAAAAAAEAAQOBAoMAAAAhbWRhdAAAABUoAa8ZgPd8hTf/jWf+ZHr/OwV4tHA=
        """);

    /// <summary>Created with <c>cjxl -d 2</c>.</summary>
    public static byte[] Jxl => Convert.FromBase64String(
        """
        /wpPQEJxIQEgAatyCQCACpVRxg1ezvV8+aHDYtrGdYa22rYAAAAAHsC/EsZme2GQEAAHxovkXYzXIBQcAOi2YhgZ4A+SBYAxUIErIQDSiUoSAA==
        """);
}
