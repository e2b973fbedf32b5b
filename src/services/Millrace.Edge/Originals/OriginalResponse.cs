using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Creates the API representation of originals, and the errors for rejected writes.</summary>
internal static class OriginalResponse
{
    public static Problem PathInUse { get; } = Problem.Create(
        OriginalProblems.PreconditionFailed,
        "Another file exists at this path and was not changed. Choose another path, or set overwrite to true.");

    /// <summary>The error for the holder of an upload URL, who can choose neither the path nor the options.</summary>
    public static Problem MayNotOverwrite { get; } = new(
        OriginalProblems.PreconditionFailed,
        "A file already exists at this path, and this upload is not allowed to replace it.");

    public static Problem PathErased { get; } =
        new(OriginalProblems.UploadUrlInvalid, "The path has been erased since the URL was issued. Request a new URL.");

    public static Problem StoreFull { get; } =
        new(ProblemKinds.StoreFull, "The server has no space for the file. Ask the operator to free up disk space.")
        {
            RetryAfter = TimeSpan.FromSeconds(5),
        };

    /// <summary>Returns 201 if a write created the original, 200 if it replaced one, or its error.</summary>
    public static ApiResponse From(Result<WriteResult, Problem> write)
    {
        if (!write.IsSuccess) return write.Error;
        var original = write.Value.After!;
        if (write.Value.Before is not null) return From(original);
        return From(original, StatusCodes.Status201Created) with { Location = OriginalRequest.GetUrl(original.Path) };
    }

    public static ApiResponse From(StoredOriginal original, int status = StatusCodes.Status200OK) =>
        ApiResponse.Json(ToDto(original), status) with { ETag = original.ETag };

    public static OriginalDto ToDto(StoredOriginal original) => new(
        original.Path, original.Source, original.Bytes, original.Sha256, original.ETag, original.Format,
        original.ContentType, original.Width, original.Height, original.ModifiedAt)
    {
        FocalPoint = original.FocalPoint is { } point ? FocalPointDto.From(point) : null,
    };

    public static TrashEntryDto ToDto(TrashedOriginal entry, TimeSpan keep) => new(
        entry.Id, entry.IsReplaced ? "replaced" : "deleted", entry.DeletedAt, entry.DeletedAt + keep,
        ToDto(entry.Original));

    /// <summary>Returns the error for a write, or null if the write took effect.</summary>
    public static Problem? ToProblem(WriteResult result, WriteConditions conditions) => result.Status switch
    {
        WriteStatus.Written or WriteStatus.Repeated => null,
        WriteStatus.TooMuchGarbage =>
            Problem.Create(OriginalProblems.ReplacingTooFast) with { RetryAfter = conditions.Garbage!.Grace },
        WriteStatus.Damaged => Problem.Create(OriginalProblems.Corrupt),
        WriteStatus.MayNotReplace => Problem.Create(OriginalProblems.Undecodable),
        WriteStatus.ClaimTaken => Problem.Create(OriginalProblems.UploadUrlUsed),
        WriteStatus.Erased => PathErased,
        WriteStatus.NotFound => Problem.Create(OriginalProblems.NotFound),
        WriteStatus.PreconditionFailed => PreconditionFailed(result.Before),
        WriteStatus.TrashLimitExceeded => Problem.Create(OriginalProblems.TrashLimitExceeded) with
        {
            Allowed = string.Create(CultureInfo.InvariantCulture, $"{conditions.TrashBytesMax} bytes in the trash"),
        },
        _ => Problem.Create(OriginalProblems.StorageLimitExceeded) with
        {
            Allowed = string.Create(CultureInfo.InvariantCulture, $"{conditions.StoredBytesMax} stored bytes"),
        },
    };

    /// <summary>Returns whether a smaller trash might let the rejected write succeed.</summary>
    public static bool IsLackOfSpace(Problem problem) => problem.Kind == OriginalProblems.StorageLimitExceeded
        || problem.Kind == OriginalProblems.TrashLimitExceeded || problem.Kind == ProblemKinds.StoreFull;

    /// <summary>Adds the size of the trash to an error, and the ways to reduce it.</summary>
    public static Problem DescribeTrash(Problem problem, TrashSize trash)
    {
        var size = string.Create(CultureInfo.InvariantCulture, $"The trash has {trash.Bytes:N0} bytes");
        if (problem.Kind == OriginalProblems.StorageLimitExceeded)
        {
            size += string.Create(
                CultureInfo.InvariantCulture, $", and counts toward the limit above {trash.AllowanceBytes:N0} bytes");
        }
        return problem with
        {
            Detail = $"{problem.Detail} {size}. You can empty it or shorten its period in the console, or with "
                + "'millrace originals trash empty' and 'millrace originals trash keep'.",
        };
    }

    public static Problem PreconditionFailed(StoredOriginal? current) => Problem.Create(
        OriginalProblems.PreconditionFailed,
        current is null ? "No original exists at this path." : "An original exists at this path and was not changed.");
}
