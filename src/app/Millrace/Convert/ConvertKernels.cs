using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Millrace.Hosting;
using Millrace.Hosting.Logging;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;
using Millrace.Worker;
using Millrace.Worker.Pool;

namespace Millrace.Convert;

/// <summary>
/// The kernels of one run. Scripts call the command once per file, so a single image gets a kernel that loads only the
/// codecs for that image. The pool is created without dependency injection, which takes longer than a conversion.
/// </summary>
internal sealed class ConvertKernels : IAsyncDisposable
{
    private readonly KernelPoolOptions _options;
    private readonly ImageLimits _limits;
    private readonly SemaphoreSlim _free;
    private KernelPool? _pool;

    /// <exception cref="UsageException">The number of kernels is out of range.</exception>
    public ConvertKernels(ConvertArguments arguments, List<string> inputs, long bytesMax)
    {
        if (arguments.Kernels is < 1 or > KernelPoolOptions.KernelsLimit)
            throw new UsageException($"--kernels must be between 1 and {KernelPoolOptions.KernelsLimit}.");
        var defaults = new KernelPoolOptions { Sandbox = arguments.Sandbox, Spares = 0 };
        var wanted = arguments.Kernels ?? defaults.KernelsMax;
        _options = defaults with { Kernels = Math.Min(inputs.Count, wanted) };
        _free = new(Count);

        // Directories contribute no videos, so any video has been named explicitly.
        _limits = new ImageLimits { BytesMax = bytesMax, AllowVideo = inputs.Exists(IsVideoName) };
    }

    public int Count => _options.KernelsMax;

    /// <summary>Starts kernels for any image. Call this before converting several images.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => StartAsync(_options, cancellationToken);

    /// <summary>Unless the pool is running, starts one that can convert only this image.</summary>
    public async Task PrepareAsync(
        byte[] source, IReadOnlyList<WorkItem> items, CancellationToken cancellationToken)
    {
        if (_pool is null) await StartAsync(_options.LimitFormats(FindFormats(source, items)), cancellationToken);
    }

    /// <summary>
    /// Converts an image in the running pool. It waits here for a free kernel, because the pool's queue has a timeout
    /// that one slow image can exceed. The time limit of each conversion bounds the wait.
    /// </summary>
    public async Task<IReadOnlyList<ConversionOutcome>> ConvertAsync(
        ConversionRequest request, CancellationToken cancellationToken)
    {
        await _free.WaitAsync(cancellationToken);
        try
        {
            return await _pool!.ConvertAllAsync(request, cancellationToken);
        }
        finally
        {
            _free.Release();
        }
    }

    public ValueTask DisposeAsync()
    {
        _free.Dispose();
        return _pool?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private static bool IsVideoName(string input) =>
        ImageFormats.Videos.Any(format => input.EndsWith(format.Extension(), StringComparison.OrdinalIgnoreCase));

    // Returns an empty set if the kernel needs everything. Documents and watermarks can contain text and other images.
    private static FormatSet FindFormats(byte[] source, IReadOnlyList<WorkItem> items)
    {
        if (HeaderProbe.DetectFormat(source) is not { } input) return default;
        if (items.Any(item => item.Transform.Watermark is not null)) return default;
        List<ImageFormat> used = [input];
        foreach (var item in items)
        {
            used.Add(item.Transform.GetOutputFormat(input));
            used.AddRange(item.Transform.OrFormats.Formats);
        }
        return used.TrueForAll(ImageFormats.OutputFormats.Contains) ? FormatSet.From(used) : default;
    }

    private Task StartAsync(KernelPoolOptions options, CancellationToken cancellationToken)
    {
        using var meters = new UnreadMeters();
        _pool = new(Options.Create(options), _limits, new WorkerMetrics(meters), TimeProvider.System, new Warnings());
        return _pool.StartAsync(cancellationToken);
    }

    private sealed class UnreadMeters : IMeterFactory
    {
        public Meter Create(MeterOptions options) => new(options);

        public void Dispose()
        {
        }
    }

    /// <summary>Prints the pool's warnings and errors like the command's other messages.</summary>
    private sealed class Warnings : ILogger<KernelPool>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            ConsoleLog.Print(logLevel, $"{formatter(state, exception)} {exception?.Message}".TrimEnd());
    }
}
