using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Routes;

/// <summary>Finds the ID of a tenant that an operator specifies by ID or by name.</summary>
public sealed class TenantNames
{
    // A name has up to 200 characters, and an encoded slash takes three.
    private const int LengthMax = 600;

    private readonly DatabaseConnector _database;

    internal TenantNames(DatabaseConnector database) => _database = database;

    /// <summary>
    /// Returns the ID, or an error. An ID takes precedence over a name, and also finds an erased tenant, whose billing
    /// history remains. A name refers to a deleted tenant only if no other tenant has that name.
    /// </summary>
    public async Task<Result<string, ManagementError>> ResolveAsync(string text, CancellationToken cancellationToken)
    {
        var matches = PlainText.IsValid(text, LengthMax)
            ? await _database.ReadAsync(db => FindAsync(db, text, cancellationToken))
            : [];
        return matches switch
        {
            [] => ManagementError.NotFound("tenant"),
            [var only] => only,
            _ => ResourceNames.Ambiguous("tenants", text, matches),
        };
    }

    private static async Task<List<string>> FindAsync(ManagementDb db, string text, CancellationToken cancellationToken)
    {
        if (await db.Tenants.AnyAsync(row => row.Id == text, cancellationToken)) return [text];
        var decoded = ResourceNames.RestoreSlashes(text);
        var named = await db.Tenants.Where(row => !row.IsRemoved && (row.Name == text || row.Name == decoded))
            .Select(row => new { row.Id, IsDeleted = row.State == TenantState.Deleted })
            .OrderBy(row => row.IsDeleted).Take(ResourceNames.ListedMax + 1).ToListAsync(cancellationToken);
        return [.. named.Where(row => row.IsDeleted == named[0].IsDeleted).Select(row => row.Id)];
    }
}
