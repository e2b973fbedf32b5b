using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Preparation;

/// <summary>Turns the entries of a <c>prepare</c> list into the requests that visitors will send.</summary>
internal sealed class PreparedUrls(
    OwnerPolicies owners, ImageRequestParser parser, IOptions<ImageCacheOptions> caching)
{
    public const string Field = "prepare";
    public const int EntriesMax = 16;

    // The list is part of a signed upload URL, whose length proxies limit.
    private const int LengthMax = 2_048;

    private const string Allowed = "up to 16 entries of URL options, such as pr:card or w:800/f:webp";

    // The caller has an API key, so an entry may do whatever a signed URL may.
    private static readonly SigningPolicy Signing = new([new("prepare", "00", "00")], UrlSignature.BytesMax);

    /// <summary>Returns an error if a list cannot be prepared for the original at a path.</summary>
    public Problem? Check(Caller caller, string path, IReadOnlyList<string> entries)
    {
        if (entries.Count > EntriesMax) return Reject($"the list has {entries.Count} entries");
        if (entries.Sum(entry => entry.Length) > LengthMax)
            return Reject($"the entries have more than {LengthMax} characters together");
        if (!caching.Value.IsOn && caching.Value.SharedKeep == TimeSpan.Zero)
            return Reject("this server has no cache. Its operator must set Pictures:Cache:Folder or SharedKeep");
        return entries.Select(entry => Parse(caller, path, entry).Error).FirstOrDefault(error => error is not null);
    }

    /// <summary>Returns the request for an entry, from the first of the caller's mounts that accepts it.</summary>
    public Result<ImageRequest, Problem> Parse(Caller caller, string path, string entry)
    {
        if (entry.Length == 0 || entry.Any(letter => letter is <= ' ' or > '~' or '?' or '#'))
            return Reject("an entry is empty, or has a character that must be percent-encoded in a URL");
        var source = OriginalPath.SourcePrefix + path;

        // The last mount is the most general one, so its error is the most helpful.
        Problem? last = null;
        foreach (var owner in owners.List(caller).Where(owner => owner.Mount.Dialect == UrlDialects.Default))
        {
            var url = Parse(owner, source, entry);
            if (url.IsSuccess) return new ImageRequest(owner, url.Value, Accept: "", Vary: "");
            last = url.Error;
        }
        return last ?? Reject("the account has no mount for imgproxy URLs");
    }

    /// <summary>Returns a request for each Accept header that has its own cache entry.</summary>
    public IEnumerable<ImageRequest> Negotiate(ImageRequest request) =>
        parser.ListAccepts(request.Url).Select(accept => request with { Accept = accept });

    private static Result<ImageUrl, Problem> Parse(OwnerPolicy owner, string source, string entry)
    {
        var malformed = Array.Find(entry.Trim('/').Split('/'), option => !option.Contains(':'));
        if (malformed is not null && !owner.Rules.OnlyPresets)
            return Reject($"'{malformed}' is not an option of the form NAME:VALUE");
        var policy = new MountPolicy(owner.Mount, owner.Rules, Signing);
        var target = $"/unsafe/{entry.Trim('/')}/plain/{Uri.EscapeDataString(source)}";
        var result = policy.Parse(owner.Mount.Dialect.Sign(target, Signing));
        if (result is InvalidUrl invalid) return Reject($"'{entry}': {invalid.Error.ToString().TrimEnd('.')}");
        if (result is not ParsedImageUrl { Url: var url } || url.Source != source)
            return Reject($"'{entry}' does not form an image URL that can use {source}");
        return url.IsRaw || url.BypassesCache ? Reject($"the result of '{entry}' is never cached") : url;
    }

    private static Problem Reject(string reason) => ProblemKinds.BadParameter.ForInvalid(Field, reason, Allowed);
}
