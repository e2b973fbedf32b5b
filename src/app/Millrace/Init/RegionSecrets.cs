using System.Security.Cryptography;
using Millrace.Hosting.Roles;
using Millrace.Hosting.Secrets;

namespace Millrace.Init;

/// <summary>
/// The secrets of a region, a file each in one folder that only its owner reads. Each is made once, and stays the same.
/// </summary>
/// <param name="folder">Made if need be.</param>
internal sealed class RegionSecrets(string folder)
{
    /// <summary>RabbitMQ's and PostgreSQL's user.</summary>
    public const string User = "millrace";

    private const int Bytes = 32;
    private const string KeyIdVariable = "AWS_ACCESS_KEY_ID";
    private const string KeyVariable = "AWS_SECRET_ACCESS_KEY";

    /// <summary>What edges, workers, senders and management share: two lines while it is replaced.</summary>
    public string Region { get; } = Whole(folder, "region.secret");

    /// <summary>RabbitMQ's password of <see cref="User"/>.</summary>
    public string Rabbit { get; } = Make(folder, "rabbit.password");

    /// <summary>PostgreSQL's.</summary>
    public string Postgres { get; } = Make(folder, "postgres.password");

    /// <summary>
    /// Credentials of object store and ledger as lines of an environment file; null: none were given, and machines are
    /// known by their role.
    /// </summary>
    public string? Store { get; } = KeepStore(Path.Combine(folder, "store.keys"));

    /// <summary>Makes those that only commands read.</summary>
    public void Complete()
    {
        Make(folder, "erlang.cookie");
        Make(folder, "seal");
        WriteNew(Path.Combine(folder, "postgres.sql"), $"""
            CREATE ROLE {User} LOGIN PASSWORD '{Postgres}';
            CREATE DATABASE {User} OWNER {User};
            ALTER SYSTEM SET listen_addresses = '*';
            """);
    }

    private static string Make(string folder, string name)
    {
        var path = Path.Combine(folder, name);
        WriteNew(path, RandomNumberGenerator.GetHexString(2 * Bytes, lowercase: true));
        return WholeFile.Read(path)
            ?? throw new InvalidDataException($"'{path}' is empty; delete it, and it is made anew.");
    }

    private static string Whole(string folder, string name)
    {
        Make(folder, name);
        return File.ReadAllText(Path.Combine(folder, name)).Trim();
    }

    private static void WriteNew(string path, string text)
    {
        if (!File.Exists(path)) WholeFile.Write(path, text, WholeFile.OwnerOnly);
    }

    private static string? KeepStore(string path)
    {
        var (id, key) = (Variable(KeyIdVariable), Variable(KeyVariable));
        if ((id is null) != (key is null))
            throw new SettingsException([$"Of {KeyIdVariable} and {KeyVariable} one is set; set both, or none."]);
        if (id is not null) WriteNew(path, $"{KeyIdVariable}={id}\n{KeyVariable}={key}");
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }

    // What systemd reads without quotes means itself.
    private static string? Variable(string name)
    {
        var value = Environment.GetEnvironmentVariable(name);
        if (string.IsNullOrEmpty(value)) return null;
        return value.All(letter => char.IsAsciiLetterOrDigit(letter) || "+/=:._-".Contains(letter))
            ? value
            : throw new SettingsException([$"{name} has letters that no file of settings can hold."]);
    }
}
