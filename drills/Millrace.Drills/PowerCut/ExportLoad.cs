using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Millrace.Drills.PowerCut;

/// <summary>Changes a folder of originals, and mirrors it with <c>originals export --delete</c>.</summary>
internal sealed class ExportLoad(PowerCutMachine machine, PowerCutServer server, OriginalsLoad source, string directory)
    : IPowerCutLoad
{
    private const int ChangesPerExport = 8;

    private ImmutableDictionary<string, string> _acknowledged = DrillImages.None;
    private ImmutableDictionary<string, string> _inDoubt = DrillImages.None;

    public string Name => "export";

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        for (var change = 0; change < ChangesPerExport; change++) await source.StepAsync(cancellationToken);
        _inDoubt = source.Live;
        await machine.RunAsync(
            ["originals", "export", directory, "--prefix", source.Folder, "--delete", "--server", $"{server.Url}"],
            cancellationToken);
        _acknowledged = _inDoubt;
    }

    public async IAsyncEnumerable<string> FindLossesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var loss in source.FindLossesAsync(cancellationToken)) yield return $"On the server: {loss}";
        var found = DrillImages.Read(directory);
        foreach (var loss in DrillImages.Compare(found, _acknowledged, _inDoubt)) yield return loss;
        _acknowledged = _inDoubt = found;
    }
}
