using Millrace.Core.Jobs;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Tests.Jobs;

public sealed class JobPayloadTests
{
    [Fact]
    public void Hash_IsEqualOnlyForEqualPayloads()
    {
        var keep = TimeSpan.FromHours(1);
        JobTransform[] one = [new("a", "width=1"), new("b", "")];
        string[] hashes =
        [
            JobPayload.Hash("s", null, one, null, keep),
            JobPayload.Hash("s", "w", one, null, keep),
            JobPayload.Hash("s", null, one, "w", keep),
            JobPayload.Hash("s", null, one, null, keep * 2),
            JobPayload.Hash("s", null, [.. one.Reverse()], null, keep),
            JobPayload.Hash("s", null, [new("a", "width=1b")], null, keep),
        ];

        Assert.Equal(hashes.Length, hashes.Distinct().Count());
        Assert.Equal(hashes[0], JobPayload.Hash("s", null, one, null, keep));
    }
}
