using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Harness.Load;

/// <summary>A received webhook.</summary>
/// <param name="Job">The job ID, or empty if verification failed.</param>
/// <param name="Message">The message ID, or empty if verification failed.</param>
/// <param name="Upload">The JSON data of an upload's event, or empty for any other message.</param>
internal sealed record ReceivedWebhook(string Receiver, string Job, string Message, string Upload = "");

/// <summary>How a receiver handles webhooks.</summary>
internal enum ReceiverMode
{
    Listens,

    /// <summary>Records the message and responds after one second.</summary>
    Ponders,

    /// <summary>Does not record the message and never responds.</summary>
    Hangs,

    /// <summary>Responds with status 500.</summary>
    Fails,
}

/// <summary>
/// Hosts named webhook receivers, which accept every message by default. Each message is verified in a separate process
/// by the Standard Webhooks reference library for JavaScript. Thread-safe.
/// </summary>
internal sealed class RecordingReceiver : StubServer
{
    private const string Script = "tests/Millrace.Webhooks.Tests/verify/verify-lines.mjs";
    private const string Hooks = "/hooks";
    private const int WaitingMax = 10_000;
    private static readonly TimeSpan SlowResponseDelay = TimeSpan.FromSeconds(1);

    // Messages to a receiver without a secret fail verification.
    private static readonly string UnknownSecret =
        "whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private readonly Process _verifier;
    private readonly Channel<(string Receiver, string Line)> _lines =
        Channel.CreateBounded<(string Receiver, string Line)>(WaitingMax);

    // The receiver of each message that is waiting for the verifier, in order.
    private readonly ConcurrentQueue<string> _receivers = new();
    private readonly ConcurrentDictionary<string, string> _secrets = new();
    private readonly ConcurrentDictionary<string, ReceiverMode> _modes = new();
    private readonly ConcurrentDictionary<string, int> _dropped = new();
    private readonly Task _writing;
    private readonly Task _reading;

    private RecordingReceiver(string host, Process verifier)
        : base(new(IPAddress.Parse(host), 0))
    {
        _verifier = verifier;
        App.Run(ReceiveAsync);
        _writing = WriteAsync();
        _reading = ReadAsync();
    }

    /// <summary>Raised for each message after verification, whether or not it succeeded.</summary>
    public event Action<ReceivedWebhook>? MessageHeard;

    /// <summary>Starts the server and the verifier.</summary>
    /// <param name="root">Root directory of the repository.</param>
    /// <param name="host">The local address to listen on.</param>
    /// <exception cref="FileNotFoundException">The verifier's packages are not installed.</exception>
    public static Task<RecordingReceiver> StartAsync(string root, string host)
    {
        var script = new FileInfo(Path.Combine(root, Script));
        if (!Directory.Exists(Path.Combine(script.DirectoryName!, "node_modules")))
        {
            throw new FileNotFoundException(
                $"The webhook verifier is not installed. Run: npm ci --prefix {Path.GetDirectoryName(Script)}");
        }
        var verifier = Process.Start(new ProcessStartInfo("node", [script.FullName])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        return ListenAsync(new RecordingReceiver(host, verifier));
    }

    /// <summary>Returns the URL of a named receiver.</summary>
    public string GetAddress(string receiver) => $"{Address}{Hooks}/{receiver}";

    /// <summary>Sets a receiver's signing secret.</summary>
    public void SetSecret(string receiver, string secret) => _secrets[receiver] = secret;

    /// <summary>Sets how a receiver handles further messages.</summary>
    public void SetMode(string receiver, ReceiverMode mood) => _modes[receiver] = mood;

    /// <summary>Returns the number of messages that a receiver dropped because it was hanging or failing.</summary>
    public int GetDroppedCount(string receiver) => _dropped.GetValueOrDefault(receiver);

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _lines.Writer.TryComplete();
        await _writing;
        _verifier.StandardInput.Close();
        await _reading;
        await _verifier.WaitForExitAsync();
        _verifier.Dispose();
    }

    private async Task ReceiveAsync(HttpContext context)
    {
        var receiver = context.Request.Path.Value![Hooks.Length..].Trim('/');
        if (!await TryAcceptAsync(receiver, context)) return;
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        var headers = context.Request.Headers
            .Where(header => header.Key.StartsWith("webhook-", StringComparison.OrdinalIgnoreCase))
            .ToDictionary(header => header.Key.ToLowerInvariant(), header => header.Value.ToString());
        var secret = _secrets.GetValueOrDefault(receiver, UnknownSecret);
        var line = JsonSerializer.Serialize(new { secret, headers, body = Convert.ToBase64String(body.ToArray()) });
        await _lines.Writer.WriteAsync((receiver, line), context.RequestAborted);
        if (GetMode(receiver) is ReceiverMode.Ponders) await WaitAsync(SlowResponseDelay, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private async Task<bool> TryAcceptAsync(string receiver, HttpContext context)
    {
        var mood = GetMode(receiver);
        if (mood is ReceiverMode.Listens or ReceiverMode.Ponders) return true;
        _dropped.AddOrUpdate(receiver, 1, (_, before) => before + 1);
        context.Response.StatusCode = StatusCodes.Status500InternalServerError;
        if (mood is ReceiverMode.Hangs) await WaitAsync(Timeout.InfiniteTimeSpan, context.RequestAborted);
        return false;
    }

    private ReceiverMode GetMode(string receiver) => _modes.GetValueOrDefault(receiver);

    private static async Task WaitAsync(TimeSpan time, CancellationToken aborted)
    {
        try
        {
            await Task.Delay(time, TimeProvider.System, aborted);
        }
        catch (OperationCanceledException)
        {
            // The sender timed out or was killed.
        }
    }

    private async Task WriteAsync()
    {
        await foreach (var (receiver, line) in _lines.Reader.ReadAllAsync())
        {
            _receivers.Enqueue(receiver);
            await _verifier.StandardInput.WriteLineAsync(line);
        }
        await _verifier.StandardInput.FlushAsync();
    }

    // The verifier prints one line per message, in order. The line is empty if verification failed.
    private async Task ReadAsync()
    {
        while (await _verifier.StandardOutput.ReadLineAsync() is { } line)
        {
            _receivers.TryDequeue(out var receiver);
            MessageHeard?.Invoke(line.Split('\t') is [var job, var message, var upload]
                ? new(receiver!, job, message, upload)
                : new(receiver!, "", ""));
        }
    }
}
