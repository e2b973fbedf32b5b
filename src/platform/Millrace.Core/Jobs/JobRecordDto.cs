using System.Text.Json.Serialization;
using Millrace.Core.Objects;
using Millrace.Imaging.Formats;
using Millrace.Primitives;

namespace Millrace.Core.Jobs;

/// <summary>The base class of stored job objects, which carries the format version.</summary>
internal abstract class VersionedJobDto
{
    public int V { get; set; }
}

/// <summary>Validates stored hashes.</summary>
internal static class Sha256Text
{
    /// <summary>Returns whether a string is a SHA-256 hash of 64 lowercase hexadecimal digits.</summary>
    public static bool IsValid(string? hash) => hash is { Length: 64 } && hash.All(char.IsAsciiHexDigitLower);
}

/// <summary>The stored representation of a <see cref="JobRecord"/>.</summary>
internal sealed class JobRecordDto : VersionedJobDto
{
    public Guid? Id { get; set; }

    public string? Tenant { get; set; }

    public DateTimeOffset? AcceptedAt { get; set; }

    public DateTimeOffset? ExpiresAt { get; set; }

    public JobSourceDto? Source { get; set; }

    public string? SourceName { get; set; }

    public JobSourceDto? Watermark { get; set; }

    public List<JobTransformDto?>? Transforms { get; set; }

    public string? Webhook { get; set; }

    public string? Trace { get; set; }

    public bool? IsPreparation { get; set; }

    public static JobRecordDto From(JobRecord record) => new()
    {
        V = JobSerializer.Version,
        Id = record.Id,
        Tenant = record.Tenant,
        AcceptedAt = record.AcceptedAt,
        ExpiresAt = record.ExpiresAt,
        Source = JobSourceDto.From(record.Source),
        SourceName = record.SourceName,
        Watermark = record.Watermark is null ? null : JobSourceDto.From(record.Watermark),
        Transforms = [.. record.Transforms.Select(each => new JobTransformDto(each.Name, each.Transform))],
        Webhook = record.Webhook,
        Trace = record.Trace,
        IsPreparation = record.IsPreparation ? true : null,
    };

    public Result<JobRecord, string> ToRecord()
    {
        if (Id is not { } id || string.IsNullOrEmpty(Tenant)) return "The job record has no ID or tenant.";
        if (AcceptedAt is not { } accepted || ExpiresAt is not { } expires)
            return "The job record has no acceptance time or expiration time.";
        if (Source?.ToSource() is not { } source) return "The job record has a missing or invalid source.";
        return ReadTransforms() is { } transforms
            ? AddWatermark(new JobRecord
            {
                Id = id,
                Tenant = Tenant,
                AcceptedAt = accepted,
                ExpiresAt = expires,
                Source = source,
                SourceName = SourceName,
                Transforms = transforms,
                Webhook = Webhook,
                Trace = Trace,
                IsPreparation = IsPreparation == true,
            })
            : "The job record has missing or invalid transforms.";
    }

    private Result<JobRecord, string> AddWatermark(JobRecord record)
    {
        if (Watermark is null) return record;
        return Watermark.ToSource() is { } watermark
            ? record with { Watermark = watermark }
            : "The job record has an invalid watermark.";
    }

    private List<JobTransform>? ReadTransforms()
    {
        if (Transforms is not { Count: > 0 and <= JobRecord.TransformsMax }) return null;
        var read = new List<JobTransform>();
        foreach (var form in Transforms)
        {
            if (form is not { Name: { } name, Transform: { } transform } || !JobTransform.IsValidName(name))
                return null;
            if (read.Exists(before => before.Name == name)) return null;
            read.Add(new(name, transform));
        }
        return read;
    }
}

/// <summary>The stored representation of a <see cref="JobTransform"/>.</summary>
internal sealed record JobTransformDto(string? Name, string? Transform);

/// <summary>The stored representation of a <see cref="JobSource"/>.</summary>
internal sealed class JobSourceDto
{
    public string? Key { get; set; }

    public string? Sha256 { get; set; }

    public long Bytes { get; set; }

    public string? Format { get; set; }

    public int Width { get; set; }

    public int Height { get; set; }

    public int Frames { get; set; } = 1;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasUncountedFrames { get; set; }

    public bool Progressive { get; set; }

    public int Scans { get; set; } = 1;

    public static JobSourceDto From(JobSource source) => new()
    {
        Key = source.Key.ToString(),
        Sha256 = source.ContentHash,
        Bytes = source.Bytes,
        Format = source.Header.Format.Name(),
        Width = source.Header.Width,
        Height = source.Header.Height,
        Frames = source.Header.Frames,
        HasUncountedFrames = source.Header.HasUncountedFrames,
        Progressive = source.Header.Progressive,
        Scans = source.Header.Scans,
    };

    public JobSource? ToSource()
    {
        if (!ObjectKey.TryParse(Key, out var key) || !Sha256Text.IsValid(Sha256)) return null;
        if (ImageFormats.ParseSource(Format) is not { } format) return null;
        var sizes = Math.Min(Math.Min(Width, Height), Math.Min(Frames, Scans));
        if (Bytes < 0 || sizes < 1) return null;
        var header = new ImageHeader(format, Width, Height, Frames, Progressive, Scans);
        return new(key, Sha256!, Bytes, header with { HasUncountedFrames = HasUncountedFrames });
    }
}
