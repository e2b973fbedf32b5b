using Microsoft.Data.Sqlite;
using Millrace.Backups;
using Millrace.Sqlite;

namespace Millrace.Doctor;

/// <summary>Verifies the databases of a data directory. The object store verifies its own.</summary>
internal static class DatabaseDiagnostics
{
    public static IEnumerable<Finding> Scan(DoctorArguments arguments)
    {
        if (arguments is not { Scans: true, Data: { } data }) return [];
        var names = DataSnapshot.ListDatabases(data).Except([DataSnapshot.Objects]);
        return names.Select(name => Check(Path.Combine(data, name)));
    }

    private static Finding Check(string path)
    {
        const string part = "database";
        try
        {
            using var database = BackupDatabases.OpenLive(path);
            var damage = database.FindDamage() ?? (BackupDatabases.HasTables(database) ? null : "it is empty");
            return damage is null
                ? Finding.Ok(part, $"'{path}' is intact")
                : Finding.Error(part, $"'{path}' is damaged ({damage}). Restore a backup.");
        }
        catch (SqliteException exception)
        {
            return Finding.Error(part, $"'{path}' cannot be read. {exception.Message}");
        }
    }
}
