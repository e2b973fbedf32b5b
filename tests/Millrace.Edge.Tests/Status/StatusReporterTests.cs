using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Poison;
using Millrace.Core.Status;
using Millrace.Edge.Status;
using Millrace.Edge.Tests.Dispatch;

namespace Millrace.Edge.Tests.Status;

public sealed class StatusReporterTests
{
    [Fact]
    public async Task Reporter_AfterAFailedReport_ContinuesAndAppliesReleases()
    {
        var receiver = new Receiver();
        var (released, crashedAgain) = (Fingerprint.ForImage("aa", "1"), Fingerprint.ForImage("bb", "1"));
        await using var server = await DispatchServer.StartAsync(
            services => services.AddSingleton<IStatusReceiver>(receiver)
                .AddSingleton(new IdentityReader("edge-1", IdentityRole.Edge)).AddEdgeStatusReports(),
            settings: ("Edge:Status:Interval", "00:00:01"));
        server.Ledger.Quarantine(released);
        server.Ledger.Quarantine(crashedAgain);
        receiver.Releases =
        [
            new(crashedAgain.Text, DateTimeOffset.UnixEpoch, "bob"), new(released.Text, DateTimeOffset.MaxValue, "ann"),
        ];

        using var rejected = await server.ConvertAsync("not an image at all"u8.ToArray());
        var report = await receiver.NextAsync();
        while (report.Quarantined.Count != 1 || report.Traffic.Errors.Count == 0) report = await receiver.NextAsync();

        Assert.Equal((crashedAgain.Text, "ann"), (report.Quarantined[0].Fingerprint, server.Ledger.ReleasedBy));
        var error = Assert.Single(report.Traffic.Errors);
        Assert.Equal(((int)rejected.StatusCode, 1), (error.Status, error.Count));
        Assert.Equal(rejected.Headers.GetValues("Millrace-Job").Single(), error.Job);
        Assert.True(report.IsValid());
    }

    // Fails the first report, as an unreachable management service does.
    private sealed class Receiver : IStatusReceiver
    {
        private readonly Channel<EdgeReport> _reports = Channel.CreateUnbounded<EdgeReport>();
        private int _calls;

        public IReadOnlyList<QuarantineRelease> Releases { get; set; } = [];

        public ValueTask<IReadOnlyList<QuarantineRelease>> ReportAsync(
            IdentityReader reader, EdgeReport report, CancellationToken cancellationToken)
        {
            if (_calls++ == 0) throw new IdentityFeedException("Status 404.");
            _reports.Writer.TryWrite(report);
            return new(Releases);
        }

        public Task<EdgeReport> NextAsync()
        {
            Assert.InRange(_calls, 0, 20);
            var token = TestContext.Current.CancellationToken;
            return _reports.Reader.ReadAsync(token).AsTask().WaitAsync(EdgeServer.WaitTimeout, token);
        }
    }
}
