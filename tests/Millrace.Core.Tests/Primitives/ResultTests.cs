using Millrace.Primitives;

namespace Millrace.Core.Tests.Primitives;

public sealed class ResultTests
{
    [Fact]
    public void Conversion_FromValue_IsSuccess()
    {
        Result<int, string> result = 0;

        Assert.True(result.IsSuccess);
        Assert.Equal(0, result.Value);
        Assert.Null(result.Error);
    }

    [Fact]
    public void Conversion_FromError_IsFailure()
    {
        Result<Version, string> result = "";

        Assert.False(result.IsSuccess);
        Assert.Null(result.Value);
        Assert.Equal("", result.Error);
    }

    [Fact]
    public void Conversion_FromNull_Throws()
    {
        Assert.Throws<ArgumentNullException>(() => new Result<Version, string>(value: null!));
        Assert.Throws<ArgumentNullException>(() => new Result<Version, string>(error: null!));
    }

    [Fact]
    public void Value_WhenStructFailed_Throws()
    {
        Result<int, string> result = "The number is missing.";

        Assert.Throws<InvalidOperationException>(() => result.Value);
    }

    [Fact]
    public void Properties_WhenUninitialized_Throw()
    {
        Result<Version, string> result = default;

        Assert.Throws<InvalidOperationException>(() => result.IsSuccess);
        Assert.Throws<InvalidOperationException>(() => result.Value);
        Assert.Throws<InvalidOperationException>(() => result.Error);
    }
}
