using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists, creates and deletes a tenant's URL signing pairs.</summary>
public sealed partial class SigningPairsView
{
    private Remote<IReadOnlyList<PairForm>> _pairs = null!;

    private string PairsPath => $"{TenantPath}/signing-pairs";

    private Task<IReadOnlyList<PairForm>> LoadAsync(CancellationToken token) =>
        Session.Management.ListAsync<PairForm>(PairsPath, token);

    private async Task CreateAsync()
    {
        if (!IsBusy) await RunAsync(IssueAsync);
    }

    private async Task IssueAsync()
    {
        var pair = await Session.Management.PostAsync<NewPairForm>(PairsPath, null, Closing);
        await ShowSecretAsync("Your new signing pair", ("Signing key", pair.Key), ("Salt", pair.Salt));
        await _pairs.ReloadAsync();
    }

    private async Task DeleteAsync(string id)
    {
        var text = $"Every URL that is signed with {id} will stop working. This cannot be undone.";
        if (!await ConfirmAsync("Remove this signing pair?", text, "Remove")) return;
        var path = $"{PairsPath}/{Uri.EscapeDataString(id)}";
        if (await RunAsync(() => Session.Management.DeleteAsync(path, Closing), "The signing pair was removed."))
            await _pairs.ReloadAsync();
    }
}
