using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;

namespace Millrace.Core.Tests.Jobs;

public sealed class JobKeysTests
{
    [Fact]
    public void EncodeTenant_WithAnyName_ReturnsUniqueValidSegment() => Gen.Select(JobGen.Tenant, JobGen.Tenant).Sample(
        (one, other) =>
        {
            Assert.True(ObjectKey.TryParse(JobKeys.GetJobsPrefix(one) + "x", out _));
            Assert.Equal(one == other, JobKeys.EncodeTenant(one) == JobKeys.EncodeTenant(other));
        });

    [Theory]
    [InlineData("open", "open")]
    [InlineData("a-1", "a-1")]
    [InlineData("A", "=41")]
    [InlineData("../x", "=2e=2e=2fx")]
    [InlineData("ü", "=c3=bc")]
    public void EncodeTenant_EscapesOnlyUnsafeCharacters(string tenant, string segment) =>
        Assert.Equal(segment, JobKeys.EncodeTenant(tenant));

    [Fact]
    public void EncodeId_SortsNewestFirst() => Gen.Select(JobGen.Time, JobGen.Time).Sample((one, other) =>
    {
        if (one == other) return;
        var (first, second) = (Guid.CreateVersion7(one), Guid.CreateVersion7(other));

        var order = string.CompareOrdinal(JobKeys.EncodeId(first), JobKeys.EncodeId(second));

        Assert.Equal(one > other, order < 0);
    });

    [Fact]
    public void ParseId_AfterEncodeId_RoundTrips() =>
        Gen.Guid.Sample(id => Assert.Equal(id, JobKeys.ParseId(JobKeys.EncodeId(id))));

    [Theory]
    [InlineData("")]
    [InlineData("0000000000000000000000000000000G")]
    [InlineData("00000000000000000000000000000000f")]
    public void ParseId_WithInvalidSegment_ReturnsNull(string segment) => Assert.Null(JobKeys.ParseId(segment));

    [Fact]
    public void GetIdBoundary_SeparatesNewerFromOlderIds() => Gen.Select(JobGen.Time, JobGen.Time).Sample((at, made) =>
    {
        var order = string.CompareOrdinal(JobKeys.EncodeId(Guid.CreateVersion7(made)), JobKeys.GetIdBoundary(at));

        Assert.Equal(made <= at, order > 0);
    });

    [Fact]
    public void Parse_WithJobKey_IdentifiesPart() => Gen.Select(JobGen.Tenant, Gen.Guid).Sample((tenant, id) =>
    {
        (ObjectKey Key, JobPart Part)[] parts =
        [
            (JobKeys.Claim(tenant, id), JobPart.Claim), (JobKeys.Record(tenant, id), JobPart.Record),
            (JobKeys.Outcome(tenant, id), JobPart.Outcome), (JobKeys.Result(tenant, id, id, 15), JobPart.Result),
            (JobKeys.Source(tenant, id), JobPart.Source), (JobKeys.Watermark(tenant, id), JobPart.Watermark),
        ];

        Assert.All(parts, part => Assert.Equal(
            new JobObject(JobKeys.EncodeTenant(tenant), id, part.Part, part.Key), JobObject.Parse(part.Key)));
        Assert.Equal(parts.Select(part => part.Key), parts.Select(part => part.Key).Order(Comparer<ObjectKey>.Create(
            (one, other) => one.CompareTo(other))));
    });

    [Theory]
    [InlineData("jobs/t/0/job")]
    [InlineData("jobs/t/00000000000000000000000000000000")]
    [InlineData("jobs/t/00000000000000000000000000000000/other")]
    [InlineData("jobs/t/00000000000000000000000000000000/job/more")]
    [InlineData("uploads/t/00000000000000000000000000000000/job")]
    public void Parse_WithUnrelatedKey_ReturnsNull(string key) => Assert.Null(JobObject.Parse(ObjectKey.Parse(key)));
}
