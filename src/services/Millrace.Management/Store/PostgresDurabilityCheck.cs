namespace Millrace.Management.Store;

/// <summary>Checks PostgreSQL for settings that could cause committed data to be lost.</summary>
public static class PostgresDurabilityCheck
{
    private const string SettingsQuery = """
        SELECT name, setting FROM pg_settings WHERE name IN ('synchronous_commit', 'fsync', 'full_page_writes')
        """;

    /// <summary>Connects to the server and checks its durability settings.</summary>
    /// <param name="connectionString">See <see cref="StoreOptions.Postgres"/>.</param>
    /// <param name="passwordFile">See <see cref="StoreOptions.PasswordFile"/>.</param>
    /// <returns>
    /// The server version, and for each unsafe setting a warning with the SQL statement that fixes it.
    /// </returns>
    /// <exception cref="ManagementStoreException">The query failed.</exception>
    public static async Task<(string Server, IReadOnlyList<string> Advice)> RunAsync(
        string connectionString, string? passwordFile, CancellationToken cancellationToken)
    {
        try
        {
            var options = new StoreOptions { Postgres = connectionString, PasswordFile = passwordFile ?? "" };
            await using var source = DatabaseConnector.CreateDataSource(options);
            await using var connection = await source.OpenConnectionAsync(cancellationToken);
            await using var command = connection.CreateCommand();
            command.CommandText = SettingsQuery;
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            var advice = new List<string>();
            while (await reader.ReadAsync(cancellationToken))
            {
                if (reader.GetString(1) == "off") advice.Add(FormatWarning(reader.GetString(0), connection.Database));
            }
            return ($"PostgreSQL {connection.ServerVersion}", advice);
        }
        catch (Exception exception) when (DatabaseConnector.IsDatabaseError(exception)
            || exception is ArgumentException)
        {
            throw ManagementStoreException.From(exception);
        }
    }

    // synchronous_commit can be set per database. The other settings are server-wide.
    private static string FormatWarning(string setting, string database) =>
        $"{setting} is off, so committed data can be lost in a power failure. Run: " + (setting == "synchronous_commit"
            ? $"ALTER DATABASE \"{database}\" SET synchronous_commit = on"
            : $"ALTER SYSTEM SET {setting} = on; SELECT pg_reload_conf()");
}
