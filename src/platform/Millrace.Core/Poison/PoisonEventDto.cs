using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.Primitives;

namespace Millrace.Core.Poison;

/// <summary>The JSON representation of a poison ledger event. Unknown fields from newer builds are ignored.</summary>
internal sealed class PoisonEventDto
{
    private const string Strike = "strike";
    private const string Release = "release";
    private const string Acquittal = "acquittal";

    [JsonPropertyName("v")] public int? V { get; set; }

    [JsonPropertyName("kind")] public string? Kind { get; set; }

    [JsonPropertyName("id")] public Guid? Id { get; set; }

    [JsonPropertyName("fingerprint")] public string? Fingerprint { get; set; }

    [JsonPropertyName("atMs")] public long? AtMs { get; set; }

    [JsonPropertyName("by")] public string? By { get; set; }

    [JsonPropertyName("tenant"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Tenant { get; set; }

    [JsonPropertyName("cause"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Cause { get; set; }

    [JsonPropertyName("request"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; set; }

    [JsonPropertyName("work"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Work { get; set; }

    [JsonPropertyName("strike"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? StrikeId { get; set; }

    [JsonPropertyName("round"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Round { get; set; }

    [JsonPropertyName("isolated"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Isolated { get; set; }

    /// <summary>
    /// Only read. Releases up to 0.6 stored <see cref="CrashCause.Killed"/> as <see cref="CrashCause.Worker"/> with
    /// this flag.
    /// </summary>
    [JsonPropertyName("killed"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Killed { get; set; }

    [JsonPropertyName("withdrawn"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Withdrawn { get; set; }

    public static PoisonEventDto From(PoisonEvent poisonEvent)
    {
        var form = new PoisonEventDto
        {
            V = PoisonEventSerializer.Version,
            Id = poisonEvent.EventId,
            Fingerprint = poisonEvent.Subject.Text,
            AtMs = poisonEvent.Time.ToUnixTimeMilliseconds(),
        };
        switch (poisonEvent)
        {
            case PoisonEvent.Struck { Strike: var strike }:
                (form.Kind, form.By, form.Tenant, form.Cause) =
                    (Strike, strike.Witness, strike.Tenant, (int)strike.Cause);
                (form.Request, form.Work) = (strike.Request?.Text, strike.Work.Text);
                (form.Round, form.Isolated) = strike.Attempt;
                break;
            case PoisonEvent.Acquitted acquitted:
                (form.Kind, form.By, form.Request, form.StrikeId) =
                    (Acquittal, acquitted.Witness, acquitted.Request.Text, acquitted.StrikeId);
                form.Withdrawn = acquitted.IsWithdrawal;
                break;
            case PoisonEvent.Released released:
                (form.Kind, form.By) = (Release, released.OperatorName);
                break;
        }
        return form;
    }

    public Result<PoisonEvent, string> ToEvent()
    {
        if (V != PoisonEventSerializer.Version)
        {
            var found = V?.ToString(CultureInfo.InvariantCulture) ?? "missing";
            return $"The event version is {found}, but this build requires {PoisonEventSerializer.Version}.";
        }
        if (GetValidationError() is { } missing) return missing;
        var subject = new Fingerprint(Fingerprint!);
        var at = DateTimeOffset.FromUnixTimeMilliseconds(AtMs!.Value);
        return Kind switch
        {
            Strike when string.IsNullOrEmpty(Tenant) || Cause is null =>
                "The kernel crash event has no tenant or no cause.",
            Strike => new PoisonEvent.Struck(
                new(Id!.Value, subject, Tenant!, GetCause(), By!, at, GetRequestFingerprint(),
                    GetWorkKind(), GetAttempt())),
            Acquittal when StrikeId is null || GetRequestFingerprint() is null =>
                "The event that clears a recorded crash has no 'strike' field (the crash ID) "
                + "or no valid request fingerprint.",
            Acquittal => new PoisonEvent.Acquitted(
                Id!.Value, StrikeId!.Value, subject, GetRequestFingerprint()!.Value, By!, at)
            {
                IsWithdrawal = Withdrawn,
            },
            Release => new PoisonEvent.Released(Id!.Value, subject, By!, at),
            _ => $"The event kind '{Kind}' is unknown.",
        };
    }

    private string? GetValidationError()
    {
        if (Id is null || By is null || Kind is null) return "The event is missing the 'id', 'kind' or 'by' field.";
        if (!IsFingerprint(Fingerprint))
            return "The event's fingerprint is missing or has an invalid length.";
        // The expiration time is computed by adding to this timestamp, so values near the maximum would overflow.
        var atMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() / 2;
        return AtMs >= 0 && AtMs <= atMax ? null : "The event's timestamp is missing or out of range.";
    }

    // If the request fingerprint is invalid, the crash still counts, but a later success cannot clear it.
    private Fingerprint? GetRequestFingerprint() => IsFingerprint(Request) ? new Fingerprint(Request!) : null;

    private WorkKind GetWorkKind() => Work is { Length: <= WorkKind.LengthMax } ? new(Work) : WorkKind.None;

    // Releases up to 0.3 stored no round. Their crashes count as isolated, so that two still quarantine an image.
    private StrikeAttempt GetAttempt() =>
        Round is > 0 and < int.MaxValue ? new(Round, Isolated) : new(Round: 1, IsIsolated: true);

    private static bool IsFingerprint(string? text) =>
        text is { Length: >= 64 and <= Poison.Fingerprint.LengthMax };

    // An unknown cause from a newer build is still a crash and must be counted.
    private CrashCause GetCause() => (CrashCause)Cause!.Value switch
    {
        CrashCause.Worker when Killed => CrashCause.Killed,
        var cause => Enum.IsDefined(cause) ? cause : CrashCause.Signal,
    };
}

[JsonSerializable(typeof(PoisonEventDto))]
internal sealed partial class PoisonJson : JsonSerializerContext;
