namespace Millrace.Billing.Raw;

/// <summary>
/// An object store that contains raw usage. Billing's own store has the empty name, and every other store is named
/// after the first region that used it. The name qualifies object keys and recorder names, which are unique only within
/// one store.
/// </summary>
internal readonly record struct UsageSource(string Name)
{
    /// <summary>The start of every object key that refers to the store of another region.</summary>
    public const string KeyRoot = "regions/";

    /// <summary>Billing's own store. Its keys and recorder names are not qualified.</summary>
    public static UsageSource Own { get; } = new("");

    /// <summary>The prefix of the store's object keys, for example <c>regions/us/</c>.</summary>
    public string KeyPrefix => this == Own ? "" : $"{KeyRoot}{Name}/";

    /// <summary>The prefix of the store's recorder names and job IDs, for example <c>us/</c>.</summary>
    public string NamePrefix => this == Own ? "" : $"{Name}/";

    /// <summary>Returns the source of a qualified recorder name.</summary>
    public static UsageSource FromRecorder(string recorder) =>
        recorder.Split('/') is [var name, _] ? new(name) : Own;

    /// <summary>Returns the source of a qualified object key or key prefix.</summary>
    public static UsageSource FromKey(string key) =>
        key.StartsWith(KeyRoot, StringComparison.Ordinal) ? new(key.Split('/')[1]) : Own;
}
