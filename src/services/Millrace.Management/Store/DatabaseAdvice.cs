using Npgsql;

namespace Millrace.Management.Store;

/// <summary>Asks PostgreSQL for the settings by which it could lose what it has acknowledged.</summary>
public static class DatabaseAdvice
{
    private const string Question = """
        SELECT name, setting FROM pg_settings WHERE name IN ('synchronous_commit', 'fsync', 'full_page_writes')
        """;

    /// <summary>Connects once.</summary>
    /// <param name="connectionString">As <see cref="StoreOptions.Postgres"/>.</param>
    /// <param name="passwordFile">As <see cref="StoreOptions.PasswordFile"/>.</param>
    /// <param name="cancellationToken">Abandons it.</param>
    /// <returns>What the server is, and of each setting that should be another the statement that repairs it.</returns>
    /// <exception cref="ManagementStoreException">It cannot be asked.</exception>
    public static async Task<(string Server, IReadOnlyList<string> Advice)> AskAsync(
        string connectionString, string? passwordFile, CancellationToken cancellationToken)
    {
        try
        {
            var options = new StoreOptions { Postgres = connectionString, PasswordFile = passwordFile ?? "" };
            await using var connection = new NpgsqlConnection(
                DatabaseConnector.ConnectionOf(options) + ";Pooling=false");
            await connection.OpenAsync(cancellationToken);
            await using var command = connection.CreateCommand();
            command.CommandText = Question;
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            var advice = new List<string>();
            while (await reader.ReadAsync(cancellationToken))
            {
                if (reader.GetString(1) == "off") advice.Add(Mend(reader.GetString(0), connection.Database));
            }
            return ($"PostgreSQL {connection.ServerVersion}", advice);
        }
        catch (Exception exception) when (DatabaseConnector.IsTrouble(exception) || exception is ArgumentException)
        {
            throw ManagementStoreException.Of(exception);
        }
    }

    // One is a database's own, the others are the server's.
    private static string Mend(string setting, string database) =>
        $"{setting} is off, so a power cut may take back what was acknowledged: " + (setting == "synchronous_commit"
            ? $"ALTER DATABASE \"{database}\" SET synchronous_commit = on"
            : $"ALTER SYSTEM SET {setting} = on; SELECT pg_reload_conf()");
}
