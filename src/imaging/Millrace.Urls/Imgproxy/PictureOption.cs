namespace Millrace.Urls.Imgproxy;

/// <summary>Takes an option's arguments into a draft; false: they are not allowed.</summary>
internal delegate bool ReadOption(ref PictureDraft draft, ref OptionArguments arguments);

/// <summary>One option of picture URLs: what parser, refusals and documentation say of it.</summary>
/// <param name="Name">Its long name.</param>
/// <param name="ShortNames">Its other names.</param>
/// <param name="Arguments">What may stand behind it; follows the word use in a refusal.</param>
/// <param name="Description">What it does, in one sentence.</param>
public sealed record PictureOption(string Name, IReadOnlyList<string> ShortNames, string Arguments, string Description)
{
    /// <summary>What is otherwise than in imgproxy, or why it is not served; empty: nothing.</summary>
    public string Difference { get; init; } = "";

    /// <summary>Whether URLs may hold it; one that they may not is refused by name.</summary>
    public bool IsServed => Read is not null;

    /// <summary>Whether it is about limits, which the rules have to allow.</summary>
    public bool IsLimit { get; init; }

    /// <summary>Whether a name without arguments means something.</summary>
    internal bool MayBeEmpty { get; init; }

    /// <summary>Null: not served.</summary>
    internal ReadOption? Read { get; init; }

    /// <summary>One that is served.</summary>
    internal static PictureOption Of(
        string name, string[] shortNames, string arguments, string description, ReadOption read,
        string difference = "", bool mayBeEmpty = false) =>
        new(name, shortNames, arguments, description)
        {
            Read = read,
            Difference = difference,
            MayBeEmpty = mayBeEmpty,
        };

    /// <summary>Those that are known and not served, each with the reason that a refusal gives.</summary>
    internal static PictureOption[] Unserved(params (string Name, string[] ShortNames, string Reason)[] options) =>
        [.. options.Select(each => new PictureOption(each.Name, each.ShortNames, "", "") { Difference = each.Reason })];
}
