namespace Millrace.Urls.Imgproxy;

/// <summary>Parses an option's arguments into a draft. Returns false if the arguments are invalid.</summary>
internal delegate bool ReadOption(ref UrlDraft draft, ref OptionArguments arguments);

/// <summary>Defines an image URL option for the parser, error messages and generated documentation.</summary>
/// <param name="Name">The long name.</param>
/// <param name="ShortNames">The aliases.</param>
/// <param name="Arguments">The argument syntax. Error messages insert this text after the word "use".</param>
/// <param name="Description">The description for the user reference.</param>
public sealed record UrlOption(string Name, IReadOnlyList<string> ShortNames, string Arguments, string Description)
{
    /// <summary>
    /// How the option differs from imgproxy, or why it is unsupported. Empty if there is no difference.
    /// </summary>
    public string Difference { get; init; } = "";

    /// <summary>
    /// Whether the option is supported. A URL with an unsupported option is rejected with an error that names the
    /// option.
    /// </summary>
    public bool IsSupported => Read is not null;

    /// <summary>
    /// Whether the option sets a source limit, which requires <see cref="ImageUrlRules.AllowsLimits"/>.
    /// </summary>
    public bool IsLimit { get; init; }

    /// <summary>Whether the option is valid without arguments.</summary>
    internal bool MayBeEmpty { get; init; }

    /// <summary>The argument parser, or null if the option is unsupported.</summary>
    internal ReadOption? Read { get; init; }

    /// <summary>Creates a supported option.</summary>
    internal static UrlOption Create(
        string name, string[] shortNames, string arguments, string description, ReadOption read,
        string difference = "", bool mayBeEmpty = false) =>
        new(name, shortNames, arguments, description)
        {
            Read = read,
            Difference = difference,
            MayBeEmpty = mayBeEmpty,
        };

    /// <summary>
    /// Creates options that imgproxy defines but Millrace does not support, each with a reason for the documentation.
    /// </summary>
    internal static UrlOption[] CreateUnsupported(params (string Name, string[] ShortNames, string Reason)[] options) =>
        [.. options.Select(each => new UrlOption(each.Name, each.ShortNames, "", "") { Difference = each.Reason })];
}
