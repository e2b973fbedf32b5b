using Millrace.Client;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Tests.Forms;

public sealed class ProblemTextTests
{
    [Theory]
    [InlineData(429, "Too many purges", "The limit is 3. Retry after the delay in the Retry-After header.")]
    [InlineData(428, "If-Match header required", "The limit is 3. Fetch the resource and send its ETag.")]
    [InlineData(404, "Not found", "The limit is 3. List the entries with GET /v1/originals:trash.")]
    [InlineData(409, "Invalid state", "The limit is 3. Restore it with :resume first.")]
    public void ForPeople_KeepsTheFacts_AndDropsHeadersAndRoutes(int status, string title, string detail)
    {
        var text = new Problem { Type = "x", Status = status, Title = title, Detail = detail }.ForPeople().ToString();

        Assert.Contains("The limit is 3. ", text, StringComparison.Ordinal);
        Assert.DoesNotMatch("header|ETag|/v1/|:resume", text);
    }

    [Fact]
    public void ForPeople_KeepsASentenceAboutTheHeaderOfAnImage()
    {
        var problem = new Problem { Type = "x", Status = 422, Detail = "The JPEG header is damaged." };

        Assert.Equal(problem, problem.ForPeople());
    }
}
