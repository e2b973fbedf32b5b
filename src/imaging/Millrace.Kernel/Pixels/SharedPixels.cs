using Millrace.Jpeg.Codec;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// What the decoder gave of one source, kept while several results are made of it. Each result is the same as from a
/// decode of its own: whoever needs other pixels has them decoded again.
/// </summary>
internal sealed class SharedPixels : IDisposable
{
    private byte[]? _sequential;
    private Image? _pixels;
    private double _scale;
    private bool _isDamaged;

    /// <summary>A progressive JPEG as a sequential one, made once; null when it cannot be.</summary>
    public byte[]? Sequential(byte[] progressive) => _sequential ??= SequentialJpeg.Rewrite(progressive);

    /// <summary>The pixels of one decode.</summary>
    /// <param name="scale">By what the decoder multiplies the sides.</param>
    /// <param name="load">Opens the source so, for one pass from top to bottom.</param>
    /// <returns>
    /// Null when not all of it decodes: a result may need only what does. The caller disposes it.
    /// </returns>
    public Image? Read(double scale, Func<Image> load)
    {
        if (_isDamaged) return null;
        if (_pixels is null || scale != _scale)
        {
            Dispose();
            try
            {
                using var opened = load();
                (_pixels, _scale) = (opened.CopyMemory(), scale);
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
