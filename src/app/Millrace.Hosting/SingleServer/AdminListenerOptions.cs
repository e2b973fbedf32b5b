using System.ComponentModel.DataAnnotations;
using Millrace.Hosting.Roles;

namespace Millrace.Hosting.SingleServer;

/// <summary>Settings for the admin API of a single server. Configuration section: <c>Management</c>.</summary>
internal sealed record AdminListenerOptions : IValidatableObject
{
    public const string Section = "Management";

    /// <summary>The name of the setting that the <c>--admin-urls</c> option sets.</summary>
    public const string UrlsSetting = Section + ":" + nameof(Urls);

    /// <summary>
    /// Listen URLs of the admin API of <c>millrace serve</c>, separated by semicolons. Can also be set with
    /// <c>--admin-urls</c>. <c>millrace manage</c> uses <c>--urls</c> instead. Default: <c>http://127.0.0.1:0</c> (a
    /// free port, which is printed at startup).
    /// </summary>
    public string Urls { get; init; } = "http://127.0.0.1:0";

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        Loopback.Validate(Urls, open: false, nameof(Urls)) is { } error ? [new(error)] : [];
}
