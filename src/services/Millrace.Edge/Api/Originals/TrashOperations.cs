using Microsoft.OpenApi;
using Millrace.Core.Api;
using Millrace.Edge.Api.Operations;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Originals;

/// <summary>The operations on the trash of originals.</summary>
internal static class TrashOperations
{
    private const string Prefix = "The text with which the paths must start.";
    private const string Since = "The earliest time of deletion or replacement, such as 2026-03-01T14:00:00Z.";
    private const string Until = "The latest time of deletion or replacement.";
    private const string Cursor = "The value of 'next' from the previous response.";

    private static IEnumerable<ProblemKind> Problems => OriginalOperations.ListOriginals.Problems;

    public static Operation ListTrash => new(
        "listTrash", "List deleted and replaced originals, newest first",
        new Response(
            200, $"A page of the trash. A request examines at most {OriginalQuery.ExaminedMax} entries, so a page can "
            + "be empty although more pages follow.", typeof(TrashPageDto)))
    {
        Parameters =
        [
            Query("prefix", Prefix), Query("since", Since, Time()), Query("until", Until, Time()),
            OriginalOperations.DescribeLimit(), Query("cursor", Cursor),
        ],
        Problems = Problems,
    };

    public static Operation Restore => new(
        "restoreOriginal", "Restore an entry of the trash", [.. OriginalOperations.Put.Responses])
    {
        Body = document => JsonRequest(document.AddSchema("RestoreOriginalRequest", Object(
            ("id", Text("The ID of the entry.")),
            ("path", Text("The path to restore to. Another path than the entry's needs the read scope too.")),
            ("overwrite", Flag("Whether another file at that path may be replaced. Default: false.")))
            .WithRequired("id"))),
        Problems =
        [
            .. Problems, ProblemKinds.LaneNotAllowed, OriginalProblems.BadPath, OriginalProblems.NotInTrash,
            OriginalProblems.PreconditionFailed, OriginalProblems.StorageLimitExceeded,
            OriginalProblems.ReplacingTooFast, OriginalProblems.Corrupt,
        ],
    };

    public static Operation RestorePrefix => new(
        "restoreOriginals", "Restore each path to its version at the time 'since', or else to its last version",
        new Response(200, "The result of one step.", typeof(TrashRestorationDto)))
    {
        Body = document => JsonRequest(document.AddSchema("RestoreOriginalsRequest", DescribeSelection(
            ("overwrite", Flag("Whether other files at the paths may be replaced. Requires since. Default: false."))))),
        Problems = [.. Problems, ProblemKinds.LaneNotAllowed, OriginalProblems.ReplacingTooFast],
    };

    public static Operation Empty => new(
        "emptyTrash", "Delete the selected entries of the trash permanently",
        new Response(200, "The result of one step.", typeof(TrashDeletionDto)))
    {
        Body = document => JsonRequest(document.AddSchema("EmptyTrashRequest", DescribeSelection(
            ("id", Text("The ID of the only entry to delete.")),
            ("all", Flag("Must be true to empty the whole trash, if there is no id, prefix, since or until."))))),
        Problems = Problems,
    };

    public static Operation Configure => new(
        "configureTrash", "Set the period for which the trash keeps its entries",
        new Response(200, "The new period.", typeof(TrashSettingsDto)))
    {
        Body = document => JsonRequest(document.AddSchema("ConfigureTrashRequest", Object(
            ("keepSeconds", Integer("The period, which also applies to existing entries. 0 turns the trash off. "
                + $"Range: 0 to {TrashEndpoint.KeepSecondsMax}."))).WithRequired("keepSeconds"))),
        Problems = Problems,
    };

    private static OpenApiSchema DescribeSelection(params (string, IOpenApiSchema)[] others) => Object(
    [
        ("prefix", Text(Prefix)), ("since", Time(Since)), ("until", Time(Until)), ("cursor", Text(Cursor)), .. others,
    ]);
}
