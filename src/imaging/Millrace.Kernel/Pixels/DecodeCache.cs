using Millrace.Imaging.Faces;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Caches the decoded pixels of a source image while several results are produced from it. A result that needs a
/// different decoder scale triggers a new decode, so each result is identical to that of a separate conversion.
/// </summary>
internal sealed class DecodeCache : IDisposable
{
    private byte[]? _sequential;
    private Image? _pixels;
    private double _scale;
    private bool _isDamaged;

    /// <summary>The faces that have been found, by the transform of the preview that was searched.</summary>
    public Dictionary<Transform, List<FaceBox>> Faces { get; } = [];

    /// <summary>
    /// Transcodes a progressive JPEG to sequential and caches the result. Returns null if transcoding fails.
    /// </summary>
    public byte[]? GetSequentialJpeg(byte[] progressive) => _sequential ??= SequentialTranscoder.Rewrite(progressive);

    /// <summary>Returns the decoded pixels, decoding them if they are not cached at this scale.</summary>
    /// <param name="scale">The scale factor that the decoder applies.</param>
    /// <param name="decode">Decodes the source image at that scale into memory.</param>
    /// <returns>
    /// An image that the caller must dispose, or null if decoding fails. The caller then decodes without the cache, and
    /// reports the same error as a separate conversion.
    /// </returns>
    public Image? Read(double scale, Func<Image> decode)
    {
        if (_isDamaged) return null;
        if (_pixels is null || scale != _scale)
        {
            Dispose();
            try
            {
                (_pixels, _scale) = (decode(), scale);
            }
            catch (VipsException)
            {
                _isDamaged = true;
                return null;
            }
        }
        return _pixels.Copy();
    }

    public void Dispose()
    {
        _pixels?.Dispose();
        _pixels = null;
    }
}
