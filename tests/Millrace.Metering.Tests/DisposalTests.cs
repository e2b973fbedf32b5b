using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Usage;

namespace Millrace.Metering.Tests;

public sealed class DisposalTests
{
    // After a failed startup, the host disposes its services without stopping them, in the reverse order of creation.
    [Fact]
    public void Dispose_WithoutStop_KeepsTheJournalOpenWhileItsThreadRuns()
    {
        var folder = Directory.CreateTempSubdirectory("millrace-metering-");
        var provider = new ServiceCollection().AddLogging().AddMetering(seed: 1).AddSingleton<Observer>()
            .AddSingleton(Options.Create(new MeteringOptions { Folder = folder.FullName, Recorder = Recorder.Name }))
            .BuildServiceProvider();
        var observer = provider.GetRequiredService<Observer>();
        provider.GetRequiredService<IUsageRecorder>();

        provider.Dispose();
        folder.Delete(recursive: true);

        Assert.True(observer.WasJournalOpen);
    }

    private sealed class Observer(MeteringPipeline pipeline) : IDisposable
    {
        public bool WasJournalOpen { get; private set; }

        public void Dispose() => WasJournalOpen = pipeline.Journal.RejectionReason is null;
    }
}
