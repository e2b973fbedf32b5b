using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Edge.Tests.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>The steps that the tests of erasures share. The width of a test image identifies its bytes.</summary>
internal static class ErasureSteps
{
    public const string Seller = "sellers/4/";

    /// <summary>Image 1 is in the trash, 2 has a job, and 3 had a job before it was moved into the folder.</summary>
    public static async Task<string[]> FillAsync(this OriginalsServer server, string folder = Seller)
    {
        await server.PutAsync(folder + "a.png", 1);
        await server.PutAsync(folder + "a.png", 2);
        await server.PutAsync("incoming.png", 3);
        string[] jobs = [await server.RunJobAsync(folder + "a.png"), await server.RunJobAsync("incoming.png")];
        await server.MoveAsync("incoming.png", folder + "b/c.png");
        Assert.Equal(6, server.FindImages(1, 2, 3).Count());
        return jobs;
    }

    public static async Task MoveAsync(this OriginalsServer server, string from, string path)
    {
        var move = JsonContent.Create(new { source = "original:///" + from, path });
        Assert.Equal(201, (await server.SendAsync("POST", "/v1/originals:move", move)).Status);
    }

    public static async Task<string> RunJobAsync(this OriginalsServer server, string path, string? mark = null)
    {
        var ticket = await server.SubmitAsync(path, mark);
        await server.Keys.Server.ClaimAsync(ticket);
        await server.Keys.Server.EndAsync(ticket);
        return $"/v1/jobs/{ticket.Id}";
    }

    public static async Task<Ticket> SubmitAsync(this OriginalsServer server, string path, string? mark = null)
    {
        Assert.Equal("202", (await server.PostJobAsync(path, mark)).Outcome);
        return await server.Keys.Server.Queue.TakeAsync();
    }

    public static Task<ImageReply> PostJobAsync(this OriginalsServer server, string path, string? mark = null)
    {
        var (source, transform) = ("original:///" + path, "width=1&format=webp");
        var job = mark is null
            ? JsonContent.Create(new { source, transform })
            : JsonContent.Create(
                new { source, transform = transform + "&watermark=upload", watermarkSource = "original:///" + mark });
        return server.SendAsync("POST", "/v1/jobs", job);
    }

    public static Task<ImageReply> ViewCardAsync(this OriginalsServer server, string path, string mark) =>
        server.ViewAsync(path, "wm:1/wmu:" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes("original:///" + mark)));

    /// <summary>Sends one request for a path, or for a folder that ends in a slash.</summary>
    public static Task<ImageReply> AskAsync(
        this OriginalsServer server, string selected = Seller, string? cursor = null, bool dryRun = false)
    {
        var (path, prefix) = selected.EndsWith('/') ? (null, selected) : (selected, (string?)null);
        return server.SendAsync(
            "POST", "/v1/originals:erase", JsonContent.Create(new { path, prefix, cursor, dryRun }));
    }

    /// <summary>Follows the protocol until the erasure is complete, and returns the final response.</summary>
    public static async Task<JsonElement> EraseAsync(
        this OriginalsServer server, string selected = Seller, string? cursor = null, bool dryRun = false)
    {
        JsonElement response = default;
        await Wait.UntilAsync(
            async () =>
            {
                var reply = await server.AskAsync(selected, cursor, dryRun);
                response = reply.Json();
                if (reply.Status != 200) cursor = reply.GetCursor();
                return reply.Status == 200;
            },
            "the erasure is complete");
        return response;
    }

    public static string GetCursor(this ImageReply reply)
    {
        Assert.Equal(202, reply.Status);
        return reply.Json().GetProperty("next").GetString()!;
    }

    public static string GetWaitingFor(this ImageReply reply) => reply.Json().GetProperty("waitingFor").GetString()!;

    public static IEnumerable<string> FindImages(this OriginalsServer server, params int[] widths) =>
        from key in server.Store.Keys
        let bytes = server.Store.Bytes(ObjectKey.Parse(key)) ?? []
        where widths.Any(width => bytes.SequenceEqual(FakeImages.Png(width, bytes: 200)))
        select key;
}
