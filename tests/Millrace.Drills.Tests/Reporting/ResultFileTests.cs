using Millrace.Drills.Reporting;

namespace Millrace.Drills.Tests.Reporting;

public sealed class ResultFileTests
{
    [Fact]
    public async Task Add_AppendsTabSeparatedLinePerDrill()
    {
        var path = Path.GetTempFileName();
        try
        {
            var results = new ResultFile(path);

            results.Add("loss-10", "passed", TimeSpan.FromSeconds(51.4));
            results.Add("disk-full", "aborted", TimeSpan.FromMinutes(6));

            Assert.Equal(
                "drill:loss-10\tpassed\t51\ndrill:disk-full\taborted\t360\n",
                await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken));
        }
        finally
        {
            File.Delete(path);
        }
    }
}
