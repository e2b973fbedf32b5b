using System.Runtime.CompilerServices;

namespace Millrace.Drills.PowerCut;

/// <summary>Updates a backup, which must restore every upload that was acknowledged before the last update.</summary>
internal sealed class BackupLoad(
    PowerCutMachine machine, PowerCutServer server, IReadOnlyList<OriginalsLoad> sources, string directory)
    : IPowerCutLoad
{
    private List<string>? _acknowledged;

    public string Name => "backup";

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        List<string> uploaded = [.. sources.SelectMany(source => source.Uploaded)];
        await machine.RunAsync(["backup", directory, "--data", server.Data], cancellationToken);
        _acknowledged = uploaded;
    }

    public async IAsyncEnumerable<string> FindLossesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (_acknowledged is null) yield break;
        var data = Path.Combine(machine.Folder, "restored");
        if (Directory.Exists(data)) Directory.Delete(data, recursive: true);

        // The command fails if any file differs from its hash.
        await machine.RunAsync(["restore", directory, "--data", data], cancellationToken);
        await using var restored = new PowerCutServer(machine, data);
        await restored.StartAsync(cancellationToken);
        foreach (var hash in _acknowledged.Except(await restored.ListHashesAsync(cancellationToken)))
            yield return $"The backup lacks the upload {hash}.";
    }
}
