using System.Text.RegularExpressions;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Decides what happens to the <c>IMGPROXY_*</c> variables that Millrace does not implement.</summary>
internal static partial class UnsupportedVariables
{
    private const string LoadFirst = "Load these values into the environment before startup.";

    /// <summary>Advice for the variables that have a replacement.</summary>
    public static IReadOnlyDictionary<string, string> Hints { get; } = new Dictionary<string, string>
    {
        ["ENV_LOCAL_FILE_PATH"] = LoadFirst,
        ["ENV_AWS_SECRET_ID"] = LoadFirst,
        ["ENV_AWS_SSM_PARAMETERS_PATH"] = LoadFirst,
        ["ENV_GCP_SECRET_ID"] = LoadFirst,
        ["ALLOWED_INFO_OPTIONS"] = "Set Pictures__Info__Enabled=false to disable /info URLs.",
        ["COOKIE_PASSTHROUGH"] = "Configure the credentials of the origin in Pictures:Sources:Origins.",
        ["CUSTOM_REQUEST_HEADERS"] = "Configure the headers in Pictures:Sources:Origins.",
        ["USE_SWIFT"] = "Use the S3 API of Swift with IMGPROXY_USE_S3.",
        ["OPEN_TELEMETRY_ENABLE"] = "Set OTEL_EXPORTER_OTLP_ENDPOINT to export traces, metrics and logs.",
    };

    /// <summary>Returns a warning for each variable that is ignored.</summary>
    /// <exception cref="UsageException">Ignoring a variable could leave the server open.</exception>
    public static IReadOnlyList<string> Check(Variables variables)
    {
        // Templates often list every switch. A feature that is turned off needs no implementation.
        var names = variables.Names.Where(name =>
            !ImgproxyVariable.IsKnown(name) && !Kubernetes().IsMatch(name)
            && !VariableMaps.IsFalse(variables.Find(name)!)).ToList();
        var errors = names.Where(name => Restriction().IsMatch(name))
            .Select(name => Describe(name, "can restrict access but is not supported. Check its spelling, and remove "
                + "it only if you do not need the restriction."))
            .ToList();
        if (AutoQualityVariables.FindError(variables) is { } error) errors.Add(error);
        if (errors.Count > 0) throw new UsageException(string.Join(' ', errors));
        return names.ConvertAll(name => Describe(name, "is not supported and is ignored."));
    }

    private static string Describe(string name, string problem) =>
        $"{Variables.Prefix}{name} {problem} {Hints.GetValueOrDefault(name)}".TrimEnd();

    // A pattern also covers misspellings and future variables. The ENV_ variables load others, such as the signing key.
    [GeneratedRegex("ALLOWED|DENIED|SECRET|ONLY_|^(ENV_|KEY|SALT)")]
    private static partial Regex Restriction();

    // Kubernetes defines these variables in every container for a service whose name starts with imgproxy.
    [GeneratedRegex("(^|_)(SERVICE_(HOST$|PORT)|PORT($|_[0-9]+_))")]
    private static partial Regex Kubernetes();
}
