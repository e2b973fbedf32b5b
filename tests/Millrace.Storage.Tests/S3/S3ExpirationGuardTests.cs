using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

/// <summary>Tests how the guard follows a bucket's lifecycle rules, also while they cannot be read.</summary>
public sealed class S3ExpirationGuardTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly S3ExpirationGuard _guard;
    private string? _rule;
    private ObjectStoreFault? _fault;
    private int _reads;

    public S3ExpirationGuardTests() => _guard = new(FindRuleAsync, _time);

    [Fact]
    public async Task Check_FollowsTheRules_WithoutReadingThemForEachUpload()
    {
        Assert.Null(await CheckAsync(afterSeconds: 0));
        Assert.Null(await CheckAsync(afterSeconds: 29));
        Assert.Equal(1, _reads);

        _rule = "A rule deletes originals.";
        Assert.Equal(ObjectStoreFault.Expiring, await CheckAsync(afterSeconds: 1));
        _rule = null;
        Assert.Null(await CheckAsync(afterSeconds: 1));
    }

    [Fact]
    public async Task Check_DuringAnOutage_AcceptsNothingWithoutEvidence()
    {
        (_rule, _fault) = ("A rule deletes originals.", ObjectStoreFault.Unavailable);
        Assert.Equal(ObjectStoreFault.Unavailable, await CheckAsync(afterSeconds: 0));

        _fault = null;
        Assert.Equal(ObjectStoreFault.Expiring, await CheckAsync(afterSeconds: 0));
        _fault = ObjectStoreFault.Unavailable;
        Assert.Equal(ObjectStoreFault.Expiring, await CheckAsync(afterSeconds: 60));
    }

    [Fact]
    public async Task Check_WithoutPermissionToReadTheRules_Accepts()
    {
        _fault = ObjectStoreFault.Refused;

        Assert.Null(await CheckAsync(afterSeconds: 0));
    }

    private Task<string?> FindRuleAsync()
    {
        _reads++;
        return _fault is { } fault ? throw new ObjectStoreException(fault, "Failed.") : Task.FromResult(_rule);
    }

    private async Task<ObjectStoreFault?> CheckAsync(int afterSeconds)
    {
        _time.Advance(TimeSpan.FromSeconds(afterSeconds));
        var failure = await Record.ExceptionAsync(() => _guard.CheckAsync(Cancel));
        return failure is null ? null : Assert.IsType<ObjectStoreException>(failure).Fault;
    }
}
