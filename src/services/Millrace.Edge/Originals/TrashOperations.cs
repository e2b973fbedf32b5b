using Millrace.Core.Api;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Originals;

/// <summary>The operations on the trash of originals.</summary>
internal static class TrashOperations
{
    private static IEnumerable<ProblemKind> Problems => OriginalOperations.ListOriginals.Problems;

    public static Operation ListTrash => new(
        "listTrash", "List deleted and replaced originals, newest first",
        new Response(
            200, $"A page of the trash. A request examines at most {OriginalQuery.ExaminedMax} entries, so a page can "
            + "be empty although more pages follow.", typeof(TrashPageDto)))
    {
        Parameters =
        [
            Query("prefix", TrashSelection.PrefixText), Query("since", TrashSelection.SinceText, Time()),
            Query("until", TrashSelection.UntilText, Time()), .. TrashEndpoint.Pages.Describe("entries"),
        ],
        Problems = Problems,
    };

    public static Operation Restore => new(
        "restoreOriginal", "Restore an entry of the trash", [.. OriginalOperations.Put.Responses])
    {
        Problems =
        [
            .. Problems, ProblemKinds.LaneNotAllowed, OriginalProblems.BadPath, OriginalProblems.NotInTrash,
            OriginalProblems.PreconditionFailed, OriginalProblems.StorageLimitExceeded,
            OriginalProblems.ReplacingTooFast, OriginalProblems.Corrupt, ProblemKinds.StoreFull,
            OriginalProblems.WouldExpire,
        ],
    };

    public static Operation RestorePrefix => new(
        "restoreOriginals", "Restore each path to its version at the time 'since', or else to its last version",
        new Response(200, "The result of one step.", typeof(TrashRestorationDto)))
    {
        Problems =
        [
            .. Problems, ProblemKinds.LaneNotAllowed, OriginalProblems.ReplacingTooFast, OriginalProblems.WouldExpire,
        ],
    };

    public static Operation Empty => new(
        "emptyTrash", "Delete the selected entries of the trash permanently",
        new Response(200, "The result of one step.", typeof(TrashDeletionDto)))
    {
        Problems = Problems,
    };

    public static Operation Configure => new(
        "configureTrash", "Set the period for which the trash keeps its entries",
        new Response(200, "The new period.", typeof(TrashSettingsDto)))
    {
        Problems = Problems,
    };
}
