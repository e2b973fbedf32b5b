using Millrace.Contracts.Usage;

namespace Millrace.Ledger.Tests.Sqlite;

/// <summary>Runs the usage ledger contract against the SQLite implementation.</summary>
public sealed class SqliteContractTests : UsageLedgerContract
{
    private readonly List<SqliteLedgerDirectory> _folders = [];

    public override async ValueTask DisposeAsync()
    {
        foreach (var folder in _folders) await folder.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected override async ValueTask<OpenLedger> CreateAsync()
    {
        var folder = new SqliteLedgerDirectory();
        _folders.Add(folder);
        return await folder.OpenBothAsync();
    }
}
