using System.Security.Cryptography;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>
/// The secrets of a region, stored one per file in a directory that only its owner can read. Each secret is generated
/// once and never overwritten.
/// </summary>
/// <param name="isJoining">Whether the region uses the management service of an existing installation.</param>
internal sealed class RegionSecrets(string folder, bool isJoining)
{
    /// <summary>The user name for RabbitMQ and PostgreSQL.</summary>
    public const string User = "millrace";

    /// <summary>The file name of the secret with which workers authenticate to edges.</summary>
    public const string RegionName = "region.secret";

    /// <summary>The file name of the secret that management shares with edges and webhook senders.</summary>
    public const string FeedSecretName = "feed.secret";

    /// <summary>The file name of the feed credential that management issues for a region record.</summary>
    public const string FeedCredentialName = "feed.credential";

    private const int Bytes = 32;
    private const string KeyIdVariable = "AWS_ACCESS_KEY_ID";
    private const string KeyVariable = "AWS_SECRET_ACCESS_KEY";

    /// <summary>The secret shared by edges and workers. Has two lines during rotation.</summary>
    public string Region { get; } = GetOrCreateMultiline(folder, RegionName);

    /// <summary>
    /// The name of the file with which edges and webhook senders read the feed. A directory written by release 0.2 has
    /// no feed secret, and its management service accepts the region secret instead.
    /// </summary>
    public string FeedName => isJoining || File.Exists(Path.Combine(folder, FeedCredentialName))
        ? FeedCredentialName
        : File.Exists(Path.Combine(folder, FeedSecretName)) ? FeedSecretName : RegionName;

    /// <summary>The content of that file, or null if management has not issued the credential yet.</summary>
    public string? Feed =>
        File.Exists(Path.Combine(folder, FeedName)) ? File.ReadAllText(Path.Combine(folder, FeedName)).Trim() : null;

    /// <summary>The RabbitMQ password of <see cref="User"/>.</summary>
    public string Rabbit { get; } = GetOrCreate(folder, "rabbit.password");

    /// <summary>The PostgreSQL password of <see cref="User"/>.</summary>
    public string Postgres => GetOrCreate(folder, "postgres.password");

    /// <summary>
    /// The credentials for the object store and the ledger, as lines of an environment file. Null if none were given,
    /// in which case the machines authenticate with their instance role.
    /// </summary>
    public string? Store { get; } = GetOrSaveStoreKeys(Path.Combine(folder, "store.keys"));

    /// <summary>
    /// Generates the secrets of a new installation. If these files are missing later, they are not generated again,
    /// because the running management service would not match them.
    /// </summary>
    public void CreateInitialSecrets()
    {
        if (isJoining) return;
        GetOrCreate(folder, "seal");
        GetOrCreate(folder, FeedSecretName);
    }

    /// <summary>Generates the remaining secrets, which only the setup commands use.</summary>
    public void CreateSetupSecrets()
    {
        GetOrCreate(folder, "erlang.cookie");
        if (isJoining) return;
        WriteIfMissing(Path.Combine(folder, "postgres.sql"), $"""
            CREATE ROLE {User} LOGIN PASSWORD '{Postgres}';
            CREATE DATABASE {User} OWNER {User};
            ALTER SYSTEM SET listen_addresses = '*';
            """);
    }

    private static string GetOrCreate(string folder, string name)
    {
        var path = Path.Combine(folder, name);
        WriteIfMissing(path, RandomNumberGenerator.GetHexString(2 * Bytes, lowercase: true));
        return AtomicFile.Read(path)
            ?? throw new InvalidDataException($"The file '{path}' is empty. Delete it to generate a new secret.");
    }

    private static string GetOrCreateMultiline(string folder, string name)
    {
        GetOrCreate(folder, name);
        return File.ReadAllText(Path.Combine(folder, name)).Trim();
    }

    private static void WriteIfMissing(string path, string text)
    {
        if (!File.Exists(path)) AtomicFile.Write(path, text, AtomicFile.OwnerOnly);
    }

    private static string? GetOrSaveStoreKeys(string path)
    {
        var (id, key) = (ReadVariable(KeyIdVariable), ReadVariable(KeyVariable));
        if ((id is null) != (key is null))
            throw new UsageException($"Set both {KeyIdVariable} and {KeyVariable}, or neither.");
        if (id is not null) WriteIfMissing(path, $"{KeyIdVariable}={id}\n{KeyVariable}={key}");
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }

    // Accept only characters that need no quoting in a systemd environment file.
    private static string? ReadVariable(string name)
    {
        var value = Environment.GetEnvironmentVariable(name);
        if (string.IsNullOrEmpty(value)) return null;
        return value.All(letter => char.IsAsciiLetterOrDigit(letter) || "+/=:._-".Contains(letter))
            ? value
            : throw new UsageException($"{name} can contain only ASCII letters, digits and any of +/=:._-");
    }
}
