using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Millrace.Client;

namespace Millrace.Drills.PowerCut;

/// <summary>Uploads, replaces, moves and deletes the originals of one folder, one at a time.</summary>
/// <param name="folder">The folder, with a final slash.</param>
internal sealed class OriginalsLoad(PowerCutServer server, string folder, Random random) : IPowerCutLoad
{
    private const int CountMin = 6;
    private const int CountMax = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private ImmutableDictionary<string, string> _inDoubt = DrillImages.None;
    private int _names;

    public string Name => "originals";

    public string Folder => folder;

    /// <summary>The acknowledged originals, with paths relative to the folder.</summary>
    public ImmutableDictionary<string, string> Live { get; private set; } = DrillImages.None;

    /// <summary>The hashes of all acknowledged uploads. Each must be live or in the trash.</summary>
    public ImmutableHashSet<string> Uploaded { get; private set; } = [];

    private OriginalsClient Originals => server.Client.Originals;

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Pause, TimeProvider.System, cancellationToken);
        var choice = Live.Count < CountMin ? 0 : random.Next(4);
        await (choice switch
        {
            0 when Live.Count < CountMax => UploadAsync(CreatePath(), cancellationToken),
            1 => UploadAsync(PickPath(), cancellationToken),
            2 => MoveAsync(PickPath(), CreatePath(), cancellationToken),
            _ => DeleteAsync(PickPath(), cancellationToken),
        });
        Live = _inDoubt;
    }

    public async IAsyncEnumerable<string> FindLossesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var found = DrillImages.None;
        await foreach (var original in Originals.ListAsync(folder, cancellationToken))
        {
            var content = await Originals.DownloadAsync(original.Path, cancellationToken);
            found = found.Add(original.Path[folder.Length..], DrillImages.Hash(content));
        }
        foreach (var loss in DrillImages.Compare(found, Live, _inDoubt)) yield return loss;
        foreach (var hash in Uploaded.Except(await server.ListHashesAsync(cancellationToken)))
            yield return $"The upload {hash} is neither live nor in the trash.";
        Live = _inDoubt = found;
    }

    private async Task UploadAsync(string path, CancellationToken cancellationToken)
    {
        var image = DrillImages.Create(random);
        _inDoubt = Live.SetItem(path, DrillImages.Hash(image));
        using var content = new MemoryStream(image);
        await Originals.UploadAsync(folder + path, content, cancellationToken: cancellationToken);
        Uploaded = Uploaded.Add(_inDoubt[path]);
    }

    private async Task MoveAsync(string from, string to, CancellationToken cancellationToken)
    {
        _inDoubt = Live.Remove(from).Add(to, Live[from]);
        await Originals.MoveAsync(folder + from, folder + to, cancellationToken: cancellationToken);
    }

    private Task DeleteAsync(string path, CancellationToken cancellationToken)
    {
        _inDoubt = Live.Remove(path);
        return Originals.DeleteAsync(folder + path, cancellationToken);
    }

    private string CreatePath() => $"{_names / CountMin}/{_names++}.png";

    private string PickPath() => Live.Keys.Order(StringComparer.Ordinal).ElementAt(random.Next(Live.Count));
}
