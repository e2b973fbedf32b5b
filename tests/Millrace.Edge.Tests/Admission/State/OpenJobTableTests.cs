using CsCheck;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Tests.Admission.State;

public sealed class OpenJobTableTests
{
    [Fact]
    public void AnyHistory_CountsMostRecentUnfinishedJobs() => Gen.Select(
        Gen.Int[0, 3], Gen.Int[0, 30], Gen.Bool).Array[0, 200].Sample(history =>
        {
            const int Max = 8;
            var table = new OpenJobTable(Max);
            var latest = new List<(string Tenant, Guid Id)>();
            var ended = new HashSet<Guid>();
            var next = 1;
            foreach (var (tenant, pick, isNew) in history)
            {
                if (isNew)
                {
                    latest.Add(($"t{tenant}", Id(next)));
                    table.Add($"t{tenant}", Id(next++));
                }
                else
                {
                    ended.Add(Id(pick));
                    table.End(Id(pick));
                }
                var open = latest.TakeLast(Max).Where(job => !ended.Contains(job.Id)).ToList();
                foreach (var id in ended.Where(id => latest.All(job => job.Id != id)).ToList()) ended.Remove(id);
                Assert.Equal(open.Count, table.Count);
                Assert.All(Enumerable.Range(0, 4), number => Assert.Equal(
                    open.Count(job => job.Tenant == $"t{number}"), table.GetCount($"t{number}")));
            }
        });

    [Fact]
    public void TakeJobsToCheck_WhenRepeated_CyclesThroughAllJobs()
    {
        var table = new OpenJobTable();
        for (var i = 1; i <= 100; i++) table.Add("a", Id(i));

        var first = Check("a", TimeSpan.Zero);
        var tooSoon = Check("a", TimeSpan.FromMilliseconds(999));
        table.End(Id(65));
        var second = Check("a", TimeSpan.FromSeconds(1));

        Assert.Equal(Ids(1, 64), first);
        Assert.Empty(tooSoon);
        Assert.Equal([.. Ids(1, 16), .. Ids(66, 100), .. Ids(17, 29)], second);
        Assert.Empty(Check("b", TimeSpan.Zero));

        List<Guid> Check(string tenant, TimeSpan now) =>
            [.. Enumerable.Range(0, 10).SelectMany(batch => table.TakeJobsToCheck(tenant, batch, now))];

        static IEnumerable<Guid> Ids(int from, int to) => Enumerable.Range(from, to - from + 1).Select(Id);
    }

    private static Guid Id(int number) => new(number, 0, 0, new byte[8]);
}
