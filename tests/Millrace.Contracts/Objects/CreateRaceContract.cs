using System.Diagnostics;
using Millrace.Core.Objects;
using Millrace.Engines;

namespace Millrace.Contracts.Objects;

/// <summary>
/// Contract tests for an <see cref="IObjectStore"/> with atomic creates: exactly one of several concurrent writers
/// succeeds.
/// </summary>
public abstract class CreateRaceContract : IAsyncLifetime
{
    private const int Writers = 32;

    /// <summary>Creates an empty store.</summary>
    protected abstract ValueTask<IObjectStore> CreateAsync();

    /// <summary>
    /// Returns the start info for a Millrace.Victim process on the most recently created store.
    /// </summary>
    protected abstract ProcessStartInfo CreateStartInfo();

    /// <summary>The number of objects that the processes race to create.</summary>
    protected abstract int Races { get; }

    /// <inheritdoc/>
    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>Closes every store that the test created and deletes its contents.</summary>
    public abstract ValueTask DisposeAsync();

    [Fact]
    public async Task Create_WithConcurrentWriters_SucceedsExactlyOnce()
    {
        var store = await CreateAsync();
        for (var round = 0; round < 5; round++)
        {
            var key = $"race/{round}/outcome";

            var outcomes = await Task.WhenAll(
                Enumerable.Range(0, Writers).Select(writer => Task.Run(() => store.PutAsync(key, $"writer {writer}"))));

            var winner = Assert.Single(Enumerable.Range(0, Writers), i => outcomes[i] == PutOutcome.Stored);
            Assert.Equal($"writer {winner}", await store.GetAsync(key));
        }
    }

    [Fact]
    public async Task Create_WithConcurrentProcesses_SucceedsExactlyOnce()
    {
        var store = await CreateAsync();
        var processes = Enumerable.Range(0, 4).Select(_ => new ChildProcess(CreateStartInfo())).ToList();
        await Task.WhenAll(processes.Select((process, i) => process.ExecuteAsync($"create warm/{i} x")));

        for (var round = 0; round < Races; round++)
        {
            var key = $"race/{round % 4}/{round}";
            var answers = await Task.WhenAll(
                processes.Select((one, i) => one.ExecuteAsync($"create {key} process-{i}")));

            var winner = Assert.Single(Enumerable.Range(0, answers.Length), i => answers[i] == "Stored");
            Assert.Equal(answers.Length - 1, answers.Count(answer => answer == "Exists"));
            Assert.Equal($"process-{winner}", await store.GetAsync(key));
        }

        foreach (var process in processes) await process.DisposeAsync();
    }
}
