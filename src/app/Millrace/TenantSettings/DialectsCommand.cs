using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Connections;
using Millrace.Hosting;
using Millrace.Urls.Mounting;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace dialects</c> command.</summary>
internal static class DialectsCommand
{
    private const string Field = "dialects";

    // A tenant can serve one dialect at several locations, so these fields together identify an entry.
    private static readonly (string Field, Symbol Input)[] Identity =
    [
        ("name", new Argument<string>("dialect") { Description = $"One of {string.Join(", ", UrlDialects.Names)}." }),
        Define<string?>("pathPrefix", "--path-prefix", "Path that precedes the dialect's URLs, such as /thumbs."),
        Define<string?>("host", "--host", "The only host name on which the dialect is served."),
    ];

    private static readonly (string Field, Symbol Input)[] Fields =
    [
        .. Identity,
        Define<string?>("baseUrl", "--base-url", "Base for relative sources, such as https://www.example.com/."),
        ("sources", ListOption("--sources", "Comma-separated URL prefixes to which the dialect is restricted.")),
        ("sizes", ListOption("--sizes", "Comma-separated allowed sizes, such as 640, x480, 640x480 or original.")),
        Define<int?>("maxWidth", "--max-width", "With imagesharp, ignore a width of this value or more."),
        Define<int?>("maxHeight", "--max-height", "With imagesharp, ignore a height of this value or more."),
        ("qualities", new Option<int[]>("--qualities")
        {
            Description = "Comma-separated allowed qualities, from 1 to 100.",
            CustomParser = ParseQualities,
        }),
        ("options", ListOption("--options", "Comma-separated allowed options, such as width,fit=cover.")),
        ("ignoreOptions", ListOption("--ignore-options", "Comma-separated unsupported options to ignore, as in txt.")),
        Define<bool?>("plainSources", "--plain-sources", "Reject sources that have a query or a redundant spelling."),
        ("autoFormats", ListOption("--auto-formats", "Comma-separated formats to select from the Accept header.")),
        Define<int?>("ttlSeconds", "--ttl", "Number of seconds for which browsers and CDNs can cache an image."),
        Define<bool?>("allowUnsigned", "--allow-unsigned", "Accept unsigned URLs in this dialect."),
        Define<bool?>("allowSvg", "--allow-svg", "With nextjs, return sanitized SVG sources."),
        Define<bool?>("respectOrientation", "--respect-orientation",
            "With thumbor, false ignores the EXIF orientation. Default: true."),
        Define<bool?>("ignoreSmart", "--ignore-smart", "With thumbor, ignore smart, as without detectors."),
        Define<bool?>("imagorFilters", "--imagor-filters", "With thumbor, let the filters work as in imagor."),
    ];

    public static Command Create() => Group(
        "dialects", "Manages the URL dialects in which tenants' images are served.",
        Declare("list", "Lists a tenant's dialects. A tenant without dialects is served imgproxy URLs.", []).Show(),
        Declare(
            "put", "Adds a dialect, or changes the given fields of the entry with the same dialect, path prefix and "
                + "host. Only the listed dialects are served, so also add imgproxy to keep its URLs.",
            Fields, Replace).Run(PutAsync),
        Declare("remove", "Removes the entry with this dialect, path prefix and host.", Identity).Update(Remove));

    private static (string, Symbol) Define<T>(string field, string option, string description) =>
        (field, new Option<T>(option) { Description = description });

    private static AdminCommand Declare(
        string name, string description, (string Field, Symbol Input)[] fields, params Symbol[] others) =>
        new(name, description, $"tenants/{Tenant}/dialects")
        {
            Inputs = [.. fields.Select(field => field.Input), .. others],
            Print = Write,
        };

    private static async Task<int> PutAsync(AdminCall call)
    {
        RejectRequiredSignatures(SetFields([], Fields, call.Parsed));
        var (setting, tag) = await call.Client.GetVersionAsync(call.Path, call.Cancel);
        var (list, names) = (setting[Field]!.AsArray(), Array.ConvertAll(Fields, field => field.Field));
        var index = list.Select(Identify).ToList().IndexOf(Identify(SetFields([], Identity, call.Parsed)));
        if (index < 0)
        {
            index = list.Count;
            list.Add(new JsonObject());
        }
        list[index] = SetFields(call.KeepFields(list[index], names), Fields, call.Parsed);
        var stored = await call.Client.PutAsync(call.Path, setting, tag, call.Cancel);
        return call.Client.Print(stored, each => JsonOutput.WriteFields(each[Field]![index]!, names));
    }

    // Management cannot tell this request from an entry that has the default.
    private static void RejectRequiredSignatures(JsonObject given)
    {
        if ((bool?)given["allowUnsigned"] != false) return;
        if (UrlDialects.Find($"{given["name"]}") is not { HasSignatures: false } dialect) return;
        throw new UsageException(
            $"--allow-unsigned: {dialect.Name} has no signatures. Restrict it with --sources and --sizes instead.");
    }

    private static void Remove(JsonObject setting, ParseResult parsed)
    {
        var (list, target) = (setting[Field]!.AsArray(), Identify(SetFields([], Identity, parsed)));
        if (list.RemoveAll(each => Identify(each) == target) == 0)
            throw RequestRejectedException.NotListed(target, list.Select(Identify));
    }

    // Returns the command-line text that selects an entry.
    private static string Identify(JsonNode? dialect) => string.Join(' ', Identity
        .Where(part => $"{dialect![part.Field]}".Length > 0)
        .Select(part => (part.Input is Option ? part.Input.Name + " " : "") + dialect![part.Field]));

    private static void Write(JsonNode setting)
    {
        var list = setting[Field]!.AsArray();
        if (list.Count == 0) Console.Error.WriteLine("The tenant has no dialects, so it is served imgproxy URLs.");
        else JsonOutput.WriteTable(list, "name", "pathPrefix", "host", "baseUrl", "sources", "sizes", "allowUnsigned");
    }

    private static int[] ParseQualities(ArgumentResult result)
    {
        var qualities = new List<int>();
        foreach (var text in result.Tokens.SelectMany(token => token.Value.Split(',')))
        {
            if (int.TryParse(text, CultureInfo.InvariantCulture, out var quality)) qualities.Add(quality);
            else result.AddError($"--qualities: '{text}' is not an integer.");
        }
        return [.. qualities];
    }
}
