using Millrace.Contracts.Usage;
using Millrace.Ledger.Dynamo;

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>Runs the usage ledger contract against the DynamoDB implementation, using dynalite.</summary>
[Trait("Suite", "engines")]
public sealed class DynamoContractTests(SharedDynalite dynalite) : UsageLedgerContract
{
    private readonly List<DynamoLedger> _open = [];

    public override ValueTask DisposeAsync()
    {
        _open.ForEach(ledger => ledger.Dispose());
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected override async ValueTask<OpenLedger> CreateAsync()
    {
        var ledger = SharedDynalite.Open(await dynalite.OptionsAsync());
        _open.Add(ledger);

        // Create the table now, because reads do not create it.
        Assert.Null(await ledger.CheckAsync(CancellationToken.None));
        return new OpenLedger(ledger, ledger);
    }
}
