namespace Millrace.Kernel.Decode;

/// <summary>
/// Composites the layers of a Photoshop document that has no flattened image, one row at a time. Supports pixel layers
/// in the Normal blend mode, with opacity, masks and groups. Other documents are rejected instead of drawn incorrectly.
/// </summary>
internal sealed class PsdCompositor : IPsdRows, IDisposable
{
    // Each open channel can hold a decompressor, and compressed layers can expand a thousandfold.
    private const int LayersMax = 1_000;
    private const long LayerPixelsMax = 400_000_000;

    private readonly int _width;
    private readonly int _sampleBytes;
    private readonly List<PsdLayer> _layers;
    private readonly Dictionary<(PsdLayer Layer, int Id), PsdChannel> _open = [];
    private readonly byte[] _samples;

    // The current row, with premultiplied alpha.
    private readonly float[] _canvas;

    // The opacity of each pixel of the current layer in the current row.
    private readonly float[] _coverage;
    private int _y;

    /// <param name="colors">The number of color channels.</param>
    public PsdCompositor(PsdFile file, int colors)
    {
        (_width, _sampleBytes, Channels) = (file.Width, file.Bits / 8, colors + 1);
        _layers = SelectVisible(ReadLayers(file.OpenLayers()));
        if (_layers.Count > LayersMax || _layers.Sum(l => l.Area.Pixels + (l.Mask?.Pixels ?? 0)) > LayerPixelsMax)
            throw Unsupported("more than 1,000 visible layers or 400 million pixels in them");
        var widest = _layers.Select(layer => Math.Max(layer.Area.Width, layer.Mask?.Width ?? 0)).Append(0).Max();
        _samples = new byte[widest * _sampleBytes];
        (_canvas, _coverage) = (new float[_width * Channels], new float[_width]);
    }

    public int Channels { get; }

    public void Read(Span<byte> row)
    {
        Array.Clear(_canvas);
        foreach (var layer in _layers)
        {
            if (layer.Area.HasRow(_y)) Draw(layer);
        }
        _y++;
        var samples = new PsdSamples(row, _sampleBytes);
        for (var at = 0; at < _canvas.Length; at += Channels)
        {
            var alpha = _canvas[at + Channels - 1];
            for (var i = at; i < at + Channels - 1; i++) samples[i] = alpha > 0 ? _canvas[i] / alpha : 1;
            samples[at + Channels - 1] = alpha;
        }
    }

    public void Dispose()
    {
        foreach (var channel in _open.Values) channel.Dispose();
    }

    private static ImageDecodeException Unsupported(string feature) => ImageDecodeException.Unsupported(
        $"The PSD file has no flattened image, and its layers cannot be composited because it has {feature}. "
        + "Save the file with the option 'Maximize Compatibility' enabled.");

    private static List<PsdLayer> ReadLayers(PsdReader reader)
    {
        var count = Math.Abs((int)reader.ReadInt16());
        var layers = new List<PsdLayer>();
        for (var i = 0; i < count; i++) layers.Add(new PsdLayer(reader));
        layers.ForEach(layer => layer.ReadChannels(reader));
        return layers;
    }

    // Both lists are ordered from the bottom layer to the top layer.
    private static List<PsdLayer> SelectVisible(List<PsdLayer> layers)
    {
        var visible = new List<PsdLayer>();
        var hiddenDepth = 0;
        foreach (var layer in Enumerable.Reverse(layers))
        {
            if (layer.IsGroupEnd) hiddenDepth = Math.Max(0, hiddenDepth - 1);
            else if (hiddenDepth > 0 || !layer.IsVisible) hiddenDepth += layer.IsGroup ? 1 : 0;
            else if (layer.FindUnsupportedFeature() is { } feature) throw Unsupported(feature);
            else if (!layer.IsGroup) visible.Add(layer);
        }
        visible.Reverse();
        return visible;
    }

    private void Draw(PsdLayer layer)
    {
        var area = layer.Area;
        var (start, end) = (Math.Clamp(area.Left, 0, _width), Math.Clamp(area.Left + area.Width, 0, _width));
        ReadCoverage(layer, start, end);
        for (var channel = 0; channel < Channels - 1; channel++)
        {
            var colors = ReadRow(layer, channel, area);
            for (var x = start; x < end; x++) Blend(x, channel, colors[x - area.Left]);
        }
        for (var x = start; x < end; x++) Blend(x, Channels - 1, 1);
    }

    private void Blend(int x, int channel, float value)
    {
        ref var below = ref _canvas[(x * Channels) + channel];
        below += (value - below) * _coverage[x];
    }

    private void ReadCoverage(PsdLayer layer, int start, int end)
    {
        _coverage.AsSpan(start..end).Fill(layer.Opacity);
        if (layer.Channels.ContainsKey(PsdLayer.AlphaChannel))
        {
            var alpha = ReadRow(layer, PsdLayer.AlphaChannel, layer.Area);
            for (var x = start; x < end; x++) _coverage[x] *= alpha[x - layer.Area.Left];
        }
        if (layer.Mask is not { } area) return;
        var width = area.HasRow(_y) ? area.Width : 0;
        var mask = width > 0 ? ReadRow(layer, PsdLayer.MaskChannel, area) : default;
        for (var x = start; x < end; x++)
            _coverage[x] *= x >= area.Left && x < area.Left + width ? mask[x - area.Left] : layer.MaskDefault;
    }

    // The first call for a channel skips the rows above the current one. The next call overwrites the result.
    private PsdSamples ReadRow(PsdLayer layer, int id, PsdArea area)
    {
        var row = _samples.AsSpan(0, area.Width * _sampleBytes);
        if (!_open.TryGetValue((layer, id), out var channel))
        {
            var data = layer.Channels.GetValueOrDefault(id) ?? throw ImageDecodeException.Damaged("PSD");
            channel = _open[(layer, id)] = PsdChannel.OpenLayer(data, area.Height, _sampleBytes);
            for (var y = area.Top; y < _y; y++) channel.Read(row);
        }
        channel.Read(row);
        return new PsdSamples(row, _sampleBytes);
    }
}
