namespace Millrace.Kernel.Decode;

/// <summary>Reads the flattened image that Photoshop stores in addition to the layers.</summary>
internal sealed class PsdFlattenedImage : IPsdRows
{
    private const int PaletteColors = 256;

    private readonly PsdFile _file;
    private readonly PsdChannel[] _channels;
    private readonly byte[] _samples;
    private readonly bool _hasAlpha;

    /// <param name="colors">The number of stored color channels.</param>
    public PsdFlattenedImage(PsdFile file, int colors)
    {
        var isIndexed = file.Colors == PsdColorMode.Indexed;
        if (file.Channels < colors || (isIndexed && file.Palette.Count < 3 * PaletteColors))
            throw ImageDecodeException.Damaged("PSD");
        _file = file;
        _hasAlpha = file.HasAlpha && file.Channels > colors && !isIndexed && file.Bits > 1;
        _samples = new byte[(((long)file.Width * file.Bits) + 7) / 8];
        _channels = PsdChannel.OpenFlattened(file, colors + (_hasAlpha ? 1 : 0), _samples.Length);
    }

    public int Channels => _file.Colors != PsdColorMode.Indexed ? _channels.Length
        : _file.TransparentIndex is null ? 3
        : 4;

    public void Read(Span<byte> row)
    {
        for (var i = 0; i < _channels.Length; i++)
        {
            _channels[i].Read(_samples);
            if (_file.Colors == PsdColorMode.Bitmap) ExpandBits(row);
            else if (_file.Colors == PsdColorMode.Indexed) ExpandPalette(row);
            else Interleave(row, i);
        }
        if (_hasAlpha) Unmatte(new PsdSamples(row, _file.Bits / 8));
    }

    private void Interleave(Span<byte> row, int channel)
    {
        var (bytes, step) = (_file.Bits / 8, _channels.Length * _file.Bits / 8);
        for (var (from, to) = (0, channel * bytes); from < _samples.Length; from += bytes, to += step)
        {
            row[to] = _samples[from];
            if (bytes == 2) row[to + 1] = _samples[from + 1];
        }
    }

    // Expands 1-bit pixels to bytes. A set bit is black.
    private void ExpandBits(Span<byte> row)
    {
        for (var x = 0; x < row.Length; x++) row[x] = (byte)((_samples[x / 8] >> (7 - (x % 8)) & 1) == 1 ? 0 : 255);
    }

    private void ExpandPalette(Span<byte> row)
    {
        var (palette, channels) = (_file.Palette, Channels);
        for (var x = 0; x < _samples.Length; x++)
        {
            for (var i = 0; i < 3; i++) row[(x * channels) + i] = palette[(i * PaletteColors) + _samples[x]];
            if (channels == 4) row[(x * channels) + 3] = (byte)(_samples[x] == _file.TransparentIndex ? 0 : 255);
        }
    }

    // Photoshop blends translucent pixels with white, which is the maximum in every channel, even in CMYK. This method
    // reverses the blending.
    private void Unmatte(PsdSamples row)
    {
        var channels = _channels.Length;
        for (var at = 0; at < _file.Width * channels; at += channels)
        {
            var alpha = row[at + channels - 1];
            if (alpha is 0 or 1) continue;
            for (var i = at; i < at + channels - 1; i++) row[i] = (row[i] - 1 + alpha) / alpha;
        }
    }
}
