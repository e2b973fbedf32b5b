using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Says where a server shows a picture of the folder that it was given, ready to be pasted into a browser.
/// </summary>
internal static class FirstPicture
{
    /// <summary>Files that are looked at before it is said that there is no picture.</summary>
    private const int FilesMax = 1_000;

    /// <summary>What a picture's head needs, as good as always.</summary>
    private const int HeadBytes = 256 * 1024;

    private const string Options = "/rs:fill:300:200/plain/local:///";
    private const string Unsigned = "/unsafe";

    /// <summary>What is asked for in an empty folder: its URL can be signed before it is there.</summary>
    private const string Wanted = "photo.jpg";

    /// <summary>The line below the greeting, with its break; empty without <c>--images</c>.</summary>
    /// <param name="services">The server's.</param>
    /// <param name="address">Where it listens.</param>
    /// <param name="arguments">What the command line says.</param>
    public static string Tell(IServiceProvider services, string address, ServeArguments arguments) =>
        arguments.Images is { } folder ? "\n" + Tell(services, address, folder, arguments.Open) : "";

    private static string Tell(IServiceProvider services, string address, DirectoryInfo folder, bool isOpen)
    {
        var options = services.GetRequiredService<IOptions<PicturesOptions>>().Value;
        var prefix = services.GetRequiredService<PictureUrlRules>().PathPrefix;
        var found = Find(folder);
        var path = Options + string.Join('/', (found ?? Wanted).Split('/').Select(Uri.EscapeDataString));
        var signature = isOpen || options.AllowUnsigned ? Unsigned
            : options.SigningPairs is [var pair, ..] ? "/" + Sign(path, pair, options.SignatureSize)
            : null;
        if (signature is null)
            return "pictures by URL must be signed: set Pictures:SigningPairs:0:Key and :Salt, or serve with --open";
        return (found is null ? $"there is no picture in '{folder.FullName}' yet: put {Wanted} there, and " : "")
            + $"see a picture: {address}{prefix}{signature}{path}";
    }

    private static string Sign(string path, SigningPairOptions pair, int size) =>
        UrlSignature.Sign(path, new UrlSigningPair("settings", pair.Key, pair.Salt), size);

    // Those of the folder itself come first. Links are skipped: they may lead out of it.
    private static string? Find(DirectoryInfo folder) => folder
        .EnumerateFiles("*", new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.Hidden | FileAttributes.ReparsePoint,
        })
        .Take(FilesMax)
        .Where(IsPicture)
        .Select(file => Path.GetRelativePath(folder.FullName, file.FullName))
        .FirstOrDefault();

    private static bool IsPicture(FileInfo file)
    {
        // A pipe or device has no length, and opening it might wait for ever.
        if (file.Length == 0) return false;
        try
        {
            using var stream = file.OpenRead();
            var head = new byte[Math.Min(HeadBytes, stream.Length)];
            var read = stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
            return HeaderProbe.Read(head.AsSpan(0, read)).Header is not null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
