using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Operators;

/// <summary>
/// Manages operator tokens. A token is <c>mo_</c> followed by 43 base64url characters (256 bits). The token is returned
/// only once, and only its SHA-256 hash is stored. Deleted tokens appear only in the audit log.
/// </summary>
public sealed class OperatorTokens
{
    /// <summary>The name of the owner token that is created at first startup.</summary>
    public const string Bootstrap = "bootstrap";

    /// <summary>The maximum number of operator tokens.</summary>
    public const int TokensMax = 1_000;

    private const string Prefix = "mo_";
    private const string SystemActor = "millrace";
    private const int RandomBytes = 32;

    private readonly ChangeLog _changes;
    private readonly DatabaseConnector _database;

    internal OperatorTokens(ChangeLog changes, DatabaseConnector database) =>
        (_changes, _database) = (changes, database);

    /// <summary>Creates the initial owner token if no operator token exists.</summary>
    /// <returns>The new token, or null if tokens already exist.</returns>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<string?> CreateBootstrapTokenAsync(CancellationToken cancellationToken)
    {
        var outcome = await _changes.RunAsync<string>(
            SystemActor,
            async change => await change.Db.OperatorTokens.AnyAsync(change.CancellationToken)
                ? ManagementError.Conflict("Operator tokens already exist.")
                : Add(change, Bootstrap, OperatorRole.Owner),
            cancellationToken);
        return outcome.Value;
    }

    /// <summary>Creates a new bootstrap owner token and invalidates the previous one, if any.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<string> ResetAsync(CancellationToken cancellationToken)
    {
        var outcome = await _changes.RunAsync<string>(
            SystemActor,
            async change =>
            {
                await RemoveAsync(change, Bootstrap);
                return Add(change, Bootstrap, OperatorRole.Owner);
            },
            cancellationToken);
        return outcome.Value!;
    }

    /// <summary>Creates an operator token.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    /// <param name="name">A unique name of 1 to 64 characters from <c>a-z 0-9 -</c>.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<string, ManagementError>> CreateAsync(
        string actor, string name, OperatorRole role, CancellationToken cancellationToken) =>
        _changes.RunAsync<string>(actor, change => CreateAsync(change, name, role), cancellationToken);

    /// <summary>Deletes an operator token. Idempotent.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task DeleteAsync(string actor, string name, CancellationToken cancellationToken) =>
        await _changes.RunAsync<bool>(
            actor, async change => await RemoveAsync(change, name), cancellationToken);

    /// <summary>Lists the metadata of all tokens, ordered by name.</summary>
    public async Task<IReadOnlyList<OperatorView>> ListAsync(CancellationToken cancellationToken)
    {
        await using var db = _database.Open();
        var rows = await db.OperatorTokens.AsNoTracking().ToListAsync(cancellationToken);
        return [.. rows.OrderBy(row => row.Name, StringComparer.Ordinal)
            .Select(row => new OperatorView(row.Name, (OperatorRole)row.Role, row.CreatedAt))];
    }

    /// <summary>Checks whether the text has the operator token prefix.</summary>
    internal static bool IsToken(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns the operator that owns a token, or null if the token is unknown.</summary>
    internal async ValueTask<Operator?> FindAsync(string token, CancellationToken cancellationToken)
    {
        var hash = ComputeHash(token);
        await using var db = _database.Open();
        var row = await db.OperatorTokens.AsNoTracking()
            .SingleOrDefaultAsync(each => each.Hash == hash, cancellationToken);
        return row is null ? null : new Operator("token:" + row.Name, (OperatorRole)row.Role);
    }

    private static async Task<Result<string, ManagementError>> CreateAsync(
        Change change, string name, OperatorRole role)
    {
        if (!IdentityNames.IsValid(name))
            return ManagementError.Invalid("name must be 1 to 64 characters from a-z, 0-9 and '-'.");
        if (await change.Db.OperatorTokens.AnyAsync(row => row.Name == name, change.CancellationToken))
            return ManagementError.Conflict($"An operator named '{name}' already exists.");
        return await change.Db.OperatorTokens.CountAsync(change.CancellationToken) >= TokensMax
            ? ManagementError.Limit($"At most {TokensMax} operator tokens are allowed.")
            : Add(change, name, role);
    }

    private static Result<string, ManagementError> Add(Change change, string name, OperatorRole role)
    {
        var token = Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));
        change.Db.OperatorTokens.Add(new OperatorTokenRow
        {
            Hash = ComputeHash(token),
            Name = name,
            Role = (int)role,
            CreatedAt = change.Now,
        });
        change.Audit("operator.create", $"operator/{name}", null, role.Name());
        return token;
    }

    private static async Task<bool> RemoveAsync(Change change, string name)
    {
        var rows = await change.Db.OperatorTokens.Where(row => row.Name == name).ToListAsync(change.CancellationToken);
        change.Db.OperatorTokens.RemoveRange(rows);
        foreach (var row in rows)
            change.Audit("operator.delete", $"operator/{name}", ((OperatorRole)row.Role).Name(), null);
        return rows.Count > 0;
    }

    private static byte[] ComputeHash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));
}

/// <summary>The stored metadata of an operator token.</summary>
public sealed record OperatorView(string Name, OperatorRole Role, DateTimeOffset CreatedAt);
