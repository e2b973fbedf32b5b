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

    private static string Describe(PairForm pair) =>
        pair.CreatedAt is { } time ? $"Created {Format.Time(time)}" : "Creation time not recorded";

    private async Task DeleteAsync(PairForm pair)
    {
        var text = $"Every URL that is signed with {pair.Id} will stop working. This cannot be undone. "
            + $"{Describe(pair)}.";
        if (!await ConfirmAsync("Remove this signing pair?", text, "Remove")) return;
        await ReportAsync(async () =>
        {
            var removed = await DeleteListedAsync<PairForm>("signing-pairs", pair.Id, each => each == pair);
            return $"The signing pair {removed.Id} was removed.";
        });
        await _pairs.ReloadAsync();
    }
}
