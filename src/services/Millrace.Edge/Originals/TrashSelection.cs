using System.ComponentModel;
using System.Text.Json.Serialization;
using Millrace.Edge.Api.Requests;
using Millrace.Originals;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Originals;

/// <summary>The filters with which a request selects entries of the trash.</summary>
internal record TrashSelection : ActionRequest
{
    public const string PrefixText = "The text with which the paths must start.";
    public const string SinceText = "The earliest time of deletion or replacement, such as 2026-03-01T14:00:00Z.";
    public const string UntilText = "The latest time of deletion or replacement.";

    [Description(PrefixText)] public string Prefix { get; init; } = "";

    [Description(SinceText), Schema(Format = "date-time")] public string? Since { get; init; }

    [Description(UntilText), Schema(Format = "date-time")] public string? Until { get; init; }

    [Description("The value of 'next' from the previous response.")] public string? Cursor { get; init; }

    /// <summary>Reads the filters of a listing.</summary>
    public static Result<TrashQuery, Problem> Read(ApiRequest call)
    {
        var selection = new TrashSelection
        {
            Prefix = call.GetQueryValue("prefix") ?? "",
            Since = call.GetNonEmptyQueryValue("since"),
            Until = call.GetNonEmptyQueryValue("until"),
        };
        return selection.Check() is { } problem ? problem : selection.ToQuery();
    }

    public TrashQuery ToQuery()
    {
        var period = TimeRange.Parse(Since, Until).Value!;
        return new(Prefix, period.Since, period.Until, Cursor);
    }

    protected override Problem? Check()
    {
        if (TimeRange.Parse(Since, Until).Error is { } problem) return problem;
        return Cursor is null || TrashedOriginal.IsId(Cursor)
            ? null
            : OriginalRequest.BadParameter("cursor", "the value of 'next' from a previous response");
    }
}

internal sealed record RestoreOriginalsRequest : TrashSelection
{
    [Description("Whether other files at the paths may be replaced. Requires since. Default: false.")]
    [JsonPropertyOrder(1)]
    public bool Overwrite { get; init; }

    // Without a start, a repeated request would restore the originals that the first one has replaced.
    protected override Problem? Check() => Overwrite && Since is null
        ? OriginalRequest.BadParameter("since", "the time to return to if overwrite is true")
        : base.Check();
}

internal sealed record EmptyTrashRequest : TrashSelection
{
    [Description("The ID of the only entry to delete."), JsonPropertyOrder(1)] public string? Id { get; init; }

    [Description("Must be true to empty the whole trash, if there is no id, prefix, since or until.")]
    [JsonPropertyOrder(2)]
    public bool All { get; init; }

    protected override Problem? Check()
    {
        if (base.Check() is { } problem) return problem;
        if (Id is not null) return RestoreOriginalRequest.CheckId(Id);
        return this is { All: false, Prefix: "", Since: null, Until: null }
            ? OriginalRequest.BadParameter("all", "true if there is no id, prefix, since or until")
            : null;
    }
}
