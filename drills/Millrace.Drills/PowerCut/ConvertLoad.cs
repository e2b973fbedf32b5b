using System.Collections.Immutable;

namespace Millrace.Drills.PowerCut;

/// <summary>
/// Alternates between converting a directory with <c>--continue</c>, and converting the results with <c>--in-place</c>.
/// </summary>
internal sealed class ConvertLoad(PowerCutMachine machine, string disk) : IPowerCutLoad
{
    private const int ImageCount = 12;

    private readonly List<Output> _outputs = [];
    private ImmutableDictionary<string, string> _converted = DrillImages.None;
    private ImmutableDictionary<string, string> _replaced = DrillImages.None;

    public string Name => "convert";

    private string Input => Path.Combine(machine.Folder, "convert-input");

    /// <summary>Writes the input, and learns the right results on a disk that does not lose power.</summary>
    public async Task PrepareAsync(byte[] photo, CancellationToken cancellationToken)
    {
        for (var number = 0; number < ImageCount; number++)
        {
            var folder = Directory.CreateDirectory(Path.Combine(Input, $"{number % 3}")).FullName;
            await File.WriteAllBytesAsync(Path.Combine(folder, $"{number}.jpg"), photo, cancellationToken);
        }
        var reference = Path.Combine(machine.Folder, "convert-reference");
        await ConvertAsync(reference, cancellationToken);
        _converted = DrillImages.Read(reference);
        await ReplaceAsync(reference, cancellationToken);
        _replaced = DrillImages.Read(reference);
    }

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        // An interrupted --in-place cannot be resumed, because it would convert some files twice.
        if (_outputs is [] || _outputs[^1].InDoubt == _replaced) _outputs.Add(new($"{disk}/{_outputs.Count}"));
        var output = _outputs[^1];
        var isConverted = output.Acknowledged == _converted;
        output.InDoubt = isConverted ? _replaced : _converted;
        if (isConverted) await ReplaceAsync(output.Directory, cancellationToken);
        else await ConvertAsync(output.Directory, cancellationToken);
        output.Acknowledged = output.InDoubt;
    }

    public IAsyncEnumerable<string> FindLossesAsync(CancellationToken cancellationToken) =>
        _outputs.SelectMany(output => output.FindLosses()).ToAsyncEnumerable();

    private Task ConvertAsync(string directory, CancellationToken cancellationToken) =>
        machine.RunAsync(["convert", Input, directory, "--width", "64", "--continue"], cancellationToken);

    private Task ReplaceAsync(string directory, CancellationToken cancellationToken) =>
        machine.RunAsync(["convert", directory, "--in-place", "--width", "32"], cancellationToken);

    private sealed class Output(string directory)
    {
        public string Directory => directory;

        public ImmutableDictionary<string, string> Acknowledged { get; set; } = DrillImages.None;

        public ImmutableDictionary<string, string> InDoubt { get; set; } = DrillImages.None;

        public IEnumerable<string> FindLosses() =>
            DrillImages.Compare(DrillImages.Read(directory), Acknowledged, InDoubt)
                .Select(loss => $"{directory}: {loss}");
    }
}
