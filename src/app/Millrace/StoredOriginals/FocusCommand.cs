using System.CommandLine;
using System.Globalization;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals focus</c> command, which shows, sets or removes a focal point.</summary>
internal static class FocusCommand
{
    private const string None = "none";

    private static readonly Argument<string> StoredPath = new("path") { Description = PathDescription };

    private static readonly Argument<string?> Point = new("point")
    {
        Description = "New point as X,Y, in fractions of the width and height from the top left corner, such as "
            + $"0.3,0.5. '{None}' removes the point. Without this argument, the current point is printed.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create() => Complete(
        new("focus", "Shows, sets or removes the focal point that the crops of an original keep in view.")
        {
            StoredPath, Point, ExactNames, Json,
        },
        RunAsync);

    private static async Task<int> RunAsync(OriginalsConnection call)
    {
        var path = Check(call.Parsed.GetRequiredValue(StoredPath));
        var original = call.Parsed.GetValue(Point) is { } text
            ? await SetAsync(call, path, Parse(text))
            : await call.Names.FindAsync(path);
        if (original is null) throw new RequestRejectedException($"No original has the path '{path}'.");
        if (call.Parsed.GetValue(Json)) JsonOutput.WriteJson(OriginalsCommand.ToJson(original));
        else Console.Out.WriteLine(Format(original.FocalPoint));
        return ExitCode.Done;
    }

    private static async Task<Original> SetAsync(OriginalsConnection call, string path, FocalPoint? point)
    {
        await call.Names.RejectFallbackAsync(path);
        var stored = await call.Names.ResolveAsync(path) ?? path;
        return await call.Originals.SetFocalPointAsync(stored, point, cancellationToken: call.Cancel);
    }

    private static string Format(FocalPoint? point) =>
        point is null ? None : string.Create(CultureInfo.InvariantCulture, $"{point.X},{point.Y}");

    private static FocalPoint? Parse(string text)
    {
        if (text == None) return null;
        if (text.Split(',').Select(ParseFraction).ToArray() is [{ } x, { } y]) return new(x, y);
        throw new UsageException(
            $"'{text}' is not a focal point. Specify two numbers from 0 to 1, such as 0.3,0.5, or '{None}'.");
    }

    private static double? ParseFraction(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) && number is >= 0 and <= 1 ? number : null;
}
