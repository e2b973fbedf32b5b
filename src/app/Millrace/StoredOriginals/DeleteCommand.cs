using System.CommandLine;
using System.Net;
using Millrace.Client;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals delete</c> command. It needs no scope other than that for deleting.</summary>
internal static class DeleteCommand
{
    private static readonly Argument<string?> StoredPath =
        new("path") { Description = PathDescription, Arity = ArgumentArity.ZeroOrOne };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "Delete all originals whose path starts with this text. If shoes names a folder and also "
            + "matches shoes-archive/, it needs --yes. End a folder's name with a slash.",
    };

    public static Command Create() => Complete(
        new("delete", "Moves stored originals to the trash, and purges their cached results.")
        {
            StoredPath, Prefix, DeletionGuard.Yes, DryRun, ExactNames,
        },
        call => (call.Parsed.GetValue(StoredPath), call.Parsed.GetValue(Prefix)) switch
        {
            ([.., '/'], null) => throw new UsageException("To delete a folder, specify it with --prefix."),
            ({ } path, null or "") => DeleteOneAsync(call, Check(path)),
            (null, { Length: > 0 } prefix) => DeletePrefixAsync(call, prefix),
            _ => throw new UsageException("Specify either a path or a --prefix that is not empty."),
        });

    private static async Task<int> DeleteOneAsync(OriginalsConnection call, string given)
    {
        if (call.IsDryRun)
        {
            if (await call.Names.FindAsync(given) is { } found) call.PrintIfDryRun("delete", found.Path);
            return ExitCode.Done;
        }
        var path = await call.Names.ResolveAsync(given) ?? given;
        await call.Names.RejectFallbackAsync(path);
        var undo = await DeletionUndo.StartAsync(call, path);
        await call.Originals.DeleteAsync(path, call.Cancel);
        Console.Out.WriteLine($"Deleted {path}.");
        await undo.WarnIfLostAsync(path);
        return ExitCode.Done;
    }

    private static async Task<int> DeletePrefixAsync(OriginalsConnection call, string given)
    {
        var prefix = await FindSpellingAsync(call, given);
        var paths = call.Names.ListExactAsync(prefix, call.Cancel).Select(each => each.Path);
        await PrefixGuard.CheckAsync(call, prefix, paths);
        if (call.IsDryRun)
        {
            await foreach (var path in paths) call.PrintIfDryRun("delete", path);
            return ExitCode.Done;
        }
        return await DeleteAllAsync(call, prefix);
    }

    private static async Task<int> DeleteAllAsync(OriginalsConnection call, string prefix)
    {
        var undo = await DeletionUndo.StartAsync(call, prefix);
        long? deleted = null;
        try
        {
            deleted = await call.Originals.DeletePrefixAsync(prefix, call.Cancel);
            Console.Out.WriteLine($"Deleted {deleted} originals.");
            return ExitCode.Done;
        }
        catch (MillraceException exception) when ((int)exception.StatusCode is 401 or 403)
        {
            // The key may not delete, so there is nothing to undo.
            deleted = 0;
            throw;
        }
        finally
        {
            await undo.PrintAsync(
                deleted ?? 0, isComplete: deleted is not null,
                path => path.StartsWith(prefix, StringComparison.Ordinal));
        }
    }

    // Another form is used only if the given one matches nothing, so that one of two twin folders can be deleted.
    private static async Task<string> FindSpellingAsync(OriginalsConnection call, string given)
    {
        if (call.Names.GetForms(given).Count() == 1) return given;
        try
        {
            // A part of a name is not decomposed, because it would then also match letters with further accents.
            var name = given[(given.LastIndexOf('/') + 1)..];
            var folders = await call.Names.GetSpellingsAsync(given[..^name.Length]);
            return await folders.SelectMany(folder => new[] { folder + name, folder + call.Names.Normalize(name) })
                .ToAsyncEnumerable()
                .Where((prefix, cancel) => call.Names.ListExactAsync(prefix, cancel).AnyAsync(cancel))
                .FirstOrDefaultAsync(call.Cancel) ?? given;
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return given;
        }
    }
}
