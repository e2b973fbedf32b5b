using System.CommandLine;
using System.CommandLine.Parsing;
using Millrace.Connections;
using Millrace.Roles;

namespace Millrace.StoredOriginals;

/// <summary>Stops a deletion that is larger than the user expects. Scripts are never asked a question.</summary>
internal static class DeletionGuard
{
    public static Option<bool> Yes => Confirmation.Yes;

    public static Option<int> MaxDelete { get; } = CreateMaxDelete();

    /// <summary>Applies <c>--max-delete</c>, and asks before more than half of the items are deleted.</summary>
    /// <param name="items">The kind and location of the items, such as <c>originals in '/shoes/'</c>.</param>
    /// <exception cref="RequestRejectedException">The deletion must not take place.</exception>
    public static async Task CheckAsync(OriginalsConnection call, int count, int total, string items)
    {
        var text = $"--delete would delete {count} of the {total} {items}.";
        if (call.Parsed.GetResult(MaxDelete) is not null && count > call.Parsed.GetValue(MaxDelete))
            throw new RequestRejectedException($"{text} Nothing was changed. To allow it, use --max-delete {count}.");
        if (count > total / 2) await ConfirmAsync(call, text);
    }

    public static bool CanAsk(OriginalsConnection call)
    {
        if (call.IsDryRun || call.Parsed.GetValue(Yes)) return false;
        if (!Confirmation.HasTerminal) return false;

        // Redirected output indicates a script. The trash commands ask anyway, because they delete the last copy.
        var isTrash = call.Parsed.CommandResult.Parent is CommandResult { Command.Name: "trash" };
        return isTrash || !Console.IsOutputRedirected;
    }

    /// <summary>On a terminal, states a consequence and asks whether to continue.</summary>
    /// <exception cref="RequestRejectedException">The user did not agree.</exception>
    public static async Task ConfirmAsync(OriginalsConnection call, string consequence)
    {
        if (CanAsk(call)) await Confirmation.AskAsync(consequence, call.Cancel);
    }

    private static Option<int> CreateMaxDelete()
    {
        var option = RoleOptions.Integer(
            "--max-delete",
            "Change nothing if --delete would delete more than this number of images. Default: no limit.",
            otherwise: 0, least: 0, most: int.MaxValue);
        option.DefaultValueFactory = null;
        return option;
    }
}
