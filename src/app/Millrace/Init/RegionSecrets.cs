using System.Security.Cryptography;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>
/// The secrets of a region, stored one per file in a directory that only its owner can read. Each secret is generated
/// once and never overwritten.
/// </summary>
internal sealed class RegionSecrets(string folder, RegionDescription region)
{
    public const string DirectoryName = "secrets";

    /// <summary>The user name for RabbitMQ and PostgreSQL.</summary>
    public const string User = "millrace";

    /// <summary>The file name of the secret with which workers authenticate to edges.</summary>
    public const string RegionName = "region.secret";

    /// <summary>The file name of the secret that management shares with edges and webhook senders.</summary>
    public const string FeedSecretName = "feed.secret";

    /// <summary>The file name of the feed credential that management issues for a region record.</summary>
    public const string FeedCredentialName = "feed.credential";

    public const string RabbitUserName = "rabbit.user";
    public const string RabbitName = "rabbit.password";
    public const string PostgresName = "postgres.password";
    public const string SealName = "seal";

    /// <summary>The file name of the authority of a database whose certificate the region did not issue.</summary>
    public const string DatabaseAuthorityName = "database-authority.pem";

    /// <summary>The file name of the authority of the management service that the region has joined.</summary>
    public const string JoinAuthorityName = "management-authority.pem";

    /// <summary>The file name of an authority that stays trusted while it is being replaced.</summary>
    public const string PreviousAuthorityName = "previous-authority.pem";

    private const int Bytes = 32;
    private const string CookieName = "erlang.cookie";
    private const string StoreKeysName = "store.keys";
    private const string KeyIdVariable = "AWS_ACCESS_KEY_ID";
    private const string KeyVariable = "AWS_SECRET_ACCESS_KEY";

    /// <summary>The name of the file with which edges and webhook senders read the feed.</summary>
    public string FeedName => region.IsJoining || Has(FeedCredentialName) ? FeedCredentialName : FeedSecretName;

    /// <summary>The name of the file of management's authority, or null if it has none or a public one.</summary>
    public string? ManagementAuthority
    {
        get
        {
            if (region.IsJoining) return Has(JoinAuthorityName) ? JoinAuthorityName : null;
            return region.UsesTls ? HostSettings.AuthorityName : null;
        }
    }

    public string GetPath(string name) => Path.Combine(folder, name);

    public bool Has(string name) => File.Exists(GetPath(name));

    /// <summary>Returns the whole text of a file. A secret has two lines during its rotation.</summary>
    /// <exception cref="InvalidDataException">The file is missing or empty.</exception>
    public string Read(string name) => Has(name) && File.ReadAllText(GetPath(name)).Trim() is { Length: > 0 } text
        ? text
        : throw new InvalidDataException(
            $"The file '{GetPath(name)}' is missing or empty. Copy it from a host or from a backup.");

    /// <summary>Returns the text of a file as hosts get it.</summary>
    public string Export(string name) => name == HostSettings.AuthorityName && Has(PreviousAuthorityName)
        ? $"{Read(name)}\n{Read(PreviousAuthorityName)}"
        : Read(name);

    /// <summary>Returns warnings about files that the generated ones do not depend on.</summary>
    public IEnumerable<string> GetWarnings()
    {
        string[] needed = region.IsJoining ? [CookieName] : [CookieName, SealName];
        foreach (var name in needed.Where(name => AtomicFile.Read(GetPath(name)) is null))
            yield return $"{DirectoryName}/{name} is missing or empty; copy it from a host before you set up another";
        if (Has(PreviousAuthorityName))
            yield return $"{DirectoryName}/{PreviousAuthorityName} is still trusted; see docs/operate/security.md";
    }

    public void Write(string name, string text) => AtomicFile.Write(GetPath(name), text, AtomicFile.OwnerOnly);

    /// <summary>
    /// Returns the credentials for the object store and the ledger. Without any, the machines authenticate with their
    /// instance role.
    /// </summary>
    public IEnumerable<RoleSetting> ReadStoreKeys() =>
        Has(StoreKeysName) ? RoleFiles.ReadEnvironment(GetPath(StoreKeysName)) : [];

    /// <summary>
    /// Generates the secrets of a new region, and saves the AWS credentials of the environment. If a secret is missing
    /// later, it is not generated again, because the running hosts would not match it.
    /// </summary>
    public void Create()
    {
        SaveStoreKeys();
        string[] names = [RegionName, RabbitName, CookieName];
        if (!region.IsJoining) names = [.. names, FeedSecretName, PostgresName, SealName];
        foreach (var name in names)
            WriteIfMissing(name, RandomNumberGenerator.GetHexString(2 * Bytes, lowercase: true));
        if (region.IsJoining) return;
        WriteIfMissing("postgres.sql", $"""
            CREATE ROLE {User} LOGIN PASSWORD '{Read(PostgresName)}';
            CREATE DATABASE {User} OWNER {User};
            ALTER SYSTEM SET listen_addresses = '*';
            """);
    }

    private void SaveStoreKeys()
    {
        var (id, key) = (ReadVariable(KeyIdVariable), ReadVariable(KeyVariable));
        if ((id is null) != (key is null))
            throw new UsageException($"Set both {KeyIdVariable} and {KeyVariable}, or neither.");
        if (id is not null) WriteIfMissing(StoreKeysName, $"{KeyIdVariable}={id}\n{KeyVariable}={key}");
    }

    private void WriteIfMissing(string name, string text)
    {
        if (!Has(name)) Write(name, text);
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
